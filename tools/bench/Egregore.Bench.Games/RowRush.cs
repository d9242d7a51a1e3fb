namespace Egregore.Tools.Bench.Worlds;

/// <summary>CoinRush with each player as a controlled row, in its cheapest form.</summary>
internal sealed partial class RowRush : Game
{
    private static readonly TopDown Walk = new()
    {
        Speed = 8,
        Width = 40,
        Height = 40,
    };

    [Table]
    public partial record Coin([Key] int Id, int X, int Y);

    [Table]
    public partial record Score([Key] PeerId Player, int Coins);

    [Event]
    public partial record Win(PeerId Player);

    [Table(Name = "Heroes", Durable = false)]
    public partial record Hero([Key, Controlled] PeerId Player, [Cell, Smooth, Precision(0.0625)] Position At);

    public override int SmoothDelayMs => 100;

    protected override IMotion Motion => new Controls<TopDownInput> { TickRateHz = 20, Terrain = Walk };

    protected override void OnLeave(ReducerContext ctx) => Heroes.Delete(ctx.Sender);

    protected override void OnJoin(ReducerContext ctx)
    {
        Heroes.Put(new Hero(ctx.Sender, ctx.Here));
        for (var id = Coins.Count; id < 20; id++)
            Drop(ctx, id);
    }

    [Step]
    private Hero Move(Hero hero, TopDownInput pad) => hero with { At = Walk.Step(new(hero.At), new(pad.X, pad.Y)).At };

    [Reducer]
    private void Take(ReducerContext ctx, int id)
    {
        var coin = Coins.Find(id) ?? throw ctx.Reject("Somebody was faster.");
        if (ctx.Here.DistanceTo(coin.X, coin.Y) > 1.5)
            throw ctx.Reject("Too far away.");
        var coins = (Scores.Find(ctx.Sender)?.Coins ?? 0) + 1;
        Scores.Put(new Score(ctx.Sender, coins));
        Drop(ctx, id);
        if (coins < 10)
            return;
        ctx.Emit(new Win(ctx.Sender));
        foreach (var score in Scores.Rows)
            Scores.Delete(score.Player);
    }

    private void Drop(ReducerContext ctx, int id) =>
        Coins.Put(new Coin(id, ctx.Random.Next(1, 40), ctx.Random.Next(1, 40)));
}
