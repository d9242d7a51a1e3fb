using Egregore.Generator.Emit;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Egregore.Generator.Game;

/// <summary>Hashes the code that clients predict, so that the server can refuse a client with other code.</summary>
/// <remarks>
/// It hashes tokens, since IL differs between Debug and Release. A generator cannot bind code that uses generated
/// members, such as tables, so it follows names instead: a member counts if code that counts mentions its name.
/// </remarks>
internal sealed class PredictedCode
{
    private const string LibraryKey = "Egregore.PredictedCode";

    private readonly List<ISymbol> _unreached;
    private readonly HashSet<string> _names = [];
    private readonly HashSet<string> _called = [];

    /// <summary>Sorted, so that the order of files and members does not matter.</summary>
    private readonly SortedSet<string> _texts = new(StringComparer.Ordinal);

    private PredictedCode(INamedTypeSymbol[] types) =>
        _unreached = [
            .. types
                .SelectMany(type => type.GetMembers().Where(member => member is not ITypeSymbol).Append(type))
                .Where(one => one is { IsImplicitlyDeclared: false } and not IMethodSymbol { AssociatedSymbol: { } })
                .Where(one => !BrowserAnalyzer.IsServerOnly(one)),
        ];

    /// <summary>A game's hash under each netcode, including its libraries of rules. Zero without a game.</summary>
    public static (ulong Replicated, ulong Rollback) OfGame(Compilation compilation)
    {
        var types = RuleLibraries.TypesOf(compilation).ToArray();
        if (!types.Any(Symbols.IsGame))
        {
            return default;
        }
        var code = new PredictedCode(types);
        var libraries = compilation.SourceModule.ReferencedAssemblySymbols.Where(RuleLibraries.IsMarked);
        foreach (var attribute in libraries.SelectMany(library => library.GetAttributes()))
        {
            var pair = attribute.ConstructorArguments;
            if (attribute.AttributeClass?.Name == "AssemblyMetadataAttribute" && pair[0].Value is LibraryKey)
            {
                code.Mix($"{pair[1].Value}");
            }
        }
        return (code.Reach(IsPredicted), code.Reach(IsSimulated));
    }

    /// <summary>The attribute with the hash of all that a game could predict of a library; otherwise null.</summary>
    public static string? OfLibrary(Compilation compilation)
    {
        if (!RuleLibraries.IsMarked(compilation.Assembly) || RuleLibraries.TypesOf(compilation).Any(Symbols.IsGame))
        {
            return null;
        }
        var code = new PredictedCode([.. RuleLibraries.TypesOf(compilation)]);
        var hash = code.Reach(one => IsPredicted(one) || IsSimulated(one) || IsPublicHelper(one));
        return $"[assembly: global::System.Reflection.AssemblyMetadata(\"{LibraryKey}\", \"{hash:x16}\")]\n";
    }

    private static bool IsPredicted(ISymbol symbol) =>
        Symbols.IsGame(symbol as INamedTypeSymbol)
        || symbol is { IsOverride: true, Name: "Motion" or "Netcode" }
        || BrowserAnalyzer.HasFlag(symbol, "Predicted")
        || Symbols.Find(symbol, "Step") is not null
        || SeatRuleReader.IsSeatRule(symbol);

    private static bool IsSimulated(ISymbol symbol) =>
        symbol is { IsOverride: true, Name: "Systems" or "Modules" or "Areas" }
        || BrowserAnalyzer.IsSimulatedHook(symbol);

    private static bool IsPublicHelper(ISymbol symbol) =>
        RuleLibraries.IsEntry(symbol) && !(symbol.IsOverride && Symbols.HasRules(symbol.ContainingType));

    private static bool IsRow(ISymbol type) => (Symbols.Find(type, "Table") ?? Symbols.Find(type, "Event")) is not null;

    /// <summary>Adds the roots and all that they use, and returns the hash so far.</summary>
    private ulong Reach(Func<ISymbol, bool> isRoot)
    {
        for (var found = Take(isRoot); found.Length > 0; found = Take(IsUsed))
        {
            Array.ForEach(found, Add);
        }
        return SchemaHash.Of(string.Join("\n", _texts));
    }

    private ISymbol[] Take(Func<ISymbol, bool> isWanted)
    {
        var groups = _unreached.ToLookup(isWanted);
        _unreached.Clear();
        _unreached.AddRange(groups[false]);
        return [.. groups[true]];
    }

    private bool IsUsed(ISymbol symbol)
    {
        if (symbol is INamedTypeSymbol own)
        {
            return IsNamed(own);
        }
        var type = symbol.ContainingType;
        // Constructors, operators and indexers run without their names, and the engine calls the methods of a motion.
        var isImplicit =
            !symbol.CanBeReferencedByName
            || type.TypeKind == TypeKind.Enum
            || !(symbol.IsStatic || Symbols.HasRules(type) || IsRow(type) || !type.CanBeReferencedByName);
        return isImplicit
            ? IsNamed(type)
            : (Symbols.Find(symbol, "Reducer") is null ? _names : _called).Contains(symbol.Name);
    }

    /// <summary>Whether the code names a type, or one of the game's own types that it derives from.</summary>
    private bool IsNamed(INamedTypeSymbol? type) =>
        type is { DeclaringSyntaxReferences.Length: > 0 }
        && (_names.Contains(type.Name) || IsNamed(type.BaseType) || type.Interfaces.Any(IsNamed));

    private void Add(ISymbol symbol)
    {
        var type = symbol as INamedTypeSymbol ?? symbol.ContainingType;
        _names.Add(type.Name);
        var implementation = (symbol as IMethodSymbol)?.PartialImplementationPart ?? symbol;
        foreach (var node in implementation.DeclaringSyntaxReferences.Select(reference => reference.GetSyntax()))
        {
            var tokens = PartsOf(node).SelectMany(part => part?.DescendantTokens() ?? []).ToArray();
            foreach (var name in tokens.Select(token => token.Parent).OfType<SimpleNameSyntax>())
            {
                Mention(name);
            }
            // The layouts decide which changes to the fields of a row are compatible.
            if (tokens.Length > 0 && !(IsRow(type) && node is TypeDeclarationSyntax or ParameterSyntax))
            {
                // The value of an enum's member may follow from its position.
                var value = type.TypeKind == TypeKind.Enum ? (symbol as IFieldSymbol)?.ConstantValue : null;
                Mix(FormattableString.Invariant($"{type.Name} {value} {string.Join(" ", tokens)}"));
            }
        }
    }

    private static SyntaxNode?[] PartsOf(SyntaxNode declaration) =>
        declaration switch
        {
            BaseTypeDeclarationSyntax type => [(type as TypeDeclarationSyntax)?.ParameterList, type.BaseList],
            VariableDeclaratorSyntax { Parent: VariableDeclarationSyntax field } => [field.Type, declaration],
            _ => [declaration],
        };

    private void Mention(SimpleNameSyntax name)
    {
        var before = name.Identifier.GetPreviousToken();
        // Calls.Score() only describes a call, which the server runs.
        if (before.IsKind(SyntaxKind.DotToken) && before.GetPreviousToken().Text == "Calls")
        {
            return;
        }
        _names.Add(name.Identifier.ValueText);
        if (!before.IsKind(SyntaxKind.NewKeyword) && name.Identifier.GetNextToken().IsKind(SyntaxKind.OpenParenToken))
        {
            _called.Add(name.Identifier.ValueText);
        }
    }

    private void Mix(string text) => _texts.Add(text.Replace("\r", ""));
}
