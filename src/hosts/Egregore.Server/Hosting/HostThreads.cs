using Egregore.Authority.Loop;

namespace Egregore.Server.Hosting;

/// <summary>The threads of a <see cref="TruthHost"/>, which it may share with others.</summary>
/// <param name="Truth">Runs reducers and ticks.</param>
/// <param name="Journal">Waits for the disk.</param>
internal sealed record HostThreads(LoopThread Truth, LoopThread Journal) : IDisposable
{
    /// <summary>Starts two threads that end with the one world that uses them.</summary>
    public static Schedulers Dedicated()
    {
        var threads = new HostThreads(new LoopThread("truth"), new LoopThread("journal"));
        return new Schedulers(threads.Truth, threads.Journal, Owned: threads);
    }

    public void Dispose()
    {
        Truth.Dispose();
        Journal.Dispose();
    }
}
