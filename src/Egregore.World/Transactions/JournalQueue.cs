using System.ComponentModel;
using Egregore.Protocol;
using Egregore.World.Journal;

namespace Egregore.World;

/// <summary>
/// Group commit: the transactions that have run, but are not durable yet. One group is being written while the next one
/// fills. A group's answers, changes and events are released when it is stored; if that fails, it is undone together
/// with everything after it.
/// </summary>
/// <remarks>
/// A transaction that changes no durable table has no record. It may have read rows that are not durable yet, so it is
/// published with the newest group, or undone with it. Snapshots are taken at the end of a group.
/// <para>
/// The steps of controlled rows have no record either. Their newest results are stored in front of the next record, so
/// a replay finds the rows that each reducer has read.
/// </para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class JournalQueue
{
    /// <summary>While more than this many bytes are waiting for the journal, calls are refused as overloaded.</summary>
    private const int WaitingBytesMax = 16 * 1024 * 1024;

    /// <summary>Without another record, the results of steps are stored after this long.</summary>
    private const int UnstoredStepsMsMax = 2_000;

    private readonly Dictionary<object, Table> _stepped = new(ReferenceEqualityComparer.Instance);
    private readonly Transactor _transactor;
    private readonly RecordedReads _recordedReads = new();
    private readonly Database _db;
    private readonly byte[] _head;
    private readonly PartWriter _scratch = new();
    private JournalGroup _open = new();
    private JournalGroup _spare = new();
    private JournalGroup? _writing;
    private long _steppedSinceMs;
    private bool _isSnapshotRequested;
    private SnapshotJob? _snapshot;

    // Whether the journal may hold an undone group under the next number. It would not fit behind a newer snapshot.
    private bool _isInDoubt;

    internal JournalQueue(Transactor transactor, JournalPosition at, RetainedTables retained)
    {
        (_transactor, _db, _head) = (transactor, transactor.Db, [.. at.Head]);
        (DurableTransaction, NextGroup, Retained) = (at.Transaction, at.NextGroup, retained);
    }

    internal ulong DurableTransaction { get; private set; }

    /// <summary>The number of the next group to be written.</summary>
    internal ulong NextGroup { get; private set; }

    /// <summary>Rows of tables that this version of the game no longer has.</summary>
    internal RetainedTables Retained { get; }

    /// <summary>How many transactions were undone because their group could not be stored.</summary>
    internal long Undone { get; private set; }

    /// <summary>Called before a group is closed. The transactions that it runs are stored with that group.</summary>
    internal Action? BeforeGroup { get; set; }

    /// <summary>Whether a player's call has a record even if it changes no durable table.</summary>
    internal bool RecordsAllCalls { get; set; }

    /// <summary>The group that a new transaction has to wait for; null if everything is durable.</summary>
    internal JournalGroup? NewestGroup => _open.IsEmpty ? _writing : _open;

    internal bool IsBehind => _open.Length + _open.HeldBytes + (_writing?.HeldBytes ?? 0) > WaitingBytesMax;

    /// <summary>The next group for the host to store; null if there is none, or one is still being written.</summary>
    public JournalGroup? TakeGroup()
    {
        if (_writing is not null || _open.IsEmpty)
            return null;
        Invariant.Check(!_db.IsInTransaction && _spare.IsEmpty);
        _transactor.Scheduler.StorePostponed(isStopping: false);
        BeforeGroup?.Invoke();
        // A player who joins, or whose call has changed shared rows, gets them with this group.
        _transactor.Shared?.Update();
        if (_isSnapshotRequested)
            StoreSteps();
        (_writing, _open) = (_open, _spare);
        _writing.Complete(NextGroup, _head);
        if (_isSnapshotRequested)
            BeginSnapshot(NextGroup + 1, _writing.Head);
        return _writing;
    }

    /// <summary>
    /// Marks a group as durable. This releases its answers, and queues its changes for the next flush.
    /// </summary>
    /// <exception cref="InvalidOperationException">This is not the group that is being written.</exception>
    public void Persisted(JournalGroup group)
    {
        Recycle(group);
        group.Head.CopyTo(_head);
        Invariant.Check(group.Number == NextGroup);
        NextGroup = group.Number + 1;
        _isInDoubt = false;
        Publish(group.LastTransaction, group.Changes, group.Events);
        foreach (var pending in group.Answers)
        {
            if (pending.Kind == RecordKind.Action)
                _transactor.Calls.OnDurable(pending);
            else
                _transactor.Sessions.OnDurable(pending);
        }
        group.Clear();
    }

    /// <summary>
    /// The group could not be stored. It and all later transactions are undone, and their calls are refused as
    /// <c>StorageUnavailable</c>.
    /// </summary>
    /// <param name="group">The group.</param>
    /// <param name="reason">The text of the refusals.</param>
    /// <param name="mayBeStored">
    /// Whether the journal may have the group all the same. The next group replaces it, but a world that opens earlier
    /// recovers it. So its calls are not refused: their outcome is unknown.
    /// </param>
    /// <exception cref="InvalidOperationException">This is not the group that is being written.</exception>
    public void Failed(JournalGroup group, string reason, bool mayBeStored = false)
    {
        Invariant.Check(!_db.IsInTransaction && group.Number == NextGroup);
        _transactor.Shared?.Undo();
        Recycle(group);
        _isInDoubt |= mayBeStored;
        Database.Undo(_open.Changes);
        Database.Undo(group.Changes);
        Undone += (long)(_transactor.Transaction - DurableTransaction);
        _transactor.Simulation.Transaction = DurableTransaction;
        _transactor.Scheduler.OnUndone();
        _transactor.Replicator.OnUndone();
        _snapshot?.AbandonAfter(DurableTransaction, NextGroup);
        RestoreSteps([.. group.Steps, .. _open.Steps, .. TakeSteps()]);
        PendingAnswer[] pendings = [.. group.Answers, .. _open.Answers];
        var doubtfulCount = mayBeStored ? group.Answers.Count : 0;
        group.Clear();
        _open.Clear();
        for (var i = 0; i < pendings.Length; i++)
        {
            var pending = pendings[i];
            if (pending.Kind == RecordKind.Action)
                _transactor.Calls.OnUndone(pending, reason, mayBeStored: i < doubtfulCount);
            else
                _transactor.Sessions.OnUndone(pending, reason);
        }
    }

    /// <summary>
    /// Asks for a snapshot at the end of the next group. Taking it stalls the world for 4 ns per row.
    /// </summary>
    public void RequestSnapshot() => _isSnapshotRequested = true;

    /// <summary>The requested snapshot, once all of it is durable; null before. Any thread may write it.</summary>
    public SnapshotJob? TakeSnapshot()
    {
        if (_isSnapshotRequested)
            StoreSteps();
        if (_isSnapshotRequested && NewestGroup is null && !_isInDoubt)
            BeginSnapshot(NextGroup, _head);
        if (_snapshot is not { } job || (_writing is not null && job.Number > NextGroup))
            return null;
        _snapshot = null;
        _isSnapshotRequested |= job.IsAbandoned;
        return job.IsAbandoned ? null : job;
    }

    /// <summary>Gives the last transaction a record with the rows that only steps have changed.</summary>
    internal void StoreSteps(bool onlyIfDue = false)
    {
        if (_stepped.Count == 0 || (onlyIfDue && _transactor.WorldTimeMs - _steppedSinceMs < UnstoredStepsMsMax))
            return;
        var record = new TransactionRecord
        {
            Kind = RecordKind.Border,
            Transaction = _open.LastTransaction = _transactor.Transaction,
            WorldTimeMs = _transactor.WorldTimeMs,
            Reducer = default,
            Arguments = default,
        };
        var steps = TakeSteps();
        _open.Add(record, steps);
        _open.Steps.AddRange(steps);
    }

    /// <summary>Adds a record without changes, unless there is something to write anyway.</summary>
    internal void Probe()
    {
        if (NewestGroup is null)
            _transactor.Execute(new(RecordKind.Action));
    }

    /// <summary>
    /// Adds the open transaction's record if it needs one, and commits its changes of shared rows. If this throws, the
    /// group is as it was.
    /// </summary>
    /// <returns>The encoded size of its events and non-durable rows.</returns>
    internal int Prepare(in TransactionCall call, ReadLog reads, SecretRandom random)
    {
        var context = _transactor.Context;
        var heldBytes = context.EventBytes;
        var needsRecord = call is not ({ Kind: RecordKind.Action, Reducer: not null } or { Kind: RecordKind.Border });
        needsRecord |= RecordsAllCalls && call.Request != 0;
        foreach (var change in _db.Changes)
        {
            // A row that cannot be encoded has to fail its own transaction. In a flush, it would stop the world.
            if (change.Table.Definition.IsDurable && call.Steps is null)
                needsRecord = true;
            else
                heldBytes += ChangeWriter.Check(change, _scratch);
        }
        var awaitsSharedRows = _transactor.Shared?.Prepare() == true;
        if (!awaitsSharedRows && !needsRecord)
        {
            if (call.Steps is { } steps)
                DeferSteps(steps);
            return heldBytes;
        }

        StoreSteps();
        var record = new TransactionRecord
        {
            Kind = call.Kind,
            Transaction = _transactor.Transaction + 1,
            WorldTimeMs = _transactor.WorldTimeMs,
            Reads = _recordedReads.Write(reads),
            RandomKey = random.Key,
            Sender = call.Sender,
            Session = call.Kind == RecordKind.Scheduled ? call.Scheduled.Number : call.Session,
            Request = call.Request,
            ScheduledAtMs = call.Scheduled.AtMs,
            Reducer = call.Reducer is null ? default : call.Reducer.NameUtf8,
            Arguments = call.ArgumentBytes,
            StatesRead = context.HasReadStates ? context.StatesReadCount + 1 : 0,
            States = context.AskedStates,
        };
        _open.Add(record, _db.Changes);
        if (awaitsSharedRows)
            _transactor.Shared!.Commit(_writing, _open);
        return heldBytes;
    }

    /// <summary>Hands the committed transaction's changes and events to its group, or publishes them at once.</summary>
    internal void Commit(int heldBytes)
    {
        if (NewestGroup is not { } group)
        {
            Publish(_transactor.Transaction, _db.Changes, _transactor.Context.Events!);
            return;
        }
        group.LastTransaction = _transactor.Transaction;
        group.Changes.AddRange(_db.Changes);
        group.Events.AddRange(_transactor.Context.Events!);
        group.HeldBytes += heldBytes;
    }

    /// <summary>Makes a session's start or end, which was just recorded, wait for the open group.</summary>
    internal void Await(SessionState session, RecordKind kind) => _open.Answers.Add(new PendingAnswer(session, kind));

    /// <summary>Lists the row changes that are not durable yet, oldest first.</summary>
    internal void CopyChanges(List<RowChange> changes)
    {
        if (_writing is not null)
            changes.AddRange(_writing.Changes);
        changes.AddRange(_open.Changes);
    }

    private void DeferSteps(List<RowChange> steps)
    {
        _steppedSinceMs = _stepped.Count == 0 ? _transactor.WorldTimeMs : _steppedSinceMs;
        foreach (var (table, before, after) in steps)
        {
            if (!table.Definition.IsDurable)
                continue;
            _stepped.Remove(before!);
            _stepped[after!] = table;
        }
    }

    private List<RowChange> TakeSteps()
    {
        List<RowChange> steps = [.. _stepped.Select(static one => new RowChange(one.Value, null, one.Key))];
        _stepped.Clear();
        return steps;
    }

    /// <summary>Some lost steps were already published, so their rows are stored again as they are now.</summary>
    private void RestoreSteps(List<RowChange> lost)
    {
        foreach (var (table, _, stepped) in lost)
        {
            if (table.FindBytes(table.KeyBytes(stepped!)) is { } row)
                _stepped[row] = table;
        }

        var simulation = _transactor.Simulation;
        _steppedSinceMs = simulation.WorldTimeMs;
        // Their record needs a number of its own.
        if (_stepped.Count > 0)
            simulation.Transaction++;
        // A verified prediction may have been undone.
        if (simulation.Rows is not null)
            simulation.Avatars.All.ForEach(static avatar => (avatar.IsMispredicted, avatar.EditedIn) = (true, 0));
    }

    private void Publish(ulong transaction, List<RowChange> changes, List<EmittedEvent> events)
    {
        Invariant.Check(transaction >= DurableTransaction && transaction <= _transactor.Transaction);
        DurableTransaction = transaction;
        _transactor.Replicator.Publish(changes, events);
        _transactor.Zone?.Borders.Record(changes);
    }

    private void Recycle(JournalGroup group)
    {
        if (group != _writing)
            throw new InvalidOperationException("This group is not the one being written.");
        _writing = null;
        _spare = group;
    }

    private void BeginSnapshot(ulong number, ReadOnlySpan<byte> head)
    {
        Invariant.Check(_stepped.Count == 0);
        _isSnapshotRequested = false;
        _snapshot = new SnapshotJob(
            _db.Definition,
            _db.DurableImages(),
            Retained,
            number,
            _transactor.Transaction,
            _transactor.WorldTimeMs,
            head,
            _transactor.Sessions.All
        );
    }
}
