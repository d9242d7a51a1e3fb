using System.Numerics;
using System.Runtime.InteropServices;
using Egregore.Internal;
using Egregore.Physics.Internal;
using Egregore.World;

namespace Egregore.Physics;

/// <summary>One tick of a rollback room's bodies, which the server and every client compute.</summary>
/// <remarks>
/// The invariant: the rows and the motion states are the whole state. Each tick gives the kernel the awake bodies and
/// their surroundings anew, so undoing, hashing, keyframes and replays need nothing of Rapier. Unity Physics and Photon
/// Quantum are stateless for the same reason. Nothing in this class outlasts <see cref="Run"/>.
/// </remarks>
internal sealed class BodyStep(BodyIndex index, IMotionRules motion)
{
    private const int SolverRateHz = 60;
    private const int ImpactsMax = 256;
    private const int MergedBlocksMax = 1 << 16;

    // Nothing records what a sleeping body lies on, so each one is simulated this often, and wakes if it falls.
    private const int ProbeMs = 200;

    // Bodies whose bounds are closer than this may touch. In units.
    private const double Margin = 0.05;

    // A push that adds less speed makes no contact.
    private const double ContactSpeedMin = 0.5;

    // A faster player pushes a body a tick later. In units a second.
    private const double WishSpeedMax = 30;

    private readonly Surroundings _around = index.Surroundings;
    private readonly ICollidingMotion? _colliding = motion as ICollidingMotion;
    private readonly double _seconds = 1.0 / motion.TickRateHz;
    private readonly Scene _scene = new();
    private readonly List<ReducerCall> _contacts = [];
    private readonly List<Mover> _movers = [];

    // Kinematic bodies that are far from all dynamic ones. They do not need the kernel.
    private readonly List<TrackedBody> _gliders = [];
    private readonly List<(PeerId Id, Aabb Bounds)> _players = [];
    private readonly List<BlockBounds> _regions = [];

    // What each of the scene's bodies stands for: a TrackedBody, which knows its index, a PeerId or a level's Solid.
    private readonly List<object> _sources = [];
    private readonly Dictionary<object, int> _indices = [];
    private long _tick;

    /// <summary>Moves the bodies, and returns the calls of their contact methods.</summary>
    public List<ReducerCall> Run(ReducerContext ctx)
    {
        index.NoteRead();
        _scene.Clear();
        _contacts.Clear();
        _movers.Reset();
        _gliders.Reset();
        _players.Clear();
        _indices.Clear();
        _sources.Reset();
        var bodies = index.Ordered;
        if (bodies.Length == 0)
            return _contacts;
        var hasDynamic = Array.Exists(bodies, static body => body.IsDynamic);
        foreach (var body in bodies)
        {
            if (body.Body.IsAsleep)
                continue;
            if (body.IsDynamic || body.Body.Tag != 0 || (hasDynamic && MayMeetDynamic(body, bodies)))
                AddMover(body, isWoken: false);
            else
                _gliders.Add(body);
        }

        foreach (var player in _colliding is null || !(hasDynamic || index.SensorCount > 0) ? [] : ctx.Players())
            AddPlayer(player, ctx.State(player), bodies);
        _tick = new MotionClock(motion.TickRateHz).TickAt(ctx.WorldTimeMs);
        AddProbes(bodies);
        // The list grows, so that an impact passes through a whole row of bodies.
        for (var i = 0; i < _movers.Count; i++)
            AddReached(_movers[i], bodies);
        if (_movers.Count > 0)
        {
            AddObstacles(ctx, bodies);
            Solve(ctx);
        }

        foreach (var glider in CollectionsMarshal.AsSpan(_gliders))
        {
            Glide(ctx, glider);
            if (glider is { IsDeleted: false, Body.IsAsleep: false })
                index.Sense(glider, _contacts);
        }

        foreach (var mover in CollectionsMarshal.AsSpan(_movers))
        {
            if (mover.Tracked is { IsDeleted: false, Body.IsAsleep: false })
                index.Sense(mover.Tracked, _contacts);
        }

        return _contacts;
    }

    private bool MayMeetDynamic(TrackedBody body, TrackedBody[] bodies)
    {
        var turning = new Vec(body.Body.Spin).Length * new Vec(body.Body.Size).Length / 2;
        var speed = new Vec(body.Body.Velocity).Length + turning + _around.Options.SpeedMax;
        var reach = body.Solid.Bounds.Grown((2 * Margin) + (speed * _seconds));
        foreach (var other in bodies)
        {
            if (other.IsDynamic && other.Solid.Bounds.Meets(reach))
                return true;
        }

        return false;
    }

    private void Glide(ReducerContext ctx, TrackedBody tracked)
    {
        var body = tracked.Body;
        var centre = body.Centre + (new Vec(tracked.Solid.Shape.Velocity).Limited(_around.Options.SpeedMax) * _seconds);
        var spin = new Vec(tracked.Solid.Shape.Spin);
        var rotation = spin.IsZero
            ? body.Rotation
            : body.Rotation.Then(Rotation.FromAxis(spin, spin.Length * _seconds));
        Write(ctx, tracked, Moved(body, centre, rotation));
    }

    private void Write(ReducerContext ctx, TrackedBody tracked, in RigidBody body) =>
        tracked.Kind.Write(ctx, tracked.Row, body with { MovedAtMs = ctx.WorldTimeMs }, _around.IsLost(body.At));

    /// <summary>A kinematic body in a new pose.</summary>
    private static RigidBody Moved(in RigidBody body, Vec centre, Quaternion rotation)
    {
        var isStill = new Vec(body.Velocity).IsZero && new Vec(body.Spin).IsZero;
        return body.With(body.At, rotation, body.Velocity, body.Spin, isStill).WithCentre(centre);
    }

    private Mover AddMover(TrackedBody body, bool isWoken)
    {
        var at = body.SceneIndex;
        if (!IsInScene(body))
        {
            var shape = body.Solid.Shape;
            shape.Kind |= body.Kind.HasContactMethod && !body.Body.IsSensor ? KernelBodyKinds.ReportsImpacts : 0;
            shape.Velocity = new Vec(shape.Velocity).Limited(_around.Options.SpeedMax).ToFloats();
            at = Add(body, shape, body.Solid.Mesh);
            _movers.Add(new Mover(body, at));
        }

        _movers[at].IsWoken |= isWoken;
        return _movers[at];
    }

    private bool IsInScene(TrackedBody body) => body.SceneIndex < _sources.Count && _sources[body.SceneIndex] == body;

    private int Add(TrackedBody body, in KernelBody shape, CollisionMesh? mesh)
    {
        if (IsInScene(body))
            return body.SceneIndex;
        _sources.Add(body);
        return body.SceneIndex = _scene.Add(shape, mesh);
    }

    private int Add(object source, in KernelBody shape, CollisionMesh? mesh)
    {
        if (_indices.TryGetValue(source, out var at))
            return at;
        _sources.Add(source);
        return _indices[source] = _scene.Add(shape, mesh);
    }

    private void AddPlayer(PeerId player, ReadOnlySpan<byte> state, TrackedBody[] bodies)
    {
        index.Sense(player, state, _contacts);
        var box = _colliding!.BoxOf(state);
        var bounds = KernelBody.BoundsOf(box);
        _players.Add((player, bounds));
        var reach = bounds.Grown(Margin + (WishSpeedMax * _seconds));
        for (var i = 0; i < bodies.Length; i++)
        {
            var body = bodies[i];
            if (!body.IsDynamic || !body.Solid.Bounds.Meets(reach) || !body.StopsPlayers)
                continue;
            var wish = _colliding.WishOf(state);
            var travel = Margin + (new Vec(wish).Length * _seconds);
            if (!body.Solid.Bounds.Meets(bounds.Grown(travel)))
                continue;
            if (body.Body.Tag != 0 && motion is Character)
                AddMover(body, isWoken: true);
            if (
                body.Stopped(0, index.AboveEdges(box), wish, DeterministicMath.ToInt(travel * Extent.PerUnit))
                    is var push
                && push != default
            )
            {
                Push(body, player, push);
            }
        }
    }

    private void Push(TrackedBody body, PeerId player, Position push)
    {
        var (direction, speed) = (new Vec(push).Normalized(), new Vec(push).Length);
        var mover = AddMover(body, isWoken: false);
        ref var shape = ref _scene[mover.Index];
        var pushedSpeed = BodyRules.PushSpeed(speed, body.Body.Mass);
        var added = pushedSpeed - new Vec(shape.Velocity).Dot(direction);
        if (pushedSpeed > 0)
            shape.Velocity = BodyRules.Pushed(shape.Velocity, direction.ToFloats(), pushedSpeed);
        // A body that does not yield stays awake and at rest, and so makes only one contact.
        if (
            body.Kind.HasContactMethod && (body.Body.IsAsleep || (body.Body.RestTicks == 0 && added >= ContactSpeedMin))
        )
        {
            _contacts.Add(BodyTable.ContactCall(body, null, player, (float)speed, direction.ToPosition()));
        }
        mover.IsPushed = true;
    }

    private void AddProbes(TrackedBody[] bodies)
    {
        var period = Math.Max(1, ProbeMs * motion.TickRateHz / 1_000);
        for (var i = (int)(_tick % period); _around.Gravity > 0 && i < bodies.Length; i += period)
        {
            if (bodies[i].IsDynamic)
                AddMover(bodies[i], isWoken: false);
        }

        for (var i = 0; i < index.Joints.Count; i++)
        {
            var (joint, body, _) = index.Joints[i];
            if (joint.MotorSpeed != 0)
                AddMover(body, isWoken: true);
        }
    }

    /// <summary>Adds the bodies that are joined to a mover, and the sleeping ones that it may hit.</summary>
    private void AddReached(Mover mover, TrackedBody[] bodies)
    {
        var (tracked, shape) = (mover.Tracked, _scene[mover.Index]);
        var (speed, spin) = (new Vec(shape.Velocity).Length, new Vec(shape.Spin).Length);
        // However fast it spins, it stays within its radius.
        var radius = tracked.Body.Shape == BodyShape.Sphere ? 0 : new Vec(tracked.Body.Size).Length / 2;
        var turning = Math.Min(spin, motion.TickRateHz) * radius;
        var isMoving = mover.IsWoken || (tracked.IsDynamic ? !IsSlow(speed, spin) : speed + spin > 0);
        mover.Bounds = tracked.Solid.Bounds.Grown(
            Margin + ((speed + turning + (_around.Gravity * _seconds)) * _seconds)
        );
        for (var i = 0; tracked.Body.Tag != 0 && i < index.Joints.Count; i++)
        {
            var (_, body, other) = index.Joints[i];
            if (
                (
                    body == tracked ? other
                    : other == tracked ? body
                    : null
                ) is
                { Body.IsDynamic: true } partner
            )
            {
                AddMover(partner, isMoving && partner.Body.IsAsleep);
            }
        }

        for (var i = 0; isMoving && i < bodies.Length; i++)
        {
            var other = bodies[i];
            if (
                other is { IsDynamic: true, Body.IsAsleep: true }
                && other.Solid.Bounds.Meets(mover.Bounds)
                && KernelBody.Collide(shape.Groups, other.Solid.Shape.Groups)
            )
            {
                AddMover(other, isWoken: true);
            }
        }
    }

    private void AddObstacles(ReducerContext ctx, TrackedBody[] bodies)
    {
        _regions.Clear();
        foreach (var mover in CollectionsMarshal.AsSpan(_movers))
        {
            if (!mover.Tracked.IsDynamic)
                continue;
            for (var i = 0; i < bodies.Length; i++)
            {
                if (bodies[i].Solid is var solid && !solid.Bounds.Meets(mover.Bounds))
                    continue;
                var at = Add(bodies[i], solid.Shape.Fixed(), solid.Mesh);
                if (at < _movers.Count && _around.Gravity > 0 && bodies[i].IsDynamic)
                    StackIfAbove(_movers[at], mover);
            }

            foreach (var (player, bounds) in CollectionsMarshal.AsSpan(_players))
            {
                if (!bounds.Meets(mover.Bounds))
                    continue;
                var shape = KernelBody.OfPlayer(_colliding!, ctx.State(player), _around.IsFlat);
                Add(player, shape, null);
                _scene[mover.Index].PassIfInside(shape);
            }

            _scene.Found.Reset();
            _around.Level.Collect(mover.Bounds, _scene.Found);
            foreach (var solid in CollectionsMarshal.AsSpan(_scene.Found))
                Add(solid, solid.Shape, solid.Mesh);
            // A player who hosts the room can send a body of any size.
            if (_around.HasBlocks && mover.Tracked.Body.FindProblem(BodyTable.DynamicSideMax) is null)
                AddRegion(mover.Bounds.Blocks(_around.IsFlat));
        }

        foreach (var region in CollectionsMarshal.AsSpan(_regions))
        {
            var boxes = SolidBoxes.Collect(
                (x, y, z) => _around.IsSolid(new(ctx.Db, default, ctx.WorldTimeMs), x, y, z),
                region
            );
            foreach (var box in CollectionsMarshal.AsSpan(boxes))
                _scene.Add(box, _around.IsFlat);
        }

        foreach (var (joint, body, other) in index.Joints)
        {
            if (IsMover(body) || (other is not null && IsMover(other)))
                _scene.Add(joint, IndexOf(body), other is null ? -1 : IndexOf(other));
        }

        bool IsMover(TrackedBody body) => IsInScene(body) && body.SceneIndex < _movers.Count;

        int IndexOf(TrackedBody body) => Add(body, body.Solid.Shape.Fixed(), body.Solid.Mesh);
    }

    /// <summary>A stack gets more of the solver's iterations, and its bodies fall asleep together.</summary>
    private void StackIfAbove(Mover upper, Mover lower)
    {
        if (_scene[upper.Index].At.Y <= lower.Tracked.Solid.Bounds.Max.Y)
            return;
        _scene[lower.Index].Kind |= KernelBodyKinds.Stacked;
        if (!upper.Tracked.Body.IsAsleep && !lower.Tracked.Body.IsAsleep)
            upper.RestTicks = lower.RestTicks = Math.Min(upper.RestTicks, lower.RestTicks);
    }

    /// <summary>Merges regions that overlap, so that no body catches on a seam between two boxes of blocks.</summary>
    private void AddRegion(BlockBounds region)
    {
        for (var i = 0; i < _regions.Count; i++)
        {
            if (!new Aabb(_regions[i]).Meets(new Aabb(region).Grown(-Margin)))
                continue;
            var merged = region.With(_regions[i]);
            if (merged.Count > MergedBlocksMax)
                continue;
            region = merged;
            _regions.RemoveAt(i);
            i = -1;
        }

        _regions.Add(region);
    }

    private void Solve(ReducerContext ctx)
    {
        var steps = (SolverRateHz + motion.TickRateHz - 1) / motion.TickRateHz;
        var gravity = _around.IsFlat ? -_around.Gravity : _around.Gravity;
        var results = _scene.Step(
            new(steps, (float)(_seconds / steps), gravity, _around.IsFlat, ImpactsMax),
            out var impacts
        );
        foreach (var mover in CollectionsMarshal.AsSpan(_movers))
        {
            if (After(mover, results[mover.Index]) is { } body)
                Write(ctx, mover.Tracked, body);
        }

        foreach (var (body, other, speed, normal) in impacts)
        {
            var source = other < _sources.Count ? _sources[other] : null;
            Report(_sources[body], source, speed, new Vec(normal));
        }
    }

    private void Report(object body, object? other, float speed, Vec normal) =>
        _contacts.Add(
            BodyTable.ContactCall(
                (TrackedBody)body,
                other as TrackedBody,
                other as PeerId? ?? default,
                speed,
                normal.ToPosition()
            )
        );

    /// <summary>A body after the step; null if it goes on sleeping.</summary>
    private RigidBody? After(Mover mover, in Scene.BodyResult result)
    {
        var (body, centre) = (mover.Tracked.Body, new Vec(result.At));
        if (!body.IsDynamic)
            return Moved(body, centre, result.Rotation);
        var (velocity, spin) = (new Vec(result.Velocity).Limited(_around.Options.SpeedMax), new Vec(result.Spin));
        var isSlow = IsSlow(velocity.Length, spin.Length) && !mover.IsWoken;
        if (body.IsAsleep && isSlow && !mover.IsPushed)
            return null;
        // The solver separates bodies that overlap without giving them a velocity.
        isSlow &= IsSlow((centre - body.Centre).Length / _seconds, spin: 0);
        var restTicks =
            !isSlow ? 0
            : mover.IsPushed ? 1
            : mover.RestTicks + 1;
        var isAsleep = BodyRules.FallsAsleep(restTicks, _seconds);
        var friction = _around is { IsFlat: true, Gravity: 0 } ? body.Friction : 0;
        var nextVelocity = isAsleep ? default : Slowed(velocity, body.Damping, friction);
        var nextSpin = isAsleep ? default : Slowed(spin, body.SpinDamping, 2 * friction / new Vec(body.Size).Length);
        return body.With(body.At, result.Rotation, nextVelocity, nextSpin, isAsleep).WithCentre(centre) with
        {
            RestTicks = (byte)(isAsleep ? 0 : restTicks),
        };
    }

    private Position Slowed(Vec value, double damping, double friction)
    {
        value = new Vec(BodyRules.Slowed(value.ToFloats(), damping, friction, _seconds));
        // Rounding the same way in each tick would add up to a force, so the threshold cycles through 16 values.
        var dither = ((_tick * 7 % 16) + 0.5) / 16;
        return Position.FromRaw(Raw(value.X), Raw(value.Y), Raw(value.Z));

        int Raw(double units) => Aabb.Floor((units * Position.RawPerUnit) + dither);
    }

    /// <summary>A body that has fallen for one tick is never slow.</summary>
    private bool IsSlow(double speed, double spin) =>
        BodyRules.Rests(speed, spin, _around.Gravity)
        && (_around.Gravity == 0 || speed < _around.Gravity * _seconds / 2);

    /// <summary>A body that may move in this tick. These are the scene's first bodies.</summary>
    private sealed class Mover(TrackedBody tracked, int index)
    {
        public TrackedBody Tracked => tracked;

        public int Index => index;

        /// <summary>All that it may reach in this tick.</summary>
        public Aabb Bounds;

        /// <summary>Whether it counts as moving, however slow it is.</summary>
        public bool IsWoken { get; set; }

        public bool IsPushed { get; set; }

        public int RestTicks { get; set; } = tracked.Body.RestTicks;
    }
}
