namespace Egregore;

/// <content>What a reducer asks of the server beyond rows: effects and log lines.</content>
public sealed partial class ReducerContext
{
    /// <summary>Writes to the server's log, with the room and the player in each line.</summary>
    public GameLog Log
    {
        get => IsRebuild ? GameLog.None : field;
        internal set;
    } = GameLog.None;

    /// <summary>
    /// Starts an <c>[Effect]</c> once the transaction is durable. The effect is stored in the same transaction, and
    /// counts as a scheduled call until it has ended. Does nothing in a prediction.
    /// </summary>
    /// <param name="effect">As in <c>Calls.Announce(winner)</c>.</param>
    /// <exception cref="ReducerRejectedException">
    /// Its arguments take more than 12 KiB, or the world has reached its limit of scheduled calls.
    /// </exception>
    /// <exception cref="ArgumentException">The call is not that of an effect.</exception>
    public void Start(ReducerCall effect)
    {
        if (IsPrediction)
        {
            return;
        }
        if (Db.Definition.FindReducer(effect.Reducer) is not { Effect: not null })
        {
            throw new ArgumentException(
                $"{effect.Reducer} is not an [Effect]. To run a reducer later, use ctx.Schedule.",
                nameof(effect)
            );
        }
        Run(effect);
    }

    /// <summary>Runs another reducer within this transaction, and returns its encoded result.</summary>
    internal byte[]? Run(ReducerCall call)
    {
        var (outer, reducer) = (Running, Db.Definition.FindReducer(call.Reducer));
        var arguments = reducer?.ReadArguments(call.Arguments.Span)
            ?? throw new InvalidOperationException($"There is no reducer {call.Reducer} with such arguments.");
        try
        {
            return reducer.Run(this, arguments);
        }
        finally
        {
            Running = outer;
        }
    }
}
