using System.ComponentModel;
using Egregore.Protocol;

namespace Egregore.World;

/// <summary>
/// The recent values of one table's smoothed fields. Clients draw from them, and the server repeats that for lag
/// compensation. Pages do the same in <c>web/src/client/smooth.ts</c>.
/// </summary>
/// <param name="table">A table with smoothed fields.</param>
/// <param name="delayMs">The game's interpolation delay.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SmoothTracks<TRow, TKey>(TableDefinition<TRow, TKey> table, int delayMs)
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull
{
    /// <summary>How much longer than the delay a row's versions are kept: the largest <c>RewindMs</c>.</summary>
    private const int SlackMs = 1_000;

    /// <summary>A rollback's correction of a row is smoothed over this period.</summary>
    private const int GlideMs = 100;

    private readonly Dictionary<TKey, (long AtMs, TRow Shown, TRow Corrected)> _errors = [];

    // Each list is oldest first.
    private readonly Dictionary<TKey, List<(long AtMs, TRow Row)>> _tracks = [];

    /// <summary>
    /// Returns the row with its smoothed fields as of a server time, or the same object if they have not changed since.
    /// </summary>
    public TRow At(TRow row, double timeMs) => WithError(Interpolate(row, timeMs), timeMs);

    private TRow WithError(TRow row, double timeMs) =>
        _errors.TryGetValue(table.Key(row), out var error) && timeMs < error.AtMs + GlideMs
            ? table.Blend!(
                row,
                Shift(row, error.Corrected, error.Shown),
                Math.Min(1, 1 - ((timeMs - error.AtMs) / GlideMs)),
                row
            )
            : row;

    /// <summary>Adds <c>to - from</c> to the smoothed fields.</summary>
    private TRow Shift(TRow row, TRow from, TRow to) => table.Blend!(from, table.Blend(row, to, 0.5, row), 2, row);

    private TRow Interpolate(TRow row, double timeMs)
    {
        if (!_tracks.TryGetValue(table.Key(row), out var track) || timeMs >= track[^1].AtMs)
        {
            return row;
        }
        var next = 0;
        while (track[next].AtMs <= timeMs)
        {
            next++;
        }
        var (from, to) = (track[Math.Max(0, next - 1)], track[next]);
        var fraction = next == 0 ? 0 : (timeMs - from.AtMs) / (to.AtMs - from.AtMs);
        return table.Blend!(from.Row, to.Row, fraction, row);
    }

    /// <summary>Records an insert, an update or a delete.</summary>
    /// <param name="before">Null for an insert.</param>
    /// <param name="after">Null for a delete.</param>
    /// <param name="atMs">The server time of the new values; with 0, they apply at once. See
    /// <see cref="Client.ClientCache.SmoothTimeMs"/> for a negative one.</param>
    public void Change(TRow? before, TRow? after, long atMs)
    {
        if (before is null || (after is not null && !table.DiffersSmoothly(before, after)))
        {
            return;
        }
        var key = table.Key(before);
        if (after is null || atMs == 0)
        {
            _tracks.Remove(key);
            _errors.Remove(key);
            return;
        }
        if (atMs < 0)
        {
            _errors[key] = (-atMs, WithError(before, -atMs), after);
            if (_tracks.TryGetValue(key, out var mispredicted))
            {
                _tracks[key] = mispredicted.ConvertAll(version => (version.AtMs, Shift(version.Row, before, after)));
            }
            return;
        }
        if (!_tracks.TryGetValue(key, out var track))
        {
            _tracks[key] = track = [];
        }
        // The row is predicted from now on, and no longer drawn in the past.
        if (track.Count > 0 && atMs < track[^1].AtMs)
        {
            _errors[key] = (atMs, At(before, atMs), before);
            track.Clear();
        }

        // A row that has rested starts to move one delay before its new value.
        if (track.Count == 0 || track[^1].AtMs < atMs - delayMs)
        {
            track.Add((atMs - delayMs, before));
        }
        // Clients get only the last of several values with one time.
        else if (track[^1].AtMs >= atMs && track.Count > 1)
        {
            track[^1] = (track[^1].AtMs, after);
            return;
        }
        track.Add((atMs, after));
        while (track[1].AtMs < atMs - delayMs - SlackMs)
        {
            track.RemoveAt(0);
        }
    }
}
