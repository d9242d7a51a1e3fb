using Egregore.Generator.Schema;

namespace Egregore.Generator.Emit;

/// <summary>The files of C# that a declaration becomes.</summary>
internal static class DeclarationEmitter
{
    /// <summary>Each with what follows the declaration's name in the file's.</summary>
    public static (string Suffix, string Code)[] Emit(Declaration declaration) =>
        declaration switch
        {
            EnumDeclaration value => [("", EnumEmitter.Emit(value))],
            StructDeclaration value => [("", StructEmitter.Emit(value))],
            UnionDeclaration value => [("", UnionEmitter.Emit(value))],
            TableDeclaration table => [("View", ViewEmitter.Emit(table)), ("", RecordEmitter.Emit(table))],
            _ => throw new InvalidOperationException(declaration.GetType().Name),
        };
}
