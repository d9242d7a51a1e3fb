using System.Collections.Concurrent;
using Egregore.Server.Telemetry;
using Egregore.World;

namespace Egregore.Server.Hosting;

// Rows and sessions for whoever may look at them, read on truth's thread.
internal sealed partial class WorldHost
{
    private const int ReadTimeoutMs = 5_000;

    private readonly ConcurrentQueue<Task> _reads = new();

    /// <summary>
    /// Runs a function on truth's thread, between two transactions. It must be short, and change nothing; rows may be
    /// read on after it. Any thread.
    /// </summary>
    /// <exception cref="TimeoutException">The world has been stopped, or is too busy.</exception>
    public Task<T> ReadAsync<T>(Func<Truth, IEnumerable<SessionInfo>, T> read)
    {
        var task = new Task<T>(
            () => read(_truth, _sessions.All.Select(session => WorldStatistics.Describe(session, _crowd))),
            TaskCreationOptions.RunContinuationsAsynchronously
        );
        _reads.Enqueue(task);
        _host.Wake();
        return task.WaitAsync(TimeSpan.FromMilliseconds(ReadTimeoutMs));
    }

    private void AnswerReads()
    {
        while (_reads.TryDequeue(out var read))
            read.RunSynchronously(TaskScheduler.Default);
    }
}
