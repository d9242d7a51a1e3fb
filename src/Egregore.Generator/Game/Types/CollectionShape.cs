using Microsoft.CodeAnalysis;

namespace Egregore.Generator.Game;

/// <summary>An immutable list, set or dictionary, or a block of bytes.</summary>
/// <param name="Name">The name of its generic type, such as <c>ImmutableList</c>.</param>
/// <param name="Item">The type of its elements or keys.</param>
/// <param name="Value">The type of a dictionary's values; otherwise null.</param>
internal sealed record CollectionShape(string Name, ITypeSymbol Item, ITypeSymbol? Value)
{
    private const string Immutable = "global::System.Collections.Immutable.";
    private const string Values = "global::Egregore.World.FlatValues.";

    /// <summary>Whether it is a set or a dictionary, which is written in the order of its keys.</summary>
    public bool HasKeys => Value is not null || Name.EndsWith("Set", StringComparison.Ordinal);

    public bool IsBytes => !HasKeys && Item.SpecialType == SpecialType.System_Byte;

    /// <summary>The type that it enumerates, as code.</summary>
    public string Element =>
        Value is null
            ? TypeNames.CSharp(Item)
            : $"global::System.Collections.Generic.KeyValuePair<{TypeNames.CSharp(Item)}, {TypeNames.CSharp(Value)}>";

    /// <summary>Null for any other type.</summary>
    public static CollectionShape? Of(ITypeSymbol type)
    {
        if (type is not INamedTypeSymbol { Arity: > 0, TypeArguments: var arguments })
        {
            return null;
        }
        var isKnown = type.Name switch
        {
            "ReadOnlyMemory" => arguments[0].SpecialType == SpecialType.System_Byte,
            "ImmutableArray" or "ImmutableList" or "ImmutableHashSet" or "ImmutableSortedSet" => true,
            "ImmutableDictionary" or "ImmutableSortedDictionary" => true,
            _ => false,
        };
        return isKnown ? new(type.Name, arguments[0], arguments.ElementAtOrDefault(1)) : null;
    }

    /// <summary>Code that converts it to what the writer takes: an immutable array, or memory for bytes.</summary>
    /// <param name="collection">Code for the collection.</param>
    /// <param name="keys">Code for the <c>KeyCodec</c> of its keys, if it has any.</param>
    public string ToVector(string collection, string keys)
    {
        var array =
            HasKeys ? $"{Values}InOrder({collection}, {collection}.KeyComparer, {keys})"
            : Name == "ImmutableList" ? $"{Immutable}ImmutableArray.CreateRange({collection})"
            : collection;
        return IsBytes && Name != "ReadOnlyMemory" ? array + ".AsMemory()" : array;
    }

    /// <summary>Code that creates it from an immutable array, or for bytes from a plain one.</summary>
    public string FromVector(string array) =>
        HasKeys ? $"{Values}To{Name}({array})"
        : Name == "ImmutableList" || (IsBytes && Name == "ImmutableArray") ? $"{Immutable}{Name}.CreateRange({array})"
        : array;

    /// <summary>Code that creates it from its elements.</summary>
    public string Create(IEnumerable<string> elements)
    {
        var array = $"new {Element}[] {{ {string.Join(", ", elements)} }}";
        return FromVector(IsBytes ? array : $"{Immutable}ImmutableArray.Create<{Element}>({array})");
    }
}
