namespace Egregore.Server.Core.Tests.Rooms;

/// <summary>A game with stakes in its rooms, and timers that leave a trace in a shared table.</summary>
public sealed partial class Casino : Game
{
    public const int StartingCoins = 100;

    [Table(Scope = Scope.Account)]
    public partial record Wallet([Key, Owner] PeerId Player, int Coins);

    [Table]
    public partial record Stake([Key] PeerId Player, int Coins);

    [Table(Scope = Scope.Game, Private = true)]
    public partial record Trace([Key(Auto = true)] long Id, string What, long AtMs, bool IsClosed);

    /// <summary>Whether <c>OnRoomEnd</c> throws.</summary>
    public bool HasBug { get; init; }

    /// <summary>Whether <c>OnRoomEnd</c> runs the calls that it gets.</summary>
    public bool RunsCalls { get; init; }

    public override int PlayersMax => 2;

    public override int SaveSlots => 1;

    public override int? RoomKeepMinutes => Options.Room == "brief" ? 5 : null;

    protected override void OnJoin(ReducerContext ctx)
    {
        if (!Wallets.Contains(ctx.Sender))
            Wallets.Insert(new Wallet(ctx.Sender, StartingCoins));
    }

    protected override void OnRoomEnd(ReducerContext ctx, RoomEnd end)
    {
        foreach (var stake in Stakes.Rows)
            Pay(ctx, stake.Player, stake.Coins);
        Note(ctx, $"end {end.Reason}: {string.Join(' ', end.Calls.Select(call => call.Reducer))}".TrimEnd(':', ' '));
        foreach (var call in RunsCalls ? end.Calls : [])
            call.Run(ctx);
        if (HasBug)
            throw new InvalidOperationException("a bug");
    }

    private static void Note(ReducerContext ctx, string what) =>
        Traces.Insert(new Trace(0, what, ctx.WorldTimeMs, ctx.IsRoomClosed()));

    [Reducer]
    private static void Bet(ReducerContext ctx, int coins)
    {
        Pay(ctx, ctx.Sender, -coins);
        Stakes.Put(new Stake(ctx.Sender, coins));
    }

    [Reducer]
    private static void Win(ReducerContext ctx, long afterMs) =>
        ctx.Schedule(Calls.Pay(ctx.Sender, 50), ctx.WorldTimeMs + afterMs);

    [Reducer(Internal = true)]
    private static void Pay(ReducerContext ctx, PeerId player, int coins) =>
        Wallets.Put(new Wallet(player, Wallets.Find(player)!.Coins + coins));

    [Reducer]
    private static void Close(ReducerContext ctx) => ctx.CloseRoom("over");

    [Reducer]
    private static void Keep(ReducerContext ctx) => ctx.KeepRoom();

    [Reducer]
    private static void SaveGame(ReducerContext ctx) => ctx.Save(0);

    [Reducer]
    private static void Timer(ReducerContext ctx, string label, long afterMs, long everyMs = 0) =>
        ctx.Schedule(Calls.Ring(label, everyMs), ctx.WorldTimeMs + afterMs);

    [Reducer]
    private static void Appoint(ReducerContext ctx, string label, long atMs) =>
        ctx.ScheduleAppointment(Calls.Ring(label, 0), atMs);

    [Reducer(Internal = true)]
    private static void Ring(ReducerContext ctx, string label, long everyMs)
    {
        if (label == "stale")
            throw ctx.Reject("That turn is over.");
        Note(ctx, label);
        if (label == "finish")
            ctx.CloseRoom("over");
        if (label is "finish" or "relay")
            ctx.Schedule(Calls.Ring("after " + label, 0), ctx.WorldTimeMs + (label == "relay" ? 0 : 75_000));
        if (everyMs > 0)
            ctx.Schedule(Calls.Ring(label, everyMs), ctx.WorldTimeMs + everyMs);
    }
}
