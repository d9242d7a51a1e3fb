using Egregore.Server.Core.Shared;
using Egregore.Server.Core.Telemetry;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Core.Loop;

/// <summary>
/// Runs a <see cref="Transactor"/> on two schedulers: one runs the <see cref="ILoopWork"/>, and one stores groups.
/// While a group is being written the next one fills, so all calls that arrive meanwhile share a commit.
/// </summary>
/// <remarks>
/// Each iteration takes work, settles the group that was written, hands over the next, and ticks if that is due. A loop
/// that has fallen behind skips ticks rather than run them in a burst.
/// </remarks>
internal sealed class WorldLoop : IDisposable
{
    /// <summary>The message for players. The failure itself may name files, and is for the log.</summary>
    internal const string CannotStore = "the server cannot store changes at the moment";

    /// <summary>After this much time on a backlog, a loop lets the other worlds on its thread run.</summary>
    internal const double TurnMs = 4;

    private readonly Transactor _transactor;
    private readonly ILoopWork _work;
    private readonly WorldLoopOptions _options;
    private readonly TimeProvider _time;
    private readonly GroupWriter _writer;
    private readonly IDisposable? _ownedScheduler;
    private readonly IScheduledLoop _loop;

    // A group that waits for the commit of its shared rows, and one whose failure waits for that.
    private (JournalGroup Group, SharedCommit? Commit)? _held;
    private GroupWriter.Outcome? _written;
    private Exception? _fault;
    private long _snapshotDueBytes;
    private long _iterationSinceMs;
    private bool _isStarted;
    private bool _isDisposed;
    private volatile bool _stop;

    /// <param name="transactor">Used on the world's scheduler only, from now on.</param>
    /// <param name="store">
    /// Used by this host only, until it is disposed of. The loop does not dispose of the store.
    /// </param>
    /// <param name="work">What runs in the loop.</param>
    /// <param name="options">Settings.</param>
    /// <param name="time">The clock.</param>
    /// <param name="schedulers">Run the loop and the journal writer.</param>
    /// <exception cref="ArgumentOutOfRangeException">The tick rate is out of its bounds.</exception>
    public WorldLoop(
        Transactor transactor,
        IJournalStore store,
        ILoopWork work,
        WorldLoopOptions options,
        TimeProvider time,
        Schedulers schedulers
    )
    {
        _options = options;
        ArgumentOutOfRangeException.ThrowIfLessThan(_options.TickRateHz, 1, nameof(options));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(_options.TickRateHz, 1_000, nameof(options));
        _transactor = transactor;
        _work = work;
        _time = time;
        _snapshotDueBytes = _options.SnapshotEveryBytes;
        Clock = new TickClock(_options.TickRateHz, time, _options.FollowsMotion);
        _ownedScheduler = schedulers.Owned;
        _loop = schedulers.World.Add(Iterate, () =>
            IsFinishing || _fault is not null ? Timeout.Infinite : Clock.WaitMs
        );
        _writer = new GroupWriter(schedulers.Journal, store, _time, Wake);
    }

    /// <summary>The journal's statistics. Any thread.</summary>
    public JournalStatistics Statistics => _writer.Statistics;

    /// <inheritdoc cref="GroupWriter.TakeSnapshotFailure"/>
    public string? TakeSnapshotFailure() => _writer.TakeSnapshotFailure();

    public TickClock Clock { get; }

    /// <summary>The total duration of its iterations. The world's thread only.</summary>
    internal TimeSpan Busy { get; private set; }

    /// <summary>As <see cref="IScheduledLoop.TakeLoadPercent"/>. The world's thread only.</summary>
    internal int TakeLoadPercent() => _loop.TakeLoadPercent();

    /// <inheritdoc cref="IScheduledLoop.Paused"/>
    internal TimeSpan Paused => _loop.Paused;

    /// <summary>Sets <see cref="IScheduledLoop.Price"/>. The world's thread only.</summary>
    internal void SetPrice(int price) => _loop.Price = price;

    /// <summary>
    /// When the current iteration began, milliseconds since the Unix epoch; 0 between iterations. Any thread.
    /// </summary>
    internal long IterationSinceMs => Volatile.Read(ref _iterationSinceMs);

    /// <summary>When the current journal write began; 0 if none is in progress.</summary>
    internal long WritingSinceMs => _writer.WritingSinceMs;

    /// <summary>Whether the loop has begun its last iterations. The world's thread only.</summary>
    internal bool IsFinishing { get; private set; }

    /// <summary>Whether an iteration has thrown. The world's thread only.</summary>
    internal bool HasThrown => _fault is not null;

    public void Start()
    {
        _isStarted = true;
        _loop.Join();
    }

    /// <summary>Asks for an iteration. Any thread; it does nothing once the loop has stopped.</summary>
    public void Wake() => _loop.Wake();

    /// <summary>Asks the loop to run its queued work, store it and end. Does not wait.</summary>
    public void BeginStop()
    {
        _stop = true;
        Wake();
    }

    /// <summary>Ends the loop and waits for it.</summary>
    public void Stop()
    {
        BeginStop();
        if (_isStarted)
            _loop.WaitUntilLeft();
    }

    /// <summary>Stops the loop. All accepted work is then durable or refused.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, true))
            return;
        Stop();
        _writer.Dispose();
        _ownedScheduler?.Dispose();
    }

    private void Iterate()
    {
        if (_fault is null)
            Work();
        // The next instance of the world must read its journal after this one's last write. The writer wakes the loop.
        if (_fault is null || !(_writer.IsIdle || _writer.TryTakeOutcome(out _)))
            return;
        _work.Faulted(_fault);
        _loop.Leave();
    }

    private void Work()
    {
        Volatile.Write(ref _iterationSinceMs, _time.NowMs());
        var started = _time.GetTimestamp();
        try
        {
            using var backstop = _transactor.Db.Meter.BeginBackstop();
            using var phase = _transactor.Profile.Enter(Phases.Messages);
            _fault = TryTurn();
        }
        // The scope throws its overrun once more, without the message that was running.
        catch (StepBudgetException overrun)
        {
            _fault ??= overrun;
        }

        Busy += _time.GetElapsedTime(started);
        Volatile.Write(ref _iterationSinceMs, 0);
    }

    /// <summary>Returns the exception that has ended the turn; null if none has.</summary>
    private Exception? TryTurn()
    {
        try
        {
            if (_stop)
                Finish();
            else
                Turn();
            return null;
        }
        // Either a bug, or another host has taken the world over. All acknowledged work is in the journal.
#pragma warning disable CA1031
        catch (Exception exception)
#pragma warning restore CA1031
        {
            return exception;
        }
    }

    private void Turn()
    {
        // A tick that becomes due later in this iteration waits for the next one, which takes its inputs first.
        var isDue = Clock.IsDue;
        _work.Take(_time.NowMs());
        AdvanceJournal();
        if (isDue)
        {
            _work.Tick(Clock.Next(), _time.NowMs());
            // What the tick has written is stored now, so that the next tick can publish it.
            AdvanceJournal();
            Clock.SkippableTicks = _work.RestTicks;
        }
        else
        {
            // Something happened: the next tick publishes it.
            Clock.SkippableTicks = 0;
        }
        _work.EndTurn();
    }

    /// <summary>
    /// An iteration after the stop. At most two groups are left: the one being written, and the one that has filled
    /// meanwhile. The writer wakes the loop after each.
    /// </summary>
    private void Finish()
    {
        if (!IsFinishing)
        {
            IsFinishing = true;
            _work.Take(_time.NowMs());
        }
        AdvanceJournal();
        if (!_writer.IsIdle || _held is not null || _written is not null)
        {
            return;
        }
        _transactor.Replicator.Flush();
        _work.Stopped();
        _loop.Leave();
    }

    /// <summary>
    /// Settles the group that was written. If the writer is free, gives it the open group and a due snapshot.
    /// </summary>
    private void AdvanceJournal()
    {
        if (_writer.TryTakeOutcome(out var outcome))
            _written = outcome;
        // No call is answered: clients repeat them to the next instance of the world.
        _writer.ThrowIfFaulted();
        // Whether a failed group can be undone depends on whether its shared changes have failed too.
        var shared = (SharedLink?)_transactor.Shared;
        if (
            _written is { } written
            && (written.Commit.Failure is null || shared?.IsPending(shared.OldestWritten) != true)
        )
        {
            _written = null;
            Settle(written);
        }
        if (_writer.IsIdle && _transactor.Journal.TakeGroup() is { } taken)
        {
            _held = (taken, shared?.Awaited);
        }
        if (_held is var (group, commit) && shared?.IsPending(commit) != true)
        {
            _held = null;
            if (commit?.State is null or CommitState.Durable)
                _writer.Write(group);
            else
                Settle(new(group, new GroupCommit(_time.GetUtcNow(), default, "its shared rows could not be stored")));
        }
        if (_snapshotDueBytes <= 0)
        {
            _snapshotDueBytes = _options.SnapshotEveryBytes;
            _transactor.Journal.RequestSnapshot();
        }
        if (!_writer.IsSnapshotting && _transactor.Journal.TakeSnapshot() is { } snapshot)
        {
            _writer.Write(snapshot);
        }
    }

    private void Settle(GroupWriter.Outcome outcome)
    {
        var (group, commit, mayBeStored) = outcome;
        if (commit.Failure is null)
        {
            _snapshotDueBytes -= group.Bytes.Length;
            _transactor.Journal.Persisted(group);
        }
        else
        {
            _transactor.Journal.Failed(group, CannotStore, mayBeStored);
        }
        _work.Committed(commit);
    }
}
