using Egregore.Wire;
using Egregore.World;

namespace Egregore;

/// <summary>Matches with <see cref="MatchRules.Rated"/>, in which leaving never pays.</summary>
/// <remarks>
/// A match starts when all its players have joined; a no-show closes it without a result. A player who is kicked, or is
/// away for the game's grace period, forfeits and cannot return. The match ends when the game finishes it, or when only
/// one side is left. A side is a team, or in a match without teams, a player. All of this is stored in rows, so the
/// game's <c>OnMatchEnd</c> runs exactly once, even across a crash.
/// </remarks>
public static class RatedMatches
{
    private const string ForfeitName = "$forfeit";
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
            foreach (var member in side)
                Matches.Members(ctx.Db).Put(member with { Rank = 1 + ranks.Count(other => other < rank) });
        }

        // In a transaction of its own, which waits while the shared tables cannot be stored.
        ctx.Schedule(new(EndName, new MatchPlacement().ToArray()), ctx.WorldTimeMs);

        long RankOf(MatchMember member) =>
            member.HasForfeited ? long.MaxValue : rankOf(Matches.PlayerOf(ctx.Db, member));
    }

    internal static void Register(WorldBuilder world, Action<ReducerContext, MatchOutcome> onEnd)
    {
        world.Lifecycle<MatchPlacement>(ForfeitName, Forfeit);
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

    /// <summary>Lets the players without a session forfeit. It does not depend on the game's <c>OnLeave</c>.</summary>
    internal static void ForfeitAbsent(Transactor transactor, long nowMs)
    {
        if (!IsUndecided(transactor.Db) || Matches.Reservations(transactor.Db).Count > 0)
            return;
        MatchMember[] absent =
        [
            .. Matches
                .Members(transactor.Db)
                .Rows.Where(member => !member.HasForfeited && !IsSeated(Matches.IdOf(member))),
        ];
        if (absent.Length > 0)
            transactor.Run(ForfeitName, new MatchPlacement { Departed = [.. absent] }, sender: default, nowMs);

        bool IsSeated(PeerId player) =>
            transactor.Sessions.Find(player) is not null && !Presence.Spectators(transactor.Db).Contains(player);
    }

    private static byte[]? Forfeit(ReducerContext ctx, MatchPlacement absent)
    {
        foreach (var member in absent.Departed)
            Matches.Members(ctx.Db).Put(member with { HasForfeited = true });
        var sidesLeft = SidesOf(ctx.Db).Count(side => side.Any(member => !member.HasForfeited));
        // When everybody goes in the same moment, the server was the cause.
        if (sidesLeft == 0)
            ctx.CloseRoom("All players have left, so the match does not count.");
        else if (sidesLeft == 1)
            ctx.FinishMatch(_ => 1);
        return null;
    }

    private static MatchMember[][] SidesOf(Database room)
    {
        var hasTeams = Matches.TermsOf(room)!.Teams > 1;
        var members = Matches.Members(room).Rows.OrderBy(member => member.Order);
        return [.. members.GroupBy(member => hasTeams ? member.Team : member.Order, (_, side) => side.ToArray())];
    }
}
