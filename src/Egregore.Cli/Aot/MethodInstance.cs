using Mono.Cecil;

namespace Egregore.Cli.Aot;

/// <summary>A method with all of its type arguments, and those of its type.</summary>
/// <param name="Definition">The method.</param>
/// <param name="Owner">Its type, closed.</param>
/// <param name="Arguments">The method's own type arguments, closed.</param>
internal sealed record MethodInstance(MethodDefinition Definition, TypeReference Owner, TypeReference[] Arguments)
{
    /// <summary>The same text for the same instance, and for no other.</summary>
    public string Key { get; } =
        string.Join(' ', [Definition.MetadataToken.RID, .. Arguments.Prepend(Owner).Select(ClosedTypes.KeyOf)]);

    public IEnumerable<TypeReference> AllArguments => ClosedTypes.ArgumentsOf(Owner).Concat(Arguments);

    /// <summary>Whether Mono compiles it once for many instances, without knowing their type arguments.</summary>
    public bool IsShared => AllArguments.Any() && AllArguments.All(ClosedTypes.IsShared);

    /// <summary>A type that this method's code names, with this instance's arguments.</summary>
    public TypeReference Close(TypeReference type) => ClosedTypes.Close(type, Owner, Arguments);

    /// <summary>A method that this method's code names, with this instance's arguments.</summary>
    public MethodInstance Close(MethodReference method, MethodDefinition definition)
    {
        var arguments = method is GenericInstanceMethod generic ? generic.GenericArguments : [];
        return new(definition, Close(method.DeclaringType), [.. arguments.Select(Close)]);
    }
}
