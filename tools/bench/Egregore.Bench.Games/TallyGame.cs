namespace Egregore.Bench.Tab;

/// <summary>A game that only counts what players do.</summary>
public sealed partial class TallyGame : Game
{
    /// <summary>The number of calls that a player has made.</summary>
    [Table]
    public partial record Tally([Key] PeerId Player, int Count);

    [Reducer]
    private void Act(ReducerContext ctx) =>
        Tallies.Put(new Tally(ctx.Sender, (Tallies.Find(ctx.Sender)?.Count ?? 0) + 1));
}
