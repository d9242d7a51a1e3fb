using Egregore;

/// <summary>Players race for coins. The first with ten wins the round, and the next round starts at once.</summary>
public sealed partial class CoinRush : Game
{
    /// <summary>A coin on the ground. When a player takes it, it appears elsewhere.</summary>
    [Table]
    public partial record Coin([Key] int Id, int X, int Y);

    /// <summary>The number of coins that a player has collected in this round.</summary>
    [Table]
    public partial record Score([Key] PeerId Player, int Coins);

    /// <summary>A player has won the round.</summary>
    [Event]
    public partial record Win(PeerId Player);

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 8,
            Width = 40,
            Height = 40,
        };

    protected override void OnJoin(ReducerContext ctx)
    {
        for (var id = Coins.Count; id < 20; id++)
            Drop(ctx, id);
    }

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
