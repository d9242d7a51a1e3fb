using System.Globalization;
using Egregore.Wire;

namespace Egregore.World.Journal;

/// <summary>A table, struct, enum or union of a <see cref="TableSchema.Layout"/> (docs/reference/journal.md).</summary>
/// <param name="Kind"><c>table</c>, <c>struct</c>, <c>enum</c>, <c>flags</c> or <c>union</c>.</param>
/// <param name="Name">The type's name, with its namespace.</param>
/// <param name="Note">An enum's underlying type.</param>
/// <param name="Types">All types of the same layout, by name.</param>
internal sealed record TypeLayout(string Kind, string Name, string Note, Dictionary<string, TypeLayout> Types)
{
    public List<MemberLayout> Members { get; } = [];

    public bool IsEnum => Kind is "enum" or "flags";

    /// <summary>The layout of a table's rows. Without a layout text, its fields use no declared types.</summary>
    public static TypeLayout Of(TableSchema schema)
    {
        var types = new Dictionary<string, TypeLayout>(StringComparer.Ordinal);
        var type = new TypeLayout("table", schema.Name, "", types);
        if (schema.Layout.Length == 0)
        {
            foreach (var field in schema.Fields)
            {
                var marks = (field.Required ? "r" : "") + (field.Deprecated ? "d" : "");
                type.Members.Add(new MemberLayout(field.Id, field.Name, field.Type, field.Default, marks, []));
            }
            return type;
        }
        foreach (var line in schema.Layout.Split(';', StringSplitOptions.RemoveEmptyEntries))
        {
            var parts = line.Split('|');
            if (parts.Length == 3)
            {
                types[parts[1]] = type = new TypeLayout(parts[0], parts[1], parts[2], types);
                continue;
            }
            var number = Int128.Parse(parts[0], CultureInfo.InvariantCulture);
            type.Members.Add(new MemberLayout(number, parts[1], parts[2], parts[3], parts[4], parts[5].Split(',')));
        }
        return types[schema.Name];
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

/// <summary>A field, an enum member or a union member.</summary>
/// <param name="Number">The field's id or position, the enum member's value, or the union member's tag.</param>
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
    public bool IsKey => Marks.Contains('k');

    public bool IsRequired => Marks.Contains('r');

    public bool IsGone => Marks.Contains('d');

    public bool IsNeverNull => Marks.Contains('v');

    public bool WasNamed(string name) =>
        RenamedFrom.Contains(name.Replace("_", "", StringComparison.Ordinal), StringComparer.OrdinalIgnoreCase);
}
