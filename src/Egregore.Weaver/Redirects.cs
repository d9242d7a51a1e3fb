using Egregore.Generator.Game;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;
using static Egregore.Weaver.Instructions;
using static Mono.Cecil.Cil.Instruction;

namespace Egregore.Weaver;

/// <summary>
/// Redirects the calls and casts whose result depends on the processor or the culture to
/// <c>Egregore.Internal.Substitutes</c>. The analyzer's <c>Substitutions</c> must allow no more than this class
/// redirects.
/// </summary>
internal sealed class Redirects
{
    private readonly ModuleDefinition _module;
    private readonly Dictionary<string, MethodDefinition> _byKey;
    private readonly ILookup<string, MethodDefinition> _byName;

    /// <param name="module">The assembly to rewrite.</param>
    /// <param name="engine">Egregore.Game.</param>
    public Redirects(ModuleDefinition module, ModuleDefinition engine)
    {
        _module = module;
        _byKey = SubstituteKey.Classes.SelectMany(MethodsOf).ToDictionary(KeyOf);
        _byName = _byKey.Values.Concat(MethodsOf("Egregore.DeterministicMath")).ToLookup(method => method.Name);

        IEnumerable<MethodDefinition> MethodsOf(string type) => engine.GetType(type).Methods.Where(one => one.IsPublic);
    }

    public void Weave(MethodBody body)
    {
        body.SimplifyMacros();
        foreach (var (instruction, _) in FloatStack.Trace(body))
        {
            if (CastOf(instruction) is { } cast)
                Replace(body, instruction, [Create(OpCodes.Conv_R8), Call(cast), Create(instruction.OpCode)]);
        }
        foreach (var instruction in body.Instructions.ToArray())
        {
            var code = RoundOnce(instruction) ?? Substitute(instruction) ?? AddComparer(instruction);
            if ((code ?? ChangeComparer(instruction)) is { } replacement)
                Replace(body, instruction, replacement);
        }
        body.OptimizeMacros();
    }

    private static string KeyOf(MethodReference method)
    {
        var type = method.DeclaringType.Name;
        var parameters = method.Parameters.Select(parameter => parameter.ParameterType.Name.TrimEnd('&'));
        return method.Name == ".ctor"
            ? SubstituteKey.Of("Create", instance: null, parameters, type)
            : SubstituteKey.Of(method.Name, method.HasThis ? type : null, parameters, method.ReturnType.Name);
    }

    /// <summary>
    /// The method that replaces an unchecked cast from floating point to an integer, whose overflow depends on the
    /// host; null for other instructions. As in .NET, small types truncate an int.
    /// </summary>
    private static string? CastOf(Instruction instruction) =>
        instruction.OpCode.Code switch
        {
            Code.Conv_I1 or Code.Conv_U1 or Code.Conv_I2 or Code.Conv_U2 or Code.Conv_I4 => "ToInt",
            Code.Conv_U4 => "ToUInt",
            Code.Conv_I8 => "ToLong",
            Code.Conv_U8 => "ToULong",
            _ => null,
        };

    private static TypeReference[] TypeArgumentsOf(MemberReference member) =>
        [.. (member as IGenericInstance ?? member.DeclaringType as IGenericInstance)?.GenericArguments ?? []];

    private static bool IsString(TypeReference type) => type.MetadataType == MetadataType.String;

    private static bool IsComparer(ParameterDefinition parameter) => parameter.ParameterType.Name == "IComparer`1";

    private static IEnumerable<string> ParametersOf(MethodDefinition method) =>
        method.Parameters.Select(parameter => parameter.ParameterType.FullName);

    /// <summary>
    /// A cast from an unsigned integer to a float is two conversions. Mono rounds in both, and .NET once.
    /// </summary>
    private Instruction[]? RoundOnce(Instruction instruction) =>
        instruction is { OpCode.Code: Code.Conv_R_Un, Next.OpCode.Code: Code.Conv_R4 }
            ? [Create(OpCodes.Conv_U8), Call("ToFloat")]
            : null;

    private Instruction[]? Substitute(Instruction instruction)
    {
        if (
            instruction.Operand is not MethodReference method
            || !SubstituteKey.Covers(method.DeclaringType.Namespace, method.DeclaringType.Name)
            || !_byKey.TryGetValue(KeyOf(method), out var substitute)
        )
        {
            return null;
        }
        return instruction.OpCode.Code switch
        {
            // A constructor that runs in place takes the address of its result.
            Code.Call when method.Name == ".ctor" =>
            [
                Create(OpCodes.Call, _module.ImportReference(substitute)),
                Create(OpCodes.Stobj, method.DeclaringType),
            ],
            Code.Call or Code.Callvirt or Code.Newobj => [Create(OpCodes.Call, _module.ImportReference(substitute))],
            Code.Ldftn when !method.HasThis => [Create(OpCodes.Ldftn, _module.ImportReference(substitute))],
            _ => null,
        };
    }

    /// <summary>Calls the overload that also takes a comparer of strings, as <c>OrderBy</c> has one.</summary>
    private Instruction[]? AddComparer(Instruction instruction)
    {
        if (
            instruction is not { OpCode.FlowControl: FlowControl.Call, Operand: MethodReference call }
            || !TypeArgumentsOf(call).Any(IsString)
            || !call.DeclaringType.FullName.StartsWith("System.", StringComparison.Ordinal)
            || call.Resolve() is not { } method
        )
        {
            return null;
        }
        var overload = method.DeclaringType.Methods.FirstOrDefault(other =>
            other.Name == method.Name
            && other.GenericParameters.Count == method.GenericParameters.Count
            && other is { IsPublic: true, Parameters: [.., var last] }
            && IsComparer(last)
            && ParametersOf(other).SkipLast(1).SequenceEqual(ParametersOf(method))
            && IsString(TypeArgumentsOf(TypeOf(last.ParameterType, call))[0])
        );
        if (overload is null)
            return null;
        var target = _module.ImportReference(overload);
        target.DeclaringType = call.DeclaringType;
        return [Call("OrdinalComparer"), Create(instruction.OpCode, Instantiate(target, TypeArgumentsOf(call)))];
    }

    /// <summary>Makes a new immutable sorted collection of strings ordinal.</summary>
    private Instruction[]? ChangeComparer(Instruction instruction)
    {
        if (
            instruction.Operand is not MemberReference { Name: "Empty" or "Create" or "CreateRange" } member
            || instruction.OpCode.Code is not (Code.Call or Code.Ldsfld)
            || !member.DeclaringType.FullName.StartsWith(
                "System.Collections.Immutable.ImmutableSorted",
                StringComparison.Ordinal
            )
            || TypeArgumentsOf(member) is not [{ MetadataType: MetadataType.String }, .. var value]
            || (member is MethodReference method && method.Parameters.Any(IsComparer))
        )
        {
            return null;
        }
        return [instruction, Call(value.Length == 0 ? "OrdinalSet" : "OrdinalDictionary", value)];
    }

    private Instruction Call(string name, params TypeReference[] typeArguments) =>
        Create(OpCodes.Call, Instantiate(_module.ImportReference(_byName[name].Single()), typeArguments));
}
