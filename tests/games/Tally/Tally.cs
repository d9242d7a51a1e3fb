namespace Egregore.Hosts.Tests;

/// <summary>
/// Records how often each call has run, and moves coins between players. With the seed 2, or in the room bots-1, it
/// uses rollback.
/// </summary>
public sealed partial class Tally : Game
{
    private const int StartCoins = 100;

    [Table]
    public partial record Mark([Key] int Id, int Runs);

    [Table]
    public partial record Purse([Key] PeerId Player, int Coins);

    public override int PlayersMax => 8;

    protected override Netcode Netcode =>
        Options.Seed == 2 || Options.Room == "bots-1" ? Netcode.Rollback : Netcode.Replicated;

    protected override IMotion Motion => new TopDown { TickRateHz = 10 };

    /// <summary>A purse can be overdrawn, so that no call is rejected.</summary>
    [Reducer]
    private void Give(ReducerContext ctx, int id, PeerId receiver, int coins)
    {
        Marks.Put(new(id, (Marks.Find(id)?.Runs ?? 0) + 1));
        Add(ctx.Sender, -coins);
        Add(receiver, coins);
    }

    [Reducer]
    private void Ban(ReducerContext ctx, PeerId player) => ctx.Ban(player, minutes: 60, "Go away.");

    private void Add(PeerId player, int coins) =>
        Purses.Put(new(player, (Purses.Find(player)?.Coins ?? StartCoins) + coins));
}
