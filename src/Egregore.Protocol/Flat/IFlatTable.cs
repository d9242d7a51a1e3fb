using System.Collections.Immutable;
using System.ComponentModel;

namespace Egregore.Protocol;

/// <summary>The object form of a generated table, for rows, arguments, and messages outside of hot paths.</summary>
/// <typeparam name="TSelf">The record itself.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IFlatTable<TSelf>
    where TSelf : class, IFlatTable<TSelf>
{
    /// <summary>The table's schema.</summary>
    static abstract TableSchema Schema { get; }

    /// <summary>An upper bound, in bytes, on the space that <see cref="Write"/> needs.</summary>
    int SizeMax { get; }

    /// <summary>
    /// Verifies a buffer within <see cref="VerifyLimits.Default"/> and copies it; <paramref name="value"/> is null
    /// exactly when there is an error.
    /// </summary>
    static abstract VerifyError TryRead(ReadOnlySpan<byte> buffer, out TSelf? value);

    /// <summary>Verifies a buffer within <paramref name="limits"/> and copies it.</summary>
    static abstract VerifyError TryRead(ReadOnlySpan<byte> buffer, VerifyLimits limits, out TSelf? value);

    /// <summary>
    /// Writes the FlatBuffer from <c>destination[0]</c> on; the same values always give the same bytes.
    /// </summary>
    /// <returns>Bytes written.</returns>
    /// <exception cref="ArgumentException">The destination is too small.</exception>
    int Write(Span<byte> destination);

    /// <summary>True only if both write the same bytes. False also if that is not known without writing them.</summary>
    bool IsCopyOf(TSelf other) => false;
}

/// <summary>The schema of a table, which is compared between versions of a game.</summary>
/// <param name="Name">With its namespace, as in the schema.</param>
/// <param name="Fields">By id.</param>
/// <param name="Hash">64-bit FNV-1a over the table's fields and everything they refer to; the same on every machine and
/// build.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TableSchema(string Name, ImmutableArray<FieldSchema> Fields, ulong Hash)
{
    /// <summary>
    /// The key, declared renames, and the members of all enums, structs and tables that the fields use, as text
    /// (docs/reference/journal.md). Empty if the table has none of these.
    /// </summary>
    public string Layout { get; init; } = "";

    /// <summary>
    /// The members of nested types that are not zero or empty in a new value, each as <c>type|member|value;</c>. The
    /// value is <c>?</c> if it is no constant. Only a migration to this version needs them, so they are not stored.
    /// </summary>
    public string Initials { get; init; } = "";

    /// <summary>
    /// Only the type's name, since the generated method would add unused code to every page's download.
    /// </summary>
    public override string ToString() => nameof(TableSchema);
}

/// <summary>The schema of a field.</summary>
/// <param name="Id">Its slot in the vtable; never reused.</param>
/// <param name="Name">As in the schema.</param>
/// <param name="Type">As in the schema with full names: <c>ulong</c>, <c>[ubyte]</c>,
/// <c>Egregore.Protocol.PeerId</c>.</param>
/// <param name="Default">As in the schema; empty when it names none, <c>null</c> for an optional scalar.</param>
/// <param name="Required">Whether a buffer without it is refused.</param>
/// <param name="Deprecated">Whether it keeps its slot but is neither read nor written.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct FieldSchema(
    int Id,
    string Name,
    string Type,
    string Default,
    bool Required,
    bool Deprecated
)
{
    /// <summary>
    /// Only the type's name, since the generated method would add unused code to every page's download.
    /// </summary>
    public override string ToString() => nameof(FieldSchema);
}

/// <summary>Helpers over <see cref="IFlatTable{TSelf}"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FlatTable
{
    /// <summary>The value's FlatBuffer in a new array.</summary>
    public static byte[] ToArray<T>(this T value)
        where T : class, IFlatTable<T>
    {
        var buffer = new byte[value.SizeMax];
        var length = value.Write(buffer);
        return length == buffer.Length ? buffer : buffer[..length];
    }
}
