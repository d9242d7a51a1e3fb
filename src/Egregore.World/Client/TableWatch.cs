using Egregore.Protocol;

namespace Egregore.World.Client;

/// <summary>Reports the net changes of a table, by comparing it with a snapshot.</summary>
internal abstract class TableWatch
{
    /// <summary>Whether collected changes wait for <see cref="Raise"/>.</summary>
    public bool HasChanges { get; protected set; }

    /// <summary>Finds the changes since the last call.</summary>
    /// <param name="timeMs">Their <see cref="ClientCache.SmoothTimeMs"/>.</param>
    /// <param name="corrected">If not null, changes of the rows that it covers are corrections.</param>
    public abstract void Collect(long timeMs, Predictor? corrected);

    /// <summary>Ignores the changes since the last <see cref="Collect"/>.</summary>
    public abstract void Skip();

    /// <summary>Calls the listeners with the collected changes. They may read the cache, and start calls.</summary>
    public abstract void Raise(ClientCache cache);

    /// <summary>See <see cref="ClientCache.Watch(TableDefinition, Action{ReadOnlyMemory{byte}, bool})"/>.</summary>
    public abstract void Add(Action<ReadOnlyMemory<byte>, bool> changed);
}

internal sealed class TableWatch<TRow, TKey>(Table<TRow, TKey> table) : TableWatch
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull
{
    // A move is a teleport only if it is also this many times the one before, so fast rows stay smooth.
    private const int JumpFactor = 8;
    private const int RestMs = 300;

    // For controlled rows with a position: each one's last move.
    private readonly Dictionary<TKey, (double Units, long AtMs)> _strides = [];
    private readonly Queue<(TRow? Before, TRow? After, long TimeMs)> _changes = new();
    private byte[] _buffer = [];
    private long _timeMs;
    private Predictor? _corrected;
    private Action<TRow?, TRow?>? _changed;
    private Action<TKey, TRow?, TRow?>? _onDifference;

    // Null while there are no listeners.
    private OrderedMap<TKey, TRow>? _collected;

    public override void Collect(long timeMs, Predictor? corrected)
    {
        if (_collected is not { } before || before == table.Snapshot())
            return;
        (_timeMs, _corrected, _collected) = (timeMs, corrected, table.Snapshot());
        before.Diff(_collected, _onDifference ??= OnDifference);
    }

    public override void Skip() => _collected = _collected is null ? null : table.Snapshot();

    public override void Raise(ClientCache cache)
    {
        while (_changes.TryDequeue(out var change))
        {
            cache.SmoothTimeMs = change.TimeMs;
            _changed!(change.Before, change.After);
        }

        HasChanges = false;
    }

    public void Add(Action<TRow?, TRow?> changed)
    {
        _collected ??= table.Snapshot();
        _changed += changed;
    }

    public override void Add(Action<ReadOnlyMemory<byte>, bool> changed) =>
        Add(
            (TRow? before, TRow? after) =>
            {
                var row = (after ?? before)!;
                var length = row.Write(BufferOf(row.SizeMax));
                changed(new(_buffer, 0, length), after is not null);
            }
        );

    private byte[] BufferOf(int size) => _buffer.Length >= size ? _buffer : _buffer = new byte[size];

    private bool HaveSameBytes(TRow before, TRow after)
    {
        var size = before.SizeMax;
        Span<byte> buffer = BufferOf(size + after.SizeMax);
        return buffer[..before.Write(buffer)].SequenceEqual(buffer.Slice(size, after.Write(buffer[size..])));
    }

    private void OnDifference(TKey key, TRow? before, TRow? after)
    {
        // A rollback computes most rows as they were.
        if (before is not null && after?.IsCopyOf(before) == true)
            return;
        // Equal rows can still differ: 0 equals -0, and a struct may define its own equality.
        if (before?.Equals(after) == true && HaveSameBytes(before, after!))
            return;
        var timeMs = after is not null && _corrected?.Covers(table, after) == true ? -_corrected.ShownMs : _timeMs;
        _changes.Enqueue((before, after, IsTeleport(key, before, after, timeMs) ? 0 : timeMs));
        HasChanges = true;
    }

    private bool IsTeleport(TKey key, TRow? before, TRow? after, long timeMs)
    {
        if (table.Typed is not { IsControlled: true, PositionOf: { } positionOf } || before is null)
            return false;
        if (after is null)
        {
            _strides.Remove(key);
            return false;
        }

        var units = positionOf(before).DistanceTo(positionOf(after));
        var (strideUnits, strideMs) = _strides.GetValueOrDefault(key);
        if (timeMs > 0)
            _strides[key] = (units, timeMs);
        var isMoving = Math.Abs(timeMs) - strideMs < RestMs;
        return units > Math.Max(RowSteps.NudgeUnitsMax, isMoving ? JumpFactor * strideUnits : 0);
    }
}
