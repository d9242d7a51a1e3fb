using Egregore.Helpers.Lend;
using Egregore.Protocol;

namespace Egregore.Lend.Tests;

public sealed class SocketTests
{
    [Fact]
    public async Task It_can_be_disposed_while_messages_are_queued()
    {
        await using var coordinator = await FakeCoordinator.StartAsync();
        using var http = new HttpClient { BaseAddress = coordinator.Url };
        using var key = EcdsaP256.Create();
        for (var i = 0; i < 50; i++)
        {
            var socket = await LendSocket.OpenAsync(http, key, new() { Ticket = "" }, CancellationToken.None);
            for (var sent = 0; sent < 500; sent++)
                Assert.True(socket.Send(Kind.WorkPark, new WorkPark { Slots = 1 }));
            await socket.DisposeAsync();
        }
    }
}
