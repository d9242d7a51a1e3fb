using Egregore.Protocol;
using Egregore.Server.Core;
using Egregore.Server.Core.Lifecycle;

namespace Egregore.Server.Hosting;

/// <summary>Waits for the outcome of a call in a world of this process, and encodes it for others.</summary>
internal static class CallOutcomes
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Runs a call, unless it has run in an earlier room of that name.</summary>
    public static async Task<CallOutcome> RunAsync(
        WorldAuthority world,
        string name,
        ReducerCall call,
        EndedCalls ended
    ) => await ended.RecallAsync(name, call) ?? await AwaitAsync(done => world.Requests.Call(call, done));

    /// <exception cref="TimeoutException">The world is stuck.</exception>
    public static Task<CallOutcome> AwaitAsync(Action<Action<CallOutcome>> start)
    {
        var done = new TaskCompletionSource<CallOutcome>(TaskCreationOptions.RunContinuationsAsynchronously);
        start(done.SetResult);
        return done.Task.WaitAsync(CallTimeout);
    }

    public static byte[] Encode(CallOutcome outcome) =>
        new CallResult
        {
            Code = outcome.Code,
            Text = outcome.Text,
            Transaction = outcome.Transaction,
            Value = outcome.Value,
        }.ToArray();

    public static CallOutcome Decode(byte[] reply)
    {
        _ = CallResult.TryRead(reply, out var result);
        return new CallOutcome(result!.Code, result.Text, result.Transaction) { Value = result.Value };
    }
}
