using Egregore.Kernels;
using Egregore.Kernels.Physics;
using Egregore.Kernels.Work;
using Egregore.Physics.Internal;

namespace Egregore.Physics.Server;

/// <summary>
/// Encodes islands for the physics kernel. Helpers get positions relative to a corner of the island, and no ids.
/// </summary>
internal static class RapierIslands
{
    private const float BlockUnits = BodyState.BlockUnits;

    public static KernelHash Hash => KernelModules.HashOf(PhysicsTask.KernelName);

    /// <exception cref="ArgumentException">The kernel would refuse the task.</exception>
    public static byte[] Write(IslandTask task)
    {
        var bytes = SceneOf(task, isForTask: true).ToTask(StepOf(task));
        _ = new PhysicsTask(bytes);
        return bytes;
    }

    /// <summary>Computes a task on this thread.</summary>
    /// <exception cref="InvalidOperationException">The kernel has failed.</exception>
    public static (BodyState[] Bodies, Impact[] Impacts) Step(IslandTask task) =>
        Read(task, SceneOf(task, isForTask: false).Run(StepOf(task)))
        ?? throw new InvalidOperationException("The physics kernel's result cannot be read.");

    private static KernelStep StepOf(IslandTask task) =>
        new(task.Steps, task.StepSeconds, task.Gravity, task.IsFlat, task.ImpactsMax);

    private static Scene SceneOf(IslandTask task, bool isForTask)
    {
        var (scene, corner) = (new Scene(), task.Bounds);
        foreach (var solid in task.Solids)
            scene.Add(solid.Shifted(-corner.MinX, -corner.MinY, -corner.MinZ), task.IsFlat);
        for (var i = 0; i < task.Bodies.Count; i++)
            scene.Add(ToKernel(task.Bodies[i], task, isMoving: i < task.Moving), task.Bodies[i].Mesh);
        for (var player = task.Moving; player < task.Bodies.Count; player++)
        {
            for (var i = 0; i < task.Moving && task.Bodies[player].IsPlayer; i++)
                scene.Bodies[i].PassIfInside(scene.Bodies[player]);
        }

        var indices =
            task.Joints.Count == 0 ? [] : task.Bodies.Index().ToDictionary(one => one.Item.Id, one => one.Index);
        indices[0] = -1;
        foreach (var (joint, body, other) in task.Joints)
        {
            if (indices.TryGetValue(body, out var first) && indices.TryGetValue(other, out var second))
                scene.Add(joint, first, second, Position.At(corner.MinX, corner.MinY, corner.MinZ));
        }

        if (task.Level is { } level)
            scene.Add(level, corner, task.IsFlat, isForTask);
        return scene;
    }

    /// <summary>The bodies in the task's order, and their impacts; null if the output does not fit the task.</summary>
    public static (BodyState[] Bodies, Impact[] Impacts)? Read(IslandTask task, ReadOnlySpan<byte> output)
    {
        if (PhysicsOutput.Read(output, out var answer) is not null || answer.BodyCount < task.Bodies.Count)
            return null;
        var states = new BodyState[task.Bodies.Count];
        for (var i = 0; i < states.Length; i++)
        {
            var body = answer.Body(i);
            states[i] = task.Bodies[i] with
            {
                X = Absolute(body.Position.X, task.Bounds.MinX),
                Y = Absolute(body.Position.Y, task.Bounds.MinY),
                Z = Absolute(body.Position.Z, task.Bounds.MinZ),
                Rotation = body.Rotation,
                Velocity = body.LinearVelocity,
                Spin = body.AngularVelocity,
            };
        }

        var impacts = new Impact[answer.ImpactCount];
        for (var i = 0; i < impacts.Length; i++)
        {
            var (body, other, speed, normal) = answer.Impact(i);
            impacts[i] = new Impact(
                states[body].Id,
                states[body].Touched,
                other < 0 || other >= states.Length ? 0 : states[other].Id,
                speed,
                normal
            );
        }

        return (states, impacts);
    }

    private static KernelBody ToKernel(in BodyState body, IslandTask task, bool isMoving)
    {
        var half = task.IsFlat && body.Shape == BodyShape.Box ? body.Half with { Z = KernelBody.HalfDepth } : body.Half;
        var isCharacter = body is { IsPlayer: true, Shape: BodyShape.Capsule };
        return new()
        {
            Kind =
                (body.Shape == BodyShape.Sphere ? KernelBodyKinds.Ball : 0)
                | (body.Shape == BodyShape.Capsule ? KernelBodyKinds.Capsule : 0)
                | (
                    isCharacter ? KernelBodyKinds.Upright
                    : isMoving ? 0
                    : KernelBodyKinds.Immovable
                )
                | (body.IsKinematic ? KernelBodyKinds.Kinematic : 0)
                | (body.ReportsImpacts ? KernelBodyKinds.ReportsImpacts : 0),
            Half = half,
            At = new(
                Relative(body.X, task.Bounds.MinX),
                Relative(body.Y, task.Bounds.MinY),
                Relative(body.Z, task.Bounds.MinZ)
            ),
            Rotation = body.Rotation,
            Velocity = body.Velocity,
            Spin = body.Spin,
            Density = Math.Max(1e-6f, body.Density * body.Half.Z / half.Z),
            Friction = body.Friction,
            Bounce = body.Bounce,
            Groups = body.Groups ?? uint.MaxValue,
        };
    }

    // Subtracting integers first keeps rounding from revealing where in the world this is.
    private static float Relative(int units, int block) => (units - (block * BodyState.BlockUnits)) / BlockUnits;

    private static int Absolute(float blocks, int block) =>
        (int)MathF.Round(blocks * BlockUnits) + (block * BodyState.BlockUnits);
}
