using Egregore.Peer;

namespace Egregore.Authority.Tests.Rollback;

/// <summary>What the exchange's stricter rules for rollback rooms cost an honest player.</summary>
public sealed class RollbackLinkTests
{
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
        Assert.Equal(4, bob.ClientCore.FindNeighbour(ada.Id)!.Faults);

        bool IsLinked() =>
            bob.ClientCore.FindNeighbour(ada.Id)?.Path == NeighbourPath.Direct
            && ada.ClientCore.FindNeighbour(bob.Id)?.Path == NeighbourPath.Direct;
    }
}
