using System.Globalization;

namespace Egregore.Language;

/// <summary>Converts between Yarn's three types and the types of a host's methods.</summary>
internal static class YarnValues
{
    /// <summary>Integers up to this magnitude are exact.</summary>
    public const double NumberMax = 1e15;

    /// <summary>The Yarn type that stands for a .NET type; null if there is none.</summary>
    public static Type? TypeFor(Type type) =>
        type == typeof(bool) ? type
        : type == typeof(string) || type.IsEnum ? typeof(string)
        : type == typeof(int) || type == typeof(long) || type == typeof(double) ? typeof(double)
        : null;

    public static string NameOf(Type type) =>
        type == typeof(bool) ? "bool"
        : type == typeof(string) ? "string"
        : type == typeof(double) ? "number"
        : type.IsEnum ? $"{type.Name} ({string.Join(", ", Enum.GetNames(type))})"
        : "whole number";

    public static string Format(object value) =>
        value switch
        {
            bool flag => flag ? "true" : "false",
            // Adding zero removes the sign of a negative zero.
            double number => (number + 0.0).ToString("0.##########", CultureInfo.InvariantCulture),
            _ => (string)value,
        };

    /// <summary>A host's value as a Yarn value.</summary>
    public static object From(object? value) =>
        value switch
        {
            int number => (double)number,
            long number => (double)number,
            bool or double or string => value,
            _ => $"{value}",
        };

    /// <summary>A Yarn value as a host's type; null if it does not fit. Strings are parsed.</summary>
    public static object? To(Type type, object value)
    {
        if (type == typeof(object) || type == value.GetType())
            return value;
        var text = Format(value);
        if (type == typeof(string))
            return text;
        if (type == typeof(bool))
            return bool.TryParse(text, out var flag) ? flag : null;
        if (type.IsEnum)
        {
            var name = Array.Find(Enum.GetNames(type), one => one.Equals(text, StringComparison.OrdinalIgnoreCase));
            return name is null ? null : Enum.Parse(type, name);
        }
        var culture = CultureInfo.InvariantCulture;
        if (type == typeof(int))
            return int.TryParse(text, culture, out var small) ? small : null;
        if (type == typeof(long))
            return long.TryParse(text, culture, out var large) ? large : null;
        var isNumber = double.TryParse(text, NumberStyles.Float, culture, out var number);
        return isNumber && Math.Abs(number) <= NumberMax ? number : null;
    }
}
