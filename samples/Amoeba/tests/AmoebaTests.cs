using System.Numerics;
using Egregore;
using Egregore.Testing;
using Xunit;
using static Bodies;
using static Feeding;

/// <summary>The real server and real clients, on a virtual clock and network. Run: dotnet test tests</summary>
public sealed class AmoebaTests
{
    private readonly TestWorld<Amoeba> _world = new(seed: 1, new() { Network = new() { LatencyMs = 50 } });

    [Fact]
    public void A_player_grows_splits_and_merges_without_a_correction()
    {
        var ada = _world.Join("Ada");
        _world.Advance(seconds: 1);
        var corrections = ada.Corrections;
        _world.AdvanceUntil(() => Graze(ada) >= SplitMassMin, secondsMax: 60);

        ada.BeginCall(Bodies.Calls.Split(Aim.Of(1, 0)));
        Assert.Equal(2, BlobsOf(ada).Length);
        ada.Stop();
        _world.AdvanceUntil(() => BlobsOf(ada).Length == 1, secondsMax: 30);

        Assert.True(BlobsOf(ada)[0].Mass >= SplitMassMin);
        Assert.Equal(corrections, ada.Corrections);
    }

    [Fact]
    public void A_new_player_holds_few_pellets_and_lacks_none_on_its_screen()
    {
        var ada = _world.Join("Ada");
        _world.Advance(seconds: 1);

        var own = BlobsOf(ada)[0];
        var onScreen = _world.Rows<Pellet>().Where(one => Vector2.Distance(one.At, own.At) < Amoeba.ZoomFor(own.Mass));
        Assert.Empty(onScreen.Except(ada.Smoothed<Pellet, int>()));
        Assert.InRange(ada.Rows<Pellet>().Count, 1, 100);
    }

    private static Blob[] BlobsOf(TestPlayer player) => [.. player.Rows<Blob>().Where(blob => blob.Owner == player.Id)];

    /// <summary>Steers to the nearest pellet, and returns the player's mass.</summary>
    private static int Graze(TestPlayer player)
    {
        var own = BlobsOf(player)[0];
        var pellet = player.Rows<Pellet>().MinBy(pellet => Vector2.Distance(pellet.At, own.At))!;
        player.Move(new Amoeba.Pad(FineStick.Of(pellet.At - own.At)));
        return own.Mass;
    }
}
