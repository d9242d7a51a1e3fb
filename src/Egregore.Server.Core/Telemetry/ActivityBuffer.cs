using Egregore.Server.Core.Sessions;

namespace Egregore.Server.Core.Telemetry;

/// <summary>A player's presence in a world.</summary>
internal readonly record struct Visit(PeerId Player, string Name, string Room, long AtMs);

/// <summary>
/// Collects the usage and the visits of all worlds until the host stores them, so that no world waits for that.
/// Thread-safe.
/// </summary>
internal sealed class ActivityBuffer
{
    /// <summary>Further visits are dropped. A player who stays is recorded at its next turn.</summary>
    private const int VisitsMax = 20_000;

    private const int VisitIntervalMs = 600_000;

    private readonly Lock _lock = new();
    private readonly Queue<Visit> _visits = [];
    private Usage _usage;

    public void Add(Usage usage)
    {
        lock (_lock)
            _usage += usage;
    }

    /// <summary>Records a join. Call it on the session's loop.</summary>
    public void AddVisit(Session session, string room, long nowMs)
    {
        session.PartState<State>().RecordedMs = nowMs;
        lock (_lock)
        {
            if (_visits.Count < VisitsMax)
                _visits.Enqueue(new Visit(session.Peer, session.Name, room, nowMs));
        }
    }

    /// <summary>Records a connected player again every ten minutes, so that it counts on each day it plays.</summary>
    public void KeepPresent(Session session, string room, long nowMs)
    {
        if (session.Connection is not null && nowMs - session.PartState<State>().RecordedMs >= VisitIntervalMs)
            AddVisit(session, room, nowMs);
    }

    /// <summary>Returns the usage since the last call.</summary>
    public Usage TakeUsage()
    {
        lock (_lock)
        {
            (var usage, _usage) = (_usage, default);
            return usage;
        }
    }

    /// <summary>Removes and returns the oldest visits.</summary>
    public List<Visit> TakeVisits(int countMax)
    {
        List<Visit> taken = [];
        lock (_lock)
        {
            while (taken.Count < countMax && _visits.TryDequeue(out var visit))
                taken.Add(visit);
        }

        return taken;
    }

    private sealed class State
    {
        public long RecordedMs { get; set; }
    }
}
