using System.Buffers.Binary;
using System.Globalization;
using Egregore.Protocol;

namespace Egregore.World.Journal;

/// <summary>
/// A row, record, struct or union that was read with its layout alone, since the game may no longer have its type. It
/// can be written in any layout that <see cref="LayoutComparison"/> accepts.
/// </summary>
/// <param name="type">Its layout.</param>
/// <param name="values">
/// One for each member: null, a number as in <see cref="FieldShape"/>, a string, another record, or an array of these.
/// </param>
internal sealed class StoredRecord(TypeLayout type, object?[] values)
{
    private const int ShownItemsMax = 8;
    private const int ShownCharsMax = 40;

    private static readonly StoredRecord Empty = new(new TypeLayout("table", "", "", []), []);

    /// <summary>Whether the bytes had fields that the layout lacks, at any depth.</summary>
    public bool IsIncomplete { get; private init; }

    /// <summary>Reads bytes that a checksum or the verifier has accepted.</summary>
    public static StoredRecord Read(TypeLayout type, ReadOnlySpan<byte> row) => ReadTable(type, row, Follow(row, 0));

    /// <summary>The value that becomes a member of another version of the type; null if there is none.</summary>
    public object? ValueFor(TypeLayout target, MemberLayout member)
    {
        for (var i = 0; i < values.Length; i++)
        {
            var was = type.Members[i];
            if (values[i] is { } value && (type.IsUnion ? target.CaseFor(type, was) : was)?.Number == member.Number)
                return value;
        }
        return member.Initial.Length > 0 && type.At(member.Number) is null ? InitialOf(target, member) : null;
    }

    /// <summary>Formats the value that old records get for a new field.</summary>
    public static string DescribeNew(TypeLayout owner, MemberLayout field)
    {
        var value = field.Initial.Length > 0 ? InitialOf(owner, field) : DefaultOf(owner, field);
        if (value == Empty && owner.TypeOf(field) is { } record)
            value = Read(record, Empty.Write(record));
        return value is "" ? "\"\"" : new StoredRecord(owner, []).Describe(field, value);
    }

    /// <summary>Passes some of the fields as a method's arguments. Those without a source get their default.</summary>
    public StoredRecord ToArguments(TypeLayout parameters, List<MemberLayout?> sources) =>
        new(parameters, [.. sources.Select(field => field is null ? null : ValueFor(type, field))]);

    public byte[] Write(TypeLayout target)
    {
        var buffer = new byte[FlatSize.Root + SizeMax(target)];
        var writer = new FlatWriter(buffer);
        WriteTable(ref writer, 0, target);
        return buffer[..writer.Length];
    }

    /// <summary>Formats it for display, as in <c>{ Id = 1, Name = Ada }</c>.</summary>
    public override string ToString()
    {
        var fields = type.Members.Zip(values).Where(pair => !pair.First.IsGone);
        var texts = fields.Select(pair => Describe(pair.First, pair.Second));
        var named = fields
            .Where(pair => !type.IsUnion || pair.Second is not null)
            .Select(pair => (Name: SchemaWording.Pascal(pair.First.Name), Text: Describe(pair.First, pair.Second)));
        return (SchemaWording.Type(type.Name), values) switch
        {
            (nameof(PeerId), [Int128 high, Int128 low]) => new PeerId((ulong)high, (ulong)low).ToString(),
            (nameof(Position), [Int128 x, Int128 y, Int128 z]) => Position.FromRaw((int)x, (int)y, (int)z).ToString(),
            _ when type.IsStruct => $"({string.Join(", ", texts)})",
            _ when type.Note == "entry" => string.Join(": ", texts),
            _ when type.IsUnion => string.Concat(named.Select(one => $"{one.Name} {one.Text}")),
            _ => $"{{ {string.Join(", ", named.Select(one => $"{one.Name} = {one.Text}"))} }}",
        };
    }

    private string Describe(MemberLayout field, object? value) =>
        value switch
        {
            null => "null",
            string { Length: > ShownCharsMax } text => text[..ShownCharsMax] + "…",
            object?[] items => "["
                + string.Join(", ", items.Take(ShownItemsMax).Select(item => Describe(type.ElementOf(field), item)))
                + (items.Length > ShownItemsMax ? ", …]" : "]"),
            Int128 number when type.TypeOf(field)?.At(number) is { } member => member.Name,
            Int128 number when field.Type == "bool" => number == 0 ? "false" : "true",
            _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
        };

    private static StoredRecord ReadTable(TypeLayout type, ReadOnlySpan<byte> row, int position)
    {
        var table = new FlatTableReader(row, position);
        var values = new object?[type.Members.Count];
        for (var i = 0; i < values.Length; i++)
        {
            var (field, id) = (type.Members[i], (int)type.Members[i].Number);
            var at = position + table.Offset(id);
            values[i] =
                field.IsGone ? null
                : !table.Has(id) ? DefaultOf(type, field)
                : type.TypeOf(field) is { Kind: "union" } union ? ReadTagged(union, table.Get<byte>(id - 1), row, at)
                : ReadValue(type, field, row, at);
        }
        var vtable = row[(position - BinaryPrimitives.ReadInt32LittleEndian(row[position..]))..];
        var slots = vtable[4..BinaryPrimitives.ReadUInt16LittleEndian(vtable)];
        var hasNewerField = slots[Math.Min(2 * type.Slots, slots.Length)..].ContainsAnyExcept((byte)0);
        return new(type, values) { IsIncomplete = hasNewerField || Lacks(values) };

        static bool Lacks(object? value) =>
            value is StoredRecord { IsIncomplete: true } || (value is object?[] items && items.Any(Lacks));
    }

    /// <summary>Reads a FlatBuffers union, which only the tables of earlier releases can have.</summary>
    private static StoredRecord ReadTagged(TypeLayout union, int tag, ReadOnlySpan<byte> row, int at)
    {
        var value = ReadValue(union, union.At(tag)!, row, at);
        return new(union, [.. union.Members.Select(member => member.Number == tag ? value : null)]);
    }

    private static object ReadValue(TypeLayout owner, MemberLayout field, ReadOnlySpan<byte> row, int at)
    {
        if (FieldShape.Of(field.Type, owner) is { } shape)
            return shape.Read(row[at..]);
        var (start, declared) = (Follow(row, at), owner.TypeOf(field));
        if (!field.IsVector && declared is not null)
            return ReadTable(declared, row, start);
        var count = BinaryPrimitives.ReadInt32LittleEndian(row[start..]);
        if (!field.IsVector)
            return System.Text.Encoding.UTF8.GetString(row.Slice(start + 4, count));
        var (item, items) = (field.Item, new object?[count]);
        var size = FieldShape.Of(item.Type, owner)?.Size ?? 4;
        for (var i = 0; i < count; i++)
        {
            var value = ReadValue(owner, item, row, start + 4 + (i * size));
            items[i] = declared is { IsWrapper: true } ? ((StoredRecord)value).Content : value;
        }
        return items;
    }

    private object? Content => values[0];

    /// <summary>The value of a field that is absent, since default values are not stored.</summary>
    private static object? DefaultOf(TypeLayout owner, MemberLayout field) =>
        owner.IsNullable(field) ? null
        : field.IsVector ? Array.Empty<object?>()
        : field.Type == "string" ? Unquote(field.Default)
        : FieldShape.Of(field.Type, owner) is not { } shape ? Empty
        : shape.IsStruct ? shape.Read(new byte[shape.Size])
        : shape.Parse(owner.DefaultOf(field));

    private static object InitialOf(TypeLayout owner, MemberLayout field) =>
        FieldShape.Of(field.Type, owner)?.Parse(field.Initial) ?? Unquote(field.Initial);

    /// <summary>Reads the default of a string, which is in quotes and has only <c>\uXXXX</c> for escapes.</summary>
    private static string Unquote(string literal)
    {
        var parts = literal.Trim('"').Split("\\u");
        var escaped = parts
            .Skip(1)
            .Select(part =>
                (char)int.Parse(part[..4], NumberStyles.HexNumber, CultureInfo.InvariantCulture) + part[4..]
            );
        return parts[0] + string.Concat(escaped);
    }

    private static int Follow(ReadOnlySpan<byte> row, int at) => at + BinaryPrimitives.ReadInt32LittleEndian(row[at..]);

    private IEnumerable<(MemberLayout Field, FieldShape? Shape, object Value)> FieldsFor(TypeLayout target)
    {
        foreach (var field in target.Live)
        {
            if ((ValueFor(target, field) ?? (field.IsRequired ? DefaultOf(target, field) : null)) is { } value)
                yield return (field, FieldShape.Of(field.Type, target), value);
        }
    }

    private static object Wrap(TypeLayout? element, object? item) =>
        element is { IsWrapper: true } ? new StoredRecord(element, [item]) : item!;

    private int SizeMax(TypeLayout target) =>
        FlatSize.Table(target.Slots, FieldsFor(target).Sum(one => SizeMax(target, one.Field, one.Value)));

    private static int SizeMax(TypeLayout owner, MemberLayout field, object value) =>
        FieldShape.Of(field.Type, owner)?.Size
        ?? value switch
        {
            string text => 4 + FlatSize.Text(text),
            object?[] items => FlatSize.Vector(1, 4)
                + items.Sum(item => SizeMax(owner, field.Item, Wrap(owner.TypeOf(field), item))),
            _ => 4 + ((StoredRecord)value).SizeMax(owner.TypeOf(field)!),
        };

    private void WriteTable(ref FlatWriter writer, int at, TypeLayout target)
    {
        var (fields, slots) = (FieldsFor(target).OrderBy(one => -(one.Shape?.Alignment ?? 4)).ToArray(), target.Slots);
        var table = writer.BeginTable(slots, alignedTo8: fields is [{ Shape.Alignment: 8 }, ..]);
        var references = new List<(int At, MemberLayout Field, object Value)>();
        foreach (var (field, shape, value) in fields)
        {
            if (shape is null)
                references.Add((writer.AddOffset(table, slots, (int)field.Number), field, value));
            else
                shape.Write(value, writer.Slot(table, slots, (int)field.Number, shape.Size));
        }
        writer.EndTable(table, slots);
        writer.Patch(at, table);
        foreach (var (offset, field, value) in references)
            WriteReferenced(ref writer, offset, target, field, value);
    }

    private static void WriteReferenced(
        ref FlatWriter writer,
        int at,
        TypeLayout owner,
        MemberLayout field,
        object value
    )
    {
        switch (value)
        {
            case string text:
                writer.String(at, text);
                break;
            case StoredRecord record:
                record.WriteTable(ref writer, at, owner.TypeOf(field)!);
                break;
            case object[] items when FieldShape.Of(field.Item.Type, owner) is { } shape:
                var bytes = writer.Vector(at, items.Length, shape.Size, shape.Alignment);
                for (var i = 0; i < items.Length; i++)
                    shape.Write(items[i], bytes[(i * shape.Size)..]);
                break;
            case object?[] items:
                var (first, element) = (writer.OffsetVector(at, items.Length), owner.TypeOf(field));
                for (var i = 0; i < items.Length; i++)
                    WriteReferenced(ref writer, first + (4 * i), owner, field.Item, Wrap(element, items[i]));
                break;
        }
    }
}
