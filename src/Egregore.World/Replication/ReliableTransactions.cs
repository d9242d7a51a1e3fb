namespace Egregore.World.Replication;

/// <summary>Keeps the fast rows of a reliable transaction in one delta with its other rows.</summary>
/// <remarks>
/// A player's call is reliable. So is a hook or a scheduled call that does more than update fast rows. A tick or a
/// loop never is: something spawns or dies in most of them, and one lost packet would then stop every row. Changes of
/// secret rows do not count, since the lane would reveal them.
/// </remarks>
/// <param name="feeds">By ordinal; null for a table that nobody sees.</param>
internal sealed class ReliableTransactions(Feed?[] feeds)
{
    // They wait for the journal, whose backlog is bounded.
    private readonly List<(ulong Transaction, RowChange Change)> _waiting = [];

    /// <summary>Call it with each transaction that has run, except those of ticks and loops.</summary>
    public void Add(ulong number, List<RowChange> changes, bool isCall)
    {
        var hasFastRows = changes.Exists(static change => change.Table.Definition.IsFast);
        if (!hasFastRows || !(isCall || changes.Exists(NeedsSocket)))
            return;
        foreach (var change in changes)
        {
            if (change.After is not null && FeedOf(change)?.Conceals(change) == false)
                _waiting.Add((number, change));
        }
    }

    /// <summary>Forgets the transactions that were undone.</summary>
    public void RemoveAfter(ulong durable) => _waiting.RemoveAll(one => one.Transaction > durable);

    /// <summary>Makes the rows of the durable transactions urgent. Call it after the rows were distributed.</summary>
    public void Hurry(ulong durable)
    {
        var count = 0;
        for (; count < _waiting.Count && _waiting[count].Transaction <= durable; count++)
        {
            var change = _waiting[count].Change;
            foreach (var (view, member) in FeedOf(change)!.HoldersOf(change.After!))
                view.Hurry(member);
        }

        _waiting.RemoveRange(0, count);
    }

    private bool NeedsSocket(RowChange change)
    {
        var table = change.Table.Definition;
        var isFastUpdate = table.IsFast && change is { Before: not null, After: not null };
        return !isFastUpdate && !table.IsPrivate && !table.IsFogged && FeedOf(change)?.Conceals(change) == false;
    }

    private Feed? FeedOf(in RowChange change) => feeds[change.Table.Definition.Ordinal];
}
