namespace Egregore.Polyfills;

[Substitutes(typeof(Enumerable), typeof(List<>), typeof(Dictionary<,>.KeyCollection))]
public static class Sequences
{
    public static List<T> Slice<T>(List<T> items, int start, int length) => items.GetRange(start, length);

    public static bool Contains<TKey, TValue>(Dictionary<TKey, TValue>.KeyCollection keys, TKey key) =>
        ((ICollection<TKey>)keys).Contains(key);

    /// <summary>The package's method checks the size only once it is enumerated.</summary>
    public static IEnumerable<T[]> Chunk<T>(IEnumerable<T> items, int size) =>
        size > 0 ? items.Chunk(size) : throw new ArgumentOutOfRangeException(nameof(size));

    public static HashSet<T> ToHashSet<T>(IEnumerable<T> items) => new(items);

    public static HashSet<T> ToHashSet<T>(IEnumerable<T> items, IEqualityComparer<T>? comparer) => new(items, comparer);

    public static Dictionary<TKey, TValue> ToDictionary<TKey, TValue>(IEnumerable<KeyValuePair<TKey, TValue>> pairs) =>
        new(pairs);

    public static Dictionary<TKey, TValue> ToDictionary<TKey, TValue>(IEnumerable<(TKey Key, TValue Value)> pairs) =>
        pairs.ToDictionary(pair => pair.Key, pair => pair.Value);
}
