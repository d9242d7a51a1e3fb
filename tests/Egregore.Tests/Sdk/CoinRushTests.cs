using System.Runtime.InteropServices;
using Egregore.World;

namespace Egregore.Tests;

/// <summary>The rules of the CoinRush sample, a game in a single class.</summary>
public sealed class CoinRushTests
{
    private static readonly PeerId Ann = new(1, 1);

    [Fact]
    public void The_first_player_to_reach_a_coin_gets_it()
    {
        var run = new GameRun(new CoinRush());
        run.Join(Ann);
        var coins = run.Db.Table<CoinRush.Coin, int>();
        Assert.Equal(20, coins.Count);

        Assert.Equal("You are not in the world yet.", run.Call(Ann, CoinRush.Calls.Take(3)));
        var coin = coins.Find(3)!;
        SetPosition(run, coin.X + 2, coin.Y);
        Assert.Equal("Too far away.", run.Call(Ann, CoinRush.Calls.Take(3)));
        SetPosition(run, coin.X + 1, coin.Y);
        Assert.Equal("", run.Call(Ann, CoinRush.Calls.Take(3)));
        Assert.Equal("Somebody was faster.", run.Call(Ann, CoinRush.Calls.Take(99)));

        Assert.Equal([new CoinRush.Score(Ann, 1)], run.Db.Table<CoinRush.Score, PeerId>().Rows);
        Assert.Equal(20, coins.Count);
    }

    [Fact]
    public void The_tenth_coin_ends_the_round_and_the_next_starts_at_once()
    {
        var run = new GameRun(new CoinRush());
        run.Join(Ann);
        List<int> scores = [];
        for (var i = 0; i < 11; i++)
        {
            var coin = run.Db.Table<CoinRush.Coin, int>().Find(3)!;
            SetPosition(run, coin.X, coin.Y);
            Assert.Equal("", run.Call(Ann, CoinRush.Calls.Take(3)));
            scores.Add(run.Db.Table<CoinRush.Score, PeerId>().Find(Ann)?.Coins ?? 0);
        }

        Assert.Equal([1, 2, 3, 4, 5, 6, 7, 8, 9, 0, 1], scores);
    }

    /// <summary>The player's state: a position in 1/256 unit, and no input.</summary>
    private static void SetPosition(GameRun run, int x, int y)
    {
        Span<byte> state = stackalloc byte[new TopDown().StateSizeBytes];
        MemoryMarshal.Write(state, new TopDownState(x * 256, y * 256));
        run.Move(Ann, state);
    }
}
