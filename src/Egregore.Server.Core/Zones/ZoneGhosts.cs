using System.Collections.Concurrent;
using Egregore.Protocol;
using Egregore.Server.Core.Loop;
using Egregore.Server.Core.Movement;
using Egregore.Server.Core.Sessions;
using Egregore.World.Zones;

namespace Egregore.Server.Core.Zones;

/// <summary>
/// Ghosts: the players and bots of neighbouring zones, and players who have arrived and not connected yet. Any thread
/// may relay messages to them; the rest belongs to the world's loop.
/// </summary>
internal sealed class ZoneGhosts(SeatTable seats, Seating seating, WorldLoop loop, int stateBytes)
{
    private const int RelaysMax = 1_000;

    // Zones list their players once a second. No zone lists a player who is crossing, but it must stay visible.
    private const int ForgottenMs = 10_000;

    private readonly ConcurrentQueue<(ZoneId Zone, ZoneRelay Relay)> _relays = new();

    public bool Contains(PeerId player) => seats.FindGhost(player) is not null;

    /// <summary>
    /// Queues a player's message for a ghost's zone. False if there is no such ghost, or the queue is full.
    /// </summary>
    public bool TryRelay(PeerId sender, PeerId target, in EnvelopeView envelope)
    {
        if (seats.FindGhost(target) is not { } ghost || _relays.Count >= RelaysMax)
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
        loop.Wake();
        return true;
    }

    /// <summary>Passes a chat message on to each zone that has a player near the border.</summary>
    public void RelayToZones(ReadOnlySpan<byte> envelope, string address)
    {
        if (!seats.HasGhosts || _relays.Count >= RelaysMax)
            return;
        var relay = new ZoneRelay { Envelope = envelope.ToArray(), Address = address };
        foreach (var zone in seats.Ghosts.Select(ghost => ghost.Zone).Distinct())
            _relays.Enqueue((zone, relay));
        loop.Wake();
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
        var ghost = seats.FindGhost(peer) ?? Add(peer, name);
        ghost.Zone = zone;
        ghost.SeenMs = nowMs;
        seating.Show(ghost, state, teleports);
    }

    /// <summary>A seat that is handed off becomes a ghost, and its viewers keep seeing the same body.</summary>
    public void Replace(Seat seat, ZoneId zone, long nowMs)
    {
        if (seat.Handle == 0 || seat.State.Length == 0)
            return;
        seating.Replace(seat, Add(seat.Id, seat.Name));
        Show(seat.Id, seat.Name, zone, seat.State, teleports: null, nowMs);
    }

    /// <summary>Removes a ghost whose zone reports that the player has left or moved out of range.</summary>
    public void Forget(ZoneId zone, PeerId peer)
    {
        if (seats.FindGhost(peer)?.Zone == zone)
            seating.RemoveGhost(seats.RemoveGhost(peer)!);
    }

    /// <summary>Forgets the ghosts that no zone has reported for some time, and returns them.</summary>
    public GhostSeat[] Sweep(long nowMs)
    {
        GhostSeat[] silent = [.. seats.Ghosts.Where(one => nowMs - one.SeenMs > ForgottenMs).OrderBy(one => one.Id)];
        foreach (var ghost in silent)
            Forget(ghost.Zone, ghost.Id);
        return silent;
    }

    private GhostSeat Add(PeerId peer, string name)
    {
        var ghost = new GhostSeat(peer, name);
        seats.Add(ghost);
        return ghost;
    }
}
