using Egregore.Generator.Schema;

namespace Egregore.Generator.Emit;

/// <summary>
/// Writes the code that writes a table: inline fields by descending alignment, then what they refer to, by id.
/// </summary>
internal static class WriteEmitter
{
    private const string Wire = "global::Egregore.Protocol.";

    public static void Emit(CodeWriter code, TableDeclaration table, List<Field> fields)
    {
        code.Line();
        code.Line("/// <inheritdoc/>");
        code.Open("public int Write(global::System.Span<byte> destination)");
        code.Line($"var writer = new {Wire}FlatWriter(destination);");
        code.Line("writer.Patch(0, WriteTable(ref writer, this));");
        code.Line("return writer.Length;");
        code.Close();
        code.Line();
        code.Line("/// <summary>Appends the table and returns its position.</summary>");
        code.Open($"internal static int WriteTable(ref {Wire}FlatWriter writer, {table.CSharp} value)");
        EmitBody(code, fields);
        code.Line("return table;");
        code.Close();
    }

    /// <summary>Writes the table <c>value</c> to <c>writer</c>; its position is then in <c>table</c>.</summary>
    public static void EmitBody(CodeWriter code, List<Field> fields)
    {
        EmitConversions(code, fields);
        code.Line("int slots = 0;");
        foreach (var field in fields)
        {
            code.Line($"bool has{field.Property} = {RecordEmitter.Presence(field)};");
            code.Line($"slots = has{field.Property} ? {field.Id + 1} : slots;");
        }
        var wide = string.Join(" || ", fields.Where(f => f.Type.Alignment == 8).Select(f => "has" + f.Property));
        code.Line($"int table = writer.BeginTable(slots, {(wide.Length == 0 ? "false" : wide)});");
        foreach (var field in fields.OrderByDescending(f => f.Type.Alignment).ThenBy(f => f.Id))
        {
            EmitInline(code, field);
        }
        foreach (var field in fields.Where(f => f.Type.Kind == TypeKind.Union))
        {
            code.Open($"if (has{field.Property})");
            code.Line($"writer.Add(table, slots, {field.Id - 1}, (byte)value.{field.Property}!.Type);");
            code.Close();
        }
        code.Line("writer.EndTable(table, slots);");
        foreach (var field in fields.Where(field => field.Type.IsReference))
        {
            code.Open($"if (has{field.Property})");
            EmitReferred(code, field);
            code.Close();
        }
    }

    /// <summary>An expression for a scalar or an enum that has the same bytes for equal values.</summary>
    public static string Canonical(TypeReference type, string value) =>
        type.Scalar switch
        {
            { IsBool: true } => $"(byte)({value} ? 1 : 0)",
            { IsReal: true } => $"{Wire}FlatWriter.Canonical({value})",
            _ => value,
        };

    /// <summary>Declares the variables of the fields that are converted.</summary>
    public static void EmitConversions(CodeWriter code, List<Field> fields)
    {
        foreach (var field in fields.Where(field => field.IsConverted))
        {
            var (convert, present) = (field.Member!.ToFlat, $"present{field.Id}");
            var absent = field.Type.Kind == TypeKind.Text ? "\"\"" : "default";
            var value = field is { IsOptional: true, Type.IsReference: true }
                ? $"{field.Getter} is {{ }} {present} ? {CodeWriter.Fill(convert, [present])} : {absent}"
                : CodeWriter.Fill(convert, [field.Getter]);
            code.Line($"var {field.Written} = {value};");
        }
    }

    private static void EmitInline(CodeWriter code, Field field)
    {
        var name = field.Property;
        if (field.Type.IsReference)
        {
            code.Line($"int at{name} = has{name} ? writer.AddOffset(table, slots, {field.Id}) : 0;");
            return;
        }
        code.Open($"if (has{name})");
        if (field.Type.Kind == TypeKind.Struct)
        {
            var value = field.IsAlwaysPresent ? field.Written : $"{field.Written}.GetValueOrDefault()";
            var room = $"writer.Slot(table, slots, {field.Id}, {field.Type.InlineSize})";
            DeclaredStruct.EmitWrite(code, (StructDeclaration)field.Type.Declaration!, value, room);
        }
        else
        {
            var value = field.IsOptional ? $"{field.Written}.GetValueOrDefault()" : field.Written;
            code.Line($"writer.Add(table, slots, {field.Id}, {Canonical(field.Type, value)});");
        }
        code.Close();
    }

    private static void EmitReferred(CodeWriter code, Field field)
    {
        var name = field.Property;
        var type = field.Type;
        switch (type.Kind)
        {
            case TypeKind.Text:
                code.Line($"writer.String(at{name}, {field.Written});");
                break;
            case TypeKind.Table:
                code.Line(
                    $"writer.Patch(at{name}, {type.Codec ?? type.CSharp}.WriteTable(ref writer, {field.Written}!));"
                );
                break;
            case TypeKind.Union:
                code.Line($"writer.Patch(at{name}, {field.Written}!.WriteTable(ref writer));");
                break;
            case TypeKind.Vector when type.IsBytes:
                code.Line($"writer.Bytes(at{name}, {field.Written}.Span);");
                break;
            case TypeKind.Vector when type.Element!.Kind == TypeKind.Text:
                code.Line($"writer.Strings(at{name}, {field.Written}.AsSpan());");
                break;
            case TypeKind.Vector when type.Element!.Kind == TypeKind.Table:
                code.Line($"int element = writer.OffsetVector(at{name}, {field.Written}.AsSpan().Length);");
                code.Open($"foreach (var item in {field.Written}.AsSpan())");
                code.Line(
                    $"writer.Patch(element, {type.Element.Codec ?? type.Element.CSharp}.WriteTable(ref writer, item));"
                );
                code.Line("element += 4;");
                code.Close();
                break;
            case TypeKind.Vector when type.Element is { Kind: TypeKind.Struct } or { Scalar.IsReal: true }:
                var size = type.Element.InlineSize;
                code.Line(
                    $"var room = writer.Vector(at{name}, {field.Written}.AsSpan().Length, {size}, "
                        + $"{type.Element.Alignment});"
                );
                code.Open($"foreach (var item in {field.Written}.AsSpan())");
                if (type.Element.Declaration is StructDeclaration element)
                {
                    DeclaredStruct.EmitWrite(code, element, "item", "room");
                }
                else
                {
                    code.Line($"{DeclaredStruct.Marshal}Write(room, {Canonical(type.Element, "item")});");
                }
                code.Line($"room = room.Slice({size});");
                code.Close();
                break;
            default:
                code.Line($"writer.Values(at{name}, {field.Written}.AsSpan());");
                break;
        }
    }
}
