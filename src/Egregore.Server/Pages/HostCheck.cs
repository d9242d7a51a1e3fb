using System.Reflection;
using Egregore.Modules;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Egregore.Server.Pages;

/// <summary>Finds the secrets of a game that a player who hosts it would need, or would get.</summary>
internal sealed class HostCheck
{
    private const string HostsAssembly = "Egregore.Hosts.Server";

    private const string Reveal = "if anybody may download it, write [ServerOnly(VisibleToHosts = true)]";

    private static readonly Secrecy Secrecy = Secrecy.OfHost;

    private readonly HashSet<string> _reported = [];
    private readonly ClientCode _code;

    public HostCheck(Type game)
    {
        var rules = BrowserAssembly.CollectRules(game.Assembly);
        using var resolver = new ServerCodeStripper.Resolver(Path.GetDirectoryName(game.Assembly.Location)!);
        ModuleDefinition[] modules = [.. rules.Select(one => resolver.Read(File.ReadAllBytes(one.Location)))];
        HashSet<string> names = [.. modules.Select(module => module.Assembly.Name.Name)];
        _code = new ClientCode(names, libraries: [], new ServerCodeStripper(modules, isGame: true, Secrecy));
        foreach (var (method, instruction) in _code.Walk(modules[0].GetType(game.FullName!.Replace('+', '/'))))
            CheckUse(method, instruction.Operand);
        foreach (var method in _code.Stripped.Where(method => !IsOptional(method)))
            ReportUse(method, _code.CallersOf(method));
        foreach (var type in modules.SelectMany(module => module.GetTypes()))
            CheckValues(type);
    }

    /// <summary>Each secret, how the rules reach it, and what to do.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>The problems of a game whose pages can host it. Any other game has none.</summary>
    public static List<string> OfPages(Type game) =>
        game
            .Assembly.GetCustomAttributes<ServerModuleAttribute>()
            .Any(module => module.TypeName.Split(',', StringSplitOptions.TrimEntries) is [_, HostsAssembly, ..])
            ? new HostCheck(game).Problems
            : [];

    /// <summary>A hidden effect fails on a host, as one that uses the network does.</summary>
    private static bool IsOptional(MethodDefinition method) =>
        Marks.Has<EffectAttribute>(method) || IsInternalReducer(method);

    private static bool IsInternalReducer(MethodDefinition method) =>
        Marks.IsReducer(method, nameof(ReducerAttribute.Internal));

    /// <summary>The internal reducer that a method is, or whose call it makes.</summary>
    private static MethodDefinition? FindInternalReducer(MethodDefinition method) =>
        method.DeclaringType is { Name: "Calls", DeclaringType: { } game }
            ? game.Methods.FirstOrDefault(one => one.Name == method.Name && IsInternalReducer(one))
        : IsInternalReducer(method) ? method
        : null;

    private static string NameOf(IMemberDefinition member) =>
        member.DeclaringType is { } type ? $"{type.Name}.{member.Name}" : member.Name;

    private void CheckUse(MethodDefinition caller, object? operand)
    {
        switch (operand)
        {
            case string name when Secrecy.HidesResource(caller.Module, name):
                var path = ClientCode.Describe(_code.CallersOf(caller).Append(caller));
                Report(
                    name,
                    $"Players can host this game, and {path} reads the resource {name}, which stays on the server. "
                        + "Remove that use, or, if anybody may download the resource, give it a name without server/."
                );
                break;
            case FieldReference field when _code.IsOwn(field.DeclaringType):
                ReportUse(field.Resolve(), _code.CallersOf(caller).Append(caller));
                break;
            // It is always registered, but a host needs it only if the rules call it.
            case MethodReference called when _code.IsOwn(called.DeclaringType):
                if (!Marks.IsRegistration(caller) && called.Resolve() is { } method)
                    ReportUse(FindInternalReducer(method), _code.CallersOf(caller).Append(caller));
                break;
        }
    }

    /// <summary>The compiler puts constants and initializers into other code, where they cannot be removed.</summary>
    private void CheckValues(TypeDefinition type)
    {
        var isHidden = Secrecy.Hides(type);
        var constants = type.Fields.Where(field => field.IsLiteral && !type.IsEnum && !(isHidden && field.IsPrivate));
        var initialized = type
            .Methods.Where(method => method is { IsConstructor: true, HasBody: true } && !isHidden)
            .SelectMany(method => method.Body.Instructions)
            .Where(instruction => instruction.OpCode.Code is Code.Stfld or Code.Stsfld)
            .Select(instruction => (FieldReference)instruction.Operand)
            .Where(field => _code.IsOwn(field.DeclaringType))
            .Select(field => field.Resolve());
        foreach (var field in constants.Concat(initialized))
        {
            if (Secrecy.FindMarked(field) is not { } marked)
                continue;
            var name = NameOf(field.IsLiteral ? field : marked);
            Report(
                name,
                $"Players can host this game, and the compiler copies the value of {name} into code that they get. "
                    + $"Make it a static readonly field of a [ServerOnly] class, or, {Reveal}."
            );
        }
    }

    private void ReportUse(IMemberDefinition? used, IEnumerable<MethodDefinition> callers)
    {
        if (Secrecy.FindMarked(used) is not { } marked)
            return;
        var user = ClientCode.Describe(callers) is [_, ..] path ? path : "a host";
        Report(
            NameOf(marked),
            $"Players can host this game, and {user} needs {NameOf(marked)}, which is [ServerOnly]. Use it only in "
                + $"effects and internal reducers that are [ServerOnly] too, or, {Reveal}."
        );
    }

    private void Report(string secret, string problem)
    {
        if (_reported.Add(secret))
            Problems.Add(problem);
    }
}
