using Egregore.Internal;
using Egregore.Physics.Internal;

namespace Egregore.Physics;

/// <summary>What a ray has hit first: a body, a player, or else a wall or the ground.</summary>
/// <param name="At">Where.</param>
/// <param name="Normal">The direction in which the surface faces there, of length 1; 0 if the ray began inside.</param>
/// <param name="Distance">From the ray's start, in units.</param>
/// <param name="Row">The body's row, or null. Test its type, as in <c>hit.Row is Crate crate</c>.</param>
/// <param name="Player">The player, or null.</param>
/// <param name="HitBox">For a <see cref="Character"/>, the name of the <see cref="Physics.HitBox"/>; else null.</param>
public sealed record RayHit(Position At, Position Normal, double Distance, object? Row, PeerId? Player, string? HitBox);

/// <summary>Ray casts for reducers and simulated code.</summary>
public static class Rays
{
    /// <summary>The length to which a ray is cut, in units.</summary>
    public const int LengthMax = 1_024;

    /// <summary>
    /// Finds the first wall, body or player on a straight line. It passes through sensors. The result is the same on
    /// every machine.
    /// </summary>
    /// <remarks>
    /// In a player's call in a replicated game whose motion has a <c>RewindMs</c>, it compensates for lag: other
    /// players are where the sender's screen showed them. Bodies are where they are now.
    /// </remarks>
    /// <param name="ctx">The running reducer.</param>
    /// <param name="from">The start.</param>
    /// <param name="to">The end.</param>
    /// <param name="ignoredPlayer">The player that it passes through. Default: the sender.</param>
    /// <param name="ignoredLayers">A bit for each layer of bodies that it passes through.</param>
    /// <param name="ignoresPlayers">Whether it passes through all players.</param>
    /// <returns>Null if the line is free.</returns>
    /// <exception cref="NotSupportedException">
    /// It runs in a browser or an export, in a replicated game whose motion is no <see cref="Character"/>.
    /// </exception>
    public static RayHit? Raycast(
        this ReducerContext ctx,
        Position from,
        Position to,
        PeerId? ignoredPlayer = null,
        int ignoredLayers = 0,
        bool ignoresPlayers = false
    )
    {
        var index = ctx.Db.Obstacles as BodyIndex;
        var around = index?.Surroundings ?? new Surroundings(ctx.Db.Definition);
        var (start, line) = (new Vec(from), (new Vec(to) - new Vec(from)).Limited(LengthMax));
        var block = around.HasBlocks ? CastAtBlocks(new(ctx.Db, default, ctx.WorldTimeMs), around, start, line) : null;
        line *= block?.Fraction ?? 1;
        var box = new Aabb(Vec.Min(start, start + line), Vec.Max(start, start + line));
        var scene = Scene.Begin();
        List<(object? Row, PeerId? Player, string? HitBox)> targets = [];
        around.Level.Collect(box, scene.Found);
        foreach (var solid in scene.Found)
            Add(solid.Shape, solid.Mesh, default);
        index?.NoteRead();
        foreach (var body in index?.Ordered ?? [])
        {
            if (body.Solid.Bounds.Meets(box) && !body.Body.IsSensor && (ignoredLayers & (1 << body.Body.Layer)) == 0)
                Add(body.Solid.Shape, body.Solid.Mesh, (body.Row, null, null));
        }

        if (!ignoresPlayers && ctx.Db.Definition.Motion is ICollidingMotion motion)
        {
            foreach (var player in ctx.PeersAlong(from, (start + line).ToPosition(), RadiusOfPlayers(ctx)))
            {
                if (player != (ignoredPlayer ?? ctx.Sender))
                    AddPlayer(motion, player);
            }
        }

        if (targets.Count > 0 && !line.IsZero && scene.Cast(start, line) is [var hit])
            return HitAt(line * hit.Fraction, new Vec(hit.Normal), targets[hit.Body]);
        return block is var (_, normal) ? HitAt(line, normal, default) : null;

        void Add(in KernelBody shape, CollisionMesh? mesh, (object?, PeerId?, string?) target)
        {
            scene.Add(shape, mesh);
            targets.Add(target);
        }

        void AddPlayer(ICollidingMotion motion, PeerId player)
        {
            var now = ctx.PositionOf(player)!.Value;
            var seen = new Vec(IsRewound(ctx) ? ctx.SeenBySender(player)!.Value : now);
            if (motion is not Character character)
            {
                var bounds = KernelBody.BoundsOf(motion.BoxOf(ctx.State(player)));
                var (centre, size) = ((bounds.Min + bounds.Max) * 0.5, bounds.Max - bounds.Min);
                var shape = RigidBody.Box((centre + seen - new Vec(now)).ToPosition(), size.X, size.Y, size.Z);
                Add(KernelBody.Of(shape, around.IsFlat), null, (null, player, null));
                return;
            }

            var heading = Rotation.FromYaw(ctx.State<CharacterState>(player)!.Value.Yaw);
            foreach (var (name, part) in character.HitBoxes)
            {
                var placed = part.WithCentre(seen + heading.Rotate(part.Centre)) with
                {
                    Rotation = part.Rotation.Then(heading),
                };
                Add(KernelBody.Of(placed, isFlat: false), null, (null, player, name));
            }
        }

        RayHit HitAt(Vec offset, Vec normal, (object? Row, PeerId? Player, string? HitBox) target) =>
            new(
                (start + offset).ToPosition(),
                normal.ToPosition(),
                offset.Length,
                target.Row,
                target.Player,
                target.HitBox
            );
    }

    private static bool IsRewound(ReducerContext ctx) =>
        ctx.Db.Definition is { IsRollback: false, Motion.RewindMs: > 0 } && !ctx.Sender.IsNone;

    /// <summary>The greatest distance between a player's position and a ray that hits the player.</summary>
    private static double RadiusOfPlayers(ReducerContext ctx)
    {
        const int SizeMax = 12;
        return SizeMax + (IsRewound(ctx) ? Character.SpeedMax * ctx.Db.Definition.Motion!.RewindMs / 1_000.0 : 0);
    }

    /// <summary>Visits the blocks along a line in their order (Amanatides and Woo, 1987).</summary>
    private static (double Fraction, Vec Normal)? CastAtBlocks(
        in StepContext step,
        Surroundings around,
        Vec start,
        Vec line
    )
    {
        ReadOnlySpan<double> from = [start.X, start.Y, around.IsFlat ? 0 : start.Z];
        ReadOnlySpan<double> by = [line.X, line.Y, around.IsFlat ? 0 : line.Z];
        Span<int> block = [Aabb.Floor(from[0]), Aabb.Floor(from[1]), Aabb.Floor(from[2])];
        var (fraction, normal) = (0.0, default(Vec));
        while (!around.IsSolid(step, block[0], block[1], block[2]))
        {
            var (axis, next) = (-1, 1.0);
            for (var i = 0; i < 3; i++)
            {
                if (by[i] != 0 && (block[i] + (by[i] > 0 ? 1 : 0) - from[i]) / by[i] is var border && border < next)
                    (axis, next) = (i, border);
            }

            if (axis < 0)
                return null;
            block[axis] += Math.Sign(by[axis]);
            (fraction, normal) = (next, Vec.Axis(axis) * -Math.Sign(by[axis]));
        }

        return (fraction, normal);
    }
}
