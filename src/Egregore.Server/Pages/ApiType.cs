using System.Reflection;

namespace Egregore.Server.Pages;

/// <summary>The type of a value as pages, the HTTP API and the exports see it.</summary>
/// <param name="Clr">Its type in the game.</param>
internal abstract record ApiType(Type Clr);

/// <summary>A number or a bool, with its names in C and in C#.</summary>
internal sealed record ScalarType(Type Clr, string C, string CSharp) : ApiType(Clr);

internal sealed record StringType() : ApiType(typeof(string));

/// <summary>A <see cref="PeerId"/>, or a game's struct with the same bytes.</summary>
internal sealed record PeerType(Type Clr) : ApiType(Clr);

internal sealed record PositionType() : ApiType(typeof(Position));

/// <summary>A list, a set or a dictionary.</summary>
/// <param name="Clr">Its type in the game.</param>
/// <param name="Item">For a dictionary, a record of a key and a value.</param>
/// <param name="Form">The note of its items' table: <c>entry</c>, <c>item</c> for a set, <c>box</c>, or empty.</param>
internal sealed record ListType(Type Clr, ApiType Item, string Form) : ApiType(Clr)
{
    /// <summary>What a wrapped item is when its table lacks it, as the schema writes that.</summary>
    public string? ItemDefault { get; init; }

    public bool IsBytes => Form == "" && Item.Clr == typeof(byte);

    public bool IsSet => Form == "item";

    public bool IsDictionary => Form == "entry";

    /// <summary>The static class whose <c>CreateRange</c> makes it; null for a block of memory.</summary>
    public Type? Factory => Clr.Assembly.GetType($"{Clr.Namespace}.{Clr.Name.Split('`')[0]}");
}

internal sealed record OptionalType(Type Clr, ApiType Value) : ApiType(Clr);

/// <summary>A type that the bindings declare, under a name that is unique in the game.</summary>
internal abstract record NamedType(Type Clr, string Name) : ApiType(Clr);

internal sealed record EnumType(Type Clr, string Name, ScalarType Base, (string Name, decimal Value)[] Members)
    : NamedType(Clr, Name)
{
    /// <summary>A combination of flags has no name, so pages have all its values as numbers.</summary>
    public bool IsFlags => Clr.IsDefined(typeof(FlagsAttribute), inherit: false);
}

/// <summary>A record, a struct, a tuple, a union, or the arguments or result of a method.</summary>
internal sealed record StructType(Type Clr, string Name) : NamedType(Clr, Name)
{
    /// <summary>They are set last, since a type may hold itself. A union has an optional field for each case.</summary>
    public ApiField[] Fields { get; set; } = [];

    /// <summary>Its size in bytes if that is fixed; otherwise 0.</summary>
    public int Size { get; init; }

    public bool IsUnion => Clr.IsAbstract;

    public bool IsOfMethod => Clr.DeclaringType?.Name == "Calls";

    public bool IsTuple => Clr.Name.StartsWith(nameof(ValueTuple), StringComparison.Ordinal);

    public IEnumerable<StructType> Cases =>
        IsUnion ? Fields.Select(one => (StructType)((OptionalType)one.Type).Value) : [];

    /// <summary>A row's key. In the engine's own tables, that is the first field.</summary>
    public ApiField[] Key => Array.FindAll(Fields, one => one.IsKey) is { Length: > 0 } marked ? marked : Fields[..1];

    /// <summary>The constructor that takes its first fields; the others are set. Null if a struct has none.</summary>
    public ConstructorInfo? Constructor =>
        Clr.GetConstructors(ApiTypes.Instance)
            .Where(one => (one.IsPublic || one.IsAssembly) && one.GetParameters().All(IsField))
            .MaxBy(one => one.GetParameters().Length);

    private bool IsField(ParameterInfo parameter) =>
        Fields.ElementAtOrDefault(parameter.Position) is { } own
        && own.Type.Clr == parameter.ParameterType
        && (parameter.Name == $"arg{parameter.Position}" || ApiTypes.IsSameName(parameter.Name!, own.Member!.Name));
}

/// <param name="Name">As in C#.</param>
/// <param name="Type">Its type.</param>
/// <param name="Offset">In a struct, or a motion's state or input: the offset in its bytes.</param>
internal sealed record ApiField(string Name, ApiType Type, int Offset = 0)
{
    /// <summary>Its name in the schema.</summary>
    public string SchemaName { get; init; } = Name;

    /// <summary>In a table: its FlatBuffers id.</summary>
    public int Id { get; init; }

    /// <summary>Its default as the schema writes it; null if it has none.</summary>
    public string? Default { get; init; }

    public bool IsKey { get; init; }

    /// <summary>The property or field that holds it, or the type of a union's case.</summary>
    public MemberInfo? Member { get; init; }

    public object? ValueIn(object owner) =>
        Member is PropertyInfo property ? property.GetValue(owner) : ((FieldInfo)Member!).GetValue(owner);
}
