using Egregore.Protocol;

namespace Egregore.World.Journal;

/// <summary>The state that recovery loads into: the tables, the rows of removed tables, and the sessions.</summary>
internal sealed class SnapshotTarget
{
    private readonly HashSet<uint> _dropped = [];
    private readonly Dictionary<ulong, SessionState> _sessions = [];

    public SnapshotTarget(
        WorldDefinition definition,
        IReadOnlyList<StoredTable> stored,
        bool dropRemovedTables,
        WorldMigration? migration = null
    )
    {
        Db = new Database(definition);
        foreach (var table in migration?.Tables.Where(table => table.IsNeeded) ?? [])
        {
            Held.Add(table.Stored);
        }
        foreach (var table in stored)
        {
            if (Db.FindDurable(table.Id) is not null || Held.Find(table.Id) is not null)
            {
                continue;
            }
            if (dropRemovedTables)
            {
                _dropped.Add(table.Id);
            }
            else
            {
                Retained.Add(table);
            }
        }
    }

    public Database Db { get; }

    public RetainedTables Retained { get; } = new();

    /// <summary>Rows that wait for a migration, which converts only their last state.</summary>
    public RetainedTables Held { get; } = new();

    /// <summary>
    /// Why changes could not be applied, once for each table. Their checksums were right, so these are mismatches
    /// between the journal and the game, and never damage.
    /// </summary>
    public List<SchemaStep> Mismatches { get; } = [];

    /// <summary>For the shared tables: the number of each table's rows that stay in the store, by its id.</summary>
    public Dictionary<uint, int> Unloaded { get; } = [];

    public IEnumerable<SessionState> Sessions => _sessions.Values.OrderBy(session => session.Id);

    public void Add(SessionState session) => _sessions[session.Id] = session;

    public SessionState Session(ulong id, PeerId peer)
    {
        if (!_sessions.TryGetValue(id, out var session))
        {
            session = new SessionState(id, peer);
            _sessions.Add(id, session);
        }
        return session;
    }

    /// <summary>Applies one change, or adds to <see cref="Mismatches"/>.</summary>
    public void Apply(uint tableId, ReadOnlySpan<byte> key, ReadOnlySpan<byte> row, bool delete)
    {
        if (Held.Find(tableId) is { } held)
        {
            held.Apply(key, row, delete);
        }
        else if (Db.FindDurable(tableId) is { } table)
        {
            if (!(delete ? table.TryDeleteBytes(key) : table.TryRestore(key, row)))
            {
                Refuse(
                    table.Definition.Name,
                    delete || table.ReadRow(row) is not null
                        ? "stored rows would get different keys, and could overwrite each other. Put the key back "
                            + "on the field that had it, and convert it as before"
                        : "a stored row does not fit the types of its fields. Change them back, including the structs "
                            + "that they use"
                );
            }
        }
        else if (Retained.Find(tableId) is { } retained)
        {
            retained.Apply(key, row, delete);
        }
        else if (!_dropped.Contains(tableId))
        {
            Refuse($"table {tableId:x8}", "the journal has rows of a table that the game lacks. Restore the table");
        }
    }

    public void Refuse(string table, string text)
    {
        if (!Mismatches.Exists(misfit => misfit.Table == table))
        {
            Mismatches.Add(new SchemaStep(SchemaStepKind.Refuse, table, text));
        }
    }

    /// <summary>Adds the mismatches that no step explains, since a step has the better advice.</summary>
    public SchemaPlan Complete(SchemaPlan plan) =>
        new([
            .. plan.Steps,
            .. Mismatches.Where(misfit =>
                !plan.Steps.Any(step => step.Kind == SchemaStepKind.Refuse && step.Table == misfit.Table)
            ),
        ]);

    /// <summary>Applies a transaction without running its reducer.</summary>
    public void Apply(in RecordView record)
    {
        var changes = record.ReadChanges();
        while (changes.MoveNext())
        {
            Apply(changes.Table, changes.Key, changes.Row, changes.IsDelete);
        }
        switch (record.Kind)
        {
            case RecordKind.Connect:
                Session(record.Session, record.Sender);
                break;
            case RecordKind.Disconnect or RecordKind.Departed:
                _sessions.Remove(record.Session);
                break;
            case RecordKind.Arrived:
                var reader = new PartReader(record.Arguments);
                Add(SessionState.Read(ref reader));
                break;
            case RecordKind.Action when record.Session != 0:
                var session = Session(record.Session, record.Sender);
                session.Request = Math.Max(session.Request, record.Request);
                session.Remember(new Answer(record.Request, record.Transaction, RefusalCode.None, "", true));
                break;
        }
    }
}

/// <summary>The end of the last good transaction in a journal.</summary>
internal sealed class JournalPosition
{
    public ulong Transaction { get; set; }

    public long WorldTimeMs { get; set; }

    public ulong NextGroup { get; set; } = 1;

    public byte[] Head { get; set; } = new byte[JournalFormat.HashBytes];
}
