using Egregore.Client.Internal;

namespace Egregore.Client.Tests;

public sealed class DatagramTests
{
    [Theory]
    [InlineData("")]
    [InlineData("localhost")]
    public async Task Two_clients_see_each_other_move_over_datagrams(string udpHost)
    {
        await using var server = await GameServer.StartAsync(change: options =>
            options with
            {
                UdpPort = 0,
                UdpHost = udpHost,
                DirectLinks = false,
            }
        );
        await using var ada = await server.JoinAsync("Ada");
        await using var bob = await server.JoinAsync("Bob", new() { HideAddress = true });
        var start = ada.Me.X;
        ada.Move(new TopDownInput((sbyte)(start < 20 ? 127 : -127), 0));

        await GameServer.UntilAsync(
            () =>
            {
                // A stall of this machine may close a channel for a while.
                if (!ada.ClientCore.UsesDatagrams || !bob.ClientCore.UsesDatagrams)
                    start = ada.Me.X;
                ada.Move(new TopDownInput((sbyte)(start < 20 ? 127 : -127), 0));
                return bob.Players.Any(player =>
                    player.Id == ada.Self && (player.X - start) * (start < 20 ? 1 : -1) > 8
                );
            },
            [ada, bob]
        );

        Assert.Equal(0, ada.DirectLinkCount);
    }
}
