using Egregore;

/// <summary>The leaderboard. It has no position, so every player gets it.</summary>
public sealed partial class Ranks : GameSystem
{
    private const int Places = 10;

    [Table(Durable = false)]
    public partial record Leader([Key] PeerId Player, int Mass);

    [Reducer(EveryMs = 1_000)]
    private static void Rank(ReducerContext ctx)
    {
        var all = ctx.Players().Select(player => new Leader(player, Bodies.MassOf(player)));
        var best = all.OrderByDescending(leader => leader.Mass).Take(Places).ToArray();
        Leaders.Clear();
        foreach (var leader in best)
            Leaders.Insert(leader);
    }
}
