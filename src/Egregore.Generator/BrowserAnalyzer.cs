using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Egregore.Generator.Game;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Egregore.Generator;

/// <summary>
/// Warns where a secret, an internal reducer or server-only code would reach a browser, by the rules with which the
/// server strips a game's assembly, and where an effect uses a table (docs/guides/server-side.md).
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class BrowserAnalyzer : DiagnosticAnalyzer
{
    private static readonly DiagnosticDescriptor ServerOnlyUsed = Describe(
        "EGGAME201",
        "Code that runs in browsers uses server-only code",
        "{0} is sent to browsers and uses {1}, which is server-only: {2}"
    );

    private static readonly DiagnosticDescriptor InternalReducer = Describe(
        "EGGAME202",
        "An internal reducer would reach browsers",
        "the code of the internal reducer {1} would be sent to browsers, because {0}: schedule it instead, call it "
            + "with ctx.OnServer, or remove Predicted"
    );

    private static readonly DiagnosticDescriptor Secret = Describe(
        "EGGAME203",
        "A secret would reach browsers",
        "{0} contains what looks like a secret, and any visitor could download it: move it to the configuration, "
            + "and read it with ctx.Config in an [Effect]"
    );

    private static readonly DiagnosticDescriptor Initializer = Describe(
        "EGGAME204",
        "The initializer of a server-only member would reach browsers",
        "the initializer of {0} is part of its class's constructor, which is sent to browsers: make it a constant, or "
            + "move it into a static class with [ServerOnly]",
        DiagnosticSeverity.Error
    );

    private static readonly DiagnosticDescriptor ConstantCopied = Describe(
        "EGGAME207",
        "A server-only constant would reach browsers",
        "{0} is sent to browsers, and the compiler copies the value of {1} into it: make {1} a static readonly field "
            + "of a [ServerOnly] class, and use it only if !ctx.IsPrediction",
        DiagnosticSeverity.Error
    );

    private static readonly DiagnosticDescriptor TableInEffect = Describe(
        "EGGAME205",
        "An effect uses a table",
        "{0} runs outside any transaction, so it cannot use {1}: pass it what it needs as arguments, and write rows in "
            + "its OnSuccess method"
    );

    private static readonly DiagnosticDescriptor SecretInTick = Describe(
        "EGGAME206",
        "OnTick of a rollback game uses what only the server has",
        "{0} runs on every client, which has no {1}: {2}",
        DiagnosticSeverity.Error
    );

    private static readonly Regex SecretName = new(
        "(secret|password|(api|secret|private)_?key|webhook(_?url)?|(access|auth|api|bot)_?token)$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    );

    private static readonly Regex SecretText = new(
        @"hooks\.slack\.com/\w|discord(app)?\.com/api/webhooks/\d|\b([sr]k_(live|test)|whsec|gh[pousr])_\w{8}"
            + @"|\b(sk|xox[abprs])-[\w-]{20}|\bAKIA[0-9A-Z]{16}|PRIVATE KEY-----|://[^/\s:@]+:[^/\s@]+@"
    );

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics =>
        [ServerOnlyUsed, InternalReducer, Secret, Initializer, TableInEffect, SecretInTick, ConstantCopied];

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
            start.RegisterCompilationEndAction(end => Report(end, [.. bodies]));
        });
    }

    private static Body Read(OperationBlockAnalysisContext block)
    {
        var body = new Body(Member(block.OwningSymbol));
        var pending = new Stack<IOperation>(block.OperationBlocks);
        while (pending.Count > 0)
        {
            var operation = pending.Pop();
            if (operation is INameOfOperation or IAttributeOperation)
            {
                continue;
            }
            body.HasInitializer |= operation is IFieldInitializerOperation or IPropertyInitializerOperation;
            if (UsedBy(operation) is { } used)
            {
                body.Uses.Add((Member(used), operation.Syntax.GetLocation()));
            }
            if (operation is ILiteralOperation { ConstantValue.Value: string { Length: > 0 } text })
            {
                var name = operation.Parent switch
                {
                    IVariableInitializerOperation { Parent: IVariableDeclaratorOperation local } => local.Symbol.Name,
                    ISymbolInitializerOperation or IReturnOperation => body.Owner.Name,
                    _ => "",
                };
                if (SecretName.IsMatch(name) || SecretText.IsMatch(text))
                {
                    body.Secrets.Add(operation.Syntax.GetLocation());
                }
            }
            foreach (var child in operation.ChildOperations)
            {
                pending.Push(child);
            }
        }
        return body;
    }

    private static ISymbol? UsedBy(IOperation operation) =>
        operation switch
        {
            IInvocationOperation call => call.TargetMethod,
            IObjectCreationOperation creation => creation.Constructor,
            IMemberReferenceOperation reference => reference.Member,
            _ => null,
        };

    private static void Report(CompilationAnalysisContext context, Body[] all)
    {
        // A project without a game or system, such as a test project, is never sent to browsers.
        if (!all.Any(body => Types(body.Owner).Any(Symbols.HasRules)))
        {
            return;
        }
        var bodies = all.ToLookup(body => body.Node, SymbolEqualityComparer.Default);
        var entry = context.Compilation.GetEntryPoint(context.CancellationToken);
        var nodes = bodies.Select(group => group.Key!).ToArray();
        // Such a game reaches its systems by creating them.
        var rollback = Reach(nodes.Where(MayRollBack), static _ => true);
        var candidates = Reach(nodes.Where(node => IsSecret(node) || IsServerRule(node)), static _ => true);
        var roots = nodes.Where(node =>
            node is not IFieldSymbol
            && (
                !candidates.Contains(node)
                || Symbols.HasRules(node as INamedTypeSymbol)
                || IsCalledByClients(node)
                || IsSimulated(node)
            )
        );
        var sent = Reach(roots, node => !IsSecret(node));
        foreach (var body in all.Where(body => sent.Contains(body.Node)))
        {
            var name = body.Owner.Name;
            foreach (var location in body.Secrets)
            {
                Warn(Secret, location, name);
            }
            if (
                body is { HasInitializer: true, Node: ITypeSymbol }
                && Symbols.Find(body.Owner, "ServerOnly") is not null
            )
            {
                Warn(Initializer, body.Owner.Locations[0], name);
            }
            if (IsInternal(body.Owner) && HasFlag(body.Owner, "Predicted"))
            {
                Warn(InternalReducer, body.Owner.Locations[0], "it is predicted", name);
            }
            var isGuarded = body.Uses.Exists(use => use.Member.Name == "IsPrediction");
            foreach (var (used, location) in body.Uses)
            {
                if (IsServerOnly(used) && used is IFieldSymbol { IsConst: true })
                {
                    Warn(ConstantCopied, location, name, used.Name);
                }
                else if (IsServerOnly(used) && !isGuarded)
                {
                    var remedy = body.HasInitializer
                        ? $"move {name} into a static class with [ServerOnly]"
                        : "check ctx.IsPrediction first";
                    Warn(ServerOnlyUsed, location, name, NameOf(used), $"it fails there, so {remedy}");
                }
                else if (IsInternal(used) && !IsServerOnly(used) && !IsInternal(body.Owner))
                {
                    Warn(InternalReducer, location, $"{name} runs there and calls it", used.Name);
                }
            }
        }

        foreach (var body in all.Where(body => Symbols.Find(body.Owner, "Effect") is not null))
        {
            foreach (var (used, location) in body.Uses.Where(use => IsTable(use.Member)))
            {
                Warn(TableInEffect, location, body.Owner.Name, used.Name);
            }
        }

        var simulated = Reach(nodes.Where(node => RunsInEachTick(node) && IsSimulated(node)), node =>
            node is not ITypeSymbol
        );
        foreach (var body in all.Where(body => simulated.Contains(body.Node)))
        {
            foreach (var (used, location) in body.Uses.Where(use => IsServerState(use.Member)))
            {
                var remedy = used.Name == "Random" ? "use ctx.PredictableRandom, or move this code" : "move this code";
                Warn(
                    SecretInTick,
                    location,
                    body.Owner.Name,
                    IsTable(used) ? $"table {used.Name}" : $"ctx.{used.Name}",
                    $"{remedy} into a [Reducer(Internal = true)], and call that with ctx.OnServer"
                );
            }
        }

        bool IsSimulated(ISymbol node) => IsSimulatedHook(node) && rollback.Contains(node.ContainingType);

        bool IsSecret(ISymbol node) => IsServerOnly(node) || SymbolEqualityComparer.Default.Equals(node, entry);

        void Warn(DiagnosticDescriptor rule, Location location, params object[] arguments) =>
            context.ReportDiagnostic(Diagnostic.Create(rule, location, arguments));

        HashSet<ISymbol> Reach(IEnumerable<ISymbol> start, Func<ISymbol, bool> enters)
        {
            var reached = new HashSet<ISymbol>(SymbolEqualityComparer.Default);
            var pending = new Stack<ISymbol>(start);
            while (pending.Count > 0)
            {
                var node = pending.Pop();
                if (!enters(node) || !reached.Add(node))
                {
                    continue;
                }
                var types = node is IFieldSymbol { IsConst: true } ? [] : Types(node);
                foreach (var next in bodies[node].SelectMany(body => body.Uses).Select(use => use.Member).Concat(types))
                {
                    pending.Push(next);
                }
                if (node is INamedTypeSymbol { BaseType: { } parent })
                {
                    pending.Push(parent.OriginalDefinition);
                }
            }
            return reached;
        }
    }

    private static string NameOf(ISymbol member) =>
        member is IMethodSymbol { MethodKind: MethodKind.Constructor } ? member.ContainingType.Name : member.Name;

    /// <summary>An accessor stands for its property.</summary>
    private static ISymbol Member(ISymbol symbol) =>
        (
            symbol is IMethodSymbol method ? method.AssociatedSymbol ?? method.PartialDefinitionPart ?? method : symbol
        ).OriginalDefinition;

    /// <summary>The types that contain a symbol, the innermost first.</summary>
    private static IEnumerable<INamedTypeSymbol> Types(ISymbol symbol)
    {
        for (var type = symbol.ContainingType; type is not null; type = type.ContainingType)
        {
            yield return type;
        }
    }

    internal static bool IsServerOnly(ISymbol symbol) =>
        Types(symbol).Append(symbol).Any(one => Symbols.Find(one, "ServerOnly") is not null)
        || (symbol is IMethodSymbol method && method.Parameters.Any(one => one.Type.Name == "EffectContext"));

    /// <summary>Whether it is a rule that stays on the server, unless a rollback game simulates it.</summary>
    private static bool IsServerRule(ISymbol symbol) =>
        symbol is IMethodSymbol method
        && Symbols.HasRules(method.ContainingType)
        && method.Parameters.FirstOrDefault()?.Type.Name == "ReducerContext"
        && !HasFlag(method, "Predicted")
        && !SeatRuleReader.IsSeatRule(method);

    private static bool RunsInEachTick(ISymbol rule) => rule.Name == "OnTick" || Symbols.Find(rule, "Bot") is not null;

    /// <summary>Whether it is a hook that the clients of a rollback game run.</summary>
    internal static bool IsSimulatedHook(ISymbol symbol) =>
        symbol is IMethodSymbol { IsOverride: true, Name: "OnTick" or "OnEnter" or "OnExit" }
        || Symbols.Find(symbol, "Bot") is not null
        || (symbol is IMethodSymbol && ManagedFields.HandlerAttributeOf(symbol) is not null);

    /// <summary>Whether it is a game whose <c>Netcode</c> is not just the constant <c>Replicated</c>.</summary>
    private static bool MayRollBack(ISymbol symbol) =>
        symbol is INamedTypeSymbol game
        && Symbols.HasRules(game)
        && game.GetMembers("Netcode")
            .SelectMany(member => member.DeclaringSyntaxReferences)
            .Any(reference => !Regex.IsMatch(reference.GetSyntax().ToString(), @"=>\s*[\w.]*\bReplicated;$"));

    /// <summary>Whether it is a table whose rows are hidden or shared, or a secret of the context.</summary>
    private static bool IsServerState(ISymbol symbol)
    {
        if (symbol is IMethodSymbol { IsExtensionMethod: true, ContainingType: var owner })
        {
            return owner
                    is { ContainingNamespace.Name: "Egregore", Name: "Matches" or "Rooms" or "Sanctions" or "Saves" }
                || (owner.Name == "BotSeats" && symbol.Name is "AddBot" or "RemoveBot");
        }
        if (!IsTable(symbol))
        {
            return symbol
                is { ContainingType.Name: "ReducerContext" }
                    and {
                        Name: "Random"
                            or "Schedule"
                            or "Cancel"
                            or "Account"
                            or "AccountOf"
                            or "IsPrediction"
                            or "Transaction"
                    };
        }
        var type = (INamedTypeSymbol)((symbol as IPropertySymbol)?.Type ?? ((IMethodSymbol)symbol).ReturnType);
        var row = (INamedTypeSymbol)type.TypeArguments[type.Name == "Table" ? 0 : 1];
        var fields = row
            .Constructors.SelectMany(constructor => constructor.Parameters)
            .Concat<ISymbol>(row.GetMembers());
        return Symbols
                .Find(row, "Table")
                ?.NamedArguments.Any(one =>
                    one is { Key: "Private", Value.Value: true } or { Key: "Scope", Value.Value: not 0 }
                ) == true
            || fields.Any(field => (Symbols.Find(field, "Owner") ?? Symbols.Find(field, "Ranked")) is not null)
            || symbol
                .ContainingType.GetMembers()
                .OfType<IMethodSymbol>()
                .Any(rule =>
                    Symbols.Find(rule, "Visibility") is not null
                    && rule.Parameters.Any(one => SymbolEqualityComparer.Default.Equals(one.Type, row))
                );
    }

    private static bool IsTable(ISymbol symbol) =>
        Symbols.HasRules(symbol.ContainingType)
        && ((symbol as IPropertySymbol)?.Type ?? (symbol as IMethodSymbol)?.ReturnType)
            is { Name: "Table" or "OrderedMap", ContainingNamespace.Name: "Egregore" };

    private static bool IsCalledByClients(ISymbol symbol) =>
        HasFlag(symbol, "Predicted")
        || (Symbols.Find(symbol, "Query") ?? Symbols.Find(symbol, "Step")) is not null
        || SeatRuleReader.IsSeatRule(symbol);

    private static bool IsInternal(ISymbol symbol) => HasFlag(symbol, "Internal") || HasFlag(symbol, "Webhook");

    internal static bool HasFlag(ISymbol reducer, string flag) =>
        Symbols.Find(reducer, "Reducer")?.NamedArguments.Any(one => one.Key == flag && one.Value.Value is true) == true;

    private static DiagnosticDescriptor Describe(
        string id,
        string title,
        string message,
        DiagnosticSeverity severity = DiagnosticSeverity.Warning
    ) =>
        new(
            id,
            title,
            message,
            "Egregore",
            severity,
            isEnabledByDefault: true,
            customTags: WellKnownDiagnosticTags.CompilationEnd
        );

    /// <summary>The code of one method, property or initializer.</summary>
    private sealed class Body(ISymbol owner)
    {
        public ISymbol Owner { get; } = owner;

        public bool HasInitializer { get; set; }

        /// <summary>
        /// The symbol that this code is sent with. For an initializer, a constructor or an override, that is its type.
        /// </summary>
        public ISymbol Node =>
            (HasInitializer && Owner is not IFieldSymbol { IsConst: true })
            || Owner is IMethodSymbol { MethodKind: MethodKind.Constructor or MethodKind.StaticConstructor }
            || ((Owner.IsOverride || Owner.IsVirtual) && !IsServerRule(Owner) && !IsServerOnly(Owner))
                ? Owner.ContainingType
                : Owner;

        public List<(ISymbol Member, Location Location)> Uses { get; } = [];

        public List<Location> Secrets { get; } = [];
    }
}
