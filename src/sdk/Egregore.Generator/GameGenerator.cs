using System.Text;
using Egregore.Generator.Game;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Egregore.Generator;

/// <summary>
/// Completes a class derived from <c>Egregore.Game</c> or <c>Egregore.Module</c>: its records become tables, its
/// methods reducers and queries (docs/guides/game.md). A declaration that it cannot honour is an error at its place.
/// </summary>
[Generator(LanguageNames.CSharp)]
public sealed class GameGenerator : IIncrementalGenerator
{
    private static readonly Dictionary<GameErrorKind, DiagnosticDescriptor> Descriptors = new()
    {
        [GameErrorKind.NotPartial] = Describe("EGGAME001", "A game or module is not partial"),
        [GameErrorKind.OutsideOfGame] = Describe("EGGAME002", "A table or reducer outside of a game or module"),
        [GameErrorKind.NoRecord] = Describe("EGGAME003", "A table that is no partial record of its fields"),
        [GameErrorKind.Key] = Describe("EGGAME004", "A table without one key"),
        [GameErrorKind.Type] = Describe("EGGAME005", "A type that cannot be stored or sent"),
        [GameErrorKind.Default] = Describe("EGGAME006", "A default that cannot be stored or sent"),
        [GameErrorKind.Reducer] = Describe("EGGAME007", "A method that cannot be a reducer"),
        [GameErrorKind.Context] = Describe("EGGAME008", "A reducer without its context"),
        [GameErrorKind.Taken] = Describe("EGGAME009", "A name that is taken"),
        [GameErrorKind.Name] = Describe("EGGAME010", "A name that cannot be stored or sent"),
        [GameErrorKind.Constructor] = Describe("EGGAME011", "A game that the server cannot make"),
        [GameErrorKind.Schema] = Describe("EGGAME012", "A declaration that FlatBuffers refuses"),
        [GameErrorKind.Query] = Describe("EGGAME013", "A method that cannot be a query"),
        [GameErrorKind.Loop] = Describe("EGGAME014", "A reducer that cannot be a loop"),
        [GameErrorKind.Smooth] = Describe("EGGAME015", "A field that cannot be interpolated"),
        [GameErrorKind.Owner] = Describe("EGGAME016", "A field that cannot name a row's owner"),
        [GameErrorKind.Visibility] = Describe("EGGAME017", "A method that cannot decide who sees a row"),
        [GameErrorKind.Migration] = Describe("EGGAME018", "A method that cannot convert stored rows"),
        [GameErrorKind.Room] = Describe("EGGAME040", "A method that cannot create or describe a room"),
        [GameErrorKind.Effect] = Describe("EGGAME030", "A method that cannot be an effect"),
        [GameErrorKind.EffectCallback] = Describe(
            "EGGAME031",
            "A method that cannot take the outcome of an effect or a task"
        ),
        [GameErrorKind.Scope] = Describe("EGGAME073", "A table that cannot be shared"),
        [GameErrorKind.Ranked] = Describe("EGGAME074", "A field that cannot be ranked"),
        [GameErrorKind.ManagedField] = Describe("EGGAME086", "A managed field or a row handler that cannot work"),
    };

    /// <inheritdoc/>
    public void Initialize(IncrementalGeneratorInitializationContext context)
    {
        var games = context
            .SyntaxProvider.CreateSyntaxProvider(
                (node, _) => node is ClassDeclarationSyntax { BaseList: not null },
                (found, _) => Read(found)
            )
            .Where(game => game.Errors is not null);
        // Errors name places, which move with every line that is written above them; the code does not.
        var models = games.Select((game, _) => game.Game).Where(game => game is not null);
        context.RegisterSourceOutput(models, (output, game) =>
            output.AddSource(
                $"{game!.FullName.Replace("@", "").Replace('<', '(').Replace('>', ')')}.g.cs",
                SourceText.From(GameEmitter.Emit(game), Encoding.UTF8)
            )
        );
        context.RegisterSourceOutput(games.SelectMany((game, _) => game.Errors!), Report);
        foreach (var attribute in GameReader.Declarations)
        {
            Check(attribute, symbol => Misplaced(symbol, attribute));
        }
        Check("Owner", GameReader.MisplacedOwner);
        context.RegisterSourceOutput(
            context
                .SyntaxProvider.CreateSyntaxProvider(
                    (node, _) => node is MethodDeclarationSyntax { AttributeLists.Count: > 0 },
                    (found, cancel) =>
                        found.SemanticModel.GetDeclaredSymbol(found.Node, cancel) is { } method
                        && GameReader.HandlerAttributeOf(method) is { } attribute
                            ? Misplaced(method, attribute.Name.Replace("Attribute", ""))
                            : null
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
            || !(GameReader.IsGame(type) || GameReader.IsModuleWithDeclarations(type))
            // It registers its tables and reducers itself.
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

    private static GameError? Misplaced(ISymbol symbol, string attribute) =>
        GameReader.IsGame(symbol.ContainingType) || GameReader.IsModule(symbol.ContainingType)
            ? null
            : new GameError(
                GameErrorKind.OutsideOfGame,
                Place.Of(symbol),
                $"move {symbol.Name} into the class of a game or module: [{attribute}] has no effect elsewhere"
            );

    private static void Report(SourceProductionContext output, GameError error) =>
        output.ReportDiagnostic(Diagnostic.Create(Descriptors[error.Kind], error.Place.ToLocation(), error.Message));

    private static DiagnosticDescriptor Describe(string id, string title) =>
        new(id, title, "{0}", "Egregore", DiagnosticSeverity.Error, isEnabledByDefault: true);
}
