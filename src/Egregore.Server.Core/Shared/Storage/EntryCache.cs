namespace Egregore.Server.Core.Shared;

/// <summary>
/// The entries of the store that are in memory, with this node's changes that are not durable yet. Not thread-safe.
/// </summary>
/// <remarks>
/// Entries form a sorted list. Each one knows whether the store has other keys between it and the next, so the cache
/// can answer range queries and lookups of absent keys. This is the continuity flag of ScyllaDB's row cache. A read
/// that it cannot answer returns too little, sets <see cref="HasMissed"/>, and asks for the range to be loaded.
/// </remarks>
internal sealed class EntryCache
{
    /// <summary>An entry that is not used for this long leaves memory.</summary>
    public const int IdleMsMax = 60_000;

    // Above this size, entries leave much sooner. A waiting transaction still has time to use them.
    private const long BytesMax = 64 << 20;
    private const int IdleMsMin = 2_000;
    private const int EntryBytesEstimate = 200;

    private const int ScanCountMin = 32;
    private const int MissesMax = 8_192;

    private static readonly EntryKeys s_keys = EntryKeys.Comparer;

    private readonly SortedSet<Entry> _entries = new(Comparer<Entry>.Create((x, y) => s_keys.Compare(x.Key, y.Key)));
    private readonly Entry _first = new([]);
    private readonly Dictionary<byte[], KeyRange> _misses = new(s_keys);
    private readonly List<(Entry Entry, bool WasKnown, EntryChange Change)> _writes = [];

    public EntryCache() => _entries.Add(_first);

    /// <summary>The time with which entries are marked as used, in milliseconds.</summary>
    public long NowMs { get; set; }

    public int Count => _entries.Count - 1;

    /// <summary>Whether a read since <see cref="Begin"/> was incomplete.</summary>
    public bool HasMissed { get; private set; }

    public bool NeedsLoad => _misses.Count > 0;

    /// <summary>The writes since <see cref="Begin"/>.</summary>
    public IEnumerable<EntryChange> Writes => _writes.Select(write => write.Change);

    /// <summary>Starts a transaction. The writes of the previous one stay, unless they were rolled back.</summary>
    public void Begin()
    {
        HasMissed = false;
        _writes.Clear();
    }

    public void Abort()
    {
        for (var i = _writes.Count - 1; i >= 0; i--)
            _writes[i].Entry.Set(_writes[i].Change.Before, _writes[i].WasKnown);
        _writes.Clear();
    }

    /// <summary>Null if the key has no entry, or that is unknown.</summary>
    public Entry? Find(byte[] key)
    {
        var entry = Floor(key);
        var isExact = s_keys.Equals(entry.Key, key);
        entry.UsedMs = NowMs;
        // Loading the next key too makes a whole gap known, such as all keys above the newest automatic one.
        if (!(isExact ? entry.IsKnown : entry.IsGapEmpty))
            Miss(EntryKeys.AtOrAfter(key));
        else if (!isExact)
            entry.Next!.UsedMs = NowMs;
        return isExact && entry.Value is not null ? entry : null;
    }

    /// <summary>The entries of a range, in its direction.</summary>
    public List<Entry> Scan(KeyRange range)
    {
        List<Entry> found = [];
        var rest = range.IsReversed ? ScanDown(range, found) : ScanUp(range, found);
        if (rest is { } missing)
            Miss(missing with { CountMax = Math.Max(ScanCountMin, range.CountMax - found.Count) });
        return found;
    }

    public void Write(EntryChange change)
    {
        var entry = Place(change.Key);
        _writes.Add((entry, entry.IsKnown, change));
        entry.Set(change.After, isKnown: true);
    }

    /// <summary>Takes over a value of the store, if the key is in memory.</summary>
    public void Update(byte[] key, byte[]? value)
    {
        var floor = Floor(key);
        if (s_keys.Equals(floor.Key, key) || floor.IsGapEmpty)
            Place(key).Set(value, isKnown: true);
    }

    /// <summary>The ranges to load.</summary>
    public KeyRange[] TakeMisses()
    {
        KeyRange[] misses = [.. _misses.Values];
        _misses.Clear();
        return misses;
    }

    /// <summary>
    /// Adds what the store has answered. Entries in memory are at least as new, and stay as they are.
    /// </summary>
    public void Fill(KeyRange range, List<SharedEntry> stored)
    {
        foreach (var (key, value) in stored)
        {
            if (Place(key) is { IsKnown: false } entry)
                entry.Set(value, isKnown: true);
        }

        if (stored.Count == range.CountMax)
            range = range.IsReversed ? range with { From = stored[^1].Key } : range with { To = stored[^1].Key };
        var end = Place(range.To);
        for (var entry = Place(range.From); entry != end; entry = entry.Next!)
            (entry.IsKnown, entry.IsGapEmpty, entry.UsedMs) = (true, true, NowMs);
    }

    /// <summary>Drops the entries that have not been used for a while. It takes time linear in their number.</summary>
    /// <param name="isUndurable">Whether a key has a change that the store does not have yet.</param>
    public void Evict(Predicate<byte[]> isUndurable)
    {
        var bytes = 0L;
        for (var entry = _first.Next; entry is not null; entry = entry.Next)
            bytes += EntryBytesEstimate + (2L * entry.Value?.Length ?? 0);
        var oldestMs = NowMs - (bytes > BytesMax ? IdleMsMin : IdleMsMax);
        for (var entry = _first.Next; entry is not null; entry = entry.Next)
        {
            if (entry.UsedMs >= oldestMs || isUndurable(entry.Key))
                continue;
            (entry.Previous!.Next, entry.Previous.IsGapEmpty) = (entry.Next, false);
            entry.Next?.Previous = entry.Previous;
            _entries.Remove(entry);
        }
    }

    public void Clear()
    {
        _entries.Clear();
        _entries.Add(_first);
        _first.Next = null;
    }

    /// <summary>Returns the part of the range that is unknown, or null.</summary>
    private KeyRange? ScanUp(KeyRange range, List<Entry> found)
    {
        for (var entry = Place(range.From); found.Count < range.CountMax; entry = entry.Next!)
        {
            entry.UsedMs = NowMs;
            if (s_keys.Compare(entry.Key, range.To) >= 0)
                break;
            if (entry.Value is not null)
                found.Add(entry);
            if (!entry.IsKnown || (!entry.IsGapEmpty && found.Count < range.CountMax))
                return range with { From = entry.Key };
        }

        return null;
    }

    private KeyRange? ScanDown(KeyRange range, List<Entry> found)
    {
        var start = Place(range.From);
        for (var above = Place(range.To); above != start && found.Count < range.CountMax; above = above.Previous)
        {
            if (above.Previous is not { IsKnown: true, IsGapEmpty: true } entry)
                return range with { To = above.Key };
            entry.UsedMs = NowMs;
            if (entry.Value is not null)
                found.Add(entry);
        }

        return null;
    }

    // A miss that does not fit is repeated by the next attempt.
    private void Miss(KeyRange range)
    {
        HasMissed = true;
        if (_misses.Count < MissesMax)
            _misses.TryAdd([.. range.From, .. range.To, range.IsReversed ? (byte)1 : (byte)0], range);
    }

    private Entry Floor(byte[] key)
    {
        var probe = new Entry(key);
        return _entries.TryGetValue(probe, out var exact) ? exact : _entries.GetViewBetween(_first, probe).Max!;
    }

    /// <summary>A key's entry, which is added if necessary.</summary>
    private Entry Place(byte[] key)
    {
        var entry = Floor(key);
        if (!s_keys.Equals(entry.Key, key))
        {
            var below = entry;
            entry = new Entry(key) { IsKnown = below.IsGapEmpty, IsGapEmpty = below.IsGapEmpty };
            (entry.Previous, entry.Next) = (below, below.Next);
            below.Next?.Previous = entry;
            below.Next = entry;
            _entries.Add(entry);
        }

        entry.UsedMs = NowMs;
        return entry;
    }

    internal sealed class Entry(byte[] key)
    {
        public byte[] Key => key;

        /// <summary>Null if the key has no value, or that is unknown.</summary>
        public byte[]? Value { get; private set; }

        /// <summary>The decoded value, once it has been used.</summary>
        public object? Row { get; set; }

        /// <summary>False if the entry only marks the end of a known range.</summary>
        public bool IsKnown { get; set; }

        /// <summary>Whether the store has no key between this entry and <see cref="Next"/>.</summary>
        public bool IsGapEmpty { get; set; }

        public long UsedMs { get; set; }

        public Entry? Previous { get; set; }

        public Entry? Next { get; set; }

        public void Set(byte[]? value, bool isKnown) => (Value, Row, IsKnown) = (value, null, isKnown);
    }
}
