using System.Runtime.ExceptionServices;
using Egregore.World.Journal;

namespace Egregore.Server.Core.Loop;

/// <summary>
/// Stores one group at a time on the journal's thread, and parts of a snapshot between groups. The world's thread hands
/// a group over with <see cref="Write(JournalGroup)"/>, and gets it back from <see cref="TryTakeOutcome"/>.
/// </summary>
/// <remarks>A cluster's node first tries to store the group in one commit with those of its other worlds.</remarks>
internal sealed class GroupWriter : IDisposable
{
    private readonly IJournalStore _store;
    private readonly TimeProvider _time;
    private readonly Action _done;
    private readonly Action<bool> _onSharedCommit;
    private readonly IScheduledLoop _loop;
    private readonly Lock _statisticsLock = new();
    private JournalStatistics _statistics;

    // Both are exchanged atomically. With a separate flag and field, the same group could be written twice.
    private JournalGroup? _submitted;
    private Outcome? _outcome;
    private JournalGroup? _current;
    private bool _inFlight;
    private DateTimeOffset _startedAt;
    private long _started;
    private long _sharedSinceMs;
    private long _writingSinceMs;
    private volatile SnapshotJob? _snapshot;
    private string? _snapshotFailure;
    private volatile ExceptionDispatchInfo? _fault;

    /// <param name="scheduler">The journal's scheduler.</param>
    /// <param name="store">Used on that thread only from now on, until <see cref="Dispose"/>.</param>
    /// <param name="time">For the statistics.</param>
    /// <param name="done">Called on the journal's thread when a group is done, to wake the world's loop.</param>
    public GroupWriter(IScheduler scheduler, IJournalStore store, TimeProvider time, Action done)
    {
        _store = store;
        _time = time;
        _done = done;
        _onSharedCommit = OnSharedCommit;
        _loop = scheduler.Add(Iterate, () => _snapshot is null ? Timeout.Infinite : 0);
        _loop.Join();
    }

    /// <param name="Group">The group.</param>
    /// <param name="Commit">The result of the write.</param>
    /// <param name="MayBeStored">Whether the journal may have the group, although the write has failed.</param>
    public sealed record Outcome(JournalGroup Group, GroupCommit Commit, bool MayBeStored = false);

    /// <summary>Whether the next group can be handed over. For the world's thread.</summary>
    public bool IsIdle => !_inFlight;

    /// <summary>Whether a snapshot is being written.</summary>
    public bool IsSnapshotting => _snapshot is not null;

    /// <summary>
    /// When the current write began, milliseconds since the Unix epoch; 0 if no write is in progress.
    /// </summary>
    public long WritingSinceMs =>
        Volatile.Read(ref _sharedSinceMs) is > 0 and var sinceMs ? sinceMs : Volatile.Read(ref _writingSinceMs);

    public JournalStatistics Statistics
    {
        get
        {
            lock (_statisticsLock)
            {
                return _statistics;
            }
        }
    }

    public void Write(JournalGroup group)
    {
        (_current, _startedAt, _started) = (group, _time.GetUtcNow(), _time.GetTimestamp());
        Volatile.Write(ref _sharedSinceMs, _startedAt.ToUnixTimeMilliseconds());
        if (!_store.TryBeginAppend(group.Number, group.Bytes, _onSharedCommit))
        {
            OnSharedCommit(isStored: false);
        }
        // Last, so that nobody waits for a write that has thrown.
        _inFlight = true;
    }

    /// <summary>Writes a snapshot, a part at a time between groups.</summary>
    public void Write(SnapshotJob snapshot)
    {
        _snapshot = snapshot;
        _loop.Wake();
    }

    /// <summary>Returns the finished group, once. For the world's thread.</summary>
    public bool TryTakeOutcome(out Outcome outcome)
    {
        outcome = Interlocked.Exchange(ref _outcome, null)!;
        if (outcome is null)
        {
            return false;
        }
        _inFlight = false;
        return true;
    }

    /// <summary>
    /// Throws on the world's thread what must end its loop: a bug on the journal's thread, or a takeover by another
    /// host. Call it after <see cref="TryTakeOutcome"/>.
    /// </summary>
    public void ThrowIfFaulted() => _fault?.Throw();

    /// <summary>Why a snapshot has failed since the last call; null if none has.</summary>
    public string? TakeSnapshotFailure() => Interlocked.Exchange(ref _snapshotFailure, null);

    /// <summary>Stops after the current write. An unfinished snapshot is abandoned.</summary>
    public void Dispose() => _loop.Leave();

    private void OnSharedCommit(bool isStored)
    {
        Volatile.Write(ref _sharedSinceMs, 0);
        if (isStored)
        {
            Complete(_current!, failure: null);
            return;
        }
        Volatile.Write(ref _submitted, _current);
        _loop.Wake();
    }

    private void Iterate()
    {
        Volatile.Write(ref _writingSinceMs, _time.NowMs());
        if (Interlocked.Exchange(ref _submitted, null) is { } group)
        {
            Persist(group);
        }
        // Also after a group: a busy world has the next one ready before each iteration.
        if (_snapshot is { } snapshot)
        {
            Persist(snapshot);
        }
        Volatile.Write(ref _writingSinceMs, 0);
    }

    private void Persist(SnapshotJob snapshot)
    {
        try
        {
            if (snapshot.WriteNext(_store))
            {
                return;
            }
            lock (_statisticsLock)
            {
                _statistics = _statistics with { Snapshots = _statistics.Snapshots + 1 };
            }
        }
        catch (JournalStoreException failure)
        {
            _snapshotFailure = failure.Message;
            // Nothing is lost: the groups are still stored, and the next snapshot tries again.
            lock (_statisticsLock)
            {
                _statistics = _statistics with { Failures = _statistics.Failures + 1 };
            }
        }
#pragma warning disable CA1031 // The world's loop throws it again.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            _fault = ExceptionDispatchInfo.Capture(exception);
            _done();
        }
        _snapshot = null;
    }

    private void Persist(JournalGroup group)
    {
        try
        {
            _store.Append(group.Number, group.Bytes.Span);
            Complete(group, failure: null);
        }
#pragma warning disable CA1031 // The world's loop throws it again.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            if (exception is not JournalStoreException { IsTaken: false })
                _fault = ExceptionDispatchInfo.Capture(exception);
            Complete(group, exception);
        }
    }

    private void Complete(JournalGroup group, Exception? failure)
    {
        var elapsed = _time.GetElapsedTime(_started);
        lock (_statisticsLock)
        {
            var isStored = failure is null;
            _statistics = _statistics with
            {
                Groups = _statistics.Groups + (isStored ? 1 : 0),
                Transactions = _statistics.Transactions + (isStored ? group.Transactions : 0),
                Bytes = _statistics.Bytes + (isStored ? group.Bytes.Length : 0),
                Failures = _statistics.Failures + (isStored ? 0 : 1),
                CommitMs = elapsed.TotalMilliseconds,
                LastError = failure?.Message,
            };
        }
        var commit = new GroupCommit(_startedAt, elapsed, failure?.Message);
        var mayBeStored = failure is JournalStoreException { MayBeStored: true };
        Volatile.Write(ref _outcome, new Outcome(group, commit, mayBeStored));
        _done();
    }
}
