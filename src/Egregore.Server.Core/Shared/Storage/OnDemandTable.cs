using System.Buffers.Binary;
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
    private readonly byte[] _rowPrefix;
    private readonly byte[] _countKey;

    public OnDemandTable(Table table, EntryCache cache, Func<long> nextStamp)
    {
        _table = table;
        _cache = cache;
        _nextStamp = nextStamp;
        _rowPrefix = EntryKeys.Of(table.Definition.Id, EntryKeys.Row);
        _countKey = EntryKeys.Of(table.Definition.Id, EntryKeys.RowCount);
        _rankings =
        [
            .. table.Definition.Rankings.Select((_, i) => new StoredRanking(this, table.Definition, i, cache)),
        ];
    }

    public int Count => ReadCount(_cache.Find(_countKey)?.Value);

    public IReadOnlyList<IRanking> Rankings => _rankings;

    public static int ReadCount(byte[]? value) => value is null ? 0 : (int)BinaryPrimitives.ReadInt64BigEndian(value);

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
        if (before is null || after is null)
            _cache.Write(new(_countKey, _cache.Find(_countKey)?.Value, CountValue(Count + (after is null ? -1 : 1))));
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

        yield return new SharedEntry(_countKey, CountValue(count));
        foreach (var (node, value) in counts)
            yield return new SharedEntry(node, value);
    }

    private static byte[] CountValue(int count) => EntryKeys.Number((ulong)count);

    private object RowOf(EntryCache.Entry entry) => entry.Row ??= StoredRow.Decode(_table, entry.Value!);

    private byte[] IndexPrefix(int index, byte[] value) =>
        [.. EntryKeys.Of(_table.Definition.Id, EntryKeys.Index), (byte)index, .. EntryKeys.Part(value)];

    /// <summary>The keys of a row's entries in indexes and rankings. These entries have empty values.</summary>
    private IEnumerable<byte[]> DerivedKeys(object? row, byte[] keyPart, long[] stamps) =>
        row is null
            ? []
            : _table
                .IndexValues(row)
                .Select(byte[] (value, i) => [.. IndexPrefix(i, value), .. keyPart])
                .Concat(_rankings.Select((ranking, i) => ranking.KeyOf(row, stamps[i], keyPart)));
}
