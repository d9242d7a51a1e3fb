using System.Numerics;
using Egregore.Kernels.Work;

namespace Egregore.Kernels.Physics;

/// <summary>
/// Checks an output of the physics kernel. Its structure must be valid: finite numbers, unit rotations, and sleeping or
/// immovable bodies that have not moved. Its motion should conserve energy: the kinetic energy at the end comes from
/// the start, from impulses and from falling. That bounds each body's speed, distance and depth in a voxel.
/// </summary>
/// <remarks>
/// Implausible motion raises doubt but proves nothing, because the solver pushes overlapping bodies apart. Tasks should
/// therefore not overlap bodies by more than a few centimetres. The check compares each body with each box.
/// Joints, kinematic bodies and moving meshes can add energy, so only audits check the motion of their tasks.
/// </remarks>
public sealed class PhysicsInvariant : IInvariant
{
    /// <summary>The share of energy that rounding and the solver's error may add.</summary>
    private const double Slack = 0.05;

    /// <summary>How deep a resting body may be in a voxel, in metres.</summary>
    private const double RestingDepthMax = 0.1;

    /// <summary>How far the solver may push one body out of an overlap, in metres.</summary>
    private const double CorrectionMaxMetres = 0.25;

    /// <summary>The same for the mean of all bodies, weighted by mass.</summary>
    private const double CorrectionMeanMetres = 0.05;

    private const float NormError = 0.002f;

    /// <inheritdoc/>
    public InvariantVerdict Check(ReadOnlySpan<byte> shared, ReadOnlySpan<byte> input, ReadOnlySpan<byte> output)
    {
        PhysicsTask task;
        try
        {
            LayoutReader.Require(shared.IsEmpty, "It accepts no shared block.");
            task = new PhysicsTask(input);
        }
        catch (ArgumentException e)
        {
            return InvariantVerdict.Broken($"The kernel refuses this task: {e.Message}");
        }

        if (PhysicsOutput.Read(output, out var answer) is { } malformed)
            return InvariantVerdict.Broken(malformed);
        if (answer.BodyCount != task.Bodies.Length)
            return InvariantVerdict.Broken("The number of bodies differs from the task's");
        return CheckForm(task, answer)
            ?? CheckImpacts(task, answer)
            ?? CheckMotion(task, answer)
            ?? InvariantVerdict.Held;
    }

    private static InvariantVerdict? CheckForm(in PhysicsTask task, in PhysicsOutput answer)
    {
        var rest = true;
        for (var i = 0; i < answer.BodyCount; i++)
        {
            var body = answer.Body(i);
            var isFinite = IsFinite(body.Position) && IsFinite(body.LinearVelocity) && IsFinite(body.AngularVelocity);
            if (!isFinite || !float.IsFinite(body.Rotation.LengthSquared()))
                return Broken(i, "has a number that is not finite");
            if (MathF.Abs(body.Rotation.Length() - 1) > NormError)
                return Broken(i, "has a rotation whose length is not 1");
            if ((uint)body.State > 7)
                return Broken(i, "has an unknown state");
            var sleeps = (body.State & PhysicsBodyState.Asleep) != 0;
            if ((body.State & (PhysicsBodyState.Asleep | PhysicsBodyState.Slow)) == 0)
                rest = false;
            var isFast =
                body.LinearVelocity.LengthSquared() > 0.0401f || body.AngularVelocity.LengthSquared() > 0.0901f;
            if (isFast && (body.State & PhysicsBodyState.Slow) != 0)
                return Broken(i, "is marked as slow, but is not");
            var before = task.Bodies[i];
            if (before.IsImmovable && !sleeps)
                return Broken(i, "is immovable and woke");
            if (!sleeps)
                continue;
            // Falling asleep takes longer than a task.
            if (!before.IsAsleep && !before.IsImmovable)
                return Broken(i, "fell asleep");
            if (body != new PhysicsBodyResult(before.Position, before.Rotation, default, default, body.State))
                return Broken(i, "moved while asleep");
        }

        if (rest != answer.AllAtRest)
            return InvariantVerdict.Broken("The all-at-rest flag contradicts the bodies");
        if (answer.PairCount != Math.Min(answer.PairsFound, task.Settings.PairsMax))
            return InvariantVerdict.Broken("Some pairs are missing");
        for (var i = 0; i < answer.PairCount; i++)
        {
            var (first, second) = answer.Pair(i);
            if (first >= second || second >= answer.BodyCount)
                return InvariantVerdict.Broken("A pair is not two valid bodies in order");
            if (i > 0 && (first, second).CompareTo(answer.Pair(i - 1)) <= 0)
                return InvariantVerdict.Broken("Pairs are not in order");
        }

        return null;
    }

    private static InvariantVerdict? CheckImpacts(in PhysicsTask task, in PhysicsOutput answer)
    {
        if (answer.ImpactCount > task.Settings.ImpactsMax)
            return InvariantVerdict.Broken("There are more impacts than the task allows");
        for (var i = 0; i < answer.ImpactCount; i++)
        {
            var (body, other, speed, normal) = answer.Impact(i);
            if (
                body >= task.Bodies.Length
                || other >= task.Bodies.Length
                || body == other
                || !task.Bodies[body].ReportsImpacts
            )
            {
                return InvariantVerdict.Broken("An impact names invalid or non-reporting bodies");
            }
            if (!float.IsFinite(speed) || speed <= 0 || !(MathF.Abs(normal.Length() - 1) < 0.1f))
                return Broken(body, "has an impact without a speed or a normal");
        }

        return null;
    }

    private static InvariantVerdict? CheckMotion(in PhysicsTask task, in PhysicsOutput answer)
    {
        if (
            task.HasJoints
            || Array.Exists(task.Bodies, static body => body is { IsIrregular: true, IsImmovable: false })
        )
        {
            return null;
        }
        var settings = task.Settings;
        var seconds = settings.Steps * (double)settings.StepSeconds;
        double gravity = settings.Gravity.Length();
        var (linear, angular) = InitialVelocities(task);
        double mass = 0;
        double kinetic = 0;
        double kineticAfter = 0;
        double gained = 0;
        for (var i = 0; i < task.Bodies.Length; i++)
        {
            var before = task.Bodies[i];
            if (before.IsImmovable)
                continue;
            var after = answer.Body(i);
            var bodyMass = before.Mass;
            var inertia = before.UnitInertia;
            mass += bodyMass;
            // Rapier ignores gyroscopic forces, so the rotational energy is only bounded by the least and the greatest
            // moment of inertia.
            kinetic += bodyMass / 2 * (Square(linear[i]) + (MaxComponent(inertia) * Square(angular[i])));
            kineticAfter +=
                bodyMass / 2 * (Square(after.LinearVelocity) + (MinComponent(inertia) * Square(after.AngularVelocity)));
            gained += bodyMass * Vector3.Dot(settings.Gravity, after.Position - before.Position);
        }

        // d(kinetic)/dt is at most gravity times momentum, and momentum at most the root of twice mass times kinetic
        // energy.
        var root = Math.Sqrt(kinetic) + (gravity * seconds * Math.Sqrt(mass / 2));
        var kineticMax = root * root * (1 + Slack);
        var error = (mass * gravity * CorrectionMeanMetres) + (Slack * kinetic) + (mass * 0.001);
        for (var i = 0; i < task.Bodies.Length; i++)
        {
            var before = task.Bodies[i];
            if (before.IsImmovable)
                continue;
            var after = answer.Body(i);
            var speed = Math.Sqrt((kineticMax + error) * 2 / before.Mass);
            if (after.LinearVelocity.Length() > speed)
                return Doubted(i, "is faster than the total energy allows");
            if (
                Depth(task, before, after.Position) is var depth
                && depth > RestingDepthMax
                && depth > Depth(task, before, before.Position) + RestingDepthMax + (speed * settings.StepSeconds)
            )
            {
                return Doubted(i, "is deep in a voxel");
            }

            if (Vector3.Distance(after.Position, before.Position) > (speed * seconds) + CorrectionMaxMetres)
                return Doubted(i, "moved farther than its speed allows");
        }

        return kineticAfter > kinetic + gained + error
            ? InvariantVerdict.Doubted("There is more energy than before")
            : null;
    }

    /// <summary>The velocities after the impulses and blasts. Those of sleeping bodies start at zero.</summary>
    private static (Vector3[] Linear, Vector3[] Angular) InitialVelocities(in PhysicsTask task)
    {
        var linear = Array.ConvertAll(task.Bodies, body => body.IsAsleep ? default : body.LinearVelocity);
        var angular = Array.ConvertAll(task.Bodies, body => body.IsAsleep ? default : body.AngularVelocity);
        foreach (var impulse in task.Impulses)
        {
            var body = task.Bodies[impulse.Body];
            var mass = (float)body.Mass;
            linear[impulse.Body] += impulse.Impulse / mass;
            var turned = Quaternion.Normalize(body.Rotation);
            var twist = Vector3.Transform(
                Vector3.Cross(impulse.Point - body.Position, impulse.Impulse),
                Quaternion.Conjugate(turned)
            );
            angular[impulse.Body] += Vector3.Transform(twist / (body.UnitInertia * mass), turned);
        }

        foreach (var blast in task.Blasts)
        {
            for (var j = 0; j < task.Bodies.Length; j++)
            {
                var body = task.Bodies[j];
                var offset = body.Position - blast.Centre;
                var distance = offset.Length();
                if (distance >= blast.Radius)
                    continue;
                var impulse = blast.Strength * (1 - (distance / blast.Radius));
                linear[j] += (distance < 0.0001f ? Vector3.UnitY : offset / distance) * impulse / (float)body.Mass;
            }
        }

        return (linear, angular);
    }

    /// <summary>The deepest penetration of a body's inscribed sphere into any box.</summary>
    private static double Depth(in PhysicsTask task, in PhysicsBody body, Vector3 at)
    {
        var unit = task.VoxelMetres;
        var radius = MinComponent(body.HalfExtents);
        double deepest = 0;
        foreach (var box in task.Boxes)
        {
            var low = at - (new Vector3(box.MinX, box.MinY, box.MinZ) * unit);
            var high = (new Vector3(box.MaxX, box.MaxY, box.MaxZ) * unit) - at;
            var inside = Math.Min(MinComponent(low), MinComponent(high));
            if (inside <= -radius)
                continue;
            // Outside the box, use the distance to the nearest face, edge or corner.
            if (inside < 0)
                inside = -Vector3.Max(Vector3.Zero, -Vector3.Min(low, high)).Length();
            deepest = Math.Max(deepest, inside + radius);
        }

        return deepest;
    }

    private static InvariantVerdict Doubted(int body, string problem) =>
        InvariantVerdict.Doubted($"Body {body} {problem}");

    private static InvariantVerdict Broken(int body, string problem) =>
        InvariantVerdict.Broken($"Body {body} {problem}");

    private static bool IsFinite(Vector3 value) =>
        float.IsFinite(value.X) && float.IsFinite(value.Y) && float.IsFinite(value.Z);

    private static double Square(Vector3 value) =>
        (double)value.X * value.X + ((double)value.Y * value.Y) + ((double)value.Z * value.Z);

    private static float MinComponent(Vector3 value) => Math.Min(value.X, Math.Min(value.Y, value.Z));

    private static float MaxComponent(Vector3 value) => Math.Max(value.X, Math.Max(value.Y, value.Z));
}
