using Egregore.Wire;

namespace Egregore.World.Client;

/// <summary>Collects which rows of a table were touched, and tells the net changes.</summary>
internal abstract class TableWatch
{
    public abstract void Begin();

    public abstract void End();

    /// <summary>Calls the listeners; they may read the cache and start actions.</summary>
    public abstract void Tell();

    /// <summary>See <see cref="ClientCache.Watch(TableDefinition, Action{byte[], bool})"/>.</summary>
    public abstract void Add(Action<byte[], bool> changed);
}

internal sealed class TableWatch<TRow, TKey>(Table<TRow, TKey> table) : TableWatch
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull, IComparable<TKey>
{
    private readonly Dictionary<TKey, TRow?> _touched = [];
    private readonly Queue<(TRow? Before, TRow? After)> _changes = new();

    public event Action<TRow?, TRow?>? Changed;

    public override void Begin()
    {
        if (Changed is not null)
        {
            table.Touched = _touched;
        }
    }

    public override void End()
    {
        table.Touched = null;
        if (_touched.Count == 0)
        {
            return;
        }
        foreach (var key in _touched.Keys.Order())
        {
            var before = _touched[key];
            var after = table.Find(key);
            if (!IsSame(before, after))
            {
                _changes.Enqueue((before, after));
            }
        }
        _touched.Clear();
    }

    /// <summary>Equal rows can still differ: 0 equals -0, and a struct may define its own equality.</summary>
    private static bool IsSame(TRow? before, TRow? after) =>
        ReferenceEquals(before, after)
        || (before?.Equals(after) == true && before.ToArray().AsSpan().SequenceEqual(after!.ToArray()));

    public override void Tell()
    {
        while (_changes.TryDequeue(out var change))
        {
            Changed?.Invoke(change.Before, change.After);
        }
    }

    public override void Add(Action<byte[], bool> changed) =>
        Changed += (before, after) => changed((after ?? before)!.ToArray(), after is not null);
}
