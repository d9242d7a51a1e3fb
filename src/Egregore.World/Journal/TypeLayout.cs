using System.Globalization;
using Egregore.Protocol;

namespace Egregore.World.Journal;

/// <summary>A table, struct or enum of a <see cref="TableSchema.Layout"/> (docs/reference/journal.md).</summary>
/// <param name="Kind"><c>table</c>, <c>struct</c>, <c>enum</c> or <c>flags</c>; in old data also <c>union</c>.</param>
/// <param name="Name">The type's name, with its namespace.</param>
/// <param name="Note">An enum's underlying type, or what a table represents if it is no record.</param>
/// <param name="Types">All types of the same layout, by name.</param>
internal sealed record TypeLayout(string Kind, string Name, string Note, Dictionary<string, TypeLayout> Types)
{
    public List<MemberLayout> Members { get; } = [];

    public bool IsEnum => Kind is "enum" or "flags";

    public bool IsStruct => Kind == "struct";

    public bool IsTuple => SchemaWording.Type(Name) == nameof(ValueTuple);

    public bool IsUnion => Note == "union" || Kind == "union";

    /// <summary>Whether its only field is an element of a list or set.</summary>
    public bool IsWrapper => Note is "box" or "item";

    public IEnumerable<MemberLayout> Live => Members.Where(member => !member.IsGone);

    /// <summary>One more than the highest field number.</summary>
    public int Slots => Members.Count == 0 ? 0 : Members.Max(member => (int)member.Number) + 1;

    /// <summary>The layout of a table's rows.</summary>
    public static TypeLayout Of(TableSchema schema)
    {
        var root = Parse(EntriesOf(schema))
            ?? throw new InvalidOperationException($"The layout of {schema.Name} is malformed.");
        foreach (var entry in schema.Initials.Split(';', StringSplitOptions.RemoveEmptyEntries))
        {
            var parts = entry.Split('|');
            root.Types[parts[0]].Named(parts[1])!.Initial = parts[2];
        }
        return root;
    }

    /// <summary>The entries of a layout's text. A schema has no text if its fields say everything.</summary>
    public static string[] EntriesOf(TableSchema schema)
    {
        var fields = schema.Fields.Select(one =>
            $"{one.Id}|{one.Name}|{one.Type}|{one.Default}|{(one.Required ? "r" : "")}{(one.Deprecated ? "d" : "")}|"
        );
        return schema.Layout.Length > 0 ? schema.Layout[..^1].Split(';') : [$"table|{schema.Name}|", .. fields];
    }

    /// <summary>Returns the first type; null if the entries are malformed.</summary>
    public static TypeLayout? Parse(IEnumerable<string> entries)
    {
        var types = new Dictionary<string, TypeLayout>(StringComparer.Ordinal);
        TypeLayout? root = null;
        TypeLayout? type = null;
        foreach (var entry in entries)
        {
            var parts = entry.Split('|');
            if (parts.Length == 3 && types.TryAdd(parts[1], type = new(parts[0], parts[1], parts[2], types)))
                root ??= type;
            else if (parts.Length == 6 && Int128.TryParse(parts[0], CultureInfo.InvariantCulture, out var number))
                type?.Members.Add(new(number, parts[1], parts[2], parts[3], parts[4], parts[5].Split(',')));
            else
                return null;
        }
        return types.Values.All(IsWellFormed) ? root : null;

        static bool IsWellFormed(TypeLayout type) =>
            type.IsWrapper ? type.Members.Count == 1 : type.Note != "entry" || type.Members.Count == 2;
    }

    /// <summary>The declared type of a field or of its items; null for numbers and strings.</summary>
    public TypeLayout? TypeOf(MemberLayout field) => Types.GetValueOrDefault(field.Type.Trim('[', ']'));

    /// <summary>An element of a vector, without its wrapper.</summary>
    public MemberLayout ElementOf(MemberLayout vector) =>
        TypeOf(vector) is { IsWrapper: true } wrapper ? wrapper.Members[0] : vector.Item;

    public bool IsNullable(MemberLayout field) =>
        field.Default == "null"
        || (!(IsStruct || field.IsVector || field.IsNeverNull || field.IsRequired) && TypeOf(field)?.IsEnum == false);

    /// <summary>The case of this union that takes the values of a stored case; null if it was removed.</summary>
    public MemberLayout? CaseFor(TypeLayout old, MemberLayout was) =>
        // A rename comes first, so that a new case can take the name that another one gives up.
        Members.Find(member => member.WasNamed(was.Name) && old.Named(member.Name) is null)
        ?? Named(was.Name)
        ?? Members.Find(member => member.WasNamed(was.Name) || SchemaWording.IsSameName(member.Name, was.Name));

    /// <summary>
    /// Normalizes a default value, so that <c>16</c>, <c>0x10</c> and <c>16.0</c> are the same default.
    /// </summary>
    public string DefaultOf(MemberLayout field)
    {
        var culture = CultureInfo.InvariantCulture;
        var text = field.Default.TrimStart('+');
        if (TypeOf(field) is { IsEnum: true } type && type.Named(text[(text.LastIndexOf('.') + 1)..]) is { } member)
        {
            return member.Number.ToString(culture);
        }
        var digits = text.TrimStart('-');
        var sign = text[..^digits.Length];
        return digits switch
        {
            "" or "false" => "0",
            "true" => "1",
            "nan" => "nan",
            "infinity" => sign + "inf",
            ['0', 'x' or 'X', .. var hex] when ulong.TryParse(hex, NumberStyles.HexNumber, culture, out var integer) =>
                sign + integer.ToString(culture),
            _ when ulong.TryParse(digits, culture, out var integer) => sign + integer.ToString(culture),
            _ when double.TryParse(text, culture, out var real) => real.ToString(culture),
            _ => text,
        };
    }

    public MemberLayout? At(Int128 number) => Members.Find(member => member.Number == number);

    public MemberLayout? Named(string name) => Members.Find(member => !member.IsGone && member.Name == name);

    /// <summary>Whether a member of a flags enum only combines other members, as <c>All</c> does.</summary>
    public bool IsCombination(MemberLayout member)
    {
        var bits = Members
            .Where(other => other.Number != member.Number && (other.Number & ~member.Number) == 0)
            .Aggregate(Int128.Zero, (all, other) => all | other.Number);
        return Kind == "flags" && member.Number != 0 && bits == member.Number;
    }
}

/// <summary>A field or an enum member.</summary>
/// <param name="Number">The field's id or position, or the enum member's value.</param>
/// <param name="Name">Its name in the schema.</param>
/// <param name="Type">Its type in the schema; empty for an enum member.</param>
/// <param name="Default">Its default in the schema.</param>
/// <param name="Marks"><c>k</c>: key, <c>r</c>: required, <c>d</c>: deprecated, <c>v</c>: never null.</param>
/// <param name="RenamedFrom">Its declared earlier names, without underscores.</param>
internal sealed record MemberLayout(
    Int128 Number,
    string Name,
    string Type,
    string Default,
    string Marks,
    string[] RenamedFrom
)
{
    /// <summary>Its value in a new record or struct; see <see cref="TableSchema.Initials"/>.</summary>
    public string Initial { get; set; } = "";

    /// <summary>Whether that value is no constant, so that old records cannot get it.</summary>
    public bool IsComputed => Initial == "?";

    public bool IsKey => Marks.Contains('k');

    public bool IsRequired => Marks.Contains('r');

    public bool IsGone => Marks.Contains('d');

    public bool IsNeverNull => Marks.Contains('v');

    public bool IsVector => Type is ['[', .., ']'];

    /// <summary>What a vector stores, as if it were a field.</summary>
    public MemberLayout Item => new(0, Name, Type[1..^1], "", "v", []);

    /// <summary>Only the name, since the generated method would print <see cref="Item"/> of any field.</summary>
    public override string ToString() => Name;

    public bool WasNamed(string name) =>
        RenamedFrom.Contains(name.Replace("_", "", StringComparison.Ordinal), StringComparer.OrdinalIgnoreCase);
}
