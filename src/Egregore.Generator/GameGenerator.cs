using Egregore.Generator.Game;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Egregore.Generator;

/// <summary>
/// Completes a class derived from <c>Egregore.GameSystem</c>, such as a game: its records become tables, its
/// methods reducers and queries (docs/guides/game.md). An invalid declaration is reported as an error at its location.
/// </summary>
[Generator(LanguageNames.CSharp)]
public sealed class GameGenerator : IIncrementalGenerator
{
    /// <inheritdoc/>
    public void Initialize(IncrementalGeneratorInitializationContext context)
    {
        var games = context
            .SyntaxProvider.CreateSyntaxProvider(
                (node, _) => node is ClassDeclarationSyntax { BaseList: not null },
                (found, _) => Read(found)
            )
            .Where(game => game.Errors is not null);
        // Errors have locations, which change with every edit above them. The model has none, so its code stays cached.
        var models = games.Select((game, _) => game.Game).Where(game => game is not null);
        var hashes = context.CompilationProvider.Select((compilation, _) => PredictedCode.OfGame(compilation));
        context.RegisterSourceOutput(models.Combine(hashes), (output, found) =>
            output.AddSource(FileNameOf(found.Left!.FullName), GameEmitter.Emit(found.Left, found.Right))
        );
        context.RegisterSourceOutput(
            context
                .CompilationProvider.Select((compilation, _) => PredictedCode.OfLibrary(compilation))
                .SelectMany((attribute, _) => attribute is null ? [] : new[] { attribute }),
            (output, attribute) => output.AddSource("Egregore.PredictedCode.g.cs", attribute)
        );
        context.RegisterSourceOutput(games.SelectMany((game, _) => game.Errors!), Report);
        foreach (var attribute in Symbols.DeclaringAttributes)
        {
            Check(attribute, symbol => Misplaced(symbol, attribute));
        }
        Data.DataFiles.Register(context);
        Check("Owner", VisibilityReader.MisplacedOwner);
        foreach (var attribute in ReplicationReader.Attributes)
        {
            Check(attribute, symbol => ReplicationReader.Misplaced(symbol, attribute));
        }
        context.RegisterSourceOutput(
            context
                .SyntaxProvider.CreateSyntaxProvider(
                    (node, _) =>
                        node
                            is MethodDeclarationSyntax
                                and ({ AttributeLists.Count: > 0 } or { Identifier.Text: "Register" }),
                    (found, cancel) => CheckMethod(found.SemanticModel.GetDeclaredSymbol(found.Node, cancel)!)
                )
                .Where(error => error is not null),
            (output, error) => Report(output, error!)
        );

        void Check(string attribute, Func<ISymbol, GameError?> find) =>
            context.RegisterSourceOutput(
                context
                    .SyntaxProvider.ForAttributeWithMetadataName(
                        $"Egregore.{attribute}Attribute",
                        (_, _) => true,
                        (found, _) => find(found.TargetSymbol)
                    )
                    .Where(error => error is not null),
                (output, error) => Report(output, error!)
            );
    }

    private static (GameModel? Game, ValueList<GameError>? Errors) Read(GeneratorSyntaxContext found)
    {
        if (
            found.SemanticModel.GetDeclaredSymbol(found.Node) is not INamedTypeSymbol type
            || !(Symbols.IsGame(type) || GameReader.IsSystemWithDeclarations(type))
            // CheckMethod reports it. The engine's own tests suppress that error.
            || type.GetMembers("Register").Length > 0
            // A class may name its base in several of its parts.
            || type.DeclaringSyntaxReferences.Select(part => part.GetSyntax())
                .First(part => part is ClassDeclarationSyntax { BaseList: not null }) != found.Node
        )
        {
            return default;
        }
        return GameReader.Read(type);
    }

    private static GameError? CheckMethod(ISymbol method)
    {
        var type = method.ContainingType;
        var isGenerated = Symbols.IsGame(type) || GameReader.IsSystemWithDeclarations(type);
        if (method.Name == "Register" && (isGenerated || (method.IsOverride && Symbols.HasRules(type))))
        {
            var advice = method.IsOverride
                ? "remove it, and declare each table as a [Table] record, and each reducer as a [Reducer] method. A "
                    + "record with the same fields takes over the rows of a .fbs table"
                : "choose another name";
            return new(GameErrorKind.Register, SourceLocation.Of(method), $"the build writes Register: {advice}");
        }
        return ManagedFields.HandlerAttributeOf(method) is { } attribute
            ? Misplaced(method, attribute.Name.Replace("Attribute", ""))
            : null;
    }

    private static GameError? Misplaced(ISymbol symbol, string attribute) =>
        Symbols.IsGame(symbol.ContainingType) || Symbols.IsSystem(symbol.ContainingType)
            ? null
            : new GameError(
                GameErrorKind.OutsideOfGame,
                SourceLocation.Of(symbol),
                $"move {symbol.Name} into the class of a game, or one derived from GameSystem: "
                    + $"[{attribute}] has no effect elsewhere"
            );

    internal static string FileNameOf(string symbol) =>
        symbol.Replace("@", "").Replace('<', '(').Replace('>', ')') + ".g.cs";

    private static void Report(SourceProductionContext output, GameError error) =>
        output.ReportDiagnostic(Diagnostic.Create(error.Kind.Descriptor, error.Place.ToLocation(), error.Message));
}
