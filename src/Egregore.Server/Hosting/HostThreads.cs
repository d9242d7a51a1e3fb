using Egregore.Server.Core.Loop;

namespace Egregore.Server.Hosting;

/// <summary>The threads of a <see cref="WorldLoop"/>, which it may share with others.</summary>
/// <param name="World">Runs reducers and ticks.</param>
/// <param name="Journal">Runs the blocking journal writes.</param>
internal sealed record HostThreads(LoopThread World, LoopThread Journal) : IDisposable
{
    /// <summary>Starts two threads that end with the one world that uses them.</summary>
    public static Schedulers Dedicated()
    {
        var threads = new HostThreads(new LoopThread("world"), new LoopThread("journal"));
        return new Schedulers(threads.World, threads.Journal, Owned: threads);
    }

    public void Dispose()
    {
        World.Dispose();
        Journal.Dispose();
    }
}
