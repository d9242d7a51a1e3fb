namespace Egregore.Content.Sharing;

/// <summary>A dictionary that forgets its oldest key when it is full.</summary>
/// <param name="countMax">Keys that it holds.</param>
internal sealed class Latest<TKey, TValue>(int countMax)
    where TKey : notnull
{
    private readonly Dictionary<TKey, TValue> _values = [];
    private readonly Queue<TKey> _keys = new();

    /// <summary>The oldest first.</summary>
    public IEnumerable<TValue> Values => _keys.Select(key => _values[key]);

    public bool TryGetValue(TKey key, out TValue value) => _values.TryGetValue(key, out value!);

    public void Set(TKey key, TValue value)
    {
        if (!_values.ContainsKey(key))
            _keys.Enqueue(key);
        _values[key] = value;
        if (_keys.Count > countMax)
            _values.Remove(_keys.Dequeue());
    }

    public void Clear()
    {
        _values.Clear();
        _keys.Clear();
    }
}
