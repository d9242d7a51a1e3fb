namespace Egregore.Client.Tests;

public sealed partial class MixedNetcodeTests
{
    [Theory]
    [InlineData(null, false)]
    [InlineData("blue", true)]
    public async Task A_client_joins_a_replicated_lobby_and_a_room_with_rollback(string? room, bool isRollback)
    {
        await using var server = await GameServer.StartAsync(() => new Arcade());
        var options = new GameClientOptions { Room = room, Direct = false };
        await using var client = await GameClient.JoinAsync(server.Address, new Arcade(), options);
        Assert.Equal(isRollback, client.ClientCore.Rollback is not null);
    }

    [Fact]
    public async Task An_outdated_client_is_refused_before_it_is_matched()
    {
        await using var server = await GameServer.StartAsync(() => new Arcade());
        var options = new GameClientOptions { Room = RoomChoice.Match(), Direct = false };
        var error = await Assert.ThrowsAsync<HttpRequestException>(() =>
            GameClient.JoinAsync(server.Address, new Arcade { Release = 2 }, options)
        );
        Assert.Equal("the server runs another version of the game: update the program", error.Message);
    }

    private sealed partial class Arcade : Game
    {
        public int Release { get; init; } = 1;

        public override int Version => Release;

        [Table]
        public partial record Puck([Key] int Id, int Ticks);

        protected override Netcode Netcode => Options.Room == "" ? Netcode.Replicated : Netcode.Rollback;
        protected override IMotion Motion => new TopDown();

        protected override void OnTick(ReducerContext ctx) => Pucks.Put(new(0, (Pucks.Find(0)?.Ticks ?? 0) + 1));
    }
}
