using Egregore.Generator.Schema;

namespace Egregore.Generator.Emit;

/// <summary>Chooses the emitters for a declaration.</summary>
internal static class DeclarationEmitter
{
    /// <summary>Returns the code of each file, and the suffix of its name.</summary>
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
