using Mono.Cecil;

namespace Egregore.Cli.Aot;

/// <summary>Types in which every type parameter has been replaced by its argument.</summary>
internal static class ClosedTypes
{
    /// <summary>Replaces the type parameters of <paramref name="owner"/> and of a method.</summary>
    public static TypeReference Close(TypeReference type, TypeReference owner, TypeReference[] ofMethod) =>
        type switch
        {
            GenericParameter { Type: GenericParameterType.Method } parameter => ofMethod[parameter.Position],
            GenericParameter parameter => ArgumentsOf(owner)[parameter.Position],
            ArrayType array => new ArrayType(Close(array.ElementType, owner, ofMethod), array.Rank),
            GenericInstanceType generic => Instantiate(
                generic.Resolve(),
                generic.GenericArguments.Select(argument => Close(argument, owner, ofMethod))
            ),
            TypeSpecification => type,
            _ => type.Resolve(),
        };

    public static GenericInstanceType Instantiate(TypeDefinition definition, IEnumerable<TypeReference> arguments)
    {
        var instance = new GenericInstanceType(definition);
        foreach (var argument in arguments)
            instance.GenericArguments.Add(argument);
        return instance;
    }

    public static IList<TypeReference> ArgumentsOf(TypeReference type) =>
        type is GenericInstanceType generic ? generic.GenericArguments : [];

    /// <summary>The type itself, and then its base classes.</summary>
    public static IEnumerable<TypeReference> ClassesOf(TypeReference type)
    {
        yield return type;
        while (type.Resolve().BaseType is { } parent)
            yield return type = Close(parent, type, []);
    }

    /// <summary>C# lists the inherited interfaces of an interface on each class that implements it.</summary>
    public static IEnumerable<TypeReference> InterfacesOf(TypeReference type) =>
        ClassesOf(type).SelectMany(one => one.Resolve().Interfaces.Select(face => Close(face.InterfaceType, one, [])));

    /// <summary>Whether Mono shares generic code among this type argument and others.</summary>
    public static bool IsShared(TypeReference argument) =>
        argument switch
        {
            { IsValueType: false } or TypeDefinition { IsPrimitive: true } or TypeDefinition { IsEnum: true } => true,
            GenericInstanceType generic => generic.GenericArguments.All(IsShared),
            _ => false,
        };

    public static int DepthOf(TypeReference type) =>
        type switch
        {
            GenericInstanceType generic => 1 + generic.GenericArguments.Max(DepthOf),
            ArrayType array => 1 + DepthOf(array.ElementType),
            _ => 0,
        };

    public static string KeyOf(TypeReference type) =>
        type switch
        {
            GenericInstanceType generic =>
                $"{KeyOf(generic.ElementType)}<{string.Join(',', generic.GenericArguments.Select(KeyOf))}>",
            ArrayType array => $"{KeyOf(array.ElementType)}[{array.Rank}]",
            _ => $"[{type.Scope.Name}]{type.FullName}",
        };

    /// <summary>Leaves out the arguments that variance lets differ between a call and its receiver.</summary>
    public static string VariantKeyOf(TypeReference type)
    {
        var arguments = ArgumentsOf(type)
            .Zip(type.Resolve().GenericParameters, (argument, parameter) =>
                argument.IsValueType || parameter.IsNonVariant ? KeyOf(argument) : ""
            );
        return $"{KeyOf(type.GetElementType())}<{string.Join(',', arguments)}>";
    }
}
