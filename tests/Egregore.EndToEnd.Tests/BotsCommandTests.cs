namespace Egregore.EndToEnd.Tests;

[Trait("Suite", "Full")]
public sealed class BotsCommandTests
{
    private static readonly string Tally = ServerProcess.Game("Tally", "tests/games");

    [Fact]
    public async Task Bots_play_in_rooms_with_different_netcodes()
    {
        using var server = await ServerProcess.StartAsync(Tally);
        using var bots = Bots(server, "--game", Tally, "--count=4", "--rooms=2");
        await bots.WaitForOutputAsync("4 of 4 bots live, 1.0 neighbours");
    }

    [Fact]
    public async Task A_refusal_is_reported()
    {
        using var server = await ServerProcess.StartAsync(Tally);
        using var bots = Bots(server, "--game", ServerProcess.Game("CoinRush"), "--count=1");
        await bots.WaitForOutputAsync("warning: the server has refused a bot: ");
    }

    private static MakerCommand Bots(ServerProcess server, params string[] options) =>
        new(server.DataPath, server.DataPath, [ServerProcess.Cli, "bots", server.Address, .. options]);
}
