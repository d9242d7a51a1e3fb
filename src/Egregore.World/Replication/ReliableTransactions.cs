namespace Egregore.World.Replication;

/// <summary>Keeps the fast rows of a reliable transaction in one delta with its other rows.</summary>
/// <remarks>
/// A player's call is reliable for everybody. Any other transaction is reliable for the viewers who see it insert,
/// delete, or change a row that is not fast. If it were so for all, the lane would reveal changes of hidden rows.
/// </remarks>
/// <param name="feeds">By ordinal; null for a table that nobody sees.</param>
internal sealed class ReliableTransactions(Feed?[] feeds)
{
    // They wait for the journal, whose backlog is bounded.
    private readonly List<Transaction> _waiting = [];
    private readonly HashSet<Viewer> _viewers = [];

    /// <summary>Call it with each transaction that has run.</summary>
    public void Add(ulong number, List<RowChange> changes, bool isCall)
    {
        var (hasFast, isReliable) = (false, isCall);
        foreach (var change in changes)
        {
            if (FeedOf(change) is null)
                continue;
            hasFast |= change.Table.Definition.IsFast;
            isReliable |= !IsFastUpdate(change);
        }

        if (hasFast && isReliable)
            _waiting.Add(new(number, changes.FindAll(change => FeedOf(change)?.Conceals(change) == false), isCall));
    }

    /// <summary>Forgets the transactions that were undone.</summary>
    public void RemoveAfter(ulong durable) => _waiting.RemoveAll(transaction => transaction.Number > durable);

    /// <summary>Notes who sees the reliable changes. Call it before a flush takes deleted rows from views.</summary>
    public void FindHolders(ulong durable)
    {
        for (var i = 0; i < _waiting.Count && _waiting[i].Number <= durable; i++)
        {
            foreach (var change in _waiting[i].Changes)
            {
                if (!_waiting[i].IsCall && !IsFastUpdate(change))
                    _waiting[i].Holders.AddRange(FeedOf(change)!.HoldersOf((change.After ?? change.Before)!));
            }
        }
    }

    /// <summary>Makes the rows of the durable transactions urgent. Call it after the rows were distributed.</summary>
    public void Hurry(ulong durable)
    {
        FindHolders(durable);
        var count = 0;
        for (; count < _waiting.Count && _waiting[count].Number <= durable; count++)
            Hurry(_waiting[count]);
        _waiting.RemoveRange(0, count);
    }

    private static bool IsFastUpdate(in RowChange change) =>
        change is { Table.Definition.IsFast: true, Before: not null, After: not null };

    private Feed? FeedOf(in RowChange change) => feeds[change.Table.Definition.Ordinal];

    private void Hurry(Transaction transaction)
    {
        foreach (var (view, member) in transaction.Holders)
        {
            if (view.Pending.ContainsKey(member.Handle) || !view.Covers(member))
                _viewers.Add(view.Viewer);
        }

        if (!transaction.IsCall && _viewers.Count == 0)
            return;
        foreach (var change in transaction.Changes)
        {
            foreach (var (view, member) in FeedOf(change)!.HoldersOf((change.After ?? change.Before)!))
            {
                if (transaction.IsCall || _viewers.Contains(view.Viewer))
                    view.Hurry(member);
            }
        }

        _viewers.Clear();
    }

    private sealed record Transaction(ulong Number, List<RowChange> Changes, bool IsCall)
    {
        public List<(View View, Member Member)> Holders { get; } = [];
    }
}
