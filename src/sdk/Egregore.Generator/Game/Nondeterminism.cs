using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Egregore.Generator.Game;

/// <summary>The operations that can give another result in a replay, a prediction or after a restart.</summary>
internal static class Nondeterminism
{
    private static readonly DiagnosticDescriptor Clock = Describe(
        "EGGAME101",
        "A reducer reads a clock",
        "{0} reads a clock ({1}), so a replay would give other rows: use ctx.WorldTimeMs, or step.TimeMs in a motion"
    );

    private static readonly DiagnosticDescriptor Randomness = Describe(
        "EGGAME102",
        "A reducer uses randomness that is not recorded",
        "{0} uses {1}, which differs from run to run, so a replay would give other rows: use ctx.Random"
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

    public static readonly DiagnosticDescriptor Mind = Describe(
        "EGGAME106",
        "An NPC's mind depends on more than it perceives",
        "A mind in {0} uses {1}, but all NPCs of a kind share its code, and each thought may run on another machine: "
            + "use npc.TimeMs, npc.Random and npc.Remember, or call a reducer"
    );

    public static readonly ImmutableArray<DiagnosticDescriptor> All =
    [
        Clock,
        Randomness,
        InputOutput,
        Threads,
        State,
        Mind,
    ];

    /// <summary>By member, type or namespace; the most specific entry counts, and null allows it.</summary>
    private static readonly Dictionary<string, DiagnosticDescriptor?> Apis = new()
    {
        ["System.DateTime.Now"] = Clock,
        ["System.DateTime.UtcNow"] = Clock,
        ["System.DateTime.Today"] = Clock,
        ["System.DateTime.ToLocalTime"] = Clock,
        ["System.DateTimeOffset.LocalDateTime"] = Clock,
        ["System.DateTimeOffset.ToLocalTime"] = Clock,
        ["System.DateTimeOffset.Now"] = Clock,
        ["System.DateTimeOffset.UtcNow"] = Clock,
        ["System.Diagnostics.Stopwatch"] = Clock,
        ["System.Environment.TickCount"] = Clock,
        ["System.Environment.TickCount64"] = Clock,
        ["System.TimeProvider"] = Clock,
        ["System.TimeZoneInfo.Local"] = Clock,
        ["System.Guid.CreateVersion7"] = Randomness,
        ["System.Guid.NewGuid"] = Randomness,
        ["System.HashCode"] = Randomness,
        ["System.IO.Path.GetRandomFileName"] = Randomness,
        ["System.Random.Shared"] = Randomness,
        ["System.Runtime.CompilerServices.RuntimeHelpers.GetHashCode"] = Randomness,
        ["System.Security.Cryptography.RandomNumberGenerator"] = Randomness,
        ["System.Console"] = InputOutput,
        ["System.Data.Common"] = InputOutput,
        ["System.Diagnostics.Process"] = InputOutput,
        ["System.Environment"] = InputOutput,
        ["System.GC"] = InputOutput,
        ["System.GC.KeepAlive"] = null,
        ["System.GC.SuppressFinalize"] = null,
        ["System.Globalization.CultureInfo.CurrentCulture"] = InputOutput,
        ["System.IO.Compression.ZipFile"] = InputOutput,
        ["System.IO.Directory"] = InputOutput,
        ["System.IO.DirectoryInfo"] = InputOutput,
        ["System.IO.DriveInfo"] = InputOutput,
        ["System.IO.File"] = InputOutput,
        ["System.IO.FileInfo"] = InputOutput,
        ["System.IO.FileStream"] = InputOutput,
        ["System.IO.MemoryMappedFiles"] = InputOutput,
        ["System.IO.Path.Exists"] = InputOutput,
        ["System.IO.Path.GetTempFileName"] = InputOutput,
        ["System.IO.Pipes"] = InputOutput,
        ["System.IO.RandomAccess"] = InputOutput,
        ["System.OperatingSystem"] = InputOutput,
        ["System.Net"] = InputOutput,
        ["System.Net.IPAddress"] = null,
        ["System.Net.WebUtility"] = null,
        ["System.Linq.ParallelEnumerable"] = Threads,
        ["System.Threading"] = Threads,
        ["System.Threading.Interlocked"] = null,
        ["System.Threading.Lock"] = null,
        ["System.Threading.Volatile"] = null,
        ["System.Timers"] = Threads,
    };

    /// <summary>The rule that an operation breaks, and the name of what it uses; null: none.</summary>
    public static (DiagnosticDescriptor Rule, string Name)? Find(IOperation operation, Compilation compilation)
    {
        var member = operation switch
        {
            IInvocationOperation call => call.TargetMethod,
            IObjectCreationOperation creation => creation.Constructor,
            IMemberReferenceOperation reference => reference.Member,
            _ => null,
        };
        if (member?.ContainingType is { } type && RuleOf(member) is { } rule)
        {
            return (rule, operation is IObjectCreationOperation ? type.Name : $"{type.Name}.{member.Name}");
        }
        if (
            operation is IInvocationOperation { TargetMethod.Name: nameof(GetHashCode) } hash
            && IsSeeded(hash.Instance)
        )
        {
            return (Randomness, $"{hash.Instance!.Type!.Name}.GetHashCode");
        }
        if (IsLongLived(operation, compilation) && IsAssignable(member!))
        {
            return (State, member!.Name);
        }
        return null;
    }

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

    /// <summary>Whether a method or a lambda runs in an NPC's thought.</summary>
    public static bool IsThought(ISymbol member) =>
        member is IMethodSymbol method && method.Parameters.Any(parameter => IsNpcType(parameter.Type, "Mind"));

    /// <summary>The variable of a kind's constructor that one of its lambdas assigns, or null.</summary>
    public static ISymbol? FindCapturedWrite(IOperation operation, ISymbol owner)
    {
        var variable = (operation as ILocalReferenceOperation)?.Local
            ?? (ISymbol?)(operation as IParameterReferenceOperation)?.Parameter;
        return
            variable?.ContainingSymbol is IMethodSymbol { MethodKind: MethodKind.Constructor } constructor
            && !SymbolEqualityComparer.Default.Equals(constructor, owner)
            && IsNpcKind(constructor.ContainingType)
            && IsWritten(operation)
            ? variable
            : null;
    }

    private static bool IsNpcKind(INamedTypeSymbol type) =>
        type.BaseType is { } parent && (IsNpcType(parent, "NpcKind") || IsNpcKind(parent));

    private static bool IsNpcType(ITypeSymbol type, string name) =>
        type.Name == name && type.ContainingAssembly?.Name == "Egregore.Npcs";

    /// <summary>Whether its hash code can depend on the process, as for strings, classes and tuples.</summary>
    private static bool IsSeeded(IOperation? value) =>
        value?.Type is { } type && (type.IsReferenceType || type.IsTupleType);

    private static DiagnosticDescriptor? RuleOf(ISymbol member)
    {
        var type = member.ContainingType.ToDisplayString();
        if (member is IMethodSymbol { IsAsync: true, DeclaringSyntaxReferences.IsEmpty: false })
        {
            return Threads;
        }
        if (member is IMethodSymbol { IsExtern: true, DeclaringSyntaxReferences.IsEmpty: false })
        {
            return InputOutput;
        }
        if (member is IMethodSymbol { MethodKind: MethodKind.Constructor } constructor)
        {
            var first = constructor.Parameters.FirstOrDefault()?.Type.SpecialType;
            // With a seed, Random is deterministic; with a string, a reader or writer opens a file.
            if (type == "System.Random" && first is null)
            {
                return Randomness;
            }
            if (type is "System.IO.StreamReader" or "System.IO.StreamWriter" && first == SpecialType.System_String)
            {
                return InputOutput;
            }
        }
        var name = $"{member.ContainingNamespace.ToDisplayString()}.{member.ContainingType.Name}.{member.Name}";
        for (; name.LastIndexOf('.') is >= 0 and var dot; name = name.Substring(0, dot))
        {
            if (Apis.TryGetValue(name, out var rule))
            {
                return rule;
            }
        }
        return null;
    }

    /// <summary>Whether it is a field or auto-property of this project that outlives a transaction.</summary>
    public static bool IsLongLived(IOperation operation, Compilation compilation) =>
        operation is IMemberReferenceOperation { Member: { ContainingType: { } type } member }
        && SymbolEqualityComparer.Default.Equals(member.ContainingAssembly, compilation.Assembly)
        && (member.IsStatic || GameReader.IsGameOrModule(type) || IsMotion(type) || IsNpcKind(type))
        && (member is IFieldSymbol || (member is IPropertySymbol property && GameReader.IsAutomatic(property)));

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
