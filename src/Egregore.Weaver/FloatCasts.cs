using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Egregore.Weaver;

/// <summary>Finds the unchecked casts from floating point to an integer, whose overflow depends on the host.</summary>
/// <remarks>
/// A conversion does not name its operand's type, so this tracks which values on the stack are floats. One forward pass
/// is enough (ECMA-335, III.1.7.5).
/// </remarks>
internal static class FloatCasts
{
    /// <summary>The method that replaces a conversion, or null. As in .NET, small types truncate an int.</summary>
    public static string? SubstituteOf(Instruction instruction) =>
        instruction.OpCode.Code switch
        {
            Code.Conv_I1 or Code.Conv_U1 or Code.Conv_I2 or Code.Conv_U2 or Code.Conv_I4 => "ToInt",
            Code.Conv_U4 => "ToUInt",
            Code.Conv_I8 => "ToLong",
            Code.Conv_U8 => "ToULong",
            _ => null,
        };

    /// <param name="body">A body without macro instructions.</param>
    public static List<Instruction> Find(MethodBody body)
    {
        List<Instruction> casts = [];
        List<bool> stack = [];
        Dictionary<Instruction, bool[]> stackAtTarget = [];
        foreach (var instruction in body.Instructions)
        {
            if (stackAtTarget.TryGetValue(instruction, out var known))
                stack = [.. known];
            var isFloatOnTop = stack is [.., true];
            if (isFloatOnTop && SubstituteOf(instruction) is not null)
                casts.Add(instruction);
            // The exception at the start of a handler is not tracked, so the stack can be short of it.
            var popped = Math.Min(Pops(instruction), stack.Count);
            stack.RemoveRange(stack.Count - popped, popped);
            stack.AddRange(Pushes(instruction, isFloatOnTop));
            foreach (var target in MethodWeaver.TargetsOf(instruction))
                stackAtTarget[target] = [.. stack];
            if (instruction.OpCode.FlowControl is FlowControl.Branch or FlowControl.Return or FlowControl.Throw)
                stack.Clear();
        }
        return casts;
    }

    private static int Pops(Instruction instruction) =>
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

    private static bool[] Pushes(Instruction instruction, bool isFloatOnTop) =>
        (instruction.OpCode.StackBehaviourPush, instruction.Operand) switch
        {
            (StackBehaviour.Push0, _) => [],
            (StackBehaviour.Pushr4 or StackBehaviour.Pushr8, _) => [true],
            (StackBehaviour.Push1_push1, _) => [isFloatOnTop, isFloatOnTop],
            (StackBehaviour.Varpush, IMethodSignature call) => ValuesOf(call.ReturnType, call as MemberReference),
            (StackBehaviour.Push1, FieldReference field) => ValuesOf(field.FieldType, field),
            (StackBehaviour.Push1, VariableReference variable) => ValuesOf(variable.VariableType),
            (StackBehaviour.Push1, ParameterReference parameter) => ValuesOf(parameter.ParameterType),
            (StackBehaviour.Push1, TypeReference type) => ValuesOf(type),
            // Arithmetic has the type of its operands.
            (StackBehaviour.Push1, _) => [isFloatOnTop],
            _ => [false],
        };

    private static bool[] ValuesOf(TypeReference type, MemberReference? member = null) =>
        type switch
        {
            IModifierType modified => ValuesOf(modified.ElementType, member),
            GenericParameter parameter
                when (parameter.Type == GenericParameterType.Method ? member : member?.DeclaringType)
                    is IGenericInstance owner => ValuesOf(owner.GenericArguments[parameter.Position]),
            { Namespace: "System", Name: "Void" } => [],
            _ => [type is { Namespace: "System", Name: "Single" or "Double" }],
        };
}
