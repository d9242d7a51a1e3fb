namespace Egregore.World.Client;

/// <summary>Reports the net changes of a table, by comparing it with a snapshot.</summary>
internal sealed class TableWatch(Table table)
{
    // A move is a teleport only if it is also this many times the one before, so fast rows stay smooth.
    private const int JumpFactor = 8;
    private const int RestMs = 300;

    // For controlled rows with a position: each one's last move, by the hash of its key. If two keys collide, one
    // teleport may be drawn as a move.
    private readonly Dictionary<int, (double Units, long AtMs)> _strides = [];
    private readonly List<RowChange> _differences = [];
    private readonly Queue<(object? Before, object? After, long TimeMs)> _changes = new();
    private byte[] _buffer = [];
    private Action<object?, object?>? _changed;

    // Null while there are no listeners.
    private object? _collected;

    /// <summary>Whether collected changes wait for <see cref="Raise"/>.</summary>
    public bool HasChanges { get; private set; }

    /// <summary>Finds the changes since the last call.</summary>
    /// <param name="timeMs">Their <see cref="ClientCache.SmoothTimeMs"/>.</param>
    /// <param name="corrected">If not null, changes of the rows that it covers are corrections.</param>
    public void Collect(long timeMs, Predictor? corrected)
    {
        if (_collected is not { } earlier || earlier == table.Snapshot())
            return;
        _collected = table.Snapshot();
        _differences.Clear();
        table.Compare(earlier, _collected, _differences);
        foreach (var (_, before, after) in _differences)
        {
            var isCorrection = after is not null && corrected?.Covers(table, after) == true;
            var atMs = isCorrection ? -corrected!.ShownMs : timeMs;
            _changes.Enqueue((before, after, IsTeleport(before, after, atMs) ? 0 : atMs));
            HasChanges = true;
        }
    }

    /// <summary>Ignores the changes since the last <see cref="Collect"/>.</summary>
    public void Skip() => _collected = _collected is null ? null : table.Snapshot();

    /// <summary>Calls the listeners with the collected changes. They may read the cache, and start calls.</summary>
    public void Raise(ClientCache cache)
    {
        while (_changes.TryDequeue(out var change))
        {
            cache.SmoothTimeMs = change.TimeMs;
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

    private bool IsTeleport(object? before, object? after, long timeMs)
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
        if (timeMs > 0)
            _strides[key] = (units, timeMs);
        var isMoving = Math.Abs(timeMs) - strideMs < RestMs;
        return units > Math.Max(RowSteps.NudgeUnitsMax, isMoving ? JumpFactor * strideUnits : 0);
    }
}
