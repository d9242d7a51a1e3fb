using Mono.Cecil;

namespace Egregore.Cli.Retargeting;

/// <summary>The attributes of a module. Most of those that .NET Standard lacks are only for compilers.</summary>
internal static class CustomAttributes
{
    private const string TargetFramework = ".NETStandard,Version=v2.1";

    /// <summary>Removes those of other types, and what keeps C# 9 from using a type with required members.</summary>
    public static void Filter(ModuleDefinition module, Func<TypeReference, bool> isKept)
    {
        foreach (var attributes in OwnersIn(module).Select(owner => owner.CustomAttributes))
        {
            foreach (var attribute in attributes.ToArray())
            {
                if (!isKept(attribute.AttributeType) || RefusesOldCompilers(attribute))
                    attributes.Remove(attribute);
                else if (attribute.AttributeType.Name == "TargetFrameworkAttribute")
                    SetFramework(attribute);
                // Cecil writes the types in an attribute anew only if they have been read.
                else
                    _ = attribute.HasConstructorArguments;
            }
        }
    }

    /// <summary>The types that the arguments of attributes name.</summary>
    public static IEnumerable<TypeReference> TypesIn(ModuleDefinition module) =>
        from owner in OwnersIn(module)
        from attribute in owner.CustomAttributes
        let named = attribute.Fields.Concat(attribute.Properties).Select(one => one.Argument)
        from argument in attribute.ConstructorArguments.Concat(named)
        from type in TypesIn(argument)
        select type;

    private static IEnumerable<TypeReference> TypesIn(CustomAttributeArgument argument) =>
        argument.Value switch
        {
            TypeReference type => PartsOf(type),
            CustomAttributeArgument boxed => TypesIn(boxed),
            CustomAttributeArgument[] items => items.SelectMany(TypesIn),
            _ => PartsOf(argument.Type),
        };

    private static IEnumerable<TypeReference> PartsOf(TypeReference type) =>
        type switch
        {
            GenericInstanceType generic => generic.GenericArguments.SelectMany(PartsOf).Append(generic.ElementType),
            TypeSpecification other => PartsOf(other.ElementType),
            _ => [type],
        };

    private static bool RefusesOldCompilers(CustomAttribute attribute) =>
        attribute
            is { AttributeType.Name: nameof(ObsoleteAttribute), ConstructorArguments: [{ Value: string text }, ..] }
        && text.StartsWith("Constructors of types with required members", StringComparison.Ordinal);

    private static void SetFramework(CustomAttribute attribute)
    {
        attribute.ConstructorArguments[0] = new(attribute.ConstructorArguments[0].Type, TargetFramework);
        attribute.Properties.Clear();
    }

    private static IEnumerable<ICustomAttributeProvider> OwnersIn(ModuleDefinition module) =>
        module
            .GetTypes()
            .SelectMany(type =>
                (ICustomAttributeProvider[])
                    [
                        type,
                        .. type.Interfaces,
                        .. type.Fields,
                        .. type.Properties,
                        .. type.Events,
                        .. OwnersIn(type.GenericParameters),
                        .. type.Methods.SelectMany(OwnersIn),
                    ]
            )
            .Concat([module, module.Assembly])
            .Where(owner => owner.HasCustomAttributes);

    private static IEnumerable<ICustomAttributeProvider> OwnersIn(MethodDefinition method) =>
        [method, method.MethodReturnType, .. method.Parameters, .. OwnersIn(method.GenericParameters)];

    private static IEnumerable<ICustomAttributeProvider> OwnersIn(IEnumerable<GenericParameter> parameters) =>
        parameters.SelectMany(parameter => parameter.Constraints.Prepend<ICustomAttributeProvider>(parameter));
}
