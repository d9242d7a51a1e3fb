using Egregore.Server.Core;
using Egregore.Testing;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Simulator.Checkers;

/// <summary>Checks each room as the server deletes it, and keeps its last rows for the other checkers.</summary>
internal sealed class EndedRooms
{
    private readonly TestWorld _test;
    private readonly RunLog _log;

    public EndedRooms(TestWorld test, RunLog log)
    {
        _test = test;
        _log = log;
        test.RoomDeleted = Add;
    }

    /// <summary>A name may be used again, so each has a number, as in <c>den#2</c>.</summary>
    public List<(string Name, Database Rows)> All { get; } = [];

    /// <summary>The rooms that a restore has removed, because they were newer than its backup.</summary>
    public HashSet<string> Unrestored { get; } = [];

    private static Failure? Check(string name, Database rows, bool hasHook) =>
        Rooms.StateOf(rows) is { IsKept: true } && RoomEnds.ReasonOf(rows) == RoomEndReason.Expired
            ? new(Property.Durability, "a kept room has expired", name)
        : hasHook && ServerRows.In<Seasons.Farewell>(rows) is not [{ Runs: 1 }]
            ? new(Property.Durability, "a room is deleted without one run of its hook", name)
        : null;

    private void Add(string name, IJournalStore journal)
    {
        var game = (MatrixGame)_test.NewGame();
        var definition = GameBounds.Define(game, _test.Options.Server, name);
        var loading = new WorldRecovery.Loading(definition.ForServer(), journal, new RecoveryOptions());
        loading.Run();
        var rows = loading.Target.Db;
        // Nobody has been in it, or its load has failed.
        if (loading.Position.Transaction == 0 || Rooms.StateOf(rows) is { IsCopy: true, IsCreated: false })
            return;
        var wasUsed = ServerRows.In<Economy.Receipt>(rows).Count + ServerRows.In<Visits.Visitor>(rows).Count > 0;
        _log.Count($"rooms ended: {RoomEnds.ReasonOf(rows)}");
        _log.Fail(Check(name, rows, wasUsed && game.Features.Has(Features.Months)));
        _log.Fail(ReplayChecker.CheckJournal(name, definition, journal));
        All.Add(($"{name}#{All.Count}", rows));
    }
}
