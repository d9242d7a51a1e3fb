namespace Egregore.World.Client;

/// <summary>Reports the net changes of a table, by comparing it with a snapshot, and says when to draw each.</summary>
internal sealed class TableWatch(Table table) : IEqualityComparer<object>
{
    // A row that has lived only between two deltas is drawn for this long.
    private const int BriefMs = 50;

    // A move is a teleport only if it is also this many times the one before, so fast rows stay smooth.
    private const int JumpFactor = 8;
    private const int RestMs = 300;

    // For controlled rows with a position: each one's last move, by the hash of its key. If two keys collide, one
    // teleport may be drawn as a move.
    private readonly Dictionary<int, (double Units, long AtMs)> _strides = [];
    private readonly List<RowChange> _differences = [];
    private readonly Queue<(object? Before, object? After, ChangeTiming Timing)> _changes = new();
    private bool _hasNotes;
    private byte[] _buffer = [];
    private Action<object?, object?>? _changed;

    // Null while there are no listeners.
    private object? _collected;

    /// <summary>Whether collected changes wait for <see cref="Raise"/>.</summary>
    public bool HasChanges { get; private set; }

    // What the last delta says of rows, by their keys.
    private HashSet<object> OwnRows => field ??= new(this);

    private Dictionary<object, (object Row, bool WasHeld)> LastVersions => field ??= new(this);

    /// <summary>Notes that the player's own call has written or deleted a row.</summary>
    public void MarkOwn(object row)
    {
        if (_collected is not null)
            _hasNotes |= OwnRows.Add(row);
    }

    /// <summary>Notes how a deleted row has ended, and whether an earlier delta had it.</summary>
    public void AddLastVersion(object row, bool wasHeld)
    {
        if (_collected is not null)
            _hasNotes |= LastVersions.TryAdd(row, (row, wasHeld));
    }

    /// <summary>Finds the changes since the last call.</summary>
    /// <param name="timing">That of the changes for which nothing else is known.</param>
    /// <param name="corrected">If not null, changes of the rows that it covers are corrections.</param>
    public void Collect(ChangeTiming timing, Predictor? corrected)
    {
        if (_collected is not { } earlier || (earlier == table.Snapshot() && !_hasNotes))
            return;
        _collected = table.Snapshot();
        _differences.Clear();
        table.Compare(earlier, _collected, _differences);
        foreach (var (_, before, after) in _differences)
            Add(before, after, TimingOf((after ?? before)!, timing, corrected));
        if (_hasNotes)
            AddBriefRows(timing, corrected);
        HasChanges = _changes.Count > 0;
    }

    /// <summary>Ignores the changes since the last <see cref="Collect"/>.</summary>
    public void Skip() => _collected = _collected is null ? null : table.Snapshot();

    /// <summary>Calls the listeners with the collected changes. They may read the cache, and start calls.</summary>
    public void Raise(ClientCache cache)
    {
        while (_changes.TryDequeue(out var change))
        {
            cache.Timing = change.Timing;
            _changed!(change.Before, change.After);
        }

        HasChanges = false;
    }

    /// <summary>Adds a listener that gets a row before and after each change.</summary>
    public void Add<TRow>(Action<TRow?, TRow?> changed)
        where TRow : class => Listen((before, after) => changed((TRow?)before, (TRow?)after));

    /// <summary>See <see cref="ClientCache.Watch(TableDefinition, Action{ReadOnlyMemory{byte}, bool})"/>.</summary>
    public void Add(Action<ReadOnlyMemory<byte>, bool> changed) =>
        Listen((before, after) => changed(Encode((after ?? before)!), after is not null));

    bool IEqualityComparer<object>.Equals(object? x, object? y) => table.HaveSameKey(x!, y!);

    int IEqualityComparer<object>.GetHashCode(object obj) => table.KeyHash(obj);

    private ChangeTiming TimingOf(object row, ChangeTiming timing, Predictor? corrected)
    {
        if (corrected?.Covers(table, row) == true)
            return new(ChangeKind.Corrected, corrected.ShownMs);
        return timing.Waits && _hasNotes && OwnRows.Contains(row) ? timing with { Kind = ChangeKind.Early } : timing;
    }

    private void Add(object? before, object? after, ChangeTiming timing)
    {
        if (_hasNotes && LastVersions.Remove((after ?? before)!, out var last) && after is null && timing.Waits)
        {
            if (!last.Row.Equals(before))
                Add(before, last.Row, timing);
            before = last.Row;
        }

        if (IsTeleport(before, after, timing))
            timing = timing.Waits ? timing with { Kind = ChangeKind.Teleported } : default;
        _changes.Enqueue((before, after, timing));
    }

    /// <summary>
    /// Reports the rows that have come and gone between two deltas, except those that were predicted.
    /// </summary>
    private void AddBriefRows(ChangeTiming timing, Predictor? predictor)
    {
        foreach (var (row, wasHeld) in LastVersions.Values)
        {
            var isPredicted = table.SeatOf(row) is { } seat && predictor?.FindSeat(seat) is not null;
            if (wasHeld || isPredicted || !timing.Waits || table.FindBytes(table.KeyBytes(row)) is not null)
                continue;
            _changes.Enqueue((null, row, timing with { AtMs = timing.AtMs - BriefMs }));
            _changes.Enqueue((row, null, timing));
        }

        LastVersions.Clear();
        OwnRows.Clear();
        _hasNotes = false;
    }

    private void Listen(Action<object?, object?> changed)
    {
        _collected ??= table.Snapshot();
        _changed += changed;
    }

    private ReadOnlyMemory<byte> Encode(object row)
    {
        var size = table.RowSizeMax(row);
        if (_buffer.Length < size)
            _buffer = new byte[size];
        return new(_buffer, 0, table.WriteRow(row, _buffer));
    }

    private bool IsTeleport(object? before, object? after, ChangeTiming timing)
    {
        if (before is null || table.Definition.Control?.PositionOf(before) is not { } from)
            return false;
        var key = table.KeyHash(before);
        if (after is null)
        {
            _strides.Remove(key);
            return false;
        }

        var units = from.DistanceTo(table.Definition.Control.PositionOf(after)!.Value);
        var (strideUnits, strideMs) = _strides.GetValueOrDefault(key);
        if (timing.Kind is ChangeKind.Delayed or ChangeKind.Early)
            _strides[key] = (units, timing.AtMs);
        var isMoving = timing.AtMs - strideMs < RestMs;
        return units > Math.Max(RowSteps.NudgeUnitsMax, isMoving ? JumpFactor * strideUnits : 0);
    }
}
