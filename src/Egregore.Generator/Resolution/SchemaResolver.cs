using Egregore.Generator.Schema;

namespace Egregore.Generator.Resolution;

/// <summary>
/// Resolves names to declarations, assigns each field its id, default and offset, and rejects what FlatBuffers rejects.
/// </summary>
internal sealed class SchemaResolver
{
    private readonly SchemaFile _file;
    private readonly CSharpNames? _names;
    private readonly Dictionary<string, Declaration> _byName = [];

    private SchemaResolver(SchemaFile file, CSharpNames? names)
    {
        _file = file;
        _names = names;
    }

    /// <param name="file">The parsed schema, which is resolved in place.</param>
    /// <param name="own">Names that generated code needs for itself.</param>
    public static SchemaFile Resolve(SchemaFile file, ReservedNames own)
    {
        new SchemaResolver(file, new CSharpNames(own)).Run();
        return file;
    }

    /// <summary>Resolves a schema whose types and fields have their names in C# already.</summary>
    public static void ResolveNamed(SchemaFile file) => new SchemaResolver(file, null).Run();

    private void Run()
    {
        foreach (var declaration in _file.Declarations)
        {
            if (
                Scalar.Find(declaration.Name) is not null
                || declaration.Name == "string"
                || _byName.ContainsKey(declaration.FullName)
            )
            {
                throw Invalid(declaration.Position, $"the name {declaration.FullName} is taken");
            }
            _byName.Add(declaration.FullName, declaration);
        }
        _names?.NameTypes(_file);
        foreach (var declaration in _file.Declarations.OfType<EnumDeclaration>())
        {
            ResolveEnum(declaration);
        }
        foreach (var declaration in _file.Declarations.OfType<UnionDeclaration>())
        {
            ResolveUnion(declaration);
        }
        foreach (var declaration in _file.Declarations.OfType<StructDeclaration>())
        {
            ResolveFields(declaration, declaration.Fields);
            _names?.NameFields(declaration, declaration.Fields);
        }
        foreach (var declaration in _file.Declarations.OfType<StructDeclaration>())
        {
            LayOut(declaration, []);
        }
        foreach (var declaration in _file.Declarations.OfType<TableDeclaration>())
        {
            ResolveFields(declaration, declaration.Fields);
            RefuseNamesThatFlatcUses(declaration);
            AssignIds(declaration);
            _names?.NameFields(declaration, declaration.Fields);
        }
        if (_file.Root is { } root)
        {
            ResolveType(root, _file.RootNamespace);
            if (root.Kind != TypeKind.Table)
            {
                throw Invalid(root.Position, "the root type must be a table");
            }
        }
    }

    private static void ResolveEnum(EnumDeclaration declaration)
    {
        if (declaration.Values.Count == 0)
        {
            throw Invalid(declaration.Position, $"enum {declaration.Name} has no values");
        }
        var names = new HashSet<string>();
        decimal next = 0;
        var first = true;
        decimal last = 0;
        foreach (var value in declaration.Values)
        {
            if (value.Text is not null)
            {
                next = Defaults.ParseInteger(value.Text, value.Position);
            }
            value.Value = declaration.IsFlags ? Shift(next, declaration, value.Position) : next;
            Defaults.CheckRange(value.Value, declaration.Underlying, value.Position);
            if (!names.Add(value.Name))
            {
                throw Invalid(value.Position, $"{declaration.Name}.{value.Name} is declared twice");
            }
            if (!first && next <= last)
            {
                throw Invalid(value.Position, $"the values of enum {declaration.Name} must be ascending");
            }
            first = false;
            last = next;
            next++;
        }
        CSharpNames.NameValues(declaration);
    }

    private static decimal Shift(decimal bit, EnumDeclaration declaration, SchemaPosition position)
    {
        if (declaration.Underlying.IsSigned)
        {
            throw Invalid(position, "bit_flags requires an unsigned type");
        }
        if (bit < 0 || bit >= declaration.Underlying.Size * 8)
        {
            throw Invalid(position, $"bit {bit} does not fit in {declaration.Underlying.Name}");
        }
        return 1UL << (int)bit;
    }

    private void ResolveUnion(UnionDeclaration declaration)
    {
        var names = new HashSet<string>();
        var next = 1;
        foreach (var member in declaration.Members)
        {
            ResolveType(member.Type, declaration.Namespace);
            if (member.Type.Kind != TypeKind.Table)
            {
                throw new SchemaException(
                    SchemaErrorKind.Unsupported,
                    member.Position,
                    "not supported: a union member that is not a table"
                );
            }
            var tag = member.TagText is null ? next : Defaults.ParseInteger(member.TagText, member.Position);
            if (tag < next || tag > 255)
            {
                throw Invalid(member.Position, $"the tags of union {declaration.Name} must ascend within 1 to 255");
            }
            // FlatBuffers' own name for a union without a member is NONE.
            if (member.Name == "NONE" || !names.Add(member.Name))
            {
                throw Invalid(member.Position, $"the member name {member.Name} is taken");
            }
            member.Tag = (int)tag;
            next = member.Tag + 1;
        }
        if (declaration.Members.Count == 0)
        {
            throw Invalid(declaration.Position, $"union {declaration.Name} has no members");
        }
        _names?.NameMembers(declaration);
    }

    private void ResolveFields(Declaration owner, List<Field> fields)
    {
        var names = new HashSet<string>();
        foreach (var field in fields)
        {
            ResolveType(field.Type, owner.Namespace);
            if (!names.Add(field.Name))
            {
                throw Invalid(field.Position, $"{owner.Name} has two fields named {field.Name}");
            }
            Defaults.Resolve(field, owner is StructDeclaration);
        }
    }

    /// <summary>
    /// flatc treats a union's tag as a separate field, and in some languages generates an extra function for a vector
    /// or string.
    /// </summary>
    private static void RefuseNamesThatFlatcUses(TableDeclaration table)
    {
        foreach (var field in table.Fields)
        {
            var suffix = field.Type.Kind switch
            {
                TypeKind.Union => "_type",
                TypeKind.Vector => "_length",
                TypeKind.Text => "_byte_vector",
                _ => null,
            };
            if (suffix is not null && table.Fields.Find(f => f.Name == field.Name + suffix) is { } other)
            {
                throw Invalid(
                    SchemaPosition.Later(field.Position, other.Position),
                    $"FlatBuffers needs the name {other.Name} for the field {field.Name}"
                );
            }
        }
    }

    private void ResolveType(TypeReference type, string space)
    {
        if (type.Kind == TypeKind.Vector)
        {
            ResolveType(type.Element!, space);
            if (type.Element!.Kind == TypeKind.Union)
            {
                throw new SchemaException(
                    SchemaErrorKind.Unsupported,
                    type.Position,
                    "not supported: a vector of unions, wrap the union in a table"
                );
            }
            return;
        }
        if (Scalar.Find(type.Name) is { } scalar)
        {
            type.Kind = TypeKind.Scalar;
            type.Scalar = scalar;
            return;
        }
        if (type.Name == "string")
        {
            type.Kind = TypeKind.Text;
            return;
        }
        for (var at = space; ; at = at.Contains('.') ? at.Substring(0, at.LastIndexOf('.')) : "")
        {
            if (_byName.TryGetValue(at.Length == 0 ? type.Name : at + "." + type.Name, out var found))
            {
                type.Declaration = found;
                type.Kind = found switch
                {
                    EnumDeclaration => TypeKind.Enum,
                    StructDeclaration => TypeKind.Struct,
                    UnionDeclaration => TypeKind.Union,
                    _ => TypeKind.Table,
                };
                return;
            }
            if (at.Length == 0)
            {
                throw new SchemaException(
                    SchemaErrorKind.UnknownType,
                    type.Position,
                    $"no type is named '{type.Name}'"
                );
            }
        }
    }

    private static void LayOut(StructDeclaration declaration, HashSet<StructDeclaration> outer)
    {
        if (declaration.IsLaidOut)
        {
            return;
        }
        if (!outer.Add(declaration))
        {
            throw Invalid(declaration.Position, $"struct {declaration.Name} holds itself");
        }
        if (declaration.Fields.Count == 0)
        {
            throw Invalid(declaration.Position, $"struct {declaration.Name} has no fields");
        }
        var offset = 0;
        foreach (var field in declaration.Fields)
        {
            if (field.Type.Kind is not (TypeKind.Scalar or TypeKind.Enum or TypeKind.Struct))
            {
                throw Invalid(
                    field.Position,
                    $"a struct can hold only scalars, enums and structs, not {field.Type.Text}"
                );
            }
            if (field.Type.Declaration is StructDeclaration inner)
            {
                LayOut(inner, outer);
                declaration.HasPadding |= inner.HasPadding;
            }
            var aligned = Align(offset, field.Type.Alignment);
            declaration.HasPadding |= aligned != offset;
            field.Offset = aligned;
            offset = aligned + field.Type.InlineSize;
            declaration.Alignment = Math.Max(declaration.Alignment, field.Type.Alignment);
        }
        declaration.Size = Align(offset, declaration.Alignment);
        declaration.HasPadding |= declaration.Size != offset;
        declaration.IsLaidOut = true;
        outer.Remove(declaration);
    }

    private static int Align(int offset, int alignment) => (offset + alignment - 1) / alignment * alignment;

    private static void AssignIds(TableDeclaration table)
    {
        var named = table.Fields.Count(f => f.Attributes.ContainsKey("id"));
        if (named != 0 && named != table.Fields.Count)
        {
            var missing = table.Fields.First(f => !f.Attributes.ContainsKey("id"));
            throw Invalid(missing.Position, $"either all fields of {table.Name} must have an id, or none");
        }
        if (named != 0)
        {
            foreach (var field in table.Fields)
            {
                var id = field.Attributes["id"];
                field.Id = (int)Math.Min(65536, Math.Max(-1, Defaults.ParseInteger(id.Value ?? "", id.Position)));
            }
            table.Fields = [.. table.Fields.OrderBy(f => f.Id)];
        }
        var next = 0;
        foreach (var field in table.Fields)
        {
            // A union takes two slots: a hidden one for its tag, and one for its value.
            var expected = next + (field.Type.Kind == TypeKind.Union ? 1 : 0);
            if (named == 0)
            {
                field.Id = expected;
            }
            else if (field.Id != expected)
            {
                throw Invalid(
                    field.Attributes["id"].Position,
                    $"the ids of {table.Name} must run from 0 without gaps: {expected} was expected, not {field.Id}"
                );
            }
            next = expected + 1;
        }
        table.Slots = next;
        if (next > 1024)
        {
            throw Invalid(table.Position, $"table {table.Name} has more than 1024 fields");
        }
    }

    private static SchemaException Invalid(SchemaPosition position, string message) =>
        new(SchemaErrorKind.Invalid, position, message);
}
