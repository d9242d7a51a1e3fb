using System.Collections.Immutable;
using Egregore.Generator.Game;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Egregore.Generator;

/// <summary>Suppresses "Mark members as static" in games and systems, where it would flag nearly every rule.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class StaticMemberSuppressor : DiagnosticSuppressor
{
    private static readonly SuppressionDescriptor Rule = new(
        "EGSUP001",
        "CA1822",
        "A system's state is in its tables."
    );

    /// <inheritdoc/>
    public override ImmutableArray<SuppressionDescriptor> SupportedSuppressions => [Rule];

    /// <inheritdoc/>
    public override void ReportSuppressions(SuppressionAnalysisContext context)
    {
        foreach (var diagnostic in context.ReportedDiagnostics)
        {
            if (diagnostic.Location is not { SourceTree: { } tree, SourceSpan: var span })
            {
                continue;
            }
            var node = tree.GetRoot(context.CancellationToken).FindNode(span);
            var member = context.GetSemanticModel(tree).GetDeclaredSymbol(node, context.CancellationToken);
            if (Symbols.HasRules(member?.ContainingType))
            {
                context.ReportSuppression(Suppression.Create(Rule, diagnostic));
            }
        }
    }
}
