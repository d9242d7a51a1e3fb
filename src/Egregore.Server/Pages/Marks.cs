using Mono.Cecil;

namespace Egregore.Server.Pages;

/// <summary>Reads what a game's attributes and its generated code say about a compiled member.</summary>
internal static class Marks
{
    /// <summary>Whether it has <c>[Reducer]</c>, with <paramref name="flag"/> set if one is given.</summary>
    public static bool IsReducer(MethodDefinition method, string? flag = null) =>
        method.CustomAttributes.Any(attribute =>
            attribute.AttributeType.FullName == typeof(ReducerAttribute).FullName
            && (flag is null || IsSet(attribute, flag))
        );

    public static bool IsRegistration(MethodDefinition method) =>
        method.Name.StartsWith("<Register>", StringComparison.Ordinal) || method.Name == "Register";

    public static bool IsSet(CustomAttribute attribute, string flag) =>
        attribute.Properties.Any(one => one.Name == flag && one.Argument.Value is true);

    public static bool Has<TAttribute>(ICustomAttributeProvider owner) =>
        owner.CustomAttributes.Any(attribute => attribute.AttributeType.FullName == typeof(TAttribute).FullName);
}
