using Egregore.World.Journal;

namespace Egregore.Server.Core.Shared;

/// <summary>The shared tables in memory, for a virtual server and for a player's device.</summary>
/// <param name="isFull">Whether writes fail now.</param>
/// <param name="perform">Receives each write, and performs it unless the test injects a fault.</param>
internal sealed class MemorySharedStore(Func<bool> isFull, Action<Action> perform) : ISharedStore
{
    private readonly SortedSet<SharedEntry> _entries = new(
        Comparer<SharedEntry>.Create((x, y) => EntryKeys.Comparer.Compare(x.Key, y.Key))
    );

    public bool IsCluster => false;

    /// <summary>The end of the log, of which it keeps nothing else.</summary>
    public long Position { get; private set; }

    /// <summary>Whether reads fail, as while a database is down.</summary>
    public bool IsDown { get; set; }

    /// <summary>Receives each entry that is written or deleted.</summary>
    public Action<SharedEntry>? Changed { get; set; }

    public SharedReply Exchange(SharedRequest request)
    {
        if (IsDown)
            throw new JournalStoreException("the virtual database is down");
        if (request.Write is { } write && write.Record.Position == Position)
            Rewrite(write.Record, [], write.Entries);
        // If a test has dropped the write, the server is about to be killed, and must not notice.
        return new SharedReply(request.Write?.Record.End ?? Position, [], [.. request.Ranges.Select(Read)])
        {
            IsStored = request.Write is not null,
        };
    }

    public void Rewrite(LogRecord record, IEnumerable<KeyRange> deleted, IEnumerable<SharedEntry> added)
    {
        if (isFull())
            throw new JournalStoreException("the virtual disk is full", damaged: false, full: true, new IOException());
        try
        {
            perform(Write);
        }
        catch (JournalStoreException exception) when (!exception.Full)
        {
            throw new JournalStoreException(exception.Message, exception) { MayBeStored = true };
        }

        void Write()
        {
            SharedEntry[] deletions = [.. deleted.SelectMany(Read).Select(entry => entry with { Value = null })];
            foreach (var entry in deletions.Concat(added))
            {
                _entries.Remove(entry);
                if (entry.Value is not null)
                    _entries.Add(entry);
                Changed?.Invoke(entry);
            }

            Position = record.End;
        }
    }

    public void Dispose() { }

    private List<SharedEntry> Read(KeyRange range)
    {
        var view = _entries.GetViewBetween(new(range.From, null), new(range.To, null));
        return
        [
            .. (range.IsReversed ? view.Reverse() : view)
                .Where(entry => !EntryKeys.Comparer.Equals(entry.Key, range.To))
                .Take(range.CountMax),
        ];
    }
}
