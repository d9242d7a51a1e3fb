using System.Numerics;
using Egregore.Kernels;
using Egregore.Kernels.Physics;
using Egregore.Physics;
using Egregore.Work;

namespace Egregore.Physics.Server;

/// <summary>
/// Encodes islands for the physics kernel. Helpers get positions relative to a corner of the island, and no ids.
/// </summary>
internal static class RapierIslands
{
    private const float BlockUnits = BodyState.BlockUnits;

    // The broad phase needs no list of touching pairs.
    private const int PairsMax = 0;

    // A contact has the lesser friction, which is then the body's own.
    private const float WallFriction = 10;

    // In 2D, boxes and walls are so deep along z that the shortest way out of one is always within the plane.
    private const short HalfDepth = 8;

    public static KernelHash Hash { get; } = KernelModules.HashOf(PhysicsTask.KernelName);

    public static byte[] Write(IslandTask task)
    {
        var boxes = new PhysicsBox[task.Solids.Count];
        for (var i = 0; i < boxes.Length; i++)
        {
            var solid = task.Solids[i];
            boxes[i] = new PhysicsBox(
                (short)(solid.MinX - task.Bounds.MinX),
                (short)(solid.MinY - task.Bounds.MinY),
                (short)(task.IsFlat ? -HalfDepth : solid.MinZ - task.Bounds.MinZ),
                (short)(solid.MaxX - task.Bounds.MinX + 1),
                (short)(solid.MaxY - task.Bounds.MinY + 1),
                (short)(task.IsFlat ? HalfDepth : solid.MaxZ - task.Bounds.MinZ + 1)
            );
        }

        var players = task.Bodies.Where(body => body.IsPlayer).ToArray();
        var bodies = new PhysicsBody[task.Bodies.Count];
        for (var i = 0; i < bodies.Length; i++)
        {
            var body = task.Bodies[i];
            var half = task.IsFlat && body.Shape == BodyShape.Box ? body.Half with { Z = HalfDepth } : body.Half;
            bodies[i] = new PhysicsBody
            {
                IsImmovable = i >= task.Moving,
                IsBall = body.Shape == BodyShape.Sphere,
                IsCapsule = body.Shape == BodyShape.Capsule,
                IsPlayer = body.IsPlayer,
                IgnoresPlayers = body.IgnoresPlayers || Array.Exists(players, player => HasCentreIn(body, player)),
                ReportsImpacts = body.ReportsImpacts,
                HalfExtents = half,
                Position = new Vector3(
                    Relative(body.X, task.Bounds.MinX),
                    Relative(body.Y, task.Bounds.MinY),
                    Relative(body.Z, task.Bounds.MinZ)
                ),
                Rotation = body.Rotation,
                LinearVelocity = body.Velocity,
                AngularVelocity = body.Spin,
                Density = body.Density * body.Half.Z / half.Z,
                Friction = body.Friction,
                Restitution = body.Bounce,
            };
        }

        var settings = new PhysicsSettings
        {
            Steps = task.Steps,
            StepSeconds = task.StepSeconds,
            Gravity = new Vector3(0, -task.Gravity, 0),
            StaticFriction = WallFriction,
            HasOwnMaterials = true,
            IsPlanar = task.IsFlat,
            ImpactsMax = task.ImpactsMax,
            PairsMax = PairsMax,
        };
        return PhysicsTask.Encode(settings, boxes, bodies);
    }

    /// <summary>The bodies in the task's order, and their impacts; null if the output does not fit the task.</summary>
    public static (BodyState[] Bodies, Impact[] Impacts)? Read(IslandTask task, ReadOnlySpan<byte> output)
    {
        if (PhysicsOutput.Read(output, out var answer) is not null || answer.BodyCount != task.Bodies.Count)
            return null;
        var states = new BodyState[answer.BodyCount];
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
                other < 0 ? 0 : states[other].Id,
                speed,
                normal
            );
        }

        return (states, impacts);
    }

    // A body centred inside a player, such as one that was just thrown, passes through instead of being ejected.
    private static bool HasCentreIn(in BodyState body, in BodyState player) =>
        BodyGap.IsWithin(body with { Shape = BodyShape.Sphere, Half = default }, player, 0);

    // Subtracting integers first keeps rounding from revealing where in the world this is.
    private static float Relative(int units, int block) => (units - (block * BodyState.BlockUnits)) / BlockUnits;

    private static int Absolute(float blocks, int block) =>
        (int)MathF.Round(blocks * BlockUnits) + (block * BodyState.BlockUnits);
}
