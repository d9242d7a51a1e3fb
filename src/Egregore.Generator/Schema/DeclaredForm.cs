namespace Egregore.Generator.Schema;

/// <summary>What generated code needs to know about a type within a row.</summary>
/// <param name="Factory">Code that creates a value from its fields, which are <c>$0</c>, <c>$1</c> and so on.</param>
/// <param name="Note">Empty for a record; otherwise <c>union</c>, <c>entry</c>, <c>item</c> or <c>box</c>.</param>
/// <param name="Guard">The condition under which <c>value</c> can be written; empty if it always can.</param>
/// <param name="Keys">The declaration of the field that orders entries or items; otherwise empty.</param>
internal sealed record DeclaredForm(string Factory, string Note = "", string Guard = "", string Keys = "")
{
    /// <summary>The class within a game that reads and writes its nested types.</summary>
    public const string Codecs = "FlatCodecs";
}

/// <param name="Name">Its name in C#.</param>
/// <param name="IsNullable">Whether it may be null.</param>
internal sealed record MemberModel(string Name, bool IsNullable)
{
    /// <summary>Whether it is its table's key.</summary>
    public bool IsKey { get; init; }

    /// <summary>Its declared earlier names, separated by commas.</summary>
    public string RenamedFrom { get; init; } = "";

    /// <summary>The default of a string; empty if it has none.</summary>
    public string DefaultString { get; init; } = "";

    /// <summary>Its value in a new record or struct, as <c>InitialValue</c> writes it.</summary>
    public string Initial { get; init; } = "";

    /// <summary>Code that gets it from <c>value</c>; null if it is a member of that name.</summary>
    public string? Getter { get; init; }

    /// <summary>Code that converts its value <c>$0</c> to what the writer takes.</summary>
    public string ToFlat { get; init; } = "$0";

    /// <summary>Code that converts <c>$0</c>, which the reader has returned, to its type.</summary>
    public string FromFlat { get; init; } = "$0";

    /// <summary>Code for a null of its type.</summary>
    public string Null { get; init; } = "null";
}
