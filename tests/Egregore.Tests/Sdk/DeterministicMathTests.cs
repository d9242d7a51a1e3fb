using System.Numerics;
using System.Reflection;
using Egregore.Games;
using Egregore.Internal.Substitutes;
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
        Assert.Equal(-1_000, Numbers.Pow(-10f, 3));
    }

    [Fact]
    public void Each_substitute_agrees_with_the_method_that_it_replaces()
    {
        var random = new Random(1);
        Type[] owners =
        [
            typeof(double),
            typeof(float),
            typeof(Vector2),
            typeof(Vector3),
            typeof(Vector4),
            typeof(Quaternion),
            typeof(Matrix3x2),
        ];
        var substitutes = new[] { typeof(Numbers), typeof(Vectors), typeof(Rotations) }
            .SelectMany(type => type.GetMethods())
            .Where(method => method is { IsStatic: true, Name: not ("ToUInt" or "ToULong" or "ToFloat") });
        foreach (var ours in substitutes)
        {
            var types = TypesOf(ours);
            var theirs = types[0].GetElementType()?.GetMethod(ours.Name)
                ?? owners
                    .SelectMany(type => type.GetMethods())
                    .Where(method => method.ReturnType == ours.ReturnType)
                    .Single(method => method.Name == ours.Name && TypesOf(method).SequenceEqual(types));
            for (var i = 0; i < 200; i++)
            {
                var values = Array.ConvertAll(types, type => Draw(type.GetElementType() ?? type));
                var expected = theirs.IsStatic ? theirs.Invoke(null, values) : theirs.Invoke(values[0], []);
                var tolerance = expected is double ? 1e-12 : 1e-5;
                foreach (var (a, b) in Parts(expected).Zip(Parts(ours.Invoke(null, values))))
                    Assert.True(a.Equals(b) || Math.Abs(a - b) < tolerance * (1 + Math.Abs(a)), $"{ours}: {a}, {b}");
            }
        }

        static Type[] TypesOf(MethodInfo method) => [.. method.GetParameters().Select(one => one.ParameterType)];

        static IEnumerable<double> Parts(object? value) =>
            value is IConvertible number
                ? [number.ToDouble(null)]
                : value!.GetType().GetFields().SelectMany(field => Parts(field.GetValue(value)));

        object Draw(Type type)
        {
            // A count of digits, or a way of rounding.
            if (type == typeof(int) || type == typeof(MidpointRounding))
                return type.IsEnum ? (object)(MidpointRounding)random.Next(5) : random.Next(3);
            if (type.IsPrimitive)
                return Convert.ChangeType((4 * random.NextDouble()) - 2, type, null);
            var value = Activator.CreateInstance(type, [.. type.GetFields().Select(field => Draw(field.FieldType))])!;
            return value is Quaternion rotation ? Quaternion.Normalize(rotation) : value;
        }
    }

    /// <summary>By way of a double, the third would become a tie, and round down.</summary>
    [Theory]
    [InlineData(3UL, 0x4040_0000)]
    [InlineData(0x8000_0080_0000_0000, 0x5F00_0000)]
    [InlineData(0x8000_0080_0000_0001, 0x5F00_0001)]
    [InlineData(ulong.MaxValue, 0x5F80_0000)]
    public void An_unsigned_long_is_rounded_to_a_float_once(ulong value, int bits) =>
        Assert.Equal(bits, BitConverter.SingleToInt32Bits(Numbers.ToFloat(value)));

    [Fact]
    public void Whole_roots_and_logarithms_are_exact()
    {
        for (var n = -15; n <= 15; n++)
        {
            Assert.Equal(n, Numbers.Log10(Math.Pow(10, n)));
            Assert.Equal(4 * n, Numbers.Log2(Math.ScaleB(1, 4 * n)));
            Assert.Equal(n, Numbers.Cbrt((double)n * n * n));
        }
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
