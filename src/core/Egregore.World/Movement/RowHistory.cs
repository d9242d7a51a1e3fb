using Egregore.Wire;

namespace Egregore;

/// <summary>
/// The rows that reducers have replaced in the last seconds. The server computes a step when its input arrives, which
/// can be a batch later, and the step must not see what has changed since its tick.
/// </summary>
internal sealed class RowHistory<TRow, TKey>
    where TRow : class
    where TKey : notnull
{
    private const int KeptMs = 4_000;
    private const int ChangesMax = 16_384;

    private readonly Dictionary<TKey, Change> _newest = [];
    private readonly Queue<(TKey Key, Change Change)> _byAge = [];

    public void Add(TKey key, TRow? before, long nowMs, PeerId sender)
    {
        while (_byAge.TryPeek(out var old) && (_byAge.Count >= ChangesMax || nowMs - old.Change.AtMs > KeptMs))
        {
            _byAge.Dequeue();
            old.Change.Earlier = null;
            if (_newest[old.Key] == old.Change)
                _newest.Remove(old.Key);
        }

        var change = new Change(before, nowMs, sender) { Earlier = _newest.GetValueOrDefault(key) };
        _newest[key] = change;
        _byAge.Enqueue((key, change));
    }

    /// <summary>
    /// Undoes the changes after a time, back to the player's own last one. Its client has predicted that one, and sent
    /// the call between the same two ticks at which the server ran it.
    /// </summary>
    public TRow? Find(TKey key, TRow? current, long asOfMs, PeerId player)
    {
        if (_newest.Count == 0 || !_newest.TryGetValue(key, out var change))
            return current;
        for (; change is not null && change.AtMs > asOfMs && change.Sender != player; change = change.Earlier)
            current = change.Before;
        return current;
    }

    private sealed class Change(TRow? before, long atMs, PeerId sender)
    {
        public TRow? Before => before;

        public long AtMs => atMs;

        public PeerId Sender => sender;

        public Change? Earlier { get; set; }
    }
}
