using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Egregore.Weaver;

/// <summary>
/// Finds the methods that can recurse, so that all others avoid the overhead. A cycle either consists of direct
/// calls within the assembly, or passes through a method that is called indirectly, by a delegate or a virtual call.
/// </summary>
internal sealed class CallGraph
{
    /// <summary>Library types that never call a game's code.</summary>
    private static readonly HashSet<string> Inert =
    [
        "System.Math",
        "System.MathF",
        "System.Numerics.Vector2",
        "System.Numerics.Vector3",
        "Egregore.Position",
    ];

    private readonly ModuleDefinition _module;
    private readonly Dictionary<MethodDefinition, HashSet<MethodDefinition>> _callees = [];
    private readonly HashSet<MethodDefinition> _callsUnknownCode = [];
    private readonly HashSet<MethodDefinition> _delegateTargets = [];

    public CallGraph(ModuleDefinition module)
    {
        _module = module;
        Methods = [.. module.GetTypes().SelectMany(type => type.Methods).Where(HasCode)];
        foreach (var method in Methods)
        {
            _callees[method] = [];
            foreach (var instruction in method.Body.Instructions)
            {
                Read(method, instruction);
            }
        }
    }

    /// <summary>All methods with a body.</summary>
    public MethodDefinition[] Methods { get; }

    /// <summary>Whether it is serialization or row equality, which is bounded, and on hot paths.</summary>
    public static bool IsEngineCode(MethodDefinition method) =>
        method.DebugInformation.SequencePoints is [var first, ..]
            ? first.Document.Url.Contains("Egregore.Generator.", StringComparison.Ordinal)
                // A data file's initializer calls the game's constructors, which must not count against a reducer.
                && !(method.IsConstructor && method.DeclaringType.Name.EndsWith("_Data", StringComparison.Ordinal))
            : method.CustomAttributes.Any(one => one.AttributeType.Name == "CompilerGeneratedAttribute")
                && method.IsVirtual
                && (
                    method.DeclaringType.IsValueType
                    || method.DeclaringType.Interfaces.Any(one => one.InterfaceType.Name == "IFlatTable`1")
                );

    /// <summary>Whether a library's loop can call it once for each item.</summary>
    public bool IsCallback(MethodDefinition method) =>
        _delegateTargets.Contains(method) || method.Name.EndsWith("MoveNext", StringComparison.Ordinal);

    public bool MayRecurse(MethodDefinition method)
    {
        // `new T()` calls a constructor without parameters.
        var isIndirect =
            method.IsVirtual
            || method.HasOverrides
            || method is { IsConstructor: true, HasParameters: false }
            || _delegateTargets.Contains(method);
        var reached = new HashSet<MethodDefinition>();
        var pending = new Stack<MethodDefinition>([method]);
        while (pending.TryPop(out var caller))
        {
            if (_callees[caller].Contains(method) || (isIndirect && _callsUnknownCode.Contains(caller)))
            {
                return true;
            }
            foreach (var callee in _callees[caller].Where(reached.Add))
            {
                pending.Push(callee);
            }
        }
        return false;
    }

    /// <summary>Whether it is declared in the assembly that is being woven.</summary>
    public bool IsInModule(TypeReference type) => type is not ArrayType && type.Scope == _module;

    /// <summary>An <c>[UnsafeAccessor]</c> has an empty body, which the runtime fills.</summary>
    private static bool HasCode(MethodDefinition method) => method.Body?.Instructions.Count > 0;

    private void Read(MethodDefinition caller, Instruction instruction)
    {
        if (instruction.OpCode.Code == Code.Calli)
        {
            _callsUnknownCode.Add(caller);
        }
        if (instruction.Operand is not MethodReference target)
        {
            return;
        }
        var own = IsInModule(target.DeclaringType) ? target.Resolve() : null;
        if (instruction.OpCode.FlowControl != FlowControl.Call)
        {
            if (own is not null)
            {
                _delegateTargets.Add(own);
            }
            return;
        }
        if (own is not null && HasCode(own))
        {
            _callees[caller].Add(own);
        }
        var isKnown = own is null
            ? Inert.Contains(target.DeclaringType.FullName) || target.FullName == "System.Void System.Object::.ctor()"
            : HasCode(own) && (!own.IsVirtual || own.IsFinal);
        if (!isKnown)
        {
            _callsUnknownCode.Add(caller);
        }
    }
}
