using System.ComponentModel;
using System.Runtime.CompilerServices;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

/// <summary>What a motion's step may read besides its state and its input. Valid only during the step.</summary>
/// <remarks>
/// A client may not have received a changed row yet. It then predicts a different state from the one that the server
/// computes, and is corrected.
/// </remarks>
public readonly ref struct StepContext
{
    private readonly Database? _world;

    /// <param name="world">This machine's copy of the tables.</param>
    /// <param name="player">The player who moves.</param>
    /// <param name="timeMs">The server's time at the step's tick.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public StepContext(Database world, PeerId player, long timeMs) =>
        (_world, Player, TimeMs) = (world, player, timeMs);

    /// <summary>The player who moves.</summary>
    public PeerId Player { get; }

    /// <summary>
    /// The server's time at this tick, in milliseconds since the Unix epoch. It is the same on every machine, so moving
    /// platforms can be a function of it.
    /// </summary>
    public long TimeMs { get; }

    internal StepMeter? Meter => _world?.Meter;

    internal StepThrottle? Throttle => _world?.SimulationState?.Avatars.Get(Player)?.Throttle;

    /// <summary>All players, including the one who moves. Null outside of a simulation.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Avatars? Avatars
    {
        get => Read() is null ? null : field;
        internal init;
    }

    /// <summary>The world's <see cref="Database.Obstacles"/>; null if it has none.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public IObstacles? Obstacles
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => _world?.Obstacles is null ? null : Read()!.Obstacles;
    }

    /// <summary>A public table.</summary>
    /// <exception cref="KeyNotFoundException">The game has no table with these row and key types.</exception>
    /// <exception cref="InvalidOperationException">The table is private, or has hidden rows.</exception>
    public StepTable<TRow, TKey> Table<TRow, TKey>()
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull
    {
        var table = Read()?.LocalTable<TRow, TKey>();
        table?.Unpack?.Invoke(table);
        table?.IsReadBySteps = true;
        if (table is { Definition: { IsPrivate: false, IsSimulated: false } } && _world!.Definition.IsRollback)
        {
            throw new InvalidOperationException(
                $"A step reads the shared table {table.Definition.Name}, which clients of a rollback room do not "
                    + "simulate. Let a reducer copy what the step needs into a table of the room."
            );
        }

        return table is not { Definition: { IsPrivate: true } or { HasPrivateFields: true } }
            ? new StepTable<TRow, TKey>(table)
            : throw new InvalidOperationException(
                $"A step reads the table {table.Definition.Name}, which has hidden rows or fields. Clients predict "
                    + "steps, so keep what a step needs in a table without Private, [Owner] and [Visibility]."
            );
    }

    /// <summary>How far the world's <see cref="IObstacles"/> let a player move along an axis, in 1/4096 unit.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Sweep(in Extent player, int axis, int distance) =>
        distance == 0 ? 0 : Obstacles?.Sweep(TimeMs, player, axis, distance) ?? distance;

    /// <summary>The world, of which clients have only an approximate copy.</summary>
    private Database? Read()
    {
        _world?.IsReadBySteps = true;
        return _world;
    }
}

/// <summary>A read-only table, for a motion's step.</summary>
/// <param name="table">Null for a table without rows.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly struct StepTable<TRow, TKey>(Table<TRow, TKey>? table)
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull
{
    /// <summary>The row of a key, or null.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public TRow? Find(TKey key) => table is { Count: > 0 } ? table.Find(key) : null;

    /// <summary>Whether this machine has all rows of a cell. Always true on the server.</summary>
    public bool Knows(Cell cell) => table?.Knows(cell) == true;
}
