using Egregore.Protocol;

namespace Egregore.World;

/// <summary>
/// The recent values of one table's smoothed fields. Clients draw from them, and the server repeats that for lag
/// compensation. Pages do the same in <c>web/src/client/smooth.ts</c>.
/// </summary>
/// <param name="table">A table with smoothed fields.</param>
internal sealed class SmoothTracks<TRow, TKey>(TableDefinition<TRow, TKey> table)
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull
{
    /// <summary>How much longer than the delay a row's versions are kept: the largest <c>RewindMs</c>.</summary>
    private const int SlackMs = 1_000;

    /// <summary>A correction of a row is smoothed over this period.</summary>
    private const int GlideMs = 100;

    /// <summary>
    /// A row that changes from interpolation to prediction gains a round trip and the delay in this time.
    /// </summary>
    private const int CatchUpMs = 800;

    private readonly Dictionary<TKey, (long EndMs, int LengthMs, TRow Shown, TRow Corrected)> _errors = [];

    // Each list is oldest first.
    private readonly Dictionary<TKey, List<(long AtMs, TRow Row)>> _tracks = [];

    /// <summary>
    /// Returns the row with its smoothed fields as of a server time, or the same object if they have not changed since.
    /// </summary>
    public TRow At(TRow row, double timeMs) => WithError(Interpolate(row, timeMs), timeMs);

    /// <summary>Forgets a row that is no longer drawn.</summary>
    public void Remove(TKey key)
    {
        _tracks.Remove(key);
        _errors.Remove(key);
    }

    private TRow WithError(TRow row, double timeMs)
    {
        if (!_errors.TryGetValue(table.Key(row), out var error) || timeMs >= error.EndMs)
            return row;
        var fraction = Math.Min(1, (error.EndMs - timeMs) / error.LengthMs);
        return table.Blend!(row, Shift(row, error.Corrected, error.Shown), fraction, row);
    }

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

    /// <summary>Records an insert or an update.</summary>
    /// <param name="before">The newest version so far; null for an insert.</param>
    /// <param name="after">The new version.</param>
    /// <param name="timing">When it has its new values.</param>
    /// <param name="delayMs">The interpolation delay.</param>
    public void Change(TRow? before, TRow after, ChangeTiming timing, int delayMs)
    {
        if (table.Blend is null || (before is not null && !table.DiffersSmoothly(before, after)))
            return;
        var key = table.Key(after);
        if (timing.Kind == ChangeKind.Immediate || (before is null && !timing.Waits))
            Remove(key);
        if (timing.Kind == ChangeKind.Corrected && before is not null)
            Correct(key, before, after, timing.AtMs, GlideMs);
        if (timing.Kind is ChangeKind.Immediate or ChangeKind.Corrected)
            return;
        if (!_tracks.TryGetValue(key, out var track))
            _tracks[key] = track = [];
        if (before is null || timing.Kind == ChangeKind.Teleported)
            Jump(track, before, after, timing.AtMs);
        else if (BeginsPrediction(track, timing))
            CatchUp(track, before, after, timing.AtMs);
        else
            Move(track, before, after, timing.AtMs, delayMs);
        while (track.Count > 1 && track[1].AtMs < timing.AtMs - delayMs - SlackMs)
            track.RemoveAt(0);
    }

    /// <summary>Until then, the row stays where it was. So does a deleted row that had the same key.</summary>
    private static void Jump(List<(long AtMs, TRow Row)> track, TRow? before, TRow after, long atMs)
    {
        if (track is [.., var last])
        {
            atMs = Math.Max(atMs, last.AtMs);
            before = last.Row;
        }

        if (before is not null)
            track.Add((atMs, before));
        track.Add((atMs, after));
    }

    /// <summary>Only a predicted step can be due before the server's newest version.</summary>
    private static bool BeginsPrediction(List<(long AtMs, TRow Row)> track, ChangeTiming timing) =>
        timing.Kind == ChangeKind.CatchingUp
        || (timing.Kind == ChangeKind.Early && track.Count > 0 && timing.AtMs < track[^1].AtMs);

    /// <summary>Ends an interpolated track where the prediction begins. Its later versions are never drawn.</summary>
    private void CatchUp(List<(long AtMs, TRow Row)> track, TRow before, TRow after, long atMs)
    {
        var reached = Interpolate(before, atMs);
        while (track.Count > 0 && track[^1].AtMs >= atMs)
            track.RemoveAt(track.Count - 1);
        track.Add((atMs, reached));
        Correct(table.Key(after), reached, after, atMs, CatchUpMs);
    }

    private static void Move(List<(long AtMs, TRow Row)> track, TRow before, TRow after, long atMs, int delayMs)
    {
        // A row that has rested starts to move one delay before its new value.
        if (track.Count == 0 || track[^1].AtMs < atMs - delayMs)
            track.Add((atMs - delayMs, before));
        // Clients get only the last of several values with one time.
        if (track[^1].AtMs >= atMs && track.Count > 1)
            track[^1] = (track[^1].AtMs, after);
        else
            track.Add((Math.Max(atMs, track[^1].AtMs), after));
    }

    private void Correct(TKey key, TRow before, TRow after, long atMs, int glideMs)
    {
        var endMs = Math.Max(atMs + glideMs, _errors.GetValueOrDefault(key).EndMs);
        _errors[key] = (endMs, (int)(endMs - atMs), WithError(before, atMs), after);
        if (_tracks.TryGetValue(key, out var mispredicted))
            _tracks[key] = mispredicted.ConvertAll(version => (version.AtMs, Shift(version.Row, before, after)));
    }
}
