using Egregore.Modules;
using Mono.Cecil;
using Mono.Cecil.Cil;
using static Egregore.Server.Pages.Marks;

namespace Egregore.Server.Pages;

/// <summary>Removes the code that only the server runs from copies of assemblies.</summary>
/// <remarks>
/// It is a mark and sweep over types, fields, methods and method bodies. The candidates are the server's methods and
/// all that they reach. A candidate stays if the rest of the code reaches it too. A server method that must stay
/// declared gets a body that throws. The analyzer's EGGAME201 to EGGAME204 follow the same rules.
/// </remarks>
internal sealed class ServerCodeStripper
{
    private const string RegisterEffects = "RegisterEffects";

    private readonly ModuleDefinition[] _modules;
    private readonly HashSet<string> _names;
    private readonly bool _isGame;
    private readonly bool _mayRollBack;
    private readonly TypeDefinition[] _types;

    /// <summary>The methods that <see cref="Secrecy"/> hides. Their bodies never stay.</summary>
    private readonly HashSet<MethodDefinition> _secret;

    /// <summary>Rules that are not predicted. Their bodies stay only if code that stays calls them.</summary>
    private readonly HashSet<MethodDefinition> _rules;
    private readonly ILookup<string, MethodDefinition> _overrides;

    /// <summary>The members that are not candidates. Each stays if its type does.</summary>
    private ILookup<TypeDefinition?, IMemberDefinition>? _others;

    public ServerCodeStripper(ModuleDefinition[] modules, bool isGame, Secrecy secrecy)
    {
        Secrecy = secrecy;
        (_modules, _isGame, _types) = (modules, isGame, [.. modules.SelectMany(module => module.GetTypes())]);
        _names = [.. modules.Select(module => module.Assembly.Name.Name)];
        _mayRollBack = !isGame || modules[0].GetTypes().Where(IsGame).Any(MayRollBack);
        var methods = _types.SelectMany(type => type.Methods).Where(method => method.HasBody).ToArray();
        _secret = [.. methods.Where(secrecy.Hides)];
        _rules = [.. methods.Where(method => !secrecy.IsHost && !_secret.Contains(method) && IsServerRule(method))];
        _overrides = _rules.Where(rule => rule.IsVirtual).ToLookup(rule => rule.Name);
    }

    public Secrecy Secrecy { get; }

    /// <param name="paths">
    /// A game's assembly followed by its libraries of rules, which count as one program. Or else one engine module.
    /// </param>
    /// <param name="isGame">False for an engine module, whose public members other assemblies may use.</param>
    /// <param name="secrecy">Who gets the copies.</param>
    /// <param name="clients">The paths of a C# client's own assemblies. What they use stays too.</param>
    /// <returns>Each copy, without symbols, and the names of the assemblies that it still uses.</returns>
    public static (byte[] Image, HashSet<string> References)[] Strip(
        string[] paths,
        bool isGame,
        Secrecy secrecy,
        params string[] clients
    )
    {
        var folder = Path.GetDirectoryName(paths[0])!;
        using var resolver = new Resolver(folder);
        var modules = Array.ConvertAll(paths, path => resolver.Read(File.ReadAllBytes(path)));
        var used = clients
            .Select(path => resolver.Read(File.ReadAllBytes(path)))
            .SelectMany(client => client.GetMemberReferences().Concat(client.GetTypeReferences()));
        new ServerCodeStripper(modules, isGame, secrecy).Sweep(used);
        return Array.ConvertAll(modules, module => DropUnusedReferences(Write(module), folder));
    }

    public static (byte[], HashSet<string>) DropUnusedReferences(byte[] image, string folder)
    {
        HashSet<string> used = [];
        // Writing has dropped the unused references to types, but not those to assemblies.
        image = Rewrite(image, folder, module =>
        {
            used.UnionWith(module.GetTypeReferences().Select(type => type.Scope.Name));
            used.UnionWith(module.ExportedTypes.Select(type => type.Scope.Name));
            RemoveWhere(module.AssemblyReferences, reference => !used.Contains(reference.Name));
        });
        return (image, used);
    }

    /// <summary>Changes a copy of an assembly whose references are in <paramref name="folder"/>.</summary>
    public static byte[] Rewrite(byte[] bytes, string folder, Action<ModuleDefinition> change)
    {
        using var resolver = new Resolver(folder);
        var module = resolver.Read(bytes);
        change(module);
        return Write(module);
    }

    /// <summary>Whether its body stays only if code other than the registration calls it.</summary>
    public bool IsRule(MethodDefinition method) => _rules.Contains(method);

    /// <summary>Whether the engine, which is handed a method, is known to call it on the server alone.</summary>
    /// <remarks>What is not listed here counts as a client's code, so the build fails if that is stripped.</remarks>
    public bool IsStartedByServer(MethodDefinition method)
    {
        if (Secrecy.IsHost)
            return false;
        if (IsSimulated(method))
            return !_mayRollBack;
        if (IsReducer(method))
            return !IsReducer(method, nameof(ReducerAttribute.Predicted));
        var isHook = TakesContext(method) && (method.IsVirtual || method.Name is "OnCreate" or "OnMatch");
        var property = method.DeclaringType.Properties.FirstOrDefault(one => one.GetMethod == method);
        return (isHook && !MovesSeats(method))
            || method.Name is RegisterEffects or nameof(Module.CreateWorld) or "get_Visibility"
            || method.Name is "TeamOf" or "SightOf"
            || Has<VisibilityAttribute>(method)
            || Has<RoomListingAttribute>(method)
            || Has<MigrationAttribute>(method)
            || (property is not null && (Has<PriorityAttribute>(property) || Has<DataAttribute>(property)));
    }

    public static byte[] Write(ModuleDefinition module)
    {
        // ReadyToRun code is not written.
        module.Attributes = (module.Attributes | ModuleAttributes.ILOnly) & ~ModuleAttributes.ILLibrary;
        using var output = new MemoryStream();
        module.Write(output);
        return output.ToArray();
    }

    private void Sweep(IEnumerable<MemberReference> usedByClients)
    {
        MethodDefinition[] server = [.. _secret, .. _rules];
        var candidates = Reach([.. server, .. server.Select(method => method.Body), .. _types.Where(Secrecy.Hides)]);
        var members = _types.SelectMany(type => (IMemberDefinition[])[type, .. type.Methods, .. type.Fields]).ToArray();
        _others = members
            .Where(member => !candidates.Contains(member))
            .ToLookup(member => (TypeDefinition?)member.DeclaringType);
        var live = Reach([
            .. _others[null],
            .. usedByClients,
            .. members.Where(IsUsedFromOutside),
            .. _modules.SelectMany(Attributes),
            .. _modules.SelectMany(module => Attributes(module.Assembly)),
        ]);
        foreach (var method in server.Where(method => !live.Contains(method.Body)))
            ReplaceBody(method);
        foreach (var type in _types)
        {
            RemoveWhere(type.Methods, method => !live.Contains(method));
            // The compiler has copied a constant to wherever it is used.
            RemoveWhere(type.Fields, field => field.IsLiteral ? !type.IsEnum : !live.Contains(field));
            RemoveWhere(type.NestedTypes, nested => !live.Contains(nested));
            foreach (var property in type.Properties)
                (property.GetMethod, property.SetMethod) = (IfLive(property.GetMethod), IfLive(property.SetMethod));
            RemoveWhere(type.Properties, property => property is { GetMethod: null, SetMethod: null });
            RemoveWhere(type.Events, one => IfLive(one.AddMethod) is null || IfLive(one.RemoveMethod) is null);
        }

        foreach (var module in _modules)
        {
            RemoveWhere(module.Types, type => !live.Contains(type));
            RemoveWhere(module.Resources, resource => Secrecy.HidesResource(module, resource.Name));
            module.EntryPoint = null;
            module.Kind = ModuleKind.Dll;
        }

        MethodDefinition? IfLive(MethodDefinition? method) =>
            method is not null && live.Contains(method) ? method : null;
    }

    private HashSet<object> Reach(IEnumerable<object> start)
    {
        HashSet<object> reached = [];
        var pending = new Stack<object>(start);
        while (pending.TryPop(out var node))
        {
            if (!reached.Add(node))
                continue;
            foreach (var next in Uses(node).OfType<object>())
                pending.Push(next);
        }

        return reached;
    }

    private IEnumerable<object?> Uses(object node) =>
        node switch
        {
            TypeDefinition type =>
            [
                type.DeclaringType,
                type.BaseType,
                .. type.Interfaces.Select(one => one.InterfaceType),
                .. Constraints(type),
                .. Attributes(type),
                // The runtime, reflection and other assemblies use these without naming them.
                .. type.Methods.Where(method => method.IsVirtual || method.IsConstructor || method.HasOverrides),
                .. type.Fields.Where(field => !field.IsStatic),
                .. _others?[type] ?? [],
            ],
            MethodDefinition method =>
            [
                .. Signature(method),
                .. Constraints(method),
                .. method.Overrides,
                .. method.Parameters.SelectMany(Attributes),
                .. Attributes(method.MethodReturnType),
                .. method
                    .DeclaringType.Properties.Where(one => one.GetMethod == method || one.SetMethod == method)
                    .SelectMany(Attributes),
                .. _secret.Contains(method) || _rules.Contains(method) ? [] : Attributes(method).Append(method.Body),
            ],
            MethodBody body =>
            [
                .. Attributes(body.Method),
                .. body.Variables.Select(variable => variable.VariableType),
                .. body.ExceptionHandlers.Select(handler => handler.CatchType),
                .. body
                    .Instructions.Select(one => one.Operand)
                    .Where(operand => operand is MemberReference or CallSite),
                // The generated registration names every reducer, but browsers run only the predicted ones.
                .. IsRegistration(body.Method) ? [] : CalledRules(body).Select(rule => rule.Body),
            ],
            FieldDefinition field => [field.DeclaringType, field.FieldType, .. Attributes(field)],
            GenericInstanceMethod generic => [generic.ElementMethod, .. generic.GenericArguments],
            MethodReference method => [.. Signature(method), ResolveOwn(method)],
            FieldReference field => [field.DeclaringType, IsOwn(field.DeclaringType) ? field.Resolve() : null],
            CallSite site => [site.ReturnType, .. site.Parameters.Select(parameter => parameter.ParameterType)],
            GenericInstanceType generic => [generic.ElementType, .. generic.GenericArguments],
            FunctionPointerType pointer => [pointer.ReturnType, .. pointer.Parameters.Select(one => one.ParameterType)],
            TypeSpecification type => [type.ElementType, (type as IModifierType)?.ModifierType],
            TypeReference type when IsOwn(type) => [type.Resolve()],
            _ => [],
        };

    private IEnumerable<MethodDefinition> CalledRules(MethodBody body) =>
        body
            .Instructions.Select(instruction => instruction.Operand)
            .OfType<MethodReference>()
            .SelectMany(called =>
                ResolveOwn(called) is { } own && _rules.Contains(own)
                    ? _overrides[called.Name].Append(own)
                    : _overrides[called.Name]
            );

    private static bool TakesContext(MethodDefinition method) =>
        method.Parameters.FirstOrDefault()?.ParameterType.FullName == typeof(ReducerContext).FullName;

    private bool IsServerRule(MethodDefinition method) =>
        TakesContext(method)
        && (IsGenerated(method.DeclaringType) || HasOnlyHooks(method.DeclaringType))
        && !IsRegistration(method)
        && !WithOverridden(method).Any(RunsOnClients)
        // A predicted reducer of another assembly could call any other virtual or visible method.
        && (
            method.IsVirtual
                ? !method.IsNewSlot
                    && OuterBaseOf(method.DeclaringType)
                        is "Egregore.Game"
                            or "Egregore.GameSystem"
                            or "Egregore.Module"
                : !IsUsedFromOutside(method)
        );

    private bool RunsOnClients(MethodDefinition rule) =>
        IsReducer(rule, nameof(ReducerAttribute.Predicted)) || MovesSeats(rule) || (IsSimulated(rule) && _mayRollBack);

    /// <summary>Whether it runs with each step of a seat, and so also where that seat is predicted.</summary>
    private static bool MovesSeats(MethodDefinition rule) =>
        Has<StepAttribute>(rule) || Has<TouchAttribute>(rule) || Has<AfterStepAttribute>(rule);

    /// <summary>A method and those that it overrides, whose attributes hold for it too.</summary>
    private IEnumerable<MethodDefinition> WithOverridden(MethodDefinition method)
    {
        yield return method;
        var type = method.DeclaringType;
        while (method.IsVirtual && type.BaseType is { } parent && IsOwn(parent))
        {
            type = parent.Resolve();
            foreach (var overridden in type.Methods.Where(one => one.IsVirtual && one.Name == method.Name))
                yield return overridden;
        }
    }

    /// <summary>Whether the clients of a rollback room run it.</summary>
    private static bool IsSimulated(MethodDefinition method) =>
        method is { IsVirtual: true, Name: "OnTick" or "OnEnter" or "OnExit" }
        || Has<BotAttribute>(method)
        || (
            method.Parameters.Count == 3
            && method
                .CustomAttributes.Where(attribute => attribute.AttributeType.Namespace?.Split('.')[0] != nameof(System))
                .SelectMany(attribute => attribute.AttributeType.Resolve().CustomAttributes)
                .Any(mark => mark.AttributeType.FullName == typeof(RowHandlerAttribute).FullName)
        );

    /// <summary>Whether a game has a <c>Netcode</c> that is not just the constant <c>Replicated</c>.</summary>
    private static bool MayRollBack(TypeDefinition game) =>
        (
            game.BaseType is { FullName: not ("Egregore.Game" or "System.Object") } parent
            && MayRollBack(parent.Resolve())
        )
        || game.Methods.Any(method =>
            method is { Name: "get_Netcode", HasBody: true }
            && method.Body.Instructions is not [{ OpCode.Code: Code.Ldc_I4_0 }, { OpCode.Code: Code.Ret }]
        );

    /// <summary>Whether the browser finds it by reflection, or another assembly may use it.</summary>
    private bool IsUsedFromOutside(IMemberDefinition member) =>
        member switch
        {
            TypeDefinition type when _isGame => IsGame(type),
            TypeDefinition type => type.IsPublic
                || (type is { IsNested: true, IsNestedPrivate: false } && IsUsedFromOutside(type.DeclaringType)),
            MethodDefinition method when IsPlayersCall(method) => true,
            MethodDefinition { IsPrivate: false } or FieldDefinition { IsPrivate: false } => !_isGame
                && IsUsedFromOutside(member.DeclaringType),
            _ => false,
        };

    /// <summary>Whether it makes a call that players may send. C# clients compile against the stripped game.</summary>
    private static bool IsPlayersCall(MethodDefinition method) =>
        method is { IsPublic: true, DeclaringType: { Name: "Calls", DeclaringType: { } game } }
        && game.Methods.Any(reducer =>
            reducer.Name == method.Name && IsReducer(reducer) && !IsReducer(reducer, nameof(ReducerAttribute.Internal))
        );

    private bool IsGame(TypeDefinition type) => IsGenerated(type) || OuterBaseOf(type) == typeof(Game).FullName;

    /// <summary>Whether it is a system or module that has nothing to register, and so no generated code.</summary>
    private bool HasOnlyHooks(TypeDefinition type) =>
        OuterBaseOf(type) is "Egregore.GameSystem" or "Egregore.Module" && !type.Methods.Any(IsRegistration);

    /// <summary>The name of the nearest base class outside the stripped assemblies.</summary>
    private string? OuterBaseOf(TypeDefinition type) =>
        type.BaseType is { } parent && IsOwn(parent) ? OuterBaseOf(parent.Resolve()) : type.BaseType?.FullName;

    /// <summary>Whether it is a game or system that the source generator has completed.</summary>
    private static bool IsGenerated(TypeDefinition type) =>
        type.NestedTypes.Any(nested => nested.Name == "Calls") && type.Methods.Any(method => method.Name == "Register");

    private bool IsOwn(TypeReference type) =>
        type is not (ArrayType or GenericParameter)
        && (type.GetElementType().IsDefinition || _names.Contains(type.Scope.Name));

    private MethodDefinition? ResolveOwn(MethodReference method) =>
        IsOwn(method.DeclaringType) ? method.Resolve() : null;

    private static IEnumerable<object> Attributes(ICustomAttributeProvider owner) =>
        owner.CustomAttributes.Select(attribute => attribute.Constructor);

    private static IEnumerable<object> Constraints(IGenericParameterProvider owner) =>
        owner.GenericParameters.SelectMany(one =>
            one.Constraints.Select(rule => rule.ConstraintType).Concat(Attributes(one))
        );

    private static IEnumerable<object> Signature(MethodReference method) =>
        [method.DeclaringType, method.ReturnType, .. method.Parameters.Select(parameter => parameter.ParameterType)];

    private static void RemoveWhere<T>(IList<T> items, Func<T, bool> isRemoved)
    {
        for (var i = items.Count - 1; i >= 0; i--)
        {
            if (isRemoved(items[i]))
                items.RemoveAt(i);
        }
    }

    private void ReplaceBody(MethodDefinition method)
    {
        method.CustomAttributes.Clear();
        foreach (var parameter in method.Parameters.Where(_ => _secret.Contains(method)))
            (parameter.HasConstant, parameter.HasDefault, parameter.IsOptional) = (false, false, false);
        method.Body = new MethodBody(method);
        var code = method.Body.GetILProcessor();
        if (method.Name is RegisterEffects or ".cctor")
        {
            code.Emit(OpCodes.Ret);
            return;
        }

        var types = method.Module.TypeSystem;
        var exception = new TypeReference(
            "System",
            nameof(InvalidOperationException),
            method.Module,
            types.CoreLibrary
        );
        code.Emit(OpCodes.Ldstr, $"{method.DeclaringType.Name}.{method.Name} runs only on the server.");
        code.Emit(
            OpCodes.Newobj,
            new MethodReference(".ctor", types.Void, exception) { HasThis = true, Parameters = { new(types.String) } }
        );
        code.Emit(OpCodes.Throw);
    }

    /// <summary>Resolves a reference to one of the copies if there is one, and otherwise to a file.</summary>
    public sealed class Resolver : DefaultAssemblyResolver
    {
        private readonly Dictionary<string, AssemblyDefinition> _copies = [];

        public Resolver(string folder)
        {
            AddSearchDirectory(folder);
            AddSearchDirectory(AppContext.BaseDirectory);
        }

        public ModuleDefinition Read(byte[] image)
        {
            var module = ModuleDefinition.ReadModule(new MemoryStream(image), new() { AssemblyResolver = this });
            _copies[module.Assembly.Name.Name] = module.Assembly;
            return module;
        }

        public override AssemblyDefinition Resolve(AssemblyNameReference name) =>
            _copies.GetValueOrDefault(name.Name) ?? base.Resolve(name);
    }
}
