using Egregore.Wire;

namespace Egregore.World.Feeds;

/// <summary>What one session is subscribed to, and what is queued to be sent to it in this flush.</summary>
internal sealed class SessionFeed(ulong session, PeerId viewer)
{
    public ulong Session { get; } = session;

    public PeerId Viewer { get; } = viewer;

    /// <summary>Nothing is sent while it is false.</summary>
    public bool Connected { get; set; } = true;

    /// <summary>
    /// Whether its client runs a rollback room's simulation, and so emits the simulated events itself.
    /// </summary>
    public bool Simulates { get; set; }

    /// <summary>For a delayed spectator, who gets no events: the tables that look empty. Otherwise null.</summary>
    public Predicate<TableDefinition>? IsWithheld { get; set; }

    /// <summary>
    /// Whether a call was answered since the last flush. The session then needs a delta with the transaction number.
    /// </summary>
    public bool Answered { get; set; }

    /// <summary>
    /// The transaction of its player's join. No rows are sent before that is durable, so the first rows include its
    /// changes.
    /// </summary>
    public ulong OpenedAt { get; set; }

    /// <summary>The last transaction sent.</summary>
    public ulong SentTransaction { get; set; }

    /// <summary>
    /// The transaction at which its subscriptions last changed. A resume from then or earlier needs all rows.
    /// </summary>
    public ulong SubscribedTransaction { get; set; }

    /// <summary>
    /// After a resume, the last transaction that the client has. The next flush sends the rest. Otherwise null.
    /// </summary>
    public ulong? ResumeFrom { get; set; }

    /// <summary>
    /// Whether a repeated subscription needs an answer, because the client may have missed the first.
    /// </summary>
    public bool AnswersAgain { get; set; }

    /// <summary>The cells whose rows it may receive. Empty until the server knows where its player is.</summary>
    public CellRange View { get; set; } = CellRange.None;

    /// <summary>Whether a subscription may not match <see cref="View"/> yet.</summary>
    public bool IsViewPending { get; set; }

    /// <summary>The session's subscriptions, one per id, in order of arrival.</summary>
    public List<Subscription> Subscriptions { get; } = [];

    /// <summary>Changes of subscriptions that wait for a flush or for the budget, at most one for each id.</summary>
    public List<PendingSubscribe> Pending { get; } = [];

    /// <summary>The session's subscription budget; null for no limit.</summary>
    public SubscriptionBudget? Budget { get; set; }

    public List<Block> Blocks { get; } = [];

    /// <summary>The tables whose patches it reads.</summary>
    public HashSet<TableFeed> Patched { get; } = [];

    /// <summary>Tables whose patches it could not read: all their rows are sent again with the next flush.</summary>
    public HashSet<TableFeed> Unread { get; } = [];

    public Subscription? Find(uint id)
    {
        foreach (var subscription in Subscriptions)
        {
            if (subscription.Id == id)
            {
                return subscription;
            }
        }
        return null;
    }
}

/// <summary>One subscription of one session.</summary>
/// <param name="Id">The session's own number, 1 to 65,535.</param>
/// <param name="Feed">The table's feed.</param>
/// <param name="Filter">Its RowFilter.</param>
/// <param name="Wanted">
/// The cells that the client has asked for. The filter has those in the session's view. Null if no view applies.
/// </param>
internal sealed record Subscription(uint Id, TableFeed Feed, object Filter, CellRange? Wanted);

/// <summary>A change of a subscription that has not been applied yet.</summary>
/// <param name="Id">The subscription's number.</param>
/// <param name="Feed">The table's feed.</param>
/// <param name="Filter">Its new RowFilter, or null to end the subscription.</param>
/// <param name="Supersedes">Whether it replaced a different change, so that the client awaits an answer.</param>
internal readonly record struct PendingSubscribe(uint Id, TableFeed Feed, object? Filter, bool Supersedes);

/// <summary>A row's patch, as slices of a feed's buffer.</summary>
/// <param name="Key">The row's key.</param>
/// <param name="Runs">A RowPatch; empty where there is none.</param>
/// <param name="Row">The row after the change.</param>
internal readonly record struct Patch(
    (int Offset, int Length) Key,
    (int Offset, int Length) Runs,
    (int Offset, int Length) Row
);

/// <summary>An encoded TableDelta in the flush's arena.</summary>
/// <param name="Offset">Its start offset; a multiple of 8.</param>
/// <param name="Length">Its length in bytes.</param>
/// <param name="Table">The table's offset within it.</param>
/// <param name="Rows">The number of row tables in it.</param>
internal readonly record struct Block(int Offset, int Length, int Table, int Rows);
