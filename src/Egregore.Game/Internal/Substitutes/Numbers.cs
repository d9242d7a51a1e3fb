using System.ComponentModel;

namespace Egregore.Internal.Substitutes;

/// <summary>Substitutes for the functions of <c>Math</c>, <c>MathF</c>, <c>double</c> and <c>float</c>.</summary>
/// <remarks>
/// The weaver redirects a call of .NET to the method in this namespace that has the same name and types, and the
/// analyzer allows exactly those calls. An instance becomes the first argument, and an operator goes by its method's
/// name. A change of any result breaks replays.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Numbers
{
    public static double Sin(double x) => DeterministicMath.Sin(x);

    public static double Cos(double x) => DeterministicMath.Cos(x);

    public static double Exp(double x) => DeterministicMath.Exp(x);

    public static double Log(double x) => DeterministicMath.Log(x);

    public static double Atan2(double y, double x) => DeterministicMath.Atan2(y, x);

    public static double Pow(double x, double power) => power == 2 ? x * x : DeterministicMath.Pow(x, power);

    public static (double Sin, double Cos) SinCos(double x) => (Sin(x), Cos(x));

    public static double Tan(double x) => Sin(x) / Cos(x);

    public static double Asin(double x) => Atan2(x, Math.Sqrt((1 - x) * (1 + x)));

    public static double Acos(double x) => Atan2(Math.Sqrt((1 - x) * (1 + x)), x);

    public static double Atan(double x) => Atan2(x, 1);

    public static double Tanh(double x) => Math.Abs(x) < 1e-3 ? x * (1 - (x * x / 3)) : 1 - (2 / (Exp(2 * x) + 1));

    public static double Log(double x, double radix) => radix == 1 ? double.NaN : Log(x) / Log(radix);

    public static double Log2(double x) => ExactLog(x, 2);

    public static double Log10(double x) => ExactLog(x, 10);

    public static double Cbrt(double x)
    {
        var root = Math.CopySign(Pow(Math.Abs(x), 1.0 / 3), x);
        // One step of Newton's method makes up for the rounded third.
        return double.IsNormal(root) ? root - ((root - (x / (root * root))) / 3) : root;
    }

    public static double Hypot(double x, double y) => Math.Sqrt((x * x) + (y * y));

    public static double CopySign(double x, double y) => Math.CopySign(x, DeterministicMath.Canonical(y));

    public static double Lerp(double from, double to, double amount) => (from * (1 - amount)) + (to * amount);

    public static double DegreesToRadians(double degrees) => degrees * Math.PI / 180;

    public static double RadiansToDegrees(double radians) => radians * 180 / Math.PI;

    public static double Round(double x, int digits) => Round(x, digits, MidpointRounding.ToEven);

    /// <summary>Scales, rounds and scales back, as .NET did before version 11, and as Unity does.</summary>
    public static double Round(double x, int digits, MidpointRounding mode)
    {
        var scale = PowerOfTen(digits, digitsMax: 15);
        return Math.Abs(x) < 1e16 ? Math.Round(x * scale, mode) / scale : x;
    }

    public static float Sin(float x) => (float)Sin((double)x);

    public static float Cos(float x) => (float)Cos((double)x);

    public static float Tan(float x) => (float)Tan((double)x);

    public static float Asin(float x) => (float)Asin((double)x);

    public static float Acos(float x) => (float)Acos((double)x);

    public static float Atan(float x) => (float)Atan((double)x);

    public static float Tanh(float x) => (float)Tanh((double)x);

    public static float Exp(float x) => (float)Exp((double)x);

    public static float Log(float x) => (float)Log((double)x);

    public static float Log2(float x) => (float)Log2((double)x);

    public static float Log10(float x) => (float)Log10((double)x);

    public static float Cbrt(float x) => (float)Cbrt((double)x);

    public static float Atan2(float y, float x) => (float)Atan2((double)y, x);

    public static float Pow(float x, float power) => (float)Pow((double)x, power);

    public static float Log(float x, float radix) => (float)Log((double)x, radix);

    public static float Hypot(float x, float y) => (float)Hypot((double)x, y);

    public static float CopySign(float x, float y) => (float)CopySign((double)x, y);

    public static (float Sin, float Cos) SinCos(float x) => (Sin(x), Cos(x));

    public static float Lerp(float from, float to, float amount) => (from * (1 - amount)) + (to * amount);

    public static float DegreesToRadians(float degrees) => degrees * MathF.PI / 180;

    public static float RadiansToDegrees(float radians) => radians * 180 / MathF.PI;

    public static float Round(float x, int digits) => Round(x, digits, MidpointRounding.ToEven);

    public static float Round(float x, int digits, MidpointRounding mode)
    {
        var scale = (float)PowerOfTen(digits, digitsMax: 6);
        return Math.Abs(x) < 1e8f ? MathF.Round(x * scale, mode) / scale : x;
    }

    public static uint ToUInt(double x) => (uint)Math.Clamp(DeterministicMath.ToLong(x), 0, uint.MaxValue);

    public static ulong ToULong(double x) =>
        x >= ulong.MaxValue ? ulong.MaxValue
        : x > 0 ? (ulong)x
        : 0;

    /// <summary>Halving keeps the lowest bit, so that the only rounding sees whether it is a tie.</summary>
    public static float ToFloat(ulong x) => (long)x >= 0 ? (long)x : 2 * (float)(long)((x >> 1) | (x & 1));

    /// <summary>A power of the radix gives an integer, so that <c>(int)Math.Log10(1000)</c> is 3.</summary>
    private static double ExactLog(double x, double radix)
    {
        var log = Log(x, radix);
        return Pow(radix, Math.Round(log)) == x ? Math.Round(log) : log;
    }

    private static double PowerOfTen(int digits, int digitsMax)
    {
        if (digits < 0 || digits > digitsMax)
            throw new ArgumentOutOfRangeException(nameof(digits), $"Round to 0 to {digitsMax} digits.");
        var power = 1.0;
        for (var i = 0; i < digits; i++)
            power *= 10;
        return power;
    }
}
