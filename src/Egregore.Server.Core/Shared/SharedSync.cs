using Egregore.Server.Core.Loop;
using Egregore.World.Journal;

namespace Egregore.Server.Core.Shared;

/// <summary>
/// Keeps the shared rows in memory in step with the store, on a thread of its own. Each exchange is one round trip: it
/// stores all transactions since the last one, follows the commits of other nodes, and loads the rows that were missed.
/// </summary>
/// <remarks>
/// <para>
/// Only the node that holds the write lease changes shared rows, so its transactions never conflict. They run in memory
/// at once, and become durable with the next exchange. The holder keeps the lease while it writes, but passes it on
/// after a short turn if another node asks. The store refuses the commit of a node that has lost it.
/// </para>
/// <para>Members other than <see cref="Exchange"/> and <see cref="Start"/> need the gate.</para>
/// </remarks>
internal sealed partial class SharedSync
{
    // How long other nodes wait for a holder that hangs.
    private const int LeaseMs = 2_000;

    // How long a holder writes before it yields to a waiting node, and how long it keeps a lease that it does not use.
    private const int TurnMs = 20;
    private const int LingerMs = 1_000;

    // How often a holder checks whether others wait.
    private const int HolderPollMs = 10;

    private const int RetryMs = 100;
    private const int ProbeEveryMs = 500;
    private const int EvictEveryMs = 1_000;
    private const int SweepEveryMs = 20;

    // How long it tries to learn the outcome of a commit, before the worlds that depend on it stop.
    private const int DoubtMsMax = 20_000;

    // Above this size of the open commit, further transactions wait.
    private const int CommitBytesMax = 16 << 20;

    private readonly Lock _gate;
    private readonly Lock _exchanging = new();
    private readonly SharedRows _rows;
    private readonly ISharedStore _store;
    private readonly int _pollMs;
    private readonly TimeProvider _time;
    private readonly long _startedAt;
    private readonly ILogger _log;
    private readonly IScheduledLoop _loop;
    private readonly HashSet<Action> _waiters = [];
    private readonly List<SharedEntry> _settled = [];

    // The commit that fills, and the one that the store has been given.
    private SharedCommit? _open;
    private (SharedCommit Commit, SharedWrite Write, long AtMs)? _sent;
    private long _commits;
    private long _position;
    private long _exchanges;
    private bool _isInDoubt;

    private Lease _lease;
    private long _acquiredMs;
    private long _writtenMs;

    private byte[]? _schema;
    private string? _readProblem;
    private string? _writeProblem;
    private string? _reported;
    private bool _mustReload = true;
    private bool _hasEnded;
    private long _probeAtMs;
    private long _evictAtMs;
    private long _retryAtMs;
    private long _dueMs;

    public SharedSync(
        Lock gate,
        SharedRows rows,
        ISharedStore store,
        int pollMs,
        TimeProvider time,
        IScheduler scheduler,
        ILogger log
    )
    {
        _gate = gate;
        _rows = rows;
        _store = store;
        _pollMs = pollMs;
        _time = time;
        _log = log;
        _startedAt = time.GetTimestamp();
        _loop = scheduler.Add(Iterate, WaitMs);
    }

    private enum Lease
    {
        None,
        Wanted,
        Held,

        /// <summary>Held, and another node waits for it.</summary>
        Contested,
    }

    /// <summary>Raised when this node can no longer use the store, and has to stop. The reason is in the log.</summary>
    public event Action? Ended;

    /// <summary>A monotonic clock, in milliseconds.</summary>
    public long NowMs => (long)_time.GetElapsedTime(_startedAt).TotalMilliseconds;

    /// <summary>Why rows cannot be loaded at the moment; null if they can.</summary>
    public string? ReadProblem => _readProblem;

    /// <summary>Why nothing can be stored at the moment; null if it can.</summary>
    public string? WriteProblem => _readProblem ?? _writeProblem;

    /// <summary>The last commit that is not durable yet, or null.</summary>
    public SharedCommit? Newest => _open ?? _sent?.Commit;

    /// <summary>
    /// Whether this node knows all commits, because it holds the lease. If not, it asks for the lease.
    /// </summary>
    public bool TryAcquire()
    {
        if (_lease != Lease.None)
            return _lease != Lease.Wanted;
        _lease = Lease.Wanted;
        _loop.Wake();
        return false;
    }

    /// <summary>Whether a transaction may change shared rows now.</summary>
    public bool TryAdmit() => WriteProblem is null && TryAcquire() && !(_open?.Bytes > CommitBytesMax);

    /// <summary>Adds the open transaction of the rows to the next commit. Call <see cref="TryAdmit"/> first.</summary>
    public SharedCommit Commit()
    {
        _writtenMs = NowMs;
        _rows.Commit(OpenCommit());
        _loop.Wake();
        return _open!;
    }

    /// <summary>
    /// Starts to load what was missed, and calls an action once when there is news. It must be short.
    /// </summary>
    public void Notify(Action waiter)
    {
        _waiters.Add(waiter);
        if (_rows.Cache.NeedsLoad)
            _loop.Wake();
    }

    /// <summary>Lets a later commit delete a world's records, which are now in its own journal.</summary>
    public void Settle(SharedEntry records)
    {
        _settled.Add(records);
        if (_settled.Count == 1)
            _loop.Wake();
    }

    /// <summary>Loads the tables that stay in memory, and starts the thread.</summary>
    /// <param name="schema">The stored schema's entry, which this version of the game fits.</param>
    /// <exception cref="JournalStoreException">They cannot be loaded.</exception>
    public void Start(byte[]? schema)
    {
        (_schema, _lease) = (schema, _store.IsCluster ? Lease.None : Lease.Held);
        lock (_exchanging)
            Reload();
        _loop.Join();
    }

    /// <summary>Stores what is left, and releases the lease. Call it without the gate.</summary>
    public void Stop()
    {
        _loop.Leave();
        lock (_gate)
            _writtenMs = NowMs - LingerMs;
        if (!_mustReload && _readProblem is null)
            Exchange();
        lock (_exchanging)
            End("the server has stopped");
    }

    /// <summary>Blocks until an exchange that began after this call has ended. Call it without the gate.</summary>
    public void Exchange()
    {
        var earlier = Interlocked.Read(ref _exchanges);
        Action[] waiters = [];
        lock (_exchanging)
        {
            if (_exchanges > earlier || _hasEnded)
                return;
            Interlocked.Increment(ref _exchanges);
            var hasNews = TryExchange();
            lock (_gate)
            {
                ScheduleNext();
                if (hasNews)
                {
                    waiters = [.. _waiters];
                    _waiters.Clear();
                }
            }
        }

        Array.ForEach(waiters, waiter => waiter());
        _loop.Wake();
    }

    private int WaitMs() =>
        Volatile.Read(ref _dueMs) is var dueMs and not long.MaxValue
            ? (int)Math.Max(0, dueMs - NowMs)
            : Timeout.Infinite;

    private void Iterate()
    {
        lock (_gate)
        {
            var hasWork = _open is not null || _sent is not null || _rows.Cache.NeedsLoad || _lease == Lease.Wanted;
            if (hasWork || _settled.Count > 0)
                _dueMs = Math.Min(_dueMs, Math.Max(_retryAtMs, hasWork ? 0 : NowMs + LingerMs));
            if (NowMs < _dueMs)
                return;
        }

        Exchange();
    }

    private void ScheduleNext()
    {
        var pauseMs =
            WriteProblem is not null ? RetryMs
            : _store.IsCluster ? (_lease == Lease.None ? _pollMs : HolderPollMs)
            : _rows.NeedsSweep ? SweepEveryMs
            : _rows.Cache.Count > 0 ? EvictEveryMs
            : -1;
        _dueMs = pauseMs < 0 || _hasEnded ? long.MaxValue : NowMs + pauseMs;
        _retryAtMs =
            _hasEnded ? long.MaxValue
            : _readProblem is null ? 0
            : _dueMs;
    }

    /// <summary>Returns whether waiting transactions may get another result now.</summary>
    private bool TryExchange()
    {
        try
        {
            if (_mustReload)
            {
                Reload();
                return true;
            }

            SharedRequest request;
            lock (_gate)
                request = NextRequest();
            var reply = _store.Exchange(request);
            bool hasNews;
            lock (_gate)
                hasNews = Receive(request, reply);
            if (_mustReload)
                Reload();
            return hasNews;
        }
        catch (JournalStoreException exception)
        {
            lock (_gate)
                OnFailure(exception);
            return true;
        }
    }

    private SharedRequest NextRequest()
    {
        if (WriteProblem is null && _rows.NeedsSweep)
            Sweep();
        var nowMs = NowMs;
        var isIdle = nowMs - _writtenMs >= LingerMs;
        // An empty commit finds out whether the store can be written again.
        var isUpkeepDue = _writeProblem is null ? isIdle && _settled.Count > 0 : nowMs >= _probeAtMs;
        if (_sent is null && isUpkeepDue && TryAcquire())
            OpenCommit();
        if (_sent is null && _open is { } commit)
        {
            _settled.ForEach(records => commit.Add(new EntryChange(records.Key, records.Value, null)));
            _settled.Clear();
            (_sent, _open) = ((commit, commit.Seal(_time.NowMs(), _rows.LastStamp + 1), nowMs), null);
        }

        var heldMs = nowMs - _acquiredMs;
        var yields =
            _lease == Lease.Contested ? heldMs >= TurnMs : _lease == Lease.Held && isIdle && heldMs >= LingerMs;
        if (yields && _store.IsCluster && _open is null)
            _lease = Lease.None;
        return new SharedRequest(_rows.Cache.TakeMisses())
        {
            Position = _position,
            Write = _sent?.Write,
            LeaseMs = _lease == Lease.None ? 0 : LeaseMs,
        };
    }

    /// <summary>Adds the deletion of some cleared rows to the next commit, or asks for them or the lease.</summary>
    private void Sweep()
    {
        _rows.Begin(NowMs);
        try
        {
            _rows.Sweep();
            if (_rows.HasChanges && !_rows.Cache.HasMissed && TryAdmit())
                Commit();
        }
        finally
        {
            _rows.End();
        }
    }

    private bool Receive(SharedRequest request, SharedReply reply)
    {
        var hasNews = _sent is not null || request.Ranges.Count > 0 || _readProblem is not null;
        (_readProblem, _isInDoubt, _rows.Cache.NowMs) = (null, false, NowMs);
        if (_sent is var (commit, write, _) && reply.IsStored)
        {
            // A world's records bypass the cache when they are added and deleted.
            foreach (var entry in write.Entries.Where(entry => WorldRecords.IsKey(entry.Key)))
                _rows.Cache.Update(entry.Key, entry.Value);
            commit.End(CommitState.Durable);
            _sent = null;
            _position = write.Record.End;
            _writeProblem = null;
        }

        // Changes that were made without the lease, or before another node's commit, can never be stored.
        if (_sent is not null || !reply.HasLease || reply.Position != _position)
            FailPending(CommitState.Failed);
        if (WriteProblem is null && _reported is not null)
        {
            LogRecovery(_log);
            _reported = null;
        }

        if (request.LeaseMs > 0)
            hasNews |= UpdateLease(reply);
        hasNews |= reply.Position != _position;
        if (!TryFollow(reply))
        {
            (_mustReload, _lease) = (true, _store.IsCluster ? Lease.None : Lease.Held);
            return true;
        }

        foreach (var (range, entries) in request.Ranges.Zip(reply.Entries))
            _rows.Cache.Fill(range, entries);
        if (NowMs >= _evictAtMs)
        {
            _rows.Cache.Evict(key => _open?.Contains(key) == true);
            _evictAtMs = NowMs + EvictEveryMs;
        }

        return hasNews;
    }

    /// <summary>Returns whether the node has just acquired or lost the lease.</summary>
    private bool UpdateLease(SharedReply reply)
    {
        var hadLease = _lease != Lease.Wanted;
        if (reply.HasLease && !hadLease)
            _acquiredMs = NowMs;
        _lease =
            !reply.HasLease ? Lease.Wanted
            : reply.IsContested ? Lease.Contested
            : Lease.Held;
        return reply.HasLease != hadLease;
    }

    /// <summary>
    /// Applies the commits of other nodes. Returns false if some are missing, or have changed the schema.
    /// </summary>
    private bool TryFollow(SharedReply reply)
    {
        foreach (var record in reply.Log.Where(record => record.Position == _position))
        {
            var changes = ChangeLog.Read(record).Changes;
            if (changes.Exists(change => EntryKeys.Comparer.Equals(change.Key, EntryKeys.Schema)))
                return false;
            _rows.Follow(changes);
            _position = record.End;
        }

        _rows.LastStamp = Math.Max(_rows.LastStamp, _position);
        return _position == reply.Position;
    }

    /// <summary>
    /// Starts again from the store, unless another version of the game has changed it beyond this one.
    /// </summary>
    private void Reload()
    {
        KeyRange[] ranges = [.. _rows.InitialRanges, EntryKeys.Under(EntryKeys.Schema)];
        var reply = _store.Exchange(new SharedRequest(ranges));
        // After the read, so that a later change of the schema is in the log that it will follow.
        var schema = reply.Entries[^1].FirstOrDefault().Value;
        if (!EntryKeys.Comparer.Equals(schema, _schema) && !SharedSchema.Preview(_rows.Db.Definition, _store).Fits)
        {
            LogFailure(_log, "another version of the game has taken them over; this node is stopping");
            End("another version of the game has taken them over");
            Ended?.Invoke();
            return;
        }

        _schema = schema;
        lock (_gate)
        {
            _rows.Reset(reply.Entries);
            _position = reply.Position;
            _rows.LastStamp = reply.Position;
            _mustReload = false;
            _readProblem = null;
        }
    }

    private void OnFailure(JournalStoreException exception)
    {
        if (_reported != exception.Message)
            LogFailure(_log, _reported = exception.Message);
        _isInDoubt |= _sent is not null && exception.MayBeStored;
        if (_sent is null || _isInDoubt)
            _readProblem = exception.Message;
        else
            (_writeProblem, _probeAtMs) = (exception.Message, NowMs + ProbeEveryMs);
        if (!_isInDoubt && _sent is not null)
            FailPending(CommitState.Failed);
        if (_isInDoubt && NowMs - _sent!.Value.AtMs > DoubtMsMax)
        {
            FailPending(CommitState.Unknown);
            _isInDoubt = false;
            _mustReload = true;
        }
    }

    private void FailPending(CommitState state)
    {
        foreach (var change in _sent?.Commit.Changes ?? [])
        {
            if (WorldRecords.IsKey(change.Key) && change.After is null && state == CommitState.Failed)
                _settled.Add(new SharedEntry(change.Key, change.Before));
        }

        foreach (var commit in ((SharedCommit?[])[_open, _sent?.Commit]).OfType<SharedCommit>())
        {
            _rows.Undo(commit);
            commit.End(state);
        }

        _open = null;
        _sent = null;
    }

    private void End(string reason)
    {
        lock (_gate)
        {
            FailPending(_isInDoubt ? CommitState.Unknown : CommitState.Failed);
            _readProblem = reason;
            _hasEnded = true;
        }
    }

    private SharedCommit OpenCommit() => _open ??= new SharedCommit(++_commits, _sent?.Write.Record.End ?? _position);

    [LoggerMessage(Level = LogLevel.Error, Message = "shared tables: {Failure}")]
    private static partial void LogFailure(ILogger log, string failure);

    [LoggerMessage(Level = LogLevel.Information, Message = "shared tables: the store works again")]
    private static partial void LogRecovery(ILogger log);
}
