using System.Collections;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;

namespace Egregore.Content;

#pragma warning disable EGGAME108 // It reflects only on the game's records, which are the same on every host.

/// <summary>
/// Converts between a C# value and a <see cref="FieldValue"/>, and describes its field for the studio.
/// </summary>
/// <param name="Form">The description.</param>
/// <param name="Write">Takes a value of the field's type.</param>
/// <param name="Read">Takes a value that <see cref="FieldRules"/> accepts for the form.</param>
internal sealed record FieldCodec(FieldForm Form, Func<object?, FieldValue> Write, Func<FieldValue, object?> Read)
{
    private const string Reflects = "The record and the types of its fields are read by reflection.";
    private const int DepthMax = 6;
    private const int ListLengthMax = 32;
    private const int SideMax = 100;

    private static readonly Dictionary<Type, (double Min, double Max)> Ranges = new()
    {
        [typeof(byte)] = (0, byte.MaxValue),
        [typeof(short)] = (short.MinValue, short.MaxValue),
        [typeof(ushort)] = (0, ushort.MaxValue),
        [typeof(int)] = (int.MinValue, int.MaxValue),
        [typeof(float)] = (float.MinValue, float.MaxValue),
        [typeof(double)] = (double.MinValue, double.MaxValue),
    };

    public static string CamelCase(string name) => name is "" ? "" : char.ToLowerInvariant(name[0]) + name[1..];

    /// <exception cref="ArgumentException">A field has a type or bounds that assets cannot have.</exception>
    [RequiresUnreferencedCode(Reflects)]
    [RequiresDynamicCode(Reflects)]
    public static FieldCodec Of(Type type, string path, params object[] attributes)
    {
        if (path.Count(letter => letter == '.') > DepthMax)
            throw new ArgumentException($"{path} nests more than {DepthMax} records and lists; flatten it.");
        if (Nullable.GetUnderlyingType(type) is { } inner)
            return Optional(Of(inner, path, attributes));
        var codec =
            type == typeof(string) && attributes.OfType<TilesAttribute>().FirstOrDefault() is { } tiles
                ? Grid(tiles, path)
            : Scalar(type) is { } scalar ? scalar
            : type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ImmutableArray<>) ? List(type, path)
            : Record(type, path);
        if (attributes.OfType<BetweenAttribute>().FirstOrDefault() is not { } bounds)
            return codec;
        var (min, max) = Ranges.GetValueOrDefault(type, (0, int.MaxValue));
        return min <= bounds.Min && bounds.Min <= bounds.Max && bounds.Max <= max
            ? codec with
            {
                Form = codec.Form with { Min = bounds.Min, Max = bounds.Max },
            }
            : throw new ArgumentException($"[Between] on {path} must have its lower bound first, and fit the type.");
    }

    private static FieldCodec? Scalar(Type type)
    {
        var culture = CultureInfo.InvariantCulture;
        if (Ranges.TryGetValue(type, out var range))
        {
            return new(
                new()
                {
                    Kind = ValueKind.Number,
                    Min = range.Min,
                    Max = range.Max,
                    IsWhole = range.Max <= int.MaxValue,
                },
                // By its text, so that 0.1f becomes 0.1 and stays within bounds that are written alike.
                value =>
                    new()
                    {
                        Kind = ValueKind.Number,
                        Number = double.Parse(Convert.ToString(value, culture)!, culture),
                    },
                value => Convert.ChangeType(value.Number, type, culture)
            );
        }
        if (type == typeof(bool))
        {
            return new(
                new()
                {
                    Kind = ValueKind.Flag,
                    Max = 1,
                    IsWhole = true,
                },
                value => new() { Kind = ValueKind.Flag, Number = value is true ? 1 : 0 },
                value => value.Number != 0
            );
        }
        if (type == typeof(ReadOnlyMemory<byte>))
        {
            return new(
                new() { Kind = ValueKind.Bytes, Max = ContentValidator.SizeBytesMax },
                value => new() { Kind = ValueKind.Bytes, Data = (ReadOnlyMemory<byte>)value! },
                value => value.Data
            );
        }
        if (type.IsEnum)
        {
            return Textual(new() { Kind = ValueKind.Choice, Options = [.. Enum.GetNames(type)] }) with
            {
                Read = value => Enum.Parse(type, value.Text),
            };
        }
        return type == typeof(string)
            ? Textual(
                new()
                {
                    Kind = ValueKind.Text,
                    Min = 1,
                    Max = ContentTexts.NameLengthMax,
                }
            )
            : null;
    }

    private static FieldCodec Textual(FieldForm form) =>
        new(
            form,
            value => new() { Kind = form.Kind, Text = $"{value}".Replace("\r", "", StringComparison.Ordinal) },
            value => value.Text
        );

    private static FieldCodec Optional(FieldCodec inner) =>
        new(
            inner.Form with
            {
                IsOptional = true,
            },
            value => value is null ? new() : inner.Write(value),
            value => value.Kind == ValueKind.None ? null : inner.Read(value)
        );

    private static FieldCodec Grid(TilesAttribute tiles, string path)
    {
        if (
            tiles is not { Width: >= 1 and <= SideMax, Height: >= 1 and <= SideMax, Palette.Count: > 0 }
            || tiles.Palette.Any(tile => tile is not [>= ' ' and <= '~', ' ', ..] || !tile[2..].Contains(' '))
        )
        {
            throw new ArgumentException(
                $"[Tiles] on {path} needs sides of 1 to {SideMax}, and tiles like \"# #556 Wall\"."
            );
        }
        return Textual(
            new()
            {
                Kind = ValueKind.Grid,
                Width = (byte)tiles.Width,
                Height = (byte)tiles.Height,
                Options = [.. tiles.Palette],
                Editor = tiles is SpriteAttribute ? "sprite" : "",
            }
        );
    }

    [RequiresUnreferencedCode(Reflects)]
    [RequiresDynamicCode(Reflects)]
    private static FieldCodec List(Type type, string path) =>
        (FieldCodec)
            typeof(FieldCodec)
                .GetMethod(nameof(ListOf))!
                .MakeGenericMethod(type.GenericTypeArguments)
                .Invoke(null, [Of(type.GenericTypeArguments[0], path + ".0")])!;

    public static FieldCodec ListOf<T>(FieldCodec element) =>
        new(
            new()
            {
                Kind = ValueKind.List,
                Max = ListLengthMax,
                Fields = [element.Form],
            },
            value =>
                new()
                {
                    Kind = ValueKind.List,
                    Items = value is ImmutableArray<T> { IsDefault: false }
                        ? [.. ((IEnumerable)value).Cast<object>().Select(element.Write)]
                        : [],
                },
            value => value.Items.Select(item => (T)element.Read(item)!).ToImmutableArray()
        );

    [RequiresUnreferencedCode(Reflects)]
    [RequiresDynamicCode(Reflects)]
    private static FieldCodec Record(Type type, string path)
    {
        var properties = Array.FindAll(type.GetProperties(BindingFlags.Instance | BindingFlags.Public), one =>
            one.CanWrite
        );
        var constructor = type.GetConstructors().MaxBy(one => one.GetParameters().Length);
        var parameters = constructor?.GetParameters() ?? [];
        var order = Array.ConvertAll(parameters, parameter =>
            Array.FindIndex(properties, one => one.Name == parameter.Name)
        );
        if (
            constructor is null
            || properties.Length == 0
            || order.Contains(-1)
            || type.IsAssignableTo(typeof(IEnumerable))
        )
        {
            throw new ArgumentException(
                $"{path} is a {type.Name}, which an asset cannot hold. Use int, float, bool, string, an enum, "
                    + "ReadOnlyMemory<byte>, a record, or an ImmutableArray of these."
            );
        }

        var fields = properties
            .Select((property, i) => Field(property, parameters.ElementAtOrDefault(Array.IndexOf(order, i)), path))
            .ToArray();
        return new(
            new() { Kind = ValueKind.Record, Fields = [.. fields.Select(field => field.Form)] },
            value =>
                new()
                {
                    Kind = ValueKind.Record,
                    Items =
                    [
                        .. fields.Select(
                            (field, i) => field.Write(properties[i].GetValue(value)) with { Name = field.Form.Name }
                        ),
                    ],
                },
            value =>
            {
                var values = Array.ConvertAll(fields, field => field.Read(value.Find(field.Form)!));
                var record = constructor.Invoke(Array.ConvertAll(order, i => values[i]));
                foreach (var i in Enumerable.Range(0, values.Length).Except(order))
                    properties[i].SetValue(record, values[i]);
                return record;
            }
        );
    }

    [RequiresUnreferencedCode(Reflects)]
    [RequiresDynamicCode(Reflects)]
    private static FieldCodec Field(PropertyInfo property, ParameterInfo? parameter, string path)
    {
        var codec = Of(
            property.PropertyType,
            $"{path}.{property.Name}",
            [.. property.GetCustomAttributes(false), .. parameter?.GetCustomAttributes(false) ?? []]
        );
        var hasDefault =
            parameter is { HasDefaultValue: true }
            && (parameter.DefaultValue is not null || codec.Form is { IsOptional: true } or { Kind: ValueKind.List });
        return codec with
        {
            Form = codec.Form with
            {
                Name = CamelCase(property.Name),
                Initial = hasDefault ? codec.Write(parameter!.DefaultValue) : null,
            },
        };
    }
}
