using Egregore.Weaver;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;
using static Mono.Cecil.Cil.Instruction;

namespace Egregore.Cli.Retargeting;

/// <summary>
/// Turns the static abstract members of interfaces, which Mono lacks, into instance members. A call then goes to a
/// prototype: an instance of the type argument for which no constructor has run.
/// </summary>
internal static class StaticInterfaceMembers
{
    /// <summary>Returns the types that may get a prototype.</summary>
    public static List<TypeDefinition> Convert(ModuleDefinition[] modules, Polyfills polyfills)
    {
        var methods = modules.SelectMany(module => module.GetTypes()).SelectMany(type => type.Methods).ToArray();
        var declared = Array.FindAll(methods, method => method is { IsStatic: true, IsVirtual: true });
        var interfaces = declared.Select(method => method.DeclaringType.FullName).ToHashSet();
        foreach (var method in methods.Where(method => method.HasBody))
            ConvertCalls(method, IsDeclared, polyfills);

        List<TypeDefinition> implementers = [];
        foreach (var method in methods.Where(method => method is { IsStatic: true, HasOverrides: true }))
        {
            foreach (var overridden in method.Overrides.Where(IsDeclared).ToArray())
            {
                overridden.HasThis = true;
                Bridges.Add(method, overridden);
                implementers.Add(method.DeclaringType);
            }
        }

        foreach (var method in declared)
        {
            // This names its arguments, whose numbers change.
            method.Body?.SimplifyMacros();
            method.IsStatic = false;
            method.HasThis = true;
            method.IsNewSlot = true;
        }

        return [.. implementers.Distinct()];

        bool IsDeclared(MethodReference method) => interfaces.Contains(method.DeclaringType.GetElementType().FullName);
    }

    private static void ConvertCalls(
        MethodDefinition caller,
        Func<MethodReference, bool> isDeclared,
        Polyfills polyfills
    )
    {
        var body = caller.Body;
        foreach (var prefix in body.Instructions.Where(IsStaticCall).ToArray())
        {
            body.SimplifyMacros();
            var (use, method) = (prefix.Next, (MethodReference)prefix.Next.Operand);
            var prototypeOf = caller.Module.ImportReference(polyfills.RuntimeMethod("PrototypeOf"));
            var prototype = Create(
                OpCodes.Call,
                Instructions.Instantiate(prototypeOf, [(TypeReference)prefix.Operand])
            );
            method.GetElementMethod().HasThis = true;
            if (use.OpCode == OpCodes.Ldftn)
            {
                // The prototype replaces the null that a delegate of a static method has as its instance.
                Instructions.Replace(body, prefix, [Create(OpCodes.Pop), prototype, Create(OpCodes.Dup)]);
                use.OpCode = OpCodes.Ldvirtftn;
                continue;
            }

            var arguments = method
                .Parameters.Select(one => new VariableDefinition(Instructions.TypeOf(one.ParameterType, method)))
                .ToArray();
            Array.ForEach(arguments, body.Variables.Add);
            Instructions.Replace(
                body,
                prefix,
                [
                    .. arguments.Reverse().Select(argument => Create(OpCodes.Stloc, argument)),
                    prototype,
                    .. arguments.Select(argument => Create(OpCodes.Ldloc, argument)),
                ]
            );
            use.OpCode = OpCodes.Callvirt;
        }

        bool IsStaticCall(Instruction one) =>
            one.OpCode == OpCodes.Constrained
            && one.Next.OpCode != OpCodes.Callvirt
            && isDeclared((MethodReference)one.Next.Operand);
    }
}
