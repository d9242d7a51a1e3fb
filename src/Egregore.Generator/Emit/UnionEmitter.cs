using Egregore.Generator.Schema;

namespace Egregore.Generator.Emit;

/// <summary>
/// Writes a union: an enum of tags, a record for the object form with a factory for each member, and the parts that
/// tables embed. On the wire it is a <c>ubyte</c> tag in the slot before the member's offset.
/// </summary>
internal static class UnionEmitter
{
    public static string Emit(UnionDeclaration union)
    {
        var name = Identifiers.Escape(union.TypeName);
        var code = CodeWriter.ForFile(union.CSharpNamespace);
        code.Line($"/// <summary>Which member a <see cref=\"{union.CSharp}\"/> holds.</summary>");
        code.OpenType(union, $"enum {union.TagsName} : byte");
        code.Line("/// <summary>No member.</summary>");
        code.Line("None = 0,");
        foreach (var member in union.Members)
        {
            code.Line($"/// <summary>A <see cref=\"{member.Table.CSharp}\"/>.</summary>");
            code.Line($"{member.CSharp} = {member.Tag},");
        }
        code.Close();
        code.Line();
        code.Summary(union.Documentation, $"Union <c>{union.Name}</c> of the schema: one of its members.");
        code.OpenType(union, $"sealed record {name}");
        code.Open($"private {name}({union.CSharpTags} type, object value)");
        code.Line("Type = type;");
        code.Line("Value = value;");
        code.Close();
        code.Line();
        code.Line("/// <summary>The member that the union holds.</summary>");
        code.Line($"public {union.CSharpTags} Type {{ get; }}");
        code.Line();
        code.Line("/// <summary>The member.</summary>");
        code.Line("public object Value { get; }");
        foreach (var member in union.Members)
        {
            code.Line();
            code.Line($"/// <summary>Holds a <see cref=\"{member.Table.CSharp}\"/>.</summary>");
            code.Line(
                $"public static {union.CSharp} {member.CSharp}({member.Table.CSharp} value) => "
                    + $"new({union.CSharpTags}.{member.CSharp}, value);"
            );
        }
        code.Line();
        code.Line("/// <summary>The member's contribution to the maximum size.</summary>");
        code.Open("internal int SizeMaxOf()");
        Switch(code, union, m => $"return (({m.Table.CSharp})Value).SizeMaxOf();", "return 0;");
        code.Close();
        code.Line();
        code.Line("/// <summary>Writes the member and returns its position.</summary>");
        code.Open("internal int WriteTable(ref global::Egregore.Protocol.FlatWriter writer)");
        Switch(
            code,
            union,
            m => $"return {m.Table.CSharp}.WriteTable(ref writer, ({m.Table.CSharp})Value);",
            "throw new global::System.InvalidOperationException();"
        );
        code.Close();
        code.Close();
        return code.ToString();

        static void Switch(CodeWriter code, UnionDeclaration union, Func<UnionMember, string> body, string otherwise)
        {
            code.Open("switch (Type)");
            foreach (var member in union.Members)
            {
                code.Line($"case {union.CSharpTags}.{member.CSharp}:");
                code.Line("    " + body(member));
            }
            code.Line("default:");
            code.Line("    " + otherwise);
            code.Close();
        }
    }

    /// <summary>Writes the tag's property, and a reader for each member.</summary>
    public static void EmitViewProperties(CodeWriter code, Field field)
    {
        var union = (UnionDeclaration)field.Type.Declaration!;
        code.Line(
            $"public {union.CSharpTags} {field.Property}Type => ({union.CSharpTags})_table.Get<byte>({field.Id - 1});"
        );
        foreach (var member in union.Members)
        {
            code.Line();
            code.Line(
                $"/// <summary>Field <c>{field.Name}</c> when its tag is <c>{member.Name}</c>, without fields "
                    + $"otherwise.</summary>"
            );
            var view = member.Table.CSharpView;
            code.Line(
                $"public {view} {field.Property}As{member.CSharpName} => {field.Property}Type == "
                    + $"{union.CSharpTags}.{member.CSharp} ? new {view}(_table.GetTable({field.Id})) : default;"
            );
        }
    }

    /// <summary>Returns an expression that converts a view's union to a record.</summary>
    public static string FromView(Field field)
    {
        var union = (UnionDeclaration)field.Type.Declaration!;
        var arms = string.Concat(
            union.Members.Select(m =>
                $"{union.CSharpTags}.{m.CSharp} => "
                + $"{union.CSharp}.{m.CSharp}({m.Table.CSharp}.From(view.{field.Property}As{m.CSharpName})), "
            )
        );
        return $"(view.{field.Property}Type switch {{ {arms}_ => null }})";
    }

    public static void EmitCheck(CodeWriter code, Field field)
    {
        var union = (UnionDeclaration)field.Type.Declaration!;
        code.Open("if (error == 0)");
        code.Line(
            $"error = verifier.UnionField(table, {field.Id}, {(field.IsRequired ? "true" : "false")}, out byte "
                + $"tag, out int target);"
        );
        code.Open("if (error == 0 && target != 0)");
        code.Open("switch (tag)");
        foreach (var member in union.Members)
        {
            code.Line($"case {member.Tag}:");
            code.Line($"    error = {member.Table.CSharpView}.Verify(ref verifier, target);");
            code.Line("    break;");
        }
        code.Line("default:");
        code.Line("    error = global::Egregore.Protocol.VerifyError.UnknownUnionType;");
        code.Line("    break;");
        code.Close();
        code.Close();
        code.Close();
    }
}
