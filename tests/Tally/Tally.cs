using Egregore;

/// <summary>Records how often each call has run. The world's seed names the netcode.</summary>
public sealed partial class Tally : Game
{
    [Table]
    public partial record Mark([Key] int Id, int Runs);

    public override int PlayersMax => 8;

    protected override Netcode Netcode => Options.Seed == "rollback" ? Netcode.Rollback : Netcode.Replicated;

    protected override IMotion Motion => new TopDown();

    [Reducer]
    private void Count(ReducerContext ctx, int id) => Marks.Put(new(id, (Marks.Find(id)?.Runs ?? 0) + 1));
}
