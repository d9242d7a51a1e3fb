using Egregore.Protocol;

namespace Egregore.World;

/// <summary>
/// A rule that the engine runs for each seat after its step: a <c>[Touch]</c> or an <c>[AfterStep]</c>.
/// </summary>
/// <param name="method">The name of the game's method, for errors.</param>
internal abstract class SeatRule(string method)
{
    /// <summary>Runs the game's method. No player can call it.</summary>
    public ReducerDefinition Reducer { get; set; } = null!;

    protected string Method => method;

    /// <summary>Checks the rule against the rest of the game.</summary>
    /// <exception cref="ArgumentException">They do not fit. The message says what to change.</exception>
    public abstract void Complete(IReadOnlyList<TableDefinition> tables, IMotionRules motion);
}

internal sealed class AfterStepRule(string method, Type input) : SeatRule(method)
{
    public override void Complete(IReadOnlyList<TableDefinition> tables, IMotionRules motion)
    {
        if ((motion.InputType ?? input) != input)
            throw new ArgumentException($"{Method} takes a {input.Name}. Take the motion's {motion.InputType!.Name}.");
    }
}

/// <param name="method">The name of the game's method.</param>
/// <param name="ownRow">The type of the rows that touch; null if the seat's position does.</param>
/// <param name="otherRow">The type of the rows that are touched.</param>
/// <param name="radius">What is added to their radii, in units.</param>
/// <param name="body">The game's method.</param>
internal sealed class TouchRule(
    string method,
    Type? ownRow,
    Type otherRow,
    double radius,
    Action<ReducerContext, object?, object> body
) : SeatRule(method)
{
    /// <summary>Null if the seat's position touches.</summary>
    public TableDefinition? Own { get; private set; }

    public TableDefinition Other { get; private set; } = null!;

    public double Radius => radius;

    public override void Complete(IReadOnlyList<TableDefinition> tables, IMotionRules motion)
    {
        Own = ownRow is null ? null : FindTable(tables, ownRow);
        Other = FindTable(tables, otherRow);
        if (Own is { IsControlled: false })
            throw new ArgumentException($"{Method} needs a seat's row first, but {ownRow!.Name} is not [Controlled].");
    }

    /// <summary>
    /// Runs the game's method, if both rows still exist. It reads them as a reducer does, for replays.
    /// </summary>
    public void Run(ReducerContext ctx, TouchedRows keys)
    {
        var own = Own is null ? null : ctx.Db.Find(Own.Name)!.FindByKey(keys.Own.Span);
        var isOwn = Own is null || (own is not null && Own.Control!.SeatOf(own) == ctx.Sender);
        if (isOwn && ctx.Db.Find(Other.Name)!.FindByKey(keys.Other.Span) is { } other)
            body(ctx, own, other);
    }

    private TableDefinition FindTable(IReadOnlyList<TableDefinition> tables, Type row)
    {
        var table = tables.FirstOrDefault(table => table.RowType == row)
            ?? throw new ArgumentException($"{Method} needs the table of {row.Name}: list its system in Game.Systems.");
        // This comes first, since a shared table cannot have a position.
        if (table.IsShared)
            throw new ArgumentException($"{Method} touches only the rows of one room: remove the Scope of {row.Name}.");
        if (!table.HasPositions)
            throw new ArgumentException($"{Method} needs to know where a {row.Name} is: mark its position [Cell].");
        return table;
    }
}

/// <summary>One run of a <see cref="SeatRule"/>.</summary>
internal readonly record struct SeatCall(ReducerDefinition Reducer, object Arguments, PeerId Seat, long Tick);
