using System.ComponentModel;
using Egregore.Protocol;

namespace Egregore.World.Client;

/// <summary>A <see cref="DrawnTable{TRow, TKey}"/> of any type.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IDrawnTable
{
    /// <summary>Shows the changes that the drawn time has reached. Call it once for each frame.</summary>
    void Draw(in DrawnTimes times);
}

/// <summary>The server times at which a frame draws the world, in milliseconds.</summary>
/// <param name="SmoothMs">For tables with smoothed fields.</param>
/// <param name="PlayersMs">For other tables with positions: the time at which other players are drawn.</param>
/// <param name="DelayMs">The interpolation delay.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct DrawnTimes(double SmoothMs, double PlayersMs, int DelayMs)
{
    // After the server's clock was set back, a change must not wait for the old time to come again.
    private const int WaitMsMax = 2_000;

    /// <summary>Whether a change of that server time is due.</summary>
    public bool HaveReached(long atMs, bool isInterpolated)
    {
        var waitMs = atMs - (isInterpolated ? SmoothMs : PlayersMs);
        return waitMs <= 0 || waitMs > DelayMs + WaitMsMax;
    }
}

/// <summary>
/// One table as a client draws it. Each change of the cache waits here until the drawn time reaches its transaction.
/// Pages do the same in <c>web/src/client/drawn.ts</c>.
/// </summary>
/// <remarks>The changes of one row keep their order. One that shows at once takes the earlier ones with it.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class DrawnTable<TRow, TKey> : IDrawnTable
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull
{
    // A row that has come and gone between two frames is drawn once, unless that was longer ago.
    private const int LingerMsMax = 100;

    // Only a host that floods a client with one time could make a row's changes pile up.
    private const int WaitingMax = 512;

    private readonly ClientCache _cache;
    private readonly TableDefinition<TRow, TKey> _definition;
    private readonly SmoothTracks<TRow, TKey> _tracks;
    private readonly Dictionary<TKey, Queue<Change>> _waiting = [];
    private readonly Stack<Queue<Change>> _spareQueues = new();
    private readonly Queue<(TRow? Before, TRow? After)> _unraised = new();
    private DrawnTimes _times;

    /// <summary>Starts with the cache's newest rows.</summary>
    /// <exception cref="KeyNotFoundException">The game has no such table.</exception>
    public DrawnTable(ClientCache cache, DrawnTimes times)
    {
        var newest = cache.Db.Table<TRow, TKey>();
        _cache = cache;
        _times = times;
        _definition = newest.Typed;
        _tracks = new(_definition);
        Rows = _definition.IsOnTimeline ? (Table<TRow, TKey>)_definition.Create(cache.Db) : newest;
        foreach (var row in _definition.IsOnTimeline ? newest.Objects : [])
            Rows.Swap(null, row);
        cache.Watch(_definition, OnChange);
    }

    /// <summary>Raised with a row before and after each change of <see cref="Rows"/>. Null stands for no row.</summary>
    public event Action<TRow?, TRow?>? Changed;

    /// <summary>The rows whose changes are due. Their smoothed fields are not interpolated.</summary>
    public Table<TRow, TKey> Rows { get; }

    private bool IsInterpolated => _definition.SmoothFields.Count > 0;

    private double DrawnMs => IsInterpolated ? _times.SmoothMs : Math.Min(_times.PlayersMs, _times.SmoothMs);

    public TKey KeyOf(TRow row) => _definition.Key(row);

    /// <inheritdoc/>
    public void Draw(in DrawnTimes times)
    {
        _times = times;
        // A dictionary may lose items while it is enumerated.
        foreach (var (key, changes) in _waiting)
            ShowDueChanges(key, changes);
        Raise();
    }

    /// <summary>The rows of the last frame in key order, with their smoothed fields interpolated.</summary>
    public IReadOnlyList<TRow> Interpolate()
    {
        var rows = Rows.Rows.ToArray();
        for (var i = 0; i < rows.Length && IsInterpolated; i++)
            rows[i] = _tracks.At(rows[i], _times.SmoothMs);
        return rows;
    }

    private void OnChange(TRow? before, TRow? after)
    {
        var key = _definition.Key((after ?? before)!);
        var timing = _cache.Timing;
        if (after is not null)
            _tracks.Change(before, after, timing, _times.DelayMs);
        if (timing.Waits && _definition.IsOnTimeline)
        {
            Postpone(key, new Change(timing.AtMs, ArrivedMs: DrawnMs, after));
            return;
        }

        Release(key);
        if (after is null)
            _tracks.Remove(key);
        if (_definition.IsOnTimeline)
            Show(key, after);
        else
            _unraised.Enqueue((before, after));
        Raise();
    }

    private void Postpone(TKey key, in Change change)
    {
        if (!_waiting.TryGetValue(key, out var changes))
            _waiting[key] = changes = _spareQueues.TryPop(out var spare) ? spare : new();
        if (changes.Count == WaitingMax)
            changes.Dequeue();
        changes.Enqueue(change);
    }

    private void ShowDueChanges(TKey key, Queue<Change> changes)
    {
        if (!_times.HaveReached(changes.Peek().AtMs, IsInterpolated))
            return;
        var shown = Rows.Find(key);
        var isNew = shown is null;
        while (changes.TryPeek(out var next) && _times.HaveReached(next.AtMs, IsInterpolated))
        {
            var isUnseen = isNew && shown is not null && next.Row is null;
            if (isUnseen && DrawnMs - Math.Max(next.AtMs, next.ArrivedMs) <= LingerMsMax)
                break;
            shown = changes.Dequeue().Row;
            Show(key, shown);
        }

        if (changes.Count > 0)
            return;
        Release(key);
        if (shown is null)
            _tracks.Remove(key);
    }

    private void Release(TKey key)
    {
        if (!_waiting.Remove(key, out var changes))
            return;
        changes.Clear();
        _spareQueues.Push(changes);
    }

    private void Show(TKey key, TRow? row)
    {
        var before = Rows.Find(key);
        if (before == row)
            return;
        Rows.Swap(before, row);
        if (Changed is not null)
            _unraised.Enqueue((before, row));
    }

    /// <summary>A listener may start a call, whose prediction raises the rest.</summary>
    private void Raise()
    {
        while (_unraised.TryDequeue(out var change))
            Changed?.Invoke(change.Before, change.After);
    }

    /// <param name="AtMs">The server time of its transaction.</param>
    /// <param name="ArrivedMs">The drawn time when it arrived.</param>
    /// <param name="Row">Null for a delete.</param>
    private readonly record struct Change(long AtMs, double ArrivedMs, TRow? Row);
}
