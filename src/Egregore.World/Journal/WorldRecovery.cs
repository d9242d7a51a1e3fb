using System.ComponentModel;
using Egregore.World.Journal;

namespace Egregore.World;

/// <summary>Options for opening a world.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RecoveryOptions
{
    /// <summary>
    /// Drops rows of tables that this version of the game lacks; by default they are set aside in the journal.
    /// </summary>
    public bool DropRemovedTables { get; init; }

    /// <summary>
    /// Lets a journal that has lost transactions go on from its last intact one. By default, it does not open.
    /// </summary>
    public bool AcceptsLoss { get; init; }

    /// <summary>
    /// The records that the world has committed with shared rows. Any that its own journal lacks are added to it.
    /// </summary>
    internal IReadOnlyList<PendingRecords> Pending { get; init; } = [];
}

/// <summary>Records that a world has committed with shared rows, and that its own journal may lack.</summary>
/// <param name="Group">The world's group that holds the last of them.</param>
/// <param name="Records">Encoded as in a group.</param>
internal sealed record PendingRecords(ulong Group, ReadOnlyMemory<byte> Records);

/// <summary>A world opened from its journal.</summary>
/// <param name="Transactor">The world after its last intact transaction.</param>
/// <param name="Schema">The schema changes that were applied to rows of an older version of the game.</param>
/// <param name="Damage">Where the journal was damaged, or null.</param>
/// <param name="SetAside">Where the damaged journal is kept, or null.</param>
/// <param name="Snapshot">The number of the snapshot it began from; 0 for a new world.</param>
/// <param name="Transactions">The number of transactions applied on top of the snapshot.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RecoveredWorld(
    Transactor Transactor,
    SchemaPlan Schema,
    JournalDamage? Damage,
    string? SetAside,
    ulong Snapshot,
    long Transactions
);

/// <summary>
/// Opens a world from its journal: it loads the newest intact snapshot and applies all later changes, without running
/// the game's code. A journal that has lost transactions does not open, unless that loss is accepted. A damaged one
/// that opens is set aside, and continues in a new file.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class WorldRecovery
{
    /// <summary>
    /// Previews what opening a store with this version of a game will do; changes nothing. Reads the rows only if the
    /// result depends on them.
    /// </summary>
    /// <param name="definition">This version of the game.</param>
    /// <param name="store">The journal.</param>
    /// <param name="dropRemovedTables">Whether to delete the rows of removed tables.</param>
    /// <param name="isInUse">
    /// Whether the stored version still runs. An empty table then counts as one with rows, and a reducer that it
    /// schedules as one with calls.
    /// </param>
    /// <exception cref="JournalStoreException">The store cannot be read.</exception>
    public static SchemaPlan Preview(
        WorldDefinition definition,
        IJournalStore store,
        bool dropRemovedTables = false,
        bool isInUse = false
    )
    {
        definition = definition.ForServer();
        foreach (var number in store.Snapshots())
        {
            if (!StoredSnapshotReader.TryReadHeader(store.ReadSnapshot(number).FirstOrDefault().Span, out var header))
            {
                continue;
            }
            var migration = new WorldMigration(header!, definition);
            var comparison = new SchemaComparison(header!, migration, definition, dropRemovedTables, loaded: null)
            {
                IsInUse = isInUse,
            };
            var plan = comparison.Run();
            if (!comparison.NeedsRows)
            {
                return plan;
            }
            var recovery = new RecoveryOptions { DropRemovedTables = dropRemovedTables };
            var loading = new Loading(definition, store, recovery);
            loading.Run();
            return isInUse && plan.IsRefused && !loading.Plan.IsRefused ? plan : loading.Plan;
        }
        return new SchemaPlan([]);
    }

    /// <summary>Opens a world, or begins a new one in an empty store.</summary>
    /// <exception cref="SchemaRefusedException">A step of the schema plan cannot be applied.</exception>
    /// <exception cref="JournalStoreException">
    /// The store cannot be used, nothing in it can be read, or it has a <see cref="JournalStoreException.Loss"/>.
    /// </exception>
    public static RecoveredWorld Open(
        WorldDefinition definition,
        IJournalStore store,
        ITransactorOutput? output = null,
        TransactorOptions? options = null,
        RecoveryOptions? recovery = null
    )
    {
        options ??= new TransactorOptions();
        recovery ??= new RecoveryOptions();
        definition = definition.ForServer();
        var loading = new Loading(definition, store, recovery);
        loading.Run();
        if (loading.Loss is { } loss && !recovery.AcceptsLoss)
        {
            throw new JournalStoreException(loading.Damage!, loss);
        }
        if (loading.Plan.IsRefused)
        {
            throw loading.Plan.ToException("its world");
        }
        var damagedCopy = loading.Damage is null ? null : store.SetAside();
        var transactor = new Transactor(loading.Target, loading.Position, options, output);
        if (loading.Damage is not null || loading.Snapshot == 0)
        {
            WriteSnapshot(transactor, store);
        }
        else if (!loading.Header!.Describes(definition, loading.Target.Retained))
        {
            try
            {
                // The next version is compared with this one, even after a harmless change.
                AppendEmptyGroup(transactor.Journal, store);
                WriteSnapshot(transactor, store, keepsFallback: !loading.NeedsMigration);
            }
            catch (JournalStoreException exception) when (exception.Full && loading.Plan.IsEmpty)
            {
                // The stored schemas still fit the rows, so a full journal need not keep the world from opening.
            }
        }
        return new(transactor, loading.Plan, loading.Damage, damagedCopy, loading.Snapshot, loading.Transactions);
    }

    /// <summary>
    /// Stores a transaction without changes, so that the next snapshot gets an unused number. A snapshot must not
    /// overwrite the one that the world was opened from: a crash, or a part left over, would damage both.
    /// </summary>
    /// <exception cref="JournalStoreException">The write failed; the transaction is undone.</exception>
    private static void AppendEmptyGroup(JournalQueue journal, IJournalStore store)
    {
        journal.Probe();
        var group = journal.TakeGroup()!;
        try
        {
            store.Append(group.Number, group.Bytes.Span);
        }
        catch (JournalStoreException exception)
        {
            journal.Failed(group, exception.Message);
            throw;
        }
        journal.Persisted(group);
    }

    private static void WriteSnapshot(Transactor transactor, IJournalStore store, bool keepsFallback = true)
    {
        transactor.Journal.RequestSnapshot();
        var snapshot = transactor.Journal.TakeSnapshot()!;
        snapshot.KeepsFallback = keepsFallback;
        snapshot.WriteAll(store);
    }

    /// <summary>Reads a store: the snapshot, then groups until the end or to damage.</summary>
    internal sealed class Loading(WorldDefinition definition, IJournalStore store, RecoveryOptions recovery)
    {
        private bool _stopped;

        // The last group that the journal is known to have had, and the records that were read from a damaged one.
        private ulong _lastGroup;
        private int _recordsKept;

        // The first header that could be read. If the rest of its snapshot is damaged, it still describes later groups.
        private StoredSnapshotHeader? _schemas;
        private WorldMigration? _migration;

        public SnapshotTarget Target { get; private set; } = new(definition, [], false);

        public SchemaPlan Plan { get; private set; } = new([]);

        /// <summary>The header of the loaded snapshot; null for an empty store.</summary>
        public StoredSnapshotHeader? Header { get; private set; }

        /// <summary>Whether stored rows have to be converted, which <see cref="Run"/> does in memory.</summary>
        public bool NeedsMigration => _migration?.IsNeeded == true;

        public JournalDamage? Damage { get; private set; }

        /// <summary>What the journal has acknowledged and cannot supply; null if that is nothing.</summary>
        public JournalLoss? Loss { get; private set; }

        public ulong Snapshot { get; private set; }

        public long Transactions { get; private set; }

        /// <summary>Called for each good record before its changes are applied.</summary>
        public RecordVisitor? Visitor { get; init; }

        /// <summary>Whether to start from the oldest snapshot, as a replay does, instead of the newest.</summary>
        public bool FromOldest { get; init; }

        /// <summary>Called when the snapshot is loaded.</summary>
        public Action<SnapshotTarget>? Loaded { get; init; }

        /// <summary>How far the journal has been read.</summary>
        public JournalPosition Position { get; } = new();

        /// <summary>Keeps reading after a refusal, so that the plan lists everything that has to change.</summary>
        public void Run()
        {
            LoadSnapshot();
            Loaded?.Invoke(Target);
            if (FromOldest)
            {
                // A replay runs reducers, which must not see rows of another version.
                Compare(loaded: null);
                if (Plan.IsRefused || NeedsMigration)
                {
                    return;
                }
            }
            ApplyGroups();
            CheckEnd();
            AppendPending();
            if (!FromOldest)
            {
                _migration?.Apply(Target);
            }
            Compare(FromOldest ? null : Target);
        }

        private void Compare(SnapshotTarget? loaded) =>
            Plan = Target.Complete(
                _schemas is null
                    ? new SchemaPlan([])
                    : new SchemaComparison(_schemas, _migration!, definition, recovery.DropRemovedTables, loaded).Run()
            );

        private void AppendPending()
        {
            // A journal that has lost groups has nothing for these records to follow.
            if (Loss is not null || recovery.Pending.Count == 0)
            {
                return;
            }
            var group = new JournalGroup();
            group.AddAfter(
                Position.Transaction,
                [.. recovery.Pending.SelectMany(pending => pending.Records.ToArray())]
            );
            if (!group.IsEmpty)
            {
                group.Complete(Position.NextGroup, Position.Head);
                // A damaged journal is replaced by a snapshot, which then has these records.
                if (Damage is null)
                    store.Append(group.Number, group.Bytes.Span);
                ApplyGroup(new StoredGroup(group.Number, group.Bytes));
            }
        }

        private void ApplyGroups()
        {
            try
            {
                foreach (var stored in store.ReadGroups(Position.NextGroup))
                {
                    ApplyGroup(stored);
                    if (_stopped)
                    {
                        return;
                    }
                }
            }
            catch (JournalStoreException exception) when (exception.Damaged)
            {
                Damage = new JournalDamage(Position.NextGroup, Position.Transaction + 1, -1, exception.Message);
                // Only the store's own count can show that the damage is in no group.
                _stopped = store.LastAppended == 0;
            }
        }

        /// <summary>
        /// Compares the end of what was read with everything else that shows how far the journal went.
        /// </summary>
        private void CheckEnd()
        {
            // The shared tables may be one group ahead of the one that was being written.
            var sharedGroup = recovery.Pending is [{ Group: > 2 and var group }, ..] ? group - 2 : 0;
            _lastGroup = Math.Max(_lastGroup, Math.Max(store.LastAppended, sharedGroup));
            var isWhole = !_stopped && Position.NextGroup > _lastGroup;
            if (isWhole && store.Doubt is { } doubt)
            {
                Stop(new(Position.NextGroup, Position.Transaction + 1, -1, doubt));
                Loss = new JournalLoss(Transactions: 0, IsExact: false);
            }

            if (isWhole)
                return;
            if (Damage is not { Transaction: > 0 })
            {
                var reason = $"it ends there, but had {_lastGroup} groups";
                Stop(new(Position.NextGroup, Position.Transaction + 1, -1, reason));
            }

            Loss = JournalLoss.Count(store, Position.NextGroup, _recordsKept, _lastGroup);
        }

        private void LoadSnapshot()
        {
            IReadOnlyList<ulong> numbers;
            try
            {
                numbers = store.Snapshots();
            }
            catch (JournalStoreException exception) when (exception.Damaged)
            {
                throw new JournalStoreException(
                    $"Nothing in this journal can be read ({exception.Message}). Move it elsewhere to start over.",
                    true,
                    false,
                    exception
                );
            }
            _lastGroup = numbers is [> 0 and var newest, ..] ? newest - 1 : 0;
            foreach (var number in FromOldest ? numbers.Reverse() : numbers)
            {
                string? problem;
                SnapshotTarget? target = null;
                StoredSnapshotHeader? header = null;
                try
                {
                    problem = StoredSnapshotReader.TryRead(
                        store.ReadSnapshot(number),
                        found =>
                        {
                            header = found;
                            _schemas ??= found;
                            _migration ??= new WorldMigration(found, definition);
                            return new SnapshotTarget(definition, found.Tables, recovery.DropRemovedTables, _migration);
                        },
                        out target
                    );
                }
                catch (JournalStoreException exception) when (exception.Damaged)
                {
                    problem = exception.Message;
                }
                if (problem is null)
                {
                    Header = header;
                    Target = target!;
                    Snapshot = number;
                    Position.NextGroup = header!.Number;
                    Position.Transaction = header.Transaction;
                    Position.WorldTimeMs = header.WorldTimeMs;
                    Position.Head = [.. header.Head];
                    return;
                }
                Damage ??= new JournalDamage(number, 0, -1, $"snapshot {number}: {problem}");
            }
            if (numbers.Count > 0)
            {
                throw new JournalStoreException(
                    $"No snapshot in this journal can be read ({Damage!.Reason}). Move it elsewhere to start over.",
                    true,
                    false,
                    new InvalidDataException()
                );
            }
        }

        private void ApplyGroup(in StoredGroup stored)
        {
            if (stored.Group != Position.NextGroup)
            {
                var reason = $"the group is missing; the next stored group is {stored.Group}";
                Stop(new JournalDamage(Position.NextGroup, Position.Transaction + 1, -1, reason));
                return;
            }
            var reader = new GroupReader(
                stored.Bytes.Span,
                Position.NextGroup,
                Position.Transaction + 1,
                Position.Head
            );
            var first = Transactions;
            while (reader.MoveNext())
            {
                var record = reader.Current;
                Visitor?.Invoke(record);
                Target.Apply(record);
                Position.Transaction = record.Transaction;
                Position.WorldTimeMs = record.WorldTimeMs;
                Transactions++;
            }
            if (reader.Damage is not null)
            {
                _recordsKept = (int)(Transactions - first);
                Stop(reader.Damage);
                return;
            }
            Position.Head = reader.Head.ToArray();
            Position.NextGroup++;
        }

        private void Stop(JournalDamage damage)
        {
            Damage = damage;
            _stopped = true;
        }
    }
}

internal delegate void RecordVisitor(in RecordView record);
