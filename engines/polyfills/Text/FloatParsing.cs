using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.RegularExpressions;

namespace Egregore.Polyfills;

/// <summary>
/// Parses doubles in the invariant culture as .NET does: to the nearest one, which may be infinite or -0.
/// </summary>
[Substitutes(typeof(double))]
public static class DoubleParsing
{
    internal const NumberStyles Default = NumberStyles.Float | NumberStyles.AllowThousands;

    /// <summary>A greater exponent makes no difference.</summary>
    private const int ExponentMax = 100_000_000;

    private static readonly char[] Blanks = [' ', '\t', '\n', '\v', '\f', '\r'];

    public static double Parse(string text, IFormatProvider? culture) => Parse(text, Default, culture);

    public static double Parse(ReadOnlySpan<char> text, IFormatProvider? culture) => Parse(text, Default, culture);

    public static double Parse(ReadOnlySpan<char> text, NumberStyles style, IFormatProvider? culture) =>
        Parse(text.ToString(), style, culture);

    public static double Parse(string text, NumberStyles style, IFormatProvider? culture) =>
        Require(text, style, isSingle: false);

    public static bool TryParse(string? text, IFormatProvider? culture, out double value) =>
        TryParse(text, Default, culture, out value);

    public static bool TryParse(ReadOnlySpan<char> text, IFormatProvider? culture, out double value) =>
        TryParse(text, Default, culture, out value);

    public static bool TryParse(
        ReadOnlySpan<char> text,
        NumberStyles style,
        IFormatProvider? culture,
        out double value
    ) => TryParse(text.ToString(), style, culture, out value);

    public static bool TryParse(string? text, NumberStyles style, IFormatProvider? culture, out double value)
    {
        var read = Read(text, style, isSingle: false);
        value = read ?? 0;
        return read is not null;
    }

    internal static double Require(string text, NumberStyles style, bool isSingle) =>
        Read(text, style, isSingle)
        ?? throw (
            text is null ? new ArgumentNullException(nameof(text)) : new FormatException($"'{text}' is not a number.")
        );

    /// <summary>Returns null if the text is not a number.</summary>
    internal static double? Read(string? text, NumberStyles style, bool isSingle)
    {
        if (
            (style & ~NumberStyles.Float) == NumberStyles.AllowHexSpecifier
            && style.HasFlag(NumberStyles.AllowExponent)
        )
            return text is null ? null : ReadHexadecimal(text, style, isSingle);
        // Mono knows the syntax, but would refuse a number that overflows.
        var shape = text is null ? null : string.Concat(text.Select(one => char.IsAsciiDigit(one) ? '0' : one));
        var isNumber = double.TryParse(shape, style, CultureInfo.InvariantCulture, out var zero) && zero == 0;
        if (!isNumber)
            return text is null ? null : ReadName(text.Trim().ToUpperInvariant());
        var parts = text!.Trim(Blanks).Split('e', 'E');
        var digits = new StringBuilder();
        int? point = null;
        foreach (var one in parts[0])
        {
            if (char.IsAsciiDigit(one))
                digits.Append(one);
            else if (one == '.')
                point = digits.Length;
        }

        var exponent = parts is [_, var written] ? ReadExponent(written) : 0;
        var size = Digits.Of(digits.ToString(), (point ?? digits.Length) + exponent).ToFloat(isSingle);
        var isNegative = parts[0].IndexOfAny(['-', '(']) >= 0 || parts[^1].EndsWith('-');
        return isNegative ? -size : size;
    }

    /// <summary>As in <c>0x1.8p3</c>.</summary>
    private static double? ReadHexadecimal(string text, NumberStyles style, bool isSingle)
    {
        // Beyond this power of two, and four more for each digit, every float is 0 or infinite.
        const int PowerMax = 1_100;
        var start =
            Allowed(NumberStyles.AllowLeadingWhite, "[ \t-\r]*") + Allowed(NumberStyles.AllowLeadingSign, "[+-]?");
        var point = Allowed(NumberStyles.AllowDecimalPoint, @"(?:\.(?<fraction>[0-9a-fA-F]*))?");
        var end = Allowed(NumberStyles.AllowTrailingWhite, "[ \t-\r]*");
        var parts = Regex
            .Match(text, $@"^({start})0[xX](?<whole>[0-9a-fA-F]*){point}[pP]([+-]?[0-9]+){end}\0*\z")
            .Groups;
        var digits = parts["whole"].Value + parts["fraction"].Value;
        if (digits.Length == 0)
            return ReadName(text.Trim().ToUpperInvariant());
        var bound = PowerMax + (4 * digits.Length);
        var power = Math.Clamp(ReadExponent(parts[2].Value) - (4 * parts["fraction"].Length), -bound, bound);
        var whole = BigInteger.Parse("0" + digits, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        var size = Digits.Of(whole, power).ToFloat(isSingle);
        return parts[1].Value.EndsWith('-') ? -size : size;

        string Allowed(NumberStyles flag, string pattern) => style.HasFlag(flag) ? pattern : "";
    }

    private static int ReadExponent(string text)
    {
        var size = text.Where(char.IsAsciiDigit)
            .Aggregate(0, (sum, digit) => Math.Min((10 * sum) + digit - '0', ExponentMax));
        return text.StartsWith('-') ? -size : size;
    }

    private static double? ReadName(string name) =>
        name switch
        {
            "INFINITY" or "+INFINITY" => double.PositiveInfinity,
            "-INFINITY" => double.NegativeInfinity,
            "NAN" or "+NAN" or "-NAN" => double.NaN,
            _ => null,
        };
}

/// <summary>See <see cref="DoubleParsing"/>.</summary>
[Substitutes(typeof(float))]
public static class SingleParsing
{
    public static float Parse(string text, IFormatProvider? culture) => Parse(text, DoubleParsing.Default, culture);

    public static float Parse(ReadOnlySpan<char> text, IFormatProvider? culture) => Parse(text.ToString(), culture);

    public static float Parse(ReadOnlySpan<char> text, NumberStyles style, IFormatProvider? culture) =>
        Parse(text.ToString(), style, culture);

    public static float Parse(string text, NumberStyles style, IFormatProvider? culture) =>
        (float)DoubleParsing.Require(text, style, isSingle: true);

    public static bool TryParse(string? text, IFormatProvider? culture, out float value) =>
        TryParse(text, DoubleParsing.Default, culture, out value);

    public static bool TryParse(ReadOnlySpan<char> text, IFormatProvider? culture, out float value) =>
        TryParse(text.ToString(), culture, out value);

    public static bool TryParse(
        ReadOnlySpan<char> text,
        NumberStyles style,
        IFormatProvider? culture,
        out float value
    ) => TryParse(text.ToString(), style, culture, out value);

    public static bool TryParse(string? text, NumberStyles style, IFormatProvider? culture, out float value)
    {
        var read = DoubleParsing.Read(text, style, isSingle: true);
        value = (float)(read ?? 0);
        return read is not null;
    }
}

[Substitutes(typeof(Convert))]
public static class FloatConversions
{
    public static double ToDouble(string? text, IFormatProvider? culture) =>
        text is null ? 0 : DoubleParsing.Parse(text, culture);

    public static float ToSingle(string? text, IFormatProvider? culture) =>
        text is null ? 0 : SingleParsing.Parse(text, culture);
}
