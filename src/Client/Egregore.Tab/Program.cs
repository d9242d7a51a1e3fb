using System.Runtime.Versioning;

[assembly: SupportedOSPlatform("browser")]

namespace Egregore.Tab;

/// <summary>The browser client for any game. Nothing runs until the page calls <see cref="Frame"/>.</summary>
internal static class Program
{
    /// <summary>The name under which web/src/runtime/boot.ts registers the functions that C# imports.</summary>
    public const string ImportModule = "egregore";

    private static void Main() { }
}
