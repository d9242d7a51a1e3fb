using System.ComponentModel;

namespace Egregore.Protocol;

/// <summary>
/// Why a buffer was refused before any of its fields was read. Only <see cref="None"/> means that reading is safe.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum VerifyError : byte
{
    /// <summary>The buffer is valid.</summary>
    None = 0,

    /// <summary>The buffer is too short for its required contents.</summary>
    TooSmall,

    /// <summary>Longer than <see cref="VerifyLimits.SizeBytesMax"/>.</summary>
    TooLarge,

    /// <summary>
    /// A table, vtable, vector or field is not at a multiple of its alignment, counted from the buffer's first
    /// byte.
    /// </summary>
    Misaligned,

    /// <summary>An offset points outside the buffer, or to itself.</summary>
    OffsetOutOfBounds,

    /// <summary>A table's vtable is not entirely inside the buffer.</summary>
    VtableOutOfBounds,

    /// <summary>A vtable's own sizes contradict each other, or a field lies outside its table.</summary>
    VtableInvalid,

    /// <summary>A vector or string is not entirely inside the buffer.</summary>
    VectorOutOfBounds,

    /// <summary>A string lacks its terminating zero byte.</summary>
    StringNotTerminated,

    /// <summary>A string is not UTF-8.</summary>
    StringNotUtf8,

    /// <summary>Tables nest deeper than <see cref="VerifyLimits.DepthMax"/>; a cycle ends here too.</summary>
    DepthExceeded,

    /// <summary>
    /// More tables than <see cref="VerifyLimits.TablesMax"/>, shared ones counted each time they are visited.
    /// </summary>
    TablesExceeded,

    /// <summary>
    /// Offsets share so much that reading would touch more than twice the buffer's length: a small buffer must not cost
    /// as much as a large one.
    /// </summary>
    OverlapExceeded,

    /// <summary>A field that the schema marks <c>required</c> is absent.</summary>
    RequiredMissing,

    /// <summary>A union names a member without a value, or has a value without naming a member.</summary>
    UnionInvalid,

    /// <summary>A union's tag is not one this build knows, so its value cannot be verified.</summary>
    UnknownUnionType,

    /// <summary>The bytes are no value of their type: a key repeats, or a constructor refuses them.</summary>
    ValueInvalid,
}

/// <summary>The limits for a buffer from a peer.</summary>
/// <param name="SizeBytesMax">Longest buffer, in bytes.</param>
/// <param name="DepthMax">Deepest nesting of tables; the root is 1.</param>
/// <param name="TablesMax">The maximum number of tables in one buffer.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct VerifyLimits(int SizeBytesMax, int DepthMax, int TablesMax)
{
    /// <summary>
    /// Limits only the depth. The receiver bounds a buffer's length, and reading takes time and memory in
    /// proportion to that; see <see cref="VerifyError.OverlapExceeded"/>.
    /// </summary>
    public static VerifyLimits Default => OfSize(int.MaxValue);

    /// <summary>
    /// The default limits with a different size. The table limit scales with the size: one table per 16 bytes, and at
    /// least 4096.
    /// </summary>
    public static VerifyLimits OfSize(int sizeBytesMax) => new(sizeBytesMax, 64, Math.Max(4096, sizeBytesMax / 16));
}
