using System.Collections.Concurrent;
using Egregore.Authority.Movement;
using Egregore.Authority.Sessions;
using Egregore.Wire;
using Egregore.World.Zones;

namespace Egregore.Authority.Zones;

/// <summary>
/// Ghosts: players who are in this zone's simulation without a session here. They belong to a neighbouring zone, or
/// have arrived and not connected yet. Any thread may relay messages to them; the rest belongs to the world's loop.
/// </summary>
internal sealed class ZoneGhosts(MotionHost motion, int stateBytes)
{
    private const int RelaysMax = 1_000;

    // Zones list their players once a second. No zone lists a player who is crossing, but it must stay visible.
    private const int ForgottenMs = 10_000;

    private readonly ConcurrentDictionary<PeerId, Ghost> _ghosts = new();
    private readonly ConcurrentQueue<(ZoneId Zone, ZoneRelay Relay)> _relays = new();

    /// <summary>Wakes the loop, which sends the queued messages.</summary>
    public required Action Woken { get; init; }

    /// <summary>
    /// Queues a player's message for a ghost's zone. False if there is no such ghost, or the queue is full.
    /// </summary>
    public bool TryRelay(PeerId sender, PeerId target, in EnvelopeView envelope)
    {
        if (!_ghosts.TryGetValue(target, out var ghost) || _relays.Count >= RelaysMax)
            return false;
        var bytes = new byte[EnvelopeCodec.SizeMax(envelope.Payload.Length)];
        var length = EnvelopeCodec.Write(
            bytes,
            envelope.Header.Kind,
            envelope.Header.Sequence,
            envelope.Payload,
            envelope.Header.Ttl,
            sender,
            target,
            envelope.Time,
            envelope.Signature
        );
        _relays.Enqueue((ghost.Zone, new ZoneRelay { Envelope = bytes.AsMemory(0, length) }));
        Woken();
        return true;
    }

    /// <summary>Passes a chat message on to each zone that has a player near the border.</summary>
    public void RelayToZones(ReadOnlySpan<byte> envelope, string address)
    {
        if (_ghosts.IsEmpty || _relays.Count >= RelaysMax)
            return;
        var relay = new ZoneRelay { Envelope = envelope.ToArray(), Address = address };
        foreach (var zone in _ghosts.Select(ghost => ghost.Value.Zone).Distinct())
            _relays.Enqueue((zone, relay));
        Woken();
    }

    /// <summary>Takes the queued messages, by their zone.</summary>
    public ILookup<ZoneId, ZoneRelay> TakeRelays()
    {
        var taken = new List<(ZoneId Zone, ZoneRelay Relay)>();
        while (_relays.TryDequeue(out var relay))
            taken.Add(relay);
        return taken.ToLookup(one => one.Zone, one => one.Relay);
    }

    /// <summary>Whether messages are queued.</summary>
    public bool HasRelays => !_relays.IsEmpty;

    public Session? Find(PeerId peer) => _ghosts.GetValueOrDefault(peer)?.Body;

    /// <summary>Adds a ghost, or updates it. A state of another version of the game is ignored.</summary>
    /// <param name="peer">The player.</param>
    /// <param name="name">Its name.</param>
    /// <param name="zone">The zone that it belongs to.</param>
    /// <param name="state">Its motion state.</param>
    /// <param name="teleports">Its zone's count of its teleports; null to keep the count.</param>
    /// <param name="nowMs">The server's clock.</param>
    public void Show(PeerId peer, string name, ZoneId zone, ReadOnlySpan<byte> state, byte? teleports, long nowMs)
    {
        if (state.Length != stateBytes)
            return;
        var ghost = _ghosts.GetValueOrDefault(peer) ?? Add(peer, name, nowMs);
        (ghost.Zone, ghost.SeenMs) = (zone, nowMs);
        motion.Show(ghost.Body, state, teleports);
    }

    /// <summary>A player that is handed off becomes a ghost, and its viewers keep seeing the same body.</summary>
    public void Replace(Session session, ZoneId zone, long nowMs)
    {
        if (session.Handle == 0 || session.LastState.Length == 0)
            return;
        motion.Join(Add(session.Peer, session.Name, nowMs).Body, session);
        Show(session.Peer, session.Name, zone, session.LastState, teleports: null, nowMs);
    }

    /// <summary>
    /// Removes a ghost whose client has connected. Returns the body for its session to take over, if any.
    /// </summary>
    public Session? Release(PeerId peer) => _ghosts.TryRemove(peer, out var ghost) ? ghost.Body : null;

    /// <summary>Removes a ghost whose zone reports that the player has left or moved out of range.</summary>
    public void Forget(ZoneId zone, PeerId peer)
    {
        if (_ghosts.GetValueOrDefault(peer)?.Zone == zone)
            motion.Remove(Release(peer)!);
    }

    /// <summary>Forgets the ghosts that no zone has reported for some time, and returns them.</summary>
    public (PeerId Peer, ZoneId Zone)[] Sweep(long nowMs)
    {
        (PeerId Peer, ZoneId Zone)[] silent =
        [
            .. _ghosts
                .Where(one => nowMs - one.Value.SeenMs > ForgottenMs)
                .Select(one => (one.Key, one.Value.Zone))
                .OrderBy(one => one.Key),
        ];
        foreach (var (peer, zone) in silent)
            Forget(zone, peer);
        return silent;
    }

    private Ghost Add(PeerId peer, string name, long nowMs) =>
        _ghosts[peer] = new Ghost(new Session(0, peer, name, nowMs) { Address = "" });

    private sealed class Ghost(Session body)
    {
        public Session Body { get; } = body;

        public ZoneId Zone { get; set; }

        public long SeenMs { get; set; }
    }
}
