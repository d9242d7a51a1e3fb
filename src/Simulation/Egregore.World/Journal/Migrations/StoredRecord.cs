using System.Buffers.Binary;
using System.Globalization;
using Egregore.Wire;

namespace Egregore.World.Journal;

/// <summary>
/// Reads and writes the rows of a table using only its layout, so it also handles the rows of a record that the game no
/// longer has. A row is an array of values by field number: null, a string, a vector's items, or what
/// <see cref="FieldShape"/> reads.
/// </summary>
internal sealed class RowShape
{
    private readonly Field[] _fields;

    private RowShape(Field[] fields) => _fields = fields;

    /// <summary>One more than the highest field number.</summary>
    public int Slots => _fields.Select(one => one.Id + 1).DefaultIfEmpty().Max();

    /// <summary>Null for the tables of <c>.fbs</c> files.</summary>
    public static RowShape? Of(TypeLayout layout)
    {
        if (!SchemaWording.Of(layout.Name).IsCSharp)
        {
            return null;
        }
        var fields = new List<Field>();
        foreach (var member in layout.Members.Where(member => !member.IsGone))
        {
            var type = member.Type.Trim('[', ']');
            var shape = FieldShape.Of(type, layout);
            if (shape is null && type != "string")
            {
                return null;
            }
            var isVector = member.Type[0] == '[';
            // Default values are not stored.
            var absent =
                isVector || member.Default == "null" ? null
                : shape is null ? Unquote(member.Default)
                : !shape.IsStruct ? shape.Parse(LayoutComparison.ValueOfDefault(layout, member))
                : member.IsNeverNull ? shape.Read(new byte[shape.Size])
                : null;
            fields.Add(new Field((int)member.Number, member.Name, shape, isVector, absent));
        }
        return new RowShape([.. fields]);
    }

    /// <summary>Reads bytes that the journal's checksums have verified.</summary>
    public object?[] Read(ReadOnlySpan<byte> row)
    {
        var values = new object?[Slots];
        var table = Follow(row, 0);
        var vtable = row[(table - BinaryPrimitives.ReadInt32LittleEndian(row[table..]))..];
        foreach (var field in _fields)
        {
            var slot = 4 + (2 * field.Id);
            var offset =
                slot < BinaryPrimitives.ReadUInt16LittleEndian(vtable)
                    ? BinaryPrimitives.ReadUInt16LittleEndian(vtable[slot..])
                    : 0;
            values[field.Id] =
                offset == 0 ? field.Absent
                : field.IsVector ? ReadVector(field.Shape, row, Follow(row, table + offset))
                : ReadItem(field.Shape, row, table + offset);
        }
        return values;
    }

    /// <param name="values">The row.</param>
    /// <param name="readBytes">The size of the row from which the values were read.</param>
    public byte[] Write(object?[] values, int readBytes)
    {
        Field[] present = [.. _fields.Where(one => values[one.Id] is not null).OrderByDescending(one => one.Alignment)];
        var slots = values.Length;
        // A byte can become a long.
        var fieldBytes = present.Sum(one =>
            16 + (one.Shape?.Size ?? 0) + (3 * (values[one.Id] as string ?? "").Length)
        );
        var buffer = new byte[64 + (8 * readBytes) + (2 * slots) + fieldBytes];
        var writer = new FlatWriter(buffer);
        var table = writer.BeginTable(slots, alignedTo8: present is [{ Alignment: 8 }, ..]);
        var offsets = new List<(Field Field, int At)>();
        foreach (var field in present)
        {
            if (field is { IsVector: false, Shape: { } shape })
            {
                shape.Write(values[field.Id]!, writer.Slot(table, slots, field.Id, shape.Size));
            }
            else
            {
                offsets.Add((field, writer.AddOffset(table, slots, field.Id)));
            }
        }
        writer.EndTable(table, slots);
        writer.Patch(0, table);
        foreach (var (field, at) in offsets)
        {
            WriteReferenced(ref writer, at, field.Shape, values[field.Id]!);
        }
        return buffer[..writer.Length];
    }

    /// <summary>Formats a row for display, as in <c>{ Id = 1, Name = Ada }</c>.</summary>
    public string Describe(object?[] values)
    {
        var fields = _fields.Select(field => $"{SchemaWording.Pascal(field.Name)} = {Text(field, values[field.Id])}");
        return $"{{ {string.Join(", ", fields)} }}";

        static string Text(Field field, object? value)
        {
            if (!field.IsVector || value is not object[] items)
            {
                return value is null ? "null" : Item(field.Shape, value);
            }
            var first = items.Take(8).Select(item => Item(field.Shape, item));
            return $"[{string.Join(", ", first)}{(items.Length > 8 ? ", …" : "")}]";
        }

        static string Item(FieldShape? shape, object value) =>
            value is not string text ? shape!.Describe(value)
            : text.Length > 40 ? text[..40] + "…"
            : text;
    }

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

    private static object ReadItem(FieldShape? shape, ReadOnlySpan<byte> row, int at)
    {
        if (shape is not null)
        {
            return shape.Read(row[at..]);
        }
        var text = row[Follow(row, at)..];
        return System.Text.Encoding.UTF8.GetString(text.Slice(4, BinaryPrimitives.ReadInt32LittleEndian(text)));
    }

    private static object[] ReadVector(FieldShape? shape, ReadOnlySpan<byte> row, int at)
    {
        var items = new object[BinaryPrimitives.ReadInt32LittleEndian(row[at..])];
        for (var i = 0; i < items.Length; i++)
        {
            items[i] = ReadItem(shape, row, at + 4 + (i * (shape?.Size ?? 4)));
        }
        return items;
    }

    private static void WriteReferenced(ref FlatWriter writer, int at, FieldShape? shape, object value)
    {
        if (value is not object[] items)
        {
            writer.String(at, (string)value);
        }
        else if (shape is null)
        {
            writer.Strings(at, Array.ConvertAll(items, item => (string)item));
        }
        else
        {
            var bytes = writer.Vector(at, items.Length, shape.Size, shape.Alignment);
            for (var i = 0; i < items.Length; i++)
            {
                shape.Write(items[i], bytes[(i * shape.Size)..]);
            }
        }
    }

    /// <param name="Id">Its number.</param>
    /// <param name="Name">Its name in the schema.</param>
    /// <param name="Shape">The shape of the field or of a vector's items; null for strings.</param>
    /// <param name="IsVector">Whether it is a vector.</param>
    /// <param name="Absent">Its value in a row that does not have it.</param>
    private sealed record Field(int Id, string Name, FieldShape? Shape, bool IsVector, object? Absent)
    {
        public int Alignment => IsVector ? 4 : Shape?.Alignment ?? 4;
    }
}

/// <summary>Re-encodes rows in another layout, whose fields are as wide or wider.</summary>
/// <param name="From">The stored layout.</param>
/// <param name="To">The new layout.</param>
/// <param name="Source">Maps a new field's number to its stored number, or to -1 if the field gets its default.</param>
internal sealed record RowConverter(RowShape From, RowShape To, Func<int, int> Source)
{
    /// <summary>Creates a converter for fields that have kept their positions.</summary>
    public static RowConverter ByPosition(TableSchema from, TableSchema to) =>
        new(RowShape.Of(TypeLayout.Of(from))!, RowShape.Of(TypeLayout.Of(to))!, id => id);

    public byte[] Convert(ReadOnlySpan<byte> row)
    {
        var stored = From.Read(row);
        var values = new object?[To.Slots];
        for (var id = 0; id < values.Length; id++)
        {
            values[id] = stored.ElementAtOrDefault(Source(id));
        }
        return To.Write(values, row.Length);
    }
}
