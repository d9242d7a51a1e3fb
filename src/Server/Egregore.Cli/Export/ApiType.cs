namespace Egregore.Cli.Export;

/// <summary>The type of a value that crosses the C boundary.</summary>
/// <param name="Clr">Its type in the game.</param>
internal abstract record ApiType(Type Clr);

/// <summary>A number or a bool, with its names in C and in C#.</summary>
internal sealed record ScalarType(Type Clr, string C, string CSharp) : ApiType(Clr);

internal sealed record StringType() : ApiType(typeof(string));

/// <summary>A <see cref="PeerId"/>, or a game's struct with the same bytes.</summary>
internal sealed record PeerType(Type Clr) : ApiType(Clr);

internal sealed record PositionType() : ApiType(typeof(Position));

internal sealed record ListType(Type Clr, ApiType Item) : ApiType(Clr)
{
    public bool IsBytes => Clr == typeof(ReadOnlyMemory<byte>);
}

internal sealed record OptionalType(Type Clr, ApiType Value) : ApiType(Clr);

/// <summary>A type that the bindings declare, under a name that is unique in the game.</summary>
internal abstract record NamedType(Type Clr, string Name) : ApiType(Clr);

internal sealed record EnumType(Type Clr, string Name, ScalarType Base, (string Name, decimal Value)[] Members)
    : NamedType(Clr, Name);

/// <summary>A row, an event, a struct, or the arguments or result of a method.</summary>
internal sealed record StructType(Type Clr, string Name, ApiField[] Fields) : NamedType(Clr, Name);

/// <param name="Name">As in C#.</param>
/// <param name="Type">Its type.</param>
/// <param name="Offset">For a motion's state or input: the offset in its bytes.</param>
internal sealed record ApiField(string Name, ApiType Type, int Offset = 0);

/// <summary>A table that players see. A struct key is stored as the <c>StoredKey</c> that it converts to.</summary>
internal sealed record ApiTable(int Index, string Name, StructType Row, ApiField Key, Type StoredKey, bool IsSmooth);

/// <summary>A reducer or a query. A result has one field, and is null for a void reducer.</summary>
internal sealed record ApiMethod(int Index, string Name, StructType Arguments, StructType? Result);

internal sealed record ApiEvent(int Index, string Name, StructType Record);
