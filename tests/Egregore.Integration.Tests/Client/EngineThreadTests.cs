namespace Egregore.Client.Tests;

/// <summary>A game engine's main thread has a synchronization context, which runs only between frames.</summary>
public sealed class EngineThreadTests
{
    [Fact]
    public async Task Leaving_does_not_wait_for_the_next_frame()
    {
        await using var server = await GameServer.StartAsync();
        var frames = new Frames();
        var joining = new TaskCompletionSource<Task<GameClient>>(TaskCreationOptions.RunContinuationsAsynchronously);
        frames.Post(_ => joining.SetResult(server.JoinAsync("Ada", new() { Direct = false })), null);
        var ada = await await joining.Task;

        frames.IsBlocked = true;
        await Task.Run(ada.Dispose).WaitAsync(TimeSpan.FromSeconds(30));
    }

    private sealed class Frames : SynchronizationContext
    {
        public volatile bool IsBlocked;

        public override void Post(SendOrPostCallback d, object? state)
        {
            if (IsBlocked)
                return;
            ThreadPool.QueueUserWorkItem(_ =>
            {
                SetSynchronizationContext(this);
                d(state);
            });
        }
    }
}
