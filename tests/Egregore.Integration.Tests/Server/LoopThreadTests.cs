using Egregore.Server.Hosting;

namespace Egregore.Server.Tests;

/// <summary>Rooms that share a thread.</summary>
public sealed class LoopThreadTests
{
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
}
