using System.Text;
using Egregore.Generator.Schema;

namespace Egregore.Generator.Emit;

/// <summary>
/// 64-bit FNV-1a over a table's fields, and over every declaration they refer to, each once in order of first mention.
/// It is a fingerprint, which recorded matches store. Only <c>LayoutComparison</c> decides what is compatible.
/// </summary>
internal static class SchemaHash
{
    public static ulong Of(TableDeclaration table)
    {
        var text = new StringBuilder();
        var seen = new HashSet<Declaration>();
        Describe(table, text, seen);
        return Of(text.ToString());
    }

    public static ulong Of(string text)
    {
        var hash = 14695981039346656037;
        foreach (var value in Encoding.UTF8.GetBytes(text))
        {
            hash = unchecked((hash ^ value) * 1099511628211);
        }
        return hash;
    }

    private static void Describe(Declaration declaration, StringBuilder text, HashSet<Declaration> seen)
    {
        if (!seen.Add(declaration))
        {
            return;
        }
        List<Field> fields = [];
        switch (declaration)
        {
            case TableDeclaration table:
                text.Append("table ").Append(table.StoredName).Append('\n');
                fields = table.Fields;
                break;
            case StructDeclaration value:
                text.Append("struct ").Append(value.StoredName).Append('\n');
                fields = value.Fields;
                break;
            case EnumDeclaration value:
                text.Append("enum ").Append(value.StoredName).Append(':').Append(value.Underlying.Name).Append('\n');
                break;
        }
        foreach (var field in fields)
        {
            text.Append(field.Id)
                .Append(' ')
                .Append(field.Offset)
                .Append(' ')
                .Append(field.Name)
                .Append(':')
                .Append(field.Type.Text)
                .Append('=')
                .Append(field.DefaultCSharp.Replace("@", ""))
                .Append(field.IsOptional ? " null" : "")
                .Append(field.IsRequired ? " required" : "")
                .Append('\n');
        }
        foreach (var type in fields.Select(f => f.Type.Element ?? f.Type))
        {
            if (type.Declaration is not null)
            {
                Describe(type.Declaration, text, seen);
            }
        }
    }
}
