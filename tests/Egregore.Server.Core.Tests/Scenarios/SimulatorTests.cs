namespace Egregore.Simulator.Tests;

/// <summary>The simulator of <c>egregore simulate all</c>.</summary>
public sealed class SimulatorTests
{
    private const int GateSeeds = 24;

    /// <summary>In none of the first seeds does an attacker's message reach a player through the relay.</summary>
    private const ulong RelayingSeed = 51;

    [Fact]
    public void Every_property_holds_with_every_feature()
    {
        var campaign = Play(first: 1, GateSeeds);
        Assert.Null(campaign.Play(RelayingSeed));

        string[] events =
        [
            .. Matrix.Each.Select(feature => $"runs with {feature}"),
            "calls answered with None",
            "calls answered with StorageUnavailable",
            "calls answered with Replayed",
            "worlds stopped by their storage",
            "faults between zones",
            "hostile handoffs",
            "matches joined",
            "saves loaded",
            "secrets delivered",
            "bytes relayed to a player",
            "calls that exceed the step budget",
            "attempts of effects",
            "worlds stopped by a message",
            "deploy",
            "kill",
        ];
        Assert.Empty(events.Except(campaign.Counts.Keys));
    }

    /// <summary>A change of the matrix gives these seeds other scripts. Then they may go.</summary>
    [Theory]
    [InlineData(1_130)] // A recovered match held calls for seconds, and then answered them all at once.
    [InlineData(500_594)] // A planned stop let a client repeat inputs that an earlier outage had discarded.
    [InlineData(862_355_892)] // A sight whose centre was at a distant border showed stale copies of the rows beyond it.
    public void A_seed_that_has_failed_passes(ulong seed) => Play(seed, seeds: 1);

    [Fact]
    [Trait("Suite", "Full")]
    public void A_bot_makes_no_call_in_an_ended_room_that_opens_again() => Play(first: 30, seeds: 1);

    [Fact]
    [Trait("Suite", "Soak")]
    public void Every_property_holds_for_fresh_seeds() => Play((ulong)Soak.Seed, seeds: 1_000);

    [Fact]
    public void A_seed_repeats_its_run()
    {
        var script = Script.Draw(seed: 6);

        var (first, second) = (Run.Play(script), Run.Play(script));

        Assert.Equal(first.Story, second.Story);
        Assert.Equal(first.Counts, second.Counts);
        Assert.Equal(first.Checksum, second.Checksum);
    }

    [Fact]
    public void A_failing_script_shrinks_to_the_steps_that_matter()
    {
        var forgery = new ScriptAction(Weight: 1, turn =>
        {
            var world = turn.Stage.World.World(null).Transactor;
            var purse = new Economy.Purse(new PeerId(1, 2), Coins: 5);
            world.Write(() => world.Db.Table<Economy.Purse, PeerId>().ApplyRow(purse.Player, purse));
        });
        var drawn = Script.Draw(seed: 2);
        var script = drawn with { Steps = [.. drawn.Steps[..8], new Step(forgery, Device: 0, Seed: 0)] };

        var failure = Run.Play(script).Failure;
        var shrunk = new Shrinker(script, failure!, runsMax: 100).Shrink(CancellationToken.None);

        Assert.Equal("Durability: coins are not conserved", failure!.Title);
        Assert.Equal(Features.None, shrunk.Features);
        Assert.Equal(forgery, Assert.Single(shrunk.Steps).Action);
    }

    private static Campaign Play(ulong first, int seeds)
    {
        var campaign = new Campaign();
        for (var seed = first; seed < first + (ulong)seeds; seed++)
        {
            if (campaign.Play(seed) is { } report)
                Assert.Fail(report);
        }

        return campaign;
    }
}
