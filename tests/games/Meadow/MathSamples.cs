using System.Globalization;
using System.Numerics;
using Egregore.Internal.Substitutes;

namespace Egregore.Games;

/// <summary>Hashes the results of floating-point functions, to compare their bits across hosts.</summary>
public static class MathSamples
{
    private const int Count = 5_000;

    private static readonly double[] Edges =
    [
        0,
        -0.0,
        1,
        -1,
        double.Epsilon,
        3e9,
        -3e9,
        1e19,
        -1e300,
        double.PositiveInfinity,
        double.NegativeInfinity,
        double.NaN,
    ];

    /// <summary>A line with the name and the hash of each function of <see cref="DeterministicMath"/>.</summary>
    public static string Deterministic() =>
        string.Join(
            '\n',
            Hash("Sin", (x, y) => DeterministicMath.Sin(x * y)),
            Hash("Cos", (x, y) => DeterministicMath.Cos(x * y * 1e4)),
            Hash("Atan2", DeterministicMath.Atan2),
            Hash("Exp", (x, y) => DeterministicMath.Exp(x * y)),
            Hash("Log", (x, _) => DeterministicMath.Log(x)),
            Hash("Pow", DeterministicMath.Pow),
            Hash("Lerp", (x, y) => Numbers.Lerp(x, y, 0.3)),
            Hash("SinF", (x, _) => Numbers.Sin((float)x)),
            Hash("PowF", (x, y) => Numbers.Pow((float)x, (float)y)),
            Hash("LerpF", (x, y) => Numbers.Lerp((float)x, (float)y, 0.3f)),
            HashVectors("Lerp3", (a, b) => Vectors.Lerp(a, b, 0.3f)),
            Hash("ToInt", (x, _) => DeterministicMath.ToInt(x)),
            Hash("ToLong", (x, _) => DeterministicMath.ToLong(x))
        );

    /// <summary>The same for the members of .NET that the analyzer allows, and that round more than once.</summary>
    public static string Allowed() =>
        string.Join(
            '\n',
            Hash("Round", (x, _) => Math.Round(x, 3) + MathF.Round((float)x, 2)),
            Hash("Remainder", (x, y) => Math.IEEERemainder(x, y) + (x % y)),
            Hash("Radians", (x, y) => double.DegreesToRadians(x) + float.RadiansToDegrees((float)y)),
            Hash("MinMax", (x, y) => Math.Min(x, y) - Math.Max(x, -y)),
            Hash("Checked", (x, _) => CheckedCast(x)),
            HashVectors("Cross", Vector3.Cross),
            HashVectors("Normalize", (a, _) => Vector3.Normalize(a)),
            HashVectors("Divide", (a, b) => a / b.X),
            HashVectors("Clamp", (a, b) => Vector3.Clamp(a, -Vector3.Abs(b), Vector3.Max(a, b))),
            HashVectors("Vector3", (a, b) => new Vector3(Vector3.Dot(a, b), Vector3.Distance(a, b), Vector3.Sum(a))),
            HashVectors("Vector2", (a, b) =>
                new Vector3(Vector2.Normalize(new(a.X, b.Y)), new Vector2(a.Y, b.X).Length())
            ),
            HashVectors("Vector4", (a, b) =>
                new Vector3(Vector4.Dot(new(a, b.X), new(b, a.Y)), new Vector4(a, 1).Length(), 0)
            )
        );

    private static int CheckedCast(double x)
    {
        try
        {
            return checked((int)x);
        }
        catch (OverflowException)
        {
            return -1;
        }
    }

    private static string Hash(string name, Func<double, double, double> function)
    {
        var random = new DeterministicRandom(1);
        var edges = Edges.SelectMany(x => Edges.Select(y => function(x, y)));
        return Hash(name, edges.Concat(Enumerable.Range(0, Count).Select(_ => function(Next(random), Next(random)))));
    }

    private static string HashVectors(string name, Func<Vector3, Vector3, Vector3> function)
    {
        var random = new DeterministicRandom(1);
        var results = Enumerable.Range(0, Count).Select(_ => function(NextVector(), NextVector()));
        return Hash(name, results.SelectMany(result => new double[] { result.X, result.Y, result.Z }));

        Vector3 NextVector() => new((float)Next(random), (float)Next(random), (float)Next(random));
    }

    private static string Hash(string name, IEnumerable<double> results)
    {
        var hash = 0UL;
        // The sign and the payload of a NaN depend on the processor.
        foreach (var bits in results.Select(x => double.IsNaN(x) ? 1 : BitConverter.DoubleToUInt64Bits(x)))
            hash = BitOperations.RotateLeft((hash ^ bits) * 0x9E3779B97F4A7C15, 29);
        return string.Create(CultureInfo.InvariantCulture, $"{name} {hash:x16}");
    }

    /// <summary>A random number from -32 to 32 that uses all 53 bits.</summary>
    private static double Next(DeterministicRandom random) => Math.ScaleB((long)random.NextUInt64() >> 10, -48);
}
