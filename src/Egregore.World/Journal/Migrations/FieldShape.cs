using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;
using Egregore.World.Replication;

namespace Egregore.World.Journal;

/// <summary>
/// How a number, an enum or a struct is encoded, as a stored layout describes it. Values are <see cref="Int128"/>,
/// <see cref="double"/>, or a <see cref="StoredRecord"/>, so one shape can write what a narrower one has read.
/// </summary>
internal sealed class FieldShape
{
    private static readonly Dictionary<string, FieldShape> Scalars = new(StringComparer.Ordinal)
    {
        ["bool"] = new(1, Encoding.Bool),
        ["byte"] = new(1, Encoding.Signed),
        ["ubyte"] = new(1, Encoding.Unsigned),
        ["short"] = new(2, Encoding.Signed),
        ["ushort"] = new(2, Encoding.Unsigned),
        ["int"] = new(4, Encoding.Signed),
        ["uint"] = new(4, Encoding.Unsigned),
        ["long"] = new(8, Encoding.Signed),
        ["ulong"] = new(8, Encoding.Unsigned),
        ["float"] = new(4, Encoding.Real),
        ["double"] = new(8, Encoding.Real),
    };

    private readonly Encoding _encoding;
    private readonly (int Offset, FieldShape Shape)[] _fields = [];

    private FieldShape(int size, Encoding encoding) => (Size, Alignment, _encoding) = (size, size, encoding);

    private FieldShape(FieldShape[] fields)
    {
        (_encoding, _fields) = (Encoding.Struct, new (int, FieldShape)[fields.Length]);
        for (var i = 0; i < fields.Length; i++)
        {
            _fields[i] = (Align(Size, fields[i].Alignment), fields[i]);
            Size = _fields[i].Offset + fields[i].Size;
            Alignment = Math.Max(Alignment, fields[i].Alignment);
        }
        Size = Align(Size, Alignment);
    }

    private enum Encoding
    {
        Bool,
        Signed,
        Unsigned,
        Real,
        Struct,
    }

    public int Size { get; }

    public int Alignment { get; }

    public bool IsStruct => _encoding == Encoding.Struct;

    /// <summary>The enum or struct; null for a plain number.</summary>
    private TypeLayout? Declared { get; init; }

    /// <summary>Null for strings, vectors, tables, and types that the layout does not describe.</summary>
    public static FieldShape? Of(string type, TypeLayout owner)
    {
        if (owner.Types.GetValueOrDefault(type) is not { } declared)
        {
            return Scalars.GetValueOrDefault(type);
        }
        if (declared.Kind != "struct")
        {
            return declared.IsEnum && Scalars[declared.Note] is var number
                ? new FieldShape(number.Size, number._encoding) { Declared = declared }
                : null;
        }
        var fields = declared.Members.Select(field => Of(field.Type, owner)).OfType<FieldShape>().ToArray();
        return fields.Length == declared.Members.Count ? new FieldShape(fields) { Declared = declared } : null;
    }

    /// <summary>Whether the second numeric type holds every value of the first one exactly.</summary>
    public static bool Widens(string from, string to) =>
        Scalars.TryGetValue(from, out var narrow)
        && Scalars.TryGetValue(to, out var wide)
        && narrow.Size < wide.Size
        && (narrow._encoding, wide._encoding)
            is
                (Encoding.Unsigned, not Encoding.Bool)
                or
                (Encoding.Signed, Encoding.Signed or Encoding.Real)
                or
                (Encoding.Real, Encoding.Real);

    /// <summary>Parses a number returned by <see cref="TypeLayout.DefaultOf"/>.</summary>
    public object Parse(string text)
    {
        var culture = CultureInfo.InvariantCulture;
        if (_encoding != Encoding.Real)
        {
            return Int128.Parse(text, culture);
        }
        var real = double.Parse(text.Replace("inf", "Infinity", StringComparison.Ordinal), culture);
        return Size == sizeof(float) ? (double)(float)real : real;
    }

    /// <summary>The numbers that a value consists of.</summary>
    /// <param name="path">The value's name, to which the names of struct members are appended with dots.</param>
    /// <param name="offset">The value's offset.</param>
    /// <param name="perUnit">See <see cref="Number.PerUnit"/>.</param>
    public IEnumerable<Number> Numbers(string path, int offset = 0, int perUnit = 1)
    {
        if (IsStruct)
        {
            var name = Declared!.Name.Split('.')[^1];
            perUnit = name == nameof(Position) ? Position.RawPerUnit : 1;
            var isQuaternion =
                name == nameof(Quaternion)
                && Declared.Members.Select(member => member.Type).SequenceEqual(["float", "float", "float", "float"]);
            return _fields
                .SelectMany(
                    (field, i) =>
                        field.Shape.Numbers($"{path}.{Declared.Members[i].Name}", offset + field.Offset, perUnit)
                )
                .Select(number => number with { Struct = number.Struct ?? name })
                .Select((number, i) => isQuaternion ? number with { QuaternionPart = i } : number);
        }

        var type = (_encoding, Size) switch
        {
            (Encoding.Real, _) => Size == sizeof(float) ? LaneType.Float32 : LaneType.Float64,
            (Encoding.Signed, _) => Size == 1 ? LaneType.Int8
            : Size == 2 ? LaneType.Int16
            : LaneType.Int32,
            _ => Size == 1 ? LaneType.UInt8
            : Size == 2 ? LaneType.UInt16
            : LaneType.UInt32,
        };
        return [new Number(path, offset, Size, type, perUnit)];
    }

    public object Read(ReadOnlySpan<byte> bytes)
    {
        switch (_encoding)
        {
            case Encoding.Struct:
                var values = new object[_fields.Length];
                for (var i = 0; i < values.Length; i++)
                {
                    values[i] = _fields[i].Shape.Read(bytes[_fields[i].Offset..]);
                }
                return new StoredRecord(Declared!, values);
            case Encoding.Real:
                return Size == sizeof(float)
                    ? (double)BinaryPrimitives.ReadSingleLittleEndian(bytes)
                    : BinaryPrimitives.ReadDoubleLittleEndian(bytes);
            default:
                Span<byte> wide = stackalloc byte[16];
                wide.Fill((byte)(_encoding == Encoding.Signed && bytes[Size - 1] >= 0x80 ? 0xFF : 0));
                bytes[..Size].CopyTo(wide);
                return BinaryPrimitives.ReadInt128LittleEndian(wide);
        }
    }

    public void Write(object value, Span<byte> bytes)
    {
        switch (_encoding)
        {
            case Encoding.Struct:
                bytes[..Size].Clear();
                for (var i = 0; i < _fields.Length; i++)
                {
                    if (((StoredRecord)value).ValueFor(Declared!, Declared!.Members[i]) is { } part)
                        _fields[i].Shape.Write(part, bytes[_fields[i].Offset..]);
                }
                break;
            case Encoding.Real when Size == sizeof(float):
                BinaryPrimitives.WriteSingleLittleEndian(bytes, (float)Real(value));
                break;
            case Encoding.Real:
                BinaryPrimitives.WriteDoubleLittleEndian(bytes, Real(value));
                break;
            default:
                Span<byte> wide = stackalloc byte[16];
                BinaryPrimitives.WriteInt128LittleEndian(wide, (Int128)value);
                wide[..Size].CopyTo(bytes);
                break;
        }

        static double Real(object value) => value is Int128 integer ? (double)integer : (double)value;
    }

    private static int Align(int offset, int alignment) => (offset + alignment - 1) / alignment * alignment;

    /// <summary>A number within a value.</summary>
    /// <param name="Path">Its name, as in <c>at.x</c>.</param>
    /// <param name="Offset">In bytes.</param>
    /// <param name="Size">In bytes.</param>
    /// <param name="Type">For an integer of 64 bits, that of 32.</param>
    /// <param name="PerUnit">256 for a coordinate of a position, which counts in such parts; otherwise 1.</param>
    public readonly record struct Number(string Path, int Offset, int Size, LaneType Type, int PerUnit)
    {
        /// <summary>The name of the innermost struct that holds it, if any.</summary>
        public string? Struct { get; init; }

        /// <summary>Its index in a quaternion, if it is in one.</summary>
        public int? QuaternionPart { get; init; }
    }
}
