using System.ComponentModel;

namespace Egregore.World;

/// <summary>How a client draws the change of a row. <c>web/src/client/timing.ts</c> has the same numbers.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ChangeKind : byte
{
    /// <summary>
    /// It shows at once, and its smoothed fields jump: a predicted call, or a connection's first rows.
    /// </summary>
    Immediate,

    /// <summary>It shows when the drawn time reaches it.</summary>
    Delayed,

    /// <summary>The same, and its smoothed fields jump then.</summary>
    Teleported,

    /// <summary>
    /// It shows at once, but its smoothed fields are interpolated: a predicted step, or the player's own call.
    /// </summary>
    Early,

    /// <summary>It replaces a wrong prediction at once, and its smoothed fields glide to the right values.</summary>
    Corrected,

    /// <summary>
    /// The first prediction after a page's thin client. It shows at once, and its smoothed fields catch up slowly.
    /// </summary>
    CatchingUp,
}

/// <summary>When a client draws the change of a row. The default value stands for "at once".</summary>
/// <param name="Kind">How it is drawn.</param>
/// <param name="AtMs">When its smoothed fields have their new values, on the clock by which they are drawn.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ChangeTiming(ChangeKind Kind, long AtMs)
{
    /// <summary>Whether the change waits for the drawn time.</summary>
    public bool Waits => Kind is ChangeKind.Delayed or ChangeKind.Teleported;
}
