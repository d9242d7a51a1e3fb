using System.Diagnostics;

namespace Egregore.Bench.Durability;

/// <summary>One caller: sends an action, waits for its acknowledgement, sends the next.</summary>
/// <param name="account">The account that it pays into.</param>
internal sealed class Caller(ulong account)
{
    private TaskCompletionSource _answered = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ulong Account => account;

    /// <summary>Its action is durable.</summary>
    public void Answered()
    {
        var answered = _answered;
        _answered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        answered.SetResult();
    }

    /// <summary>Calls until the time is over.</summary>
    /// <param name="post">Sends the action with a number.</param>
    /// <param name="started">When the run began, as <see cref="Stopwatch"/> tells it.</param>
    /// <param name="runMs">How long it takes, in milliseconds.</param>
    /// <returns>Milliseconds from each action's sending to its acknowledgement.</returns>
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
