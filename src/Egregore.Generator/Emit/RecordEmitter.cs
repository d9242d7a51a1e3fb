using Egregore.Generator.Schema;

namespace Egregore.Generator.Emit;

/// <summary>Writes a table's object form: properties, equality, schema, reading and writing.</summary>
internal static class RecordEmitter
{
    private const string Wire = "global::Egregore.Protocol.";
    private const string Bytes = "global::System.ReadOnlySpan<byte>";
    private const string Immutable = "global::System.Collections.Immutable.ImmutableArray";

    public static string Emit(TableDeclaration table)
    {
        var fields = table.LiveFields;
        var code = CodeWriter.ForFile(table.CSharpNamespace);
        code.Summary(table.Documentation, $"Table <c>{table.Name}</c> of the schema, in its object form.");
        code.OpenType(
            table,
            $"sealed partial record {Identifiers.Escape(table.TypeName)} : {Wire}IFlatTable<{table.CSharp}>"
        );
        EmitSchema(code, table);
        foreach (var field in fields)
        {
            code.Line();
            code.Summary(field.Documentation, $"Field <c>{field.Name}</c>.");
            code.Line(Property(field));
        }
        EmitReading(code, table, fields);
        EmitSize(code, table, fields);
        WriteEmitter.Emit(code, table, fields);
        EmitEquality(code, table, fields);
        // The compiler's ToString would print all values, and browsers would load that code without ever using it.
        code.Line();
        code.Line("/// <summary>The record's name.</summary>");
        code.Line($"public override string ToString() => \"{table.TypeName}\";");
        code.Close();
        return code.ToString();
    }

    /// <summary>Returns the C# condition under which a field is written.</summary>
    public static string Presence(Field field)
    {
        var property = field.Written;
        return field.Type.Kind switch
        {
            _ when field.IsAlwaysPresent || field.HasDefaultString => "true",
            _ when field.IsOptional => $"{field.Getter} is not null",
            TypeKind.Scalar when field.Type.Scalar!.IsReal =>
                $"!{Wire}FlatWriter.IsSame({property}, {field.DefaultCSharp})",
            TypeKind.Scalar or TypeKind.Enum => $"{property} != {field.DefaultCSharp}",
            TypeKind.Struct or TypeKind.Table or TypeKind.Union => $"{property} is not null",
            TypeKind.Text => $"{property}.Length != 0",
            TypeKind.Vector when field.Type.IsBytes => $"!{property}.IsEmpty",
            _ => $"!{property}.IsDefaultOrEmpty",
        };
    }

    private static string Property(Field field)
    {
        var type = field.Type;
        var required = field.IsRequired ? "required " : "";
        (var name, var initial) = type.Kind switch
        {
            TypeKind.Scalar or TypeKind.Enum when field.IsOptional => (type.CSharp + "?", ""),
            TypeKind.Scalar or TypeKind.Enum => (type.CSharp, $" = {field.DefaultCSharp};"),
            TypeKind.Text => ("string", " = \"\";"),
            TypeKind.Vector when type.IsBytes => ("global::System.ReadOnlyMemory<byte>", ""),
            TypeKind.Vector => (
                $"{Immutable}<{type.Element!.CSharp}>",
                $" = {Immutable}<{type.Element.CSharp}>.Empty;"
            ),
            _ => (type.CSharp + (field.IsRequired ? "" : "?"), ""),
        };
        return $"public {required}{name} {field.Property} {{ get; init; }}{(field.IsRequired ? "" : initial)}";
    }

    /// <summary>Writes the property that describes the table's schema.</summary>
    public static void EmitSchema(CodeWriter code, TableDeclaration table)
    {
        code.Line("/// <inheritdoc/>");
        code.Line($"public static {Wire}TableSchema Schema {{ get; }} = new(");
        code.Line($"    {CodeWriter.Quote(table.StoredName)},");
        code.Line("    [");
        foreach (var field in table.Fields)
        {
            var flags = $"{(field.IsRequired ? "true" : "false")}, {(field.IsDeprecated ? "true" : "false")}";
            code.Line(
                $"        new({field.Id}, {CodeWriter.Quote(field.Name)}, {CodeWriter.Quote(field.Type.Text)}, "
                    + $"{CodeWriter.Quote(field.DefaultText ?? "")}, {flags}),"
            );
        }
        code.Line("    ],");
        var initials = SchemaLayout.InitialsOf(table) is { Length: > 0 } all
            ? $", Initials = {CodeWriter.Quote(all)}"
            : "";
        var layout = SchemaLayout.Of(table) is { Length: > 0 } text
            ? $" {{ Layout = {CodeWriter.Quote(text)}{initials} }}"
            : "";
        code.Line($"    0x{SchemaHash.Of(table):x16}ul){layout};");
    }

    private static void EmitReading(CodeWriter code, TableDeclaration table, List<Field> fields)
    {
        code.Line();
        code.Line("/// <inheritdoc/>");
        code.Line(
            $"public static {Wire}VerifyError TryRead({Bytes} buffer, out {table.CSharp}? value) => TryRead(buffer, "
                + $"{Wire}VerifyLimits.Default, out value);"
        );
        code.Line();
        code.Line("/// <inheritdoc/>");
        code.Open(
            $"public static {Wire}VerifyError TryRead({Bytes} buffer, {Wire}VerifyLimits limits, out "
                + $"{table.CSharp}? value)"
        );
        code.Line($"{Wire}VerifyError error = {table.CSharpView}.TryRead(buffer, limits, out var view);");
        code.Line("value = error == 0 ? From(view) : null;");
        code.Line("return error;");
        code.Close();
        code.Line();
        code.Line("/// <summary>Copies a verified view.</summary>");
        code.Open($"public static {table.CSharp} From({table.CSharpView} view)");
        foreach (var field in fields.Where(IsTableVector))
        {
            var element = field.Type.Element!.CSharp;
            code.Line($"var of{field.Property} = {Immutable}.CreateBuilder<{element}>(view.{field.Property}.Count);");
            code.Open($"for (int i = 0; i < view.{field.Property}.Count; i++)");
            code.Line($"of{field.Property}.Add({element}.From(view.{field.Property}[i]));");
            code.Close();
        }
        code.Open($"return new {table.CSharp}");
        foreach (var field in fields)
        {
            code.Line($"{field.Property} = {Copy(field)},");
        }
        code.Close("};");
        code.Close();
    }

    private static bool IsTableVector(Field field) =>
        field.Type.Kind == TypeKind.Vector && field.Type.Element!.Kind == TypeKind.Table;

    private static string Copy(Field field) =>
        field.Type.Kind switch
        {
            TypeKind.Struct when !field.IsRequired => $"view.Has{field.Property} ? view.{field.Property} : null",
            TypeKind.Table when !field.IsRequired =>
                $"view.Has{field.Property} ? {field.Type.CSharp}.From(view.{field.Property}) : null",
            TypeKind.Table => $"{field.Type.CSharp}.From(view.{field.Property})",
            TypeKind.Union => $"{UnionEmitter.FromView(field)}{(field.IsRequired ? "!" : "")}",
            TypeKind.Vector when field.Type.IsBytes => $"view.{field.Property}.ToArray()",
            TypeKind.Vector when IsTableVector(field) => $"of{field.Property}.MoveToImmutable()",
            TypeKind.Vector => $"view.{field.Property}.ToImmutableArray()",
            _ => $"view.{field.Property}",
        };

    private static void EmitSize(CodeWriter code, TableDeclaration table, List<Field> fields)
    {
        code.Line();
        code.Line("/// <inheritdoc/>");
        code.Line($"public int SizeMax => {Wire}FlatSize.Root + SizeMaxOf();");
        code.Line();
        code.Line("/// <summary>The table's contribution to the maximum size.</summary>");
        code.Open("internal int SizeMaxOf()");
        code.Line("var value = this;");
        code.Line("int size = 0;");
        EmitSizeBody(code, table, fields);
        code.Line("return size;");
        code.Close();
    }

    /// <summary>Writes statements that add the largest size of the table <c>value</c> to <c>size</c>.</summary>
    public static void EmitSizeBody(CodeWriter code, TableDeclaration table, List<Field> fields)
    {
        var inline =
            table.Form?.Note == "union"
                ? fields.Max(f => f.Type.InlineSize)
                : fields.Sum(f => f.Type.InlineSize + (f.Type.Kind == TypeKind.Union ? 1 : 0));
        var depth = table.Form is null ? "2" : "depth + 1";
        WriteEmitter.EmitConversions(code, fields);
        code.Line($"size += {Wire}FlatSize.Table({table.Slots}, {inline});");
        foreach (var field in fields)
        {
            var name = field.Written;
            if (field.Type.Codec is { } codec)
            {
                code.Line($"size = {Presence(field)} ? {codec}.AddSize({name}, size, {depth}) : size;");
                continue;
            }
            var part = field.Type.Kind switch
            {
                TypeKind.Text => $"{Wire}FlatSize.Text({name})",
                TypeKind.Table or TypeKind.Union => field.IsRequired
                    ? $"{name}.SizeMaxOf()"
                    : $"({name} is null ? 0 : {name}.SizeMaxOf())",
                TypeKind.Vector when field.Type.IsBytes => $"{Wire}FlatSize.Vector({name}.Length, 1)",
                TypeKind.Vector when field.Type.Element!.Kind == TypeKind.Text => $"{Wire}FlatSize.Texts({Span(name)})",
                TypeKind.Vector => $"{Wire}FlatSize.Vector({Span(name)}.Length, {field.Type.Element!.InlineSize})",
                _ => null,
            };
            if (part is not null)
            {
                code.Line($"size = checked(size + {part});");
            }
            if (IsTableVector(field))
            {
                code.Open($"foreach (var item in {Span(name)})");
                code.Line(
                    field.Type.Element!.Codec is { } items
                        ? $"size = {items}.AddSize(item, size, {depth});"
                        : "size = checked(size + item.SizeMaxOf());"
                );
                code.Close();
            }
        }

        static string Span(string name) => $"{name}.AsSpan()";
    }

    /// <summary>Writes equality by value, including the elements of vectors.</summary>
    public static void EmitEquality(CodeWriter code, TableDeclaration table, List<Field> fields)
    {
        code.Line();
        code.Line("/// <summary>Compares by value, including vector elements.</summary>");
        code.Open($"public bool Equals({table.CSharp}? other)");
        code.Line("if (other is null)");
        code.Line("{");
        code.Line("    return false;");
        code.Line("}");
        // C# compares the collections within these by reference. Equal values have equal bytes.
        var nested = fields.FindAll(field => field.IsConverted || (field.Type.Element ?? field.Type).Codec is not null);
        fields = [.. fields.Except(nested)];
        string[] bytes = nested.Count == 0 ? [] : ["global::Egregore.World.FlatValues.HaveSameBytes(this, other)"];
        var all = string.Join(" && ", fields.Select(Equality).Concat(bytes));
        code.Line($"return {(all.Length == 0 ? "true" : all)};");
        code.Close();
        code.Line();
        code.Line("/// <inheritdoc/>");
        code.Open("public override int GetHashCode()");
        code.Line("var hash = new global::System.HashCode();");
        foreach (var field in fields)
        {
            if (field.Type.IsBytes)
            {
                code.Line($"hash.AddBytes(this.{field.Property}.Span);");
            }
            else if (field.Type.Kind == TypeKind.Vector)
            {
                code.Open($"foreach (var item in this.{field.Property}.AsSpan())");
                code.Line("hash.Add(item);");
                code.Close();
            }
            else
            {
                code.Line($"hash.Add(this.{field.Property});");
            }
        }
        code.Line("return hash.ToHashCode();");
        code.Close();
    }

    private static string Equality(Field field)
    {
        var name = field.Property;
        var own = "this." + name;
        return field.Type.Kind switch
        {
            TypeKind.Vector when field.Type.IsBytes =>
                $"global::System.MemoryExtensions.SequenceEqual({own}.Span, other.{name}.Span)",
            TypeKind.Vector => $"global::System.MemoryExtensions.SequenceEqual({own}.AsSpan(), other.{name}.AsSpan())",
            TypeKind.Scalar when field.Type.Scalar!.IsReal => $"{own}.Equals(other.{name})",
            TypeKind.Struct when field.Member is not null => $"{own}.Equals(other.{name})",
            _ => $"{own} == other.{name}",
        };
    }
}
