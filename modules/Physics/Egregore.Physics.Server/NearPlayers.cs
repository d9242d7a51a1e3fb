using System.Numerics;
using Egregore.Internal;
using Egregore.Physics.Internal;
using Egregore.World;

namespace Egregore.Physics.Server;

/// <summary>The players near bodies. Players block bodies, and push them.</summary>
internal sealed class NearPlayers(Transactor transactor, BodyIndex index, Walls walls, CascadeTuning tuning)
{
    private const int NearUnits = 4;

    private const int FlightUnitsMax = 32;

    // The farthest that a player is assumed to keep walking, in 1/4096 unit.
    private const int LeadMax = Extent.PerUnit;

    // A player's state is up to a tick old, and the body that it follows has moved on meanwhile.
    private const int PushReach = Extent.PerUnit / 4;

    // Twice the gap between a player's box and what bodies meet in its place.
    private const float Skin = 0.12f;

    private readonly ICollidingMotion? _motion = transactor.Definition.Motion as ICollidingMotion;
    private readonly List<Player> _near = [];

    public bool IsAny => _near.Count > 0;

    /// <summary>Finds the players again, including those within the distance that a body can fly.</summary>
    public void Update(int flightUnits)
    {
        _near.Clear();
        if (_motion is null || index.SolidCount == 0)
            return;
        var units = Math.Max(NearUnits, Math.Min(flightUnits, FlightUnitsMax));
        var avatars = transactor.Simulation.Avatars;
        foreach (var player in avatars.Present)
        {
            if (_motion.BoxOf(avatars.Find(player)) is var box && index.IsNear(box, units))
            {
                _near.Add(
                    new Player(
                        player,
                        box,
                        _motion.WishOf(avatars.Find(player)),
                        KernelBody.OfPlayer(_motion, avatars.Find(player), tuning.IsFlat)
                    )
                );
            }
        }

        _near.Sort(static (a, b) => a.Peer.CompareTo(b.Peer));
    }

    /// <summary>The player with an id of <see cref="AddAsBodies"/>; null if it is no longer near.</summary>
    public PeerId? Find(ulong id) =>
        _near.FindIndex(player => IdOf(player.Peer) == id) is >= 0 and var at ? _near[at].Peer : null;

    /// <summary>
    /// Adds the players in these blocks as bodies, where they will be at a later time if they keep walking.
    /// </summary>
    public void AddAsBodies(
        in BlockBounds blocks,
        long nowMs,
        long atMs,
        Func<TrackedBody, ulong> idOf,
        List<BodyState> bodies
    )
    {
        var around = blocks.Grown(2);
        foreach (var player in _near)
        {
            var body = AsBody(player);
            if (!around.Contains(body.X >> 12, body.Y >> 12, body.Z >> 12))
                continue;
            if (FootingOf(player, nowMs) is { } footing)
            {
                var (at, rotation) = footing.PoseAt(nowMs - index.DelayMs);
                var arm = Position.FromRaw(
                    (body.X >> 4) - at.RawX,
                    (player.Box.MinY >> 4) - at.RawY,
                    (body.Z >> 4) - at.RawZ
                );
                body = body with { Footing = (idOf(footing), Vector3.Transform(arm, Quaternion.Conjugate(rotation))) };
            }

            var seconds = Math.Max(0, atMs - nowMs) / 1000.0;
            bodies.Add(
                body with
                {
                    X = body.X + Lead(player, body, 0, player.Wish.X * seconds, nowMs),
                    Y = body.Y + Lead(player, body, 1, player.Wish.Y * seconds, nowMs),
                    Z = body.Z + Lead(player, body, 2, player.Wish.Z * seconds, nowMs),
                }
            );
        }
    }

    /// <summary>
    /// Adds each body that a player walks into, with the part of the player's velocity that it stops.
    /// </summary>
    public void FindPushes(long nowMs, List<(PeerId Player, TrackedBody Body, Vector3 Velocity)> pushes)
    {
        foreach (var (peer, box, wish, _) in _near)
        {
            if (wish == default)
                continue;
            var (front, seenMs) = (index.AboveEdges(box), nowMs - index.DelayMs);
            foreach (var body in index.SolidsNear(box, 1))
            {
                if (
                    !body.Body.IsKinematic
                    && body.Stopped(seenMs, front, wish, PushReach) is var push
                    && push != default
                )
                {
                    pushes.Add((peer, body, BodyRecord.Vector(push)));
                }
            }
        }
    }

    /// <summary>The bodies that characters stand on, and whose joints may yield to their weight.</summary>
    public IEnumerable<TrackedBody> Loaded(long nowMs) =>
        _near.Select(player => FootingOf(player, nowMs)).OfType<TrackedBody>();

    /// <summary>Adds the bodies that may lie on a player's head.</summary>
    public void FindCarried(HashSet<TrackedBody> carried)
    {
        var up = tuning.IsFlat ? -PushReach : PushReach;
        foreach (var player in _near)
        {
            foreach (var body in index.SolidsNear(player.Box, 1))
            {
                if (body.Sweep(long.MaxValue, player.Box, 1, up) != up)
                    carried.Add(body);
            }
        }
    }

    /// <summary>A player's id as a body. It is higher than the ids of all real bodies.</summary>
    public static ulong IdOf(PeerId peer) => (1UL << 63) | (peer.High ^ peer.Low);

    private TrackedBody? FootingOf(Player player, long nowMs)
    {
        // The box begins higher, because its corners reach into a slope.
        var (box, drop) = (player.Box with { MinY = player.Box.MinY + (2 * PushReach) }, -3 * PushReach);
        return _motion is not Character
            ? null
            : index
                .SolidsNear(box, 1)
                .Find(body =>
                    body.Body is { IsKinematic: false, Tag: not 0 }
                    && body.Sweep(nowMs - index.DelayMs, box, 1, drop) != drop
                );
    }

    /// <summary>How far a player can move along an axis before a wall or a body stops it, in 1/4096 unit.</summary>
    private int Lead(in Player player, in BodyState body, int axis, double units, long nowMs)
    {
        var distance = (int)Math.Clamp(units * Extent.PerUnit, -LeadMax, LeadMax);
        if (distance == 0)
            return 0;
        var front = Math.Sign(distance) * (int)((body.Half[axis] + Skin) * Extent.PerUnit);
        var (x, y, z) = (axis == 0 ? front : 0, axis == 1 ? front : 0, axis == 2 ? front : 0);
        return walls.IsSolid((body.X + x) >> 12, (body.Y + y) >> 12, (body.Z + z) >> 12)
            ? 0
            : index.Sweep(nowMs + index.DelayMs, player.Box, axis, distance);
    }

    private BodyState AsBody(in Player player)
    {
        var (box, shape) = (player.Box, player.Shape);
        return new BodyState
        {
            Id = IdOf(player.Peer),
            IsPlayer = true,
            IsHidden = transactor.Definition.HidesPositions?.Value == true,
            X = box.MinX + ((box.MaxX - box.MinX) / 2),
            Y = box.MinY + ((box.MaxY - box.MinY) / 2),
            Z = box.MinZ + ((box.MaxZ - box.MinZ) / 2),
            Rotation = Quaternion.Identity,
            Shape = _motion is Character ? BodyShape.Capsule : BodyShape.Box,
            Half = tuning.IsFlat ? shape.Half with { Z = shape.Half.X } : shape.Half,
            Velocity = shape.Velocity,
            Density = shape.Density,
            Groups = shape.Groups,
        };
    }

    private readonly record struct Player(PeerId Peer, Extent Box, Position Wish, KernelBody Shape);
}
