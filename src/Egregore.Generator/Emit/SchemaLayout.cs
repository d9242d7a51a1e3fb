using System.Globalization;
using System.Text;
using Egregore.Generator.Schema;

namespace Egregore.Generator.Emit;

/// <summary>Writes <c>TableSchema.Layout</c>, whose format docs/reference/journal.md describes.</summary>
internal static class SchemaLayout
{
    /// <summary>Empty if it would add nothing to the list of fields, and for the protocol's messages.</summary>
    public static string Of(TableDeclaration table)
    {
        var hasTypes = table.Fields.Exists(field => DeclarationOf(field) is not null);
        if (
            table.Namespace == "Egregore.Protocol"
            || !(hasTypes || table.Fields.Exists(field => field.IsKey || field.RenamedFrom.Length > 0))
        )
        {
            return "";
        }
        var text = new StringBuilder();
        foreach (var declaration in Within(table))
        {
            Write(text, declaration);
        }
        return text.ToString();
    }

    /// <summary>Writes <c>TableSchema.Initials</c>.</summary>
    public static string InitialsOf(TableDeclaration table) =>
        string.Concat(
            from declaration in Within(table)
            from field in FieldsOf(declaration)
            where field.Initial.Length > 0
            select $"{declaration.StoredName}|{field.Name}|{field.Initial};"
        );

    /// <summary>A table, and the declarations that it uses at any depth.</summary>
    private static List<Declaration> Within(TableDeclaration table)
    {
        var declarations = new List<Declaration> { table };
        for (var i = 0; i < declarations.Count; i++)
        {
            foreach (var used in FieldsOf(declarations[i]).Select(DeclarationOf))
            {
                if (used is not (null or UnionDeclaration) && !declarations.Contains(used))
                {
                    declarations.Add(used);
                }
            }
        }
        return declarations;
    }

    private static List<Field> FieldsOf(Declaration declaration) =>
        (declaration as TableDeclaration)?.Fields ?? (declaration as StructDeclaration)?.Fields ?? [];

    private static void Write(StringBuilder text, Declaration declaration)
    {
        switch (declaration)
        {
            case EnumDeclaration values:
                var kind = values.IsFlags || values.HasFlagsAttribute ? "flags" : "enum";
                text.Append($"{kind}|{values.StoredName}|{values.Underlying.Name};");
                foreach (var value in values.Values)
                {
                    var number = value.Value.ToString(CultureInfo.InvariantCulture);
                    text.Append($"{number}|{value.Name}||||{Plain(value.RenamedFrom)};");
                }
                break;
            default:
                var table = declaration as TableDeclaration;
                var fields = FieldsOf(declaration);
                text.Append($"{(table is null ? "struct" : "table")}|{declaration.StoredName}|{table?.Form?.Note};");
                for (var i = 0; i < fields.Count; i++)
                {
                    var field = fields[i];
                    text.Append($"{(table is null ? i : field.Id)}|{field.Name}|{field.Type.Text}|{field.DefaultText}|")
                        .Append(field.IsKey ? "k" : "")
                        .Append(field.IsRequired ? "r" : "")
                        .Append(field.IsDeprecated ? "d" : "")
                        .Append(field.IsValue ? "v" : "")
                        .Append($"|{Plain(field.RenamedFrom)};");
                }
                break;
        }
    }

    private static Declaration? DeclarationOf(Field field) => (field.Type.Element ?? field.Type).Declaration;

    private static string Plain(string names) => new([.. names.Where(c => char.IsLetterOrDigit(c) || c == ',')]);
}
