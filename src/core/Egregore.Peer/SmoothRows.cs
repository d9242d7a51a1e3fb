using Egregore.Wire;
using Egregore.World;
using Egregore.World.Client;

namespace Egregore.Peer;

/// <summary>
/// Interpolates the smoothed fields of a client's rows. Pages do the same in <c>web/src/client/smooth.ts</c>.
/// </summary>
/// <param name="cache">The rows.</param>
/// <param name="clock">Says at which time they are drawn.</param>
public sealed class SmoothRows(ClientCache cache, ServerClock clock)
{
    /// <summary>How much longer than the delay a row's versions are kept, in case the clock lags.</summary>
    private const int SlackMs = 1_000;

    private readonly Dictionary<Table, object> _tables = [];

    /// <summary>
    /// Returns the current rows in key order, with their smoothed fields as of <see cref="ServerClock.SmoothTimeMs"/>.
    /// A table is tracked from the first call on.
    /// </summary>
    /// <exception cref="KeyNotFoundException">The game has no such table.</exception>
    public IReadOnlyList<TRow> Of<TRow, TKey>()
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull, IComparable<TKey>
    {
        var table = cache.Db.Table<TRow, TKey>();
        if (!_tables.TryGetValue(table, out var tracks))
        {
            var definition = (TableDefinition<TRow, TKey>)table.Definition;
            _tables[table] = tracks = new Tracks<TRow, TKey>(definition, cache, clock);
        }

        var rows = table.Rows.ToArray();
        for (var i = 0; i < rows.Length; i++)
            rows[i] = ((Tracks<TRow, TKey>)tracks).Draw(rows[i]);
        return rows;
    }

    /// <summary>The recent versions of each row of one table, oldest first.</summary>
    private sealed class Tracks<TRow, TKey>
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull, IComparable<TKey>
    {
        private readonly Dictionary<TKey, List<(long AtMs, TRow Row)>> _tracks = [];
        private readonly TableDefinition<TRow, TKey> _table;
        private readonly ServerClock _clock;

        public Tracks(TableDefinition<TRow, TKey> table, ClientCache cache, ServerClock clock)
        {
            (_table, _clock) = (table, clock);
            cache.Watch(table, (before, after) => Change(before, after, cache.SmoothTimeMs));
        }

        public TRow Draw(TRow row)
        {
            if (!_tracks.TryGetValue(_table.Key(row), out var track) || _clock.SmoothTimeMs >= track[^1].AtMs)
                return row;
            var next = 0;
            while (track[next].AtMs <= _clock.SmoothTimeMs)
                next++;
            var (from, to) = (track[Math.Max(0, next - 1)], track[next]);
            var fraction = next == 0 ? 0 : (_clock.SmoothTimeMs - from.AtMs) / (to.AtMs - from.AtMs);
            return _table.Blend!(from.Row, to.Row, fraction, row);
        }

        private void Change(TRow? before, TRow? after, long atMs)
        {
            if (before is null || (after is not null && !_table.DiffersSmoothly(before, after)))
                return;
            var key = _table.Key(before);
            if (after is null || atMs == 0)
            {
                _tracks.Remove(key);
                return;
            }

            if (!_tracks.TryGetValue(key, out var track))
                _tracks[key] = track = [];
            // A row that has rested starts to move one delay before its new value.
            if (track.Count == 0 || track[^1].AtMs < atMs - _clock.DelayMs)
                track.Add((atMs - _clock.DelayMs, before));
            track.Add((Math.Max(atMs, track[^1].AtMs), after));
            while (track[1].AtMs < atMs - _clock.DelayMs - SlackMs)
                track.RemoveAt(0);
        }
    }
}
