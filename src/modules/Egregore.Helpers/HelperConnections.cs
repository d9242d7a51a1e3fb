using Egregore.Wire;
using Egregore.Work;

namespace Egregore.Helpers;

/// <summary>
/// The helpers that are here, and what waits to be sent to them. Used under the coordinator's lock, but for
/// <see cref="Flush"/>: what was queued under the lock leaves outside of it.
/// </summary>
internal sealed class HelperConnections(Lock gate)
{
    [ThreadStatic]
    private static List<HelperSession>? _t_flushing;

    private readonly Dictionary<HelperId, HelperSession> _sessions = [];
    private readonly List<HelperSession> _touched = [];

    public IEnumerable<HelperSession> All => _sessions.Values;

    public HelperSession? Find(HelperId id) => _sessions.GetValueOrDefault(id);

    public void Add(HelperSession session) => _sessions.Add(session.Id, session);

    public void Remove(HelperSession session) => _sessions.Remove(session.Id);

    /// <summary>Queues a message, which leaves with the next flush.</summary>
    public void Send(HelperSession session, Kind kind, ReadOnlySpan<byte> payload)
    {
        session.Connection.Send(kind, 0, payload);
        if (session.Touched)
            return;
        session.Touched = true;
        _touched.Add(session);
    }

    public void Flush()
    {
        var touched = _t_flushing ??= [];
        lock (gate)
        {
            if (_touched.Count == 0)
                return;
            touched.AddRange(_touched);
            foreach (var session in _touched)
                session.Touched = false;
            _touched.Clear();
        }

        foreach (var session in touched)
            session.Connection.Flush();
        touched.Clear();
    }
}
