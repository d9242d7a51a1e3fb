using System.Numerics;
using Egregore.Games;
using Xunit.Abstractions;

namespace Egregore.Tests;

public sealed class DeterministicMathTests(ITestOutputHelper output)
{
    private static readonly double[] Special =
    [
        .. new[]
        {
            0,
            double.Epsilon,
            1e-300,
            0.5,
            1,
            2,
            3,
            710,
            746,
            1e300,
            double.MaxValue,
            double.PositiveInfinity,
        }.SelectMany(x => new[] { x, -x }),
        double.NaN,
    ];

    private static readonly Dictionary<
        string,
        (Func<double, double, double> Ours, Func<double, double, double> Theirs)
    > Functions = new()
    {
        ["Sin"] = ((x, _) => DeterministicMath.Sin(x), (x, _) => Math.Sin(x)),
        ["Cos"] = ((x, _) => DeterministicMath.Cos(x), (x, _) => Math.Cos(x)),
        ["Atan2"] = (DeterministicMath.Atan2, Math.Atan2),
        ["Exp"] = ((x, _) => DeterministicMath.Exp(x), (x, _) => Math.Exp(x)),
        ["Log"] = ((x, _) => DeterministicMath.Log(x), (x, _) => Math.Log(x)),
        ["Pow"] = (DeterministicMath.Pow, Math.Pow),
    };

    [Theory]
    [InlineData("Sin", 1e6, 0)]
    [InlineData("Cos", 1e6, 0)]
    [InlineData("Atan2", 1e6, 1e6)]
    [InlineData("Exp", 750, 0)]
    [InlineData("Log", 1e300, 0)]
    [InlineData("Log", 4, 0)]
    [InlineData("Pow", 1e6, 60)]
    [InlineData("Pow", 2, 2_000)]
    public void Results_are_within_three_units_in_the_last_place(string name, double xMax, double yMax)
    {
        var ((ours, theirs), random) = (Functions[name], new Random(1));
        var worst = (Ulps: 0.0, X: 0.0, Y: 0.0);
        for (var i = 0; i < 100_000; i++)
        {
            var (x, y) = (Next(xMax), Next(yMax));
            if (Ulps(ours(x, y), theirs(x, y)) is var ulps && ulps > worst.Ulps)
                worst = (ulps, x, y);
        }
        output.WriteLine($"{name}: {worst}");
        Assert.InRange(worst.Ulps, 0, 3);

        double Next(double max) =>
            Math.ScaleB(max * ((2 * random.NextDouble()) - 1), -random.Next(2) * random.Next(30));
    }

    [Theory]
    [InlineData("Atan2")]
    [InlineData("Exp")]
    [InlineData("Log")]
    [InlineData("Pow")]
    [InlineData("Sin")]
    [InlineData("Cos")]
    public void Special_values_give_what_the_standard_library_gives(string name)
    {
        var (ours, theirs) = Functions[name];
        var xs = Special.Where(x => name is not ("Sin" or "Cos") || !double.IsFinite(x) || Math.Abs(x) < 1e6);
        foreach (var (x, y) in xs.SelectMany(x => Special.Select(y => (x, y))))
            Assert.True(Ulps(ours(x, y), theirs(x, y)) <= 3, $"{name}({x}, {y}) is {ours(x, y)}, not {theirs(x, y)}");
    }

    [Fact]
    public void Angles_stay_accurate_at_quarter_turns_and_far_from_zero()
    {
        for (var quarters = 1; quarters < 10_000; quarters++)
        {
            var angle = quarters * Math.PI / 2;
            Assert.InRange(Ulps(DeterministicMath.Sin(angle), Math.Sin(angle)), 0, 3);
            Assert.InRange(Ulps(DeterministicMath.Cos(angle), Math.Cos(angle)), 0, 3);
        }
        for (var angle = 1.1e6; angle < 1e300; angle *= 7)
            Assert.Equal(Math.Sin(angle), DeterministicMath.Sin(angle), tolerance: Math.Min(2, 4e-17 * angle));
    }

    [Fact]
    public void Integer_powers_are_exact()
    {
        for (var x = 2L; x < 2_000; x++)
        {
            for (var (n, power) = (1, (Int128)x); power <= 1L << 53; n++, power *= x)
                Assert.Equal((double)power, DeterministicMath.Pow(x, n));
            Assert.Equal(x, DeterministicMath.Pow(x * x, 0.5));
        }
        Assert.Equal(-1_000, DeterministicMathF.Pow(-10, 3));
    }

    [Fact]
    public void Floats_and_vectors_use_the_same_formulas()
    {
        Assert.Equal(MathF.Sin(2), DeterministicMathF.Sin(2), tolerance: 1e-6f);
        Assert.Equal(MathF.Cos(2), DeterministicMathF.Cos(2), tolerance: 1e-6f);
        Assert.Equal(MathF.Atan2(2, -1), DeterministicMathF.Atan2(2, -1), tolerance: 1e-6f);
        Assert.Equal(MathF.Exp(2), DeterministicMathF.Exp(2), tolerance: 1e-6f);
        Assert.Equal(MathF.Log(2), DeterministicMathF.Log(2), tolerance: 1e-6f);
        Assert.Equal((0.1, 0.7), (DeterministicMath.Lerp(0.1, 0.7, 0), DeterministicMath.Lerp(0.1, 0.7, 1)));
        Assert.Equal(3, DeterministicMathF.Lerp(2, 6, 0.25f));
        Assert.Equal(new Vector2(1, 2), DeterministicMath.Lerp(default, new Vector2(4, 8), 0.25f));
        Assert.Equal(new Vector3(3, 6, 0), DeterministicMath.Lerp(new Vector3(4, 8, 0), default, 0.25f));
        Assert.Equal(new Vector4(0.25f), DeterministicMath.Lerp(default, Vector4.One, 0.25f));
    }

    [Theory]
    [InlineData(double.NaN, 0, 0)]
    [InlineData(-2.9, -2, -2)]
    [InlineData(3e9, int.MaxValue, 3_000_000_000)]
    [InlineData(9223372036854775808.0, int.MaxValue, long.MaxValue)]
    [InlineData(double.NegativeInfinity, int.MinValue, long.MinValue)]
    public void Conversions_saturate(double x, int asInt, long asLong) =>
        Assert.Equal((asInt, asLong), (DeterministicMath.ToInt(x), DeterministicMath.ToLong(x)));

    /// <summary>A change here breaks the replays of every game that uses the function.</summary>
    [Fact]
    public void The_bits_are_pinned()
    {
        output.WriteLine(MathSamples.Deterministic());
        Assert.Equal(
            """
            Sin 18527804e38830cc
            Cos dc9ce66ab6282f8b
            Atan2 2b79829f8013e1e6
            Exp 58e0d28efcd14142
            Log 7522762a4cd05fbd
            Pow 3cf0927843bf9921
            Lerp 3526ca52f3e602c9
            SinF b8798f4191a973d6
            PowF bf918ef599d7333e
            LerpF fe466014db58d488
            Lerp3 94970a4084823260
            ToInt d090bf4294d4e1e4
            ToLong c576e3a0942fd296
            """.ReplaceLineEndings("\n"),
            MathSamples.Deterministic()
        );
    }

    /// <summary>The count of doubles between two results; infinite if their signs or kinds differ.</summary>
    private static double Ulps(double a, double b) =>
        double.IsNaN(a) && double.IsNaN(b) ? 0
        : double.IsNaN(a) || double.IsNaN(b) || double.IsNegative(a) != double.IsNegative(b) ? double.PositiveInfinity
        : Math.Abs(BitConverter.DoubleToInt64Bits(a) - BitConverter.DoubleToInt64Bits(b));
}
