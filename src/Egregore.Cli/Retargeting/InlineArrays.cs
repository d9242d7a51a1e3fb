using Mono.Cecil;

namespace Egregore.Cli.Retargeting;

/// <summary>Gives an inline array a field for each item. The compiler uses them for spans of a few arguments.</summary>
internal static class InlineArrays
{
    /// <summary>The number of items; 0 for any other type.</summary>
    public static int LengthOf(TypeDefinition type) =>
        type.CustomAttributes.FirstOrDefault(one => one.AttributeType.Name == "InlineArrayAttribute") is { } attribute
            ? (int)attribute.ConstructorArguments[0].Value
            : 0;

    public static void Expand(TypeDefinition type)
    {
        if (LengthOf(type) is > 0 and var length)
            AddItems(type, type.Fields.Single(field => !field.IsStatic).FieldType, length - 1);
    }

    public static void AddItems(TypeDefinition type, TypeReference item, int count)
    {
        type.IsSequentialLayout = true;
        for (var i = 0; i < count; i++)
            type.Fields.Add(new($"<Item>{i}", FieldAttributes.Private, item));
    }
}
