using Egregore.Wire;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Authority.Shared;

// Recovery, snapshots, and the changes of other nodes.
internal sealed partial class SharedData
{
    private const int GroupBytesEstimate = 512;

    // A large snapshot is worth writing only after about its own size of groups.
    private const int RowBytesEstimate = 64;

    // Releases the lock for the worlds between two parts of a snapshot.
    private const int SnapshotPauseMs = 5;

    private RetainedTables _retained = new();
    private long _bytesSinceSnapshot;
    private long _iterationEnded;
    private volatile SnapshotJob? _snapshot;

    // Why nothing can be written now. While it is set, worlds do not wait for the database; only the poll does.
    private volatile string? _problem;
    private volatile bool _mustCheckSchema;
    private volatile bool _hasEnded;
    private bool _hasOtherSchema;

    /// <summary>
    /// Raised when this node can no longer follow the journal, and has to stop. The reason is in the log.
    /// </summary>
    public event Action? Ended;

    /// <summary>Applies what other nodes have appended. Hold <see cref="Gate"/>, outside of a transaction.</summary>
    /// <param name="isForced">Whether to ask the database although it has just failed.</param>
    /// <returns>False if the rows may be out of date, and cannot be written.</returns>
    public bool TryCatchUp(bool isForced = false)
    {
        if (_store is IClusterJournal && (isForced || _problem is null))
            Follow();
        return _problem is null;
    }

    private RecoveredWorld Recover()
    {
        for (var pausesWriters = false; ; pausesWriters = true)
        {
            using var reservation = (_store as IClusterJournal)?.Reserve(pausesWriters);
            try
            {
                return WorldRecovery.Open(_definition, _store);
            }
            catch (JournalStoreException exception) when (exception.IsTaken && !pausesWriters)
            {
                // This version changes the schema, and a running node has appended meanwhile.
            }
            catch (SchemaRefusedException exception)
            {
                throw new SchemaRefusedException($"In the shared tables: {exception.Message}", exception);
            }
        }
    }

    private int WaitMs()
    {
        if (_snapshot is null && (_store is not IClusterJournal || _hasEnded))
            return Timeout.Infinite;
        var pauseMs = _snapshot is null ? _options.Shared.PollMs : SnapshotPauseMs;
        return (int)Math.Max(0, Math.Ceiling(pauseMs - _time.GetElapsedTime(_iterationEnded).TotalMilliseconds));
    }

    private void Iterate()
    {
        if (_mustCheckSchema)
            CheckSchema();
        if (_store is IClusterJournal)
            Follow();
        lock (Gate)
        {
            try
            {
                if (_isDisposed || _snapshot?.WriteNext(_store) == false)
                    _snapshot = null;
            }
            catch (JournalStoreException exception)
            {
                // The groups are still there, and the next snapshot tries again.
                Report(exception);
                _snapshot = null;
            }
        }

        _iterationEnded = _time.GetTimestamp();
    }

    private void CountForSnapshot(int bytes)
    {
        _bytesSinceSnapshot += bytes;
        if (_bytesSinceSnapshot < _options.SnapshotEveryBytes || _snapshot is not null || _hasOtherSchema)
            return;
        if (_bytesSinceSnapshot < Db.Tables.ToArray().Sum(table => (long)table.Count) * RowBytesEstimate)
            return;
        _bytesSinceSnapshot = 0;
        _snapshot = new SnapshotJob(
            Db.Definition,
            Db.DurableImages(),
            _retained,
            _nextGroup,
            _transaction,
            _timeMs,
            _head,
            []
        );
        _loop.Wake();
    }

    /// <summary>The poll calls it without the lock, so that worlds do not wait for a database that is down.</summary>
    private void Follow()
    {
        if (_hasEnded || _mustCheckSchema || _isDisposed)
            return;
        try
        {
            foreach (var stored in _store.ReadGroups(Volatile.Read(ref _nextGroup)))
            {
                lock (Gate)
                {
                    if (stored.Group >= _nextGroup && !_mustCheckSchema && !_hasEnded)
                        Apply(stored);
                }
            }

            lock (Gate)
                _problem = _mustCheckSchema || _hasEnded || _isDisposed ? _problem : null;
        }
        catch (JournalStoreException exception)
        {
            lock (Gate)
            {
                Report(exception);
                _problem ??= exception.Message;
            }
        }
    }

    private void Apply(in StoredGroup stored)
    {
        var reader = new GroupReader(stored.Bytes.Span, _nextGroup, NextTransaction, _head);
        var (transaction, timeMs, fits, isNewSchema) = (_transaction, _timeMs, true, false);
        Db.Begin();
        while (reader.MoveNext())
        {
            var record = reader.Current;
            (transaction, timeMs) = (record.Transaction, record.WorldTimeMs);
            // Recovery appends a record without a reducer before it stores another schema.
            isNewSchema |= record.Reducer.IsEmpty;
            for (var changes = record.ReadChanges(); changes.MoveNext(); )
            {
                if (Db.FindDurable(changes.Table) is not { } table)
                    _hasOtherSchema = true;
                else if (changes.IsDelete)
                    fits &= table.TryDeleteBytes(changes.Key);
                else
                    fits &= table.TryRestore(changes.Key, changes.Row);
            }
        }

        if (reader.Damage is not null || !fits)
        {
            Db.Rollback();
            End($"this node cannot apply group {stored.Group}: {reader.Damage?.Reason ?? "a row does not fit"}");
            return;
        }

        Advance(reader.Head, transaction, timeMs);
        if (isNewSchema)
            (_problem, _mustCheckSchema, _hasOtherSchema) = ("another node is changing their schema", true, true);
    }

    /// <summary>
    /// Waits for the node that changes the schema, and continues only if this version could start now.
    /// </summary>
    private void CheckSchema()
    {
        try
        {
            SchemaPlan plan;
            using (((IClusterJournal)_store).Reserve(pausesWriters: false))
                plan = SchemaPlan.Preview(_definition, _store);
            if (plan.IsRefused)
                End("a newer version of the game has taken them over");
            _mustCheckSchema = false;
        }
        catch (JournalStoreException exception)
        {
            lock (Gate)
                Report(exception);
        }
    }

    private void End(string reason)
    {
        lock (Gate)
            (_problem, _hasEnded) = (reason, true);
        LogFailure(_log, reason + "; this node is stopping");
        Ended?.Invoke();
    }
}
