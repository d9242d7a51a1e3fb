using Egregore.Server.Core;
using Egregore.Server.Core.Telemetry;
using Egregore.World;

namespace Egregore.Server.Hosting;

/// <summary>Reads a world from another thread.</summary>
internal static class WorldReads
{
    /// <summary>Runs a function in the world's loop, between two transactions. It must be short.</summary>
    /// <exception cref="TimeoutException">The world has stopped, is overloaded or is stuck.</exception>
    public static Task<T> ReadAsync<T>(this WorldAuthority world, Func<Transactor, T> read)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        world.Requests.Post(Read, reason => done.SetException(new TimeoutException(reason)));
        return done.Task.WaitAsync(TimeSpan.FromMilliseconds(WorldHealth.StuckMs));

        void Read()
        {
            try
            {
                done.SetResult(read(world.Transactor));
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                done.SetException(e);
            }
        }
    }
}
