using Egregore.World;

namespace Egregore;

/// <summary>
/// When reducers deleted the last 4,096 to 8,192 rows of a table. Movement is judged seconds later, and whoever stood
/// on something that is gone by then would seem to have flown.
/// </summary>
/// <remarks>It is in no journal and differs between machines, so reducers must not read it.</remarks>
public sealed class RecentDeletes<TKey>
    where TKey : notnull
{
    private const int GenerationMax = 4_096;

    private Dictionary<TKey, long> _newer = [];
    private Dictionary<TKey, long> _older = [];

    internal RecentDeletes() { }

    /// <summary>Whether the row of a key was deleted after a world time, milliseconds.</summary>
    public bool Contains(TKey key, long afterMs) =>
        (_newer.TryGetValue(key, out var atMs) || _older.TryGetValue(key, out atMs)) && atMs > afterMs;

    internal void Add(TKey key, long nowMs)
    {
        if (_newer.Count == GenerationMax)
        {
            (_older, _newer) = (_newer, _older);
            _newer.Clear();
        }
        _newer[key] = nowMs;
    }
}
