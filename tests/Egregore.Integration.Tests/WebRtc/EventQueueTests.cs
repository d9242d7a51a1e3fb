using Egregore.WebRtc.Host;

namespace Egregore.WebRtc.Tests;

public sealed class EventQueueTests
{
    [Fact]
    public void Events_wait_behind_a_running_handler_and_fill_the_queue()
    {
        var (queue, handled) = (new EventQueue(), new List<int>());
        queue.Post(() =>
        {
            foreach (var number in Enumerable.Range(0, 16))
            {
                Assert.False(queue.IsFull);
                queue.Post(() => handled.Add(number), 262_144);
                queue.Run();
            }

            Assert.Equal((true, 0), (queue.IsFull, handled.Count));
        });

        queue.Run();

        Assert.Equal(Enumerable.Range(0, 16), handled);
        Assert.False(queue.IsFull);
    }
}
