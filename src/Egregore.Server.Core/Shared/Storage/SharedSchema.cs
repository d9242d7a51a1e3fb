using System.Text;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Core.Shared;

/// <summary>
/// Compares the stored shared tables with this version of the game, and migrates them. It loads a whole table that
/// loads on demand only if its rows have to be converted, or its indexes rebuilt.
/// </summary>
internal sealed class SharedSchema
{
    private const int PageRows = 10_000;

    // These rows show whether a table's keys still fit.
    private const int SampleRows = 64;

    private const int LeaseMs = 30_000;
    private const int LeaseRequestsMax = 10_000;

    private readonly WorldDefinition _definition;
    private readonly ISharedStore _store;
    private readonly Dictionary<uint, string> _layouts = [];
    private readonly Dictionary<byte[], long[]> _stamps = new(EntryKeys.Comparer);

    // The tables whose entries are replaced, by the ids under which they are stored.
    private readonly Dictionary<uint, TableDefinition> _rebuilt = [];
    private readonly SnapshotTarget _loaded;
    private readonly byte[]? _stored;
    private readonly int _leaseMs;
    private long _position;

    private SharedSchema(
        WorldDefinition definition,
        ISharedStore store,
        int leaseMs,
        bool loadsRows = true,
        bool isInUse = false
    )
    {
        _definition = definition;
        _store = store;
        _leaseMs = leaseMs;
        Entry = _stored = Read([EntryKeys.Under(EntryKeys.Schema)])[0].FirstOrDefault().Value;
        _loaded = _stored is null
            ? new SnapshotTarget(definition, [], dropRemovedTables: false)
            : Load(_stored, loadsRows, isInUse);
    }

    public SchemaPlan Plan { get; private set; } = new([]);

    /// <summary>The stored schema's entry, as this version has found or written it.</summary>
    public byte[]? Entry { get; private set; }

    /// <summary>Whether this version can use the entries as they are.</summary>
    public bool Fits { get; private set; } = true;

    /// <summary>The definition in which exactly the shared tables are durable.</summary>
    /// <param name="game">An instance that no world uses.</param>
    /// <param name="seed">The worlds' seed.</param>
    public static WorldDefinition Define(Game game, ulong seed = 0) =>
        WorldBuilder.Define(
            game.Name,
            game.Version,
            world =>
            {
                game.Define(world);
                world.IsSharedJournal = true;
            },
            new WorldOptions { Seed = seed }
        );

    /// <summary>Whether a version of the game has stored shared tables.</summary>
    /// <exception cref="JournalStoreException">The store cannot be read.</exception>
    public static bool IsIn(ISharedStore store) => store.Exchange(new SharedRequest([])).Position > 0;

    /// <summary>Finds out what <see cref="Migrate"/> would do, and changes nothing.</summary>
    /// <exception cref="JournalStoreException">The store cannot be read.</exception>
    public static SharedSchema Preview(WorldDefinition definition, ISharedStore store, bool isInUse = false) =>
        new(definition, store, 0, isInUse: isInUse);

    /// <summary>Makes the store fit this version. Other nodes cannot write meanwhile.</summary>
    /// <exception cref="SchemaRefusedException">This version cannot migrate the rows. Nothing was changed.</exception>
    /// <exception cref="JournalStoreException">The store cannot be used.</exception>
    public static SharedSchema Migrate(WorldDefinition definition, ISharedStore store, long nowMs)
    {
        // A usual start does not hold up the other nodes.
        var stored = new SharedSchema(definition, store, leaseMs: 0, loadsRows: false);
        if (stored._stored is not null && stored.Describe().SequenceEqual(stored._stored))
            return Preview(definition, store).Accepted();
        for (var requests = 0; !store.Exchange(new SharedRequest([]) { LeaseMs = LeaseMs }).HasLease; requests++)
        {
            if (requests == LeaseRequestsMax)
                throw new JournalStoreException("another node is still migrating the shared tables");
        }

        try
        {
            var schema = new SharedSchema(definition, store, LeaseMs).Accepted();
            schema.Write(nowMs);
            return schema;
        }
        finally
        {
            store.Exchange(new SharedRequest([]));
        }
    }

    /// <summary>Whether a table has entries of its own.</summary>
    public static bool IsStored(TableDefinition table) => table.IsShared || table.LoadsOnDemand;

    private static string LayoutOf(TableDefinition table) => table.LoadsOnDemand ? $"on demand;{table.Selectors}" : "";

    private static string RulesOf(ISharedRowsCheck check) =>
        $"{JournalFormat.Crc32C(Encoding.UTF8.GetBytes(check.Rules))}";

    /// <exception cref="SchemaRefusedException">This version cannot migrate the rows.</exception>
    public SharedSchema Accepted() =>
        Plan.IsRefused
            ? throw new SchemaRefusedException($"In the shared tables: {Plan.ToException("its world").Message}")
            : this;

    /// <summary>The rules of a module's check are stored as the layout of the complement of its table's id.</summary>
    private IEnumerable<(uint Table, ISharedRowsCheck Check)> Checks() =>
        from check in _definition.Modules.OfType<Module>().Select(one => one.SharedRowsCheck).OfType<ISharedRowsCheck>()
        join table in _definition.DurableTables on check.Table equals table.Name
        select (table.Id, check);

    private void Write(long nowMs)
    {
        var change = new EntryChange(EntryKeys.Schema, _stored, Entry = Describe());
        var record = new ChangeLog(nowMs, [], [change]).ToRecord(_position, _position);
        SharedEntry schema = new(change.Key, change.After);
        if (_stored is null || _rebuilt.Count > 0)
        {
            var ids = _rebuilt.Keys.Union(_rebuilt.Values.Select(table => table.Id));
            var deleted = ids.Select(EntryKeys.Of).Append(EntryKeys.Schema).Select(key => EntryKeys.Under(key));
            var added = _rebuilt.SelectMany(table => EntriesOf(table.Key, table.Value)).Append(schema);
            _store.Rewrite(record, deleted, added);
        }
        else if (!EntryKeys.Comparer.Equals(change.Before, change.After))
        {
            if (!_store.Exchange(new SharedRequest([]) { Write = new(record, [schema], []) }).IsStored)
                throw new JournalStoreException("another node has changed the shared tables meanwhile");
        }
    }

    /// <summary>The schema's entry: the header of a snapshot, and then each table's layout.</summary>
    private byte[] Describe()
    {
        SnapshotJob.OfRows(_definition, [], _loaded.Retained, 0, 0).Next(out var header);
        var writer = new PartWriter();
        writer.UInt32((uint)header.Length);
        writer.Raw(header.Span);
        foreach (var table in _definition.DurableTables)
            _layouts[table.Id] = LayoutOf(table);
        foreach (var (table, check) in Checks())
            _layouts[~table] = RulesOf(check);
        foreach (var (id, layout) in _layouts.OrderBy(table => table.Key))
        {
            writer.UInt32(id);
            writer.Text(layout);
        }

        return writer.Written.ToArray();
    }

    private SnapshotTarget Load(byte[] schema, bool loadsRows, bool isInUse)
    {
        var reader = new PartReader(schema);
        if (!StoredSnapshotReader.TryReadHeader(reader.Raw(reader.UInt32()), out var header))
            throw StoredRow.Damaged("the schema");
        while (!reader.IsEnd)
            _layouts[reader.UInt32()] = reader.Text();
        var migration = new WorldMigration(header!, _definition);
        var loaded = new SnapshotTarget(_definition, header!.Tables, dropRemovedTables: false, migration);
        foreach (var pair in migration.Tables.Where(pair => IsStored(pair.Table)))
        {
            // The key counters move with a renamed table.
            var isCounters = migration.Tables.Exists(other => other.IsRenamed && other.Table.Counters == pair.Table);
            if (pair.IsNeeded || isCounters || _layouts.GetValueOrDefault(pair.Stored.Id) != LayoutOf(pair.Table))
                _rebuilt[pair.Stored.Id] = pair.Table;
        }

        if (!loadsRows)
            return loaded;
        var checks = Checks().Where(one => _layouts.GetValueOrDefault(~one.Table) != RulesOf(one.Check)).ToList();
        var heads = Read([.. header.Tables.Select(table => EntryKeys.Under(new TableGeneration(table.Id, 0).HeadKey))]);
        Dictionary<uint, TableGeneration> generations = [];
        foreach (var (table, head) in header.Tables.Zip(heads))
        {
            (generations[table.Id], var count) = TableGeneration.Read(table.Id, head.FirstOrDefault().Value);
            var needsAll = _rebuilt.ContainsKey(table.Id) || checks.Exists(one => one.Table == table.Id);
            loaded.Unloaded[table.Id] = needsAll ? 0 : Math.Max(0, count - SampleRows);
        }

        var ranges = header
            .Tables.Select(table =>
                EntryKeys.Under(
                    generations[table.Id].Of(EntryKeys.Row),
                    loaded.Unloaded[table.Id] > 0 ? SampleRows : PageRows
                )
            )
            .ToArray();
        foreach (var (table, range, page) in header.Tables.Zip(ranges, Read(ranges)))
            LoadRows(table.Id, range, page, loaded);

        migration.Apply(loaded);
        Plan = loaded.Complete(
            new SchemaComparison(header, migration, _definition, false, loaded) { IsInUse = isInUse }.Run()
        );
        // A version that drains goes on beside rows that only its successor can read.
        Fits = !Plan.IsRefused && _rebuilt.Count == 0;
        var refusals =
            from one in checks
            from problem in one.Check.FindProblems(loaded.Db, _definition.RemovedTables)
            select new SchemaStep(SchemaStepKind.Refuse, one.Check.Table, problem);
        Plan = new([.. Plan.Steps, .. refusals]);
        return loaded;
    }

    private void LoadRows(uint table, KeyRange range, List<SharedEntry> page, SnapshotTarget loaded)
    {
        while (true)
        {
            foreach (var (_, value) in page)
            {
                var stored = new StoredRow(value!);
                loaded.Apply(table, stored.Key, stored.Row, delete: false);
                if (!stored.Stamps.IsEmpty)
                    _stamps[StoredRow.KeyOf(table, stored.Key)] = [.. stored.Stamps];
            }

            if (page.Count < PageRows)
                return;
            page = Read([range with { From = [.. page[^1].Key, 0] }])[0];
        }
    }

    private IReadOnlyList<List<SharedEntry>> Read(KeyRange[] ranges)
    {
        var reply = _store.Exchange(new SharedRequest(ranges) { LeaseMs = _leaseMs });
        if (_leaseMs > 0 && !reply.HasLease)
            throw new JournalStoreException("the migration of the shared tables was too slow; stop the other nodes");
        _position = reply.Position;
        return reply.Entries;
    }

    private IEnumerable<SharedEntry> EntriesOf(uint storedId, TableDefinition definition)
    {
        var table = _loaded.Db.Find(definition.Id)!;
        return definition.LoadsOnDemand
            ? new OnDemandTable(table, new EntryCache(), () => 0).Build(table.Objects, StampsOf)
            : table.Objects.Select(row => new SharedEntry(StoredRow.KeyOf(table, row), StoredRow.Encode(table, row)));

        long[] StampsOf(object row) => _stamps.GetValueOrDefault(StoredRow.KeyOf(storedId, table.KeyBytes(row)), []);
    }
}
