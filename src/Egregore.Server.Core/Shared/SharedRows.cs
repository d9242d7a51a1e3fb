using System.Buffers.Binary;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Core.Shared;

/// <summary>
/// The shared tables as this node knows them, with its changes that are not durable yet. Tables that
/// <see cref="TableDefinition.LoadsOnDemand">load on demand</see> read from the cache; the others are in memory as a
/// whole. Guarded by <see cref="SharedData.Gate"/>.
/// </summary>
internal sealed class SharedRows
{
    // What a part of a save takes beside its bytes: the row, its key and its index entries.
    private const int SavePartBytesEstimate = 512;

    // Deleting this many entries holds the gate for a few milliseconds.
    private const int SweptAtOnceMax = 1_000;

    private readonly OrderedDictionary<Table, OnDemandTable> _onDemand = [];

    // By ordinal: the last commit of this node that has changed a table, and the number of its changes.
    private readonly SharedCommit?[] _writtenBy;
    private readonly long[] _versions;
    private volatile SharedChanges _newest = new([], null);

    public SharedRows(WorldDefinition definition, int rowsMax)
    {
        Db = new Database(definition) { SharedRowsMax = rowsMax };
        var stored = Db.Tables.ToArray().Where(table => SharedSchema.IsStored(table.Definition)).ToArray();
        Resident = Array.FindAll(stored, table => !table.Definition.LoadsOnDemand);
        foreach (var table in stored.Except(Resident))
            table.Source = _onDemand[table] = new OnDemandTable(table, Cache, () => ++LastStamp);
        (_writtenBy, _versions) = (new SharedCommit?[Db.Tables.Length], new long[Db.Tables.Length]);
    }

    public Database Db { get; }

    public EntryCache Cache { get; } = new();

    /// <summary>A game with regions sets it before the first transaction.</summary>
    public IWriteLeases Leases { get; set; } = IWriteLeases.None;

    /// <summary>The tables that are in memory as a whole.</summary>
    public Table[] Resident { get; }

    /// <summary>What <see cref="Reset"/> needs: the rows of each resident table, and then the others' heads.</summary>
    public IEnumerable<KeyRange> InitialRanges =>
        Resident
            .Select(table => EntryKeys.Of(table.Definition.Id, EntryKeys.Row))
            .Concat(_onDemand.Values.Select(table => table.Generation.HeadKey))
            .Select(prefix => EntryKeys.Under(prefix));

    /// <summary>Whether the store may still have entries of rows that were cleared.</summary>
    public bool NeedsSweep => _onDemand.Values.Any(static table => table.HasEarlierEntries);

    /// <summary>The last changes. Each world's mirror follows the links from here, without the lock.</summary>
    public SharedChanges Newest => _newest;

    /// <summary>
    /// The last stamp of a ranking. The store's position stays above it, so stamps grow on all nodes.
    /// </summary>
    public long LastStamp { get; set; }

    public Table<RankedName, PeerId> Names => Db.Table<RankedName, PeerId>();

    public bool HasChanges => Db.Changes.Count > 0 || Cache.Writes.Any();

    /// <summary>The bytes that the open transaction adds to the saves; negative if it frees some.</summary>
    public long SaveGrowth => Db.Changes.Sum(change => SaveBytesOf(change.After) - SaveBytesOf(change.Before));

    private static long SaveBytesOf(object? row) =>
        row is SavePart part ? part.Bytes.Length + SavePartBytesEstimate : 0;

    /// <summary>The commit that has to be durable before anybody learns what a table holds now; null if none.</summary>
    public SharedCommit? PendingCommitOf(TableDefinition table) =>
        _writtenBy[table.Ordinal] is { State: CommitState.Pending } commit ? commit : null;

    /// <summary>Changes whenever a table does.</summary>
    public long VersionOf(TableDefinition table) => _versions[table.Ordinal];

    public TableGeneration GenerationOf(Table table) => _onDemand[table].Generation;

    /// <summary>Deletes some entries of cleared rows, in the open transaction. It may miss them.</summary>
    public void Sweep()
    {
        var table = _onDemand.Values.First(static table => table.HasEarlierEntries);
        foreach (var entry in table.FindEarlierEntries(SweptAtOnceMax))
            Cache.Write(new EntryChange(entry.Key, entry.Value, null));
    }

    public void Begin(long nowMs)
    {
        Cache.NowMs = nowMs;
        Cache.Begin();
        Leases.Begin();
        Db.Begin();
    }

    /// <summary>Counts the saves of the open transaction. Returns false if all saves would exceed a size.</summary>
    public bool TryCountSaves(long bytesMax)
    {
        var growth = SaveGrowth;
        if (growth == 0)
            return true;
        var before = Cache.Find(EntryKeys.SaveBytes)?.Value;
        var bytes = growth + (before is null ? 0 : BinaryPrimitives.ReadInt64BigEndian(before));
        Cache.Write(new EntryChange(EntryKeys.SaveBytes, before, EntryKeys.Number((ulong)bytes)));
        return growth < 0 || bytes <= bytesMax;
    }

    /// <summary>Keeps the open transaction's changes, and adds them to a commit.</summary>
    public void Commit(SharedCommit commit)
    {
        foreach (var change in Cache.Writes)
            commit.Add(change);
        foreach (var (table, before, after) in Db.Changes)
        {
            _writtenBy[table.Definition.Ordinal] = commit;
            if (table.Source is null)
                commit.Add(new EntryChange(StoredRow.KeyOf(table, before ?? after!), Encode(before), Encode(after)));

            byte[]? Encode(object? row) => row is null ? null : StoredRow.Encode(table, row);
        }

        Db.Cleared.ForEach(table => _writtenBy[table.Definition.Ordinal] = commit);
        Publish(Db.Changes, Db.Cleared, commit);
        Db.Changes.Clear();
        Db.Cleared.Clear();
        Cache.Begin();
    }

    /// <summary>Ends the open transaction, and undoes what was not committed.</summary>
    public void End()
    {
        Db.Reads = null;
        Db.Abort();
        // Only clearing changes a generation, and the first write of a head has the value from before.
        if (Db.Cleared.Count > 0)
            FollowHeads(Cache.Writes.Reverse().Select(change => change.Inverse));
        Db.Cleared.Clear();
        Cache.Abort();
        foreach (var table in _onDemand.Keys)
            table.Unload();
    }

    /// <summary>Takes over another node's commit.</summary>
    /// <exception cref="JournalStoreException">A row is damaged.</exception>
    public void Follow(List<EntryChange> changes)
    {
        var cleared = FollowHeads(changes);
        Publish(Apply(changes), cleared, commit: null);
    }

    /// <summary>Reverts a commit of this node. Only worlds that depend on it have mirrored it.</summary>
    public void Undo(SharedCommit commit)
    {
        var changes = commit.Changes.Select(change => change.Inverse);
        foreach (var table in FollowHeads(changes).Concat(Apply(changes).Select(change => change.Table)))
            _versions[table.Definition.Ordinal]++;
        foreach (var table in _onDemand.Values)
            table.RestartSweep();
    }

    /// <summary>Forgets everything, and starts again from the entries of the <see cref="InitialRanges"/>.</summary>
    /// <exception cref="JournalStoreException">A row is damaged.</exception>
    public void Reset(IReadOnlyList<List<SharedEntry>> rows)
    {
        Cache.Clear();
        foreach (var (table, entries) in Resident.Zip(rows))
        {
            table.DeleteAll();
            entries.ForEach(entry => table.Put(StoredRow.Decode(table, entry.Value!)));
        }

        foreach (var (table, head) in _onDemand.Values.Zip(rows.Skip(Resident.Length)))
        {
            table.Follow(head.FirstOrDefault().Value);
            table.RestartSweep();
        }

        for (var i = 0; i < _versions.Length; i++)
            _versions[i]++;
        _newest = _newest.Next = new SharedChanges([], null) { IsReset = true };
    }

    /// <summary>Returns the tables whose generation these changes change.</summary>
    private List<Table> FollowHeads(IEnumerable<EntryChange> changes)
    {
        List<Table> changed = [];
        foreach (var (key, _, after) in changes)
        {
            if (
                key is [.., EntryKeys.RowCount]
                && TableOf(key) is { } table
                && _onDemand.TryGetValue(table, out var stored)
                && EntryKeys.Comparer.Equals(key, stored.Generation.HeadKey)
                && stored.Follow(after)
            )
            {
                changed.Add(table);
            }
        }

        return changed;
    }

    // Another version of the game may have more tables.
    private Table? TableOf(byte[] key) => EntryKeys.TableOf(key) is { } id ? Db.FindDurable(id) : null;

    private bool IsRow(Table table, byte[] key) =>
        _onDemand.TryGetValue(table, out var stored) ? stored.IsRow(key) : EntryKeys.TableOfRow(key) is not null;

    private List<RowChange> Apply(IEnumerable<EntryChange> changes)
    {
        List<RowChange> rows = [];
        foreach (var (key, before, after) in changes)
        {
            Cache.Update(key, after);
            if (TableOf(key) is not { } table || !IsRow(table, key))
                continue;
            var change = new RowChange(table, Decode(before), Decode(after));
            rows.Add(change);
            if (table.Source is null && change.After is not null)
                table.Put(change.After);
            else if (table.Source is null && change.Before is not null)
                table.Drop(change.Before);

            object? Decode(byte[]? value) => value is null ? null : StoredRow.Decode(table, value);
        }

        return rows;
    }

    private void Publish(List<RowChange> changes, List<Table> cleared, SharedCommit? commit)
    {
        foreach (var change in changes)
            _versions[change.Table.Definition.Ordinal]++;
        foreach (var table in cleared)
            _versions[table.Definition.Ordinal]++;
        var mirrored = changes.FindAll(static change => change.Table.Definition.Mirroring != Mirroring.None);
        if (mirrored.Count + cleared.Count > 0)
            _newest = _newest.Next = new SharedChanges(mirrored, commit) { Cleared = [.. cleared] };
    }
}

/// <summary>The row changes of one transaction. It is collected once all worlds have passed it.</summary>
/// <param name="changes">Those that worlds mirror.</param>
/// <param name="commit">The commit that stores them; null if they come from the store.</param>
internal sealed class SharedChanges(List<RowChange> changes, SharedCommit? commit)
{
    private volatile SharedChanges? _next;

    public List<RowChange> Changes => changes;

    public SharedCommit? Commit => commit;

    /// <summary>The tables that lose all their rows before these changes.</summary>
    public Table[] Cleared { get; init; } = [];

    /// <summary>Whether changes were missed before this point, so that mirrors have to load their rows again.</summary>
    public bool IsReset { get; init; }

    public SharedChanges? Next
    {
        get => _next;
        set => _next = value;
    }
}
