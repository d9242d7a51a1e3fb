namespace Egregore.World.Replication;

/// <summary>
/// What the clients' timelines need to know of transactions, besides the net changes of a flush: when they ran, and
/// where the rows were that they deleted.
/// </summary>
/// <param name="feeds">By ordinal; null for a table that nobody sees.</param>
internal sealed class TimelineNotes(Feed?[] feeds)
{
    // They wait for the journal, whose backlog is bounded.
    private readonly List<Stamp> _stamps = [];
    private readonly List<(ulong Transaction, Feed Feed, object Row)> _deleted = [];
    private readonly Dictionary<object, Feed> _lastVersions = new(ReferenceEqualityComparer.Instance);

    // An event must not tell whether its transaction has changed a secret row, so it always counts as if it had.
    private readonly DrawnWith _secretRows = feeds.Max(feed =>
        feed?.Definition is { HasSecrets: true } table ? table.DrawnWith : DrawnWith.Arrival
    );

    /// <summary>The server time of the last durable change of a smoothed field.</summary>
    public long MovedMs { get; private set; }

    /// <summary>The server time of the changes in this flush.</summary>
    public long TimeMs { get; private set; }

    /// <summary>Notes a transaction that has run. Returns the latest time at which one of its rows is drawn.</summary>
    public DrawnWith Add(ulong transaction, List<RowChange> changes, bool hasEvents, long timeMs)
    {
        var drawnWith = DrawnWith.Arrival;
        var hasMoved = false;
        foreach (var change in changes)
        {
            var table = change.Table.Definition;
            if (feeds[table.Ordinal] is not { IsWatched: true })
                continue;
            hasMoved = hasMoved || table.ChangesSmoothField(change);
            drawnWith = Later(drawnWith, table.DrawnWith);
        }

        if (drawnWith != DrawnWith.Arrival)
            FindLastVersions(transaction, changes);
        drawnWith = hasEvents ? Later(drawnWith, _secretRows) : drawnWith;
        if (drawnWith != DrawnWith.Arrival || hasMoved)
            _stamps.Add(new(transaction, timeMs, hasMoved));
        return drawnWith;
    }

    /// <summary>Forgets the transactions that were undone.</summary>
    public void RemoveAfter(ulong durable)
    {
        _stamps.RemoveAll(stamp => stamp.Transaction > durable);
        _deleted.RemoveAll(one => one.Transaction > durable);
    }

    /// <summary>Sets the time of a flush, and hands the feeds their deleted rows.</summary>
    public void BeginFlush(ulong durable)
    {
        // A call just after a loop must not shift the loop's rows in time.
        var count = 0;
        var hasMoved = false;
        for (; count < _stamps.Count && _stamps[count].Transaction <= durable; count++)
        {
            if (_stamps[count].HasMoved)
                MovedMs = Math.Max(MovedMs, _stamps[count].TimeMs);
            hasMoved |= _stamps[count].HasMoved;
        }

        if (count > 0)
            TimeMs = Math.Max(TimeMs, hasMoved ? MovedMs : _stamps[count - 1].TimeMs);
        _stamps.RemoveRange(0, count);

        for (count = 0; count < _deleted.Count && _deleted[count].Transaction <= durable; count++)
            _deleted[count].Feed.RecordLastVersion(_deleted[count].Row);
        _deleted.RemoveRange(0, count);
    }

    private static DrawnWith Later(DrawnWith left, DrawnWith right) => left > right ? left : right;

    /// <summary>
    /// Traces each deleted row back to the start of its transaction. A version that was never committed stays secret.
    /// </summary>
    private void FindLastVersions(ulong transaction, List<RowChange> changes)
    {
        for (var i = changes.Count - 1; i >= 0; i--)
        {
            var (table, before, after) = changes[i];
            var isDeleted = after is null || (_lastVersions.Count > 0 && _lastVersions.Remove(after));
            if (!isDeleted || before is null || !table.Definition.IsOnTimeline)
                continue;
            if (feeds[table.Definition.Ordinal] is { } feed)
                _lastVersions[before] = feed;
        }

        foreach (var (row, feed) in _lastVersions)
            _deleted.Add((transaction, feed, row));
        _lastVersions.Clear();
    }

    private readonly record struct Stamp(ulong Transaction, long TimeMs, bool HasMoved);
}
