using System.ComponentModel;

namespace Egregore.World;

/// <summary>The settings of a <see cref="Transactor"/> that differ between worlds.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TransactorOptions
{
    /// <summary>
    /// How late a run of a game loop may be, in milliseconds. Older runs are skipped, except the newest. Default 250.
    /// </summary>
    public int LoopCatchUpMsMax { get; init; } = 250;

    /// <summary>The maximum number of sessions in memory, connected or resumable. Default 10,000.</summary>
    public int SessionsMax { get; init; } = 10_000;

    /// <summary>
    /// How long a session can be resumed after a disconnect or a restart, in milliseconds. Default 120,000.
    /// </summary>
    public long ResumeWithinMs { get; init; } = 120_000;

    /// <summary>
    /// The secret from which session ids and the keys of <see cref="ReducerContext.Random"/> are derived. A host passes
    /// 32 new random bytes at each start, and never stores them. Default empty, which is predictable: for tests only.
    /// </summary>
    public ReadOnlyMemory<byte> RandomSecret { get; init; }
}
