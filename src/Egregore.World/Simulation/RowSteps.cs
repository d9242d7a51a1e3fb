using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Egregore.World;

/// <summary>Runs the steps of controlled rows, on the server and in every prediction.</summary>
/// <remarks>
/// A step is a pure function that replaces one row. So it needs no transaction of its own, and a client can repeat it
/// without the rest of the tick. Its result is visible to the next step at once.
/// </remarks>
internal sealed class RowSteps(Simulation simulation)
{
    /// <summary>A row that other code has moved farther was teleported, and has crossed no area on its way.</summary>
    public const double NudgeUnitsMax = 4;

    private readonly Database _db = simulation.Db;
    private readonly Table[] _tables = Array.FindAll(simulation.Db.Tables.ToArray(), static table =>
        table.Definition.IsControlled
    );

    private readonly bool _hasPositions =
        simulation.Db.Definition.Motion!.FollowsRows
        && simulation.Db.Definition.AllTables.Any(static table => table is { IsControlled: true, HasCells: true });

    private readonly MotionClock _clock = new(simulation.Db.Definition.Motion!.TickRateHz);
    private readonly ReducerContext _context = new(simulation.Db) { IsPure = true };
    private readonly List<ControlledRow> _listed = [];
    private readonly StepThrottle _throttle = new();

    /// <summary>On the server, what the steps have changed since their last commit. Null on a client.</summary>
    public List<RowChange>? Changes { get; init; }

    private IMotionRules Motion => simulation.Avatars.Rules;

    /// <summary>The checksum by which the server verifies a seat's prediction. It is never 0.</summary>
    public static uint Checksum(ReadOnlySpan<byte> state, List<ControlledRow>? rows)
    {
        if (rows is not [{ Table.Database: var db }, ..])
            return InputRuns.Checksum(state);
        db.Scratch.Clear();
        db.Scratch.Raw(db.Definition.Motion!.FollowsRows ? [] : state);
        Write(rows, db.Scratch);
        return InputRuns.Checksum(db.Scratch.Written.Span);
    }

    /// <summary>Writes exact rows, each as <c>u32 table | u16 length | FlatBuffer</c>.</summary>
    public static void Write(List<ControlledRow> rows, PartWriter to)
    {
        foreach (var one in rows)
        {
            to.UInt32(one.Table.Definition.Id);
            var bytes = to.GetSpan(sizeof(ushort) + one.Table.RowSizeMax(one.Row));
            var length = (ushort)one.Table.WriteRow(one.Row, bytes[sizeof(ushort)..]);
            MemoryMarshal.Write(bytes, length);
            to.Advance(sizeof(ushort) + length);
        }
    }

    /// <summary>Appends the rows that <see cref="Write"/> has written, except those of unknown tables.</summary>
    public void Read(ref PartReader reader, List<ControlledRow> rows)
    {
        while (!reader.IsEnd)
        {
            var table = _db.Find(reader.UInt32());
            var bytes = reader.Raw(reader.UInt16());
            if (table is { Definition.IsControlled: true } && table.ReadRow(bytes) is { } row)
                rows.Add(new(table, row));
        }
    }

    /// <summary>A seat's rows in the order of their steps. The list is valid until the next call.</summary>
    public List<ControlledRow> Of(PeerId seat)
    {
        _listed.Reset();
        foreach (var table in _tables)
            table.Definition.Control!.List(table, seat, _listed);
        return _listed;
    }

    /// <summary>Steps rows, both in the list and in their tables. Returns whether one has changed.</summary>
    public bool Step(List<ControlledRow> rows, PeerId seat, long tick, ReadOnlySpan<byte> input)
    {
        if (rows.Count == 0)
            return false;
        var timeMs = _clock.TimeOf(tick);
        _context.Begin(seat, timeMs, 0, 0, 0, simulation.Avatars, simulation.IsPrediction || simulation.IsReplica);
        using var reading = new ReadingScope(ReducerContext.Enter(_context));
        var (throttle, hasChanged) = (simulation.Avatars.Get(seat)?.Throttle ?? _throttle, false);
        _db.UsedSecret = null;
        foreach (ref var one in CollectionsMarshal.AsSpan(rows))
        {
            var (table, before) = (one.Table, one.Row);
            if (Run(table, before, input, throttle) is var after && after == before)
                continue;
            Changes?.Add(new RowChange(table, before, after));
            (one, hasChanged) = (new(table, after), true);
        }

        if (_db.UsedSecret is not null)
            simulation.Recorder?.OnStepFailed();
        return hasChanged;
    }

    /// <summary>
    /// Steps the rows that have no seat, or whose seat has left, with an input of zeros. So a car rolls to a stop.
    /// </summary>
    public void StepUnseated(long tick)
    {
        var rows = _listed;
        rows.Reset();
        foreach (var table in _tables)
            table.Definition.Control!.ListUnseated(table, simulation.Avatars, rows);
        if (_db.Partition is not null)
            rows.RemoveAll(static one => !one.Table.Database.Partition!.Owns(one.Table, one.Row));
        Step(rows, default, tick, stackalloc byte[Motion.InputSizeBytes]);
    }

    /// <summary>Moves a motion state to the last row that has a position, if the motion follows rows.</summary>
    /// <returns>How far it has moved, in units.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public double Follow(List<ControlledRow> rows, Span<byte> state)
    {
        if (PositionOf(rows) is not { } at)
            return 0;
        var units = at.DistanceTo(Motion.Position(state));
        MemoryMarshal.Write(state, at);
        return units;
    }

    /// <summary>Teleports an avatar to its rows if they have jumped.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void FollowJump(List<ControlledRow> rows, Avatar avatar)
    {
        if (PositionOf(rows) is not { } at || at.DistanceTo(Motion.Position(avatar.State)) <= NudgeUnitsMax)
            return;
        MemoryMarshal.Write(avatar.State, at);
        avatar.Changes |= AvatarChanges.Edited | AvatarChanges.Teleported;
        avatar.Teleports++;
    }

    /// <summary>Marks the seats whose rows the last transaction has changed.</summary>
    public void MarkEdits()
    {
        foreach (var (table, before, after) in _db.Changes)
        {
            if (table.Definition.Control is not { } control || Equals(before, after))
                continue;
            MarkEdit(control.SeatOf(before ?? after!));
            MarkEdit(control.SeatOf(after ?? before!));
        }
    }

    private void MarkEdit(PeerId seat)
    {
        if (simulation.Avatars.Get(seat) is not { } avatar)
            return;
        avatar.IsMispredicted = true;
        avatar.EditedIn = simulation.Transaction;
        avatar.CalledIn = simulation.Context.PlayersCall ?? avatar.CalledIn;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Position? PositionOf(List<ControlledRow> rows)
    {
        Position? at = null;
        for (var i = rows.Count - 1; i >= 0 && at is null && _hasPositions; i--)
            at = rows[i].Table.Definition.Control!.PositionOf(rows[i].Row);
        return at;
    }

    private object Run(Table table, object row, ReadOnlySpan<byte> input, StepThrottle throttle)
    {
        try
        {
            object next;
            using (_db.Meter.BeginShort(throttle))
            {
                next = table.Definition.Control!.Step(_context, row, input);
                if (next != row)
                    table.Probe(row, next);
            }

            // A row without a seat stops at its zone's border, and one whose seat has just left is only a copy.
            if (next == row || _db.Partition?.Owns(table, next) == false)
                return row;
            table.Replace(row, next, isChecked: Changes is not null);
            return next;
        }
        // A hostile input must not stop the world for everybody else.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            simulation.OnStepFailed(e);
            return row;
        }
    }
}
