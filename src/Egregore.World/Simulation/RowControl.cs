using System.Runtime.InteropServices;
using Egregore.Protocol;

namespace Egregore.World;

/// <summary>Which seat controls each row of a table, and how its input changes that row.</summary>
internal abstract class RowControl
{
    /// <summary>With <see cref="RowBytesMax"/>, it lets all rows of a seat fit into one correction.</summary>
    public const int RowsPerSeatMax = 32;

    public const int RowBytesMax = 1_024;

    /// <summary>Why a transaction is rejected that would exceed <see cref="RowsPerSeatMax"/>.</summary>
    public static readonly string TooManyRows = $"a seat can control at most {RowsPerSeatMax} rows";

    public abstract Type InputType { get; }

    /// <summary>Whether its step takes an input. Only then do a neighbour's inputs tell more than the server.</summary>
    public bool IsSteered => InputType != typeof(NoInput);

    public abstract PeerId SeatOf(object row);

    /// <summary>Null if the table has no positions.</summary>
    public abstract Position? PositionOf(object row);

    /// <summary>Appends a seat's rows, in the order of their keys.</summary>
    public abstract void List(Table table, PeerId seat, List<ControlledRow> rows);

    /// <summary>
    /// Appends the rows without a seat, and those whose seat is not in the world, in the order of their keys. A row
    /// whose key is its seat stands for the player, and waits for its return.
    /// </summary>
    public abstract void ListUnseated(Table table, Avatars seats, List<ControlledRow> rows);

    /// <summary>Runs the game's step. It returns the same object if nothing has changed.</summary>
    public abstract object Step(ReducerContext ctx, object row, ReadOnlySpan<byte> input);

    /// <summary>Checks the bounds before a row is written.</summary>
    public void Validate(Table table, object? before, object after)
    {
        if (table.RowSizeMax(after) is > RowBytesMax and var size)
        {
            throw new InvalidOperationException(
                $"{table.Definition.Name}: a controlled row takes {size} bytes; the limit is {RowBytesMax}. Move the "
                    + "fields that its step does not change into another table."
            );
        }

        var seat = SeatOf(after);
        if (seat.IsNone || (before is not null && SeatOf(before) == seat))
            return;
        List<ControlledRow> rows = [];
        foreach (var other in table.Database.Tables)
            other.Definition.Control?.List(other, seat, rows);
        if (rows.Count >= RowsPerSeatMax)
            throw new ReducerRejectedException(TooManyRows);
    }
}

/// <summary>The input of a step that takes none.</summary>
internal readonly struct NoInput;

/// <summary>One version of a row in a controlled table.</summary>
internal readonly struct ControlledRow(Table table, object row)
{
    public Table Table => table;

    public object Row => row;
}

/// <param name="definition">The table.</param>
/// <param name="seatOf">Selects the field with <c>[Controlled]</c>.</param>
/// <param name="index">The name of that field's index; null if it is the key.</param>
/// <param name="step">The method with <c>[Step]</c>.</param>
internal sealed class RowControl<TRow, TKey, TInput>(
    TableDefinition<TRow, TKey> definition,
    Func<TRow, PeerId> seatOf,
    string? index,
    Func<ReducerContext, TRow, TInput, TRow> step
) : RowControl
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull
    where TInput : unmanaged
{
    public override Type InputType => typeof(TInput);

    public override PeerId SeatOf(object row) => seatOf((TRow)row);

    public override Position? PositionOf(object row) => definition.PositionOf?.Invoke((TRow)row);

    public override void List(Table table, PeerId seat, List<ControlledRow> rows)
    {
        if (index is not null)
        {
            foreach (var row in ((Table<TRow, TKey>)table).Where(index, seat))
                rows.Add(new(table, row));
        }
        else if (((Table<TRow, PeerId>)table).Find(seat) is { } row)
        {
            rows.Add(new(table, row));
        }
    }

    public override void ListUnseated(Table table, Avatars seats, List<ControlledRow> rows)
    {
        if (index is null)
        {
            List(table, seat: default, rows);
            return;
        }

        foreach (var row in (Table<TRow, TKey>)table)
        {
            if (seats.Get(seatOf(row)) is null)
                rows.Add(new(table, row));
        }
    }

    public override object Step(ReducerContext ctx, object row, ReadOnlySpan<byte> input)
    {
        var before = (TRow)row;
        var after = step(ctx, before, MemoryMarshal.Read<TInput>(input));
        if (before.Equals(after))
            return before;
        return
            after is not null
            && seatOf(after) == seatOf(before)
            && definition.Codec.Compare(definition.Key(after), definition.Key(before)) == 0
            ? after
            : throw new InvalidOperationException(
                $"The step of {definition.Name} must return a row with the same key and the same seat. Delete or "
                    + "hand over a row in a reducer, or in OnTick."
            );
    }
}
