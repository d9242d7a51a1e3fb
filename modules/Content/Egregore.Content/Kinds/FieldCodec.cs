using System.Collections;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;

namespace Egregore.Content;

#pragma warning disable EGGAME108 // It reflects only on the game's records, which are the same on every host.

/// <summary>Converts between a C# value and a <see cref="FieldValue"/>, and describes its field.</summary>
/// <param name="Form">The description.</param>
/// <param name="Write">Expects a value of the field's type.</param>
/// <param name="Read">Expects a value that <see cref="FieldRules"/> accepts for the form.</param>
internal sealed record FieldCodec(FieldForm Form, Func<object?, FieldValue> Write, Func<FieldValue, object?> Read)
{
    /// <summary>Gives the fields and choices of an untrusted value their current names.</summary>
    public Func<FieldValue, FieldValue> Rename { get; init; } = value => value;

    /// <summary>The names that its field has had.</summary>
    public string[] EarlierNames { get; init; } = [];
}

/// <summary>Builds the <see cref="FieldCodec"/> of a type by reflection.</summary>
[RequiresUnreferencedCode("The record and the types of its fields are read by reflection.")]
[RequiresDynamicCode("The record and the types of its fields are read by reflection.")]
internal static class FieldCodecs
{
    private const int DepthMax = 6;
    private const int ListLengthMax = 32;
    private const int SideMax = 100;

    /// <exception cref="ArgumentException">A field has a type or bounds that assets cannot have.</exception>
    public static FieldCodec Of(Type type, string path, params object[] attributes)
    {
        if (path.Count(letter => letter == '.') > DepthMax)
            throw new ArgumentException($"{path} nests more than {DepthMax} records and lists; flatten it.");
        if (Nullable.GetUnderlyingType(type) is { } inner)
            return Optional(Of(inner, path, attributes));
        var tiles = attributes.OfType<TilesAttribute>().FirstOrDefault();
        var codec =
            RangeOf(type) is var (min, max) ? Number(type, min, max)
            : type == typeof(bool) ? Flag()
            : type == typeof(string)
                ? Text(tiles is null ? Bounded(ValueKind.Text, 1, ContentTexts.NameLengthMax) : Grid(tiles, path))
            : type == typeof(ReadOnlyMemory<byte>) ? Bytes()
            : type.IsEnum ? Choice(type)
            : type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ImmutableArray<>) ? List(type, path)
            : Record(type, path);
        if (attributes.OfType<BetweenAttribute>().FirstOrDefault() is not { } bounds)
            return codec;
        var range = RangeOf(type) ?? (0, int.MaxValue);
        if (!(range.Min <= bounds.Min && bounds.Min <= bounds.Max && bounds.Max <= range.Max))
            throw new ArgumentException($"[Between] on {path} must have its lower bound first, and fit the type.");
        return codec with { Form = codec.Form with { Min = bounds.Min, Max = bounds.Max } };
    }

    /// <summary>Public for reflection.</summary>
    public static FieldCodec ListOf<T>(FieldCodec element) =>
        new(
            Bounded(ValueKind.List, 0, ListLengthMax) with
            {
                Fields = [element.Form],
            },
            value =>
                Group(
                    ValueKind.List,
                    value is ImmutableArray<T> { IsDefault: false } all ? all.Select(one => element.Write(one)) : []
                ),
            value => value.Items.Select(item => (T)element.Read(item)!).ToImmutableArray()
        )
        {
            Rename = value => value with { Items = [.. value.Items.Select(element.Rename)] },
        };

    private static (double Min, double Max)? RangeOf(Type type) =>
        type == typeof(byte) ? (0, byte.MaxValue)
        : type == typeof(short) ? (short.MinValue, short.MaxValue)
        : type == typeof(ushort) ? (0, ushort.MaxValue)
        : type == typeof(int) ? (int.MinValue, int.MaxValue)
        : type == typeof(float) ? (float.MinValue, float.MaxValue)
        : type == typeof(double) ? (double.MinValue, double.MaxValue)
        : null;

    private static FieldForm Bounded(ValueKind kind, double min, double max) =>
        new()
        {
            Kind = kind,
            Min = min,
            Max = max,
            IsWhole = kind is ValueKind.Number or ValueKind.Flag && max <= int.MaxValue,
        };

    private static FieldValue Group(ValueKind kind, IEnumerable<FieldValue> items) =>
        new() { Kind = kind, Items = [.. items] };

    // It converts through the text, so that 0.1f becomes 0.1 and stays within bounds that are written alike.
    private static FieldCodec Number(Type type, double min, double max)
    {
        var culture = CultureInfo.InvariantCulture;
        return new(
            Bounded(ValueKind.Number, min, max),
            value =>
                new() { Kind = ValueKind.Number, Number = double.Parse(Convert.ToString(value, culture)!, culture) },
            value => Convert.ChangeType(value.Number, type, culture)
        );
    }

    private static FieldCodec Flag() =>
        new(
            Bounded(ValueKind.Flag, 0, 1),
            value => new() { Kind = ValueKind.Flag, Number = value is true ? 1 : 0 },
            value => value.Number != 0
        );

    private static FieldCodec Bytes() =>
        new(
            Bounded(ValueKind.Bytes, 0, AssetLimits.SizeBytesMax),
            value => new() { Kind = ValueKind.Bytes, Data = (ReadOnlyMemory<byte>)value! },
            value => value.Data
        );

    private static FieldCodec Text(FieldForm form, Func<FieldValue, object?>? read = null) =>
        new(
            form,
            value => new() { Kind = form.Kind, Text = $"{value}".Replace("\r", "", StringComparison.Ordinal) },
            read ?? (value => value.Text)
        );

    private static FieldCodec Choice(Type type)
    {
        var names = Enum.GetNames(type);
        var codec = Text(new() { Kind = ValueKind.Choice, Options = [.. names] }, value =>
            Enum.Parse(type, value.Text)
        );
        return codec with
        {
            Rename = value => names.Contains(value.Text) ? value : value with { Text = Successor(value.Text) },
        };

        string Successor(string name) =>
            Array.Find(names, one => EarlierNames(type.GetField(one)!.GetCustomAttributes(false)).Contains(name))
            ?? name;
    }

    private static IEnumerable<string> EarlierNames(object[] attributes) =>
        attributes.OfType<RenamedFromAttribute>().SelectMany(attribute => attribute.Names);

    private static FieldCodec Optional(FieldCodec inner) =>
        new(
            inner.Form with
            {
                IsOptional = true,
            },
            value => value is null ? new() : inner.Write(value),
            value => value.Kind == ValueKind.None ? null : inner.Read(value)
        )
        {
            Rename = inner.Rename,
        };

    private static FieldForm Grid(TilesAttribute tiles, string path)
    {
        var hasLabels = tiles.Palette.All(tile => tile is [>= ' ' and <= '~', ' ', ..] && tile[2..].Contains(' '));
        if (!hasLabels || tiles is not { Width: >= 1 and <= SideMax, Height: >= 1 and <= SideMax, Palette.Count: > 0 })
            throw new ArgumentException($"[Tiles] on {path} needs sides of 1 to {SideMax}, and labelled colours.");
        return new()
        {
            Kind = ValueKind.Grid,
            Width = (byte)tiles.Width,
            Height = (byte)tiles.Height,
            Options = [.. tiles.Palette],
            Editor = tiles is SpriteAttribute ? "sprite" : "",
        };
    }

    private static FieldCodec List(Type type, string path)
    {
        var create = typeof(FieldCodecs).GetMethod(nameof(ListOf))!.MakeGenericMethod(type.GenericTypeArguments);
        return (FieldCodec)create.Invoke(null, [Of(type.GenericTypeArguments[0], path + ".0")])!;
    }

    private static FieldCodec Record(Type type, string path)
    {
        var properties = type.GetProperties(BindingFlags.Instance | BindingFlags.Public)
            .Where(one => one.CanWrite)
            .ToList();
        var constructor = type.GetConstructors().MaxBy(one => one.GetParameters().Length);
        var parameters = constructor?.GetParameters() ?? [];
        var order = Array.ConvertAll(parameters, parameter => properties.FindIndex(one => one.Name == parameter.Name));
        if (constructor is null || properties is [] || order.Contains(-1) || type.IsAssignableTo(typeof(IEnumerable)))
        {
            throw new ArgumentException(
                $"{path} is a {type.Name}, which an asset cannot hold. Use int, float, bool, string, an enum, "
                    + "ReadOnlyMemory<byte>, a record, or an ImmutableArray of these."
            );
        }

        var fields = properties.ConvertAll(one => Field(one, Array.Find(parameters, p => p.Name == one.Name), path));
        return new(new() { Kind = ValueKind.Record, Fields = [.. fields.Select(field => field.Form)] }, Write, Read)
        {
            Rename = value => value with { Items = [.. value.Items.Select(RenameField)] },
        };

        FieldValue RenameField(FieldValue item) =>
            (fields.Find(one => one.Form.Name == item.Name) ?? fields.Find(one => one.EarlierNames.Contains(item.Name)))
                is { } field
                ? field.Rename(item) with
                {
                    Name = field.Form.Name,
                }
                : item;

        FieldValue Write(object? record) =>
            Group(
                ValueKind.Record,
                fields.Select((one, i) => one.Write(properties[i].GetValue(record)) with { Name = one.Form.Name })
            );

        object Read(FieldValue value)
        {
            var values = fields.ConvertAll(field => field.Read(value.Find(field.Form)!));
            var record = constructor.Invoke(Array.ConvertAll(order, i => values[i]));
            foreach (var i in Enumerable.Range(0, values.Count).Except(order))
                properties[i].SetValue(record, values[i]);
            return record;
        }
    }

    private static FieldCodec Field(PropertyInfo property, ParameterInfo? parameter, string path)
    {
        object[] attributes = [.. property.GetCustomAttributes(false), .. parameter?.GetCustomAttributes(false) ?? []];
        var codec = Of(property.PropertyType, $"{path}.{property.Name}", attributes);
        var hasDefault =
            parameter is { HasDefaultValue: true }
            && (parameter.DefaultValue is not null || codec.Form is { IsOptional: true } or { Kind: ValueKind.List });
        var initial = hasDefault ? codec.Write(parameter!.DefaultValue) : null;
        return codec with
        {
            Form = codec.Form with { Name = FieldPaths.CamelCase(property.Name), Initial = initial },
            EarlierNames = [.. EarlierNames(attributes).Select(FieldPaths.CamelCase)],
        };
    }
}
