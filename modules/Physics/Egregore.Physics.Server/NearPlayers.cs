using System.Numerics;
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

    // Bodies meet a slightly smaller player, so that one who pushes or stands on a body does not press on it.
    private const float Skin = 0.06f;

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
                _near.Add(new Player(player, box, _motion.WishOf(avatars.Find(player))));
        }

        _near.Sort(static (a, b) => a.Peer.CompareTo(b.Peer));
    }

    /// <summary>The player with an id of <see cref="AddAsBodies"/>; null if it is no longer near.</summary>
    public PeerId? Find(ulong id) =>
        _near.FindIndex(player => IdOf(player.Peer) == id) is >= 0 and var at ? _near[at].Peer : null;

    /// <summary>
    /// Adds the players in these blocks as boxes that nothing moves, where they will be at a later time if they keep
    /// walking.
    /// </summary>
    public void AddAsBodies(in BlockBounds blocks, long nowMs, long atMs, List<BodyState> bodies)
    {
        var around = blocks.Grown(2);
        foreach (var player in _near)
        {
            var body = AsBody(player);
            if (!around.Contains(body.X >> 12, body.Y >> 12, body.Z >> 12))
                continue;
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
        foreach (var (peer, box, wish) in _near)
        {
            if (wish == default)
                continue;
            var (front, seenMs) = (index.AboveEdges(box), nowMs - index.DelayMs);
            foreach (var body in index.SolidsNear(box, 1))
            {
                var velocity = new Vector3(Stopped(0, wish.X), Stopped(1, wish.Y), Stopped(2, wish.Z));
                if (velocity != default)
                    pushes.Add((peer, body, velocity));

                float Stopped(int axis, double speed) =>
                    Math.Sign(speed) * PushReach is not 0 and var reach
                    && body.Sweep(seenMs, front, axis, reach) != reach
                        ? (float)speed
                        : 0;
            }
        }
    }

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

    /// <summary>How far a player can move along an axis before a wall or a body stops it, in 1/4096 unit.</summary>
    private int Lead(in Player player, in BodyState body, int axis, double units, long nowMs)
    {
        var distance = (int)Math.Clamp(units * Extent.PerUnit, -LeadMax, LeadMax);
        if (distance == 0)
            return 0;
        var front = Math.Sign(distance) * (int)((body.Half[axis] + (2 * Skin)) * Extent.PerUnit);
        var (x, y, z) = (axis == 0 ? front : 0, axis == 1 ? front : 0, axis == 2 ? front : 0);
        return walls.IsSolid((body.X + x) >> 12, (body.Y + y) >> 12, (body.Z + z) >> 12)
            ? 0
            : index.Sweep(nowMs + index.DelayMs, player.Box, axis, distance);
    }

    private BodyState AsBody(in Player player)
    {
        var box = player.Box;
        var half =
            (new Vector3(box.MaxX - box.MinX, box.MaxY - box.MinY, box.MaxZ - box.MinZ) / (2 * Extent.PerUnit))
            - new Vector3(Skin);
        return new BodyState
        {
            Id = IdOf(player.Peer),
            IsPlayer = true,
            IsHidden = transactor.Definition.HidesPositions?.Value == true,
            X = box.MinX + ((box.MaxX - box.MinX) / 2),
            Y = box.MinY + ((box.MaxY - box.MinY) / 2),
            Z = box.MinZ + ((box.MaxZ - box.MinZ) / 2),
            Rotation = Quaternion.Identity,
            Half = tuning.IsFlat ? half with { Z = half.X } : half,
            Density = 1,
        };
    }

    private readonly record struct Player(PeerId Peer, Extent Box, Position Wish);
}
