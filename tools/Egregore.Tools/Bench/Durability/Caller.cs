using System.Diagnostics;

namespace Egregore.Tools.Bench.Durability;

/// <summary>A client that sends a call, waits for its acknowledgement, and then sends the next.</summary>
/// <param name="account">The account that it pays into.</param>
internal sealed class Caller(ulong account)
{
    private TaskCompletionSource _answered = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ulong Account => account;

    /// <summary>Signals that the pending call is durable.</summary>
    public void Answered()
    {
        var answered = _answered;
        _answered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        answered.SetResult();
    }

    /// <summary>Sends calls until the time is up.</summary>
    /// <param name="post">Sends the call with the given number.</param>
    /// <param name="started">The start of the run, as a <see cref="Stopwatch"/> timestamp.</param>
    /// <param name="runMs">The duration of the run, in milliseconds.</param>
    /// <returns>The time from sending each call to its acknowledgement, in milliseconds.</returns>
    public async Task<List<double>> RunAsync(Action<uint> post, long started, int runMs)
    {
        var latencies = new List<double>(100_000);
        for (uint request = 1; Stopwatch.GetElapsedTime(started).TotalMilliseconds < runMs; request++)
        {
            var answered = _answered.Task;
            var sent = Stopwatch.GetTimestamp();
            post(request);
            await answered.ConfigureAwait(false);
            latencies.Add(Stopwatch.GetElapsedTime(sent).TotalMilliseconds);
        }
        return latencies;
    }
}
