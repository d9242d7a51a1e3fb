using Egregore.Generator.Schema;

namespace Egregore.Generator.Emit;

internal static class EnumEmitter
{
    public static string Emit(EnumDeclaration declaration)
    {
        var code = CodeWriter.ForFile(declaration.CSharpNamespace);
        code.Summary(
            declaration.Documentation,
            $"Enum <c>{declaration.Name}</c> of the schema; values that this build does not know may arrive."
        );
        if (declaration.IsFlags)
        {
            code.Line("[global::System.Flags]");
        }
        code.OpenType(
            declaration,
            $"enum {Identifiers.Escape(declaration.TypeName)} : {declaration.Underlying.CSharp}"
        );
        foreach (var value in declaration.Values)
        {
            code.Summary(value.Documentation, $"Value {value.Value}.");
            code.Line($"{value.CSharp} = {Defaults.InCSharp(value.Value, declaration.Underlying)},");
        }
        code.Close();
        return code.ToString();
    }
}
