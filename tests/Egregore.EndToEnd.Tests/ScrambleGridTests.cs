using Egregore.Protocol;
using Egregore.Testing;

namespace Egregore.EndToEnd.Tests;

/// <summary>It is too slow for the sample's own tests, which makers copy.</summary>
public sealed class ScrambleGridTests
{
    [Fact]
    [Trait("Suite", "Full")]
    public void Thirty_two_people_stand_on_the_starting_grid_without_bots()
    {
        var world = new TestWorld<Scramble>(options: new() { Network = new() { DirectLinks = false } });
        for (var i = 0; i < 32; i++)
            world.Join($"Player {i}").Prediction.Fixed = PredictionLevel.None;
        world.Advance(seconds: 2);

        Assert.Equal(32, world.Rows<Entrants.Racer>().Count(racer => !racer.IsBot));
        Assert.All(world.Rows<Entrants.Racer>(), racer =>
            Assert.InRange(world.PositionOf(racer.Player)!.Value.Y, -0.1, 1)
        );
        Assert.Throws<InvalidOperationException>(() => world.Join("One more"));
    }
}
