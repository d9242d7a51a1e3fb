using Egregore.Protocol;
using Egregore.Server.Core.Loop;
using Egregore.Server.Core.Replication;
using Egregore.Server.Core.Sessions;

namespace Egregore.Server.Core.Telemetry;

/// <summary>Measures one world once a second, on its loop and without allocating.</summary>
internal sealed class WorldMeter(
    string roomName,
    WorldLoop loop,
    LateTicks lateTicks,
    SessionTable sessions,
    SeatBodies bodies,
    ActivityBuffer activity,
    long startedMs
)
{
    /// <summary>The time constant of the CPU's moving average, which keeps a sorted list of rooms steady.</summary>
    private const double SmoothingMs = 4_000;

    private readonly Lock _lock = new();
    private WorldLoad _load;
    private Usage _usage;
    private TimeSpan _busy;
    private long _journalBytes;
    private long _measuredMs = startedMs;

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
        var traffic = default(Traffic);
        var (links, direct) = (0, 0);
        foreach (var session in sessions.All)
        {
            activity.KeepPresent(session, roomName, nowMs);
            links += session.Report.Links.Length;
            foreach (var link in session.Report.Links)
                direct += link.Type == LinkType.Relay ? 0 : 1;
            if (session.Connection is not { } connection)
                continue;
            var total = Traffic.Of(connection);
            traffic += total - connection.Measured;
            connection.Measured = total;
        }

        double ms = Math.Max(1, nowMs - _measuredMs);
        var cpuPercent = 100 * (loop.Busy - _busy).TotalMilliseconds / ms;
        var load = new WorldLoad(
            sessions.Count,
            sessions.ConnectionCount,
            bodies.Count,
            double.Lerp(_load.CpuPercent, cpuPercent, Math.Min(1, ms / SmoothingMs)),
            _usage.TickMsMax,
            1_000 * traffic.MessagesIn / ms,
            1_000 * traffic.MessagesOut / ms,
            1_000 * traffic.BytesIn / ms,
            1_000 * traffic.BytesOut / ms,
            links,
            direct
        )
        {
            LastLateTick = lateTicks.Last,
        };
        lock (_lock)
            _load = load;
        LastUsage = _usage with { Traffic = traffic };
        activity.Add(LastUsage);
        var journalBytes = loop.Statistics.Bytes;
        ServerMeter.JournalBytes.Add(journalBytes - _journalBytes);
        _usage = default;
        _busy = loop.Busy;
        _journalBytes = journalBytes;
        _measuredMs = nowMs;
    }
}
