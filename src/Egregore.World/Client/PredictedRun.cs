using Egregore.Protocol;

namespace Egregore.World.Client;

/// <summary>
/// A call or a seat rule that the <see cref="Predictor"/> repeats until the server's rows include it.
/// </summary>
internal class PredictedRun(ReducerDefinition reducer, PeerId sender)
{
    public ReducerDefinition Reducer => reducer;

    public PeerId Sender => sender;

    /// <summary>Null unless it is predicted.</summary>
    public object? Arguments { get; set; }

    /// <summary>The time that its prediction sees.</summary>
    public long WorldTimeMs { get; init; }

    /// <summary>The low bits of the tick in which it runs.</summary>
    public uint Tick { get; init; }

    /// <summary>Seeds <c>ctx.Random</c>.</summary>
    public uint Seed { get; init; }

    /// <summary>Its place among the runs, which are repeated in the order in which they first ran.</summary>
    public long Order { get; set; }

    /// <summary>The motion states that it has seen in its tick; null until it has run there.</summary>
    public byte[]? States { get; set; }

    /// <summary>The rows that its sender controlled just before.</summary>
    public List<ControlledRow> Rows { get; } = [];

    /// <summary>Whether an exception of its prediction was reported.</summary>
    public bool HasFailed { get; set; }

    /// <summary>What the prediction wrote.</summary>
    public List<RowChange> Changes { get; } = [];
}

/// <summary>A seat rule that has changed something.</summary>
internal sealed class PredictedRule(ReducerDefinition reducer, PeerId seat) : PredictedRun(reducer, seat)
{
    /// <summary>The rows that its first run has deleted.</summary>
    public List<RowChange> Deletions { get; set; } = [];

    /// <summary>
    /// Whether it is a touch that has deleted a row. The server may run it in another tick if the other row moves, so
    /// the fate of that row says whether it has run.
    /// </summary>
    public bool IsToldByDeletion => Arguments is TouchedRows && Deletions.Count > 0;

    public bool HasChangedOwnRow() =>
        Changes.Exists(change => change.Table.SeatOf((change.Before ?? change.After)!) == Sender);

    public bool HasDeleted(Table table, object row)
    {
        foreach (var deletion in Deletions)
        {
            if (deletion.Table == table && table.HaveSameKey(deletion.Before!, row))
                return true;
        }

        return false;
    }
}
