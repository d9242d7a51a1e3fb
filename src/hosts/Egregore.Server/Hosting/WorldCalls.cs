using Egregore.Authority;
using Egregore.Server.Nodes;
using Egregore.Server.Rooms;
using Egregore.Wire;

namespace Egregore.Server.Hosting;

/// <summary>Brings a reducer call from outside to its world, on whichever node that runs. Thread-safe.</summary>
internal sealed class WorldCalls(EgregoreWorlds here, SharedRooms? rooms = null, INodes? nodes = null)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Completes when the call is refused or durable.</summary>
    /// <param name="call">The call.</param>
    /// <param name="room">The name or code of a room or zone; null for the main world.</param>
    /// <param name="creates">Whether a named room is created if it does not exist.</param>
    /// <exception cref="RoomNotFoundException">There is no such room.</exception>
    /// <exception cref="InvalidOperationException">The world is unavailable.</exception>
    /// <exception cref="EgregoreEnvironmentException">No node answers. The call may have run.</exception>
    /// <exception cref="TimeoutException">The world is stuck. The call may still run.</exception>
    public async Task<CallOutcome> CallAsync(ReducerCall call, string? room, bool creates)
    {
        if (nodes is null)
        {
            if (!creates)
                here.Find(room, writes: false);
            return await RunAsync(here.Find(room, writes: true), call);
        }

        var world = string.IsNullOrEmpty(room) ? HostedWorlds.Main : GameRooms.Normalize(room);
        if (!string.IsNullOrEmpty(room))
        {
            var refusal = await rooms!.CheckAsync(world, EgregoreWorlds.Address, CancellationToken.None, creates);
            if (refusal != RoomRefusal.None)
                throw EgregoreWorlds.ErrorOf(refusal);
        }

        var reply = await nodes.CallAsync(world, call.Reducer, call.Arguments.ToArray());
        _ = ActionResult.TryRead(reply, out var result);
        return new CallOutcome(result!.Code, result.Text, result.Transaction) { Value = result.Value };
    }

    /// <summary>The other end of <see cref="INodes.CallAsync"/>.</summary>
    public static async Task<byte[]> AnswerAsync(WorldAuthority world, ReducerCall call)
    {
        var outcome = await RunAsync(world, call);
        return new ActionResult
        {
            Code = outcome.Code,
            Text = outcome.Text,
            Transaction = outcome.Transaction,
            Value = outcome.Value,
        }.ToArray();
    }

    private static Task<CallOutcome> RunAsync(WorldAuthority world, ReducerCall call)
    {
        var done = new TaskCompletionSource<CallOutcome>(TaskCreationOptions.RunContinuationsAsynchronously);
        world.Call(call, done.SetResult);
        return done.Task.WaitAsync(Patience);
    }
}
