using System.ComponentModel;
using System.Numerics;
using System.Runtime.CompilerServices;
using Egregore.World;
using Egregore.World.Replication;

namespace Egregore.Physics.Internal;

/// <summary>One row's body in a <see cref="BodyIndex"/>, with the poses of its last frames.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TrackedBody(Table table, object row, Surroundings surroundings)
{
    // A step is computed or replayed for up to two seconds after its tick.
    private const int HistoryMs = 2_500;
    private const int PosesMax = 128;

    // A body that has rested starts to move this long before its new pose.
    private const int GlideMs = 100;

    /// <summary>Oldest first. Empty while the body has had only its current pose, or does not stop players.</summary>
    private readonly List<Pose> _poses = [];

    /// <summary>A thrown body stops players from its first frame on, so that it does not block its thrower.</summary>
    private long _solidSinceMs = long.MaxValue;

    private readonly Solid _solid = new();
    private RigidBody _body;
    private bool _isSolidStale;

    /// <summary>
    /// The rotation that players collide with. It is rounded like the one that clients get, so they predict exactly. It
    /// stays rounded during sleep, because clients never learn of a sleep that ends before the next delta.
    /// </summary>
    private Quaternion _solidRotation;

    /// <summary>A cube that contains it in any rotation.</summary>
    private Extent _around;

    public Table Table => table;

    public BodyTable Kind { get; } = (BodyTable)table.Definition.Extension!;

    public object Row { get; private set; } = row;

    public ref readonly RigidBody Body => ref _body;

    public bool IsDynamic { get; private set; }

    public bool IsDeleted { get; internal set; }

    /// <summary>Clients lack hidden rows, so they could not predict being stopped by one.</summary>
    public bool StopsPlayers => Body is { IgnoresPlayers: false, IsSensor: false } && !table.Definition.IsPrivate;

    /// <summary>The body as it is now. The object changes with it.</summary>
    internal Solid Solid
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => _isSolidStale ? UpdateSolid() : _solid;
    }

    /// <summary>Where it was in the last scene of a <see cref="BodyStep"/> that had it.</summary>
    internal int SceneIndex { get; set; }

    /// <summary>The index's list that contains it, and that list's key.</summary>
    internal (List<TrackedBody>? Bodies, long Key) Square { get; set; }

    /// <summary>
    /// Inherits the pose history of a deleted body with the same key, if this is a later frame of it.
    /// </summary>
    internal void Continue(TrackedBody deleted)
    {
        if (Kind.BodyOf(Row).MovedAtMs <= deleted.Body.MovedAtMs)
            return;
        (_body, _solidSinceMs) = (deleted.Body, deleted._solidSinceMs);
        _solidRotation = deleted._solidRotation;
        _poses.Clear();
        _poses.AddRange(deleted._poses);
    }

    internal void Update(object row)
    {
        var before = Body;
        var rotationBefore = _solidRotation;
        (Row, _body) = (row, Kind.BodyOf(row));
        var isRounded = Body.IsMovedBySolver && !table.Definition.IsSimulated;
        _solidRotation = isRounded ? SmallestThree.Round(Body.Rotation) : Body.Rotation;
        IsDynamic = _body.IsDynamic;
        var radius = DeterministicMath.ToInt(new Vec(_body.Size).Length / 2 * Extent.PerUnit) + 2;
        var (x, y, z) = (_body.At.RawX << 4, _body.At.RawY << 4, _body.At.RawZ << 4);
        _around = new(x - radius, y - radius, z - radius, x + radius, y + radius, z + radius);
        _isSolidStale = true;
        // Clients of a rollback room have the current pose, but a keyframe has none of the earlier ones.
        if (table.Definition.IsSimulated)
            return;
        if (_solidSinceMs == long.MaxValue && (Body.IsAsleep || Body.MovedAtMs > 0 || Body.IsKinematic))
            _solidSinceMs = before.Mass > 0 ? Body.MovedAtMs : 0;
        if (StopsPlayers && Body.MovedAtMs > before.MovedAtMs && before.Mass > 0)
        {
            if (_poses.Count == 0)
                _poses.Add(new Pose(before, rotationBefore));
            _poses.Add(new Pose(Body, _solidRotation));
            while (_poses.Count > PosesMax || _poses[1].SinceMs < Body.MovedAtMs - HistoryMs)
                _poses.RemoveAt(0);
        }
        else if (Body.At != before.At || _solidRotation != rotationBefore || Body.MovedAtMs != before.MovedAtMs)
        {
            _poses.Clear();
        }
    }

    /// <summary>
    /// How far the body, as it was at a server time, lets a box move. The rows carry their own times, so all machines
    /// that have them agree.
    /// </summary>
    public int Sweep(long timeMs, in Extent box, int axis, int distance)
    {
        if (distance == 0 || !IsSolidAt(timeMs))
            return distance;
        var (at, rotation) = PoseAt(timeMs);
        return new Collider(Body, at, rotation).Sweep(box, axis, distance);
    }

    /// <summary>The part of a player's wished velocity that the body stops within a reach, in 1/4096 unit.</summary>
    public Position Stopped(long timeMs, in Extent box, Position wish, int reach) =>
        Position.FromRaw(
            Stopped(timeMs, box, 0, wish.RawX, reach),
            Stopped(timeMs, box, 1, wish.RawY, reach),
            Stopped(timeMs, box, 2, wish.RawZ, reach)
        );

    /// <summary>
    /// The body as a character meets it, with the motion that has brought it there; null if it is not solid.
    /// </summary>
    internal Solid? SolidAt(long beforeMs, long timeMs, double seconds)
    {
        if (!StopsPlayers || !IsSolidAt(timeMs))
            return null;
        if (table.Definition.IsSimulated)
            return Solid;
        var ((from, turned), (at, rotation)) = (PoseAt(beforeMs), PoseAt(timeMs));
        var turn = turned.Inverse().Then(rotation);
        _solid.Set(Body with { At = at, Rotation = rotation }, surroundings.MeshOf(Body), isFlat: false);
        _solid.Shape.Velocity = ((new Vec(at) - new Vec(from)) * (1 / seconds))
            .Limited(Character.ForcedSpeedMax)
            .ToFloats();
        _solid.Shape.Spin = (turned == rotation ? default : turn.Axis() * ((turn.W < 0 ? -2 : 2) / seconds)).ToFloats();
        _isSolidStale = true;
        return _solid;
    }

    /// <summary>A quick test: whether it may be within a distance of a box now, in 1/4096 unit.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal bool MayReach(in Extent box, long distance) =>
        _around.MinX - distance <= box.MaxX
        && _around.MaxX + distance >= box.MinX
        && _around.MinY - distance <= box.MaxY
        && _around.MaxY + distance >= box.MinY
        && _around.MinZ - distance <= box.MaxZ
        && _around.MaxZ + distance >= box.MinZ;

    private Solid UpdateSolid()
    {
        _solid.Set(Body, surroundings.MeshOf(Body), surroundings.IsFlat);
        _isSolidStale = false;
        return _solid;
    }

    private int Stopped(long timeMs, in Extent box, int axis, int speed, int reach) =>
        Sweep(timeMs, box, axis, Math.Sign(speed) * reach) != Math.Sign(speed) * reach ? speed : 0;

    private bool IsSolidAt(long timeMs) =>
        table.Definition.IsSimulated
            ? Body.IsAsleep || Body.MovedAtMs > 0 || Body.IsKinematic
            : timeMs >= _solidSinceMs;

    /// <summary>Its pose at a recent server time.</summary>
    public (Position At, Quaternion Rotation) PoseAt(long timeMs)
    {
        if (_poses.Count == 0 || timeMs >= Body.MovedAtMs)
            return (Body.At, _solidRotation);
        var next = _poses.Count - 1;
        while (next > 1 && _poses[next - 1].SinceMs > timeMs)
            next--;
        var (from, to) = (_poses[next - 1], _poses[next]);
        var startMs = Math.Max(from.SinceMs, to.SinceMs - GlideMs);
        return from.Towards(to, Math.Max(0, (timeMs - startMs) / (double)(to.SinceMs - startMs)));
    }
}
