using System.Runtime.Versioning;

[assembly: SupportedOSPlatform("browser")]

namespace Egregore.Browser;

/// <summary>The browser client for any game. Nothing runs until the page calls <see cref="Frame"/>.</summary>
internal static class Program
{
    private static void Main() { }
}
