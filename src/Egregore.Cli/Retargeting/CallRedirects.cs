using Egregore.Weaver;
using Mono.Cecil;
using Mono.Cecil.Cil;
using static Egregore.Weaver.Instructions;
using static Mono.Cecil.Cil.Instruction;

namespace Egregore.Cli.Retargeting;

/// <summary>
/// Redirects each use of a member of .NET to its substitute, and passes the invariant culture, which servers and
/// browsers have as their current one. If the target lacks a member, its use throws, and is noted as a gap.
/// </summary>
internal sealed class CallRedirects(ModuleDefinition module, TargetApi target, Polyfills polyfills, List<Gap> gaps)
{
    /// <param name="body">A body without macro instructions.</param>
    public void Rewrite(MethodBody body)
    {
        foreach (var instruction in body.Instructions.ToArray())
        {
            if (instruction.Operand is not MemberReference { DeclaringType: { } owner } member)
                continue;
            if (member is TypeReference || !target.IsExternal(owner))
                continue;
            if (KnownDifferences.Find(member) is { } difference)
                Note(body, member, difference);
            var code = member switch
            {
                MethodReference { Name: "CreateSpan" } call when owner.Name == "RuntimeHelpers" => ReadConstants(
                    instruction,
                    (GenericInstanceMethod)call
                ),
                MethodReference method => Redirect(body, instruction, method),
                _ => target.HasField((FieldReference)member) ? null : Fail(body, instruction, member),
            };
            if (code is not null)
                Replace(body, instruction, code);
        }
    }

    private static bool MayFormat(MethodReference method) =>
        method.Name is "ToString" or "Parse" or "TryParse" or "Format" or "AppendFormat"
        || method.DeclaringType.FullName == "System.Convert";

    private static VariableDefinition NewVariable(MethodBody body, TypeReference type)
    {
        var variable = new VariableDefinition(type);
        body.Variables.Add(variable);
        body.InitLocals = true;
        return variable;
    }

    /// <summary>Returns null if the instruction stays as it is.</summary>
    private Instruction[]? Redirect(MethodBody body, Instruction instruction, MethodReference method)
    {
        var signature = polyfills.SignatureAfter(method);
        var replacement = FindAccessible(method, signature);
        if (instruction.OpCode.FlowControl != FlowControl.Call)
        {
            if (FindOverloadWithCulture(method, signature) is not null)
                Note(body, method, "as a delegate, it follows the device's culture; call it in a lambda");
            return replacement is null ? Fail(body, instruction, method) : PointAt(instruction, method, replacement);
        }

        if (IsConstrained(instruction) && target.LacksInterface((TypeReference)instruction.Previous.Operand, method))
            return method.Name == nameof(IDisposable.Dispose) ? Skip(instruction) : Fail(body, instruction, method);
        if (replacement is { IsSubstitute: true } && StaysDirect(instruction, method))
            return null;
        if (!IsConstrained(instruction) && FindOverloadWithCulture(method, signature) is var (overload, index))
            return Call(body, instruction, method, overload, cultureIndex: index);
        if (replacement is null)
            return Fail(body, instruction, method);
        AdoptInitMarker(method, replacement);
        var isUnchanged = !replacement.IsSubstitute && (!signature.HasFormatProvider || IsConstrained(instruction));
        return isUnchanged ? null : Call(body, instruction, method, replacement, cultureIndex: -1);
    }

    /// <summary>Some public methods of .NET 11 used to be protected.</summary>
    private Replacement? FindAccessible(MethodReference method, Signature signature)
    {
        var found = target.FindMethod(method.DeclaringType, signature, method.HasThis);
        return found is { Method.IsPublic: false } && method.Resolve() is { IsPublic: true } ? null : found;
    }

    /// <summary>Also returns the index of the culture among its parameters.</summary>
    private (Replacement, int)? FindOverloadWithCulture(MethodReference method, Signature signature)
    {
        if (!MayFormat(method) || signature.HasFormatProvider)
            return null;
        for (var index = method.HasThis ? 1 : 0; index <= signature.ParameterCount; index++)
        {
            var overload = signature.WithFormatProvider(index);
            if (target.FindMethod(method.DeclaringType, overload, method.HasThis) is { } found)
                return (found, index);
        }

        return null;
    }

    /// <summary>Each library has its own copy of the type that marks an init accessor.</summary>
    private void AdoptInitMarker(MethodReference call, Replacement replacement)
    {
        if (replacement.Method.ReturnType is RequiredModifierType { ModifierType.Name: Polyfills.InitMarker } marked)
            call.ReturnType = module.ImportReference(marked);
    }

    private static bool IsConstrained(Instruction call) => call.Previous?.OpCode == OpCodes.Constrained;

    private static void RemovePrefix(Instruction call)
    {
        if (IsConstrained(call))
            (call.Previous.OpCode, call.Previous.Operand) = (OpCodes.Nop, null);
    }

    /// <summary>Enumerators have got a <c>Dispose</c> that does nothing.</summary>
    private static Instruction[] Skip(Instruction call)
    {
        RemovePrefix(call);
        return [Create(OpCodes.Pop)];
    }

    /// <summary>
    /// A substitute of <c>object.ToString</c> must not get a call of a base class, nor a struct that cannot be boxed or
    /// is retargeted itself.
    /// </summary>
    private bool StaysDirect(Instruction instruction, MethodReference method)
    {
        if (IsConstrained(instruction) && instruction.Previous.Operand is TypeReference receiver)
            return receiver is not GenericParameter && (!target.IsExternal(receiver) || IsRefStruct(receiver));
        return instruction.OpCode == OpCodes.Call && method is { HasThis: true, DeclaringType.Name: nameof(Object) };

        static bool IsRefStruct(TypeReference type) =>
            type.Resolve()?.CustomAttributes.Any(one => one.AttributeType.Name == "IsByRefLikeAttribute") != false;
    }

    /// <param name="body">The caller.</param>
    /// <param name="instruction">The call.</param>
    /// <param name="method">What it calls.</param>
    /// <param name="replacement">What it is to call.</param>
    /// <param name="cultureIndex">Where that has a further parameter for the culture; -1 if it has none.</param>
    private Instruction[] Call(
        MethodBody body,
        Instruction instruction,
        MethodReference method,
        Replacement replacement,
        int cultureIndex
    )
    {
        var isInPlace = replacement.IsSubstitute && method.Name == ".ctor" && instruction.OpCode != OpCodes.Newobj;
        if (isInPlace && !method.DeclaringType.IsValueType)
            return Fail(body, instruction, method);
        List<Instruction> code = [];
        var hasInstance = method.HasThis && method.Name != ".ctor";
        var arguments = method.Parameters.Select(one => TypeOf(one.ParameterType, method)).ToList();
        var adaptFirst = AdaptFirstArgument(instruction, method, replacement);
        if (adaptFirst.Length > 0 || cultureIndex >= 0 || arguments.Exists(IsFormatProvider))
        {
            // The first argument stays on the stack, unless the culture goes before it.
            var keepsFirst = hasInstance || adaptFirst.Length > 0;
            var variables = arguments.Skip(keepsFirst && !hasInstance ? 1 : 0).Select(NewOne).ToArray();
            code.AddRange(variables.Reverse().Select(variable => Create(OpCodes.Stloc, variable)));
            code.AddRange(adaptFirst);
            var loads = variables.Select(Load).ToList();
            if (cultureIndex >= 0)
                loads.Insert(cultureIndex - (keepsFirst ? 1 : 0), [Create(OpCodes.Ldnull), CallRuntime("Culture")]);
            code.AddRange(loads.SelectMany(load => load));
        }

        code.Add(
            replacement.IsSubstitute ? Create(OpCodes.Call, Import(replacement.Method, method))
            : cultureIndex >= 0 ? Create(instruction.OpCode, module.ImportReference(replacement.Method))
            : Create(instruction.OpCode, method)
        );
        // A constructor that runs in place takes the address of its result.
        return isInPlace ? [.. code, Create(OpCodes.Stobj, method.DeclaringType)] : [.. code];

        VariableDefinition NewOne(TypeReference type) => NewVariable(body, type);

        static bool IsFormatProvider(TypeReference type) => type.FullName == Signature.FormatProvider;

        Instruction[] Load(VariableDefinition variable) =>
            IsFormatProvider(variable.VariableType)
                ? [Create(OpCodes.Ldloc, variable), CallRuntime("Culture")]
                : [Create(OpCodes.Ldloc, variable)];
    }

    /// <summary>
    /// Reads the first argument if the call has its address, and the substitute takes its value. Checks an instance for
    /// null, as the call did.
    /// </summary>
    private Instruction[] AdaptFirstArgument(Instruction call, MethodReference method, Replacement replacement)
    {
        var takesValue = replacement.Method.Parameters is [{ ParameterType.IsByReference: false }, ..];
        if (!replacement.IsSubstitute || !takesValue)
            return [];
        if (IsConstrained(call))
        {
            var receiver = (TypeReference)call.Previous.Operand;
            RemovePrefix(call);
            return [Create(OpCodes.Ldobj, receiver), Create(OpCodes.Box, receiver)];
        }

        if (method.HasThis && method.Name != ".ctor")
        {
            return IsStruct(method.DeclaringType)
                ? [Create(OpCodes.Ldobj, method.DeclaringType)]
                : [Create(OpCodes.Dup), CallRuntime("RequireInstance")];
        }

        return method.Parameters is [var first, ..] && TypeOf(first.ParameterType, method) is ByReferenceType address
            ? [Create(OpCodes.Ldobj, address.ElementType)]
            : [];
    }

    /// <summary>A reference to a type says so only if a signature has it.</summary>
    private static bool IsStruct(TypeReference type) => type.Resolve().IsValueType;

    /// <summary>For a delegate. That of an instance passes it to a static method as the first argument.</summary>
    private Instruction[]? PointAt(Instruction instruction, MethodReference method, Replacement replacement)
    {
        var isBoxed = method.HasThis && IsStruct(method.DeclaringType);
        if (!replacement.IsSubstitute || isBoxed || instruction.OpCode == OpCodes.Ldtoken)
            return null;
        var pointer = Create(OpCodes.Ldftn, Import(replacement.Method, method));
        return instruction.OpCode == OpCodes.Ldvirtftn ? [Create(OpCodes.Pop), pointer] : [pointer];
    }

    /// <summary>The compiler keeps the items of a constant span in a field, whose token is on the stack.</summary>
    private Instruction[] ReadConstants(Instruction call, GenericInstanceMethod createSpan)
    {
        var field = (FieldDefinition)call.Previous.Operand;
        call.Previous.OpCode = OpCodes.Ldsflda;
        var read = module.ImportReference(polyfills.RuntimeMethod("Constants"));
        return
        [
            Create(OpCodes.Ldc_I4, field.InitialValue.Length),
            Create(OpCodes.Call, Instantiate(read, createSpan.GenericArguments)),
        ];
    }

    /// <summary>Code that throws, and has the instruction's effect on the stack, so the method stays valid.</summary>
    private Instruction[] Fail(MethodBody body, Instruction instruction, MemberReference member)
    {
        Note(body, member, difference: "");
        RemovePrefix(instruction);
        var result = (instruction.OpCode.Code, member) switch
        {
            (Code.Newobj, _) => member.DeclaringType,
            (Code.Call or Code.Callvirt, MethodReference method) => TypeOf(method.ReturnType, method),
            (Code.Ldfld or Code.Ldsfld, FieldReference field) => TypeOf(field.FieldType, field),
            (Code.Ldflda or Code.Ldsflda, FieldReference field) => new ByReferenceType(TypeOf(field.FieldType, field)),
            (Code.Stfld or Code.Stsfld, _) => module.TypeSystem.Void,
            _ => module.TypeSystem.IntPtr,
        };
        return
        [
            .. Enumerable.Range(0, FloatStack.Pops(instruction)).Select(_ => Create(OpCodes.Pop)),
            Create(OpCodes.Ldstr, Gap.NameOf(member)),
            CallRuntime("ThrowMissing"),
            result.MetadataType == MetadataType.Void
                ? Create(OpCodes.Nop)
                : Create(OpCodes.Ldloc, NewVariable(body, result)),
        ];
    }

    private void Note(MethodBody body, MemberReference member, string difference) =>
        gaps.Add(new(module.Assembly.Name.Name, Gap.UserOf(body.Method), Gap.NameOf(member), difference));

    private Instruction CallRuntime(string name) =>
        Create(OpCodes.Call, module.ImportReference(polyfills.RuntimeMethod(name)));

    private MethodReference Import(MethodDefinition substitute, MethodReference original) =>
        Instantiate(
            module.ImportReference(substitute),
            [
                .. (original.DeclaringType as IGenericInstance)?.GenericArguments ?? [],
                .. (original as IGenericInstance)?.GenericArguments ?? [],
            ]
        );
}
