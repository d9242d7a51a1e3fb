using Egregore.Authority.Routing;
using Egregore.Wire;

namespace Egregore.Authority.Telemetry;

/// <summary>Counts of messages and bytes.</summary>
internal readonly record struct Traffic(long MessagesIn, long MessagesOut, long BytesIn, long BytesOut)
{
    public static Traffic operator +(Traffic a, Traffic b) =>
        new(a.MessagesIn + b.MessagesIn, a.MessagesOut + b.MessagesOut, a.BytesIn + b.BytesIn, a.BytesOut + b.BytesOut);

    public static Traffic operator -(Traffic a, Traffic b) =>
        new(a.MessagesIn - b.MessagesIn, a.MessagesOut - b.MessagesOut, a.BytesIn - b.BytesIn, a.BytesOut - b.BytesOut);

    public static Traffic Of(Connection connection) =>
        new(
            connection.MessagesReceived,
            connection.MessagesSent,
            connection.BytesReceived + (connection.Datagrams?.BytesReceived ?? 0),
            connection.BytesSent + (connection.Datagrams?.BytesSent ?? 0)
        );
}

/// <summary>What worlds have used in some period.</summary>
internal readonly record struct Usage(Traffic Traffic, long Ticks, double TickMs, double TickMsMax)
{
    public static Usage operator +(Usage a, Usage b) =>
        new(a.Traffic + b.Traffic, a.Ticks + b.Ticks, a.TickMs + b.TickMs, Math.Max(a.TickMsMax, b.TickMsMax));
}

/// <summary>Measures one world once a second, on its loop and without allocating.</summary>
internal sealed class WorldMeter(WorldAuthority world, ActivityBuffer activity)
{
    /// <summary>The time constant of the CPU's moving average, which keeps a sorted list of rooms steady.</summary>
    private const double SmoothingMs = 4_000;

    private readonly Lock _lock = new();
    private WorldLoad _load;
    private Usage _usage;
    private TimeSpan _busy;
    private long _journalBytes;
    private long _measuredMs = world.NowMs;

    /// <summary>The last measurement. Any thread.</summary>
    public WorldLoad Load
    {
        get
        {
            lock (_lock)
                return _load;
        }
    }

    /// <summary>The usage in the period of <see cref="Load"/>.</summary>
    public Usage LastUsage { get; private set; }

    public void TickDone(double ms) => _usage += new Usage(default, 1, ms, ms);

    public void Measure(long nowMs)
    {
        var (sessions, traffic, links, direct) = (world.Sessions, default(Traffic), 0, 0);
        foreach (var session in sessions.All)
        {
            activity.KeepPresent(session, world.RoomName, nowMs);
            links += session.Links.Length;
            foreach (var link in session.Links)
                direct += link.Type == LinkType.Relay ? 0 : 1;
            if (session.Connection is not { } connection)
                continue;
            var total = Traffic.Of(connection);
            traffic += total - connection.Measured;
            connection.Measured = total;
        }

        double ms = Math.Max(1, nowMs - _measuredMs);
        var cpuPercent = 100 * (world.Loop.Busy - _busy).TotalMilliseconds / ms;
        var load = new WorldLoad(
            sessions.Count,
            sessions.ConnectionCount,
            world.Motion?.Bodies ?? 0,
            double.Lerp(_load.CpuPercent, cpuPercent, Math.Min(1, ms / SmoothingMs)),
            _usage.TickMsMax,
            1_000 * traffic.MessagesIn / ms,
            1_000 * traffic.MessagesOut / ms,
            1_000 * traffic.BytesIn / ms,
            1_000 * traffic.BytesOut / ms,
            links,
            direct
        );
        lock (_lock)
            _load = load;
        LastUsage = _usage with { Traffic = traffic };
        activity.Add(LastUsage);
        var journalBytes = world.Loop.Statistics.Bytes;
        ServerMeter.JournalBytes.Add(journalBytes - _journalBytes);
        (_usage, _busy, _journalBytes, _measuredMs) = (default, world.Loop.Busy, journalBytes, nowMs);
    }
}
