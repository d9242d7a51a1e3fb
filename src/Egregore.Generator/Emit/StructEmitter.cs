using Egregore.Generator.Schema;

namespace Egregore.Generator.Emit;

/// <summary>Writes a struct as a blittable value with FlatBuffers' own layout.</summary>
internal static class StructEmitter
{
    private const string ByteSpan = "global::System.ReadOnlySpan<byte>";
    private const string Compiler = "global::System.Runtime.CompilerServices.";

    public static string Emit(StructDeclaration declaration)
    {
        var name = Identifiers.Escape(declaration.TypeName);
        var code = CodeWriter.ForFile(declaration.CSharpNamespace);
        List<Field> fields = [.. declaration.Fields.Where(f => !f.IsDeprecated)];
        var parameters = string.Join(", ", fields.Select(f => $"{f.Type.CSharp} {f.Property}"));
        code.Summary(
            declaration.Documentation,
            $"Struct <c>{declaration.Name}</c> of the schema: {declaration.Size} bytes, aligned to "
                + $"{declaration.Alignment}."
        );
        code.Line(
            "[global::System.Runtime.InteropServices.StructLayout("
                + $"global::System.Runtime.InteropServices.LayoutKind.Explicit, Size = {declaration.Size})]"
        );
        code.OpenType(declaration, $"readonly partial record struct {name}");
        code.Line("/// <summary>The struct's size in a buffer, in bytes.</summary>");
        code.Hide();
        code.Line($"public const int SizeBytes = {declaration.Size};");
        code.Line();
        foreach (var field in fields)
        {
            var stored = IsBool(field) ? "byte" : field.Type.CSharp;
            code.Line($"[global::System.Runtime.InteropServices.FieldOffset({field.Offset})]");
            code.Line($"private readonly {stored} _{field.Name};");
            code.Line();
        }
        code.Line("/// <summary>Creates the struct from its field values.</summary>");
        code.Open($"public {name}({parameters})");
        foreach (var field in fields)
        {
            code.Line($"_{field.Name} = {(IsBool(field) ? $"(byte)({field.Property} ? 1 : 0)" : field.Property)};");
        }
        code.Close();
        foreach (var field in fields)
        {
            code.Line();
            code.Summary(field.Documentation, $"Field <c>{field.Name}</c>.");
            var get = IsBool(field) ? $"_{field.Name} != 0" : $"_{field.Name}";
            var set = IsBool(field) ? "(byte)(value ? 1 : 0)" : "value";
            code.Line(
                $"public {field.Type.CSharp} {field.Property} {{ get => {get}; init => _{field.Name} = {set}; }}"
            );
        }
        code.Line();
        code.Line("/// <summary>Reads the first <see cref=\"SizeBytes\"/> bytes.</summary>");
        code.Hide();
        code.Line(
            $"public static {declaration.CSharp} Read({ByteSpan} source) => "
                + $"global::Egregore.Protocol.FlatReader.Read<{declaration.CSharp}>(source);"
        );
        code.Line();
        code.Line("/// <summary>Writes <see cref=\"SizeBytes\"/> bytes; padding is zero.</summary>");
        code.Hide();
        code.Open("public void Write(global::System.Span<byte> destination)");
        code.Line($"destination = destination.Slice(0, {declaration.Size});");
        if (declaration.HasPadding || fields.Count != declaration.Fields.Count)
        {
            code.Line("destination.Clear();");
        }
        foreach (var field in fields)
        {
            var at = $"destination.Slice({field.Offset}, {field.Type.InlineSize})";
            code.Line(
                field.Type.Kind == TypeKind.Struct
                    ? $"{field.Property}.Write({at});"
                    : $"{DeclaredStruct.Marshal}Write({at}, {WriteEmitter.Canonical(field.Type, field.Property)});"
            );
        }
        code.Close();
        code.Line();
        code.Line("/// <summary>Compares field by field, ignoring padding.</summary>");
        code.Line($"[{Compiler}MethodImpl({Compiler}MethodImplOptions.AggressiveInlining)]");
        code.Line(
            $"public bool Equals({declaration.CSharp} other) => {string.Join(" && ", fields.Select(f => Equality(f)))};"
        );
        // An id is hashed in every tick, so it has a faster method of its own.
        if (declaration.CSharp != "global::Egregore.PeerId")
            EmitHash(code, fields);
        code.Close();
        return code.ToString();
    }

    private static void EmitHash(CodeWriter code, List<Field> fields)
    {
        code.Line();
        code.Line("/// <inheritdoc/>");
        code.Open("public override int GetHashCode()");
        code.Line("var hash = new global::System.HashCode();");
        foreach (var field in fields)
        {
            code.Line($"hash.Add({field.Property});");
        }
        code.Line("return hash.ToHashCode();");
        code.Close();
    }

    private static string Equality(Field field) =>
        field.Type.Kind == TypeKind.Struct || field.Type.Scalar is { IsReal: true }
            ? $"{field.Property}.Equals(other.{field.Property})"
            : $"{field.Property} == other.{field.Property}";

    private static bool IsBool(Field field) => field.Type.Scalar is { IsBool: true };
}
