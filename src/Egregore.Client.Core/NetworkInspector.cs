using System.ComponentModel;
using Egregore.Protocol;

namespace Egregore.Client.Core;

/// <summary>
/// What a network overlay needs from a client core, beyond its counters: the lead, the server's positions, and probes.
/// A core without an inspector does none of this work.
/// </summary>
/// <remarks>A core has one inspector at a time. Use it on the core's thread.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class NetworkInspector : IDisposable
{
    private const int TrailSeconds = 2;

    private readonly ClientCore _core;
    private readonly (long Tick, Position Position)[] _trail;

    /// <summary>Starts to record the player's predicted positions.</summary>
    public NetworkInspector(ClientCore core)
    {
        (_core, _trail) = (core, new (long, Position)[TrailSeconds * core.Rules.TickRateHz]);
        core.Player.Seat.Stepped = tick => _trail[tick % _trail.Length] = (tick, core.Player.Position);
    }

    /// <summary>How far the prediction runs ahead of the server's clock, in milliseconds.</summary>
    public double LeadMs => _core.Player.Lead.OffsetMs - _core.ServerOffsetMs;

    /// <summary>The player's newest position that the server has accepted.</summary>
    /// <remarks>
    /// A replicated game sends a player's own state only to correct it. So this is the prediction of the newest tick
    /// whose correction would have arrived by now.
    /// </remarks>
    public Position OwnServerPosition
    {
        get
        {
            if (_core.World.IsRollback && _core.Rollback is { OwnTrack.IsEmpty: false } rollback)
                return rollback.OwnTrack.PositionAt(rollback.Replica.ConfirmedTick);
            var tick = _core.Clock.TickAt(_core.Server.TimeMs - (long)Math.Max(0, _core.ServerRttMs / 2));
            var recorded = _trail[tick % _trail.Length];
            return recorded.Tick == tick ? recorded.Position : _core.Player.Position;
        }
    }

    /// <summary>A neighbour's position in the newest snapshot or confirmed tick; null before the first.</summary>
    public Position? ServerPositionOf(Neighbour neighbour) =>
        neighbour.ServerTick == 0 || neighbour.Track.IsEmpty ? null
        : _core.World.IsRollback && _core.Rollback is not null ? neighbour.Track.PositionAt(neighbour.ServerTick)
        : _core.Rules.Position(neighbour.ServerState);

    /// <summary>
    /// Sends a ping on the datagram channel, and a heartbeat on each direct link. The core ignores the answers, so the
    /// platform has to watch for them.
    /// </summary>
    /// <param name="id">The answers repeat it. It must be at least 2^30, beyond the core's own ids.</param>
    /// <returns>False if there is no datagram channel.</returns>
    public bool Probe(uint id)
    {
        if (_core.World.UsesMesh)
            _core.Mesh.Probe(id);
        return _core.UsesDatagrams && _core.Datagrams.TrySend(Kind.Ping, 0, new Ping { Id = id }.ToArray());
    }

    /// <summary>Stops recording.</summary>
    public void Dispose() => _core.Player.Seat.Stepped = null;
}
