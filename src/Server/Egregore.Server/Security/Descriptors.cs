using System.Globalization;

namespace Egregore.Server.Security;

/// <summary>Open files that the system allows this process. Each connection is one.</summary>
internal static class Descriptors
{
    /// <summary>The journal, pages, libraries and what else is open.</summary>
    private const int Own = 256;

    /// <summary>
    /// How many connections may be given away when players and plain requests have theirs: a system with few must not
    /// have them all taken by helpers.
    /// </summary>
    public static int Left(ServerOptions options, int wanted)
    {
        var kept = Own + options.HttpConnectionsMax + (5L * options.SessionsMax / 4);
        return (int)Math.Clamp(Max() - kept, 0, wanted);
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
