using Egregore.Client.Core;
using Egregore.Judges;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>Mallory has a speed hack: her clock runs three times as fast.</summary>
public sealed class CheatTests
{
    private readonly TestWorld _world = new TestWorld<Dice>();
    private readonly EcdsaP256 _key;
    private readonly TestPlayer _ada;
    private readonly TestPlayer _bob;
    private readonly TestPlayer _mallory;

    public CheatTests()
    {
        (_ada, _bob, _key) = (_world.Join("Ada"), _world.Join("Bob"), _world.Random.NextKey());
        _mallory = _world.Add("Mallory", "", null, _key).WaitUntilJoined();
        _world.AdvanceUntil(() => DirectLinks(_ada) == 2 && DirectLinks(_bob) == 2);
    }

    [Fact]
    public void A_speed_hacker_is_detected_isolated_and_removed_while_honest_players_continue()
    {
        RunUntil(() => _ada.ClientCore.FindNeighbour(_mallory.Id)!.Exchange == ExchangeState.Distrusted);
        Assert.Equal(NeighbourPath.Server, _ada.ClientCore.FindNeighbour(_mallory.Id)!.Path);
        RunUntil(() => _mallory.Refusal is not null && IsGone());

        Assert.Contains("inputs faster than the tick rate", _mallory.Refusal);
        Assert.Contains("in 60 minutes", _mallory.Refusal);
        Assert.All([_ada, _bob], player => Assert.NotEqual(0, player.ClientCore.Stats.Votes));
        Assert.Equal(NeighbourPath.Direct, _ada.ClientCore.FindNeighbour(_bob.Id)!.Path);
        Assert.True(_ada.IsConnected && _bob.IsConnected);
        var refused = Assert.Throws<InvalidOperationException>(_world.Add("Mallory", "", null, _key).WaitUntilJoined);
        Assert.Contains("You were removed", refused.Message);
    }

    [Fact]
    public void Without_a_server_the_others_remove_a_speed_hacker_and_tell_the_server_later()
    {
        var kim = _world.Join("Kim");
        JudgesClient[] judges = [new(), new(), new()];
        foreach (var (player, judge) in new[] { _ada, _bob, kim }.Zip(judges))
            player.ClientCore.Modules.Add("judges", judge);
        // They learn which players each of them monitors.
        _world.Advance(seconds: 30);
        _world.StopServer();
        RunUntil(() => Array.TrueForAll(judges, judge => judge.Removed.Contains(_mallory.Id)) && IsGone());

        Assert.False(_ada.IsConnected);
        Assert.All(judges, judge => Assert.Equal([_mallory.Id], judge.Removed));
        Assert.Equal(new[] { _bob.Id, kim.Id }.Order(), _ada.ClientCore.Neighbours.Select(other => other.Peer).Order());
        Assert.Equal((2, 2), (DirectLinks(_ada), DirectLinks(_bob)));

        // She behaves from now on, so only her neighbours know that she cheated.
        _mallory.Drop();
        _world.StartServer();
        _world.Add("Mallory", "", null, _key).WaitUntilJoined();
        _world.Advance(seconds: 10);
        var incident = Assert.Single(_world.Reputation().Incidents);
        Assert.Equal(_mallory.Id.ToString(), incident.Peer);
    }

    private int DirectLinks(TestPlayer player) => _world.Players.Count(other => player.ClientCore.IsDirect(other.Id));

    private bool IsGone() => _ada.PositionOf(_mallory) is null && _bob.PositionOf(_mallory) is null;

    /// <summary>Everybody runs back and forth, for at most a minute.</summary>
    private void RunUntil(Func<bool> condition)
    {
        for (var leg = 0; !condition(); leg++)
        {
            Assert.True(leg < 120, "Mallory is still there.");
            foreach (var player in _world.Players)
                player.Move(new TopDownInput((sbyte)(leg % 2 == 0 ? 127 : -127), 0));
            for (var frame = 0; frame < 10; frame++, _world.Advance(seconds: 0.05))
                _mallory.Client.ClockAheadMs += 100;
        }
    }
}
