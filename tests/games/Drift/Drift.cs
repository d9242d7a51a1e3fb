using System.Collections.Immutable;
using System.Numerics;

namespace Egregore.Games;

/// <summary>Stores NaN, infinities, negative zero and overflowing conversions, in each kind of field.</summary>
public sealed partial class Drift : Game
{
    private static readonly ImmutableArray<double> Edges =
    [
        0,
        -0.0,
        -1.5,
        1e-42,
        3e9,
        1e19,
        -1e300,
        double.PositiveInfinity,
        double.NegativeInfinity,
        double.NaN,
    ];

    public readonly record struct Pad(sbyte X, sbyte Y);

    public readonly record struct Pair(float Narrow, double Wide);

    [Table(Durable = false)]
    public partial record Aim([Key] PeerId Player, float X, double Y, Pair Inverse);

    [Table(Durable = false)]
    public partial record Sample(
        [Key] int Id,
        ImmutableArray<double> Doubles,
        ImmutableArray<float> Floats,
        ImmutableArray<Pair> Vectors,
        ImmutableArray<long> Integers,
        Position At
    );

    public override int ReplaySeconds => 60;

    protected override Netcode Netcode => Netcode.Rollback;

    protected override IMotion Motion => new Controls<Pad> { TickRateHz = 20 };

    protected override void OnTick(ReducerContext ctx)
    {
        foreach (var (player, pad) in ctx.Inputs<Pad>())
        {
            // NaN while the stick rests.
            var aim = Vector2.Normalize(new(pad.X, pad.Y));
            Aims.Put(new(player, aim.X, -aim.Y, new(1 / aim.X, -1.0 / aim.Y)));
        }

        // Every pair of edges is computed again within a few ticks.
        var first = ctx.PredictableRandom.Next(Edges.Length);
        for (var second = 0; second < Edges.Length; second++)
            Samples.Put(Compute((first * Edges.Length) + second, Edges[first], Edges[second]));
        Samples.Put(Compute(-1, ctx.PredictableRandom.Next(1_000) / 77.0, ctx.PredictableRandom.Next(1_000) / 999.0));
    }

    private static Sample Compute(int id, double x, double y)
    {
        var (a, b) = ((float)x, (float)y);
        var (u, v) = (new Vector3(a, b, a), new Vector3(b, a, 1));
        var turn = Quaternion.Slerp(Quaternion.CreateFromYawPitchRoll(a, b, 1), Quaternion.Normalize(new(v, 2)), b);
        Vector3[] vectors =
        [
            Vector3.Normalize(u),
            Vector3.Min(u, v),
            Vector3.Max(u, v),
            -u,
            Vector3.Cross(u, v),
            Vector3.Reflect(Vector3.Lerp(u, v, b), v),
            Vector3.Transform(v, turn * turn),
            new(MathF.Tan(a), MathF.Acos(b), 0),
        ];
        return new(
            id,
            [x + y, x * y, x / y, x % y, Math.Sqrt(x), Math.Min(x, y), Math.Round(x * y), Math.Pow(x, y)],
            [a - b, a * b, -(a / b), MathF.Max(a, b), MathF.CopySign(1, a / b)],
            [.. vectors.Select(vector => new Pair(vector.X, vector.Y))],
            [
                (int)(x * y),
                (uint)(x + y),
                (byte)a,
                (short)b,
                (long)(ulong)x,
                (long)(x / y),
                BitConverter.DoubleToInt64Bits(DeterministicMath.Canonical(x - y)),
                CastOrMinusOne(x + y),
            ],
            Position.At(x, x * y)
        );
    }

    private static long CastOrMinusOne(double x)
    {
        try
        {
            return checked((uint)x);
        }
        catch (OverflowException)
        {
            return -1;
        }
    }
}
