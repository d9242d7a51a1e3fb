using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Egregore;

/// <summary>
/// Mathematical functions that return the same bits on every machine. The results of <see cref="Math"/> depend on the
/// processor and the C library, so a game's build redirects its calls and casts here.
/// </summary>
/// <remarks>
/// They use only operations whose result IEEE 754 defines exactly. Each reduces its argument to a small interval
/// (Cody and Waite, "Software Manual for the Elementary Functions", 1980), and sums a Taylor series there. Results are
/// within 3 units in the last place of the true value. Zeros, infinities and NaN give the same results as in
/// <see cref="Math"/>. Any change to the order of operations changes the results, and so breaks replays.
/// </remarks>
public static class DeterministicMath
{
    // Each constant is a sum of parts with trailing zero bits, so that a part times a small integer is exact.
    private const double HalfPi1 = 1.57079632673412561417e+00;
    private const double HalfPi2 = 6.07710050630396597660e-11;
    private const double HalfPi3 = 2.02226624879595063154e-21;
    private const double Ln2High = 6.93147180369123816490e-01;
    private const double Ln2Low = 1.90821492927058770002e-10;

    /// <summary>Up to this angle, the count of quarter turns has at most 20 bits.</summary>
    private const double ExactAngleMax = 1e6;

    /// <summary>Beyond this argument, the exponential function overflows or underflows.</summary>
    private const double ExponentMax = 800;

    private static readonly double[] InverseFactorials = ComputeInverseFactorials(20);

    /// <summary>The arc tangents of 0, 1/4, 1/2, 3/4 and 1.</summary>
    private static readonly double[] QuarterAtans =
    [
        0,
        0.24497866312686414,
        0.4636476090008061,
        0.6435011087932844,
        Math.PI / 4,
    ];

    /// <summary>The sine of an angle in radians.</summary>
    /// <remarks>Beyond a million radians, the absolute error grows to 4e-17 times the angle.</remarks>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static double Sin(double radians) => radians == 0 ? radians : Sin(radians, quarterTurns: 0);

    /// <summary>The cosine of an angle in radians.</summary>
    /// <remarks>Beyond a million radians, the absolute error grows to 4e-17 times the angle.</remarks>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static double Cos(double radians) => Sin(radians, quarterTurns: 1);

    /// <summary>The angle from the x axis to the point (x, y), in radians from -π to π.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static double Atan2(double y, double x)
    {
        if (double.IsNaN(x) || double.IsNaN(y))
            return double.NaN;
        var (run, rise) = (Math.Abs(x), Math.Abs(y));
        var angle =
            rise == 0 ? 0
            : rise == run ? Math.PI / 4
            : rise < run ? Atan(rise / run)
            : (Math.PI / 2) - Atan(run / rise);
        return Math.CopySign(double.IsNegative(x) ? Math.PI - angle : angle, y);
    }

    /// <summary>e raised to a power.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static double Exp(double power) => Exp(new Wide(power));

    /// <summary>The natural logarithm.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static double Log(double x) => WideLog(x).High;

    /// <summary>A number raised to a power. Integer results up to 2^53, such as <c>Pow(10, 3)</c>, are exact.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static double Pow(double x, double power)
    {
        if (power == 0 || x == 1)
            return 1;
        if (double.IsNaN(x) || double.IsNaN(power) || (x < 0 && double.IsFinite(x) && Math.Floor(power) != power))
            return double.NaN;
        var log = WideLog(Math.Abs(x));
        var estimate = log.High * power;
        var size = x == -1 ? 1 : Exp(Math.Abs(estimate) > ExponentMax ? new Wide(estimate) : log * new Wide(power));
        return double.IsNegative(x) && Math.Abs(power % 2) == 1 ? -size : size;
    }

    /// <summary>
    /// Rounds towards zero, as a cast does. NaN becomes 0, and a value out of range becomes the nearest <c>int</c>.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static int ToInt(double x) =>
        x is > int.MinValue and < int.MaxValue ? (int)x
        : x > 0 ? int.MaxValue
        : x < 0 ? int.MinValue
        : 0;

    /// <summary>
    /// Rounds towards zero, as a cast does. NaN becomes 0, and a value out of range becomes the nearest <c>long</c>.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static long ToLong(double x) =>
        double.IsNaN(x) ? 0
        : x >= long.MaxValue ? long.MaxValue
        : (long)Math.Max(x, long.MinValue);

    /// <summary>
    /// Returns a number as it is, and any NaN as one with its sign bit set. Use it before reading a sign or bits, as
    /// <c>CopySign</c> and <c>BitConverter</c> do, because processors compute different NaNs.
    /// </summary>
    public static double Canonical(double x) => Protocol.FlatWriter.Canonical(x);

    /// <inheritdoc cref="Canonical(double)"/>
    public static float Canonical(float x) => Protocol.FlatWriter.Canonical(x);

    /// <summary>The sine of an angle plus some quarter turns.</summary>
    private static double Sin(double x, int quarterTurns)
    {
        if (!double.IsFinite(x))
            return double.NaN;
        if (Math.Abs(x) > ExactAngleMax)
            x %= Math.Tau;
        var quarters = Math.Round(x * (2 / Math.PI));
        var rest = x - (quarters * HalfPi1) - (quarters * HalfPi2) - (quarters * HalfPi3);
        var (quadrant, square) = ((int)quarters + quarterTurns, rest * rest);
        var size =
            (quadrant & 1) == 0
                ? rest - (rest * square * FactorialSeries(-square, first: 3, last: 17, step: 2))
                : 1 - (square * FactorialSeries(-square, first: 2, last: 18, step: 2));
        return (quadrant & 2) == 0 ? size : -size;
    }

    /// <summary>For x from 0 to 1: atan x = atan c + atan((x - c) / (1 + xc)), with a tabulated c below x.</summary>
    private static double Atan(double x)
    {
        var index = (int)(x * 4);
        var rest = (x - (index / 4.0)) / (1 + (x * (index / 4.0)));
        var square = rest * rest;
        return QuarterAtans[index] + (rest - (rest * square * OddSeries(-square, first: 3, last: 27)));
    }

    /// <summary>e^x = 2^k e^r, with r = x - k ln 2 between -0.35 and 0.35.</summary>
    private static double Exp(Wide x)
    {
        if (double.IsNaN(x.High))
            return double.NaN;
        if (Math.Abs(x.High) > ExponentMax)
            return x.High > 0 ? double.PositiveInfinity : 0;
        var twos = Math.Round(x.High / Ln2High);
        var rest = x + Ln2Times(-twos);
        var square = rest * rest;
        var tail = square.High * rest.High * FactorialSeries(rest.High, first: 3, last: 15, step: 1);
        var sum = new Wide(1) + rest + new Wide(square.High / 2, square.Low / 2) + new Wide(tail);
        return Math.ScaleB(sum.High, (int)twos);
    }

    /// <summary>ln(2^k m) = k ln 2 + 2 atanh((m - 1) / (m + 1)), with m between 0.7 and 1.42.</summary>
    private static Wide WideLog(double x)
    {
        if (x == 0)
            return new Wide(double.NegativeInfinity);
        if (x < 0 || !double.IsFinite(x))
            return new Wide(x > 0 ? x : double.NaN);
        var twos = Math.ILogB(x);
        if (Math.ScaleB(x, -twos) > 1.414)
            twos++;
        var mantissa = Math.ScaleB(x, -twos);
        var ratio = new Wide(mantissa - 1) / (new Wide(mantissa) + new Wide(1));
        var (square, cube) = (ratio.High * ratio.High, ratio * ratio * ratio);
        var tail = cube.High * square * OddSeries(square, first: 5, last: 27);
        var half = ratio + (cube / new Wide(3)) + new Wide(tail);
        return Ln2Times(twos) + half + half;
    }

    private static Wide Ln2Times(double count) => new Wide(count * Ln2High) + new Wide(count * Ln2Low);

    /// <summary>1/first! + x/(first + step)! + ... up to last!, by Horner's rule.</summary>
    private static double FactorialSeries(double x, int first, int last, int step)
    {
        var sum = 0.0;
        for (var n = last; n >= first; n -= step)
            sum = (sum * x) + InverseFactorials[n];
        return sum;
    }

    /// <summary>1/first + x/(first + 2) + ... up to last, by Horner's rule.</summary>
    private static double OddSeries(double x, int first, int last)
    {
        var sum = 0.0;
        for (var n = last; n >= first; n -= 2)
            sum = (sum * x) + (1.0 / n);
        return sum;
    }

    private static double[] ComputeInverseFactorials(int count)
    {
        var (table, factorial) = (new double[count], 1.0);
        for (var n = 0; n < count; factorial *= ++n)
            table[n] = 1 / factorial;
        return table;
    }

    /// <summary>
    /// The sum of two doubles, which has about 100 significant bits (Dekker, "A floating-point technique for extending
    /// the available precision", 1971). <see cref="Pow"/> needs this precision, since the power multiplies the
    /// logarithm's error.
    /// </summary>
    private readonly struct Wide(double high, double low = 0)
    {
        private const double Splitter = (1 << 27) + 1;

        public readonly double High = high;
        public readonly double Low = low;

        public static Wide operator +(Wide a, Wide b)
        {
            var sum = a.High + b.High;
            var part = sum - a.High;
            return Normalize(sum, a.High - (sum - part) + (b.High - part) + a.Low + b.Low);
        }

        public static Wide operator *(Wide a, Wide b)
        {
            var (product, topA, topB) = (a.High * b.High, Top(a.High), Top(b.High));
            var (restA, restB) = (a.High - topA, b.High - topB);
            var error = (topA * topB) - product + (topA * restB) + (restA * topB) + (restA * restB);
            return Normalize(product, error + (a.High * b.Low) + (a.Low * b.High));
        }

        public static Wide operator /(Wide a, Wide b)
        {
            var quotient = a.High / b.High;
            return Normalize(quotient, (a + (b * new Wide(-quotient))).High / b.High);
        }

        /// <summary>The upper 26 bits of a number.</summary>
        private static double Top(double x) => (x * Splitter) - ((x * Splitter) - x);

        private static Wide Normalize(double high, double low) => new(high + low, low - (high + low - high));
    }
}
