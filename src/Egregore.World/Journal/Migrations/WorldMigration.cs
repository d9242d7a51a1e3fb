using Egregore.Protocol;

namespace Egregore.World.Journal;

/// <summary>
/// Converts what a journal holds to this version of the game, in memory: renamed tables, wider fields, and the rows of
/// a table's earlier version. Recovery then writes one snapshot, whose completion is the only commit.
/// </summary>
internal sealed class WorldMigration
{
    private const int HandoffBytesMax = 6 << 20;

    private readonly StoredSnapshotHeader _stored;
    private readonly WorldDefinition _definition;
    private readonly Dictionary<string, (string Name, TypeLayout Old, TypeLayout Now)> _calls = [];
    private bool _hasConvertedCalls;

    public WorldMigration(StoredSnapshotHeader stored, WorldDefinition definition)
    {
        _stored = stored;
        _definition = definition;
        var unclaimed = stored.Tables.ToList();
        // Renames come first, so that a new table can take the name that another one gives up.
        foreach (var table in definition.DurableTables.Where(table => stored.Tables.All(old => old.Id != table.Id)))
        {
            Claim(table, old => table.EarlierNames.Any(name => SchemaWording.IsSameName(name, old.Name)));
        }
        foreach (var table in definition.DurableTables)
        {
            Claim(table, old => old.Id == table.Id);
        }
        foreach (var old in stored.Reducers ?? [])
        {
            // Earlier releases allowed hyphens, which the name of a method cannot have.
            var reducer = definition.FindReducer(old.Name) ?? definition.FindReducer(old.Name.Replace('-', '_'));
            if (reducer?.Arguments is not { } arguments)
                continue;
            var (was, now) = (TypeLayout.Of(old.Schema), TypeLayout.Of(arguments));
            var steps = LayoutComparison.OfCalls(old.Name, was, now);
            if (reducer.Name != old.Name)
                steps.Add(new SchemaStep(SchemaStepKind.WidenField, old.Name, $"becomes {reducer.Name}"));
            CallSteps[old.Name] = steps;
            if (LayoutComparison.Widens(steps))
                _calls[old.Name] = (reducer.Name, was, now);
        }

        void Claim(TableDefinition table, Predicate<StoredTable> matches)
        {
            if (unclaimed.Find(matches) is { } old && unclaimed.Remove(old))
            {
                Tables.Add(new TableMigration(old, table));
            }
        }
    }

    /// <summary>The stored tables that the game still has.</summary>
    public List<TableMigration> Tables { get; } = [];

    /// <summary>For each stored reducer that the game still has: the changes that affect its scheduled calls.</summary>
    public Dictionary<string, List<SchemaStep>> CallSteps { get; } = [];

    /// <summary>Whether the journal's records cannot be read as they are.</summary>
    public bool IsNeeded => _hasConvertedCalls || Tables.Exists(table => table.IsNeeded);

    public TableMigration? Of(uint storedId) => Tables.Find(table => table.Stored.Id == storedId);

    /// <summary>Moves the held rows into their tables. Failures are added to the target's mismatches.</summary>
    public void Apply(SnapshotTarget target)
    {
        var db = target.Db;
        foreach (var table in Tables.Where(table => table.IsNeeded))
        {
            Try(() => Fill(table, target.Held.Find(table.Stored.Id)!, db.Find(table.Table.Id)!));
        }
        MoveKeyCounters(db);
        var calls = db.Table(_definition.Scheduled);
        foreach (
            var call in _calls.Count == 0
                ? []
                : calls.Rows.Where(call => _calls.ContainsKey(EffectCalls.Unwrap(call).Reducer)).ToArray()
        )
        {
            ((Table)calls).Put(Convert(call));
        }
        if (_definition.Moved is not null && (IsNeeded || _calls.Count > 0))
        {
            Try(() => ConvertHandoffs(db));
        }

        void Try(Action convert)
        {
            try
            {
                convert();
            }
            catch (MigrationException exception)
            {
                target.Refuse(exception.Table, exception.Message);
            }
        }
    }

    private static void Fill(TableMigration migration, RetainedTable held, Table table)
    {
        foreach (var (key, bytes) in held.Rows)
        {
            var count = table.Count;
            if (!migration.Converts)
            {
                if (!table.TryRestore(System.Convert.FromHexString(key), bytes))
                {
                    throw migration.Failure(bytes, "does not fit its key or the types of its fields");
                }
            }
            else if (migration.Convert(bytes, table) is { } row)
            {
                table.Put(row);
                if (table.Count == count)
                {
                    throw migration.Failure(bytes, "would get the key of another row, and overwrite it");
                }
            }
        }
    }

    private void MoveKeyCounters(Database db)
    {
        foreach (var table in Tables.Where(table => table is { IsRenamed: true, Table.Counters: not null }))
        {
            var counters = db.Table(table.Table.Counters!);
            if (counters.Find(table.Stored.Id) is { } counter)
            {
                counters.ApplyRow(table.Stored.Id, null);
                counters.ApplyRow(table.Table.Id, counter with { Owner = table.Table.Id });
            }
        }
    }

    private ScheduledCall Convert(ScheduledCall call)
    {
        var unwrapped = EffectCalls.Unwrap(call);
        if (!_calls.TryGetValue(unwrapped.Reducer, out var reducer))
        {
            return call;
        }
        _hasConvertedCalls = true;
        var arguments = StoredRecord.Read(reducer.Old, unwrapped.Arguments.Span).Write(reducer.Now);
        if (EffectCalls.Read(call) is { } effect)
            return call with { Arguments = (effect with { Arguments = arguments }).ToArray() };
        return call with { Reducer = reducer.Name, Arguments = arguments };
    }

    /// <summary>Converts the rows of players who have left this zone, and may not have arrived.</summary>
    private void ConvertHandoffs(Database db)
    {
        var players = db.Table(_definition.Moved!);
        foreach (var player in players.Rows.Where(player => player.Parcel.Length > 0).ToArray())
        {
            var reader = new PartReader(player.Parcel.Span);
            reader.UInt32();
            SessionState.Read(ref reader);
            var handoff = new PartWriter();
            handoff.Raw(player.Parcel.Span[..^reader.Left]);
            ConvertRows(player.Parcel.Span[^reader.Left..], handoff, db);
            if (handoff.Length > HandoffBytesMax)
            {
                throw new MigrationException(
                    "zones",
                    "the rows of a player in a zone handoff would be too large. Run the old version until it completes"
                );
            }
            ((Table)players).Put(player with { Parcel = handoff.Written });
        }
    }

    private void ConvertRows(ReadOnlySpan<byte> rows, PartWriter into, Database db)
    {
        var changes = new ChangeReader(rows);
        while (changes.MoveNext())
        {
            var id = changes.Table;
            if (Of(id) is not { } migration)
            {
                // Other rows are those of tables that are not durable, which a restart empties.
                if (_stored.Tables.FirstOrDefault(table => table.Id == id) is { } removed)
                {
                    throw new MigrationException(
                        removed.Name,
                        "its rows are in transit between two zones. Run the old version until they have arrived"
                    );
                }
                continue;
            }
            var table = db.Find(migration.Table.Id)!;
            if (migration.Convert(changes.Row, table) is { } row)
            {
                Zones.BorderWatch.Write(into, [(table, row is ScheduledCall call ? Convert(call) : row)]);
            }
        }
    }
}
