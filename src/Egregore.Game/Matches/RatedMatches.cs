using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

/// <summary>Matches with <see cref="MatchRules.Rated"/>, in which leaving never pays.</summary>
/// <remarks>
/// A match counts from the moment that matchmaking forms it. A player who never comes, is kicked, or is away for the
/// game's grace period forfeits, and cannot return. The match ends when the game finishes it, or when a side has
/// outlasted all others. A side is a team, or in a match without teams, a player. All of this is stored in rows, so the
/// game's <c>OnMatchEnd</c> runs exactly once, even across a crash.
/// </remarks>
public static class RatedMatches
{
    /// <summary>
    /// Stores a <see cref="MatchPlacement"/>: its members have left or returned, and its departed ones forfeit.
    /// </summary>
    internal const string AttendanceName = "$forfeit";

    /// <summary>An idle client sends a message every 5 s, so a silent departure is timed only this well.</summary>
    internal const int SilenceMs = 6_000;

    private const string EndName = "$match_end";

    /// <summary>Whether this room is a rated match. Only the server knows: a prediction gets false.</summary>
    public static bool IsRated(this ReducerContext ctx) => Matches.TermsOf(ctx.Db) is { Rated: true };

    /// <summary>Ends a rated match with a winner. It does nothing in other rooms, or if the match has ended.</summary>
    public static void FinishMatch(this ReducerContext ctx, int winningTeam) =>
        ctx.FinishMatch(player => player.Team == winningTeam ? 1 : 2);

    /// <summary>Ends a rated match with ranks. It does nothing in other rooms, or if the match has ended.</summary>
    /// <param name="ctx">The reducer's context.</param>
    /// <param name="rankOf">
    /// Any number for each player who has not forfeited: lower is better, and equal is a tie. A team gets its best.
    /// </param>
    /// <example><code>ctx.FinishMatch(one => -Scores.Find(one.Player)!.Points);</code></example>
    public static void FinishMatch(this ReducerContext ctx, Func<MatchedPlayer, int> rankOf)
    {
        if (!IsUndecided(ctx.Db))
            return;
        var sides = SidesOf(ctx.Db);
        var ranks = Array.ConvertAll(sides, side => side.Min(RankOf));
        foreach (var (side, rank) in sides.Zip(ranks))
        {
            var place = 1 + ranks.Count(other => other < rank);
            foreach (var member in side)
                Matches.Members(ctx.Db).Put(member with { Rank = place, HasForfeited = IsOut(member) });
        }

        // In a transaction of its own, which waits while the shared tables cannot be stored.
        ctx.Schedule(new(EndName, new MatchPlacement().ToArray()), ctx.WorldTimeMs);

        long RankOf(MatchMember member) => IsOut(member) ? long.MaxValue : rankOf(Matches.PlayerOf(ctx.Db, member));
    }

    internal static void Register(WorldBuilder world, Action<ReducerContext, MatchOutcome> onEnd)
    {
        world.Lifecycle<MatchPlacement>(AttendanceName, StoreAttendance);
        world.Lifecycle<MatchPlacement>(EndName, (ctx, _) =>
        {
            onEnd(ctx, new MatchOutcome(SidesOf(ctx.Db)));
            return null;
        });
    }

    /// <summary>Whether a room is a rated match that has neither ended nor been closed.</summary>
    internal static bool IsUndecided(Database room) =>
        Matches.TermsOf(room) is { Rated: true }
        && Matches.Members(room).Rows.All(member => member.Rank == 0)
        && room.Table<KeptRoom, int>().Find(0) is not { IsClosed: true };

    /// <summary>Whether a member has forfeited, or is about to because it never came.</summary>
    internal static bool IsOut(MatchMember member) => member.HasForfeited || member.IsNoShow;

    private static byte[]? StoreAttendance(ReducerContext ctx, MatchPlacement changes)
    {
        var members = Matches.Members(ctx.Db);
        foreach (var member in changes.Members)
            members.Put(member);
        foreach (var member in changes.Departed)
            members.Put(member with { HasForfeited = true });

        var sides = SidesOf(ctx.Db);
        var sidesLeft = sides.Count(side => side.Any(member => !member.HasForfeited));
        if (sidesLeft > 1)
            return null;
        MatchMember[] winners = [.. from side in sides from member in side where Outlasts(member, side) select member];
        // They had won when they left, so it does not matter whether their own grace period has ended.
        foreach (var member in winners)
            members.Put(member with { HasForfeited = false });
        if (winners.Length > 0)
            ctx.FinishMatch(_ => 1);
        else if (sidesLeft == 0)
            ctx.CloseRoom("All players were lost at once, so the match does not count.");
        return null;

        bool Outlasts(MatchMember member, MatchMember[] own) =>
            sides.All(side => side == own || side.All(rival => rival.HasForfeited && HasLeftBefore(rival, member)));
    }

    /// <summary>
    /// Two players who vanish at about the same time have no order, because the server was probably the cause.
    /// </summary>
    private static bool HasLeftBefore(MatchMember leaver, MatchMember other)
    {
        if (other is { LeftMs: 0, HasForfeited: false })
            return true;
        var doubtMs = leaver.SaidGoodbye || other.SaidGoodbye ? 0 : SilenceMs;
        return other.LeftMs - leaver.LeftMs > doubtMs;
    }

    private static MatchMember[][] SidesOf(Database room)
    {
        var hasTeams = Matches.TermsOf(room)!.Teams > 1;
        var members = Matches.Members(room).Rows.OrderBy(member => member.Order);
        return [.. members.GroupBy(member => hasTeams ? member.Team : member.Order, (_, side) => side.ToArray())];
    }
}
