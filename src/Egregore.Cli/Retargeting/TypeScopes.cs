using Mono.Cecil;

namespace Egregore.Cli.Retargeting;

/// <summary>Points each reference to a type of .NET 11 at .NET Standard, at a library, or at the polyfills.</summary>
/// <remarks>A missing type gets an empty placeholder, so that compilers and linkers find all that is named.</remarks>
internal sealed class TypeScopes(TargetApi target, Polyfills polyfills, IMetadataResolver originals, List<Gap> gaps)
{
    private readonly HashSet<TypeDefinition> _placeholders = [];

    public ModuleDefinition Rewrite(ModuleDefinition module)
    {
        var assembly = module.Assembly.Name.Name;
        var changes = module
            .GetTypeReferences()
            .Concat(CustomAttributes.TypesIn(module))
            .Where(target.IsExternal)
            .Distinct()
            .Select(type => (Type: type, Name: type.FullName, To: target.FindType(type) ?? AddPlaceholder(type)))
            .ToArray();
        foreach (var (type, name, to) in changes)
        {
            if (_placeholders.Contains(to))
                gaps.Add(new(assembly, User: "", name));
            var imported = module.ImportReference(to);
            (type.Namespace, type.Name, type.DeclaringType) = (
                imported.Namespace,
                imported.Name,
                imported.DeclaringType
            );
            type.Scope = imported.Scope;
        }

        foreach (var field in module.GetTypes().SelectMany(type => type.Fields).Where(IsReference))
            gaps.Add(new(assembly, $"{field.DeclaringType.Name}.{field.Name}", "a ref field"));
        var used = module
            .GetTypeReferences()
            .Concat(changes.Select(one => one.Type))
            .Select(type => type.Scope)
            .ToArray();
        foreach (var unused in module.AssemblyReferences.Where(one => !used.Contains(one)).ToArray())
            module.AssemblyReferences.Remove(unused);
        return module;

        static bool IsReference(FieldDefinition field) => field.FieldType.IsByReference;
    }

    private TypeDefinition AddPlaceholder(TypeReference missing)
    {
        var original = OriginalOf(missing);
        var name = missing.FullName.Replace('/', '_');
        var dot = name.LastIndexOf('.');
        var type = new TypeDefinition(name[..Math.Max(dot, 0)], name[(dot + 1)..], TypeAttributes.Public);
        foreach (var parameter in original.GenericParameters)
            type.GenericParameters.Add(new(parameter.Name, type));
        if (original.IsInterface)
            type.Attributes |= TypeAttributes.Interface | TypeAttributes.Abstract;
        else
            type.BaseType = polyfills.Module.ImportReference(BaseOf(original));
        type.IsSealed = original.IsValueType;
        if (original.IsEnum)
        {
            var value = original.Fields.Single(field => !field.IsStatic);
            var number = polyfills.Module.ImportReference(target.FindType(value.FieldType));
            type.Fields.Add(new(value.Name, value.Attributes, number));
        }

        // These are complete, since they have no members.
        if (InlineArrays.LengthOf(original) is > 0 and var length)
            InlineArrays.AddItems(type, type.GenericParameters[0], length);
        else
            _placeholders.Add(type);
        polyfills.AddPlaceholder(missing.FullName, type);
        return type;
    }

    /// <summary>Cecil would look for the class around a nested type among the libraries.</summary>
    private TypeDefinition OriginalOf(TypeReference type) =>
        type.DeclaringType is { } outer
            ? OriginalOf(outer).NestedTypes.Single(nested => nested.Name == type.Name)
            : originals.Resolve(type);

    /// <summary>The nearest base class that the target has. A delegate's placeholder is an ordinary class.</summary>
    private TypeDefinition BaseOf(TypeDefinition type) =>
        type.BaseType is { IsGenericInstance: false, Name: not (nameof(MulticastDelegate) or nameof(Delegate)) } parent
        && target.FindType(parent) is { } found
            ? found
            : BaseOf(type.BaseType.Resolve());
}
