using Egregore.Wire;

namespace Egregore.World.Feeds;

/// <summary>
/// The context that a flush passes to the feeds: the arena for encoded blocks, and the changes that are executed but
/// not durable.
/// </summary>
internal sealed class FlushContext(BlockArena arena, IReadOnlyList<RowChange> inFlight)
{
    public BlockArena Arena { get; } = arena;

    /// <summary>
    /// The changes that are not durable yet, in execution order. The tables without these changes are the durable
    /// state.
    /// </summary>
    public IReadOnlyList<RowChange> InFlight { get; } = inFlight;

    /// <summary>The rows and cells that were read for single sessions, whether or not they were sent.</summary>
    public long Reads { get; set; }

    /// <summary>The work of this flush so far, in the unit of a <see cref="SubscriptionBudget"/>.</summary>
    public long CostBytes => Arena.Length + (Reads * SubscriptionBudget.BytesPerRead);

    /// <summary>Puts all tables back to their durable state, until <see cref="RedoInFlight"/>.</summary>
    public void UndoInFlight()
    {
        for (var i = InFlight.Count - 1; i >= 0; i--)
        {
            InFlight[i].Table.Undo(InFlight[i]);
        }
    }

    public void RedoInFlight()
    {
        for (var i = 0; i < InFlight.Count; i++)
        {
            var (table, before, after) = InFlight[i];
            table.Undo(new RowChange(table, after, before));
        }
    }
}

/// <summary>Publishes one table's durable changes to its subscribers.</summary>
internal abstract class TableFeed
{
    public abstract TableDefinition Definition { get; }

    /// <summary>Whether anybody is subscribed.</summary>
    public abstract bool HasSubscribers { get; }

    /// <summary>Whether this batch holds changes.</summary>
    public abstract bool HasChanges { get; }

    /// <summary>Adds a durable change to the batch.</summary>
    public abstract void Record(in RowChange change);

    /// <summary>The filter of a request; null, with a reason, if it is invalid.</summary>
    public abstract object? ParseFilter(in SubscribeView request, out string reason);

    /// <summary>The filter for the rows in some cells. The table must have cells.</summary>
    public abstract object FilterOf(CellRange cells);

    /// <summary>Adds a subscription. <see cref="Difference"/> sends its first rows.</summary>
    /// <param name="session">The subscriber.</param>
    /// <param name="filter">The filter that selects its rows.</param>
    /// <param name="other">The subscription's previous filter, or null.</param>
    public abstract void Listen(SessionFeed session, object filter, object? other);

    /// <summary>Removes a subscription.</summary>
    /// <param name="session">The subscriber.</param>
    /// <param name="filter">The filter that selects its rows.</param>
    /// <param name="other">The subscription's next filter, or null.</param>
    public abstract void Unlisten(SessionFeed session, object filter, object? other);

    /// <summary>Encodes the batch and adds its blocks to the sessions.</summary>
    public abstract void Publish(FlushContext context);

    /// <summary>
    /// Called when a table has changed. If the visibility rule has read it, all rows are re-evaluated.
    /// </summary>
    public abstract void OnTableChanged(TableDefinition table);

    public abstract void EndBatch();

    /// <summary>
    /// Adds blocks for what a session gains and loses when a subscription goes from <paramref name="before"/> to
    /// <paramref name="after"/> (null: none).
    /// </summary>
    public abstract void Difference(FlushContext context, SessionFeed session, object? before, object? after);

    /// <summary>
    /// Adds blocks with all rows of a session's subscriptions to this table, to replace what its cache has.
    /// </summary>
    public abstract void Resync(FlushContext context, SessionFeed session);

    /// <summary>
    /// Adds blocks with the missed changes. For private tables, and for sessions that are too far behind, all rows are
    /// resent.
    /// </summary>
    public abstract void Resume(FlushContext context, SessionFeed session, IEnumerable<RowChange> missed);

    /// <summary>The rows that a session may see and has subscribed to, in ascending key order.</summary>
    public abstract IEnumerable<object> RowsSeenBy(SessionFeed session);

    /// <summary>Releases the state of a session that has ended.</summary>
    public abstract void Forget(SessionFeed session);
}
