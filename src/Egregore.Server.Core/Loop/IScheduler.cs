namespace Egregore.Server.Core.Loop;

/// <summary>Runs loops one iteration at a time: a thread in a server, the virtual clock in a test.</summary>
internal interface IScheduler
{
    /// <summary>Creates a loop, which runs after <see cref="IScheduledLoop.Join"/>.</summary>
    /// <param name="iteration">One iteration. It must not throw or block.</param>
    /// <param name="waitMs">Milliseconds until the next iteration is due; 0: now, -1: only when woken.</param>
    IScheduledLoop Add(Action iteration, Func<int> waitMs);
}

/// <summary>One loop of an <see cref="IScheduler"/>.</summary>
internal interface IScheduledLoop
{
    /// <summary>How many times its work counts when loops compete; at first 1. Not thread-safe.</summary>
    int Price { get; set; }

    /// <summary>How long garbage collections have stopped its thread so far.</summary>
    TimeSpan Paused { get; }

    /// <summary>Starts the loop. The first iteration follows soon.</summary>
    void Join();

    /// <summary>Asks for an iteration. Any thread; ignored after <see cref="Leave"/>.</summary>
    void Wake();

    /// <summary>Ends the loop: no iteration begins afterwards. Any thread, also within an iteration.</summary>
    void Leave();

    /// <summary>Returns when the loop has left, or at once if it is called from the scheduler's own thread.</summary>
    void WaitUntilLeft();

    /// <summary>The loop's load since the last call, 0 to 100 percent. Call it within an iteration.</summary>
    int TakeLoadPercent();
}

/// <summary>The two schedulers of a world, which it may share with other worlds.</summary>
/// <param name="World">Runs reducers and ticks.</param>
/// <param name="Journal">Runs the blocking journal writes.</param>
/// <param name="Owned">Disposed of with the world; null if the schedulers are shared.</param>
internal sealed record Schedulers(IScheduler World, IScheduler Journal, IDisposable? Owned = null);
