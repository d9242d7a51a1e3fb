using System.Globalization;
using System.Text.RegularExpressions;

namespace Egregore.Generator.Schema;

/// <summary>
/// The default values of fields, checked against their types and written as C#. A scalar's default is also respelled in
/// the form that browser clients and journals read: decimal digits, <c>true</c>, <c>false</c>, <c>nan</c> or
/// <c>inf</c>.
/// </summary>
internal static class Defaults
{
    public static void Resolve(Field field, bool inStruct)
    {
        field.DefaultText = field.DefaultText?.Trim();
        if (field.DefaultText is not null && inStruct)
        {
            throw Invalid(field.DefaultPosition, "a struct field cannot have a default");
        }
        if (field.IsRequired && field.Type.Kind is TypeKind.Scalar or TypeKind.Enum)
        {
            throw Invalid(
                field.Attributes["required"].Position,
                "a scalar cannot be required: its default is used when it is absent"
            );
        }
        if (
            field.DefaultText == "null"
            && field.Type.Declaration is EnumDeclaration values
            && values.Values.Exists(v => v.Name == "null")
        )
        {
            throw Invalid(field.DefaultPosition, $"null is ambiguous: it is also a value of {values.Name}");
        }
        switch (field.Type.Kind)
        {
            case TypeKind.Scalar when field.DefaultText == "null":
            case TypeKind.Enum when field.DefaultText == "null":
                field.IsOptional = true;
                field.DefaultCSharp = "default(" + field.Type.CSharp + ")";
                break;
            case TypeKind.Scalar:
                var (text, csharp) = OfScalar(field.DefaultText ?? "0", field.Type.Scalar!, field.DefaultPosition);
                field.DefaultText = field.DefaultText is null ? null : text;
                field.DefaultCSharp = csharp;
                break;
            case TypeKind.Enum:
                field.DefaultCSharp = OfEnum(field, (EnumDeclaration)field.Type.Declaration!, inStruct);
                break;
            default:
                if (field.DefaultText is not null)
                {
                    throw new SchemaException(
                        SchemaErrorKind.Unsupported,
                        field.DefaultPosition,
                        $"not supported: a default for a field of type {field.Type.Text}"
                    );
                }
                break;
        }
    }

    /// <summary>A string literal of C# and JSON, without the characters that separate the parts of a layout.</summary>
    public static string OfString(string text)
    {
        var escaped = text.Select(c =>
            c is < ' ' or > '~' or '"' or '\\' or '|' or ';' or '@' ? $"\\u{(int)c:x4}" : $"{c}"
        );
        return $"\"{string.Concat(escaped)}\"";
    }

    public static decimal ParseInteger(string text, SchemaPosition position)
    {
        var negative = text.StartsWith("-", StringComparison.Ordinal);
        var digits = negative || text.StartsWith("+", StringComparison.Ordinal) ? text.Substring(1) : text;
        if (
            digits.StartsWith("0x", StringComparison.OrdinalIgnoreCase)
            && ulong.TryParse(
                digits.Substring(2),
                NumberStyles.AllowHexSpecifier,
                CultureInfo.InvariantCulture,
                out var hex
            )
        )
        {
            return negative ? -(decimal)hex : hex;
        }
        if (decimal.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var value))
        {
            return negative ? -value : value;
        }
        throw Invalid(position, $"'{text}' is not an integer");
    }

    public static void CheckRange(decimal value, Scalar scalar, SchemaPosition position)
    {
        var bits = scalar.Size * 8;
        decimal max = scalar.IsSigned ? ulong.MaxValue >> (65 - bits) : ulong.MaxValue >> (64 - bits);
        var min = scalar.IsSigned ? -max - 1 : 0;
        if (value < min || value > max)
        {
            throw Invalid(position, $"{value} does not fit in {scalar.Name}");
        }
    }

    private static (string Text, string CSharp) OfScalar(string text, Scalar scalar, SchemaPosition position)
    {
        if (scalar.IsReal)
        {
            return OfReal(text, scalar, position);
        }
        if (scalar.IsBool && text is "true" or "false")
        {
            return (text, text);
        }
        if (scalar.IsBool && !Regex.IsMatch(text, @"^\+?(0[xX])?0*[01]$"))
        {
            throw Invalid(position, $"'{text}' is not a bool");
        }
        var value = ParseInteger(text, position);
        CheckRange(value, scalar, position);
        var flag = value == 0 ? "false" : "true";
        return scalar.IsBool ? (flag, flag) : (value.ToString(CultureInfo.InvariantCulture), InCSharp(value, scalar));
    }

    private static (string Text, string CSharp) OfReal(string text, Scalar scalar, SchemaPosition position)
    {
        var sign = text.StartsWith("-", StringComparison.Ordinal) ? "-" : "";
        var digits = Regex.Replace(text, "^[-+]", "");
        double size;
        if (digits.Equals("nan", StringComparison.OrdinalIgnoreCase))
        {
            return ("nan", scalar.CSharp + ".NaN");
        }
        if (digits.ToLowerInvariant() is "inf" or "infinity")
        {
            size = double.PositiveInfinity;
        }
        else if (Regex.IsMatch(digits, @"^([0-9]+\.?[0-9]*|\.[0-9]+)([eE][-+]?[0-9]+)?$"))
        {
            // C# requires a digit after the point. The digits stay as written, so that a float is rounded only once.
            digits = Regex.Replace(digits[0] == '.' ? "0" + digits : digits, @"\.(?![0-9])", ".0");
            // On .NET Framework, which runs the compiler in Visual Studio, an overflow does not parse.
            size = double.TryParse(digits, NumberStyles.Float, CultureInfo.InvariantCulture, out var parsed)
                ? parsed
                : double.PositiveInfinity;
        }
        else
        {
            size = ParseHexReal(digits) ?? throw Invalid(position, $"'{text}' is not a number");
            digits = size.ToString("R", CultureInfo.InvariantCulture);
        }
        var isFloat = scalar.CSharp == "float";
        return double.IsInfinity(isFloat ? (float)size : size)
            ? (sign + "inf", scalar.CSharp + (sign.Length == 0 ? ".PositiveInfinity" : ".NegativeInfinity"))
            : (sign + digits, sign + digits + (isFloat ? "f" : "d"));
    }

    /// <summary>Parses a hexadecimal float, such as <c>0x1.8p1</c> for 3; null for other text.</summary>
    private static double? ParseHexReal(string text)
    {
        var match = Regex.Match(text.ToLowerInvariant(), @"^0x(?=\.?[0-9a-f])([0-9a-f]*)\.?([0-9a-f]*)p([-+]?[0-9]+)$");
        if (!match.Success)
        {
            return null;
        }
        var fraction = match.Groups[2].Value;
        var value = (match.Groups[1].Value + fraction).Aggregate(0d, (sum, digit) =>
            (sum * 16) + Convert.ToInt32(digit.ToString(), 16)
        );
        var exponent = double.Parse(match.Groups[3].Value, CultureInfo.InvariantCulture) - (4 * fraction.Length);
        // In two steps, because a power of two can be out of range where the product is not.
        return value == 0 ? 0 : value * Math.Pow(2, Math.Floor(exponent / 2)) * Math.Pow(2, Math.Ceiling(exponent / 2));
    }

    private static string OfEnum(Field field, EnumDeclaration declaration, bool inStruct)
    {
        decimal value = 0;
        if (field.DefaultText is { } text)
        {
            // Flags can be combined, as in "Read Write".
            var names = declaration.IsFlags && text.Length > 0 ? Regex.Split(text, " +") : [text];
            value =
                names.Length == 1
                    ? ValueOf(text, declaration, field.DefaultPosition)
                    : names.Select(name => ValueOf(name, declaration, field.DefaultPosition)).Distinct().Sum();
            field.DefaultText = names.Length == 1 ? text : value.ToString(CultureInfo.InvariantCulture);
            CheckRange(value, declaration.Underlying, field.DefaultPosition);
        }
        if (!inStruct && !declaration.IsFlags && declaration.Values.All(v => v.Value != value))
        {
            throw Invalid(
                field.Position,
                $"the default {value} of {field.Name} is not one of the values of enum {declaration.Name}"
            );
        }
        return $"(({declaration.CSharp}){InCSharp(value, declaration.Underlying)})";
    }

    private static decimal ValueOf(string text, EnumDeclaration declaration, SchemaPosition position) =>
        declaration.Values.Find(v => v.Name == text || $"{declaration.Name}.{v.Name}" == text)?.Value
        ?? (
            text.Length == 0 || char.IsLetter(text[0]) || text[0] == '_'
                ? throw Invalid(position, $"enum {declaration.Name} has no value '{text}'")
                : ParseInteger(text, position)
        );

    public static string InCSharp(decimal value, Scalar scalar)
    {
        var digits = value.ToString(CultureInfo.InvariantCulture);
        var literal = scalar.CSharp switch
        {
            "uint" => digits + "u",
            "ulong" => digits + "ul",
            "long" => value == long.MinValue ? "long.MinValue" : digits + "L",
            _ => digits,
        };
        return value < 0 ? "(" + literal + ")" : literal;
    }

    private static SchemaException Invalid(SchemaPosition position, string message) =>
        new(SchemaErrorKind.Invalid, position, message);
}
