using System.ComponentModel;
using Egregore.World.Journal;
using Egregore.World.Zones;

namespace Egregore.World;

/// <summary>What a replay found.</summary>
/// <param name="Snapshot">The snapshot it began from.</param>
/// <param name="Transactions">The number of transactions replayed.</param>
/// <param name="Mismatches">The first hundred transactions whose changes differ from the journal's.</param>
/// <param name="MismatchCount">The total number of transactions that differ.</param>
/// <param name="StateHash">The hash of the state after re-running the reducers.</param>
/// <param name="JournalHash">The hash of the state after applying the journal's changes.</param>
/// <param name="Damage">Where the journal is damaged, or null; the replay ends there.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ReplayReport(
    ulong Snapshot,
    long Transactions,
    IReadOnlyList<ReplayMismatch> Mismatches,
    long MismatchCount,
    string StateHash,
    string JournalHash,
    JournalDamage? Damage
)
{
    /// <summary>Whether re-running the reducers gave exactly the same state.</summary>
    public bool IsEqual => MismatchCount == 0 && StateHash == JournalHash;
}

/// <summary>A transaction whose replay differs from the journal.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ReplayMismatch(ulong Transaction, string Reducer, string Reason);

/// <summary>
/// Replays a journal from its oldest snapshot, running each reducer with its recorded arguments, sender, time and
/// random key. It compares each transaction's changes with the journal's byte for byte, and finally compares the hash
/// of all tables. It never writes to the store.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class JournalReplay
{
    private const int MismatchesMax = 100;

    /// <summary>Replays a store under a game's rules.</summary>
    /// <exception cref="JournalStoreException">The store cannot be read.</exception>
    /// <exception cref="SchemaRefusedException">The rows belong to a different version of the game.</exception>
    public static ReplayReport Run(WorldDefinition definition, IJournalStore store)
    {
        definition = definition.ForServer();
        Rerun? rerun = null;
        var loading = new WorldRecovery.Loading(definition, store, new RecoveryOptions())
        {
            FromOldest = true,
            Loaded = target => rerun = new Rerun(target.Db),
            Visitor = (in RecordView record) => rerun!.Run(record),
        };
        loading.Run();
        if (loading.Plan.IsRefused)
        {
            throw new SchemaRefusedException(
                "This journal is from another version of the game:\n  " + string.Join("\n  ", loading.Plan.Preview())
            );
        }
        if (loading.NeedsMigration)
        {
            throw new SchemaRefusedException(
                "This journal has not been migrated yet. Replay it with the version of the game that wrote it."
            );
        }
        return new ReplayReport(
            loading.Snapshot,
            loading.Transactions,
            rerun!.Mismatches,
            rerun.MismatchCount,
            Convert.ToHexStringLower(rerun.Db.StateHash()),
            Convert.ToHexStringLower(loading.Target.Db.StateHash()),
            loading.Damage
        );
    }

    /// <summary>The numbers that one call drew, from the key in its record.</summary>
    private sealed class RecordedRandom : ICallRandom
    {
        private readonly ChaCha20 _stream = new();

        public ulong Counter { get; set; }

        public RecordedRandom Of(ReadOnlySpan<byte> key)
        {
            _stream.Reset(key);
            return this;
        }

        public void BeginCall() { }

        public ulong NextUInt64() => _stream.NextUInt64();
    }

    /// <summary>The second database, in which reducers run.</summary>
    private sealed class Rerun
    {
        private readonly Simulation _simulation;
        private readonly JournalGroup _group = new();
        private readonly RecordedRandom _random = new();
        private readonly PartWriter _scratch = new();
        private readonly bool _hasSharedTables;

        public Rerun(Database start)
        {
            _simulation = new Simulation(new Database(start.Definition), new TransactorOptions());
            Db.CopyFrom(start);
            // The rooms of a game with zones are whole worlds.
            if (Db.Definition is { ZoneCells: > 0, Options.Room.Length: 0 })
                Db.Partition = new ReplayedPartition(Db);
            // These calls have succeeded once. Allocations vary with the JIT, and steps with the state of caches.
            var budget = Db.Meter.Budget;
            Db.Meter.Budget = budget with { StepsMax = 2 * budget.StepsMax, BytesMax = 4 * budget.BytesMax };
            _hasSharedTables = start.Definition.Tables.Any(table => table.IsShared);
        }

        public Database Db => _simulation.Db;

        public List<ReplayMismatch> Mismatches { get; } = [];

        public long MismatchCount { get; private set; }

        public void Run(in RecordView record)
        {
            if (record.Kind is RecordKind.Border or RecordKind.Departed or RecordKind.Arrived)
            {
                _simulation.Apply(record.ReadChanges());
                return;
            }
            var name = System.Text.Encoding.UTF8.GetString(record.Reducer);
            RecordedReads.Load(record.Reads, Db);
            var problem = Execute(record, name);
            RecordedReads.Load(default, Db);
            if (problem is null)
            {
                return;
            }
            if (MismatchCount++ < MismatchesMax)
            {
                Mismatches.Add(new ReplayMismatch(record.Transaction, name, problem));
            }
            // Continue from the journal's state, so that each difference is reported only once.
            _simulation.Apply(record.ReadChanges());
        }

        private string? Execute(in RecordView record, string name)
        {
            _simulation.Random = record.RandomKey.IsEmpty ? null : _random.Of(record.RandomKey);
            _simulation.Avatars.Load(record.States);
            (_simulation.WorldTimeMs, _simulation.Transaction) = (record.WorldTimeMs, record.Transaction - 1);
            var reducer = name.Length == 0 ? null : Db.Definition.FindReducer(name);
            var arguments = reducer?.ReadArguments(record.Arguments);
            if (name.Length > 0 && arguments is null)
            {
                return reducer is null
                    ? "this version of the game has no such reducer"
                    : "the arguments do not match this reducer";
            }
            try
            {
                var isScheduled = record.Kind == RecordKind.Scheduled;
                _simulation.Begin(
                    new Invocation(reducer, arguments!, record.Sender)
                    {
                        Scheduled = isScheduled ? new ScheduledId(record.ScheduledAtMs, record.Session) : null,
                    }
                );
                _group.Clear();
                _group.Add(
                    new TransactionRecord
                    {
                        Kind = record.Kind,
                        Transaction = record.Transaction,
                        WorldTimeMs = record.WorldTimeMs,
                        Reducer = record.Reducer,
                        Arguments = record.Arguments,
                    },
                    Db.Changes
                );
                if (
                    _group.LastChanges.SequenceEqual(record.Changes)
                    && (!_hasSharedTables || RecordedReads.RecordOrCheckSharedChanges(Db, _scratch))
                )
                {
                    _simulation.Commit();
                    return null;
                }
                _simulation.Abort();
                return "its changes differ";
            }
#pragma warning disable CA1031 // Whatever a reducer throws in a replay is a difference to report.
            catch (Exception exception)
#pragma warning restore CA1031
            {
                _simulation.Abort();
                return $"it threw: {exception.Message}";
            }
        }
    }
}
