using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Egregore.Polyfills;

/// <summary>Mono lacks the formats <c>B</c>, for binary, and <c>R</c>.</summary>
[Substitutes(
    typeof(sbyte),
    typeof(byte),
    typeof(short),
    typeof(ushort),
    typeof(int),
    typeof(uint),
    typeof(long),
    typeof(ulong),
    typeof(decimal)
)]
public static class IntegerText
{
    public static string ToString(sbyte value, string? format, IFormatProvider? culture) =>
        Formatting.Of(value, format);

    public static string ToString(byte value, string? format, IFormatProvider? culture) => Formatting.Of(value, format);

    public static string ToString(short value, string? format, IFormatProvider? culture) =>
        Formatting.Of(value, format);

    public static string ToString(ushort value, string? format, IFormatProvider? culture) =>
        Formatting.Of(value, format);

    public static string ToString(int value, string? format, IFormatProvider? culture) => Formatting.Of(value, format);

    public static string ToString(uint value, string? format, IFormatProvider? culture) => Formatting.Of(value, format);

    public static string ToString(long value, string? format, IFormatProvider? culture) => Formatting.Of(value, format);

    public static string ToString(ulong value, string? format, IFormatProvider? culture) =>
        Formatting.Of(value, format);

    public static string ToString(decimal value, string? format, IFormatProvider? culture) =>
        Formatting.Of(value, format);

    /// <summary>Returns false for another format, or another type.</summary>
    internal static bool TryFormat(IConvertible value, string? format, [NotNullWhen(true)] out string? text)
    {
        var type = value.GetTypeCode();
        var isInteger = type is >= TypeCode.SByte and <= TypeCode.UInt64;
        text = format switch
        {
            "R" or "r" when isInteger || type == TypeCode.Decimal => value.ToString(CultureInfo.InvariantCulture),
            ['B' or 'b', .. var digits] when isInteger && digits.All(char.IsAsciiDigit) => Binary(value)
                .PadLeft(int.Parse("0" + digits, CultureInfo.InvariantCulture), '0'),
            _ => null,
        };
        return text is not null;
    }

    /// <summary>A negative number has as many digits as its type has bits.</summary>
    private static string Binary(IConvertible value)
    {
        var digits = Convert.ToString(value is ulong large ? (long)large : value.ToInt64(null), 2);
        return digits[Math.Max(digits.Length - (8 * Marshal.SizeOf(value.GetType())), 0)..];
    }
}

/// <summary>Mono checks the type before it looks for null.</summary>
[Substitutes(typeof(Enum))]
public static class Enums
{
    public static bool TryParse<T>(string? text, out T value)
        where T : struct => TryParse(text, ignoreCase: false, out value);

    public static bool TryParse<T>(string? text, bool ignoreCase, out T value)
        where T : struct
    {
        value = default;
        return text is not null && Enum.TryParse(text, ignoreCase, out value);
    }
}
