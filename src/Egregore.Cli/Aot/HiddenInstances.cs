using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Egregore.Cli.Aot;

/// <summary>Finds the instances of generic methods that a program can run, but that Mono's compiler misses.</summary>
/// <remarks>
/// Generic code over a struct needs a compiled copy for each instance. Mono finds only those that unshared code calls
/// directly, and browsers interpret the rest. This is a rapid type analysis: it follows calls, and matches virtual
/// calls with the types that the program constructs. An instance that only reflection creates stays interpreted.
/// </remarks>
internal sealed class HiddenInstances
{
    /// <summary>A generic method can call itself with ever deeper type arguments.</summary>
    private const int DepthMax = 5;

    /// <summary>Generic virtual methods can multiply instances. The search reads the nearest ones.</summary>
    private const int ReachedMax = 100_000;

    private readonly Queue<MethodInstance> _unread = [];
    private readonly HashSet<string> _reached = [];
    private readonly HashSet<string> _constructed = [];
    private readonly HashSet<string> _called = [];
    private readonly Dictionary<string, Dispatch> _dispatches = [];
    private readonly SortedDictionary<string, MethodInstance> _hidden = new(StringComparer.Ordinal);

    /// <param name="types">The program's own, trimmed. All of their code that is not generic counts as run.</param>
    public static IReadOnlyCollection<MethodInstance> Find(IEnumerable<TypeDefinition> types)
    {
        var search = new HiddenInstances();
        foreach (var type in types.Where(type => !type.HasGenericParameters))
        {
            UnlessMissing(search.Construct, type);
            var plain = type.Methods.Where(method => method is { HasBody: true, HasGenericParameters: false });
            foreach (var method in plain)
                search._unread.Enqueue(new(method, type, []));
        }

        while (search._reached.Count < ReachedMax && search._unread.TryDequeue(out var method))
            UnlessMissing(search.Read, method);
        return search._hidden.Values;
    }

    /// <summary>A library may refer to an assembly that is not published. Such code never runs in a browser.</summary>
    private static void UnlessMissing<T>(Action<T> step, T subject)
    {
        try
        {
            step(subject);
        }
        catch (AssemblyResolutionException)
        {
            // The search goes on with the other code.
        }
    }

    private void Read(MethodInstance caller)
    {
        foreach (var instruction in caller.Definition.Body.Instructions)
        {
            switch (instruction.Operand)
            {
                // The methods of arrays have no definition.
                case MethodReference method when instruction.OpCode != OpCodes.Ldtoken && method.Resolve() is { } found:
                    ReadCall(caller, instruction, caller.Close(method, found));
                    break;
                case FieldReference field when instruction.OpCode.Code is Code.Ldsfld or Code.Ldsflda or Code.Stsfld:
                    Initialize(caller.Close(field.DeclaringType));
                    break;
                case TypeReference type when instruction.OpCode == OpCodes.Box && caller.Close(type).IsValueType:
                    Construct(caller.Close(type));
                    break;
            }
        }
    }

    private void ReadCall(MethodInstance caller, Instruction instruction, MethodInstance callee)
    {
        var code = instruction.OpCode.Code;
        if (code == Code.Newobj && !callee.Owner.IsValueType)
            Construct(callee.Owner);

        var constraint = instruction.Previous is { OpCode.Code: Code.Constrained, Operand: TypeReference type }
            ? caller.Close(type)
            : callee.Owner;
        if (constraint.IsValueType && callee.Definition.IsVirtual)
            ImplementationsOf(callee, constraint).ForEach(target => ReachDirectly(caller, target));
        else if (callee.Definition is { IsVirtual: true, IsStatic: true })
            ImplementationsOf(callee, constraint).ForEach(ReachIndirectly);
        else if (callee.Definition.IsVirtual && code is Code.Callvirt or Code.Ldvirtftn)
            CallVirtually(callee);
        else if (code == Code.Ldftn)
            ReachIndirectly(callee);
        else
            ReachDirectly(caller, callee);
    }

    private void ReachDirectly(MethodInstance caller, MethodInstance callee)
    {
        if (Reach(callee) && caller.IsShared && !callee.IsShared)
            _hidden[callee.Key] = callee;
    }

    private void ReachIndirectly(MethodInstance method)
    {
        if (Reach(method) && method.AllArguments.Any(argument => argument.IsValueType))
            _hidden[method.Key] = method;
    }

    /// <summary>Returns whether it is generic code, which is then read.</summary>
    private bool Reach(MethodInstance method)
    {
        var isGeneric = method.Definition.HasBody && method.AllArguments.Any();
        if (!isGeneric || method.AllArguments.Max(ClosedTypes.DepthOf) > DepthMax)
            return false;
        if (_reached.Add(method.Key))
            _unread.Enqueue(method);
        return true;
    }

    private void Initialize(TypeReference type)
    {
        if (type.Resolve().GetStaticConstructor() is { } constructor)
            ReachIndirectly(new(constructor, type, []));
    }

    private void Construct(TypeReference type)
    {
        if (type.Resolve().IsAbstract || !_constructed.Add(ClosedTypes.KeyOf(type)))
            return;
        foreach (var dispatch in ClosedTypes.ClassesOf(type).Concat(ClosedTypes.InterfacesOf(type)).Select(DispatchOf))
        {
            dispatch.Receivers.Add(type);
            foreach (var call in dispatch.Calls)
                ImplementationsOf(call, type).ForEach(ReachIndirectly);
        }
    }

    private void CallVirtually(MethodInstance call)
    {
        // Each of LINQ's iterators would be compiled for the result of every Select in the program.
        var fusesQueries = call.Arguments.Length > 0 && call.Definition.Module.Name == "System.Linq.dll";
        if (fusesQueries || !_called.Add(call.Key))
            return;
        // An interface's default implementation.
        if (call.Definition.DeclaringType.IsInterface)
            ReachIndirectly(call);
        var dispatch = DispatchOf(call.Owner);
        dispatch.Calls.Add(call);
        foreach (var receiver in dispatch.Receivers)
            ImplementationsOf(call, receiver).ForEach(ReachIndirectly);
        ConstructDefaultComparer(call.Owner);
    }

    /// <summary>.NET creates these by reflection.</summary>
    private void ConstructDefaultComparer(TypeReference comparer)
    {
        const string Collections = "System.Collections.Generic";
        var definition = comparer.Resolve();
        var (face, kind) = (definition.Namespace, definition.Name) switch
        {
            (Collections, "EqualityComparer`1" or "IEqualityComparer`1") => ("IEquatable`1", "EqualityComparer`1"),
            (Collections, "Comparer`1" or "IComparer`1") => ("IComparable`1", "Comparer`1"),
            _ => ("", ""),
        };
        if (kind == "" || ClosedTypes.ArgumentsOf(comparer) is not [{ IsValueType: true } compared])
            return;
        var prefix = ClosedTypes.InterfacesOf(compared).Any(one => one.Name == face) ? "Generic" : "Object";
        if (definition.Module.GetType(Collections, prefix + kind) is { } found)
            Construct(ClosedTypes.Instantiate(found, [compared]));
    }

    private Dispatch DispatchOf(TypeReference type)
    {
        var key = ClosedTypes.VariantKeyOf(type);
        return _dispatches.TryGetValue(key, out var known) ? known : _dispatches[key] = new([], []);
    }

    /// <summary>Overloads with equally many parameters are not told apart.</summary>
    private static List<MethodInstance> ImplementationsOf(MethodInstance call, TypeReference receiver)
    {
        var slot = call.Definition;
        return
        [
            .. from type in ClosedTypes.ClassesOf(receiver)
            from method in type.Resolve().Methods
            where HasSameShape(method) && (HasSameName(method) || method.Overrides.Any(one => one.Resolve() == slot))
            select new MethodInstance(method, type, call.Arguments),
        ];

        bool HasSameShape(MethodDefinition method) =>
            method.Parameters.Count == slot.Parameters.Count
            && method.GenericParameters.Count == slot.GenericParameters.Count;

        bool HasSameName(MethodDefinition method) => method.Name == slot.Name && (method.IsVirtual || slot.IsStatic);
    }

    /// <summary>The virtual calls of one type's methods, and the constructed types that can receive them.</summary>
    private sealed record Dispatch(List<MethodInstance> Calls, List<TypeReference> Receivers);
}
