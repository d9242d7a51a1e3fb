using System.ComponentModel;

namespace Egregore.World;

/// <summary>The bounds of every world. A call that exceeds one is refused with a reason.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class WorldLimits
{
    /// <summary>The largest <c>BytesMax</c> of a reducer or a table.</summary>
    public const int ValueBytesMax = 1 << 20;

    /// <summary>The default bound of a call's encoded arguments, and of its return value, in bytes.</summary>
    public const int ArgumentBytesMax = 4_096;

    /// <summary>The maximum number of row changes in one transaction.</summary>
    public const int RowChangesMax = 65_536;

    /// <summary>The default bound of a row, in bytes, counted as its <c>SizeMax</c>.</summary>
    public const int RowBytesMax = 16 * 1_024;

    /// <summary>
    /// The maximum number of players whose motion state one transaction may read: more than a world can hold.
    /// </summary>
    public const int PlayersReadMax = 32_000;

    /// <summary>The maximum number of pending scheduled calls in a world.</summary>
    public const int ScheduledMax = 100_000;

    /// <summary>
    /// The number of answers that the server remembers for each session, so that a repeated call does not run again.
    /// </summary>
    public const int AnswersMax = 64;

    /// <summary>The largest range of a table with cells, in units.</summary>
    public const int RangeMax = 256;

    /// <summary>The range of a table with cells that names none, in units.</summary>
    public const int RangeDefault = 96;

    /// <summary>The end of an error about a value's size, which names the attribute that would allow it.</summary>
    internal static string Excess(long bytes, int bytesMax, string attribute) =>
        $"{bytes} bytes; the limit is {bytesMax}. "
        + (
            bytes > ValueBytesMax
                ? $"BytesMax can be at most {ValueBytesMax}, so split the value."
                : $"Allow it with [{attribute}(BytesMax = {bytes})] or more."
        );

    internal static int CheckBytesMax(int bytes, string name) =>
        bytes is >= 1 and <= ValueBytesMax
            ? bytes
            : throw new ArgumentException($"BytesMax of {name} is {bytes}; it must be 1 to {ValueBytesMax}.");
}
