using System.Runtime.InteropServices;
using Egregore.World;

namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>CoinRush's own rules. Everybody runs for the nearest coin. The score is the number of coins.</summary>
internal sealed class CoinContest : Contest
{
    public const string Name = "coins";

    private const double Reach = 1.5;

    public override int PlayMs => 20_000;

    public override Game NewGame() => new CoinRush();

    public override void Steer(Contestant player, ReadOnlySpan<byte> state, long tick, Span<byte> input)
    {
        input.Clear();
        if (!player.IsPlaying)
            return;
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
            && here.DistanceTo(coin.X, coin.Y) <= Reach
        )
        {
            player.Call(CoinRush.Calls.Take(coin.Id));
        }
    }

    public override bool IsDecisive(Contestant player) =>
        Nearest(player, player.Test.Position) is { } coin
        && player.Test.Position.DistanceTo(coin.X, coin.Y) < 2 * Reach;

    // Counts accepted calls, because the game resets its own scores in each round.
    public override double Score(Database server, Contestant player) => player.Accepted;

    private static CoinRush.Coin? Nearest(Contestant player, Position here) =>
        player.Rows.Table<CoinRush.Coin, int>().Rows.MinBy(coin => here.DistanceTo(coin.X, coin.Y));
}
