using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>
/// What four players of a sample cost, in bytes for each player and second. These counts do not depend on the machine.
/// Change a pin only on purpose.
/// </summary>
public sealed class CostPinTests
{
    private const int Seconds = 10;

    [Fact]
    public void Of_CoinRush() => AssertCosts<CoinRush, TopDownInput>(Walk, new(1_574, 1_040, 1_779, 2_339, 37_000));

    [Fact]
    public void Of_Football() =>
        AssertCosts<Football, Football.Pad>(
            (x, y) => new(Stick.Of(x, y), Kick: false),
            new(2_273, 601, 1_368, 2_009, 207_000)
        );

    [Fact]
    public void Of_Skirmish() => AssertCosts<Skirmish, TopDownInput>(Walk, new(7_510, 581, 1_496, 2_483, 521_000));

    [Fact]
    public void Of_Orchard() =>
        AssertCosts<Orchard, ClickToMoveInput>(
            (x, y) => ClickToMoveInput.To(Position.At(30 + (10 * x), 30 + (10 * y))),
            new(2_132, 1_408, 1_918, 2_458, 523_000)
        );

    private static TopDownInput Walk(int x, int y) => new((sbyte)(127 * x), (sbyte)(127 * y));

    private static void AssertCosts<TGame, TInput>(Func<int, int, TInput> inputOf, Costs pin)
        where TGame : Game, new()
        where TInput : unmanaged
    {
        var (world, random) = (new TestWorld<TGame>(), new Random(1));
        var players = Enumerable.Range(0, 4).Select(_ => world.Join("Ada")).ToList();
        var join = players[^1].Traffic.FromServerBytes;

        var rates = Play(seconds: 5)
            .Zip(Play(Seconds), (before, after) => (after - before) / players.Count / Seconds)
            .ToArray();

        var costs = new Costs(join, rates[0], rates[1], rates[2], rates[3]);
        Assert.True(costs.Fit(pin), $"{costs} exceed {pin}.");

        long[] Play(int seconds)
        {
            for (var i = 0; i < 2 * seconds; i++, world.Advance(seconds: 0.5))
                players.ForEach(player => player.Move(inputOf(random.Next(-1, 2), random.Next(-1, 2))));
            return
            [
                players.Sum(player => player.Traffic.FromServerBytes),
                players.Sum(player => player.Traffic.ToServerBytes),
                players.Sum(player => player.Traffic.ToPeersBytes),
                GC.GetAllocatedBytesForCurrentThread(),
            ];
        }
    }

    /// <summary>The download of a join is not a rate. Allocations are those of the server and the clients.</summary>
    private sealed record Costs(long Join, long Down, long Up, long ToPeers, long Allocated)
    {
        // The JIT compiler removes some allocations once code is hot.
        public bool Fit(Costs pin) =>
            Join <= 1.1 * pin.Join
            && Down <= 1.1 * pin.Down
            && Up <= 1.1 * pin.Up
            && ToPeers <= 1.1 * pin.ToPeers
            && Allocated <= 1.2 * pin.Allocated;
    }
}
