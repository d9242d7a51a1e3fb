using Egregore.Generator.Schema;
using Microsoft.CodeAnalysis;
using TypeKind = Microsoft.CodeAnalysis.TypeKind;

namespace Egregore.Generator.Game;

/// <summary>How generated code writes a type, and which types the generator knows by name.</summary>
internal static class TypeNames
{
    /// <summary>It is stored as its raw coordinates, under the names x, y and z.</summary>
    public const string Position = "global::Egregore.Position";

    private static readonly SymbolDisplayFormat WithNullability =
        SymbolDisplayFormat.FullyQualifiedFormat.AddMiscellaneousOptions(
            SymbolDisplayMiscellaneousOptions.IncludeNullableReferenceTypeModifier
        );

    /// <summary>Returns a type's full name for generated code.</summary>
    public static string CSharp(ITypeSymbol type) => type.ToDisplayString(SymbolDisplayFormat.FullyQualifiedFormat);

    /// <summary>The same, with a <c>?</c> after each nullable reference type.</summary>
    public static string Annotated(ITypeSymbol type) => type.ToDisplayString(WithNullability);

    public static Scalar? ScalarOf(ITypeSymbol type) =>
        type.SpecialType == SpecialType.None
            ? null
            : Array.Find(Scalar.All, scalar => scalar.CSharp == type.ToDisplayString());

    public static bool IsNumber(ITypeSymbol type) => ScalarOf(type) is not null || type.TypeKind == TypeKind.Enum;

    public static bool IsOfSystem(ITypeSymbol type) =>
        type.ContainingNamespace?.ToDisplayString().Split('.')[0] == "System";

    public static bool IsBody(ITypeSymbol type) => CSharp(type) == "global::Egregore.Body";

    /// <summary>What <c>[Cell]</c>, <c>[Smooth]</c> and <c>[Precision]</c> apply to: of a body, its position.</summary>
    public static string MarkedPath(ISymbol member) => member.Name + (IsBody(Symbols.TypeOf(member)) ? ".At" : "");
}
