using Egregore.World;

namespace Egregore;

public sealed partial class ReducerContext
{
    /// <summary>Takes the calls of the <c>[Bot]</c> method; null in the context of any other code.</summary>
    internal BotCalls? BotCalls { get; init; }

    /// <summary>
    /// In the <c>[Bot]</c> method: calls a reducer as this seat, with the checks of a player's call. It runs in this
    /// tick, after all bots have chosen and before the steps. A rejection is silent.
    /// </summary>
    /// <param name="call">As in <c>Calls.Board()</c>.</param>
    /// <exception cref="InvalidOperationException">
    /// This is not the <c>[Bot]</c> method, or the seat has already made four calls in this tick.
    /// </exception>
    /// <example><code>ctx.Call(Calls.Board());</code></example>
    public void Call(ReducerCall call)
    {
        if (BotCalls is null)
        {
            throw new InvalidOperationException(
                "ctx.Call works only in the [Bot] method. In a reducer or a hook, call the method itself, or use "
                    + "ctx.Schedule."
            );
        }

        BotCalls.Add(Sender, call);
    }
}
