using Egregore;
using Egregore.Testing;
using Xunit;

/// <summary>The real server and real clients, on a virtual clock and network. Run: dotnet test tests</summary>
public sealed class CoinRushTests
{
    [Fact]
    public void A_coin_counts_only_for_a_player_who_walks_to_it()
    {
        var world = new TestWorld<CoinRush>(seed: 1);
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        var coin = world.Rows<CoinRush.Coin>().MaxBy(coin => ada.Position.DistanceTo(coin.X, coin.Y))!;
        Assert.Throws<ReducerRejectedException>(() => ada.Call(CoinRush.Calls.Take(coin.Id)));

        world.AdvanceUntil(() =>
        {
            var (x, y) = (coin.X - (int)ada.Position.X, coin.Y - (int)ada.Position.Y);
            ada.Move(new TopDownInput((sbyte)(127 * Math.Sign(x)), (sbyte)(127 * Math.Sign(y))));
            return (x, y) == (0, 0);
        });
        ada.Stop();
        world.Advance(seconds: 1);
        ada.Call(CoinRush.Calls.Take(coin.Id));
        world.Advance(seconds: 1);
        Assert.Equal(1, bob.Sees<CoinRush.Score>(ada.Id)?.Coins);
    }
}
