using Egregore.Protocol;
using Egregore.Server.Tests.Support;
using Egregore.World;

namespace Egregore.Server.Tests;

[Trait("Suite", "Full")]
public sealed class ShutdownTests
{
    [Fact]
    public async Task A_shutdown_gives_up_on_an_endless_reducer_and_says_so()
    {
        var game = new HangingGame();
        await using var server = await TestServer.StartAsync(game: game);
        await using var ada = await TestClient.JoinAsync(server);
        try
        {
            await ada.SendCallAsync(1, "hang", new SetMark().ToArray());
            await game.Hangs.Task.WaitAsync(TimeSpan.FromSeconds(20));
            var error = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() =>
                server.Server.WaitForShutdownAsync(new CancellationToken(true)).WaitAsync(TimeSpan.FromSeconds(20))
            );
            Assert.Contains("the world's loop is stalled", error.Message, StringComparison.Ordinal);
            await server.Server.DisposeAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(20));
        }
        finally
        {
            game.Released.SetResult();
        }
    }

    private sealed class HangingGame : Game
    {
        public TaskCompletionSource Hangs { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Released { get; } = new();

        protected override void Register(WorldBuilder world) => world.Reducer<SetMark>("hang", (_, _) =>
            {
                Hangs.SetResult();
                Released.Task.Wait();
            });
    }
}
