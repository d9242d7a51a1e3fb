using System.Runtime.InteropServices;
using Egregore.Protocol;

namespace Egregore.World;

/// <summary>Where a seat and its rows were before its last step.</summary>
internal readonly record struct StepStart(Position At, List<ControlledRow> Rows);

/// <summary>Finds the rules that follow one seat's step, on the server and in every prediction.</summary>
/// <remarks>
/// Touches are found outside of any transaction, so a seat that touches nothing costs none. Each is then a call with
/// the keys of its rows. So a journal can replay it, and a client can repeat it on newer rows.
/// </remarks>
internal sealed class SeatRules(Simulation simulation)
{
    /// <summary>A longer step, as from one edge of the world to the other, touches nothing on its way.</summary>
    public const double SweepUnitsMax = 16;

    // Further touches run in the next tick, if the rows still touch.
    private const int TouchesPerTickMax = 64;

    private readonly Database _db = simulation.Db;
    private readonly ReducerDefinition[] _afterSteps =
    [
        .. simulation.Db.Definition.RulesOfSeats.OfType<AfterStepRule>().Select(rule => rule.Reducer),
    ];

    private readonly TouchRule[] _touches = [.. simulation.Db.Definition.RulesOfSeats.OfType<TouchRule>()];
    private readonly List<(ReducerDefinition Reducer, TouchedRows Keys)> _found = [];
    private readonly StepThrottle _throttle = new();

    // The steps whose rules have yet to run, and a list of rows for each.
    private readonly List<(Avatar Avatar, StepStart Start, TimeProvider? Clock)> _steps = [];
    private readonly List<List<ControlledRow>> _rowLists = [];

    private DrawnTouches Drawn => field ??= new(simulation.Context.History!, new(_db.Definition.Motion!.TickRateHz));

    /// <summary>Notes where a seat's step begins.</summary>
    /// <param name="avatar">The seat.</param>
    /// <param name="rows">The rows that it controls, if the game has such tables.</param>
    /// <param name="clock">Measures the time of its rules; null if that is charged to nobody.</param>
    public void OnStepping(Avatar avatar, List<ControlledRow>? rows, TimeProvider? clock)
    {
        if (_rowLists.Count == _steps.Count)
            _rowLists.Add([]);
        var before = _rowLists[_steps.Count];
        before.AddRange(CollectionsMarshal.AsSpan(rows));
        _steps.Add((avatar, new(simulation.Avatars.PositionOf(avatar.State), before), clock));
    }

    /// <summary>Runs the rules of the seats that have stepped since the last call.</summary>
    public void RunAfterSteps(long tick, ISeatRuleRunner runner)
    {
        foreach (var (avatar, start, clock) in _steps)
        {
            var started = clock?.GetTimestamp() ?? 0;
            // An earlier seat's rule may have removed this one.
            if (avatar.IsPresent)
                Run(avatar.Id, tick, start, runner);
            avatar.Work += clock?.GetElapsedTime(started) ?? default;
            start.Rows.Clear();
        }

        _steps.Clear();
    }

    /// <summary>Passes each call to a runner: the <c>[AfterStep]</c> methods, and then the touches.</summary>
    public void Run(PeerId seat, long tick, in StepStart start, ISeatRuleRunner runner)
    {
        foreach (var rule in _afterSteps)
            runner.RunSeatRule(new(rule, rule.ReadArguments([])!, seat, tick));
        _found.Clear();
        foreach (var rule in _touches)
        {
            try
            {
                using var scope = _db.Meter.Begin(simulation.Avatars.Get(seat)?.Throttle ?? _throttle);
                Find(rule, seat, tick, start);
            }
            // A computed position or radius must not stop the world.
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                simulation.OnStepFailed(e);
            }
        }

        foreach (var (reducer, keys) in _found)
            runner.RunSeatRule(new(reducer, keys, seat, tick));
    }

    private static MovingCircle SweepOf(Position from, Position to, double radius) =>
        new(from.DistanceTo(to) <= SweepUnitsMax ? from : to, to, radius);

    private static Position? PositionBefore(ControlledRow row, List<ControlledRow> before)
    {
        foreach (var earlier in before)
        {
            if (earlier.Table == row.Table && row.Table.HaveSameKey(earlier.Row, row.Row))
                return row.Table.Definition.Control!.PositionOf(earlier.Row);
        }

        return null;
    }

    private void Find(TouchRule rule, PeerId seat, long tick, in StepStart start)
    {
        if (rule.Own is null)
        {
            var avatars = simulation.Avatars;
            if (avatars.Find(seat) is { IsEmpty: false } state)
                AddTouches(rule, seat, tick, own: null, SweepOf(start.At, avatars.PositionOf(state), rule.Radius));
            return;
        }

        foreach (var own in simulation.Rows!.Of(seat))
        {
            if (own.Table.Definition != rule.Own || rule.Own.Control!.PositionOf(own.Row) is not { } at)
                continue;
            var radius = rule.Radius + own.Table.RadiusOf(own.Row);
            AddTouches(rule, seat, tick, own, SweepOf(PositionBefore(own, start.Rows) ?? at, at, radius));
        }
    }

    private void AddTouches(TouchRule rule, PeerId seat, long tick, ControlledRow? own, in MovingCircle sweep)
    {
        var table = _db.Find(rule.Other.Name)!;
        var rows = _db.Definition.RewindsTouchesOf(rule.Other)
            ? Drawn.Find(table, seat, tick, sweep)
            : table.RowsTouching(sweep.From, sweep.To, sweep.Radius);
        for (var i = 0; i < rows.Count && _found.Count < TouchesPerTickMax; i++)
        {
            var isItself = own?.Table == table && table.HaveSameKey(own.Value.Row, rows[i]);
            if (isItself || _db.Partition?.Owns(table, rows[i]) == false)
                continue;
            var keys = new TouchedRows { Own = own?.Table.KeyBytes(own.Value.Row), Other = table.KeyBytes(rows[i]) };
            _found.Add((rule.Reducer, keys));
        }
    }
}

/// <summary>Runs the transaction of a <see cref="SeatRule"/>.</summary>
internal interface ISeatRuleRunner
{
    void RunSeatRule(in SeatCall call);
}
