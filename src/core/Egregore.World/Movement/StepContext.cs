using System.ComponentModel;
using Egregore.Wire;

namespace Egregore;

/// <summary>What a motion's step may read besides its state and its input. Valid only during the step.</summary>
/// <remarks>
/// A client may not have received a changed row yet. It then predicts another state than the server computes, and is
/// corrected. That never counts against the player.
/// </remarks>
public readonly ref struct StepContext
{
    private readonly Database? _world;
    private readonly PeerId _player;
    private readonly long _timeMs;
    private readonly long _rowsAsOfMs;
    private readonly Span<bool> _wasRead;

    /// <summary>A step that reads the tables as they are now, as on a client.</summary>
    /// <param name="world">This machine's copy of the tables.</param>
    /// <param name="player">The player who moves.</param>
    /// <param name="timeMs">The server's time at the step's tick.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public StepContext(Database world, PeerId player, long timeMs)
        : this(world, player, timeMs, long.MaxValue) { }

    internal StepContext(Database world, PeerId player, long timeMs, long rowsAsOfMs) =>
        (_world, _player, _timeMs, _rowsAsOfMs) = (world, player, timeMs, rowsAsOfMs);

    /// <summary>A step without a world, in which all tables are empty. Any read sets the flag.</summary>
    internal StepContext(Span<bool> wasRead) => _wasRead = wasRead;

    internal World.StepMeter? Meter => _world?.Meter;

    /// <summary>How far rigid bodies let a player move along an axis; see <see cref="World.IObstacles"/>.</summary>
    internal int SweepBodies(in World.Extent player, int axis, int distance) =>
        distance == 0 ? 0 : _world?.Obstacles?.Sweep(_timeMs, player, axis, distance) ?? distance;

    /// <summary>Says that the step's result depends on rows.</summary>
    internal void NoteRead() => _wasRead.Fill(true);

    /// <summary>The player who moves.</summary>
    public PeerId Player => Read(_player);

    /// <summary>
    /// The server's time at this tick, in milliseconds since the Unix epoch. It is the same on every machine, so moving
    /// platforms can be a function of it.
    /// </summary>
    public long TimeMs => Read(_timeMs);

    /// <summary>A public table, as it was at this tick.</summary>
    /// <exception cref="KeyNotFoundException">The game has no table with these row and key types.</exception>
    /// <exception cref="InvalidOperationException">The table is private, or has hidden rows.</exception>
    public StepTable<TRow, TKey> Table<TRow, TKey>()
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull, IComparable<TKey>
    {
        var table = Read(_world)?.OwnTable<TRow, TKey>();
        table?.IsReadBySteps = true;
        return table is not { Definition.IsPrivate: true }
            ? new StepTable<TRow, TKey>(table, _player, _rowsAsOfMs)
            : throw new InvalidOperationException(
                $"A step reads the table {table.Definition.Name}, whose rows are hidden from players. Clients predict "
                    + "steps, so keep what a step needs in a table without Private, [Owner] and [Visibility]."
            );
    }

    private T Read<T>(T value)
    {
        NoteRead();
        return value;
    }
}

/// <summary>A read-only table, as it was at the tick of a motion's step.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly struct StepTable<TRow, TKey>
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull, IComparable<TKey>
{
    private readonly Table<TRow, TKey>? _table;
    private readonly RowHistory<TRow, TKey>? _history;
    private readonly PeerId _player;
    private readonly long _asOfMs;

    /// <summary>A table as it is now.</summary>
    public StepTable(Table<TRow, TKey> table) => _table = table;

    internal StepTable(Table<TRow, TKey>? table, PeerId player, long asOfMs)
    {
        (_table, _player, _asOfMs) = (table, player, asOfMs);
        if (table is not null && asOfMs != long.MaxValue)
            _history = table.History ??= new RowHistory<TRow, TKey>();
    }

    /// <summary>The row of a key, or null. Changes by the player's own earlier calls are always visible.</summary>
    public TRow? Find(TKey key)
    {
        var row = _table is { Count: > 0 } ? _table.Find(key) : null;
        return _history is null ? row : _history.Find(key, row, _asOfMs, _player);
    }

    /// <summary>Whether this machine has all rows of a cell. The server always has.</summary>
    public bool Knows(Cell cell) => _table?.Knows(cell) == true;
}
