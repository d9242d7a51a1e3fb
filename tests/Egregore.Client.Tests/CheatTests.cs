using Egregore.Authority.Tests.Support;
using Egregore.Immunity;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Client.Tests;

/// <summary>Somebody changed the rules in their copy of a game.</summary>
public sealed partial class CheatTests
{
    /// <summary>CoinRush, but the player is three times as fast.</summary>
    private sealed partial class FastRush : Game
    {
        public override string Name => new CoinRush().Name;

        protected override IMotion Motion =>
            new TopDown
            {
                Speed = 24,
                Width = 40,
                Height = 40,
            };
    }

    /// <summary>
    /// A modified <see cref="GameClient"/> still obeys corrections. At this rate, it signs several steps between two.
    /// </summary>
    private sealed partial class Sprint : Game
    {
        public bool IsModified { get; init; }

        protected override IMotion Motion =>
            IsModified
                ? new FastMotion(new Sprint())
                : new TopDown
                {
                    Speed = 8,
                    Width = 40,
                    Height = 40,
                    TickRateHz = 60,
                };
    }

    [Fact]
    public async Task A_program_with_other_rules_of_movement_is_told_to_update_and_not_taken_for_a_cheat()
    {
        await using var server = await GameServer.StartAsync();
        var refused = await Assert.ThrowsAsync<HttpRequestException>(() =>
            GameClient.JoinAsync(server.Address, new FastRush())
        );
        Assert.Contains("move by other rules now: update it", refused.Message);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task Whoever_is_too_fast_is_removed_on_the_word_of_neighbours_and_the_honest_play_on()
    {
        await using var server = await GameServer.StartAsync(() => new Sprint());
        await using var ada = await server.JoinAsync("Ada");
        await using var bob = await server.JoinAsync("Bob");
        var key = new GameClientOptions { Name = "Mallory", KeyFile = server.FileOf("mallory.key") };
        await using var mallory = await GameClient.JoinAsync(server.Address, new Sprint { IsModified = true }, key);
        GameClient[] all = [ada, bob, mallory];
        await GameServer.UntilAsync(() => ada.DirectLinkCount == 2 && bob.DirectLinkCount == 2, all);

        var frame = 0;
        await GameServer.UntilAsync(
            () =>
            {
                // Everybody runs to and fro.
                var speed = (sbyte)(frame++ / 100 % 2 == 0 ? 127 : -127);
                foreach (var client in all)
                    client.Move(new TopDownInput(speed, 0));
                return mallory.Refusal is not null && ada.Players.Count == 2 && bob.Players.Count == 2;
            },
            all
        );

        Assert.Contains("rules forbid (does not follow from its input)", mallory.Refusal);
        Assert.Contains("in 60 minutes", mallory.Refusal);
        Assert.InRange(ada.ClientCore.Stats.Accusations + bob.ClientCore.Stats.Accusations, 3, long.MaxValue);
        Assert.True(ada.IsLive && bob.IsLive);
        var refused = await Assert.ThrowsAsync<HttpRequestException>(() =>
            GameClient.JoinAsync(server.Address, new Sprint(), key)
        );
        Assert.Contains("You were removed", refused.Message);

        // Anybody who has the game can judge the evidence again.
        using var http = server.NewOperator();
        var evidence = await http.GetByteArrayAsync("api/incidents/1/evidence");
        var proof = MovementProof.Verify(evidence, WorldDefinition.Of(new Sprint()).Motion!);
        Assert.Equal(mallory.Self, proof!.Checkpoint.Peer);
        evidence[^5] ^= 1;
        Assert.Null(MovementProof.Verify(evidence, WorldDefinition.Of(new Sprint()).Motion!));
    }
}
