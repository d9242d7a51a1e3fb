using Microsoft.CodeAnalysis;

namespace Egregore.Generator.Game;

/// <summary>A game's build cannot see into a class library, so the library's build checks its public code.</summary>
internal static class RuleLibraries
{
    /// <summary>Whether an assembly's project names the package <c>Egregore</c>.</summary>
    public static bool IsMarked(IAssemblySymbol? assembly) =>
        assembly is not null && Symbols.Find(assembly, "Modules.Rules") is not null;

    /// <summary>Whether a project has nothing but rules for others: no game, module, host, client or tests.</summary>
    public static bool IsLibrary(Compilation compilation) =>
        IsMarked(compilation.Assembly)
        && !compilation.ReferencedAssemblyNames.Any(one =>
            one.Name is "Egregore.Server" or "Egregore.Client" or "Egregore.Testing"
        )
        && !TypesOf(compilation).Any(type => Symbols.IsGame(type) || Symbols.IsModule(type));

    /// <summary>Whether the rules of another assembly can run a member's code.</summary>
    public static bool IsEntry(ISymbol member) =>
        member is not ITypeSymbol
        && IsVisible(member)
        && !(member is IMethodSymbol method && IsForEffects(method))
        && member.Name != nameof(GetHashCode)
        && !(
            member.Name == ".ctor"
            && (Symbols.HasRules(member.ContainingType) || Nondeterminism.IsMotion(member.ContainingType))
        );

    public static bool IsForEffects(IMethodSymbol method) =>
        method.ReturnType.Name is "Task" or "ValueTask"
        || method.Parameters.Any(one => one.Type.Name == "EffectContext");

    public static IEnumerable<INamedTypeSymbol> TypesOf(Compilation compilation) =>
        compilation.GetSymbolsWithName(static _ => true, SymbolFilter.Type).OfType<INamedTypeSymbol>();

    private static bool IsVisible(ISymbol? symbol) =>
        symbol is null
        || (
            symbol.DeclaredAccessibility
                is Accessibility.Public
                    or Accessibility.Protected
                    or Accessibility.ProtectedOrInternal
            && IsVisible(symbol.ContainingType)
        );
}
