using Egregore.Generator.Schema;

namespace Egregore.Generator.Emit;

/// <summary>
/// Implements <c>IFlatTable</c> on a type that a game declares. Most members are implemented explicitly, so that a
/// game's code may use their names.
/// </summary>
internal static class DeclaredTableEmitter
{
    private const string Wire = "global::Egregore.Wire.";
    private const string Bytes = "global::System.ReadOnlySpan<byte>";

    /// <param name="code">Receives the type.</param>
    /// <param name="table">Its table; <see cref="Declaration.Declared"/> names the type.</param>
    /// <param name="head">As in <c>partial record Coin</c>.</param>
    /// <param name="emitMore">Writes further members.</param>
    public static void Emit(CodeWriter code, TableDeclaration table, string head, Action emitMore)
    {
        var self = table.CSharp;
        var owner = $"{Wire}IFlatTable<{self}>";
        code.Open($"{head} : {owner}");
        emitMore();
        RecordEmitter.EmitSchema(code, table);
        code.Line();
        code.Open($"int {owner}.SizeMax");
        code.Open("get");
        RecordEmitter.EmitSizeBody(code, table, table.LiveFields);
        code.Line($"return {Wire}FlatSize.Root + size;");
        code.Close();
        code.Close();
        code.Line();
        code.Line($"static {Wire}VerifyError {owner}.TryRead({Bytes} buffer, out {self}? value) =>");
        code.Line($"    ReadFlat(buffer, {Wire}VerifyLimits.Default, out value);");
        code.Line();
        code.Line(
            $"static {Wire}VerifyError {owner}.TryRead({Bytes} buffer, {Wire}VerifyLimits limits, out {self}? value) =>"
        );
        code.Line("    ReadFlat(buffer, limits, out value);");
        code.Line();
        EmitRead(code, table);
        code.Line();
        code.Open($"int {owner}.Write(global::System.Span<byte> destination)");
        code.Line($"var writer = new {Wire}FlatWriter(destination);");
        code.Line("var value = this;");
        WriteEmitter.EmitBody(code, table.LiveFields);
        code.Line("writer.Patch(0, table);");
        code.Line("return writer.Length;");
        code.Close();
        code.Close();
    }

    private static void EmitRead(CodeWriter code, TableDeclaration table)
    {
        code.Open(
            $"private static {Wire}VerifyError ReadFlat({Bytes} buffer, {Wire}VerifyLimits limits, out "
                + $"{table.CSharp}? value)"
        );
        code.Line("value = null;");
        code.Line(
            $"{Wire}VerifyError error = {Wire}FlatVerifier.Begin(buffer, limits, out var verifier, out int root);"
        );
        code.Open("if (error != 0)");
        code.Line("return error;");
        code.Close();
        code.Line("error = verifier.EnterTable(root, out var table);");
        foreach (var field in table.LiveFields)
        {
            ViewEmitter.EmitCheck(code, field);
        }
        code.Open("if (error != 0)");
        code.Line("return error;");
        code.Close();
        code.Line($"var _table = new {Wire}FlatTableReader(buffer, root);");
        foreach (var field in table.LiveFields)
        {
            EmitStructs(code, field);
        }
        code.Line($"value = new {table.CSharp}({string.Join(", ", table.LiveFields.Select(Value))});");
        code.Line("return error;");
        code.Close();
    }

    /// <summary>Reads structs and vectors of structs, which need statements.</summary>
    private static void EmitStructs(CodeWriter code, Field field)
    {
        if (field.Type.Declaration is StructDeclaration { Size: var size })
        {
            code.Line($"var of{field.Id} = _table.GetStruct({field.Id}, {size});");
        }
        if (field.Type.Element?.Declaration is StructDeclaration element)
        {
            const string Array = "global::System.Collections.Immutable.ImmutableArray";
            code.Line($"var bytes{field.Id} = _table.GetStructs({field.Id}, {element.Size});");
            code.Line(
                $"var of{field.Id} = {Array}.CreateBuilder<{element.CSharp}>(bytes{field.Id}.Length / {element.Size});"
            );
            code.Open($"for (int i = 0; i < bytes{field.Id}.Length; i += {element.Size})");
            code.Line($"var bytes = bytes{field.Id}.Slice(i);");
            code.Line($"of{field.Id}.Add({DeclaredStruct.Read(element, "bytes", 0)});");
            code.Close();
        }
    }

    private static string Value(Field field) =>
        field.Type switch
        {
            { Declaration: StructDeclaration type } =>
                $"of{field.Id}.IsEmpty ? {(field.IsValue ? "default" : "null")} : "
                    + DeclaredStruct.Read(type, "of" + field.Id, 0),
            { Element.Declaration: StructDeclaration } => $"of{field.Id}.MoveToImmutable()",
            { IsBytes: true } => ViewEmitter.Value(field) + ".ToArray()",
            { Kind: TypeKind.Vector } => ViewEmitter.Value(field) + ".ToImmutableArray()",
            _ => ViewEmitter.Value(field),
        };
}
