using System.Collections.Immutable;
using Egregore.Generator.Game;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeActions;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Text;

namespace Egregore.Generator;

/// <summary>
/// Repeats the generator's errors about mutable collections as suggestions, because <c>dotnet format</c> and some
/// editors fix only what an analyzer reports. Builds skip it.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class ImmutableCollectionAnalyzer : DiagnosticAnalyzer
{
    internal const string Id = "EGGAME021";
    internal const string Title = "Use an immutable collection";

    private static readonly DiagnosticDescriptor Rule = new(
        Id,
        Title,
        Title,
        "Egregore",
        DiagnosticSeverity.Info,
        true
    );

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => [Rule];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(start =>
        {
            var places = new Lazy<ILookup<string, TextSpan>>(() => Find(start.Compilation));
            start.RegisterSemanticModelAction(file =>
            {
                foreach (var span in places.Value[file.FilterTree.FilePath].Distinct())
                    file.ReportDiagnostic(Diagnostic.Create(Rule, Location.Create(file.FilterTree, span)));
            });
        });
    }

    private static ILookup<string, TextSpan> Find(Compilation compilation) =>
        TypeGraph
            .TypesIn(compilation.Assembly.GlobalNamespace)
            .Where(type => !type.GetTypeMembers("Calls").IsEmpty)
            .SelectMany(type => GameReader.Read(type).Errors)
            .Where(error => error.Kind == GameErrorKind.Collection)
            .ToLookup(error => error.Place.Path, error => error.Place.Span);
}

/// <summary>Replaces a mutable collection by its immutable counterpart.</summary>
[ExportCodeFixProvider(LanguageNames.CSharp)]
[System.Composition.Shared]
public sealed class ImmutableCollectionFix : CodeFixProvider
{
    /// <inheritdoc/>
    public override ImmutableArray<string> FixableDiagnosticIds => [ImmutableCollectionAnalyzer.Id];

    /// <inheritdoc/>
    public override FixAllProvider GetFixAllProvider() =>
        FixAllProvider.Create(
            async (all, document, found) => await FixAsync(document, found, all.CancellationToken).ConfigureAwait(false)
        );

    /// <inheritdoc/>
    public override Task RegisterCodeFixesAsync(CodeFixContext context)
    {
        const string Title = ImmutableCollectionAnalyzer.Title;
        var action = CodeAction.Create(Title, cancel => FixAsync(context.Document, context.Diagnostics, cancel), Title);
        context.RegisterCodeFix(action, context.Diagnostics);
        return Task.CompletedTask;
    }

    private static async Task<Document> FixAsync(
        Document document,
        IEnumerable<Diagnostic> found,
        CancellationToken cancel
    )
    {
        var model = (await document.GetSemanticModelAsync(cancel).ConfigureAwait(false))!;
        var root = (CompilationUnitSyntax)await model.SyntaxTree.GetRootAsync(cancel).ConfigureAwait(false);
        var text = await document.GetTextAsync(cancel).ConfigureAwait(false);
        List<TextChange> changes = [];
        var declarations = found.Select(one => root.FindNode(one.Location.SourceSpan));
        foreach (var written in declarations.Select(TypeIn).OfType<TypeSyntax>().Distinct())
        {
            var type = model.GetTypeInfo(written, cancel).Type!;
            if (TypeAdvice.ImmutableOf(type, one => one.ToMinimalDisplayString(model, written.SpanStart)) is { } code)
                changes.Add(new(written.Span, code));
        }
        if (changes.Count > 0 && model.LookupNamespacesAndTypes(changes[0].Span.Start, name: "ImmutableArray").IsEmpty)
        {
            var lineBreak = text.ToString().Contains("\r\n") ? "\r\n" : "\n";
            var start = root.Usings.LastOrDefault()?.FullSpan.End ?? 0;
            changes.Add(new(new TextSpan(start, 0), "using System.Collections.Immutable;" + lineBreak));
        }
        return document.WithText(text.WithChanges(changes.OrderBy(change => change.Span.Start)));
    }

    /// <summary>The type of a parameter, a member or a result, without a trailing question mark.</summary>
    private static TypeSyntax? TypeIn(SyntaxNode declaration)
    {
        var owner = declaration is VariableDeclaratorSyntax ? declaration.Parent! : declaration;
        var type = owner.ChildNodes().OfType<TypeSyntax>().FirstOrDefault();
        return (type as NullableTypeSyntax)?.ElementType ?? type;
    }
}
