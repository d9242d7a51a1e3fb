using System.ComponentModel;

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
        // A client gets the same public result without it.
        var usedSecret = Db.UsedSecret;
        if (!IsPrediction)
        {
            Run(
                Db.Definition.FindReducer(effect.Reducer) is { Effect: not null }
                    ? effect
                    : throw new ArgumentException(
                        $"{effect.Reducer} is not an [Effect]. To run a reducer later, use ctx.Schedule.",
                        nameof(effect)
                    )
            );
        }
        Db.UsedSecret = usedSecret;
    }

    /// <summary>
    /// Runs a reducer on the server alone, right after this transaction and without a sender. It is how simulated code
    /// in a rollback room reaches private tables, shared tables and <see cref="Random"/>. It runs once, however often
    /// clients repeat the tick, and not at all for a tick that they have mispredicted.
    /// </summary>
    /// <param name="call">As in <c>Calls.PayWinners(team)</c>.</param>
    /// <exception cref="ReducerRejectedException">The world has reached its limit of scheduled calls.</exception>
    public void OnServer(ReducerCall call)
    {
        var usedSecret = Db.UsedSecret;
        Schedule(call, WorldTimeMs);
        Db.UsedSecret = usedSecret;
    }

    /// <summary>
    /// Lets this room write a shared table even if it was loaded from a save. A save can be loaded many times, so use
    /// it only for a table that the room charges, never for one that it pays into.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public void AllowInLoadedRoom<TRow>() => Db.Shared?.AllowInCopy(typeof(TRow));

    /// <summary>Like <see cref="Run"/>; false if the reducer has rejected the call before it changed a row.</summary>
    internal bool TryRun(ReducerCall call)
    {
        var changes = CountChanges();
        try
        {
            Run(call);
            return true;
        }
        catch (ReducerRejectedException) when (CountChanges() == changes)
        {
            return false;
        }

        int CountChanges() => Db.Changes.Count + (Db.Shared?.ChangeCount ?? 0);
    }

    /// <summary>Runs another reducer within this transaction, and returns its encoded result.</summary>
    internal byte[]? Run(ReducerCall call)
    {
        var (outer, reducer) = (Running, Db.Definition.FindReducer(call.Reducer));
        var arguments = reducer?.ReadArguments(call.Arguments.Span)
            ?? throw new InvalidOperationException($"No reducer {call.Reducer} accepts these arguments.");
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
