using Egregore.Client;
using Egregore.Protocol;

namespace Egregore.Blazor;

/// <summary>What the components of one room share.</summary>
internal sealed class RoomSession(GameClient client)
{
    // The cache never removes a watcher, so each table has one, however many components come and go.
    private readonly Dictionary<Type, long> _changeCounts = [];

    public event Action? Updated;

    public GameClient Client => client;

    public void Update()
    {
        client.Update();
        Updated?.Invoke();
    }

    /// <summary>The number of row changes in a table since the first call.</summary>
    public long CountChanges<TRow, TKey>()
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull
    {
        if (_changeCounts.TryAdd(typeof(TRow), 0))
            client.ClientCore.Cache.Watch<TRow, TKey>((_, _) => _changeCounts[typeof(TRow)]++);
        return _changeCounts[typeof(TRow)];
    }
}
