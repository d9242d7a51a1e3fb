using System.Collections.Concurrent;
using System.Security.Cryptography;
using Egregore.Server.Security;
using Egregore.Server.Sockets;
using Egregore.Wire;

namespace Egregore.Server.Sessions;

/// <summary>
/// All connections and sessions. Lookups are lock-free; sessions are added and removed by the world's loop alone.
/// </summary>
internal sealed class SessionTable(ServerOptions options)
{
    private readonly ConcurrentDictionary<PeerId, Session> _byPeer = new();
    private readonly ConcurrentDictionary<ulong, Session> _byId = new();
    private readonly ConcurrentDictionary<SessionConnection, byte> _connections = new();
    private volatile Session[] _all = [];
    private readonly AddressPlaces _places = new(options.SessionsMax, options.ConnectionsPerAddressMax);

    public int Count => _byId.Count;

    /// <summary>Whether there was a session at any time.</summary>
    public bool WasUsed { get; private set; }

    public int ConnectionCount => _connections.Count;

    /// <summary>All sessions as they are now: every tick goes through them, and they change rarely.</summary>
    public Session[] All => _all;

    /// <summary>Whose they are.</summary>
    public PeerId[] Peers => Array.ConvertAll(_all, static session => session.Peer);

    public IEnumerable<SessionConnection> Connections => _connections.Select(pair => pair.Key);

    public Session? Find(PeerId peer) => _byPeer.GetValueOrDefault(peer);

    public Session? Find(ulong id) => _byId.GetValueOrDefault(id);

    /// <summary>Whether an address may have another session.</summary>
    public PlaceResult Look(string address) => _places.Look(address);

    public void Add(Session session)
    {
        WasUsed = true;
        _places.Take(session.Address);
        _byId[session.Id] = session;
        _byPeer[session.Peer] = session;
        _all = [.. _all, session];
    }

    public void Remove(Session session)
    {
        if (_byId.TryRemove(session.Id, out _))
        {
            _places.Return(session.Address);
            _all = [.. _all.Where(other => other != session)];
        }

        _byPeer.TryRemove(KeyValuePair.Create(session.Peer, session));
    }

    /// <summary>A number for a new session: random, so that it tells nothing, and never 0.</summary>
    public ulong NewId()
    {
        while (true)
        {
            var id = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8));
            if (id != 0 && !_byId.ContainsKey(id))
                return id;
        }
    }

    public void Add(SessionConnection connection) => _connections[connection] = 0;

    public void Remove(SessionConnection connection) => _connections.TryRemove(connection, out _);
}
