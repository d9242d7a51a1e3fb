using System.Globalization;

namespace Egregore.Server.Security;

/// <summary>The process's limit on open file descriptors. Each connection uses one.</summary>
internal static class Descriptors
{
    /// <summary>Descriptors reserved for the journal, pages, libraries and other files.</summary>
    private const int ReservedForFiles = 256;

    /// <summary>
    /// The number of connections left after reserving those for players and HTTP requests. On a system with a low
    /// limit, helpers must not use them all.
    /// </summary>
    public static int Left(ServerOptions options, int wanted)
    {
        var reserved = ReservedForFiles + options.HttpConnectionsMax + (5L * options.SessionsMax / 4);
        return (int)Math.Clamp(Max() - reserved, 0, wanted);
    }

    // "Max open files            1024                 524288               files"; .NET raises the soft limit to the
    // hard one when it starts.
    private static long Max()
    {
        if (!OperatingSystem.IsLinux())
            return int.MaxValue;
        var line = File.ReadLines("/proc/self/limits")
            .First(l => l.StartsWith("Max open files", StringComparison.Ordinal));
        var soft = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[3];
        return long.TryParse(soft, CultureInfo.InvariantCulture, out var max) ? max : int.MaxValue;
    }
}
