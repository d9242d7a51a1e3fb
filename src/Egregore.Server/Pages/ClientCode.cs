using System.Runtime.CompilerServices;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Egregore.Server.Pages;

/// <summary>Finds the code that clients can run, from a game's class through its libraries.</summary>
/// <remarks>
/// It is a rapid type analysis (Bacon and Sweeney, 1996): a virtual method counts once its type is created and its name
/// is called. It does not enter the engine or .NET, and assumes that they call every method that they declare.
/// </remarks>
/// <param name="rules">The names of the game's assembly and of its libraries of rules.</param>
/// <param name="libraries">The names of its other libraries, without those of the engine.</param>
/// <param name="stripper">Knows what only the server has, and what only the server starts.</param>
internal sealed class ClientCode(HashSet<string> rules, HashSet<string> libraries, ServerCodeStripper stripper)
{
    private readonly Dictionary<MethodDefinition, MethodDefinition?> _callers = [];
    private readonly Queue<MethodDefinition> _pending = new();
    private readonly HashSet<TypeDefinition> _created = [];
    private readonly HashSet<string> _calledNames = [];

    /// <summary>The declared types of the values that are converted to <c>object</c>, and so maybe to text.</summary>
    private readonly HashSet<TypeDefinition> _formatted = [];

    /// <summary>The virtual methods that nothing has called yet, each with a created type that has it.</summary>
    private readonly List<(MethodDefinition Method, TypeDefinition Type, MethodDefinition? Creator)> _uncalled = [];

    /// <summary>The methods that clients start, but whose bodies they do not get.</summary>
    public List<MethodDefinition> Stripped { get; } = [];

    /// <summary>The methods through which clients reach one, beginning with the outermost.</summary>
    public IEnumerable<MethodDefinition> CallersOf(MethodDefinition method) =>
        _callers[method] is { } caller ? CallersOf(caller).Append(caller) : [];

    /// <summary>A chain of calls, without the compiler's and the generator's methods.</summary>
    public static string Describe(IEnumerable<MethodDefinition> callers)
    {
        var named = callers
            .Where(one => one.Name is not ("Register" or "RegisterEffects"))
            .Select(NameOf)
            .Where(one => !one.Contains('<', StringComparison.Ordinal));
        return string.Join(" > ", named.Distinct());
    }

    public static string NameOf(MethodReference method) =>
        method.Name switch
        {
            ".ctor" => $"new {method.DeclaringType.Name}",
            ".cctor" => $"the static initializers of {method.DeclaringType.Name}",
            _ => $"{method.DeclaringType.Name}.{method.Name}",
        };

    /// <summary>Each instruction that clients can run, with its method.</summary>
    public IEnumerable<(MethodDefinition Method, Instruction Instruction)> Walk(TypeDefinition game)
    {
        CreateArgument(game, creator: null);
        do
        {
            while (_pending.TryDequeue(out var method))
            {
                foreach (var (instruction, inputs) in MethodFlow.Of(method.Body))
                {
                    Follow(method, instruction);
                    var objects = ConvertedToObject(method, instruction, inputs);
                    _formatted.UnionWith(objects.Select(ResolveOwn).OfType<TypeDefinition>());
                    yield return (method, instruction);
                }
            }

            Dispatch();
        } while (_pending.Count > 0);
    }

    /// <summary>Whether the game or one of its libraries declares a type.</summary>
    public bool IsOwn(TypeReference type) =>
        type is not ArrayType
        && type.GetElementType() is { IsGenericParameter: false, IsFunctionPointer: false } element
        && (element.IsDefinition || rules.Contains(element.Scope.Name) || libraries.Contains(element.Scope.Name));

    private TypeDefinition? ResolveOwn(TypeReference? type) => type is not null && IsOwn(type) ? type.Resolve() : null;

    private void Follow(MethodDefinition caller, Instruction instruction)
    {
        var code = instruction.OpCode.Code;
        if (code is Code.Box or Code.Constrained)
            Create((TypeReference)instruction.Operand, caller);
        if (instruction.Operand is not (MemberReference member and not TypeReference))
            return;
        var type = ResolveOwn(member.DeclaringType);
        Enqueue(type?.Methods.FirstOrDefault(one => one.Name == ".cctor"), caller);
        if (code == Code.Newobj)
            Create(member.DeclaringType, caller);
        var generics = new[] { member, member.DeclaringType }.OfType<IGenericInstance>();
        foreach (var argument in generics.SelectMany(one => one.GenericArguments))
            CreateArgument(argument, caller);
        if (member is MethodReference called)
            FollowCall(caller, called, isVirtualCall: code is Code.Callvirt or Code.Ldvirtftn);
    }

    private void FollowCall(MethodDefinition caller, MethodReference called, bool isVirtualCall)
    {
        var target = IsOwn(called.DeclaringType) ? called.Resolve() : null;
        var isRegistered = target is not null && Marks.IsRegistration(caller);
        if (isRegistered && stripper.IsStartedByServer(target!))
            return;
        if (target?.IsVirtual ?? isVirtualCall)
            _calledNames.Add(called.Name);
        if (isRegistered)
            Start(target!, caller);
        else
            Enqueue(target, caller);
    }

    /// <summary>Generic code can call <c>new T()</c>.</summary>
    private void CreateArgument(TypeReference type, MethodDefinition? creator)
    {
        Create(type, creator);
        Enqueue(
            ResolveOwn(type)?.Methods.FirstOrDefault(one => one is { Name: ".ctor", HasParameters: false }),
            creator
        );
    }

    private void Create(TypeReference reference, MethodDefinition? creator)
    {
        if (ResolveOwn(reference) is not { } type || !_created.Add(type))
            return;
        foreach (var method in Ancestors(type).SelectMany(one => one.Methods))
        {
            if (method.Name == ".cctor")
                Enqueue(method, creator);
            else if (method.IsVirtual || method.HasOverrides)
                _uncalled.Add((method, type, creator));
        }
    }

    /// <summary>Adds the virtual methods that the code so far can call.</summary>
    private void Dispatch()
    {
        foreach (var (method, type, creator) in _uncalled)
        {
            if (IsForeignFormatter(method))
                Enqueue(Ancestors(type).Any(_formatted.Contains) ? method : null, creator);
            else if (_calledNames.Contains(method.HasOverrides ? method.Overrides[0].Name : method.Name))
                Enqueue(method, creator);
            else if (IsDeclaredOutside(method, type) && !stripper.IsStartedByServer(method))
                Start(method, creator);
        }

        _uncalled.RemoveAll(one => _callers.ContainsKey(one.Method));
    }

    /// <summary>Whether it is a library's or the compiler's <c>ToString</c>, which few programs ever call.</summary>
    private bool IsForeignFormatter(MethodDefinition method) =>
        method.Name is nameof(ToString) or "PrintMembers"
        && (
            !rules.Contains(method.Module.Assembly.Name.Name)
            || method.CustomAttributes.Any(one => one.AttributeType.Name == nameof(CompilerGeneratedAttribute))
        );

    /// <summary>Adds a method that the engine or .NET calls. Such a call keeps no rule from being stripped.</summary>
    private void Start(MethodDefinition method, MethodDefinition? caller)
    {
        if (!stripper.IsRule(method))
            Enqueue(method, caller);
        else if (_callers.TryAdd(method, caller))
            Stripped.Add(method);
    }

    private void Enqueue(MethodDefinition? method, MethodDefinition? caller)
    {
        if (method is null || !_callers.TryAdd(method, caller))
            return;
        if (stripper.Secrecy.Hides(method))
            Stripped.Add(method);
        // The runtime writes the body of an [UnsafeAccessor].
        else if (method.Body?.Instructions.Count > 0)
            _pending.Enqueue(method);
    }

    /// <summary>A type, and those of its base classes and interfaces that the game or a library declares.</summary>
    private IEnumerable<TypeDefinition> Ancestors(TypeDefinition type) =>
        ParentsOf(type).Select(ResolveOwn).OfType<TypeDefinition>().SelectMany(Ancestors).Prepend(type).Distinct();

    private static IEnumerable<TypeReference> ParentsOf(TypeDefinition type) =>
        type.Interfaces.Select(one => one.InterfaceType).Append(type.BaseType).OfType<TypeReference>();

    /// <summary>Whether a method of a type overrides or implements one of the engine or of .NET.</summary>
    private bool IsDeclaredOutside(MethodDefinition method, TypeDefinition type)
    {
        if (method.HasOverrides)
            return method.Overrides.Any(one => !IsOwn(one.DeclaringType));
        var ancestors = Ancestors(type).ToArray();
        var isIntroduced = ancestors
            .SelectMany(one => one.Methods)
            .Any(one => one.IsNewSlot && one.Name == method.Name);
        return !isIntroduced
            || ancestors
                .SelectMany(one => one.Interfaces)
                .Where(one => !IsOwn(one.InterfaceType))
                .Any(one => one.InterfaceType.Resolve()?.Methods.Any(slot => slot.Name == method.Name) ?? true);
    }

    private IEnumerable<TypeReference?> ConvertedToObject(
        MethodDefinition method,
        Instruction instruction,
        TypeReference?[] inputs
    )
    {
        if (instruction.Operand is MethodReference call && inputs.Length >= call.Parameters.Count)
            return FormattedBy(call, inputs);
        var destination = (instruction.OpCode.Code, instruction.Operand) switch
        {
            (Code.Stloc, VariableDefinition local) => local.VariableType,
            (Code.Stfld or Code.Stsfld, FieldReference field) => field.FieldType,
            (Code.Stelem_Ref, _) => (inputs[0] as ArrayType)?.ElementType,
            (Code.Stind_Ref, _) when inputs[0] is ByReferenceType { ElementType: { IsGenericParameter: false } to } =>
                to,
            (Code.Stind_Ref, _) => method.Module.TypeSystem.Object,
            (Code.Ret, _) => method.ReturnType,
            _ => null,
        };
        return IsObject(destination) ? inputs.TakeLast(1) : [];
    }

    private IEnumerable<TypeReference?> FormattedBy(MethodReference call, TypeReference?[] inputs)
    {
        var createsDelegate = call is { Name: ".ctor", Parameters: [_, { ParameterType.Name: nameof(IntPtr) }] };
        var onlyCompares = call.Name is nameof(Equals) or nameof(ArgumentNullException.ThrowIfNull);
        if (createsDelegate || onlyCompares || call.DeclaringType.Name == nameof(Monitor))
            return [];
        var mayFormatItsTypes =
            IsOwn(call.DeclaringType)
            || call.Name is "AppendFormatted" or "AppendJoin" or "Concat" or "Format" or "Join";
        var arguments = inputs[^call.Parameters.Count..];
        return
        [
            .. arguments.Where((_, i) => IsObject(MethodFlow.Closed(call.Parameters[i].ParameterType, call))),
            .. call.Name == nameof(ToString) ? inputs.Take(1) : [],
            .. mayFormatItsTypes ? (call as GenericInstanceMethod)?.GenericArguments ?? [] : [],
        ];
    }

    private static bool IsObject(TypeReference? type) => type?.MetadataType == MetadataType.Object;
}
