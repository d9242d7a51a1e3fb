using System.Diagnostics;
using System.Globalization;
using Egregore.Server.Pages;
using static Egregore.Cli.Export.SourceText;

namespace Egregore.Cli.Export;

/// <summary>Writes a game's types in GDScript, and their conversions from and to the structs of its C header.</summary>
internal sealed class GodotTypes(string game)
{
    /// <summary>The types that need functions. A function's name has the index of its type.</summary>
    private readonly List<ApiType> _converted = [];

    /// <summary>Whether it becomes a class, whose instances are equal only to themselves.</summary>
    public static bool IsClass(ApiType type) => type is StructType && !IsBuiltIn(type);

    public static string Member(ApiField field) => GodotNames.Member(field.Name);

    public string Name(ApiType type) =>
        type switch
        {
            ScalarType { C: "bool" } => "bool",
            ScalarType { C: "float" or "double" } => "float",
            ScalarType => "int",
            StringType or PeerType => "String",
            PositionType => "Vector3",
            ListType { IsBytes: true } => "PackedByteArray",
            ListType { IsDictionary: true, Item: StructType entry } =>
                $"Dictionary[{Commas(entry.Fields, field => ItemName(field.Type))}]",
            ListType list => $"Array[{ItemName(list.Item)}]",
            OptionalType optional => IsClass(optional.Value) ? Name(optional.Value) : "Variant",
            StructType { IsUnion: true } => "RefCounted",
            // An inner class cannot have the name of a class of the project, such as Coin. An alias can.
            NamedType named => IsBuiltIn(type) ? type.Clr.Name : $"{game}_{named.Name}",
            _ => throw new UnreachableException(),
        };

    public string Parameters(ApiField[] fields) => Commas(fields, field => $"{Member(field)}: {Name(field.Type)}");

    public string Declare(NamedType type) =>
        type switch
        {
            EnumType values => $"enum {Name(type)} {{ {Commas(values.Members, EnumMember)} }}\n",
            StructType { IsUnion: false } record when IsClass(type) => $"""
                class {Name(type)}:
                    {Lines(4, record.Fields, field => $"var {Member(field)}: {Name(field.Type)}")}

                    func _init({Parameters(record.Fields)}) -> void:
                        {Block(8, record.Fields.Select(field => $"self.{Member(field)} = {Member(field)}"))}

                    func _to_string() -> String:
                        return "{type.Name} %s" % [_Native.fields_of(self)]

                """,
            _ => "",
        };

    /// <summary>A function that converts the bytes at an offset to a value.</summary>
    public string Reader(ApiType type) => $"_Codec.read_{IndexOf(type)}";

    /// <summary>An expression for the value at an address, or null for the address 0.</summary>
    public string Load(ApiType type, string address) =>
        $"_Native.unbox({address}, {CLayout.Of(type).Size}, {Reader(type)})";

    /// <summary>An expression for the bytes of a value.</summary>
    public string Encode(ApiType type, string value) =>
        $"_Native.encode({value}, {CLayout.Of(type).Size}, _Codec.write_{IndexOf(type)})";

    /// <summary>Declares the functions that have been asked for, and those that they need in turn.</summary>
    public IEnumerable<string> Conversions()
    {
        for (var i = 0; i < _converted.Count; i++)
        {
            var type = _converted[i];
            // Godot would leak an inner class that names itself.
            yield return $"""
                static func read_{i}(bytes: PackedByteArray, at: int) -> {Name(type)}:
                    {Block(4, ReaderBody(type))}

                static func write_{i}(bytes: PackedByteArray, at: int, value: Variant) -> void:
                    {Block(4, WriterBody(type))}

                """.Replace("_Codec.", "", StringComparison.Ordinal);
        }
    }

    private static bool IsBuiltIn(ApiType type) =>
        type.Clr is { Namespace: "System.Numerics", Name: "Vector2" or "Vector3" or "Vector4" or "Quaternion" };

    private static string Block(int indent, IEnumerable<string> lines) =>
        Lines(indent, lines.DefaultIfEmpty("pass"), line => line);

    /// <summary>GDScript's integers are signed, and the lowest has no literal.</summary>
    private static string EnumMember((string Name, decimal Value) member)
    {
        var bits = long.CreateTruncating((Int128)member.Value);
        var literal = bits == long.MinValue ? "1 << 63" : bits.ToString(CultureInfo.InvariantCulture);
        return $"{GodotNames.Constant(member.Name)} = {literal}";
    }

    /// <summary>A number's name in the methods of PackedByteArray.</summary>
    private static string Format(ScalarType type) =>
        type.C is "float" or "double" ? type.C : $"{(type.C[0] == 'u' ? 'u' : 's')}{8 * CLayout.Of(type).Size}";

    private static IEnumerable<(ApiField Field, string At)> Placed(StructType type) =>
        type.Fields.Zip(CLayout.Of(type).Offsets, (field, offset) => (field, $"at + {offset}"));

    /// <summary>Typed collections cannot be nested.</summary>
    private string ItemName(ApiType type) => Name(type).Split('[')[0];

    private int IndexOf(ApiType type)
    {
        if (!_converted.Contains(type))
            _converted.Add(type);
        return _converted.IndexOf(type);
    }

    private string Read(ApiType type, string at) =>
        type switch
        {
            ScalarType { C: "bool" } => $"bytes[{at}] != 0",
            ScalarType scalar => $"bytes.decode_{Format(scalar)}({at})",
            EnumType values => Read(values.Base, at),
            StringType => $"_Native.read_text(bytes, {at})",
            PeerType => $"_Native.read_peer(bytes, {at})",
            PositionType => $"_Native.read_position(bytes, {at})",
            ListType { IsBytes: true } => $"_Native.read_items(bytes, {at}, 1)",
            OptionalType optional => Load(optional.Value, $"bytes.decode_u64({at})"),
            _ => $"read_{IndexOf(type)}(bytes, {at})",
        };

    private string[] ReaderBody(ApiType type) =>
        type switch
        {
            ListType { IsBytes: false } list =>
            [
                $"var all: {Name(list)}",
                $"for item in _Native.read_list(bytes, at, {CLayout.Of(list.Item).Size}, {Reader(list.Item)}):",
                list.IsDictionary ? "    all[item.key] = item.value" : "    all.append(item)",
                "return all",
            ],
            StructType { IsUnion: true } union =>
            [
                .. Placed(union).Select(one => $"if bytes.decode_u64({one.At}): return {Read(one.Field.Type, one.At)}"),
                "return null",
            ],
            StructType record =>
            [
                $"return {Name(type)}{(IsClass(type) ? ".new" : "")}(",
                .. Placed(record).Select(one => $"    {Read(one.Field.Type, one.At)},"),
                ")",
            ],
            _ => [$"return {Read(type, "at")}"],
        };

    /// <summary>A script error would leave the bytes zero and let the call go on, so each type is checked.</summary>
    private IEnumerable<string> WriterBody(ApiType type)
    {
        string[] allowed = type switch
        {
            StructType { IsUnion: true } union => [.. union.Cases.Select(Name)],
            ScalarType { C: "float" or "double" } => ["float", "int"],
            EnumType => ["int"],
            _ => [ItemName(type)],
        };
        string[] check =
        [
            $"if {string.Join(" and ", allowed.Select(name => $"value is not {name}"))}:",
            $"    _Native.refuse(value, \"{string.Join(" or ", allowed)}\")",
            "    return",
        ];
        return type is OptionalType ? Write(type) : check.Concat(Write(type));
    }

    private IEnumerable<string> Write(ApiType type) =>
        type switch
        {
            ScalarType { C: "bool" } => ["bytes[at] = int(value)"],
            ScalarType { C: "float" or "double" } real => [$"bytes.encode_{real.C}(at, value)"],
            ScalarType integer =>
            [
                $"bytes.encode_{Format(integer)}(at, value)",
                $"if {Read(type, "at")} != value: _Native.refuse(value, \"{integer.CSharp}\")",
            ],
            EnumType values => Write(values.Base),
            StringType => ["_Native.write_text(bytes, at, value)"],
            PeerType => ["_Native.write_peer(bytes, at, value)"],
            PositionType => ["_Native.write_position(bytes, at, value)"],
            ListType { IsBytes: true } => ["_Native.write_items(bytes, at, value, value.size())"],
            ListType { Item: var item } list =>
            [
                "var items := PackedByteArray()",
                "for item in value:",
                $"    var entry = {(list.IsDictionary ? $"{Name(item)}.new(item, value[item])" : "item")}",
                $"    items.append_array({Encode(item, "entry")})",
                "_Native.write_items(bytes, at, items, value.size())",
            ],
            OptionalType optional => [$"if value != null: {Box(optional.Value, "at")}"],
            StructType { IsUnion: true } union => union.Cases.Zip(Placed(union), (one, place) =>
                $"if value is {Name(one)}: {Box(one, place.At)}"
            ),
            StructType record => Placed(record)
                .Select(one => $"write_{IndexOf(one.Field.Type)}(bytes, {one.At}, value.{Member(one.Field)})"),
            _ => throw new UnreachableException(),
        };

    private string Box(ApiType type, string at) => $"bytes.encode_u64({at}, _Native.store({Encode(type, "value")}))";
}
