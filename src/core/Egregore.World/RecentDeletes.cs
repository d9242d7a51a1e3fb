using Egregore.World;

namespace Egregore;

/// <summary>
/// The deletion times of the last 4,096 to 8,192 rows that reducers deleted from a table. Movement is validated seconds
/// later, so without them a player who stood on a deleted object would appear to have flown.
/// </summary>
/// <remarks>It is not journaled and differs between machines, so reducers must not read it.</remarks>
public sealed class RecentDeletes<TKey>
    where TKey : notnull
{
    private const int GenerationMax = 4_096;

    private Dictionary<TKey, long> _newer = [];
    private Dictionary<TKey, long> _older = [];

    internal RecentDeletes() { }

    /// <summary>Whether a key's row was deleted after the given world time, in milliseconds.</summary>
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
