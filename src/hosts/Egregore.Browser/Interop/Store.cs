using System.Runtime.InteropServices.JavaScript;

namespace Egregore.Browser.Interop;

/// <summary>web/src/edge/store.ts: what the browser keeps for this tab's player.</summary>
public static partial class Store
{
    /// <summary>Looks for a value; gives its length, -1 if there is none. Then <see cref="Take"/> gives it.</summary>
    [JSImport("storeLoad", Edge.Module)]
    public static partial Task<int> LoadAsync(string key);

    /// <summary>The bytes that were found, once.</summary>
    [JSImport("storeTake", Edge.Module)]
    public static partial byte[] Take(string key);

    /// <summary>Keeps a value; false: not beyond this page.</summary>
    [JSImport("storeSave", Edge.Module)]
    public static partial Task<bool> SaveAsync(string key, byte[] bytes);
}
