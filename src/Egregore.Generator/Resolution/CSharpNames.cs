using System.Globalization;
using Egregore.Generator.Emit;
using Egregore.Generator.Schema;

namespace Egregore.Generator.Resolution;

/// <summary>
/// Gives everything in a schema its name in C#. FlatBuffers reserves almost no names, but C# and the generated code
/// reserve many. A name that one of them needs gets <c>Value</c> appended, and a C# keyword an <c>@</c> before it.
/// </summary>
internal sealed class CSharpNames(ReservedNames own)
{
    private const string Suffix = "Value";

    /// <summary>Members that C# itself writes into a record.</summary>
    private static readonly string[] OfRecords =
    [
        "EqualityContract",
        "Equals",
        "GetHashCode",
        "PrintMembers",
        "ToString",
    ];

    /// <summary>The member that C# itself writes into an enum.</summary>
    private const string OfEnums = "value__";

    /// <summary>
    /// Fields with these names have always had the suffix, in structs and tables alike. They keep it even where it is
    /// not needed, because games' code refers to them.
    /// </summary>
    private static readonly string[] AlwaysSuffixed =
    [
        "Schema",
        "SizeMax",
        "Write",
        "WriteTable",
        "SizeMaxOf",
        "TryRead",
        "Verify",
        "Read",
        "SizeBytes",
        "Alignment",
        "ToRecord",
        "Vector",
        "GetType",
        "MemberwiseClone",
        "Deconstruct",
        "Clone",
    ];

    /// <summary>Names the types, including their views and tag enums.</summary>
    public void NameTypes(SchemaFile file)
    {
        var taken = new HashSet<string>(own.External);
        foreach (var declaration in file.Declarations)
        {
            for (var space = declaration.Namespace; space.Length != 0; space = ParentOf(space))
            {
                taken.Add(space);
            }
        }
        var declared = new HashSet<string>(file.Declarations.Select(d => d.FullName));
        foreach (var declaration in file.Declarations)
        {
            var members = MembersOf(declaration);
            declaration.TypeName = declaration.Name;
            while (
                // A type with this name would break every use of var, also in generated code.
                declaration.TypeName == "var"
                || members.Contains(declaration.TypeName)
                || taken.Contains(declaration.FullTypeName)
                || (declaration.TypeName != declaration.Name && declared.Contains(declaration.FullTypeName))
            )
            {
                declaration.TypeName += Suffix;
            }
            taken.Add(declaration.FullTypeName);
        }
        foreach (var union in file.Declarations.OfType<UnionDeclaration>())
        {
            union.TagsName = union.TypeName + "Type";
            while (!taken.Add(union.InNamespace(union.TagsName)))
            {
                union.TagsName += Suffix;
            }
        }
        foreach (var table in file.Declarations.OfType<TableDeclaration>())
        {
            if (taken.Contains(table.InNamespace(table.ViewName)))
            {
                var other = file.Declarations.FirstOrDefault(d => d.FullTypeName == table.InNamespace(table.ViewName));
                throw new SchemaException(
                    SchemaErrorKind.Invalid,
                    SchemaPosition.Later(table.Position, other?.Position ?? table.Position),
                    $"the name {table.ViewName} is already used by the reader of table {table.Name}"
                );
            }
        }
    }

    /// <summary>Names the values of an enum.</summary>
    public static void NameValues(EnumDeclaration declaration)
    {
        var taken = new HashSet<string>([OfEnums, .. declaration.Values.Select(v => v.Name)]);
        foreach (var value in declaration.Values)
        {
            value.CSharpName = value.Name;
            while (value.CSharpName == OfEnums || (value.CSharpName != value.Name && !taken.Add(value.CSharpName)))
            {
                value.CSharpName += Suffix;
            }
        }
    }

    /// <summary>Names a union's members: the values of its enum, and its factory methods.</summary>
    public void NameMembers(UnionDeclaration union)
    {
        var taken = new HashSet<string>([.. MembersOf(union), "Clone", "None", OfEnums, union.TypeName]);
        var declared = new HashSet<string>(union.Members.Select(m => m.Name));
        foreach (var member in union.Members)
        {
            member.CSharpName = member.Name;
            while (
                taken.Contains(member.CSharpName)
                || (member.CSharpName != member.Name && declared.Contains(member.CSharpName))
            )
            {
                member.CSharpName += Suffix;
            }
            taken.Add(member.CSharpName);
        }
    }

    /// <summary>
    /// Names the fields of a struct, or those of a table by ascending id, so that a field added in a later version of
    /// the schema does not rename older fields.
    /// </summary>
    public void NameFields(Declaration owner, List<Field> fields)
    {
        var taken = new HashSet<string>([
            .. MembersOf(owner),
            .. owner is TableDeclaration ? own.View : [],
            .. OfRecords,
            .. AlwaysSuffixed,
            owner.TypeName,
            owner.TypeName + "View",
        ]);
        var plain = new Dictionary<string, Field>();
        foreach (var field in fields.Where(f => !f.IsDeprecated))
        {
            field.Property = Property(field.Name);
            if (plain.TryGetValue(field.Property, out var other))
            {
                throw new SchemaException(
                    SchemaErrorKind.Invalid,
                    SchemaPosition.Later(field.Position, other.Position),
                    $"{owner.Name} has two fields named {field.Property} in C#"
                );
            }
            plain.Add(field.Property, field);
        }
        foreach (var field in fields.Where(f => !f.IsDeprecated))
        {
            while (
                PropertiesOf(owner, field).Any(taken.Contains)
                || (plain.TryGetValue(field.Property, out var other) && other != field)
            )
            {
                field.Property += Suffix;
            }
            taken.UnionWith(PropertiesOf(owner, field));
        }
    }

    /// <summary>The names of all properties that are generated for a field.</summary>
    private static IEnumerable<string> PropertiesOf(Declaration owner, Field field) =>
        owner is TableDeclaration
            ? [field.Property, .. ReservedNames.MembersOf($"struct View {{ {ViewEmitter.EmitProperty(field)} }}")]
            : [field.Property];

    /// <summary><c>last_transaction</c> becomes <c>LastTransaction</c>.</summary>
    private static string Property(string name)
    {
        var parts = name.Split('_')
            .Where(p => p.Length != 0)
            .Select(p => char.ToUpper(p[0], CultureInfo.InvariantCulture) + p.Substring(1));
        var joined = string.Concat(parts);
        return joined.Length == 0 || char.IsDigit(joined[0]) ? "_" + joined : joined;
    }

    private static string ParentOf(string space) =>
        space.Contains('.') ? space.Substring(0, space.LastIndexOf('.')) : "";

    /// <summary>The generated members of a type, whose names the type itself cannot have.</summary>
    private IEnumerable<string> MembersOf(Declaration declaration) =>
        declaration switch
        {
            StructDeclaration => own.Struct.Concat(OfRecords),
            UnionDeclaration => own.Union.Concat(OfRecords),
            TableDeclaration => own.Record.Concat(OfRecords),
            _ => [],
        };
}
