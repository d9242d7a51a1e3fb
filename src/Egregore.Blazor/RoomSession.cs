using Egregore.Client;
using Egregore.Protocol;

namespace Egregore.Blazor;

/// <summary>What the components of one room share.</summary>
internal sealed class RoomSession(GameClient client)
{
    // Each table has one listener, however many components come and go.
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
            client.Timeline.Table<TRow, TKey>().Changed += (_, _) => _changeCounts[typeof(TRow)]++;
        return _changeCounts[typeof(TRow)];
    }
}
