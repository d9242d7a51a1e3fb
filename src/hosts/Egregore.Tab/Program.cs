using System.Runtime.Versioning;

[assembly: SupportedOSPlatform("browser")]

namespace Egregore.Tab;

/// <summary>
/// The program of a tab for any game: nothing runs until the page calls an export (<see cref="Frame"/>).
/// </summary>
internal static class Program
{
    private static void Main() { }
}
