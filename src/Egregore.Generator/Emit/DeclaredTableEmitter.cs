using Egregore.Generator.Schema;

namespace Egregore.Generator.Emit;

/// <summary>
/// Implements <c>IFlatTable</c> on a type that a game declares. Most members are implemented explicitly, so that a
/// game's code may use their names.
/// </summary>
internal static class DeclaredTableEmitter
{
    private const string Wire = "global::Egregore.Protocol.";
    private const string Values = "global::Egregore.World.FlatValues.";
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
        code.Line("var value = this;");
        code.Line($"int size = {Wire}FlatSize.Root;");
        RecordEmitter.EmitSizeBody(code, table, table.LiveFields);
        code.Line("return size;");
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

    /// <summary>Writes <c>IsCopyOf</c> for a record of numbers, strings and structs.</summary>
    public static void EmitIsCopyOf(CodeWriter code, TableDeclaration table)
    {
        if (!table.LiveFields.TrueForAll(IsPlain))
            return;
        code.Line($"bool {Wire}IFlatTable<{table.CSharp}>.IsCopyOf({table.CSharp} other) =>");
        code.Line($"    {AreSame(table.LiveFields, "")};");

        static bool IsPlain(Field field) =>
            field
                is { IsConverted: false }
                    and (
                        { Type.Kind: TypeKind.Struct, IsValue: true }
                        or { Type.Kind: TypeKind.Text }
                        or { Type: { IsReference: false, Scalar.IsReal: false } }
                        or { Type: { IsReference: false, Scalar.IsReal: true }, IsOptional: false }
                    );

        static string AreSame(IEnumerable<Field> fields, string path) =>
            string.Join(
                " && ",
                fields.Select(field => IsSame(field.Type, $"{path}.{field.Property}")).DefaultIfEmpty("true")
            );

        static string IsSame(TypeReference type, string path) =>
            type switch
            {
                { Declaration: StructDeclaration inner } => AreSame(inner.Fields, path),
                { Scalar.IsReal: true } => $"{Wire}FlatWriter.IsSame(this{path}, other{path})",
                _ => $"this{path} == other{path}",
            };
    }

    /// <summary>Writes a class for each nested table, whose own type need not be partial or the game's.</summary>
    public static void EmitCodecs(CodeWriter code, TableDeclaration[] tables)
    {
        code.Line();
        code.Open($"private static class {DeclaredForm.Codecs}");
        foreach (var table in tables)
        {
            code.Open($"public static class {table.Name}_");
            EmitCodec(code, table, table.Form!);
            code.Close();
        }
        code.Close();
    }

    private static void EmitCodec(CodeWriter code, TableDeclaration table, DeclaredForm form)
    {
        code.Line(form.Keys.Length == 0 ? "" : $"public static readonly {form.Keys};");
        code.Open($"public static int AddSize({table.CSharp} value, int size, int depth)");
        code.Line($"{Values}CheckBounds(size, depth);");
        code.Line(form.Guard.Length == 0 ? "" : $"if (!({form.Guard})) throw {Values}Unwritable(value);");
        RecordEmitter.EmitSizeBody(code, table, table.LiveFields);
        code.Line("return size;");
        code.Close();
        code.Open($"public static int WriteTable(ref {Wire}FlatWriter writer, {table.CSharp} value)");
        WriteEmitter.EmitBody(code, table.LiveFields);
        code.Line("return table;");
        code.Close();
        ViewEmitter.EmitVerify(code, table);
        code.Open($"public static {table.CSharp} Read({Wire}FlatTableReader _table)");
        code.Line($"return {CodeWriter.Fill(form.Factory, ReadFields(code, table))};");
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
        // A game's constructors may refuse the values of a hostile client.
        code.Open("try");
        code.Line($"value = new {table.CSharp}({string.Join(", ", ReadFields(code, table))});");
        code.Close();
        code.Open("catch (global::System.Exception)");
        code.Line($"error = {Wire}VerifyError.ValueInvalid;");
        code.Close();
        code.Line("return error;");
        code.Close();
    }

    /// <summary>Writes the statements that read <c>_table</c>, and returns code for each field's value.</summary>
    private static string[] ReadFields(CodeWriter code, TableDeclaration table) =>
        [
            .. table.LiveFields.Select(field =>
            {
                var value = CodeWriter.Fill(field.Member!.FromFlat, [ReadField(code, field)]);
                return field is { IsOptional: true, Type.IsReference: true }
                    ? $"_table.Has({field.Id}) ? {value} : {field.Member.Null}"
                    : value;
            }),
        ];

    private static string ReadField(CodeWriter code, Field field)
    {
        var (id, own) = (field.Id, $"of{field.Id}");
        switch (field.Type)
        {
            case { Declaration: StructDeclaration type }:
                code.Line($"var {own} = _table.GetStruct({id}, {type.Size});");
                if (!field.IsValue)
                    return $"{own}.IsEmpty ? {field.Member!.Null} : {DeclaredStruct.Read(type, own, 0)}";
                // An absent struct passes its constructor too.
                code.Line($"if ({own}.IsEmpty) {own} = new byte[{type.Size}];");
                return DeclaredStruct.Read(type, own, 0);
            case { Codec: { } codec }:
                return $"{codec}.Read(_table.GetTable({id}))";
            case { Element.Declaration: StructDeclaration item }:
                code.Line($"var {own} = _table.GetStructs({id}, {item.Size});");
                return Collect(
                    $"{own}.Length / {item.Size}",
                    DeclaredStruct.Read(item, $"{own}.Slice(i * {item.Size})", 0)
                );
            case { Element.Codec: { } codec }:
                code.Line($"var {own} = _table.GetOffsets({id});");
                return Collect($"{own}.Count", $"{codec}.Read({own}.Table(i))");
            case { Kind: TypeKind.Vector }:
                var items = ViewEmitter.Value(field);
                return items + (field.Type.IsBytes ? ".ToArray()" : ".ToImmutableArray()");
            default:
                return ViewEmitter.Value(field);
        }

        string Collect(string count, string item)
        {
            code.Line($"var items{id} = new {field.Type.Element!.CSharp}[{count}];");
            code.Line($"for (int i = 0; i < items{id}.Length; i++) items{id}[i] = {item};");
            return $"global::System.Runtime.InteropServices.ImmutableCollectionsMarshal.AsImmutableArray(items{id})";
        }
    }
}
