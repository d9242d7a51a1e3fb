using System.Globalization;
using System.Text;

namespace Egregore.Protocol.Tests.Generator;

/// <summary>A schema of valid declarations whose names are C# keywords or names that generated code uses.</summary>
internal sealed class DifficultSchema
{
    private static readonly string[] Words =
    [
        .. (
            "abstract as async await base bool_ break class "
            + "const delegate dynamic event explicit extension field file"
        ).Split(' '),
        .. (
            "fixed global goto implicit in init internal is lock " + "nameof namespace_ new nint not null object on or"
        ).Split(' '),
        .. (
            "operator out override params partial private public " + "readonly record ref required scoped sealed sizeof"
        ).Split(' '),
        .. (
            "stackalloc static this throw true typeof union_ unsafe "
            + "using value var virtual void when where with yield"
        ).Split(' '),
        .. (
            "_ __arglist value__ error hash item other size " + "slots table_ view writer buffer limits room element"
        ).Split(' '),
    ];

    private static readonly string[] Types =
    [
        .. (
            "Alignment Clone Deconstruct Egregore Equals " + "EqualityContract Finalize From GetHashCode GetType None"
        ).Split(' '),
        .. (
            "PrintMembers Read Schema SizeBytes SizeMax SizeMaxOf " + "System ToRecord ToString TryRead Type Value"
        ).Split(' '),
        .. (
            "Vector Verify Write WriteTable Shape ShapeType " + "ShapeView shape SHAPE Box BoxType BoxValue Count"
        ).Split(' '),
    ];

    private static readonly string[] Fields =
    [
        .. "clone count equals equality_contract finalize from get_hash_code get_type memberwise_clone".Split(' '),
        .. (
            "print_members read reference_equals schema size_bytes "
            + "size_max size_max_of to_record to_string try_read"
        ).Split(' '),
        .. (
            "type verify vector write write_table box "
            + "has_box box_type box_as_clone box_utf8 box_value has_box_value"
        ).Split(' '),
        .. (
            "box_length box_byte_vector shape has_shape shape_type "
            + "shape_as_box shape_as_value shape_view Box _1 __"
        ).Split(' '),
    ];

    private readonly Random _random;
    private readonly StringBuilder _text = new();

    public DifficultSchema(int seed)
    {
        _random = new Random(seed);
        var types = Distinct([.. Words, .. Types, .. Types], 10);
        // Each schema has its own namespace, so that all fit into one compilation. One has no namespace.
        var space = seed == 0 ? "" : $"Schema{seed}.";
        if (seed != 0)
        {
            var words = _random.Next(2) == 0 ? $".{Pick(Words)}.{Pick(Types)}" : "";
            _text.Append(CultureInfo.InvariantCulture, $"namespace Schema{seed}{words};\n");
        }
        Add($"enum {types[0]} : byte", Distinct([.. Words, .. Types], 4).Select(v => v + ","));
        Add($"struct {types[1]}", FieldsOf(["int", "bool", "double", types[0]]));
        Add($"struct {types[2]}", FieldsOf(["float", "ubyte", types[1]]));
        string[] plain = ["int", "bool", "float", "string", "[ubyte]", "[string]", "[bool]", .. types[..3]];
        Add($"table {types[3]}", FieldsOf(plain));
        Add($"table {types[4]}", FieldsOf([.. plain, types[3], $"[{types[3]}]", $"[{types[1]}]"]));
        Add($"table {types[5]}", FieldsOf(plain));
        Add($"union {types[6]}", types[3..6].Select(t => t + ","));
        var names = Distinct([.. Words, .. Types], 2);
        Add($"union {types[7]}", names.Select(n => $"{n}: {types[3]},"));
        Add($"table {types[8]}", FieldsOf(["string", types[6], types[7], $"[{types[4]}]", types[8]]));
        if (_random.Next(4) == 0)
        {
            _text.Append("namespace ").Append(space).Append(Pick(types)).Append(";\n");
        }
        Add($"table {types[9]}", FieldsOf(["string", "int", "[int]"]));
    }

    public string Text => _text.ToString();

    private void Add(string head, IEnumerable<string> body) =>
        _text.Append(head).Append(" { ").AppendJoin(' ', body).Append(" }\n");

    private IEnumerable<string> FieldsOf(string[] types) =>
        Distinct([.. Words, .. Fields, .. Fields], _random.Next(3, 9)).Select(name => $"{name}: {Pick(types)};");

    private string Pick(string[] from) => from[_random.Next(from.Length)];

    private string[] Distinct(string[] from, int count)
    {
        _random.Shuffle(from);
        return [.. from.Distinct().Take(count)];
    }
}
