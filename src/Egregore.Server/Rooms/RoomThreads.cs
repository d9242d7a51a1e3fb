using Egregore.Server.Hosting;

namespace Egregore.Server.Rooms;

/// <summary>
/// The threads that rooms share. One per core runs worlds, and <see cref="JournalsMax"/> write journals, since a disk
/// completes many concurrent writes as fast as one. Threads start on demand.
/// </summary>
internal sealed class RoomThreads : IDisposable
{
    private const int JournalsMax = 16;

    private readonly Lock _gate = new();
    private readonly LoopThread?[] _worlds = new LoopThread?[Environment.ProcessorCount];
    private readonly LoopThread?[] _journals = new LoopThread?[JournalsMax];

    /// <summary>Returns the threads that have the fewest rooms.</summary>
    public HostThreads Next()
    {
        lock (_gate)
            return new HostThreads(Next(_worlds, "room worlds"), Next(_journals, "room journals"));
    }

    /// <summary>Call it after all rooms have stopped.</summary>
    public void Dispose()
    {
        foreach (var thread in _worlds.Concat(_journals))
            thread?.Dispose();
    }

    private static LoopThread Next(LoopThread?[] threads, string name)
    {
        var free = 0;
        for (var i = 1; i < threads.Length; i++)
        {
            if ((threads[i]?.Count ?? 0) < (threads[free]?.Count ?? 0))
                free = i;
        }

        return threads[free] ??= new LoopThread(name);
    }
}
