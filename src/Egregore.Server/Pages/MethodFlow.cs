using System.Collections.Immutable;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Egregore.Server.Pages;

/// <summary>Finds the instructions of a method that can run while <c>ctx.IsPrediction</c> is true.</summary>
/// <remarks>
/// It is a conditional constant propagation over the stack and the local variables (Wegman and Zadeck, 1991). It also
/// keeps the declared type of each value.
/// </remarks>
internal sealed class MethodFlow
{
    private readonly MethodBody _body;
    private readonly Dictionary<Instruction, State> _states = [];
    private readonly Stack<Instruction> _pending = new();

    /// <summary>The variables whose address is taken, so that any instruction may change them.</summary>
    private readonly int[] _aliased;

    /// <summary>The variables that leaving a <c>try</c> block may change.</summary>
    private readonly int[] _setInFinally;

    private MethodFlow(MethodBody body)
    {
        body.SimplifyMacros();
        _body = body;
        _aliased = VariablesOf(one => one.OpCode.Code == Code.Ldloca);
        _setInFinally = VariablesOf(one => one.OpCode.Code == Code.Stloc && IsInFinally(one));
        Enter(body.Instructions[0], new([], []));
        while (_pending.TryPop(out var instruction))
            Run(instruction, _states[instruction]);
    }

    /// <summary>Each such instruction, with the types of the values that it takes; null where one is unknown.</summary>
    public static IEnumerable<(Instruction Instruction, TypeReference?[] Inputs)> Of(MethodBody body)
    {
        var flow = new MethodFlow(body);
        foreach (var instruction in body.Instructions.Where(flow._states.ContainsKey))
        {
            var stack = flow._states[instruction].Stack;
            yield return (instruction, [.. stack.TakeLast(flow.InputsOf(instruction)).Select(value => value.Type)]);
        }
    }

    private int[] VariablesOf(Func<Instruction, bool> isWanted) =>
        [.. _body.Instructions.Where(isWanted).Select(one => ((VariableDefinition)one.Operand).Index)];

    private bool IsInFinally(Instruction instruction) =>
        _body.ExceptionHandlers.Any(one =>
            one.HandlerType == ExceptionHandlerType.Finally && IsWithin(instruction, one.HandlerStart, one.HandlerEnd)
        );

    private static bool IsWithin(Instruction instruction, Instruction start, Instruction? end) =>
        instruction.Offset >= start.Offset && instruction.Offset < (end?.Offset ?? int.MaxValue);

    private void Run(Instruction instruction, State state)
    {
        EnterHandlers(instruction, state);
        var code = instruction.OpCode.Code;
        var kept = code == Code.Leave ? 0 : Math.Max(0, state.Stack.Length - InputsOf(instruction));
        var inputs = state.Stack[kept..];
        var locals = code == Code.Leave ? state.Locals.RemoveRange(_setInFinally) : state.Locals;
        if (code == Code.Stloc && instruction.Operand is VariableDefinition local && !_aliased.Contains(local.Index))
            locals = inputs[0].Constant is { } value ? locals.SetItem(local.Index, value) : locals.Remove(local.Index);
        var next = new State([.. state.Stack[..kept], .. OutputsOf(instruction, inputs, locals)], locals);

        bool? jumps =
            code is Code.Brtrue or Code.Brfalse && inputs[0].Constant is { } condition
                ? (condition != 0) == (code == Code.Brtrue)
                : null;
        var targets = instruction.Operand is Instruction one ? [one] : instruction.Operand as Instruction[] ?? [];
        foreach (var target in jumps == false ? [] : targets)
            Enter(target, next);
        var ends = instruction.OpCode.FlowControl is FlowControl.Branch or FlowControl.Return or FlowControl.Throw;
        if (jumps != true && !ends && instruction.Next is not null)
            Enter(instruction.Next, next);
    }

    private void EnterHandlers(Instruction instruction, State state)
    {
        foreach (var handler in _body.ExceptionHandlers.Where(one => IsWithin(instruction, one.TryStart, one.TryEnd)))
        {
            var getsException = handler.HandlerType is ExceptionHandlerType.Catch or ExceptionHandlerType.Filter;
            var entry = state with { Stack = getsException ? [new(handler.CatchType)] : [] };
            Enter(handler.HandlerStart, entry);
            if (handler.FilterStart is { } filter)
                Enter(filter, entry);
        }
    }

    /// <summary>Keeps the constants that hold on all paths to an instruction, and reruns it if one is lost.</summary>
    private void Enter(Instruction instruction, State state)
    {
        if (_states.TryGetValue(instruction, out var known))
        {
            var lost = known.Locals.Where(local => !state.Locals.Contains(local)).Select(local => local.Key);
            var stack = known.Stack.Zip(state.Stack, (left, right) => left.Join(right));
            state = new([.. stack], known.Locals.RemoveRange(lost));
            if (state.Locals.Count == known.Locals.Count && state.Stack.SequenceEqual(known.Stack))
                return;
        }

        _states[instruction] = state;
        _pending.Push(instruction);
    }

    private int InputsOf(Instruction instruction) =>
        instruction.OpCode.StackBehaviourPop switch
        {
            StackBehaviour.Varpop when instruction.Operand is IMethodSignature call => call.Parameters.Count
                + (call.HasThis && instruction.OpCode.Code != Code.Newobj ? 1 : 0)
                + (instruction.OpCode.Code == Code.Calli ? 1 : 0),
            StackBehaviour.Varpop => IsVoid(_body.Method.ReturnType) ? 0 : 1,
            StackBehaviour.Pop0 or StackBehaviour.PopAll => 0,
            StackBehaviour.Pop1 or StackBehaviour.Popi or StackBehaviour.Popref => 1,
            StackBehaviour.Popi_popi_popi or >= StackBehaviour.Popref_popi_popi => 3,
            _ => 2,
        };

    private static Value[] OutputsOf(Instruction instruction, Value[] inputs, ImmutableDictionary<int, int> locals) =>
        (instruction.OpCode.Code, instruction.Operand) switch
        {
            _ when instruction.OpCode.StackBehaviourPush == StackBehaviour.Push0 => [],
            (Code.Dup, _) => [inputs[0], inputs[0]],
            (Code.Ldc_I4, int number) => [new(null, number)],
            (Code.Ceq, _) when inputs is [{ Constant: { } a }, { Constant: { } b }] => [new(null, a == b ? 1 : 0)],
            (Code.Ldloc, VariableDefinition local) =>
            [
                new(local.VariableType, locals.TryGetValue(local.Index, out var value) ? value : null),
            ],
            // A pattern checks the context for null first.
            (Code.Ldarg, ParameterDefinition { ParameterType: var type }) => [new(type, IsContext(type) ? 1 : null)],
            (Code.Ldfld or Code.Ldsfld, FieldReference field) => [new(Closed(field.FieldType, field))],
            (Code.Ldelem_Ref, _) => [new((inputs[0].Type as ArrayType)?.ElementType)],
            (Code.Newarr, TypeReference item) => [new(new ArrayType(item))],
            (Code.Castclass or Code.Isinst or Code.Box, TypeReference type) => [new(type)],
            (Code.Newobj, MethodReference constructor) => [new(constructor.DeclaringType)],
            (Code.Call or Code.Callvirt or Code.Calli, IMethodSignature call) when IsVoid(call.ReturnType) => [],
            (Code.Call or Code.Callvirt, MethodReference call) =>
            [
                IsPredictionCheck(call) ? new(null, 1) : new(Closed(call.ReturnType, call)),
            ],
            _ => [default],
        };

    private static bool IsPredictionCheck(MethodReference call) =>
        call.Name == $"get_{nameof(ReducerContext.IsPrediction)}" && IsContext(call.DeclaringType);

    private static bool IsContext(TypeReference type) =>
        type is { Namespace: nameof(Egregore), Name: nameof(ReducerContext) };

    private static bool IsVoid(TypeReference type) =>
        ((type as IModifierType)?.ElementType ?? type).MetadataType == MetadataType.Void;

    /// <summary>Replaces a type parameter of a member by its argument.</summary>
    public static TypeReference Closed(TypeReference type, MemberReference member)
    {
        if (type is not GenericParameter parameter)
            return type;
        var owner = parameter.Type == GenericParameterType.Method ? member : member.DeclaringType;
        return (owner as IGenericInstance)?.GenericArguments[parameter.Position] ?? type;
    }

    private readonly record struct Value(TypeReference? Type, int? Constant = null)
    {
        public Value Join(Value other) => new(Type ?? other.Type, Constant == other.Constant ? Constant : null);
    }

    /// <param name="Stack">Its top is last.</param>
    /// <param name="Locals">By index, the variables whose values are known.</param>
    private sealed record State(Value[] Stack, ImmutableDictionary<int, int> Locals);
}
