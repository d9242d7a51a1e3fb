using Egregore.World;

namespace Egregore.Server.Core.Shared;

/// <summary>
/// Maps a table whose rows load on demand to entries: one for each row, one for each of its index values and ranks, and
/// one with the number of rows.
/// </summary>
internal sealed class OnDemandTable : IRowSource
{
    private readonly Table _table;
    private readonly EntryCache _cache;
    private readonly Func<long> _nextStamp;
    private readonly StoredRanking[] _rankings;
    private readonly byte[] _headKey;
    private byte[] _rowPrefix = [];

    // Where the deletion of earlier generations goes on; null if nothing is left of them.
    private byte[]? _sweepFrom;

    public OnDemandTable(Table table, EntryCache cache, Func<long> nextStamp)
    {
        _table = table;
        _cache = cache;
        _nextStamp = nextStamp;
        Follow(head: null);
        _headKey = Generation.HeadKey;
        _rankings =
        [
            .. table.Definition.Rankings.Select((_, i) => new StoredRanking(this, table.Definition, i, cache)),
        ];
    }

    public int Count => TableGeneration.Read(_table.Definition.Id, _cache.Find(_headKey)?.Value).RowCount;

    /// <summary>It is always in memory, so that a row is found in one round trip.</summary>
    public TableGeneration Generation { get; private set; }

    public bool HasEarlierEntries => _sweepFrom is not null;

    public IReadOnlyList<IRanking> Rankings => _rankings;

    /// <summary>Takes over the generation of a value of the table's head. Returns whether it is another one.</summary>
    public bool Follow(byte[]? head)
    {
        var next = TableGeneration.Read(_table.Definition.Id, head).Generation;
        if (next == Generation)
            return false;
        (Generation, _rowPrefix) = (next, next.Of(EntryKeys.Row));
        RestartSweep();
        return true;
    }

    /// <summary>Whether a key is that of a row of the current generation.</summary>
    public bool IsRow(byte[] key) => key.AsSpan().StartsWith(_rowPrefix);

    public bool TryClear()
    {
        var next = (Generation with { Number = checked(Generation.Number + 1) }).HeadOf(rowCount: 0);
        _cache.Write(new(_headKey, _cache.Find(_headKey)?.Value, next));
        return Follow(next);
    }

    /// <summary>The next entries of earlier generations, to be deleted. The cache may miss them.</summary>
    public List<EntryCache.Entry> FindEarlierEntries(int countMax)
    {
        var found = _cache.Scan(Generation.Earlier with { From = _sweepFrom!, CountMax = countMax });
        if (!_cache.HasMissed)
            _sweepFrom = found is [var first, ..] ? first.Key : null;
        return found;
    }

    /// <summary>Call it when deletions may have been undone.</summary>
    public void RestartSweep() => _sweepFrom = Generation.Number == 0 ? null : Generation.Earlier.From;

    public object? Find(byte[] key) => FindPart(EntryKeys.Part(key));

    /// <summary>Finds a row by the end of one of its entries' keys.</summary>
    public object? FindPart(ReadOnlySpan<byte> keyPart) =>
        _cache.Find([.. _rowPrefix, .. keyPart]) is { } entry ? RowOf(entry) : null;

    public List<object> FindAll(int countMax) => _cache.Scan(EntryKeys.Under(_rowPrefix, countMax)).ConvertAll(RowOf);

    public List<object> FindWhere(int index, byte[] value, int countMax)
    {
        var prefix = IndexPrefix(index, value);
        var entries = _cache.Scan(EntryKeys.Under(prefix, countMax));
        return [.. entries.Select(entry => FindPart(entry.Key.AsSpan(prefix.Length))).OfType<object>()];
    }

    /// <summary>The key part and the stamps of a row that is in the table.</summary>
    public (byte[] KeyPart, long[] Stamps) Locate(object row)
    {
        var keyPart = EntryKeys.Part(_table.KeyBytes(row));
        var value = _cache.Find([.. _rowPrefix, .. keyPart])?.Value;
        return (keyPart, value is null ? new long[_rankings.Length] : [.. new StoredRow(value).Stamps]);
    }

    public void Write(object? before, object? after)
    {
        var (keyPart, stamps) = Locate(before ?? after!);
        byte[] key = [.. _rowPrefix, .. keyPart];
        foreach (var derived in DerivedKeys(before, keyPart, stamps))
            _cache.Write(new EntryChange(derived, [], null));
        for (var i = 0; i < _rankings.Length; i++)
        {
            if (_rankings[i].TryMove(before, after))
                stamps[i] = _nextStamp();
        }

        foreach (var derived in DerivedKeys(after, keyPart, stamps))
            _cache.Write(new EntryChange(derived, null, []));
        _cache.Write(new(key, _cache.Find(key)?.Value, after is null ? null : StoredRow.Encode(_table, after, stamps)));
        if (before is not null && after is not null)
            return;
        var head = Generation.HeadOf(Count + (after is null ? -1 : 1));
        _cache.Write(new(_headKey, _cache.Find(_headKey)?.Value, head));
    }

    /// <summary>All entries of a table with these rows, for a rewrite.</summary>
    public IEnumerable<SharedEntry> Build(IEnumerable<object> rows, Func<object, long[]> stampsOf)
    {
        var (count, counts) = (0, new Dictionary<byte[], byte[]?>(EntryKeys.Comparer));
        foreach (var row in rows)
        {
            var (keyPart, stamps) = (EntryKeys.Part(_table.KeyBytes(row)), stampsOf(row));
            Array.Resize(ref stamps, _rankings.Length);
            yield return new SharedEntry([.. _rowPrefix, .. keyPart], StoredRow.Encode(_table, row, stamps));
            foreach (var derived in DerivedKeys(row, keyPart, stamps))
                yield return new SharedEntry(derived, []);
            foreach (var (node, digit) in _rankings.SelectMany(ranking => ranking.PathOf(row)))
                counts[node] = StoredRanking.Add(counts.GetValueOrDefault(node), digit, 1);
            count++;
        }

        yield return new SharedEntry(_headKey, Generation.HeadOf(count));
        foreach (var (node, value) in counts)
            yield return new SharedEntry(node, value);
    }

    private object RowOf(EntryCache.Entry entry) => entry.Row ??= StoredRow.Decode(_table, entry.Value!);

    private byte[] IndexPrefix(int index, byte[] value) =>
        [.. Generation.Of(EntryKeys.Index), (byte)index, .. EntryKeys.Part(value)];

    /// <summary>The keys of a row's entries in indexes and rankings. These entries have empty values.</summary>
    private IEnumerable<byte[]> DerivedKeys(object? row, byte[] keyPart, long[] stamps) =>
        row is null
            ? []
            : _table
                .IndexValues(row)
                .Select(byte[] (value, i) => [.. IndexPrefix(i, value), .. keyPart])
                .Concat(_rankings.Select((ranking, i) => ranking.KeyOf(row, stamps[i], keyPart)));
}
