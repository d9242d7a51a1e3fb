using System.Runtime.InteropServices;
using Egregore.Testing;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Simulation.Cheats;

/// <summary>Everybody runs for the nearest coin. The score is the number of coins.</summary>
internal sealed class CoinContest : Contest
{
    public override int PlayMs => 20_000;

    public override Game NewGame() => new CoinGame();

    public override void Start(TestWorld world) => world.Call(CoinGame.Calls.Scatter());

    public override void Steer(Contestant player, ReadOnlySpan<byte> state, long tick, Span<byte> input)
    {
        input.Clear();
        var here = player.Rules.Position(state);
        if (Nearest(player, here) is not { } coin || here.DistanceTo(coin.X, coin.Y) is not (> 1 and var distance))
            return;
        var (x, y) = ((coin.X - here.X) / distance, (coin.Y - here.Y) / distance);
        MemoryMarshal.Write(input, new TopDownInput((sbyte)(127 * x), (sbyte)(127 * y)));
    }

    public override void Act(Contestant player)
    {
        var here = player.Test.Position;
        if (
            player.Core.Cache.PendingCount == 0
            && Nearest(player, here) is { } coin
            && here.DistanceTo(coin.X, coin.Y) <= CoinGame.Reach
        )
        {
            player.Call(CoinGame.Calls.Take(coin.Id));
        }
    }

    public override double Score(Database server, PeerId player) =>
        server.Table<CoinGame.Score, PeerId>().Find(player)?.Coins ?? 0;

    private static CoinGame.Coin? Nearest(Contestant player, Position here) =>
        player.Rows.Table<CoinGame.Coin, int>().Rows.MinBy(coin => here.DistanceTo(coin.X, coin.Y));
}

/// <summary>The rules of CoinRush, with a common start.</summary>
internal sealed partial class CoinGame : Game
{
    public const double Reach = 1.5;

    private const int Size = 40;

    [Table]
    public partial record Coin([Key] int Id, int X, int Y);

    [Table]
    public partial record Score([Key] PeerId Player, int Coins);

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 8,
            Width = Size,
            Height = Size,
        };

    [Reducer(Internal = true)]
    private void Scatter(ReducerContext ctx)
    {
        for (var id = 0; id < 20; id++)
            Drop(ctx, id);
    }

    [Reducer]
    private void Take(ReducerContext ctx, int id)
    {
        var coin = Coins.Find(id) ?? throw ctx.Reject("Somebody was faster.");
        if (ctx.Here.DistanceTo(coin.X, coin.Y) > Reach)
            throw ctx.Reject("Too far away.");
        Scores.Put(new Score(ctx.Sender, (Scores.Find(ctx.Sender)?.Coins ?? 0) + 1));
        Drop(ctx, id);
    }

    private void Drop(ReducerContext ctx, int id) =>
        Coins.Put(new Coin(id, 1 + ctx.Random.Next(Size - 1), 1 + ctx.Random.Next(Size - 1)));
}
