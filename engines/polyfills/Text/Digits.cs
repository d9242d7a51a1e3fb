using System.Globalization;
using System.Numerics;

namespace Egregore.Polyfills;

/// <summary>
/// A number that is not negative, exactly: 0.<paramref name="Text"/> times 10 to the <paramref name="Point"/>.
/// </summary>
/// <param name="Text">Digits without leading or trailing zeros; empty for 0.</param>
/// <param name="Point">The number of digits before the decimal point.</param>
internal readonly record struct Digits(string Text, int Point)
{
    /// <summary>Beyond this power of ten, every float is 0 or infinite.</summary>
    private const int PointMax = 400;

    public static Digits Of(string digits, int point)
    {
        var significant = digits.TrimStart('0');
        return significant.Length == 0
            ? new("", 0)
            : new(significant.TrimEnd('0'), point - (digits.Length - significant.Length));
    }

    public static Digits Of(double value)
    {
        if (value == 0)
            return new("", 0);
        var exponent = Floats.ILogB(value) - 52;
        return Of(new BigInteger(Floats.ScaleB(Math.Abs(value), -exponent)), exponent);
    }

    /// <summary>A whole number times a power of two.</summary>
    public static Digits Of(BigInteger whole, int exponent)
    {
        var scaled = exponent >= 0 ? whole << exponent : whole * BigInteger.Pow(5, -exponent);
        var digits = scaled.ToString(CultureInfo.InvariantCulture);
        return Of(digits, digits.Length + Math.Min(exponent, 0));
    }

    /// <summary>The digit at an index, which is 0 beyond both ends.</summary>
    public char this[int index] => index >= 0 && index < Text.Length ? Text[index] : '0';

    /// <summary>Keeps some digits. A half goes to the even digit, or else up.</summary>
    public Digits Round(int count, bool isToEven)
    {
        if (count >= Text.Length)
            return this;
        var isTie = this[count] == '5' && Text.Length == count + 1;
        var isUp = this[count] >= '5' && !(isTie && isToEven && this[count - 1] % 2 == 0);
        var kept = BigInteger.Parse("0" + Text[..Math.Max(count, 0)], CultureInfo.InvariantCulture) + (isUp ? 1 : 0);
        var digits = kept.ToString(CultureInfo.InvariantCulture);
        return Of(digits, Point - count + digits.Length);
    }

    /// <summary>The nearest float or double.</summary>
    public double ToFloat(bool isSingle)
    {
        if (Text.Length == 0 || Math.Abs(Point) > PointMax)
            return Text.Length > 0 && Point > 0 ? double.PositiveInfinity : 0;
        var (bits, exponentMin) = isSingle ? (24, -149) : (53, -1074);
        var (numerator, denominator) = (BigInteger.Parse(Text, CultureInfo.InvariantCulture), BigInteger.One);
        if (Point >= Text.Length)
            numerator *= BigInteger.Pow(10, Point - Text.Length);
        else
            denominator = BigInteger.Pow(10, Text.Length - Point);
        // Starts below the exponent at which the quotient has the right number of bits.
        var exponent = Math.Max((int)Math.Floor((Point - 1) * 3.3219280948873626) - bits - 1, exponentMin);
        for (; ; exponent++)
        {
            var divisor = denominator << Math.Max(exponent, 0);
            var whole = BigInteger.DivRem(numerator << Math.Max(-exponent, 0), divisor, out var rest);
            if (whole >> bits != 0)
                continue;
            var isUp = 2 * rest > divisor || (2 * rest == divisor && !whole.IsEven);
            var value = Floats.ScaleB((double)((long)whole + (isUp ? 1 : 0)), exponent);
            return isSingle ? (float)value : value;
        }
    }
}
