using System.ComponentModel;

namespace Egregore.World;

/// <summary>
/// The places at which a browser may abandon the world with which it warms .NET up; see docs/internals/browser.md.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Checkpoint
{
    /// <summary>It throws to abandon the work. Null whenever a real world runs, and on all other hosts.</summary>
    public static Action? Reached { get; set; }
}
