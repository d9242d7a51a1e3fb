using System.Numerics;
using Egregore.Kernels.Physics;

namespace Egregore.Kernels.Tests.Physics;

/// <summary>A small world that produces one task after another, as a host does.</summary>
internal sealed class PhysicsScene
{
    public PhysicsSettings Settings { get; init; } = new();

    /// <summary>The kernel also accepts sizes other than the one that the binding writes.</summary>
    public float VoxelMetres { get; init; } = 1;

    public List<PhysicsBox> Boxes { get; } = [new(-40, -2, -40, 40, 0, 40)];

    public List<PhysicsBody> Bodies { get; } = [];

    public List<PhysicsImpulse> Impulses { get; } = [];

    public List<PhysicsBlast> Blasts { get; } = [];

    /// <summary>A pile of crates in layers of 5 by 5. Every seventh body is a ball.</summary>
    public static PhysicsScene Pile(int count)
    {
        var scene = new PhysicsScene();
        for (var i = 0; i < count; i++)
        {
            scene.Bodies.Add(
                new PhysicsBody
                {
                    IsBall = i % 7 == 3,
                    Position = new Vector3((i % 5 * 1.02f) - 2, 0.5f + (i / 25 * 1.01f), (i / 5 % 5 * 1.02f) - 2),
                }
            );
        }

        return scene;
    }

    /// <summary>Bodies of many sizes and rotations over uneven ground; some asleep, some fast, with events.</summary>
    public static PhysicsScene Random(int seed)
    {
        var random = new Random(seed);
        float Between(float min, float max) => min + (random.NextSingle() * (max - min));
        Vector3 In(float max) => new(Between(-max, max), Between(-max, max), Between(-max, max));
        var scene = new PhysicsScene
        {
            Settings = new PhysicsSettings { Steps = random.Next(3, 7) },
            VoxelMetres = random.Next(2) == 0 ? 1 : 0.5f,
        };
        for (var i = random.Next(12); i > 0; i--)
        {
            int x = random.Next(-8, 8),
                z = random.Next(-8, 8);
            scene.Boxes.Add(
                new PhysicsBox(
                    (short)x,
                    0,
                    (short)z,
                    (short)(x + random.Next(1, 4)),
                    (short)random.Next(1, 3),
                    (short)(z + random.Next(1, 4))
                )
            );
        }
        var count = random.Next(1, 40);
        for (var i = 0; i < count; i++)
        {
            var ball = random.Next(4) == 0;
            var size = Between(0.15f, 0.6f);
            scene.Bodies.Add(
                new PhysicsBody
                {
                    IsAsleep = random.Next(6) == 0,
                    IsBall = ball,
                    HalfExtents = ball
                        ? new Vector3(size)
                        : new Vector3(size, Between(0.15f, 0.6f), Between(0.15f, 0.6f)),
                    // Apart from each other and above the boxes.
                    Position = new Vector3((i % 4 * 2.2f) - 3, 3.2f + (i / 16 * 2.2f), (i / 4 % 4 * 2.2f) - 3),
                    Rotation = Quaternion.Normalize(new Quaternion(In(1), Between(0.1f, 1))),
                    LinearVelocity = random.Next(3) == 0 ? In(12) : Vector3.Zero,
                    AngularVelocity = random.Next(3) == 0 ? In(8) : Vector3.Zero,
                    Density = Between(0.5f, 8),
                    Friction = Between(0, 1),
                    Restitution = random.Next(3) == 0 ? Between(0, 0.8f) : 0,
                }
            );
        }
        if (seed % 2 == 0)
        {
            for (var i = 0; i < count; i += 3)
                scene.Bodies[i] = scene.Bodies[i] with { IsAsleep = false, IsImmovable = true };
        }
        if (random.Next(2) == 0)
            scene.Impulses.Add(new PhysicsImpulse(random.Next(count), In(20), scene.Bodies[0].Position));
        if (random.Next(2) == 0)
            scene.Blasts.Add(new PhysicsBlast(In(3), Between(1, 10), Between(0, 60)));
        return scene;
    }

    public byte[] Task()
    {
        var task = PhysicsTask.Encode(Settings, [.. Boxes], [.. Bodies], [.. Impulses], [.. Blasts]);
        task.AsSpan().F32(24, VoxelMetres);
        return task;
    }

    /// <summary>Applies a task's output as the new state, and clears the events.</summary>
    /// <param name="output">The task's output.</param>
    /// <param name="sleep">Whether to put slow bodies to sleep.</param>
    public void Apply(byte[] output, bool sleep = false)
    {
        Assert.Null(PhysicsOutput.Read(output, out var answer));
        for (var i = 0; i < Bodies.Count; i++)
        {
            var body = answer.Body(i);
            Bodies[i] = Bodies[i] with
            {
                Position = body.Position,
                Rotation = body.Rotation,
                LinearVelocity = body.LinearVelocity,
                AngularVelocity = body.AngularVelocity,
                IsAsleep =
                    !Bodies[i].IsImmovable
                    && (
                        body.State & (sleep ? PhysicsBodyState.Asleep | PhysicsBodyState.Slow : PhysicsBodyState.Asleep)
                    ) != 0,
            };
        }
        Impulses.Clear();
        Blasts.Clear();
    }

    /// <summary>Runs a task and applies its output.</summary>
    public PhysicsRun Step(bool sleep = false)
    {
        var run = PhysicsRun.Of(Task());
        Assert.Equal(0, run.Code);
        Apply(run.Output, sleep);
        return run;
    }
}
