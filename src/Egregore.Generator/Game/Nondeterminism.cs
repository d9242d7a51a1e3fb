using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Egregore.Generator.Game;

/// <summary>The operations that can give a different result in a replay, a prediction or after a restart.</summary>
internal static class Nondeterminism
{
    private static readonly DiagnosticDescriptor Clock = Describe(
        "EGGAME101",
        "A reducer reads a clock",
        "{0} reads a clock ({1}), so a replay would give different rows: use ctx.WorldTimeMs, "
            + "or step.TimeMs in a motion"
    );

    private static readonly DiagnosticDescriptor Randomness = Describe(
        "EGGAME102",
        "A reducer uses randomness that is not recorded",
        "{0} uses {1}, which differs from run to run, so a replay would give different rows: use ctx.Random, or "
            + "ctx.PredictableRandom in OnTick of a rollback game"
    );

    private static readonly DiagnosticDescriptor InputOutput = Describe(
        "EGGAME103",
        "A reducer does I/O",
        "{0} does I/O or reads its environment ({1}), which stalls the world and cannot be undone or replayed: use "
            + "an [Effect] for I/O and ctx.Log for output, or pass the data as an argument"
    );

    private static readonly DiagnosticDescriptor Threads = Describe(
        "EGGAME104",
        "A reducer uses tasks or threads",
        "{0} uses {1}, but a reducer is one transaction on one thread: use ctx.Schedule for later work, and "
            + "an [Effect] for work that waits"
    );

    public static readonly DiagnosticDescriptor State = Describe(
        "EGGAME105",
        "A reducer uses state outside the tables",
        "{0} uses the mutable member {1}, which is not stored, not rolled back and not replayed: keep the value in a "
            + "table, or make it readonly and never change it. For a cache, write #pragma warning disable EGGAME105"
    );

    public static readonly DiagnosticDescriptor Context = Describe(
        "EGGAME106",
        "A module's rule depends on more than its arguments",
        "{0} uses {1}, but {2}"
    );

    public static readonly DiagnosticDescriptor Host = Describe(
        "EGGAME107",
        "A rule's result depends on the machine",
        "{0} uses {1}, which can give a different result on another machine: {2}"
    );

    public static readonly DiagnosticDescriptor Unlisted = Describe(
        "EGGAME108",
        "A rule uses code that is not known to be deterministic",
        "{0} uses {1}, which is not known to give the same result on every machine: call it in an [Effect], or pass "
            + "its result as an argument. If you know that it does, write #pragma warning disable EGGAME108"
    );

    public static readonly DiagnosticDescriptor Untrusted = Describe(
        "EGGAME108",
        "A rule uses a library that the project does not trust",
        "{0} uses {1} of the library {2}, whose code is not checked. If it gives the same result on every machine, add "
            + "<TrustedLibrary Include=\"{2}\" /> to an <ItemGroup> of the project file. Otherwise, call it in an "
            + "[Effect]"
    );

    public static readonly ImmutableArray<DiagnosticDescriptor> All =
    [
        Clock,
        Randomness,
        InputOutput,
        Threads,
        State,
        Context,
        Host,
        Unlisted,
        Untrusted,
    ];

    /// <summary>
    /// Chooses the message for a member that <see cref="AllowedApis"/> lacks, by the start of its name below
    /// <c>System</c>. The first match wins.
    /// </summary>
    private static readonly (DiagnosticDescriptor Rule, string[] Prefixes)[] Reasons =
    [
        (Clock, ["DateTime", "Diagnostics.Stopwatch", "Environment.TickCount", "TimeProvider", "TimeZoneInfo"]),
        (Randomness, ["Guid", "HashCode", "Linq.Enumerable.Shuffle", "Random", "Security.Cryptography.Random"]),
        (InputOutput, ["Console", "Data.", "Diagnostics.Process", "Environment", "GC.", "IO.", "Net.", "Operating"]),
        (Threads, ["Linq.Parallel", "Threading.", "Timers."]),
    ];

    /// <summary>The rule that an operation breaks; null if it breaks none.</summary>
    public static Finding? Find(IOperation operation, Compilation compilation)
    {
        var member = operation switch
        {
            IInvocationOperation call => call.TargetMethod,
            IObjectCreationOperation creation => creation.Constructor,
            ICollectionExpressionOperation collection => collection.ConstructMethod,
            IMemberReferenceOperation reference => reference.Member,
            _ => (ISymbol?)OperatorOf(operation),
        };
        if (operation is { Type.TypeKind: TypeKind.Dynamic })
        {
            return new(Unlisted, "dynamic", operation);
        }
        if (Substitutions.HasSubstitute(operation, member, compilation))
        {
            if (Substitutions.IsWoven(operation))
                return null;
            if (!AllowedApis.Contains(member!))
                return new(Host, NameOf(member!), operation, Substitutions.NotWoven);
        }
        if (HostDifferences.Find(operation, member) is var (name, advice))
        {
            return new(Host, name, operation, advice);
        }
        if (member?.ContainingType is null)
        {
            return null;
        }
        var isOwn = SymbolEqualityComparer.Default.Equals(member.ContainingAssembly, compilation.Assembly);
        if (!isOwn && member.Name != nameof(GetHashCode) && IsInLibrary(member))
        {
            var library = member.ContainingAssembly.Name;
            return IsTrusted(library, compilation) ? null : new(Untrusted, NameOf(member), operation, library);
        }
        var rule = member switch
        {
            IMethodSymbol { IsAsync: true } when isOwn => Threads,
            IMethodSymbol { IsExtern: true } when isOwn => InputOutput,
            { Name: nameof(GetHashCode) } => IsStableHash(member, isOwn) ? null : Randomness,
            _ when IsAssignable(member) && IsLongLived(operation, compilation) => State,
            _ when isOwn => null,
            IMethodSymbol { Name: ".ctor", ContainingType.Name: "Random", Parameters.IsEmpty: true } => Randomness,
            IMethodSymbol { Name: ".ctor", ContainingType.Name: "StreamReader" } reader
                when reader.Parameters[0].Name == "path" => InputOutput,
            _ => AllowedApis.Contains(member) ? null : ReasonFor(member),
        };
        return rule is null
            ? null
            : new(rule, rule == State ? member.Name : NameOf(member), operation, HostDifferences.Replace(member));
    }

    /// <summary>The user-defined operator that an operation calls, or null.</summary>
    public static IMethodSymbol? OperatorOf(IOperation operation) =>
        operation switch
        {
            IConversionOperation conversion => conversion.OperatorMethod,
            IBinaryOperation binary => binary.OperatorMethod,
            IUnaryOperation unary => unary.OperatorMethod,
            ICompoundAssignmentOperation compound => compound.OperatorMethod,
            IIncrementOrDecrementOperation step => step.OperatorMethod,
            _ => null,
        };

    public static string NameOf(ISymbol member) =>
        member.Name == ".ctor" ? member.ContainingType.Name : $"{member.ContainingType.Name}.{member.Name}";

    public static bool IsWritten(IOperation operation) =>
        operation.Parent switch
        {
            IAssignmentOperation assignment => assignment.Target == operation,
            IIncrementOrDecrementOperation => true,
            IArgumentOperation argument => argument.Parameter?.RefKind is RefKind.Ref or RefKind.Out,
            ITupleOperation tuple => IsWritten(tuple),
            _ => false,
        };

    public static bool IsMotion(INamedTypeSymbol type) =>
        type.AllInterfaces.Any(contract => contract.ToDisplayString() == "Egregore.IMotion");

    /// <summary>The <c>[DeterministicContext]</c> of a method's or a lambda's parameter, or null.</summary>
    public static (string Subject, string Advice)? ContextOf(ISymbol member) =>
        (member as IMethodSymbol)
            ?.Parameters.Select(parameter => Symbols.Find(parameter.Type, "Modules.DeterministicContext"))
            .FirstOrDefault(attribute => attribute is not null)
            is { ConstructorArguments: { Length: 2 } texts }
            ? ((string)texts[0].Value!, (string)texts[1].Value!)
            : null;

    /// <summary>The variable of a stateless class's constructor that one of its lambdas assigns, or null.</summary>
    public static ISymbol? FindCapturedWrite(IOperation operation, ISymbol owner)
    {
        var variable = (operation as ILocalReferenceOperation)?.Local
            ?? (ISymbol?)(operation as IParameterReferenceOperation)?.Parameter;
        return
            variable?.ContainingSymbol is IMethodSymbol { MethodKind: MethodKind.Constructor } constructor
            && !SymbolEqualityComparer.Default.Equals(constructor, owner)
            && IsStateless(constructor.ContainingType)
            && IsWritten(operation)
            ? variable
            : null;
    }

    /// <summary>Whether a member of another assembly belongs to neither .NET, the engine nor a module.</summary>
    private static bool IsInLibrary(ISymbol member) =>
        !AllowedApis.Contains(member) && !AllowedApis.OwnerOf(member).StartsWith("System.", StringComparison.Ordinal);

    /// <summary><c>Egregore.Libraries.targets</c> turns the project's items into an attribute.</summary>
    private static bool IsTrusted(string library, Compilation compilation) =>
        compilation
            .Assembly.GetAttributes()
            .Where(attribute => attribute.AttributeClass?.Name == "AssemblyMetadataAttribute")
            .Select(attribute => attribute.ConstructorArguments)
            .Where(pair => pair.Length == 2 && pair[0].Value is "Egregore.TrustedLibraries")
            .Any(pair => $"{pair[1].Value}".Split(',').Contains(library));

    private static bool IsStateless(INamedTypeSymbol type) =>
        type.BaseType is { } parent && (Symbols.Find(parent, "Modules.Stateless") is not null || IsStateless(parent));

    /// <summary>Other hash codes can depend on the process. A game's own method is analyzed like others.</summary>
    private static bool IsStableHash(ISymbol method, bool isOwn) =>
        isOwn ? !method.IsImplicitlyDeclared : HostDifferences.IsInteger(method.ContainingType);

    private static DiagnosticDescriptor ReasonFor(ISymbol member)
    {
        var name = $"{AllowedApis.OwnerOf(member)}.{member.Name}";
        return Reasons
            .FirstOrDefault(reason =>
                reason.Prefixes.Any(prefix => name.StartsWith("System." + prefix, StringComparison.Ordinal))
            )
            .Rule
            ?? (HostDifferences.Replace(member) is null ? Unlisted : Host);
    }

    /// <summary>Whether it is a field or auto-property of the rules that outlives a transaction.</summary>
    public static bool IsLongLived(IOperation operation, Compilation compilation) =>
        operation is IMemberReferenceOperation { Member: { ContainingType: { } type } member }
        && (
            SymbolEqualityComparer.Default.Equals(member.ContainingAssembly, compilation.Assembly)
            || RuleLibraries.IsMarked(member.ContainingAssembly)
        )
        && (member.IsStatic || IsMotion(type) || IsStateless(type))
        && (member is IFieldSymbol || (member is IPropertySymbol property && HasField(property)));

    /// <summary>Another assembly does not show its private fields.</summary>
    private static bool HasField(IPropertySymbol property) =>
        Symbols.IsAutomatic(property)
        || property.GetMethod?.GetAttributes().Any(one => one.AttributeClass?.Name == "CompilerGeneratedAttribute")
            == true;

    private static bool IsAssignable(ISymbol member) =>
        member is IFieldSymbol { IsReadOnly: false, IsConst: false } or IPropertySymbol { SetMethod.IsInitOnly: false };

    private static DiagnosticDescriptor Describe(string id, string title, string message) =>
        new(
            id,
            title,
            message,
            "Egregore",
            DiagnosticSeverity.Error,
            isEnabledByDefault: true,
            customTags: WellKnownDiagnosticTags.CompilationEnd
        );
}

/// <summary>An operation that breaks a rule, the name of what it uses, and what to write instead.</summary>
internal sealed record Finding(DiagnosticDescriptor Rule, string Name, IOperation At, string? Advice = null);
