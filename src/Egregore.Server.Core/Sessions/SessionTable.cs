using System.Collections.Concurrent;
using Egregore.Protocol;
using Egregore.Server.Core.Routing;

namespace Egregore.Server.Core.Sessions;

/// <summary>
/// All connections and sessions. Lookups are lock-free; sessions are added and removed by the world's loop alone.
/// </summary>
internal sealed class SessionTable(AuthorityOptions options, DepartedAllowances departed)
{
    // This many sessions have no phase, so that a room stores all its positions in one commit.
    private const int UnphasedMax = 32;

    // The step is near the golden section of the longest period, so consecutive phases fill the period evenly.
    private const int PhasePeriodMs = WorldSettings.StorePositionsSeconds * 1_000;
    private const int PhaseStepMs = 6_181;

    private readonly ConcurrentDictionary<PeerId, Session> _byPeer = new();
    private readonly ConcurrentDictionary<ulong, Session> _byId = new();
    private readonly ConcurrentDictionary<long, Connection> _connections = new();
    private long _lastConnection;
    private int _phaseMs;
    private volatile Session[] _all = [];
    private readonly AddressSlots _slots = new(options.SessionsMax, options.ConnectionsPerAddressMax);

    public int Count => _byId.Count;

    /// <summary>Whether the table has ever had a session.</summary>
    public bool WasUsed { get; private set; }

    public int ConnectionCount => _connections.Count;

    /// <summary>A snapshot of all sessions. Every tick iterates over them, and they change rarely.</summary>
    public Session[] All => _all;

    /// <summary>Their players, without spectators.</summary>
    public PeerId[] Peers => [.. _all.Where(session => !session.IsSpectator).Select(session => session.Peer)];

    /// <summary>Keyed by number, so that their order is the same in each run of a test.</summary>
    public IEnumerable<Connection> Connections => _connections.Select(pair => pair.Value);

    public Session? Find(PeerId peer) => _byPeer.GetValueOrDefault(peer);

    public Session? Find(ulong id) => _byId.GetValueOrDefault(id);

    /// <summary>Whether an address may have another session.</summary>
    public SlotResult CheckSlot(string address) => _slots.Check(address);

    /// <summary>The allowance of a key's session, or of its last one; null if none is remembered.</summary>
    public Allowance? FindAllowance(PeerId peer) => Find(peer)?.Allowance ?? departed.Find(peer);

    public void Add(Session session)
    {
        Invariant.Check(Find(session.Id) is null && Find(session.Peer) is null);
        WasUsed = true;
        session.IsOpen = true;
        if (_all.Length >= UnphasedMax)
            session.PhaseMs = _phaseMs = (_phaseMs + PhaseStepMs) % PhasePeriodMs;
        if (!session.IsSpectator)
            _slots.Take(session.Address);
        _byId[session.Id] = session;
        _byPeer[session.Peer] = session;
        _all = [.. _all, session];
    }

    /// <summary>The session continues under a new id, for a new client of its player.</summary>
    public void Renumber(Session session, ulong id)
    {
        _byId[id] = session;
        _byId.TryRemove(session.Id, out _);
        session.Id = id;
    }

    public void Remove(Session session)
    {
        session.IsOpen = false;
        if (_byId.TryRemove(session.Id, out _))
        {
            if (!session.IsSpectator)
                _slots.Return(session.Address);
            _all = [.. _all.Where(other => other != session)];
            if (session.Allowance is { } allowance)
                departed.Add(session.Peer, allowance);
        }

        _byPeer.TryRemove(KeyValuePair.Create(session.Peer, session));
    }

    public void Add(Connection connection) =>
        _connections[connection.Number = Interlocked.Increment(ref _lastConnection)] = connection;

    public void Remove(Connection connection) => _connections.TryRemove(connection.Number, out _);
}
