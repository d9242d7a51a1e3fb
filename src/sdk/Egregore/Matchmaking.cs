using Egregore.World;

namespace Egregore;

/// <summary>
/// Decides whether a match takes new players. By default, a match closes when its last seat is taken, and opens again
/// when only one player is left. Players who have been in a match can always return to a free seat. Outside a match,
/// these calls have no effect on who may join.
/// </summary>
public static class Matchmaking
{
    internal const string TableName = "kept_match";
    private const string ReducerName = "keep_match";

    /// <summary>Admits no new players to this match until <see cref="OpenMatch"/> is called.</summary>
    public static void CloseMatch(this ReducerContext ctx) => Put(ctx, MatchState.Closed);

    /// <summary>Admits new players to this match until its last seat is taken.</summary>
    public static void OpenMatch(this ReducerContext ctx) => Put(ctx, MatchState.Open);

    internal static void Register(WorldBuilder world)
    {
        world.Table<KeptMatch, int>(TableName, match => match.Id).Hidden();
        world.Reducer<KeptMatch>(ReducerName, (ctx, match) => Put(ctx, (MatchState)match.State)).Internal();
    }

    internal static MatchState StateOf(Database world) =>
        (MatchState)(world.Table<KeptMatch, int>().Find(0)?.State ?? 0);

    internal static void Set(Truth truth, MatchState state, long nowMs) =>
        truth.Run(ReducerName, new KeptMatch { State = (int)state }, default, nowMs);

    private static void Put(ReducerContext ctx, MatchState state)
    {
        if (!ctx.IsPrediction)
            ctx.Db.Table<KeptMatch, int>().Put(new KeptMatch { State = (int)state });
    }
}

/// <summary>Whether a match takes new players. The numbers are stored in journals.</summary>
internal enum MatchState
{
    Open = 0,

    /// <summary>Closed by the server, because all seats were taken.</summary>
    Filled = 1,

    /// <summary>Closed by the game.</summary>
    Closed = 2,
}
