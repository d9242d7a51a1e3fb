using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Egregore.Weaver;

/// <summary>Reads and edits IL. The weaver and the command line's retargeter both compile this file.</summary>
internal static class Instructions
{
    public static Instruction[] TargetsOf(Instruction branch) =>
        branch.Operand switch
        {
            Instruction one => [one],
            Instruction[] many => many,
            _ => [],
        };

    /// <summary>The original object stays first, because branches, handlers and symbols refer to it.</summary>
    public static void Replace(MethodBody body, Instruction original, Instruction[] code)
    {
        (original.OpCode, original.Operand) = (code[0].OpCode, code[0].Operand);
        for (var i = code.Length - 1; i > 0; i--)
            body.GetILProcessor().InsertAfter(original, code[i]);
    }

    /// <summary>A type of a member's signature, which is written in terms of that member's type parameters.</summary>
    public static TypeReference TypeOf(TypeReference type, MemberReference member)
    {
        if (type is GenericParameter parameter)
        {
            var owner = parameter.Type == GenericParameterType.Method ? member : member.DeclaringType;
            return owner is IGenericInstance instance ? instance.GenericArguments[parameter.Position] : parameter;
        }
        if (type is GenericInstanceType generic)
        {
            var closed = new GenericInstanceType(generic.ElementType);
            foreach (var argument in generic.GenericArguments)
                closed.GenericArguments.Add(TypeOf(argument, member));
            return closed;
        }
        return type switch
        {
            ArrayType array => new ArrayType(TypeOf(array.ElementType, member), array.Rank),
            ByReferenceType reference => new ByReferenceType(TypeOf(reference.ElementType, member)),
            PointerType pointer => new PointerType(TypeOf(pointer.ElementType, member)),
            RequiredModifierType modified => TypeOf(modified.ElementType, member),
            _ => type,
        };
    }

    /// <summary>The method with type arguments, if it has type parameters.</summary>
    public static MethodReference Instantiate(MethodReference method, IEnumerable<TypeReference> typeArguments)
    {
        if (!method.HasGenericParameters)
            return method;
        var instance = new GenericInstanceMethod(method);
        foreach (var argument in typeArguments)
            instance.GenericArguments.Add(argument);
        return instance;
    }
}
