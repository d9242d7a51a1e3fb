using System.Globalization;
using System.Text;

namespace Egregore.Polyfills;

/// <summary>
/// Formats floats in the invariant culture as .NET does: by default with the fewest digits that give the same number,
/// and otherwise from its exact value. Mono keeps 15 digits, and drops the sign of -0.
/// </summary>
[Substitutes(typeof(double), typeof(float), typeof(Convert))]
public static class FloatText
{
    public static string ToString(double value, IFormatProvider? culture) => Format(value, isSingle: false, null);

    public static string ToString(float value, IFormatProvider? culture) => Format(value, isSingle: true, null);

    public static string ToString(double value, string? format, IFormatProvider? culture) =>
        Format(value, isSingle: false, format);

    public static string ToString(float value, string? format, IFormatProvider? culture) =>
        Format(value, isSingle: true, format);

    public static bool TryFormat(
        double value,
        Span<char> to,
        out int written,
        ReadOnlySpan<char> format,
        IFormatProvider? culture
    ) => TryCopy(ToString(value, format.ToString(), culture), to, out written);

    public static bool TryFormat(
        float value,
        Span<char> to,
        out int written,
        ReadOnlySpan<char> format,
        IFormatProvider? culture
    ) => TryCopy(ToString(value, format.ToString(), culture), to, out written);

    private static bool TryCopy(string text, Span<char> to, out int written)
    {
        var fits = text.AsSpan().TryCopyTo(to);
        written = fits ? text.Length : 0;
        return fits;
    }

    private static string Format(double value, bool isSingle, string? format)
    {
        if (!double.IsFinite(value))
            return value.ToString(CultureInfo.InvariantCulture);
        format = string.IsNullOrEmpty(format) ? "G" : format;
        var exact = Digits.Of(value);
        var sign = double.IsNegative(value) ? "-" : "";
        if (!char.IsAsciiLetter(format[0]) || !format.Skip(1).All(char.IsAsciiDigit))
            return Custom(exact.Round(isSingle ? 7 : 15, isToEven: true), sign, format);
        int? precision = format.Length > 1 ? int.Parse(format[1..], CultureInfo.InvariantCulture) : null;
        var letter = char.IsUpper(format[0]) ? 'E' : 'e';
        return char.ToUpperInvariant(format[0]) switch
        {
            'G' when precision > 0 => sign
                + General(exact.Round(precision.Value, isToEven: true), precision.Value, letter),
            'G' or 'R' => sign + General(Shortest(value, isSingle), isSingle ? 9 : 17, letter),
            'E' => sign + Scientific(exact.Round((precision ?? 6) + 1, isToEven: true), precision ?? 6, letter, "000"),
            'F' => sign + Fixed(exact, precision ?? 2, hasGroups: false),
            'N' => sign + Fixed(exact, precision ?? 2, hasGroups: true),
            'P' => $"{sign}{Fixed(Digits.Of(exact.Text, exact.Point + 2), precision ?? 2, hasGroups: true)} %",
            'C' when sign.Length > 0 => $"(¤{Fixed(exact, precision ?? 2, hasGroups: true)})",
            'C' => $"¤{Fixed(exact, precision ?? 2, hasGroups: true)}",
            'X' when letter == 'E' => sign + Hexadecimal(Math.Abs(value), precision),
            'X' => sign + Hexadecimal(Math.Abs(value), precision).ToLowerInvariant(),
            _ => throw new FormatException("Format specifier was invalid."),
        };
    }

    /// <summary>As in <c>0X1.8P+3</c>. Without a precision, it has all digits but trailing zeros.</summary>
    private static string Hexadecimal(double size, int? precision)
    {
        const int DigitsMax = 13;
        var count = Math.Min(precision ?? DigitsMax, DigitsMax);
        var exponent = size == 0 ? 0 : Floats.ILogB(size);
        var scaled = (long)Floats.Round(Floats.ScaleB(size, (4 * count) - exponent));
        // Rounding has carried into the first digit, which .NET leaves at 2 only if no other follows.
        if (count > 0 && scaled >> (4 * count) == 2)
            (scaled, exponent) = (scaled / 2, exponent + 1);
        var digits = scaled.ToString("X", CultureInfo.InvariantCulture).PadLeft(count + 1, '0');
        var fraction = precision is { } width ? digits[1..].PadRight(width, '0') : digits[1..].TrimEnd('0');
        var power = exponent.ToString("+0;-0", CultureInfo.InvariantCulture);
        return $"0X{digits[0]}{(fraction.Length > 0 ? "." : "")}{fraction}P{power}";
    }

    private static Digits Shortest(double value, bool isSingle)
    {
        var exact = Digits.Of(value);
        for (var count = 1; ; count++)
        {
            var rounded = exact.Round(count, isToEven: true);
            if (rounded.ToFloat(isSingle) == Math.Abs(value))
                return rounded;
        }
    }

    private static string General(Digits digits, int precision, char letter) =>
        digits.Point > precision || digits.Point < -3
            ? Scientific(digits, digits.Text.Length - 1, letter, "00")
            : Fixed(digits, Math.Max(digits.Text.Length - digits.Point, 0), hasGroups: false);

    private static string Scientific(Digits digits, int decimals, char letter, string exponentDigits)
    {
        var exponent = digits.Text.Length == 0 ? 0 : digits.Point - 1;
        var size = Math.Abs(exponent).ToString(exponentDigits, CultureInfo.InvariantCulture);
        var mantissa = Fixed(digits with { Point = 1 }, decimals, hasGroups: false);
        return $"{mantissa}{letter}{(exponent < 0 ? '-' : '+')}{size}";
    }

    private static string Fixed(Digits digits, int decimals, bool hasGroups)
    {
        digits = digits.Round(digits.Point + decimals, isToEven: true);
        var text = new StringBuilder(digits.Point > 0 ? "" : "0");
        for (var index = 0; index < digits.Point; index++)
        {
            if (hasGroups && index > 0 && (digits.Point - index) % 3 == 0)
                text.Append(',');
            text.Append(digits[index]);
        }

        for (var index = 0; index < decimals; index++)
            text.Append(index == 0 ? "." : "").Append(digits[digits.Point + index]);
        return text.ToString();
    }

    /// <summary>
    /// Mono agrees on such formats as <c>0.##</c>, given a double with these digits, except for a zero's sign.
    /// </summary>
    private static string Custom(Digits digits, string sign, string format)
    {
        var size = Math.Min(digits.ToFloat(isSingle: false), double.MaxValue);
        var sections = format.Count(letter => letter == ';') + 1;
        var text = (sections > 1 && sign.Length > 0 ? -size : size).ToString(format, CultureInfo.InvariantCulture);
        return sections == 1 && text.Length > 0 ? sign + text : text;
    }
}
