namespace Egregore.Hosts.Tests;

/// <summary>Records how often each call has run. With the seed 2, or in the room bots-1, it uses rollback.</summary>
public sealed partial class Tally : Game
{
    [Table]
    public partial record Mark([Key] int Id, int Runs);

    public override int PlayersMax => 8;

    protected override Netcode Netcode =>
        Options.Seed == 2 || Options.Room == "bots-1" ? Netcode.Rollback : Netcode.Replicated;

    protected override IMotion Motion => new TopDown { TickRateHz = 10 };

    [Reducer]
    private void Count(ReducerContext ctx, int id) => Marks.Put(new(id, (Marks.Find(id)?.Runs ?? 0) + 1));
}
