using Egregore.Generator.Schema;

namespace Egregore.Generator.Emit;

/// <summary>
/// Reads and writes structs: by their own methods, or field by field where a game's code declares them.
/// </summary>
internal static class DeclaredStruct
{
    public const string Marshal = "global::System.Runtime.InteropServices.MemoryMarshal.";

    /// <summary>Writes <paramref name="value"/> to <paramref name="room"/>, which is all zero.</summary>
    public static void EmitWrite(CodeWriter code, StructDeclaration type, string value, string room)
    {
        if (type.Declared is null)
        {
            code.Line($"{value}.Write({room});");
            return;
        }
        code.Line($"var bytes = {room};");
        EmitFields(code, type, value, 0);
    }

    /// <summary>Returns an expression that reads a struct at an offset.</summary>
    public static string Read(StructDeclaration type, string bytes, int offset)
    {
        var fields = type.Fields.Select(field =>
        {
            var at = offset + field.Offset;
            return field.Type switch
            {
                { Declaration: StructDeclaration inner } => Read(inner, bytes, at),
                { Scalar.IsBool: true } => $"{bytes}[{at}] != 0",
                _ => $"global::Egregore.Protocol.FlatReader.Read<{field.Type.CSharp}>({bytes}.Slice({at}))",
            };
        });
        return CodeWriter.Fill(type.Form!.Factory, [.. fields]);
    }

    private static void EmitFields(CodeWriter code, StructDeclaration type, string value, int offset)
    {
        foreach (var field in type.Fields)
        {
            var at = offset + field.Offset;
            var part = $"{value}.{field.Property}";
            if (field.Type.Declaration is StructDeclaration inner)
            {
                EmitFields(code, inner, part, at);
                continue;
            }
            var written = WriteEmitter.Canonical(field.Type, part);
            code.Line($"{Marshal}Write(bytes.Slice({at}, {field.Type.InlineSize}), {written});");
        }
    }
}
