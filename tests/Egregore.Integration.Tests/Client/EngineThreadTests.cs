using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Egregore.Client.Tests;

/// <summary>A game engine's main thread has a synchronization context, which runs only between frames.</summary>
public sealed class EngineThreadTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_client_joins_calls_reconnects_and_leaves_on_the_main_thread(bool joinsOnAnotherThread)
    {
        await using var server = await GameServer.StartAsync(change: options => options with { UdpPort = 0 });
        var main = new MainThread();

        await main.RunAsync(async () =>
        {
            var ada = await (joinsOnAnotherThread ? Task.Run(() => server.JoinAsync("Ada")) : server.JoinAsync("Ada"));
            main.AssertIsCurrent();
            // It is the only way in which a join may block.
            var bob = Task.Run(() => server.JoinAsync("Bob")).GetAwaiter().GetResult();
            main.Frame += ada.Update;
            main.Frame += bob.Update;
            await UntilAsync(() => ada.DirectLinkCount == 1 && ada.ClientCore.UsesDatagrams);

            await CallAsync(ada);
            await Task.Run(() => server.StopAsync().AsTask());
            await UntilAsync(() => !ada.IsLive);
            var waiting = CallAsync(ada);
            await Task.Run(server.StartAgainAsync);
            await waiting;
            await UntilAsync(() => bob.IsLive && bob.ClientCore.FindNeighbour(ada.Self) is { IsInSight: true });

            main.Frame -= ada.Update;
            var unanswered = ada.CallAsync(CoinRush.Calls.Take(-1));
            await ada.DisposeAsync();
            main.AssertIsCurrent();
            Assert.True(unanswered.IsCanceled);
            await UntilAsync(() => bob.Players.Count == 1);

            // No frame runs while it blocks.
            main.Frame -= bob.Update;
            bob.Dispose();
        });

        async Task CallAsync(GameClient client)
        {
            var call = client.CallAsync(CoinRush.Calls.Take(-1));
            // An await would return to the main thread from any other.
            var completing = call.ContinueWith(
                _ => main.AssertIsCurrent(),
                CancellationToken.None,
                TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default
            );
            var rejection = await Assert.ThrowsAsync<ReducerRejectedException>(() => call);
            Assert.Equal("Somebody was faster.", rejection.Message);
            main.AssertIsCurrent();
            await completing;
        }
    }

    private static async Task UntilAsync(
        Func<bool> condition,
        [CallerArgumentExpression(nameof(condition))] string text = ""
    )
    {
        for (var clock = Stopwatch.StartNew(); !condition(); await Task.Yield())
            Assert.True(clock.Elapsed.TotalSeconds < 30, $"timed out: {text}");
    }

    /// <summary>A thread that runs its context's callbacks once a frame, as Godot and Unity do.</summary>
    private sealed class MainThread : SynchronizationContext
    {
        private const int FrameMs = 16;

        private readonly ConcurrentQueue<Action> _posted = new();
        private Thread? _thread;

        public event Action? Frame;

        public override void Post(SendOrPostCallback d, object? state) => _posted.Enqueue(() => d(state));

        public override void Send(SendOrPostCallback d, object? state) =>
            throw new NotSupportedException("It would wait for the next frame.");

        /// <summary>Runs frames until the program has ended. A deadlock ends in a timeout.</summary>
        public Task RunAsync(Func<Task> program) =>
            Task
                .Factory.StartNew(
                    () => Run(program),
                    CancellationToken.None,
                    TaskCreationOptions.LongRunning,
                    TaskScheduler.Default
                )
                .WaitAsync(TimeSpan.FromMinutes(3));

        public void AssertIsCurrent() => Assert.Same(_thread, Thread.CurrentThread);

        private void Run(Func<Task> program)
        {
            _thread = Thread.CurrentThread;
            SetSynchronizationContext(this);
            var running = program();
            while (!running.IsCompleted)
            {
                Thread.Sleep(FrameMs);
                Frame?.Invoke();
                // What a callback posts waits for the next frame.
                for (var left = _posted.Count; left > 0 && _posted.TryDequeue(out var callback); left--)
                    callback();
            }

            running.GetAwaiter().GetResult();
        }
    }
}
