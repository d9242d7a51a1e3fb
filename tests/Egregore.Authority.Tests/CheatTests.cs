using Egregore.Authority.Tests.Support;
using Egregore.Immunity;
using Egregore.Judges;
using Egregore.Testing;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority.Tests;

/// <summary>Mallory has modified her copy of the game, runs three times as fast, and ignores corrections.</summary>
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
        var modified = new Dice { Moves = new FastMotion(new Dice()) };
        _mallory = _world.Add("Mallory", "", null, _key, modified).WaitUntilJoined();
        _mallory.Client.Drops = message => Received.Of(message).Kind == Kind.Motion;
        _world.AdvanceUntil(() => DirectLinks(_ada) == 2 && DirectLinks(_bob) == 2);
    }

    [Fact]
    public void Whoever_is_too_fast_is_removed_on_the_word_of_neighbours_and_the_honest_play_on()
    {
        RunUntil(() => _mallory.Refusal is not null && IsGone());

        Assert.Contains("rules forbid (does not follow from its input)", _mallory.Refusal);
        Assert.Contains("in 60 minutes", _mallory.Refusal);
        Assert.InRange(_ada.ClientCore.Stats.Accusations + _bob.ClientCore.Stats.Accusations, 3, long.MaxValue);
        Assert.True(_ada.IsConnected && _bob.IsConnected);
        var refused = Assert.Throws<InvalidOperationException>(_world.Add("Mallory", "", null, _key).WaitUntilJoined);
        Assert.Contains("You were removed", refused.Message);

        // Anybody who has the game can verify the evidence.
        var rules = WorldDefinition.Of(new Dice()).Motion!;
        var evidence = _world.Conduct().EvidenceOf(Assert.Single(_world.Conduct().Incidents).Id)!.ToArray();
        Assert.Equal(_mallory.Id, MovementProof.Verify(evidence, rules)!.Checkpoint.Peer);
        evidence[^5] ^= 1;
        Assert.Null(MovementProof.Verify(evidence, rules));
    }

    [Fact]
    public void Without_a_server_the_others_remove_whoever_is_too_fast()
    {
        JudgePart[] judges = [new(), new()];
        _ada.ClientCore.Modules.Add("judges", judges[0]);
        _bob.ClientCore.Modules.Add("judges", judges[1]);
        _world.StopServer();
        RunUntil(() => Array.TrueForAll(judges, judge => judge.Removed.Contains(_mallory.Id)) && IsGone());

        Assert.False(_ada.IsConnected);
        Assert.All(judges, judge => Assert.Equal([_mallory.Id], judge.Removed));
        Assert.Equal(_bob.Id, Assert.Single(_ada.ClientCore.Neighbours).Peer);
        Assert.Equal((1, 1), (DirectLinks(_ada), DirectLinks(_bob)));
    }

    private int DirectLinks(TestPlayer player) => _world.Players.Count(other => player.ClientCore.IsDirect(other.Id));

    private bool IsGone() => _ada.PositionOf(_mallory) is null && _bob.PositionOf(_mallory) is null;

    /// <summary>Everybody runs to and fro, for at most 20 seconds.</summary>
    private void RunUntil(Func<bool> condition)
    {
        for (var turn = 0; !condition(); turn++)
        {
            Assert.True(turn < 40, "Mallory is still there.");
            foreach (var player in _world.Players)
                player.Move(new TopDownInput((sbyte)(turn % 2 == 0 ? 127 : -127), 0));
            _world.Advance(seconds: 0.5);
        }
    }
}
