using Egregore;

/// <summary>
/// Players race for twenty coins. The first to reach a coin scores it, and a new one appears elsewhere.
/// </summary>
public sealed partial class CoinRush : Game
{
    private const int Size = 40;

    /// <summary>A coin on the ground.</summary>
    [Table]
    public partial record Coin([Key] int Id, int X, int Y);

    /// <summary>The number of coins that a player has collected. It persists after the player leaves.</summary>
    [Table]
    public partial record Score([Key] PeerId Player, int Coins);

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 8,
            Width = Size,
            Height = Size,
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
        Scores.Put(new Score(ctx.Sender, (Scores.Find(ctx.Sender)?.Coins ?? 0) + 1));
        Drop(ctx, id);
    }

    private void Drop(ReducerContext ctx, int id) =>
        Coins.Put(new Coin(id, 1 + ctx.Random.Next(Size - 1), 1 + ctx.Random.Next(Size - 1)));
}
