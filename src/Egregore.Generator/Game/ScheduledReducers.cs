using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Egregore.Generator.Game;

/// <summary>Finds the reducers that rules schedule, so that a deploy can refuse to remove one too early.</summary>
/// <remarks><c>Calls</c> is generated and cannot be bound yet, so it goes by names.</remarks>
internal static class ScheduledReducers
{
    /// <summary>The registered names of all <c>Calls.Name</c> in the methods of a class that get a context.</summary>
    public static IEnumerable<string> Of(INamedTypeSymbol game) =>
        game.GetMembers()
            .OfType<IMethodSymbol>()
            .Where(method => method.Parameters.Any(parameter => parameter.Type.Name == "ReducerContext"))
            .SelectMany(method => method.DeclaringSyntaxReferences)
            .SelectMany(reference => reference.GetSyntax().DescendantNodes().OfType<MemberAccessExpressionSyntax>())
            .Where(access => access.Expression.GetLastToken().Text == "Calls")
            .Select(access => GameNames.Snake(access.Name.Identifier.ValueText))
            .Distinct();
}
