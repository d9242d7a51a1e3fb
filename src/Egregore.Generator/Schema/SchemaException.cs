namespace Egregore.Generator.Schema;

/// <summary>The kinds of schema errors; each value is one diagnostic id (docs/reference/wire.md lists them).</summary>
internal enum SchemaErrorKind
{
    /// <summary>EGFB001: the text is not a FlatBuffers schema.</summary>
    Syntax = 1,

    /// <summary>EGFB002: a feature of FlatBuffers that this generator does not support.</summary>
    Unsupported = 2,

    /// <summary>EGFB003: a name that no declaration in the file has.</summary>
    UnknownType = 3,

    /// <summary>
    /// EGFB004: a declaration that FlatBuffers itself rejects (duplicates, ids with gaps, values out of range).
    /// </summary>
    Invalid = 4,
}

/// <summary>A position in a schema file; both numbers count from 0.</summary>
internal readonly struct SchemaPosition(int line, int column)
{
    public int Line { get; } = line;

    public int Column { get; } = column;

    /// <summary>Returns the later of two positions.</summary>
    public static SchemaPosition Later(SchemaPosition one, SchemaPosition other) =>
        (one.Line, one.Column).CompareTo((other.Line, other.Column)) > 0 ? one : other;
}

/// <summary>Aborts the parsing of one schema file, and becomes one build error at its position.</summary>
internal sealed class SchemaException(SchemaErrorKind kind, SchemaPosition position, string message)
    : Exception(message)
{
    public SchemaErrorKind Kind { get; } = kind;

    public SchemaPosition Position { get; } = position;
}
