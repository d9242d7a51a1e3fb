using System.Collections.Concurrent;
using System.Collections.Immutable;
using Egregore.Generator.Game;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Egregore.Generator;

/// <summary>Reports code that would silently do nothing: a system that no game lists, and an unused shuffle.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class UsageAnalyzer : DiagnosticAnalyzer
{
    private static readonly DiagnosticDescriptor Unlisted = new(
        "EGGAME024",
        "A system that the game does not list",
        "{0} would never run: list it in the game, as in "
            + "'protected override IReadOnlyList<GameSystem> Systems => [new {0}()];'",
        "Egregore",
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        customTags: WellKnownDiagnosticTags.CompilationEnd
    );

    private static readonly DiagnosticDescriptor UnusedShuffle = new(
        "EGGAME025",
        "The result of a shuffle is not used",
        "Shuffle returns a shuffled copy, and leaves its argument unchanged: use its result",
        "Egregore",
        DiagnosticSeverity.Error,
        isEnabledByDefault: true
    );

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => [Unlisted, UnusedShuffle];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterOperationAction(CheckShuffle, OperationKind.Invocation);
        context.RegisterCompilationStartAction(start =>
        {
            var created = new ConcurrentDictionary<ITypeSymbol, bool>(SymbolEqualityComparer.Default);
            start.RegisterOperationAction(Record, OperationKind.ObjectCreation);
            start.RegisterCompilationEndAction(Report);

            void Record(OperationAnalysisContext creation)
            {
                for (var type = creation.Operation.Type; type is not null; type = type.BaseType)
                {
                    created[type.OriginalDefinition] = true;
                }
            }

            void Report(CompilationAnalysisContext end)
            {
                var types = RuleLibraries.TypesOf(end.Compilation).Where(type => !type.IsAbstract).ToArray();
                var systems = types.Any(Symbols.IsGame) ? types.Where(Symbols.IsSystem) : [];
                foreach (var system in systems.Where(type => !Symbols.IsModule(type) && !created.ContainsKey(type)))
                {
                    end.ReportDiagnostic(Diagnostic.Create(Unlisted, system.Locations[0], system.Name));
                }
            }
        });
    }

    /// <summary><c>System.Random</c> shuffles in place, so ported code discards the result.</summary>
    private static void CheckShuffle(OperationAnalysisContext context)
    {
        if (
            context.Operation is IInvocationOperation
            {
                TargetMethod: { Name: "Shuffle", ContainingType.Name: "DeterministicRandom" },
                Parent: IExpressionStatementOperation
            } call
        )
        {
            context.ReportDiagnostic(Diagnostic.Create(UnusedShuffle, call.Syntax.GetLocation()));
        }
    }
}
