using Egregore.Protocol;

namespace Egregore.World;

/// <summary>A secondary index of one table.</summary>
internal abstract class TableIndex<TRow, TKey>(string name)
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull
{
    public string Name { get; } = name;

    public abstract void Change(TKey key, TRow? before, TRow? after);

    /// <summary>Looks up a row's indexed value, only to see whether that throws.</summary>
    public abstract void Probe(TRow row);

    /// <summary>A row's indexed value, encoded.</summary>
    public abstract byte[] ValueOf(TRow row);
}

/// <summary>An index over values of one type: buckets by value, each sorted by primary key.</summary>
internal sealed class TableIndex<TRow, TKey, TIndex>(
    string name,
    Func<TRow, TIndex> selector,
    KeyCodec<TIndex> codec,
    KeyCodec<TKey> keys
) : TableIndex<TRow, TKey>(name)
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull
    where TIndex : notnull
{
    private readonly OrderedMap<TKey, TRow> _none = new(keys);
    private readonly Dictionary<TIndex, OrderedMap<TKey, TRow>> _buckets = [];

    public Func<TRow, TIndex> Selector { get; } = selector;

    public KeyCodec<TIndex> Codec { get; } = codec;

    /// <summary>The rows of each value that has any, in no order.</summary>
    public Dictionary<TIndex, OrderedMap<TKey, TRow>>.ValueCollection Buckets => _buckets.Values;

    public OrderedMap<TKey, TRow> Rows(TIndex value) => _buckets.TryGetValue(value, out var bucket) ? bucket : _none;

    public override void Probe(TRow row) => Rows(Selector(row));

    public override byte[] ValueOf(TRow row) => Codec.ToArray(Selector(row));

    public override void Change(TKey key, TRow? before, TRow? after)
    {
        if (before is not null)
        {
            var value = Selector(before);
            if (after is not null && EqualityComparer<TIndex>.Default.Equals(value, Selector(after)))
            {
                _buckets[value].Set(key, after);
                return;
            }
            var bucket = _buckets[value];
            bucket.Set(key, null);
            if (bucket.Count == 0)
            {
                _buckets.Remove(value);
            }
        }
        if (after is not null)
        {
            var value = Selector(after);
            if (!_buckets.TryGetValue(value, out var bucket))
            {
                bucket = new OrderedMap<TKey, TRow>(keys);
                _buckets.Add(value, bucket);
            }
            bucket.Set(key, after);
        }
    }
}
