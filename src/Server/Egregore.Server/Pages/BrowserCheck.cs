using System.Text.RegularExpressions;
using Mono.Cecil;

namespace Egregore.Server.Pages;

/// <summary>Follows the calls that browsers can make from a game's class, and finds those that would fail.</summary>
/// <remarks>
/// It reads the stripped assemblies, so it sees neither effects nor reducers that only the server runs. It enters the
/// game's libraries, but not the engine or .NET. Any use of a type counts as a call of its virtual methods.
/// </remarks>
internal sealed partial class BrowserCheck
{
    private const int ProblemsMax = 10;

    private const string ServerAdvice =
        "Move the call into a reducer that is not predicted, or into a method with [ServerOnly]";

    private const string JsonAdvice =
        "Read a file of the game with [Data]. For other JSON, declare `[JsonSerializable(typeof(Item))] partial class "
        + "Json : JsonSerializerContext;` and pass Json.Default.Item. To add a number or a text to a JsonArray, cast "
        + "it to JsonNode";

    private readonly Dictionary<MethodDefinition, MethodDefinition?> _callers = [];
    private readonly Queue<MethodDefinition> _pending = new();
    private readonly HashSet<TypeDefinition> _types = [];
    private readonly HashSet<string> _reported = [];
    private readonly HashSet<string> _own;

    public BrowserCheck(Type game)
    {
        var files = BrowserAssembly.Collect(game.Assembly, static _ => true);
        using var framework = new BrowserFramework(files);
        _own = [.. files.Where(file => !file.IsEngine).Select(file => file.AssemblyName)];
        var type = framework.Find(files[0].AssemblyName)!.GetType(game.FullName!.Replace('+', '/'));
        UseArgument(type, caller: null);
        while (_pending.TryDequeue(out var method))
            Read(method);
        foreach (var entry in _callers.Keys.Where(IsQueryOrPredicted))
            FindServerCode(entry);
    }

    /// <summary>The first calls that would fail: how the game reaches each, and what to do.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>Whether the code finds members by reflection, so that trimming its libraries could break it.</summary>
    public bool Reflects { get; private set; }

    private void Read(MethodDefinition method)
    {
        if (method.IsPInvokeImpl)
            Report(method, _callers[method], "is native code", ServerAdvice);
        if (!method.HasBody || method.Name == nameof(Module.CreateWorld))
            return;
        foreach (var member in method.Body.Instructions.Select(one => one.Operand).OfType<MemberReference>())
        {
            if (member is TypeReference || member.DeclaringType is not { } type)
                continue;
            Use(type, method);
            var generics = new[] { member, type }.OfType<IGenericInstance>();
            foreach (var argument in generics.SelectMany(one => one.GenericArguments))
                UseArgument(argument, method);
            if (member is not MethodReference called)
                continue;
            if (IsOwn(type))
                Enqueue(called.Resolve(), method);
            else
                Check(called, method);
        }
    }

    private static bool IsQueryOrPredicted(MethodDefinition method) =>
        method.CustomAttributes.Any(one =>
            one.AttributeType.Name is nameof(QueryAttribute) or nameof(StepAttribute)
            || (
                one.AttributeType.Name == nameof(ReducerAttribute)
                && one.Properties.Any(set => set is { Name: nameof(ReducerAttribute.Predicted), Argument.Value: true })
            )
        );

    /// <summary>Finds calls of a library's server-only code. The analyzer finds those within a project.</summary>
    private void FindServerCode(MethodDefinition entry)
    {
        List<MethodDefinition> reached = [entry];
        for (var i = 0; i < reached.Count; i++)
        {
            var operands = reached[i].Body.Instructions.Select(one => one.Operand).ToArray();
            var isStub =
                operands[0] is string text && text.EndsWith(ServerCodeStripper.StubMessage, StringComparison.Ordinal);
            if (isStub && reached[i].Module != entry.Module)
                Report(reached[i], entry, "only the server has", "Move the call into a reducer that is not predicted");
            var calls = operands.OfType<MethodReference>().ToArray();
            if (calls.Any(one => one.Name == $"get_{nameof(ReducerContext.IsPrediction)}"))
                continue;
            var own = calls.Where(one => IsOwn(one.DeclaringType)).Select(one => one.Resolve());
            reached.AddRange(own.Where(one => one is { HasBody: true }).Except(reached).ToArray());
        }
    }

    private void Check(MethodReference called, MethodDefinition caller)
    {
        var name = $"{called.DeclaringType.GetElementType().FullName}.{called.Name}";
        Reflects |= !called.IsGenericInstance && Reflection().IsMatch(name);
        if (name.StartsWith("System.Reflection.Emit.", StringComparison.Ordinal) && HasFallback(caller.Module))
            return;
        if (Unavailable().IsMatch(name))
            Report(called, caller, "browsers do not have", ServerAdvice);
        else if (name.StartsWith("System.Text.Json.", StringComparison.Ordinal) && Has("RequiresUnreferencedCode"))
            Report(called, caller, "needs reflection", JsonAdvice);
        else if (!Everywhere().IsMatch(name) && Has("UnsupportedOSPlatform", "browser"))
            Report(called, caller, "browsers do not have", ServerAdvice);

        bool Has(string attribute, string? argument = null) =>
            called.Resolve() is { } method
            && method
                .CustomAttributes.Concat(method.DeclaringType.CustomAttributes)
                .Concat(method.Module.Assembly.CustomAttributes)
                .Where(one => one.AttributeType.Name == attribute + nameof(Attribute))
                .Any(one => argument is null || one.ConstructorArguments[0].Value as string == argument);
    }

    /// <summary>Whether a library asks the runtime before it generates code.</summary>
    private static bool HasFallback(ModuleDefinition library) =>
        library.HasTypeReference("System.Runtime.CompilerServices.RuntimeFeature");

    private bool IsOwn(TypeReference type) =>
        type.GetElementType() is { IsGenericParameter: false, IsFunctionPointer: false } element
        && (element.IsDefinition || _own.Contains(element.Scope.Name));

    private void Use(TypeReference reference, MethodDefinition? caller)
    {
        if (!IsOwn(reference) || reference.Resolve() is not { } type || !_types.Add(type))
            return;
        foreach (var method in type.Methods.Where(one => one.IsVirtual || one.HasOverrides || one.Name == ".cctor"))
            Enqueue(method, caller);
    }

    /// <summary>Generic code can also call <c>new T()</c>.</summary>
    private void UseArgument(TypeReference type, MethodDefinition? caller)
    {
        Use(type, caller);
        if (IsOwn(type) && type.Resolve() is { Methods: var methods })
            Enqueue(methods.FirstOrDefault(one => one is { Name: ".ctor", HasParameters: false }), caller);
    }

    private void Enqueue(MethodDefinition? method, MethodDefinition? caller)
    {
        if (method is not null && _callers.TryAdd(method, caller))
            _pending.Enqueue(method);
    }

    private void Report(MethodReference called, MethodDefinition? caller, string reason, string advice)
    {
        if (Problems.Count == ProblemsMax || !_reported.Add(NameOf(called)))
            return;
        var path = new Stack<string>();
        for (; caller is not null; caller = _callers[caller])
        {
            // The compiler's and the generator's methods mean nothing to the reader.
            if (caller.Name != "Register" && !NameOf(caller).Contains('<', StringComparison.Ordinal))
                path.Push(NameOf(caller));
        }

        var callers = string.Join(" > ", path.Distinct());
        Problems.Add($"Browsers run {callers}. It calls {NameOf(called)}, which {reason}. {advice}.");
    }

    private static string NameOf(MethodReference method) =>
        method.Name switch
        {
            ".ctor" => $"new {method.DeclaringType.Name}",
            ".cctor" => $"the static initializers of {method.DeclaringType.Name}",
            _ => $"{method.DeclaringType.Name}.{method.Name}",
        };

    /// <summary>Files, networks, threads, generated code, and cryptography beyond <c>Roots.xml</c>.</summary>
    [GeneratedRegex(
        @"^System\.(IO\.(File|FileInfo|FileStream|Directory|DirectoryInfo|Compression|MemoryMappedFiles)\."
            + @"|Net\.(?!WebUtility)|Reflection\.Emit\.|Runtime\.InteropServices\.NativeLibrary\."
            + @"|Threading\.(Thread\.Start|ThreadPool\.|Tasks\.(Task\.(Run|Start|Wait(All|Any)?)$|TaskFactory))"
            + @"|Security\.Cryptography\.(?!(HMAC)?SHA\d+\.|HashAlgorithm|IncrementalHash|RandomNumberGenerator))"
    )]
    private static partial Regex Unavailable();

    /// <summary>What most games use. Looking up its attributes would slow down each edit.</summary>
    [GeneratedRegex(@"^System\.(\w+[`.]+\w+$|\w+`|Collections\.(Generic|Immutable)|Linq|Numerics|Runtime|Text)")]
    private static partial Regex Everywhere();

    [GeneratedRegex(
        @"^System\.(Type|Reflection\.\w+)\.(Get|get_Declared)(Runtime)?"
            + @"(Constructor|Field|Member|Method|Propert|Types?$)|^System\.Activator\."
    )]
    private static partial Regex Reflection();
}
