using System.Collections.Concurrent;
using Egregore.Authority.Movement;
using Egregore.Authority.Sessions;
using Egregore.Wire;
using Egregore.World.Zones;

namespace Egregore.Authority.Zones;

/// <summary>
/// Players of neighbouring zones who can be seen here, and what players here say to them. Any thread may ask for
/// somebody and add messages; the rest belongs to the world's loop.
/// </summary>
internal sealed class ZoneGhosts(int stateBytes)
{
    private const int RelaysMax = 1_000;

    // Zones name their players once a second. No zone names a player who is crossing, and it must stay in sight.
    private const int ForgottenMs = 10_000;

    private readonly ConcurrentDictionary<PeerId, Ghost> _ghosts = new();
    private readonly ConcurrentQueue<(ZoneId Zone, byte[] Envelope)> _relays = new();

    /// <summary>Wakes the loop, which sends what waits.</summary>
    public required Action Woken { get; init; }

    /// <summary>
    /// Passes on what somebody here says to a ghost; false: nobody of that id is near, or too much waits.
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
        _relays.Enqueue((ghost.Zone, bytes.AsSpan(0, length).ToArray()));
        Woken();
        return true;
    }

    /// <summary>Passes an envelope without a target on to each zone that has a player near the border.</summary>
    public void RelayToZones(ReadOnlySpan<byte> envelope)
    {
        if (_ghosts.IsEmpty || _relays.Count >= RelaysMax)
            return;
        var bytes = envelope.ToArray();
        foreach (var zone in _ghosts.Select(ghost => ghost.Value.Zone).Distinct())
            _relays.Enqueue((zone, bytes));
        Woken();
    }

    /// <summary>What waits, by the zone that it is for.</summary>
    public ILookup<ZoneId, byte[]> TakeRelays()
    {
        var taken = new List<(ZoneId Zone, byte[] Envelope)>();
        while (_relays.TryDequeue(out var relay))
            taken.Add(relay);
        return taken.ToLookup(relay => relay.Zone, relay => relay.Envelope);
    }

    /// <summary>Whether somebody waits for what was said.</summary>
    public bool HasRelays => !_relays.IsEmpty;

    /// <summary>A zone names all players who can be seen from here.</summary>
    public void Take(ZoneId zone, IEnumerable<ZoneBody> bodies, MotionHost crowd, SessionTable sessions, long nowMs)
    {
        foreach (var body in bodies)
        {
            var peer = new PeerId(body.Peer.High, body.Peer.Low);
            // Who has just come is still on the list of the zone it came from.
            if (body.State.Length == stateBytes && sessions.Find(peer) is null)
                See(peer, body.Name, zone, body.State.Span, crowd, nowMs);
        }
    }

    /// <summary>A player of this zone becomes a ghost: others go on seeing the same body.</summary>
    public void SeeOff(Session session, ZoneId zone, MotionHost crowd, long nowMs)
    {
        if (session.Handle == 0 || session.LastState.Length == 0)
            return;
        var ghost = NewGhost(session.Peer, session.Name, nowMs);
        crowd.Join(ghost.Body, session);
        See(session.Peer, session.Name, zone, session.LastState, crowd, nowMs);
    }

    private Ghost NewGhost(PeerId peer, string name, long nowMs) =>
        _ghosts[peer] = new Ghost(new Session(0, peer, name, nowMs) { Address = "" });

    /// <summary>Shows a player who is in another zone.</summary>
    private void See(PeerId peer, string name, ZoneId zone, ReadOnlySpan<byte> state, MotionHost crowd, long nowMs)
    {
        var ghost = _ghosts.GetValueOrDefault(peer) ?? NewGhost(peer, name, nowMs);
        ghost.Zone = zone;
        ghost.SeenMs = nowMs;
        crowd.Show(ghost.Body, state);
    }

    /// <summary>
    /// A ghost has entered this zone: its viewers keep seeing the same body. Null: the player was no ghost.
    /// </summary>
    public Session? Release(PeerId peer) => _ghosts.TryRemove(peer, out var ghost) ? ghost.Body : null;

    /// <summary>A zone says that one of its players has left, or walked out of sight.</summary>
    public void Forget(ZoneId zone, PeerId peer, MotionHost crowd)
    {
        if (_ghosts.GetValueOrDefault(peer)?.Zone == zone)
            Forget(peer, crowd);
    }

    /// <summary>Takes somebody out of sight.</summary>
    private void Forget(PeerId peer, MotionHost crowd)
    {
        if (_ghosts.TryRemove(peer, out var ghost))
            crowd.Remove(ghost.Body);
    }

    /// <summary>Forgets ghosts that no zone has reported for some time.</summary>
    public void Sweep(MotionHost crowd, long nowMs)
    {
        foreach (var (peer, _) in _ghosts.Where(ghost => nowMs - ghost.Value.SeenMs > ForgottenMs))
            Forget(peer, crowd);
    }

    private sealed class Ghost(Session body)
    {
        public Session Body { get; } = body;

        public ZoneId Zone { get; set; }

        public long SeenMs { get; set; }
    }
}
