using System.Collections.Concurrent;
using System.Collections.Immutable;
using Egregore.Generator.Game;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Egregore.Generator;

/// <summary>
/// Warns where a game's rules use a clock, randomness, I/O, threads or state outside the tables (docs/guides/game.md).
/// The rules are the methods of a game or module that take a <c>ReducerContext</c>, its visibility methods, and all
/// code of the same project that they reach.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class DeterminismAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => Nondeterminism.All;

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(start =>
        {
            if (start.Compilation.GetTypeByMetadataName("Egregore.Game") is null)
            {
                return;
            }
            var bodies = new ConcurrentQueue<Body>();
            start.RegisterOperationBlockAction(block => bodies.Enqueue(Read(block)));
            start.RegisterCompilationEndAction(end => Report(end, bodies));
        });
    }

    private static Body Read(OperationBlockAnalysisContext block)
    {
        var body = new Body(Definition(block.OwningSymbol));
        var pending = new Stack<IOperation>(block.OperationBlocks);
        while (pending.Count > 0)
        {
            var operation = pending.Pop();
            if (operation is INameOfOperation or IAttributeOperation)
            {
                continue;
            }
            if (Nondeterminism.Find(operation, block.Compilation) is var (rule, name))
            {
                body.Findings.Add((rule, name, operation.Syntax.GetLocation()));
            }
            body.Uses.AddRange(Uses(operation).OfType<ISymbol>().Select(Definition));
            foreach (var child in operation.ChildOperations)
            {
                pending.Push(child);
            }
        }
        return body;
    }

    /// <summary>The members whose code an operation runs. A field's code is its initializer.</summary>
    private static ISymbol?[] Uses(IOperation operation) =>
        operation switch
        {
            IInvocationOperation call => [call.TargetMethod],
            IObjectCreationOperation { Constructor: { } constructor } =>
            [
                constructor,
                .. constructor.ContainingType.GetMembers().Where(member => !member.IsStatic && IsStored(member)),
            ],
            IPropertyReferenceOperation { Property: var property } =>
            [
                property,
                property.GetMethod,
                Nondeterminism.IsWritten(operation) ? property.SetMethod : null,
            ],
            IMemberReferenceOperation reference => [reference.Member],
            IConversionOperation conversion => [conversion.OperatorMethod],
            IBinaryOperation binary => [binary.OperatorMethod],
            _ => [],
        };

    private static bool IsStored(ISymbol member) => member is IFieldSymbol or IPropertySymbol;

    private static void Report(CompilationAnalysisContext context, IEnumerable<Body> all)
    {
        var bodies = all.ToLookup(body => body.Owner, SymbolEqualityComparer.Default);
        var owners = bodies.Select(group => group.Key!).ToArray();
        var overrides = owners
            .OfType<IMethodSymbol>()
            .SelectMany(method => Overridden(method).Select(other => (Other: Definition(other), Method: method)))
            .ToLookup(pair => pair.Other, pair => (ISymbol)pair.Method, SymbolEqualityComparer.Default);
        var reached = new HashSet<ISymbol>(SymbolEqualityComparer.Default);
        var reported = new HashSet<(string, SyntaxTree?, int)>();
        var roots = owners.Where(IsRule).OrderBy(rule => rule.ToDisplayString(), StringComparer.Ordinal);
        var pending = new Queue<(ISymbol Member, ISymbol Root)>(roots.Select(root => (root, root)));
        while (pending.Count > 0)
        {
            var (member, root) = pending.Dequeue();
            if (!reached.Add(member))
            {
                continue;
            }
            foreach (var (rule, name, location) in bodies[member].SelectMany(body => body.Findings))
            {
                // One warning for a chain such as Stopwatch.StartNew().Elapsed.
                if (reported.Add((rule.Id, location.SourceTree, location.SourceSpan.Start)))
                {
                    context.ReportDiagnostic(Diagnostic.Create(rule, location, root.Name, name));
                }
            }
            foreach (var used in bodies[member].SelectMany(body => body.Uses).Concat(overrides[member]))
            {
                pending.Enqueue((used, root));
            }
        }
    }

    /// <summary>The virtual and interface methods of the same project through which a method can be called.</summary>
    private static List<ISymbol> Overridden(IMethodSymbol method)
    {
        var type = method.ContainingType;
        var found = type
            .AllInterfaces.Where(IsOwn)
            .SelectMany(contract => contract.GetMembers())
            .Where(member =>
                SymbolEqualityComparer.Default.Equals(type.FindImplementationForInterfaceMember(member), method)
            )
            .ToList();
        for (var other = method.OverriddenMethod; other is not null && IsOwn(other); other = other.OverriddenMethod)
        {
            found.Add(other);
        }
        return found;

        bool IsOwn(ISymbol symbol) =>
            SymbolEqualityComparer.Default.Equals(symbol.ContainingAssembly, method.ContainingAssembly);
    }

    private static bool IsRule(ISymbol member) =>
        member is IMethodSymbol method
        && GameReader.IsGameOrModule(method.ContainingType)
        && (
            method.Parameters.Any(parameter => parameter.Type.ToDisplayString() == "Egregore.ReducerContext")
            || GameReader.Find(method, "Visibility") is not null
            || GameReader.Find(method, "RoomListing") is not null
        );

    private static ISymbol Definition(ISymbol symbol) =>
        ((symbol as IMethodSymbol)?.PartialDefinitionPart ?? symbol).OriginalDefinition;

    /// <summary>The code of one method, accessor or initializer.</summary>
    private sealed class Body(ISymbol owner)
    {
        public ISymbol Owner { get; } = owner;

        public List<ISymbol> Uses { get; } = [];

        public List<(DiagnosticDescriptor Rule, string Name, Location Location)> Findings { get; } = [];
    }
}
