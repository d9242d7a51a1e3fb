using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Egregore.Weaver;

internal enum FloatKind
{
    None,
    Single,
    Double,
}

/// <summary>
/// Tracks which values on the stack are floats, since arithmetic and conversions do not name their operands' types. The
/// weaver and the command line's retargeter both compile this file.
/// </summary>
/// <remarks>One forward pass is enough (ECMA-335, III.1.7.5).</remarks>
internal static class FloatStack
{
    /// <summary>The instructions before which a float is on top of the stack.</summary>
    /// <param name="body">A body without macro instructions.</param>
    public static List<(Instruction Instruction, FloatKind OnTop)> Trace(MethodBody body)
    {
        List<(Instruction, FloatKind)> found = [];
        List<FloatKind> stack = [];
        Dictionary<Instruction, FloatKind[]> stackAtTarget = [];
        foreach (var instruction in body.Instructions)
        {
            if (stackAtTarget.TryGetValue(instruction, out var known))
                stack = [.. known];
            var onTop = stack.LastOrDefault();
            if (onTop != FloatKind.None)
                found.Add((instruction, onTop));
            // The exception at the start of a handler is not tracked, so the stack can be short of it.
            var popped = Math.Min(Pops(instruction), stack.Count);
            stack.RemoveRange(stack.Count - popped, popped);
            stack.AddRange(Pushes(instruction, onTop));
            foreach (var target in Instructions.TargetsOf(instruction))
                stackAtTarget[target] = [.. stack];
            if (instruction.OpCode.FlowControl is FlowControl.Branch or FlowControl.Return or FlowControl.Throw)
                stack.Clear();
        }
        return found;
    }

    /// <summary>The number of values that an instruction takes from the stack.</summary>
    public static int Pops(Instruction instruction) =>
        instruction.OpCode.StackBehaviourPop switch
        {
            StackBehaviour.Pop0 => 0,
            StackBehaviour.Varpop when instruction.Operand is IMethodSignature call => call.Parameters.Count
                + (call.HasThis && instruction.OpCode.Code != Code.Newobj ? 1 : 0)
                + (instruction.OpCode.Code == Code.Calli ? 1 : 0),
            StackBehaviour.Varpop or StackBehaviour.PopAll => int.MaxValue,
            // The name lists the operands, as in Popref_popi_popr4.
            var operands => operands.ToString().AsSpan().Count('_') + 1,
        };

    private static FloatKind[] Pushes(Instruction instruction, FloatKind onTop) =>
        (instruction.OpCode.StackBehaviourPush, instruction.Operand) switch
        {
            (StackBehaviour.Push0, _) => [],
            (StackBehaviour.Pushr4, _) => [FloatKind.Single],
            (StackBehaviour.Pushr8, _) => [FloatKind.Double],
            (StackBehaviour.Push1_push1, _) => [onTop, onTop],
            (StackBehaviour.Varpush, IMethodSignature call) => ValuesOf(call.ReturnType, call as MemberReference),
            (StackBehaviour.Push1, FieldReference field) => ValuesOf(field.FieldType, field),
            (StackBehaviour.Push1, VariableReference variable) => ValuesOf(variable.VariableType),
            (StackBehaviour.Push1, ParameterReference parameter) => ValuesOf(parameter.ParameterType),
            (StackBehaviour.Push1, TypeReference type) => ValuesOf(type),
            // Arithmetic has the type of its operands.
            (StackBehaviour.Push1, _) => [onTop],
            _ => [FloatKind.None],
        };

    private static FloatKind[] ValuesOf(TypeReference type, MemberReference? member = null) =>
        type switch
        {
            IModifierType modified => ValuesOf(modified.ElementType, member),
            GenericParameter parameter
                when (parameter.Type == GenericParameterType.Method ? member : member?.DeclaringType)
                    is IGenericInstance owner => ValuesOf(owner.GenericArguments[parameter.Position]),
            { Namespace: "System", Name: "Void" } => [],
            { Namespace: "System", Name: "Single" } => [FloatKind.Single],
            { Namespace: "System", Name: "Double" } => [FloatKind.Double],
            _ => [FloatKind.None],
        };
}
