using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Client;

namespace Egregore.Client.Core;

/// <summary>
/// What a native client draws: rows and events, each when the drawn time reaches its transaction. Pages do the same in
/// <c>web/src/client/timeline.ts</c>. See docs/concepts/timeline.md.
/// </summary>
public sealed class Timeline
{
    // A program that draws nothing for so long gets further events without their delay.
    private const int EventsMax = 10_000;

    private readonly ClientCache _cache;
    private readonly ServerClock _clock;
    private readonly List<IDrawnTable> _tables = [];
    private readonly List<(object Value, bool IsCancelled, EventTiming Timing)> _events = [];

    internal Timeline(ClientCache cache, GameEvents events, ServerClock clock)
    {
        _cache = cache;
        _clock = clock;
        events.Received += (_, value, _) => Add(value, isCancelled: false, events.Timing, events.Prediction != 0);
        events.Cancelled += value => Add(value, isCancelled: true, timing: default, isPredicted: false);
    }

    /// <summary>Raised with an event's record when it is due, and with true if its prediction was wrong.</summary>
    public event Action<object, bool>? Played;

    /// <summary>A table as it is drawn. It follows the timeline from the first call on.</summary>
    /// <exception cref="KeyNotFoundException">The game has no such table.</exception>
    public DrawnTable<TRow, TKey> Table<TRow, TKey>()
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull
    {
        foreach (var table in _tables)
        {
            if (table is DrawnTable<TRow, TKey> found)
                return found;
        }

        var created = new DrawnTable<TRow, TKey>(_cache, _clock.Times);
        _tables.Add(created);
        return created;
    }

    /// <summary>Begins a frame: shows the rows that are due, and then plays the events.</summary>
    /// <param name="nowMs">The platform's clock.</param>
    public void Draw(double nowMs)
    {
        _clock.Advance(nowMs);
        var times = _clock.Times;
        // A listener may open another table.
        for (var i = 0; i < _tables.Count; i++)
            _tables[i].Draw(times);
        PlayEvents();
    }

    /// <summary>Plays the events that are due in the current frame.</summary>
    public void PlayEvents()
    {
        while (_events.Count > 0 && IsDue(_events[0].Timing, _clock.Times))
            PlayNext();
    }

    private static bool IsDue(EventTiming timing, in DrawnTimes times) =>
        timing.AtMs == 0 || times.HaveReached(timing.AtMs, timing.IsInterpolated);

    private void Add(object value, bool isCancelled, EventTiming timing, bool isPredicted)
    {
        // A prediction does not wait behind the events of interpolated rows.
        var index = isPredicted ? _events.FindIndex(static waiting => waiting.Timing.AtMs != 0) : -1;
        _events.Insert(index < 0 ? _events.Count : index, (value, isCancelled, timing));
        if (_events.Count > EventsMax)
            PlayNext();
    }

    private void PlayNext()
    {
        var (value, isCancelled, _) = _events[0];
        _events.RemoveAt(0);
        Played?.Invoke(value, isCancelled);
    }
}
