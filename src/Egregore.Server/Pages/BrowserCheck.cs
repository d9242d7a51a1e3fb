using System.Text.RegularExpressions;
using Mono.Cecil;

namespace Egregore.Server.Pages;

/// <summary>Follows the calls that browsers can make from a game's class, and finds those that would fail.</summary>
/// <remarks>
/// A call fails if the <see cref="ServerCodeStripper"/> removes its target, or if browsers lack that part of .NET.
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

    private const string StrippedAdvice =
        "Put that behind `if (!ctx.IsPrediction)`, move it into a reducer that `ctx.OnServer` starts, or remove "
        + "[ServerOnly]";

    private const string OnlyOnServer = "only the server has";

    private readonly HashSet<string> _reported = [];
    private readonly HashSet<string> _modules;
    private readonly ClientCode _code;

    public BrowserCheck(Type game)
    {
        var all = BrowserAssembly.CollectOriginals(game.Assembly);
        var rules = BrowserAssembly.CollectRules(game.Assembly);
        var others = all.Except(rules).ToLookup(one => BrowserAssembly.IsOfEngine(one.GetName()));
        using var resolver = new ServerCodeStripper.Resolver(Path.GetDirectoryName(game.Assembly.Location)!);
        ModuleDefinition[] modules = [.. rules.Select(one => resolver.Read(File.ReadAllBytes(one.Location)))];
        _modules = NamesOf(others[true]);
        var stripper = new ServerCodeStripper(modules, isGame: true, Secrecy.OfClient);
        _code = new ClientCode(NamesOf(rules), NamesOf(others[false]), stripper);
        foreach (var (method, instruction) in _code.Walk(modules[0].GetType(game.FullName!.Replace('+', '/'))))
            Check(method, instruction.Operand);
        foreach (var method in _code.Stripped)
            Report(ClientCode.NameOf(method), _code.CallersOf(method), OnlyOnServer, StrippedAdvice);

        static HashSet<string> NamesOf(IEnumerable<System.Reflection.Assembly> assemblies) =>
            [.. assemblies.Select(one => one.GetName().Name!)];
    }

    /// <summary>The first calls that would fail: how the game reaches each, and what to do.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>Whether the code finds members by reflection, so that trimming its libraries could break it.</summary>
    public bool Reflects { get; private set; }

    private void Check(MethodDefinition caller, object? operand)
    {
        switch (operand)
        {
            case string text when Secrecy.OfClient.HidesResource(caller.Module, text):
                Report($"the resource {text}", caller, OnlyOnServer, ServerAdvice, "reads");
                break;
            // Without its class's initializer, the field would silently be empty.
            case FieldReference field when IsStrippable(field.DeclaringType):
                if (Secrecy.OfClient.Hides(field.DeclaringType.Resolve()))
                    Report($"{field.DeclaringType.Name}.{field.Name}", caller, OnlyOnServer, StrippedAdvice, "uses");
                break;
            case MethodReference called when _code.IsOwn(called.DeclaringType):
                if (called.Resolve() is { IsPInvokeImpl: true })
                    Report(ClientCode.NameOf(called), caller, "is native code", ServerAdvice);
                break;
            case MethodReference called when IsStrippable(called.DeclaringType):
                if (called.Resolve() is { } method && Secrecy.OfClient.Hides(method))
                    Report(ClientCode.NameOf(called), caller, OnlyOnServer, ServerAdvice);
                break;
            case MethodReference called:
                CheckFramework(called, caller);
                break;
        }
    }

    /// <summary>Whether the game, a library or one of the engine's modules declares a type.</summary>
    private bool IsStrippable(TypeReference type) =>
        _code.IsOwn(type) || (type is not ArrayType && _modules.Contains(type.Scope.Name));

    private void CheckFramework(MethodReference called, MethodDefinition caller)
    {
        var name = $"{called.DeclaringType.GetElementType().FullName}.{called.Name}";
        Reflects |= !called.IsGenericInstance && Reflection().IsMatch(name);
        if (name.StartsWith("System.Reflection.Emit.", StringComparison.Ordinal) && HasFallback(caller.Module))
            return;
        if (Unavailable().IsMatch(name))
            Report(ClientCode.NameOf(called), caller, "browsers do not have", ServerAdvice);
        else if (name.StartsWith("System.Text.Json.", StringComparison.Ordinal) && Has("RequiresUnreferencedCode"))
            Report(ClientCode.NameOf(called), caller, "needs reflection", JsonAdvice);
        else if (!Everywhere().IsMatch(name) && IsOfFramework(called) && Has("UnsupportedOSPlatform", "browser"))
            Report(ClientCode.NameOf(called), caller, "browsers do not have", ServerAdvice);

        bool Has(string attribute, string? argument = null) =>
            called.Resolve() is { } method
            && method
                .CustomAttributes.Concat(method.DeclaringType.CustomAttributes)
                .Concat(method.Module.Assembly.CustomAttributes)
                .Where(one => one.AttributeType.Name == attribute + nameof(Attribute))
                .Any(one => argument is null || one.ConstructorArguments[0].Value as string == argument);
    }

    private static bool IsOfFramework(MethodReference method) =>
        method.DeclaringType.Scope is { } scope && BrowserFramework.PathOf(scope.Name) is not null;

    /// <summary>Whether a library asks the runtime before it generates code.</summary>
    private static bool HasFallback(ModuleDefinition library) =>
        library.HasTypeReference("System.Runtime.CompilerServices.RuntimeFeature");

    private void Report(string name, MethodDefinition caller, string reason, string advice, string verb = "calls") =>
        Report(name, _code.CallersOf(caller).Append(caller), reason, advice, verb);

    private void Report(
        string name,
        IEnumerable<MethodDefinition> callers,
        string reason,
        string advice,
        string verb = "calls"
    )
    {
        if (Problems.Count == ProblemsMax || !_reported.Add(name))
            return;
        var path = ClientCode.Describe(callers);
        var subject = path.Length == 0 ? name : $"{path}. It {verb} {name}";
        Problems.Add($"Browsers run {subject}, which {reason}. {advice}.");
    }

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
