using System.Buffers.Binary;
using System.Numerics;
using Egregore.Kernels.Physics;

namespace Egregore.Kernels.Tests.Physics;

/// <summary>Every correct result passes, and each kind of falsified result is rejected for its own reason.</summary>
public sealed class PhysicsInvariantTests
{
    private const int Header = 32;
    private const int Body = 56;

    private static readonly PhysicsInvariant Invariant = new();

    [Theory]
    [InlineData(0, 20)]
    [InlineData(20, 20)]
    [InlineData(40, 20)]
    [Trait("Suite", "Full")]
    public void Correct_results_pass_from_the_first_fall_until_rest(int first, int count)
    {
        for (var seed = first; seed < first + count; seed++)
        {
            var scene = PhysicsScene.Random(seed);
            for (var task = 0; task < 25; task++)
            {
                if (task == 20)
                    scene.Blasts.Add(new PhysicsBlast(new Vector3(0, 0.5f, 0), 6, 25));
                var input = scene.Task();
                var run = scene.Step(sleep: task > 15);
                var verdict = Invariant.Check(default, input, run.Output);
                Assert.True(verdict.Holds, $"seed {seed}, task {task}: {verdict.Reason}");
            }
        }
    }

    [Fact]
    public void A_pile_that_blasts_apart_passes()
    {
        var scene = PhysicsScene.Pile(200);
        for (var task = 0; task < 12; task++)
        {
            if (task == 2)
                scene.Blasts.Add(new PhysicsBlast(new Vector3(0, 3, 0), 12, 40));
            var input = scene.Task();
            var run = scene.Step();
            var verdict = Invariant.Check(default, input, run.Output);
            Assert.True(verdict.Holds, $"task {task}: {verdict.Reason}");
        }
    }

    [Fact]
    public void Lies_are_caught()
    {
        var scene = PhysicsScene.Pile(30);
        scene.Bodies[29] = scene.Bodies[29] with { IsAsleep = true, Position = new Vector3(10, 0.5f, 10) };
        var input = scene.Task();
        var output = PhysicsRun.Of(input).Output;
        Assert.True(Invariant.Check(default, input, output).Holds);
        PhysicsOutput.Read(output, out var right);
        var pairs = Header + (30 * Body);
        var pairCount = (uint)right.PairCount;
        var rest = right.AllAtRest ? 1u : 0;
        var x = right.Body(0).Position.X;
        Assert.True(pairCount > 5);

        void Caught(string reason, Func<byte[], byte[]> forge)
        {
            var verdict = Invariant.Check(default, input, forge([.. output]));
            Assert.False(verdict.Holds, $"Not detected: {reason}.");
            Assert.Contains(reason, verdict.Reason, StringComparison.Ordinal);
        }

        Caught("length", forge => forge[..^4]);
        Caught("length", forge => [.. forge, 0, 0, 0, 0]);
        Caught("header", forge => forge[..20]);
        Caught("header", _ => []);
        Caught("count", forge => With(forge, 4, 0));
        Caught("count", forge => With(forge, 8, 100_000));
        Caught("more impacts", forge => With([.. forge, .. new byte[20]], 20, 1));
        Caught("number of bodies", forge => PhysicsRun.Of(PhysicsScene.Pile(29).Task()).Output);
        Caught("flag", forge => With(forge, 16, 2));
        Caught("all-at-rest", forge => With(forge, 16, 1 - rest));
        Caught("pairs are missing", forge => With(forge[..^4], 8, pairCount - 1));
        Caught("bodies in order", forge => With(forge, pairs, 0x0001_0005));
        Caught("bodies in order", forge => With(forge, pairs, 0x00FF_0001));
        Caught("not in order", forge =>
            With(forge, pairs + 4, BinaryPrimitives.ReadUInt32LittleEndian(forge.AsSpan(pairs)))
        );
        Caught("not finite", forge => With(forge, Header, float.NaN));
        Caught("not finite", forge => With(forge, Header + Body + 28, float.PositiveInfinity));
        Caught("length is not 1", forge => With(forge, Header + 24, 0.9f));
        Caught("state", forge => With(forge, Header + 52, 9));
        Caught("marked as slow", forge => With(forge, Header + 28, 0.5f));
        Caught("fell asleep", forge => With(forge, Header + 52, (uint)PhysicsBodyState.Asleep));
        Caught("while asleep", forge => With(forge, Header + (29 * Body), 10.5f));
        Caught("faster than", forge => Awake(With(forge, Header + 28, 80f)));
        Caught("deep in a voxel", forge => With(forge, Header + 4, -0.4f));
        Caught("farther than", forge => With(forge, Header, x - 6));
        // Each body's gain is plausible on its own, but the total is not.
        Caught("more energy", forge => All(Awake(forge), 30, 32, 1.5f));
        Caught("more energy", forge => All(forge, 30, 4, 0.2f));
    }

    [Fact]
    public void An_immovable_body_that_moved_or_woke_is_a_lie()
    {
        var scene = PhysicsScene.Pile(5);
        scene.Bodies[1] = scene.Bodies[1] with
        {
            IsImmovable = true,
            LinearVelocity = new Vector3(900, 0, 0),
            Density = 90_000,
        };
        var input = scene.Task();
        var output = PhysicsRun.Of(input).Output;
        Assert.Null(Invariant.Check(default, input, output).Reason);
        Assert.Contains(
            "while asleep",
            Invariant.Check(default, input, With([.. output], Header + Body, 0.5f)).Reason,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "while asleep",
            Invariant.Check(default, input, With([.. output], Header + Body + 28, 0.1f)).Reason,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "immovable",
            Invariant.Check(default, input, With([.. output], Header + Body + 52, (uint)PhysicsBodyState.Slow)).Reason,
            StringComparison.Ordinal
        );
        // The other bodies cannot gain energy from the immovable body's speed and mass.
        Assert.Contains(
            "faster than",
            Invariant
                .Check(default, input, With(With(With([.. output], Header + 28, 200f), Header + 52, 0u), 16, 0u))
                .Reason,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void An_invalid_task_has_no_valid_result()
    {
        var input = PhysicsScene.Pile(3).Task();
        var output = PhysicsRun.Of(input).Output;
        Assert.True(Invariant.Check(default, input, output).Holds);
        Assert.False(Invariant.Check([1], input, output).Holds);
        Assert.False(Invariant.Check(default, input.AsSpan(0, input.Length - 1), output).Holds);
        Assert.False(Invariant.Check(default, default, output).Holds);
    }

    [Fact]
    public void Any_bytes_get_a_verdict()
    {
        var random = new Random(3);
        var input = PhysicsScene.Pile(12).Task();
        var output = PhysicsRun.Of(input).Output;
        var held = 0;
        for (var i = 0; i < 3000; i++)
        {
            var changed = random.Next(4) == 0 ? new byte[random.Next(800)] : [.. output];
            if (changed.Length != output.Length)
                random.NextBytes(changed);
            for (var j = random.Next(1, 6); j > 0 && changed.Length > 0; j--)
                changed[random.Next(changed.Length)] = (byte)random.Next(256);
            var verdict = Invariant.Check(default, input, changed);
            Assert.Equal(verdict.Holds, verdict.Reason is null);
            if (verdict.Holds)
                held++;
        }
        // Flipping a low-order bit of a float violates no physical law, so some mutants pass.
        Assert.InRange(held, 1, 2000);
    }

    private static byte[] With(byte[] bytes, int at, uint value)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(at), value);
        return bytes;
    }

    private static byte[] With(byte[] bytes, int at, float value) =>
        With(bytes, at, BitConverter.SingleToUInt32Bits(value));

    /// <summary>Marks every body as neither slow nor asleep.</summary>
    private static byte[] Awake(byte[] bytes)
    {
        for (var i = 0; i < 29; i++)
            bytes[Header + (i * Body) + 52] &= (byte)PhysicsBodyState.TouchesStatic;
        return With(bytes, 16, 0);
    }

    /// <summary>Adds a value to one field of every awake body.</summary>
    private static byte[] All(byte[] bytes, int count, int at, float more)
    {
        for (var i = 0; i < count - 1; i++)
        {
            var offset = Header + (i * Body) + at;
            With(bytes, offset, BinaryPrimitives.ReadSingleLittleEndian(bytes.AsSpan(offset)) + more);
        }
        return bytes;
    }
}
