using System.Collections.Concurrent;
using System.IO.Pipelines;
using Egregore.Internal;
using Egregore.Server.Core.Loop;
using Egregore.Server.Hosting;
using Egregore.Server.Rooms;
using Egregore.Server.Sockets;
using Egregore.World;

namespace Egregore.Server.Tests;

/// <summary>Rooms that share a thread.</summary>
public sealed class LoopThreadTests
{
    [Fact]
    public async Task A_loop_does_not_queue_behind_the_many_loops_of_another_address()
    {
        const int Rooms = 30;
        var (iterations, ranAfter) = (
            0,
            new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously)
        );
        using var thread = new LoopThread("test");
        var bystander = thread.Add(() => ranAfter.TrySetResult(iterations), () => Timeout.Infinite);
        for (var i = 0; i < Rooms; i++)
        {
            var room = thread.Add(Work, () => 0);
            room.Price = Rooms;
            room.Join();
        }

        Assert.Equal(100, await ranAfter.Task.WaitAsync(TimeSpan.FromSeconds(60)));

        void Work()
        {
            Thread.Sleep(2);
            if (++iterations == 100)
                bystander.Join();
        }
    }

    [Fact]
    public void Rooms_tick_in_four_even_groups()
    {
        var server = new VirtualClock();
        var definition = WorldDefinition.Of(new Football(), new WorldOptions { Room = "red" });

        var groups = Enumerable
            .Range(0, 200)
            .CountBy(number => RoomClock.Of($"room{number}", definition, server).GetUtcNow() - server.GetUtcNow())
            .ToArray();

        Assert.Equal([0, 4, 8, 12], groups.Select(group => group.Key.TotalMilliseconds).Order());
        Assert.All(groups, group => Assert.InRange(group.Value, 45, 55));
    }

    [Fact]
    public void A_loop_with_long_iterations_gets_fewer_of_them()
    {
        var (heavy, light) = (0, 0);
        using var done = new ManualResetEventSlim();
        using (var thread = new LoopThread("test"))
        {
            thread.Add(() => Work(ref light, ms: 1), () => 0).Join();
            thread.Add(() => Work(ref heavy, ms: 100), () => 0).Join();
            Assert.True(done.Wait(TimeSpan.FromSeconds(30)));
        }

        // Taking turns would give both the same number.
        Assert.InRange(light, 3 * heavy, int.MaxValue);

        void Work(ref int count, int ms)
        {
            Thread.Sleep(ms);
            count++;
            if (heavy == 5)
                done.Set();
        }
    }

    [Fact]
    public async Task A_large_tick_is_sent_by_a_second_thread_which_may_fall_only_one_tick_behind()
    {
        using var output = new BlockedOutput();
        var queues = Enumerable.Range(0, 600).Select(_ => new SendQueue(null, output.Writer(), 1_024)).ToArray();
        using var ticked = new SemaphoreSlim(0);
        var ticks = 0;
        using (var thread = new LoopThread("test"))
        {
            thread.Add(Tick, () => ticks < 3 ? 0 : Timeout.Infinite).Join();
            Assert.True(await ticked.WaitAsync(TimeSpan.FromSeconds(60)));
            Assert.True(await ticked.WaitAsync(TimeSpan.FromSeconds(60)));
            var hasTickedAgain = await ticked.WaitAsync(TimeSpan.FromMilliseconds(200));
            output.Unblock();
            Assert.False(hasTickedAgain);
            Assert.True(await ticked.WaitAsync(TimeSpan.FromSeconds(60)));
        }

        Assert.Equal(queues.Length, output.Senders.Count(name => name == "test sends"));
        Assert.All(queues, queue => Assert.True(queue.IsEmpty));

        // The first two ticks each write to half of the sockets, and the third to none.
        void Tick()
        {
            foreach (var queue in queues.Skip(300 * ticks++).Take(300))
            {
                queue.TryAddFrame(WebSocketFrame.Binary, [1]);
                SendBatch.Flush(queue);
            }

            ticked.Release();
        }
    }

    /// <summary>Sockets whose system calls take as long as the test likes.</summary>
    private sealed class BlockedOutput : MemoryStream
    {
        private readonly TaskCompletionSource _unblocked = new();

        public ConcurrentQueue<string?> Senders { get; } = [];

        public PipeWriter Writer() => PipeWriter.Create(this);

        public void Unblock() => _unblocked.SetResult();

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            _unblocked.Task.Wait(cancellationToken);
            Senders.Enqueue(Thread.CurrentThread.Name);
            return default;
        }
    }
}
