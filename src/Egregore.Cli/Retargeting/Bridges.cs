using Egregore.Weaver;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Egregore.Cli.Retargeting;

/// <summary>Overrides that .NET Standard accepts, in the place of those that it does not.</summary>
internal static class Bridges
{
    /// <summary>Lets a new private method override another one, and call the method that did so before.</summary>
    public static void Add(MethodDefinition method, MethodReference overridden)
    {
        const MethodAttributes Explicit =
            MethodAttributes.Private
            | MethodAttributes.Final
            | MethodAttributes.Virtual
            | MethodAttributes.NewSlot
            | MethodAttributes.HideBySig;
        var name = $"<{overridden.DeclaringType.Name}>{method.Name}";
        var bridge = new MethodDefinition(name, Explicit, Instructions.TypeOf(overridden.ReturnType, overridden));
        foreach (var parameter in method.GenericParameters)
        {
            var copy = new GenericParameter(parameter.Name, bridge) { Attributes = parameter.Attributes };
            foreach (var constraint in parameter.Constraints)
                copy.Constraints.Add(new(constraint.ConstraintType));
            bridge.GenericParameters.Add(copy);
        }

        var il = bridge.Body.GetILProcessor();
        if (method.HasThis)
            il.Emit(OpCodes.Ldarg_0);
        foreach (var parameter in method.Parameters)
        {
            bridge.Parameters.Add(new(parameter.Name, ParameterAttributes.None, parameter.ParameterType));
            il.Emit(OpCodes.Ldarg, bridge.Parameters[^1]);
        }

        var call = Instructions.Instantiate(FromOwnType(method), bridge.GenericParameters);
        il.Emit(method.HasThis ? OpCodes.Callvirt : OpCodes.Call, call);
        if (method.ReturnType.IsGenericParameter && !bridge.ReturnType.IsGenericParameter)
            il.Emit(OpCodes.Box, method.ReturnType);
        il.Emit(OpCodes.Ret);
        method.Overrides.Remove(overridden);
        bridge.Overrides.Add(overridden);
        method.DeclaringType.Methods.Add(bridge);
    }

    /// <summary>Code in a generic type names its own methods with its type parameters as arguments.</summary>
    private static MethodReference FromOwnType(MethodDefinition method)
    {
        if (!method.DeclaringType.HasGenericParameters)
            return method;
        var self = Aot.ClosedTypes.Instantiate(method.DeclaringType, method.DeclaringType.GenericParameters);
        var reference = new MethodReference(method.Name, method.ReturnType, self) { HasThis = method.HasThis };
        foreach (var parameter in method.GenericParameters)
            reference.GenericParameters.Add(new(parameter.Name, reference));
        foreach (var parameter in method.Parameters)
            reference.Parameters.Add(new(parameter.ParameterType));
        return reference;
    }
}
