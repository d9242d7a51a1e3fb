using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Client;

namespace Egregore.Client.Core;

/// <summary>
/// Interpolates the smoothed fields of a client's rows. Pages do the same in <c>web/src/client/smooth.ts</c>.
/// </summary>
/// <param name="cache">The rows.</param>
/// <param name="clock">Provides the time at which the rows are drawn.</param>
public sealed class SmoothRows(ClientCache cache, ServerClock clock)
{
    private readonly Dictionary<Table, object> _tables = [];

    /// <summary>
    /// Returns the current rows in key order, with their smoothed fields as of <see cref="ServerClock.SmoothTimeMs"/>.
    /// A table is tracked from the first call on.
    /// </summary>
    /// <exception cref="KeyNotFoundException">The game has no such table.</exception>
    public IReadOnlyList<TRow> Of<TRow, TKey>()
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull
    {
        var table = cache.Db.Table<TRow, TKey>();
        if (!_tables.TryGetValue(table, out var tracks))
        {
            var definition = (TableDefinition<TRow, TKey>)table.Definition;
            var created = new SmoothTracks<TRow, TKey>(definition, clock.DelayMs);
            cache.Watch(definition, (before, after) => created.Change(before, after, cache.SmoothTimeMs));
            _tables[table] = tracks = created;
        }

        var rows = table.Rows.ToArray();
        for (var i = 0; i < rows.Length; i++)
            rows[i] = ((SmoothTracks<TRow, TKey>)tracks).At(rows[i], clock.SmoothTimeMs);
        return rows;
    }
}
