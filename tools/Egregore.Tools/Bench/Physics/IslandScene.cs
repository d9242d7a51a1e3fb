using System.Numerics;
using Egregore.Kernels.Physics;
using Egregore.Physics.Server;

namespace Egregore.Tools.Bench.Physics;

/// <summary>
/// Rubble that lies in a heap, as one island: crates and balls over a floor of blocks. A frame of a world is one task
/// of the physics kernel.
/// </summary>
internal sealed class IslandScene
{
    private const int Side = 10;
    private const short Floor = 48;

    private static readonly CascadeTuning Tuning = new();

    private readonly PhysicsBody[] _bodies;

    /// <summary>Creates bodies above the floor, in layers that will fall.</summary>
    public IslandScene(int bodies)
    {
        _bodies = new PhysicsBody[bodies];
        // A small heap has as many layers as a large one is wide.
        var side = Math.Min(Side, (int)Math.Ceiling(Math.Cbrt(bodies)));
        for (var i = 0; i < bodies; i++)
        {
            (var column, var row, var layer) = (i % side, i / side % side, i / (side * side));
            var ball = i % 2 != 0;
            _bodies[i] = new PhysicsBody
            {
                IsBall = ball,
                HalfExtents = ball ? new Vector3(0.5f) : new Vector3(0.5f, 0.375f, 0.625f),
                Position = new Vector3(
                    (column * 1.25f) + (layer % 4 * 0.125f) - (side * 0.6f),
                    (layer * 1.125f) + 0.75f,
                    (row * 1.375f) + (layer % 3 * 0.25f) - (side * 0.7f)
                ),
                Friction = 0.8f,
            };
        }
    }

    /// <summary>Steps of the solver in a frame.</summary>
    public static int Steps => Tuning.StepsPerFrame;

    /// <summary>Encodes the next frame as the kernel's input.</summary>
    public byte[] Task()
    {
        ReadOnlySpan<PhysicsBox> boxes = [new PhysicsBox(-Floor, -1, -Floor, Floor, 0, Floor)];
        var settings = new PhysicsSettings
        {
            Steps = Tuning.StepsPerFrame,
            StepSeconds = Tuning.FrameMs / 1_000f / Tuning.StepsPerFrame,
            Gravity = new Vector3(0, -Tuning.Gravity, 0),
            StaticFriction = 0.8f,
            PairsMax = 0,
        };
        return PhysicsTask.Encode(settings, boxes, _bodies);
    }

    /// <summary>Applies a result, as the cascade does between frames.</summary>
    /// <exception cref="BenchException">The result is not valid for the task.</exception>
    public void Apply(ReadOnlySpan<byte> output)
    {
        if (PhysicsOutput.Read(output, out var answer) is { } error)
            throw new BenchException($"the physics kernel: {error}");
        for (var i = 0; i < _bodies.Length; i++)
        {
            var body = answer.Body(i);
            _bodies[i] = _bodies[i] with
            {
                Position = body.Position,
                Rotation = Quaternion.Normalize(body.Rotation),
                LinearVelocity = body.LinearVelocity * 0.98f,
                AngularVelocity = body.AngularVelocity * 0.92f,
            };
        }
    }

    /// <summary>Position and rotation of each body of an answer, seven floats each.</summary>
    public static byte[] StateOf(ReadOnlySpan<byte> output)
    {
        const int Header = 32,
            Body = 56,
            Pose = 28;
        var state = new byte[(output.Length - Header) / Body * Pose];
        for (int from = Header, to = 0; to < state.Length; from += Body, to += Pose)
            output.Slice(from, Pose).CopyTo(state.AsSpan(to));
        return state;
    }
}
