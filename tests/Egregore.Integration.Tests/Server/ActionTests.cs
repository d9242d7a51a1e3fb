using Egregore.Protocol;
using Egregore.Server.Tests.Support;

namespace Egregore.Server.Tests;

public sealed class ActionTests
{
    [Fact]
    public async Task Acknowledged_calls_survive_a_restart()
    {
        using var folder = new TestFolder();
        await using (var server = await TestServer.StartAsync(folder: folder.Path))
        {
            await using var actor = await TestClient.JoinAsync(server);
            await actor.SendCallAsync(1, "set-mark", new SetMark { Id = 7, Text = "kept" }.ToArray());
            await actor.ReceiveAsync(Kind.CallResult);
        }

        await using (var server = await TestServer.StartAsync(folder: folder.Path))
        {
            await using var reader = await TestClient.JoinAsync(server);
            Assert.Equal(["kept"], await reader.MarksAsync());
        }
    }
}
