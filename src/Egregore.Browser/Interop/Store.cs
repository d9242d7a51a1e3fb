using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;

namespace Egregore.Browser.Interop;

/// <summary>web/src/runtime/store.ts: what the browser stores for this tab's player.</summary>
[SupportedOSPlatform("browser")]
internal static partial class Store
{
    /// <summary>Loads a value for <see cref="Take"/>, and returns its length; -1 if there is none.</summary>
    [JSImport("storeLoad", JsImports.Module)]
    public static partial Task<int> LoadAsync(string key);

    /// <summary>Returns the loaded value, once.</summary>
    [JSImport("storeTake", JsImports.Module)]
    public static partial byte[] Take(string key);

    /// <summary>Stores a value. Returns false if it lasts only as long as this page.</summary>
    [JSImport("storeSave", JsImports.Module)]
    public static partial Task<bool> SaveAsync(string key, byte[] bytes);
}
