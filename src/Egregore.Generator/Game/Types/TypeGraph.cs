using Microsoft.CodeAnalysis;

namespace Egregore.Generator.Game;

/// <summary>Which types a value can hold, including the cases of unions.</summary>
/// <param name="game">The game's assembly, which may add cases to a library's union.</param>
internal sealed class TypeGraph(IAssemblySymbol game)
{
    /// <summary>Stops at a generic type that expands for ever.</summary>
    public const int TypesMax = 512;

    private readonly Dictionary<ISymbol, INamedTypeSymbol[]> _derived = new(SymbolEqualityComparer.Default);

    /// <summary>The underlying type of a nullable type.</summary>
    public static (ITypeSymbol Type, bool IsNullable) Unwrap(ITypeSymbol type) =>
        type is INamedTypeSymbol { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T } nullable
            ? (nullable.TypeArguments[0], true)
            : (
                type.WithNullableAnnotation(NullableAnnotation.NotAnnotated),
                type.IsReferenceType && type.NullableAnnotation == NullableAnnotation.Annotated
            );

    /// <summary>The concrete types that derive from a type or implement it, by name.</summary>
    public INamedTypeSymbol[] CasesOf(ITypeSymbol type)
    {
        if (type is not INamedTypeSymbol { IsSealed: false } || TypeNames.IsOfSystem(type))
        {
            return [];
        }
        if (_derived.TryGetValue(type, out var known))
        {
            return known;
        }
        return _derived[type] = [
            .. new[] { game, type.ContainingAssembly ?? game }
                .Distinct<IAssemblySymbol>(SymbolEqualityComparer.Default)
                .SelectMany(assembly => TypesIn(assembly.GlobalNamespace))
                .Where(one => one is { IsAbstract: false, IsGenericType: false } && Derives(one, type))
                .OrderBy(one => one.Name, StringComparer.Ordinal),
        ];
    }

    /// <summary>A type and all that its values can hold, each once and without nullability.</summary>
    public HashSet<ITypeSymbol> Within(ITypeSymbol root)
    {
        var found = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        var pending = new Stack<ITypeSymbol>([root]);
        while (pending.Count > 0 && found.Count < TypesMax)
        {
            var type = Unwrap(pending.Pop()).Type;
            var inner =
                !found.Add(type) ? []
                : CollectionShape.Of(type) is { } items ? [items.Item, items.Value ?? items.Item]
                : RecordShape.Of(type)?.Parts.Select(part => part.Type) ?? CasesOf(type);
            foreach (var one in inner)
            {
                pending.Push(one);
            }
        }
        return found;
    }

    /// <summary>Code for a value that reveals nothing; null if each value of the type holds another one.</summary>
    public string? EmptyOf(ITypeSymbol type, params ITypeSymbol[] outer)
    {
        if (Unwrap(type).IsNullable || RecordShape.IsFixed(type))
        {
            return $"default({TypeNames.CSharp(type)})";
        }
        if (outer.Contains(type, SymbolEqualityComparer.Default))
        {
            return null;
        }
        if (RecordShape.Of(type) is { } record)
        {
            var parts = Array.ConvertAll(record.Parts, part => EmptyOf(part.Type, [.. outer, type]));
            return parts.Contains(null) ? null : record.Create(parts);
        }
        return type.SpecialType == SpecialType.System_String || CollectionShape.Of(type) is not null
            ? TypeNames.CSharp(type) + ".Empty"
            : CasesOf(type).Select(one => EmptyOf(one, [.. outer, type])).FirstOrDefault(code => code is not null);
    }

    public static IEnumerable<INamedTypeSymbol> TypesIn(INamespaceOrTypeSymbol scope) =>
        scope
            .GetTypeMembers()
            .SelectMany(type => TypesIn(type).Prepend(type))
            .Concat((scope as INamespaceSymbol)?.GetNamespaceMembers().SelectMany(TypesIn) ?? []);

    private static bool Derives(INamedTypeSymbol type, ITypeSymbol from) =>
        from.TypeKind == TypeKind.Interface
            ? type.AllInterfaces.Contains(from, SymbolEqualityComparer.Default)
            : type.BaseType is { } parent
                && (SymbolEqualityComparer.Default.Equals(parent, from) || Derives(parent, from));
}
