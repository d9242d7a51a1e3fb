using System.Runtime.CompilerServices;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Egregore.Cli.Retargeting;

/// <summary>
/// Writes the bodies of methods with <see cref="UnsafeAccessorAttribute"/>, which .NET supplies at run time and Mono
/// does not. The JSON generator declares one for each <c>init</c> property.
/// </summary>
internal static class UnsafeAccessors
{
    /// <summary>An accessor of anything but a public method becomes a gap.</summary>
    public static void Implement(TypeDefinition type, ICollection<Gap> gaps)
    {
        foreach (var accessor in type.Methods)
        {
            if (accessor.CustomAttributes.FirstOrDefault(IsAccessorAttribute) is not { } attribute)
                continue;
            if (FindTarget(accessor, attribute) is { } target)
                Forward(accessor, target);
            else
                gaps.Add(new(type.Module.Assembly.Name.Name, Gap.UserOf(accessor), attribute.AttributeType.FullName));
        }
    }

    private static bool IsAccessorAttribute(CustomAttribute attribute) =>
        attribute.AttributeType.Name == nameof(UnsafeAccessorAttribute);

    private static MethodDefinition? FindTarget(MethodDefinition accessor, CustomAttribute attribute)
    {
        var (kind, name) = Read(attribute);
        if (kind != UnsafeAccessorKind.Method || accessor.ContainsGenericParameter)
            return null;
        var owner = accessor.Parameters[0].ParameterType;
        if ((owner is ByReferenceType pointer ? pointer.ElementType : owner).IsGenericInstance)
            return null;
        var parameters = accessor.Parameters.Skip(1).Select(one => one.ParameterType.FullName);
        return owner
            .Resolve()
            ?.Methods.FirstOrDefault(method =>
                method is { IsPublic: true, IsStatic: false }
                && method.Name == (name ?? accessor.Name)
                && method.Parameters.Select(one => one.ParameterType.FullName).SequenceEqual(parameters)
            );
    }

    /// <summary>Cecil cannot decode it, since .NET Standard lacks the enum. See ECMA-335, II.23.3.</summary>
    private static (UnsafeAccessorKind Kind, string? Name) Read(CustomAttribute attribute)
    {
        const int PrologBytes = 2;
        const int BytesBeforeName = 7;
        using var reader = new BinaryReader(new MemoryStream(attribute.GetBlob()[PrologBytes..]));
        var kind = (UnsafeAccessorKind)reader.ReadInt32();
        if (reader.ReadUInt16() == 0)
            return (kind, null);
        reader.ReadBytes(BytesBeforeName);
        return (kind, reader.ReadString());
    }

    private static void Forward(MethodDefinition accessor, MethodDefinition target)
    {
        accessor.Body = new MethodBody(accessor);
        var code = accessor.Body.GetILProcessor();
        foreach (var parameter in accessor.Parameters)
            code.Emit(OpCodes.Ldarg, parameter);
        var call = target.DeclaringType.IsValueType ? OpCodes.Call : OpCodes.Callvirt;
        code.Emit(call, accessor.Module.ImportReference(target));
        code.Emit(OpCodes.Ret);
    }
}
