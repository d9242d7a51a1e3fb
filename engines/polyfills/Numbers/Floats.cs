namespace Egregore.Polyfills;

/// <summary>The functions of IEEE 754-2019, in which -0 is less than 0.</summary>
[Substitutes(typeof(Math), typeof(MathF), typeof(double), typeof(float))]
public static class Floats
{
    private const int FractionBits = 52;
    private const int ExponentMax = 1023;
    private const int ExponentMin = -1022;

    public static double Max(double a, double b) =>
        a > b || double.IsNaN(a) || (a == b && double.IsNegative(b)) ? a : b;

    public static double Min(double a, double b) =>
        a < b || double.IsNaN(a) || (a == b && double.IsNegative(a)) ? a : b;

    public static double MaxNumber(double a, double b) =>
        double.IsNaN(a) ? b
        : double.IsNaN(b) ? a
        : Max(a, b);

    public static double MinNumber(double a, double b) =>
        double.IsNaN(a) ? b
        : double.IsNaN(b) ? a
        : Min(a, b);

    public static double CopySign(double size, double sign) =>
        double.IsNegative(size) == double.IsNegative(sign) ? size : FromBits(BitsOf(size) ^ long.MinValue);

    public static double BitIncrement(double x) =>
        x == 0 ? double.Epsilon
        : x is double.NaN or double.PositiveInfinity ? x
        : FromBits(BitsOf(x) + (x < 0 ? -1 : 1));

    public static double BitDecrement(double x) => -BitIncrement(-x);

    public static int ILogB(double x)
    {
        if (x == 0 || !double.IsFinite(x))
            return x == 0 ? int.MinValue : int.MaxValue;
        var bits = (ulong)BitsOf(Math.Abs(x));
        var biased = (int)(bits >> FractionBits);
        return biased > 0 ? biased - ExponentMax : Bits.Log2(bits) + ExponentMin - FractionBits;
    }

    /// <summary>Only the last multiplication can round.</summary>
    public static double ScaleB(double x, int exponent)
    {
        const int DownExactly = ExponentMin + FractionBits + 1;
        exponent = Math.Clamp(exponent, ExponentMin + (2 * DownExactly), 3 * ExponentMax);
        for (; exponent > ExponentMax; exponent -= ExponentMax)
            x *= PowerOfTwo(ExponentMax);
        for (; exponent < ExponentMin; exponent -= DownExactly)
            x *= PowerOfTwo(DownExactly);
        return x * PowerOfTwo(exponent);
    }

    public static double Round(double x) => Round(x, MidpointRounding.ToEven);

    public static double Round(double x, MidpointRounding mode)
    {
        var (whole, size) = (Math.Truncate(x), Math.Abs(x - Math.Truncate(x)));
        var isAway = (int)mode switch
        {
            (int)MidpointRounding.ToEven => size > 0.5 || (size == 0.5 && whole % 2 != 0),
            (int)MidpointRounding.AwayFromZero => size >= 0.5,
            // Towards zero, negative infinity and positive infinity, which .NET Standard does not name.
            2 => false,
            3 => size > 0 && x < 0,
            4 => size > 0 && x > 0,
            _ => throw new ArgumentException($"{mode} is no way of rounding.", nameof(mode)),
        };
        return CopySign(Math.Abs(whole) + (isAway ? 1 : 0), x);
    }

    public static bool IsInteger(double x) => double.IsFinite(x) && x == Math.Truncate(x);

    public static float Max(float a, float b) => (float)Max((double)a, b);

    public static float Min(float a, float b) => (float)Min((double)a, b);

    public static float MaxNumber(float a, float b) => (float)MaxNumber((double)a, b);

    public static float MinNumber(float a, float b) => (float)MinNumber((double)a, b);

    public static float CopySign(float size, float sign) => (float)CopySign((double)size, sign);

    public static float BitIncrement(float x) =>
        x == 0 ? float.Epsilon
        : x is float.NaN or float.PositiveInfinity ? x
        : BitConverter.Int32BitsToSingle(BitConverter.SingleToInt32Bits(x) + (x < 0 ? -1 : 1));

    public static float BitDecrement(float x) => -BitIncrement(-x);

    public static int ILogB(float x) => ILogB((double)x);

    public static float ScaleB(float x, int exponent) => (float)ScaleB((double)x, exponent);

    /// <summary>A compiler may keep the double that its own square root gives.</summary>
    public static float Sqrt(float x) => (float)Math.Sqrt(x);

    public static float Round(float x) => (float)Round((double)x);

    public static float Round(float x, MidpointRounding mode) => (float)Round((double)x, mode);

    public static bool IsInteger(float x) => IsInteger((double)x);

    private static long BitsOf(double x) => BitConverter.DoubleToInt64Bits(x);

    private static double FromBits(long bits) => BitConverter.Int64BitsToDouble(bits);

    private static double PowerOfTwo(int exponent) => FromBits((long)(exponent + ExponentMax) << FractionBits);
}

/// <summary>Unlike <c>Math.Clamp</c>, these return a bound that is not a number.</summary>
[Substitutes(typeof(double), typeof(float))]
public static class Clamping
{
    public static double Clamp(double x, double min, double max) =>
        min > max ? throw new ArgumentException($"{min} is greater than {max}.") : Floats.Min(Floats.Max(x, min), max);

    public static float Clamp(float x, float min, float max) => (float)Clamp((double)x, min, max);
}
