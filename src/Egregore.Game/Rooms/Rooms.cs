using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

/// <summary>Lets reducers lock, keep and close their room. These calls do nothing in a prediction.</summary>
public static class Rooms
{
    internal const string LockTableName = "kept_match";
    internal const string TableName = "kept_room";
    internal const string CreationTableName = "$creation";

    private const string LockReducerName = "keep_match";
    private const string CloseName = "$close";
    private const string ReopenName = "$reopen";

    /// <summary>
    /// Admits no new players. A dropped player can return within the grace period, and spectators can still join. The
    /// lock ends with <see cref="UnlockRoom"/>, or, except in a match, when all players have left.
    /// </summary>
    public static void LockRoom(this ReducerContext ctx) => Put(ctx, RoomLock.Locked);

    /// <summary>Admits new players again. A match locks itself each time its last seat is taken.</summary>
    public static void UnlockRoom(this ReducerContext ctx) => Put(ctx, RoomLock.Open);

    /// <summary>
    /// Ends play for good. Everybody receives this transaction's rows and events, and is then disconnected, which runs
    /// <c>OnLeave</c>. The calls that are scheduled by then still run. After them, <c>OnRoomEnd</c> runs, and the
    /// server deletes the room with its rows. The main world only disconnects everybody.
    /// </summary>
    /// <param name="ctx">The reducer's context.</param>
    /// <param name="reason">The reason shown to the players. It is truncated to 200 characters.</param>
    public static void CloseRoom(this ReducerContext ctx, string reason) =>
        Change(ctx, room => room with { IsClosed = true, Reason = Sanctions.Cut(reason) });

    /// <summary>
    /// Whether the room has been closed: by the game, by an operator, or because it has expired. Only the server knows:
    /// a prediction gets false.
    /// </summary>
    public static bool IsRoomClosed(this ReducerContext ctx) => StateOf(ctx.Db) is { IsClosed: true };

    /// <summary>
    /// Keeps the room for good. It never expires, and ends only if the game or an operator closes it.
    /// </summary>
    /// <remarks>It stays in its creator's share of rooms, so do not mark every room that a guest creates.</remarks>
    /// <param name="ctx">The reducer's context.</param>
    /// <param name="keep">False removes the mark.</param>
    public static void KeepRoom(this ReducerContext ctx, bool keep = true) =>
        Change(ctx, room => room with { IsKept = keep });

    internal static void Register(WorldBuilder world)
    {
        world.Table<KeptMatch, int>(LockTableName, match => match.Id).Hidden();
        world.Table<KeptRoom, int>(TableName, room => room.Id).Hidden();
        world.SystemTable(CreationTableName, static (RoomCreation _) => 0);
        world.Reducer<KeptMatch>(LockReducerName, (ctx, match) => Put(ctx, (RoomLock)match.State)).Internal();
        world.Lifecycle<KeptRoom>(CloseName, (ctx, room) =>
        {
            ctx.CloseRoom(room.Reason);
            return null;
        });
        world.Lifecycle(ReopenName, ctx => Change(ctx, room => room with { IsClosed = false, Reason = "" }));
    }

    /// <summary>The call with which the server closes a room as the game would.</summary>
    internal static ReducerCall CloseCall(string reason) => new(CloseName, new KeptRoom { Reason = reason }.ToArray());

    internal static RoomLock LockOf(Database world) => (RoomLock)(world.Table<KeptMatch, int>().Find(0)?.State ?? 0);

    internal static void SetLock(Transactor transactor, RoomLock state, long nowMs) =>
        transactor.Run(LockReducerName, new KeptMatch { State = (int)state }, default, nowMs);

    internal static void Reopen(Transactor transactor, long nowMs) =>
        transactor.Run(new ReducerCall(ReopenName, default), default, nowMs);

    internal static void MarkCreated(ReducerContext ctx, byte[] options)
    {
        Change(ctx, room => room with { IsCreated = true });
        if (ctx.Db.Definition.HasNonDurableTables)
            Creations(ctx.Db).Put(new RoomCreation { Creator = Presence.RefOf(ctx.Sender), Options = options });
    }

    /// <summary>Runs <c>OnCreate</c> again for its non-durable rows, if it has run in this world.</summary>
    internal static void Rebuild(Transactor transactor, long nowMs)
    {
        if (Creations(transactor.Db).Find(0) is { } call)
            transactor.Rebuild("OnCreate", new(Game.CreateName, call.Options), Presence.IdOf(call.Creator), nowMs);
    }

    internal static KeptRoom? StateOf(Database world) => world.Table<KeptRoom, int>().Find(0);

    internal static bool IsCopy(Database world) => StateOf(world) is { IsCopy: true };

    internal static void Change(ReducerContext ctx, Func<KeptRoom, KeptRoom> change)
    {
        if (ctx.IsPrediction)
            return;
        var rooms = ctx.Db.Table<KeptRoom, int>();
        rooms.Put(change(rooms.Find(0) ?? new KeptRoom()));
    }

    private static Table<RoomCreation, int> Creations(Database world) => world.Table<RoomCreation, int>();

    private static void Put(ReducerContext ctx, RoomLock state)
    {
        if (!ctx.IsPrediction)
            ctx.Db.Table<KeptMatch, int>().Put(new KeptMatch { State = (int)state });
    }
}

/// <summary>Whether a room takes new players. The numbers are stored in journals.</summary>
internal enum RoomLock
{
    Open = 0,

    /// <summary>A match that the server has locked, because all seats were taken.</summary>
    Filled = 1,

    /// <summary>Locked by the game.</summary>
    Locked = 2,
}
