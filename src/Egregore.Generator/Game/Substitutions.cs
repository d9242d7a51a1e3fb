using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Egregore.Generator.Game;

/// <summary>Recognizes the calls that the weaver's <c>Redirects</c> make deterministic.</summary>
internal static class Substitutions
{
    public const string NotWoven =
        "reference the package Egregore directly in this project, so that its build makes this deterministic";

    public static bool IsWoven(IOperation operation) =>
        operation.Syntax.SyntaxTree.Options.PreprocessorSymbolNames.Contains("EGREGORE_WOVEN");

    public static bool HasSubstitute(IOperation operation, ISymbol? member, Compilation compilation) =>
        member is IMethodSymbol { ContainingType: { } owner } method
        && SubstituteKey.Covers(owner.ContainingNamespace.ToDisplayString(), owner.Name)
        && (method.IsStatic || operation is not IMethodReferenceOperation)
        && SubstituteKey
            .Classes.SelectMany(name => compilation.GetTypeByMetadataName(name)?.GetMembers() ?? [])
            .OfType<IMethodSymbol>()
            .Select(KeyOf)
            .Contains(KeyOf(method));

    /// <summary>Whether a member that sorts strings gets the ordinal comparer.</summary>
    public static bool GetsComparer(IOperation operation, ISymbol member) =>
        IsWoven(operation)
        && operation is not IMethodReferenceOperation
        && (
            CreatesSorted(member) || (member.OriginalDefinition is IMethodSymbol method && HasComparerOverload(method))
        );

    public static bool CreatesSorted(ISymbol member) =>
        member
            is {
                Name: "Empty" or "Create" or "CreateRange" or "CreateBuilder",
                ContainingType.Name: "ImmutableSortedSet" or "ImmutableSortedDictionary"
            };

    private static bool HasComparerOverload(IMethodSymbol method) =>
        method
            .ContainingType.GetMembers(method.Name)
            .OfType<IMethodSymbol>()
            .Any(other =>
                other.Arity == method.Arity
                && other.Parameters.LastOrDefault()?.Type.Name == "IComparer"
                && ParametersOf(other).Take(other.Parameters.Length - 1).SequenceEqual(ParametersOf(method))
            );

    private static IEnumerable<string> ParametersOf(IMethodSymbol method) =>
        method.Parameters.Select(parameter => parameter.Type.ToDisplayString().Replace("?", ""));

    private static string KeyOf(IMethodSymbol method) =>
        SubstituteKey.Of(
            method.Name,
            method.IsStatic ? null : method.ContainingType.Name,
            method.Parameters.Select(parameter => parameter.Type.Name),
            method.ReturnType.Name
        );
}
