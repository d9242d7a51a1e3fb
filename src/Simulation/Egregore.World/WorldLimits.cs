using System.ComponentModel;

namespace Egregore.World;

/// <summary>The bounds of every world. A call that exceeds one is refused with a reason.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class WorldLimits
{
    /// <summary>The maximum size of the encoded arguments of a player's reducer call, in bytes.</summary>
    public const int ArgumentBytesMax = 4_096;

    /// <summary>The maximum number of row changes in one transaction.</summary>
    public const int RowChangesMax = 65_536;

    /// <summary>The maximum size of a row, in bytes, counted as its <c>SizeMax</c>.</summary>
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
}
