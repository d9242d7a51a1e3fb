using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Egregore.Generator.Game;

/// <summary>Helpers for inspecting a game's symbols, which the readers and the analyzers share.</summary>
internal static class Symbols
{
    public const string PlayerType = "Egregore.PeerId";

    /// <summary>The attributes that declare something in a game or system.</summary>
    public static readonly string[] DeclaringAttributes =
    [
        "Table",
        "Reducer",
        "Query",
        "Step",
        "Event",
        "Visibility",
        "RoomListing",
        "Effect",
        "Migration",
        "Data",
        "Bot",
        "Touch",
        "AfterStep",
    ];

    /// <summary>Whether a class is a game that the server can instantiate.</summary>
    public static bool IsGame(INamedTypeSymbol? type) => DerivesFrom(type, "Game") && !type!.IsAbstract;

    /// <summary>Whether a class is a system or a module, but not a game.</summary>
    public static bool IsSystem(INamedTypeSymbol? type) => HasRules(type) && !DerivesFrom(type, "Game");

    public static bool IsModule(INamedTypeSymbol? type) => DerivesFrom(type, "Module");

    /// <summary>Whether a class is a game, a system or a module, other than the engine's base classes.</summary>
    public static bool HasRules(INamedTypeSymbol? type) =>
        DerivesFrom(type, "GameSystem") && type!.ContainingAssembly.Name != "Egregore.Game";

    private static bool DerivesFrom(INamedTypeSymbol? type, string name) =>
        type?.BaseType is { } parent
        && (
            (parent.Name == name && parent.ContainingNamespace.ToDisplayString() == "Egregore")
            || DerivesFrom(parent, name)
        );

    public static AttributeData? Find(ISymbol symbol, string attribute) => FindAll(symbol, attribute).FirstOrDefault();

    public static IEnumerable<AttributeData> FindAll(ISymbol symbol, string attribute) =>
        symbol.GetAttributes().Where(one => one.AttributeClass?.ToDisplayString() == $"Egregore.{attribute}Attribute");

    /// <summary>The names in a symbol's <c>[RenamedFrom]</c>, separated by commas.</summary>
    public static string RenamedFrom(ISymbol symbol) => string.Join(",", Names(symbol, "RenamedFrom"));

    public static IEnumerable<string> Names(ISymbol symbol, string attribute) =>
        FindAll(symbol, attribute)
            .SelectMany(found => found.ConstructorArguments)
            .Where(names => names is { Kind: TypedConstantKind.Array, IsNull: false })
            .SelectMany(names => names.Values.Select(name => name.Value).OfType<string>());

    public static bool IsPartial(INamedTypeSymbol type) =>
        type.DeclaringSyntaxReferences.All(reference =>
            reference.GetSyntax() is TypeDeclarationSyntax declaration
            && declaration.Modifiers.Any(SyntaxKind.PartialKeyword)
        );

    public static object? Argument(AttributeData attribute, string name) =>
        attribute.NamedArguments.FirstOrDefault(argument => argument.Key == name).Value.Value;

    /// <summary>The parameters of a partial positional record; null for any other type.</summary>
    public static ImmutableArray<IParameterSymbol>? FieldsOf(INamedTypeSymbol record) =>
        record is { IsRecord: true, IsValueType: false, Arity: 0, IsAbstract: false } && IsPartial(record)
            ? record
                .InstanceConstructors.FirstOrDefault(constructor =>
                    constructor.DeclaringSyntaxReferences.Any(reference =>
                        reference.GetSyntax() is RecordDeclarationSyntax { ParameterList: not null }
                    )
                )
                ?.Parameters
            : null;

    public static bool IsAutomatic(IPropertySymbol property) =>
        property
            .ContainingType.GetMembers()
            .OfType<IFieldSymbol>()
            .Any(field => SymbolEqualityComparer.Default.Equals(field.AssociatedSymbol, property));

    public static ITypeSymbol TypeOf(ISymbol member) =>
        (member as IPropertySymbol)?.Type ?? (member as IFieldSymbol)?.Type ?? ((IParameterSymbol)member).Type;

    public static bool IsPublic(ITypeSymbol type)
    {
        if (type is INamedTypeSymbol { IsGenericType: true } generic && !generic.TypeArguments.All(IsPublic))
        {
            return false;
        }
        for (var outer = type; outer is not null; outer = outer.ContainingType)
        {
            if (outer.DeclaredAccessibility != Accessibility.Public)
            {
                return false;
            }
        }
        return true;
    }

    public static bool HasRefParameters(IMethodSymbol method) =>
        method.Parameters.Any(parameter => parameter.RefKind != RefKind.None);

    /// <summary>Whether a method's first parameter is a <c>ReducerContext</c>.</summary>
    public static bool TakesContext(IMethodSymbol method) =>
        method.Parameters.FirstOrDefault()?.Type.ToDisplayString() == "Egregore.ReducerContext";
}
