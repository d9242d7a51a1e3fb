using Egregore.World.Journal;

namespace Egregore.Server.Core.Loop;

/// <summary>What a <see cref="WorldLoop"/> runs on the world's thread: a server, a benchmark or a test.</summary>
internal interface ILoopWork
{
    /// <summary>Runs the pending work. Called after <see cref="WorldLoop.Wake"/>, and before each tick.</summary>
    /// <param name="nowMs">Milliseconds since the Unix epoch.</param>
    void Take(long nowMs);

    /// <summary>Runs one tick, and sends its changes.</summary>
    /// <param name="tick">Rises by one for each tick, and by more if ticks were skipped.</param>
    /// <param name="nowMs">Milliseconds since the Unix epoch.</param>
    void Tick(long tick, long nowMs);

    /// <summary>Read after each tick: how many of the next ones may be left out, unless the loop is woken.</summary>
    int RestTicks => 0;

    /// <summary>
    /// Called at the end of an iteration, before the thread waits, so that queued responses can be sent.
    /// </summary>
    void EndTurn();

    /// <summary>Called when a group was stored, or has failed and was undone.</summary>
    void Committed(GroupCommit commit);

    /// <summary>The last call after a stop. All work is durable or refused.</summary>
    void Stopped();

    /// <summary>
    /// The last call after an exception: a bug, or another host has taken the world over
    /// (<see cref="JournalStoreException.IsTaken"/>). No group is being written any more. It must not throw.
    /// </summary>
    void Faulted(Exception exception);
}
