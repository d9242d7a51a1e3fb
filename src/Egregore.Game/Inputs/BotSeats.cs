using Egregore.World;

namespace Egregore;

/// <summary>
/// Marks the one method that chooses the inputs of a game's bots, and of its dropped players. It runs for each such
/// seat before each tick, and can only read. With rollback, every client runs it, so bots cost no traffic.
/// </summary>
/// <remarks>It may return null: a bot then presses nothing, and a dropped player gets no stand-in.</remarks>
/// <example>
/// <code>
/// [Bot]
/// private TopDownInput Think(ReducerContext ctx, PeerId seat) => new(Stick.Of(Balls.Find(0)!.At - ctx.Here.XY));
/// </code>
/// </example>
[AttributeUsage(AttributeTargets.Method)]
public sealed class BotAttribute : Attribute;

/// <summary>
/// Lets reducers seat bots, which the game's <see cref="BotAttribute">[Bot]</see> method plays. A world or zone has up
/// to 64, in addition to its <c>PlayersMax</c>. Predictions and rebuilds add and remove none.
/// </summary>
public static class BotSeats
{
    internal const int CountMax = 64;
    internal const string TableName = "kept_bots";
    internal const string StandInName = "$stand_in";
    internal const string HandBackName = "$hand_back";
    internal const string ReleaseName = "$release_seat";
    internal const string RemoveName = "$remove_bot";

    /// <summary>Seats a bot, and runs <c>OnJoin</c> for it at once. It stays across restarts and saves.</summary>
    /// <returns>Its seat. In a rebuild, that of the bot with this name, if any. In a prediction, no player.</returns>
    /// <exception cref="ReducerRejectedException">The world has 64 bots, or <c>OnJoin</c> rejects it.</exception>
    /// <example><code>Cars.Put(car with { Driver = ctx.AddBot("Rusty") });</code></example>
    public static PeerId AddBot(this ReducerContext ctx, string name)
    {
        var rule = RuleOf(ctx);
        name = PlayerName.Clean(name);
        if (ctx.IsPrediction)
            return default;
        if (ctx.IsRebuild)
            return Array.Find(ctx.Bots(), bot => Find(ctx.Db, bot)!.Name == name);
        if (ctx.Bots().Length >= CountMax)
            throw ctx.Reject($"The world has {CountMax} bots. OnJoin runs for bots too, so check ctx.IsBot there.");

        var seat = ctx.NewResident();
        var motion = (IMotion)ctx.Db.Definition.Motion!;
        var state = new byte[motion.StateSizeBytes];
        motion.Start(seat, state);
        Rows(ctx.Db).Put(NewRow(ctx, seat, name));
        ctx.AddSeat(seat, state);
        ctx.RunAs(seat, rule.OnJoin!);
        return seat;
    }

    /// <summary>Runs <c>OnLeave</c> for a bot at once, and removes it. Returns false for any other seat.</summary>
    /// <example><code>ctx.RemoveBot(ctx.Bots().FirstOrDefault()); // a newcomer replaces a bot</code></example>
    public static bool RemoveBot(this ReducerContext ctx, PeerId seat)
    {
        if (ctx.IsPrediction || ctx.IsRebuild || Find(ctx.Db, seat) is not { IsStandIn: false, IsLeaving: false } row)
            return false;
        Rows(ctx.Db).Put(row with { IsLeaving = true });
        ctx.RunAs(seat, RuleOf(ctx).OnLeave!);
        Rows(ctx.Db).Delete(seat);
        ctx.Db.Table<KeptPlace, PeerId>().Delete(seat);
        ctx.RemoveSeat(seat);
        return true;
    }

    /// <summary>
    /// In <c>OnLeave</c>: turns the leaver's seat into a bot, with the same id and position. If the player joins again,
    /// it gets the seat back, and <c>OnJoin</c> finds its rows. A lock keeps it out only if it was kicked.
    /// </summary>
    /// <returns>
    /// False if the seat ends: it is an NPC's, or a bot's that is being removed, or the world has 64 bots.
    /// </returns>
    /// <example><code>if (!ctx.KeepAsBot()) Heroes.Delete(ctx.Sender);</code></example>
    public static bool KeepAsBot(this ReducerContext ctx)
    {
        RuleOf(ctx);
        if (Find(ctx.Db, ctx.Sender) is { IsStandIn: false } row)
            return !row.IsLeaving;
        if (ctx.Running?.Name != EngineNames.Disconnect || GameSystem.IsSpectator(ctx.Sender))
            throw new InvalidOperationException("Call ctx.KeepAsBot only in OnLeave. Elsewhere, use ctx.AddBot.");
        // An NPC's module owns its body, and brings it back if its departure is undone.
        var isNpc = ctx.Db.Definition.Modules.OfType<Module>().Any(module => module.Controls(ctx, ctx.Sender));
        if (isNpc || ctx.Bots().Length >= CountMax)
            return false;
        Rows(ctx.Db).Put(NewRow(ctx, ctx.Sender, GameSystem.NameOf(ctx.Sender)) with { IsHeld = true });
        return true;
    }

    /// <summary>Whether a seat belongs to a bot. That of a dropped player still belongs to the player.</summary>
    public static bool IsBot(this ReducerContext ctx, PeerId seat) => Find(ctx.Db, seat) is { IsStandIn: false };

    /// <summary>The seats that belong to bots, the oldest first. In a game with zones, those of this zone.</summary>
    public static PeerId[] Bots(this ReducerContext ctx) => Of(ctx.Db);

    internal static PeerId[] Of(Database db)
    {
        List<KeptBot> rows = db.Definition.Bot is null ? [] : [.. Rows(db).Rows];
        rows.RemoveAll(row => row.IsStandIn || row.IsLeaving || !IsLocal(db, Presence.IdOf(row.Id)));
        rows.Sort(static (left, right) => left.Order.CompareTo(right.Order));
        return [.. rows.ConvertAll(static row => Presence.IdOf(row.Id))];
    }

    /// <summary>The players who have left, and for whom bots hold their seats.</summary>
    internal static PeerId[] HeldSeats(Database db) =>
        db.Definition.Bot is null ? [] : [.. from row in Rows(db).Rows where row.IsHeld select Presence.IdOf(row.Id)];

    internal static Table<KeptBot, PeerId> Rows(Database db) => db.Table<KeptBot, PeerId>();

    internal static KeptBot? Find(Database db, PeerId seat) => db.Definition.Bot is null ? null : Rows(db).Find(seat);

    /// <summary>False for a seat of a neighbouring zone, whose row here is a copy.</summary>
    internal static bool IsLocal(Database db, PeerId seat) => db.Partition?.Owns(seat) ?? true;

    internal static void Register(WorldBuilder world, IMotion motion, GameSystem.Sequence hooks)
    {
        if (world.BotRule is not { } rule)
        {
            world.RemovedTable(TableName);
            return;
        }

        var problem =
            motion is Still ? "needs a Motion. For inputs alone, use new Controls<TInput>()"
            : motion.InputType is { } input && input != rule.InputType
                ? $"returns {rule.InputType.Name}: return {input.Name}, the input of the game's motion"
            : null;
        if (problem is not null)
            throw new InvalidOperationException($"The [Bot] method {problem}.");
        world.Table<KeptBot, PeerId>(TableName, static row => Presence.IdOf(row.Id));
        if (Role.IsClient)
            return;
        (rule.OnJoin, rule.OnLeave) = (hooks.OnJoin, hooks.OnLeave);
        world.Lifecycle(StandInName, StandIn);
        world.Lifecycle(ReleaseName, ctx => Rows(ctx.Db).Put(Find(ctx.Db, ctx.Sender)! with { IsHeld = false }));
        world.Lifecycle(HandBackName, HandBack);
        world.Lifecycle(RemoveName, ctx => ctx.RemoveBot(ctx.Sender));
    }

    /// <summary>Gives the sender its seat back, if a bot plays it.</summary>
    internal static void HandBack(ReducerContext ctx)
    {
        if (!ctx.IsRebuild && Find(ctx.Db, ctx.Sender) is not null)
            Rows(ctx.Db).Delete(ctx.Sender);
    }

    /// <summary>Stops the stand-in of a player who has left, since its rows are gone.</summary>
    internal static void AfterLeave(ReducerContext ctx)
    {
        if (Find(ctx.Db, ctx.Sender) is { IsStandIn: true })
            ctx.RemoveSeat(ctx.Sender);
    }

    /// <summary>For load tests: runs the method on a client's rows. Returns false if it gives no input.</summary>
    internal static bool TryPlay(
        Database rows,
        IEnumerable<(PeerId, byte[])> states,
        PeerId seat,
        long timeMs,
        Span<byte> input
    )
    {
        if (rows.SimulationState is not Simulation { Bots: { } bots })
            return false;
        var avatars = new Avatars(rows.Definition.Motion);
        foreach (var (player, state) in states)
            avatars.Set(player, state);
        return bots.TryChoose(seat, avatars, timeMs, input);
    }

    private static BotRule RuleOf(ReducerContext ctx) =>
        ctx.Db.Definition.Bot
        ?? throw new InvalidOperationException(
            "The game has no bots: add '[Bot] TInput Think(ReducerContext ctx, PeerId seat)' with its motion's input."
        );

    private static void StandIn(ReducerContext ctx) =>
        Rows(ctx.Db).Put(NewRow(ctx, ctx.Sender, GameSystem.NameOf(ctx.Sender)) with { IsStandIn = true });

    private static KeptBot NewRow(ReducerContext ctx, PeerId seat, string name)
    {
        var rows = Rows(ctx.Db);
        return new KeptBot
        {
            Player = seat.ToString(),
            Id = Presence.RefOf(seat),
            Name = name,
            Order = rows.Count == 0 ? 0 : rows.Rows.Max(static row => row.Order) + 1,
        };
    }
}
