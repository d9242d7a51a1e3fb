using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

/// <summary>The transactions with which the server closes a room, and ends it.</summary>
internal static class RoomEnds
{
    private const string TableName = "$room_end";
    private const string OperatorName = "$close_by_operator";
    private const string ExpireName = "$expire";
    private const string EndWithoutHookName = "$end_without_hook";
    private const string ExpiredText = "The room has ended, because nobody was in it.";

    /// <summary>Closes a room because it has been empty for long enough, unless it is closed or kept by now.</summary>
    public static ReducerCall Expire => new(ExpireName, default);

    /// <summary>A closed room's last transaction.</summary>
    public static ReducerCall End => new(EngineNames.RoomEnd, default);

    /// <summary>The same for a room that was loaded from a save, and whose hook tries to pay.</summary>
    public static ReducerCall EndWithoutHook => new(EndWithoutHookName, default);

    public static void Register(WorldBuilder world, GameSystem.Sequence hooks)
    {
        world.SystemTable(TableName, static (KeptRoomEnd _) => 0);
        world.PhaseOf = world.Options.Room.Length > 0 ? PhaseOf : null;
        world.Lifecycle<KeptRoom>(OperatorName, (ctx, order) =>
        {
            if (PhaseOf(ctx.Db) != RoomPhase.Ended)
                Close(ctx, RoomEndReason.Operator, order.Reason);
            return null;
        });
        world.Lifecycle(ExpireName, ctx =>
        {
            if (Rooms.StateOf(ctx.Db) is not ({ IsClosed: true } or { IsKept: true }))
                Close(ctx, RoomEndReason.Expired, ExpiredText);
        });
        world.Lifecycle(EngineNames.RoomEnd, ctx =>
        {
            var end = Begin(ctx);
            if (end.Calls.Count > 0 && !hooks.HandlesRoomEnd)
                ctx.Log.Warning($"The room ends before these calls. To get them, override OnRoomEnd: {NamesOf(end)}");
            hooks.OnRoomEnd(ctx, end);
        });
        world.Lifecycle(EndWithoutHookName, static ctx => Begin(ctx));
    }

    /// <summary>The call with which an operator ends a room, even one that is closed already.</summary>
    public static ReducerCall ByOperator(string text) => new(OperatorName, new KeptRoom { Reason = text }.ToArray());

    public static bool IsByOperator(ReducerCall call) => call.Reducer == OperatorName;

    public static RoomPhase PhaseOf(Database room) =>
        Rooms.StateOf(room) is not { IsClosed: true } ? RoomPhase.Open
        : Endings(room).Find(0) is { HasEnded: true } ? RoomPhase.Ended
        : RoomPhase.Closed;

    /// <summary>Why a closed room ends.</summary>
    public static RoomEndReason ReasonOf(Database room) => (RoomEndReason)(Endings(room).Find(0)?.Reason ?? 0);

    private static Table<KeptRoomEnd, int> Endings(Database room) => room.Table<KeptRoomEnd, int>();

    private static void Close(ReducerContext ctx, RoomEndReason reason, string text)
    {
        ctx.CloseRoom(text);
        Endings(ctx.Db).Put(new KeptRoomEnd { Reason = (byte)reason });
    }

    /// <summary>Marks the room as ended, and takes the game's calls out of its schedule.</summary>
    private static RoomEnd Begin(ReducerContext ctx)
    {
        var reason = ReasonOf(ctx.Db);
        Endings(ctx.Db).Put(new KeptRoomEnd { Reason = (byte)reason, HasEnded = true });
        ctx.Continue(call: null);
        ScheduledCall[] rows =
        [
            .. ctx.Db.Table(ctx.Db.Definition.Scheduled).Rows.Where(row => !ScheduledCalls.IsOfEngine(row)),
        ];
        ctx.Db.AllowChanges(2 * rows.Length);
        foreach (var row in rows)
            ctx.Db.Unschedule(ScheduledCalls.IdOf(row));
        var calls = rows.Select(row => new UnrunCall(
            new ReducerCall(row.Reducer, row.Arguments),
            new ScheduledId(ScheduledCalls.DueMsOf(row), row.Id)
        ));
        return new RoomEnd(reason, Rooms.StateOf(ctx.Db)!.Reason, [.. calls.OrderBy(call => call.Id)]);
    }

    private static string NamesOf(RoomEnd end) => string.Join(", ", end.Calls.Select(call => call.Reducer).Distinct());
}
