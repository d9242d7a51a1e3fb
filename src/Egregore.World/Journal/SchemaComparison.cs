namespace Egregore.World.Journal;

/// <summary>
/// Compares a snapshot's header with this version of the game. Some changes matter only if a table has rows or a
/// reducer has scheduled calls; <see cref="NeedsRows"/> tells whether the header alone was enough.
/// </summary>
/// <param name="stored">The header of the snapshot.</param>
/// <param name="migration">Pairs its tables with the game's; it has been applied to a loaded world.</param>
/// <param name="definition">This version of the game.</param>
/// <param name="dropRemovedTables">Whether the host asked to delete the rows of removed tables.</param>
/// <param name="loaded">The world after its last transaction; null to assume that it is empty.</param>
internal sealed class SchemaComparison(
    StoredSnapshotHeader stored,
    WorldMigration migration,
    WorldDefinition definition,
    bool dropRemovedTables,
    SnapshotTarget? loaded
)
{
    private const string Missing =
        "the game no longer has it. Keep it until the calls have run; its body can call the new reducer, or be empty "
        + "to discard them";

    private readonly List<SchemaStep> _steps = [];

    /// <summary>After <see cref="Run"/>: whether the plan depends on the world's rows.</summary>
    public bool NeedsRows { get; private set; }

    /// <summary>Whether the stored version still runs, so that it may yet write rows and schedule calls.</summary>
    public bool IsInUse { get; init; }

    public SchemaPlan Run()
    {
        foreach (var table in definition.DurableTables)
        {
            if (migration.Tables.Find(candidate => candidate.Table == table) is { } pair)
            {
                CompareTable(pair);
            }
            else
            {
                Add(SchemaStepKind.AddTable, table.Name, "begins empty");
            }
        }
        foreach (var old in stored.Tables.Where(old => migration.Of(old.Id) is null))
        {
            RemoveTable(old);
        }
        CompareReducers();
        RefuseSplitZone();
        var cells = stored.ZoneCells;
        if (cells != definition.ZoneCells && definition.Tables.Any(table => HasRows(table.Id)))
        {
            Add(
                SchemaStepKind.Refuse,
                "zones",
                $"ZoneCells was {cells} and is now {definition.ZoneCells}, so stored rows would be in the wrong zones. "
                    + $"Write 'public override int ZoneCells => {cells};'"
            );
        }
        return new SchemaPlan([.. _steps]);
    }

    private void RefuseSplitZone()
    {
        if (!stored.Tables.Any(old => old is { Name: SplitZoneCheck.QuadrantsTable, IsKept: false }))
            return;
        NeedsRows = true;
        if (loaded is not null && SplitZoneCheck.FindProblem(loaded) is { } problem)
            Add(SchemaStepKind.Refuse, "zones", problem);
    }

    private void CompareTable(TableMigration pair)
    {
        var (old, table) = (pair.Stored, pair.Table);
        NeedsRows |= pair.IsNeeded;
        if (pair.IsRenamed)
        {
            Add(SchemaStepKind.RenameTable, table.Name, $"takes over {Count(Rows(table.Id), "row")} of {old.Name}");
        }
        if (old.IsKept)
        {
            Add(SchemaStepKind.AddTable, table.Name, "was added again; its old rows are restored");
        }
        if (old.KeyType != table.KeyType && !pair.Converts && !pair.Steps.Exists(LayoutComparison.ChangesBytes))
        {
            Add(
                SchemaStepKind.Refuse,
                table.Name,
                $"its key was {old.KeyType} and is now {table.KeyType}. Change it back, or convert the rows "
                    + "in a [Migration] method"
            );
        }
        // The conversion from a struct to its key is code, so it can be checked only against the stored rows.
        NeedsRows |= table
            .Layout()
            .Members.Exists(field =>
                field.IsKey
                && table.Layout().TypeOf(field) is { IsStruct: true }
                && SchemaWording.Type(field.Type) != table.KeyType
            );
        _steps.AddRange(pair.Steps);
        if (pair.Summary is { } summary)
        {
            _steps.Add(summary);
        }
        foreach (var problem in PrivacyComparison.FindRevelations(old, table, () => RowsText(table.Id, "row")))
        {
            if (HasRows(table.Id))
                Add(SchemaStepKind.Refuse, table.Name, problem);
        }
    }

    private void RemoveTable(StoredTable old)
    {
        if (dropRemovedTables)
        {
            Add(SchemaStepKind.DropTable, old.Name, "was removed from the game; its rows are dropped");
            return;
        }
        // A table that was already set aside, and stays that way, needs no step.
        if (old.IsKept)
        {
            return;
        }
        var isDeclared = definition.RemovedTables.Any(name => SchemaWording.IsSameName(name, old.Name));
        if (old.Name[0] == '$' || isDeclared || !HasRows(old.Id))
        {
            Add(SchemaStepKind.KeepTable, old.Name, "was removed from the game; its rows are set aside");
            return;
        }
        var property = SchemaWording.Pascal(old.Name);
        if (definition.AllTables.FirstOrDefault(table => table.Id == old.Id) is { } unstored)
        {
            // Only the definition of the shared tables has the table of ranked names.
            var isRescoped =
                unstored.IsShared || definition.AllTables.Any(table => table.Name == EngineNames.RankedNames);
            var change = isRescoped
                ? "now has a different Scope. Change it back"
                : "is no longer durable. Make it durable again";
            Add(
                SchemaStepKind.Refuse,
                old.Name,
                $"the table has {RowsText(old.Id, "stored row")}, and {change}, or "
                    + $"write [RemovedTable(\"{property}\")] on the game's class to set the rows aside"
            );
            return;
        }
        Add(
            SchemaStepKind.Refuse,
            old.Name,
            $"the table has {RowsText(old.Id, "row")}, and the game no longer has it. "
                + $"If its record was renamed, write [RenamedFrom(\"{property}\")] on the record. To remove the table, "
                + $"write [RemovedTable(\"{property}\")] on the game's class"
        );
    }

    private void CompareReducers()
    {
        foreach (var old in stored.Reducers)
        {
            var changes = migration.CallSteps.GetValueOrDefault(old.Name);
            if (changes is { Count: 0 } || old.Name == StoredSnapshotHeader.ScheduledEntry)
            {
                continue;
            }
            var calls = Calls().Count(call => call.Reducer == old.Name);
            if (calls == 0 && !(IsInUse && stored.Schedules(old.Name)))
            {
                continue;
            }
            if (changes is null)
            {
                RefuseCalls(
                    old.Name,
                    calls,
                    $"{Missing}: {SchemaWording.Reducer(old.Name, TypeLayout.Of(old.Schema))}"
                );
            }
            foreach (var change in changes ?? [])
            {
                if (change.Kind == SchemaStepKind.Refuse)
                {
                    RefuseCalls(old.Name, calls, change.Text);
                }
                else if (calls > 0)
                {
                    Add(change.Kind, old.Name, $"{change.Text}, in {Count(calls, "scheduled call")}");
                }
            }
        }
    }

    private void RefuseCalls(string reducer, int calls, string text) =>
        Add(
            SchemaStepKind.Refuse,
            reducer,
            calls > 0
                ? $"reducer {SchemaWording.Pascal(reducer)} has {Count(calls, "scheduled call")}, and {text}"
                : $"the version that is still running schedules reducer {SchemaWording.Pascal(reducer)}, and {text}"
        );

    private bool HasRows(uint table) => Rows(table) > 0 || IsInUse;

    private string RowsText(uint table, string noun) =>
        Rows(table) > 0 ? Count(Rows(table), noun) : "future rows from the version that is still running";

    private int Rows(uint table)
    {
        NeedsRows = true;
        var count = loaded?.Db.FindDurable(table)?.Count ?? loaded?.Retained.Find(table)?.Rows.Count ?? 0;
        return count + (loaded?.Unloaded.GetValueOrDefault(table) ?? 0);
    }

    private IEnumerable<ScheduledCall> Calls()
    {
        NeedsRows = true;
        return loaded?.Db.Find(definition.Scheduled.Id)!.Objects.Cast<ScheduledCall>().Select(EffectCalls.Unwrap) ?? [];
    }

    private static string Count(int count, string noun) => SchemaWording.Count(count, noun);

    private void Add(SchemaStepKind kind, string table, string text) => _steps.Add(new SchemaStep(kind, table, text));
}
