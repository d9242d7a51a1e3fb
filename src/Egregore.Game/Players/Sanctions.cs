using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

/// <summary>The anti-cheat's sanction of a player. It is based on the server's own evidence, never on votes.</summary>
/// <param name="Level">
/// 1 to 4; each further offence raises it. From 1, other players draw the server's position of the player. From 3, its
/// votes do not count. At 4, the server removes it.
/// </param>
/// <param name="Reason">The rule that the player has broken, in English.</param>
public sealed record Sanction(int Level, string Reason);

/// <summary>Lets reducers remove and mute players in their world or room. Predictions do nothing here.</summary>
public static class Sanctions
{
    internal const string TableName = "kept_bans";

    private const string ReducerName = "notice_sanction";

    // From this many bans or mutes on, each new one takes the place of one that has ended.
    private const int TidyFrom = 10_000;
    private const int ReasonLengthMax = 200;

    /// <summary>Ends a player's session once the transaction has been committed. The player can join again.</summary>
    /// <param name="ctx">The reducer's context.</param>
    /// <param name="player">The player to kick. Nothing happens if it is not in this world.</param>
    /// <param name="reason">The reason shown to the player. It is truncated to 200 characters.</param>
    public static void Kick(this ReducerContext ctx, PeerId player, string reason) => ctx.Remove(player, Cut(reason));

    /// <summary>
    /// Kicks a player, and refuses its key in this world or room for a time. The ban survives restarts.
    /// </summary>
    /// <param name="ctx">The reducer's context.</param>
    /// <param name="player">The player, who need not be in this world.</param>
    /// <param name="minutes">The duration, at least 1. It replaces an earlier ban.</param>
    /// <param name="reason">The reason shown to the player. It is truncated to 200 characters.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="minutes"/> is below 1.</exception>
    public static void Ban(this ReducerContext ctx, PeerId player, int minutes, string reason)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(minutes, 1);
        if (ctx.IsPrediction)
            return;
        var bans = ctx.Db.Table<KeptBan, PeerId>();
        Tidy(ctx, bans, static ban => ban.Until, PlayerOf);
        var ban = new KeptBan
        {
            Player = new PlayerRef(player.High, player.Low),
            Until = ctx.WorldTimeMs + (minutes * 60_000L),
            Reason = Cut(reason),
        };
        bans.Put(ban);
        ctx.Remove(player, TextOf(ban, ctx.WorldTimeMs));
    }

    /// <summary>Ends a ban. Returns false if the player has none.</summary>
    public static bool Unban(this ReducerContext ctx, PeerId player) => End<KeptBan>(ctx, player);

    /// <summary>
    /// Refuses the chat messages of a player or spectator in this world or room for a time. The mute survives leaving
    /// and restarts.
    /// </summary>
    /// <param name="ctx">The reducer's context.</param>
    /// <param name="player">The player, who need not be in this world.</param>
    /// <param name="minutes">The duration, at least 1. It replaces an earlier mute.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="minutes"/> is below 1.</exception>
    public static void Mute(this ReducerContext ctx, PeerId player, int minutes)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(minutes, 1);
        if (ctx.IsPrediction)
            return;
        var mutes = ctx.Db.Table<KeptMute, PeerId>();
        Tidy(ctx, mutes, static mute => mute.Until, static mute => Presence.IdOf(mute.Player));
        mutes.Put(new KeptMute { Player = Presence.RefOf(player), Until = ctx.WorldTimeMs + (minutes * 60_000L) });
    }

    /// <summary>Ends a mute. Returns false if the player has none.</summary>
    public static bool Unmute(this ReducerContext ctx, PeerId player) => End<KeptMute>(ctx, player);

    /// <summary>The message shown to a muted player; null if the player is not muted.</summary>
    internal static string? FindMute(Transactor transactor, PeerId player) =>
        transactor.Db.Table<KeptMute, PeerId>().Find(player)?.Until - transactor.WorldTimeMs is > 0 and var leftMs
            ? $"You are muted for {Duration(leftMs)}."
            : null;

    internal static void Register(WorldBuilder world, Action<ReducerContext, Sanction> onSanction)
    {
        world.Table<KeptMute, PeerId>("kept_mutes", mute => Presence.IdOf(mute.Player)).Hidden();
        world.Table<KeptBan, PeerId>(TableName, PlayerOf).Hidden();
        world
            .Reducer<SanctionNotice>(ReducerName, (ctx, notice) => onSanction(ctx, new(notice.Level, notice.Reason)))
            .Internal();
    }

    /// <summary>The message shown to a banned player; null if the player is not banned.</summary>
    internal static string? FindBan(Transactor transactor, PeerId player) =>
        transactor.Db.Find(TableName) is Table<KeptBan, PeerId> bans
        && bans.Find(player) is { } ban
        && ban.Until > transactor.WorldTimeMs
            ? TextOf(ban, transactor.WorldTimeMs)
            : null;

    /// <summary>Runs the game's <c>OnSanction</c> in a transaction of its own.</summary>
    internal static void Announce(Transactor transactor, PeerId player, Sanction sanction, long nowMs)
    {
        var notice = new SanctionNotice { Level = sanction.Level, Reason = sanction.Reason };
        transactor.Scheduler.RunHook(new ReducerCall(ReducerName, notice.ToArray()), player, nowMs);
    }

    private static void Tidy<TRow>(
        ReducerContext ctx,
        Table<TRow, PeerId> table,
        Func<TRow, long> untilOf,
        Func<TRow, PeerId> playerOf
    )
        where TRow : class, IFlatTable<TRow>
    {
        if (table.Count >= TidyFrom && table.Rows.MinBy(untilOf) is { } first && untilOf(first) <= ctx.WorldTimeMs)
            table.Delete(playerOf(first));
    }

    private static bool End<TRow>(ReducerContext ctx, PeerId player)
        where TRow : class, IFlatTable<TRow>
    {
        if (ctx.IsPrediction)
            return false;
        // Only the player's own zone has the row.
        ctx.Db.Partition?.RequireOwn(player);
        return ctx.Db.Table<TRow, PeerId>().Delete(player);
    }

    private static string TextOf(KeptBan ban, long nowMs) =>
        $"You are banned for {Duration(ban.Until - nowMs)}: {ban.Reason}";

    /// <summary>Formats a duration, rounded up, in the unit that a player would use.</summary>
    internal static string Duration(long ms) =>
        ((ms + 59_999) / 60_000) switch
        {
            var minutes and < 2 * 60 => $"{minutes} min",
            var minutes and < 48 * 60 => $"{(minutes + 59) / 60} hours",
            var minutes => $"{(minutes + 1_439) / 1_440} days",
        };

    internal static string Cut(string reason) => reason[..Math.Min(reason.Length, ReasonLengthMax)];

    private static PeerId PlayerOf(KeptBan ban) => new(ban.Player.High, ban.Player.Low);
}
