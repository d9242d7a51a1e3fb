using Egregore.Client.Core;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests.Rollback;

/// <summary>Honest players keep their links in a rollback room.</summary>
public sealed class RollbackLinkTests
{
    [Theory]
    [InlineData(0, 1)]
    [InlineData(0.5, 2)]
    [InlineData(3, 3)]
    [InlineData(7, 4)]
    [InlineData(7, 5)]
    public void Players_who_keep_moving_through_a_restart_keep_their_links(double downSeconds, ulong seed)
    {
        var world = Rink.Start(network: new() { LatencyMs = 30, JitterMs = 5 }, seed: seed);
        TestPlayer[] players = [world.Join("Ada"), world.Join("Bob"), world.Join("Cy")];
        RollbackTests.Play(world, seconds: 8, calls: false);
        world.Restart(downSeconds);
        while (players.Any(player => !player.IsConnected))
            RollbackTests.Play(world, seconds: 0.1, calls: false);
        RollbackTests.Play(world, seconds: 4, calls: false);

        Assert.All(players.SelectMany(player => player.ClientCore.Neighbours), other =>
            Assert.Equal((null, NeighbourPath.Direct), (other.CheatedAtMs, other.Path))
        );
    }

    [Fact]
    public void Players_who_wait_for_another_one_after_a_restart_keep_their_link()
    {
        var world = Rink.Start(network: new() { LatencyMs = 30 });
        var (ada, bob, cy) = (world.Join("Ada"), world.Join("Bob"), world.Join("Cy"));
        RollbackTests.Play(world, seconds: 8, calls: false);
        cy.IsOffline = true;
        world.Restart();
        RollbackTests.Play(world, seconds: 16, calls: false);

        var seen = ada.ClientCore.FindNeighbour(bob.Id)!;
        Assert.Equal((0, NeighbourPath.Direct), (seen.Contradictions, seen.Path));
    }

    [Fact]
    public void A_player_who_reloads_again_and_again_gets_its_link_back()
    {
        var world = Rink.Start();
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        for (var reload = 0; reload < 4; reload++)
        {
            world.AdvanceUntil(IsLinked, secondsMax: 30);
            world.Advance(seconds: 2);
            ada = ada.Reload();
            world.Advance(seconds: 1);
        }

        world.AdvanceUntil(IsLinked, secondsMax: 60);
        Assert.Equal(0, bob.ClientCore.FindNeighbour(ada.Id)!.Contradictions);

        bool IsLinked() =>
            bob.ClientCore.FindNeighbour(ada.Id)?.Path == NeighbourPath.Direct
            && ada.ClientCore.FindNeighbour(bob.Id)?.Path == NeighbourPath.Direct;
    }
}
