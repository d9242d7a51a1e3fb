namespace Egregore.Client.Tests;

/// <summary>A player has modified the rules or the clock in their copy of a game.</summary>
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

    /// <summary>Simulates a speed hack: once enabled, the clock runs ten times as fast.</summary>
    private sealed class SpeedHack : TimeProvider
    {
        private long _since = long.MaxValue;

        public void Start() => Volatile.Write(ref _since, base.GetTimestamp());

        public override long GetTimestamp()
        {
            var now = base.GetTimestamp();
            return now + (9 * Math.Max(0, now - Volatile.Read(ref _since)));
        }
    }

    [Fact]
    public async Task A_client_with_other_movement_rules_is_told_to_update_and_is_not_sanctioned()
    {
        await using var server = await GameServer.StartAsync();
        var refused = await Assert.ThrowsAsync<HttpRequestException>(() =>
            GameClient.JoinAsync(server.Address, new FastRush())
        );
        Assert.Contains("have changed: update it", refused.Message);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task A_speed_hacker_is_removed_and_honest_players_continue()
    {
        await using var server = await GameServer.StartAsync();
        await using var ada = await server.JoinAsync("Ada");
        await using var bob = await server.JoinAsync("Bob");
        var key = new GameClientOptions { Name = "Mallory", KeyFile = server.FileOf("mallory.key") };
        var clock = new SpeedHack();
        await using var mallory = await GameClient.JoinAsync(server.Address, new CoinRush(), key, clock);
        GameClient[] all = [ada, bob, mallory];
        await GameServer.UntilAsync(() => ada.DirectLinkCount == 2 && bob.DirectLinkCount == 2, all);

        clock.Start();
        var frame = 0;
        await GameServer.UntilAsync(
            () =>
            {
                // Everybody runs back and forth.
                var speed = (sbyte)(frame++ / 100 % 2 == 0 ? 127 : -127);
                foreach (var client in all)
                    client.Move(new TopDownInput(speed, 0));
                return mallory.Refusal is not null && ada.Players.Count == 2 && bob.Players.Count == 2;
            },
            all
        );

        Assert.Contains("breaking the rules (inputs faster than the tick rate)", mallory.Refusal);
        Assert.Contains("in 60 minutes", mallory.Refusal);
        Assert.InRange(ada.ClientCore.Stats.Votes + bob.ClientCore.Stats.Votes, 1, long.MaxValue);
        Assert.True(ada.IsLive && bob.IsLive);
        var refused = await Assert.ThrowsAsync<HttpRequestException>(() =>
            GameClient.JoinAsync(server.Address, new CoinRush(), key)
        );
        Assert.Contains("You were removed", refused.Message);
    }
}
