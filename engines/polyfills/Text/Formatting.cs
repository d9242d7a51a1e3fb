using System.Globalization;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text;

namespace Egregore.Polyfills;

/// <summary>All the ways in which a value of any type becomes text. A float may be behind each.</summary>
[Substitutes(
    typeof(object),
    typeof(IFormattable),
    typeof(string),
    typeof(Convert),
    typeof(FormattableString),
    typeof(Enum)
)]
public static class Formatting
{
    private static readonly Formatter Values = new();

    public static string? ToString(object? value) =>
        value switch
        {
            // An empty Nullable is boxed as null.
            null => "",
            string text => text,
            ITuple tuple => $"({Join(", ", Enumerable.Range(0, tuple.Length).Select(index => tuple[index]))})",
            Quaternion a => Format(null, "{{X:{0} Y:{1} Z:{2} W:{3}}}", a.X, a.Y, a.Z, a.W),
            IFormattable number when IsOfDotNet(value) => ToString(number, null, null),
            _ when value.GetType().Name == typeof(KeyValuePair<,>).Name =>
                $"[{PartOf(value, "Key")}, {PartOf(value, "Value")}]",
            _ => value.ToString(),
        };

    public static string ToString(IFormattable value, string? format, IFormatProvider? culture) =>
        value switch
        {
            double number => FloatText.ToString(number, format, culture),
            float number => FloatText.ToString(number, format, culture),
            Vector2 vector => Vector2Members.ToString(vector, format),
            Vector3 vector => Vector3Members.ToString(vector, format),
            Vector4 vector => Vector4Members.ToString(vector, format),
            FormattableString text => ToString(text, culture),
            Enum => value.ToString(format, null).Replace(CultureInfo.CurrentCulture.NumberFormat.NegativeSign, "-"),
            IConvertible number when IntegerText.TryFormat(number, format, out var text) => text,
            _ => value.ToString(format, Runtime.Culture(culture)),
        };

    public static string ToString(object? value, IFormatProvider? culture) => Of(value);

    public static string ToString(FormattableString text, IFormatProvider? culture) =>
        Format(culture, text.Format, text.GetArguments());

    public static string Invariant(FormattableString text) => ToString(text, null);

    public static string ToString(Enum value) => Of(value);

    public static string ToString(Enum value, IFormatProvider? culture) => Of(value);

    public static string Format(IFormatProvider? culture, string format, object? a) => Format(culture, format, [a]);

    public static string Format(IFormatProvider? culture, string format, object? a, object? b) =>
        Format(culture, format, [a, b]);

    public static string Format(IFormatProvider? culture, string format, object? a, object? b, object? c) =>
        Format(culture, format, [a, b, c]);

    public static string Format(IFormatProvider? culture, string format, object?[] values) =>
        string.Format(Values, format, values);

    public static string Format(IFormatProvider? culture, string format, params ReadOnlySpan<object?> values) =>
        string.Format(Values, format, values.ToArray());

    public static string Create(IFormatProvider? culture, ref InterpolatedString text) => text.ToStringAndClear();

    public static string Concat(ReadOnlySpan<char> a, ReadOnlySpan<char> b) => Concat(a, b, default, default);

    public static string Concat(ReadOnlySpan<char> a, ReadOnlySpan<char> b, ReadOnlySpan<char> c) =>
        Concat(a, b, c, default);

    public static string Concat(
        ReadOnlySpan<char> a,
        ReadOnlySpan<char> b,
        ReadOnlySpan<char> c,
        ReadOnlySpan<char> d
    ) => new StringBuilder().Append(a).Append(b).Append(c).Append(d).ToString();

    public static string Remove(string text, int start) => text[..start];

    public static string Concat(object? a) => Of(a);

    public static string Concat(object? a, object? b) => Of(a) + Of(b);

    public static string Concat(object? a, object? b, object? c) => Of(a) + Of(b) + Of(c);

    public static string Concat(object?[] values) => Join("", values);

    public static string Concat(ReadOnlySpan<object?> values) => Join("", values);

    public static string Concat<T>(IEnumerable<T> values) => Join("", values);

    public static string Join<T>(string? separator, IEnumerable<T> values) =>
        string.Join(separator, values.Select(value => Of(value)));

    public static string Join<T>(char separator, IEnumerable<T> values) => Join(separator.ToString(), values);

    public static string Join(string? separator, object?[] values) => Join<object?>(separator, values);

    public static string Join(char separator, object?[] values) => Join<object?>(separator, values);

    public static string Join(string? separator, ReadOnlySpan<object?> values) => Join(separator, values.ToArray());

    public static string Join(char separator, ReadOnlySpan<object?> values) => Join(separator, values.ToArray());

    internal static string Of(object? value, string? format = null) =>
        value is IFormattable formattable ? ToString(formattable, format, null) : ToString(value) ?? "";

    private static string PartOf(object pair, string name) => Of(pair.GetType().GetProperty(name).GetValue(pair));

    private static bool IsOfDotNet(object value) =>
        value.GetType().Namespace?.StartsWith("System", StringComparison.Ordinal) == true;

    private sealed class Formatter : IFormatProvider, ICustomFormatter
    {
        public object? GetFormat(Type type) =>
            type == typeof(ICustomFormatter) ? this : CultureInfo.InvariantCulture.GetFormat(type);

        string ICustomFormatter.Format(string? format, object? value, IFormatProvider? provider) => Of(value, format);
    }
}

[Substitutes(typeof(StringBuilder))]
public static class StringBuilders
{
    public static StringBuilder Append(StringBuilder text, object? value) => text.Append(Formatting.Of(value));

    public static StringBuilder Append(StringBuilder text, double value) => Append(text, (object)value);

    public static StringBuilder Append(StringBuilder text, float value) => Append(text, (object)value);

    public static StringBuilder Append(StringBuilder text, decimal value) => Append(text, (object)value);

    public static StringBuilder Append(StringBuilder text, long value) => Append(text, (object)value);

    public static StringBuilder Append(StringBuilder text, int value) => Append(text, (object)value);

    public static StringBuilder Append(StringBuilder text, short value) => Append(text, (object)value);

    public static StringBuilder Append(StringBuilder text, sbyte value) => Append(text, (object)value);

    public static StringBuilder Append(StringBuilder text, ref InterpolatedString appended) => text;

    public static StringBuilder Append(StringBuilder text, IFormatProvider? culture, ref InterpolatedString appended) =>
        text;

    public static StringBuilder AppendLine(StringBuilder text, ref InterpolatedString appended) => text.AppendLine();

    public static StringBuilder AppendJoin<T>(StringBuilder text, string? separator, IEnumerable<T> values) =>
        text.Append(Formatting.Join(separator, values));

    public static StringBuilder AppendJoin<T>(StringBuilder text, char separator, IEnumerable<T> values) =>
        text.Append(Formatting.Join(separator, values));
}
