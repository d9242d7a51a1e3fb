using System.Text;
using Egregore.Wire;

namespace Egregore.Mesh;

/// <summary>A map from text to text that all members share. Any member may write any key.</summary>
/// <remarks>
/// <para>
/// It is a state-based CRDT in which the last writer wins (Johnson and Thomas: RFC 677). Of two entries for a key, the
/// later one wins, or at equal times the one with the higher hash. A write is dated after the entry that it replaces. A
/// removal leaves a tombstone for ever, since an older write may still arrive. If a merge exceeds
/// <see cref="KeysMax"/>, every replica drops the same keys: the last in the map's order.
/// </para>
/// <para>
/// A write spreads by gossip. Anti-entropy repairs what gossip has missed (Demers et al.: Epidemic Algorithms for
/// Replicated Database Maintenance, 1987). Keys fall into buckets, each with a digest of its entries. Once a second, a
/// node sends its digests over one link, and the two nodes exchange the buckets that differ, a page at a time.
/// </para>
/// </remarks>
public sealed class SharedMap
{
    /// <summary>The most keys, including removed ones.</summary>
    public const int KeysMax = 4_096;

    /// <summary>The longest key, in bytes of UTF-8.</summary>
    public const int KeyBytesMax = 256;

    /// <summary>The longest value, in bytes of UTF-8.</summary>
    public const int ValueBytesMax = 4_096;

    private const int Buckets = 32;
    private const int PageBytesMax = 24 * 1024;
    private const int IntervalMs = 1_000;

    // After a repair, quick rounds over several links fetch the next pages and pass the news on.
    private const int QuickRounds = 3;
    private const int QuickLinks = 3;
    private const int QuickIntervalMs = 100;

    private readonly IMeshHost _host;
    private readonly LinkTable _links;
    private readonly GossipFlood _gossip;
    private readonly DeterministicRandom _random;

    // Sorted by bucket, and then by key.
    private readonly List<Slot> _slots = [];
    private readonly ulong[] _digests = new ulong[Buckets];
    private long _dueMs;
    private int _quickRounds;

    internal SharedMap(IMeshHost host, LinkTable links, GossipFlood gossip, DeterministicRandom random) =>
        (_host, _links, _gossip, _random) = (host, links, gossip, random);

    /// <summary>A hash of all entries, which is equal for replicas that have converged.</summary>
    public ulong Digest
    {
        get
        {
            var digest = 0UL;
            foreach (var bucket in _digests)
                digest += bucket;
            return digest;
        }
    }

    /// <summary>The value of a key, or null.</summary>
    public string? Get(string key) =>
        IndexOf(key) is >= 0 and var index && _slots[index].Entry is { IsRemoved: false } entry ? entry.Value : null;

    /// <summary>Sets a key, or removes it with null.</summary>
    /// <returns>
    /// False if the key is empty, a text is too long or not valid Unicode, the map is full, or there is nothing to
    /// remove.
    /// </returns>
    public bool Set(string key, string? value)
    {
        var index = IndexOf(key);
        var entry = new SharedEntry
        {
            Key = key,
            Value = value ?? "",
            IsRemoved = value is null,
            Time = Math.Max(_host.ServerTimeMs, index < 0 ? 0 : _slots[index].Entry.Time + 1),
        };
        if (!IsValid(entry) || (index < 0 && _slots.Count == KeysMax) || (value is null && Get(key) is null))
            return false;
        Store(entry);
        // If this fails, anti-entropy delivers the write.
        _gossip.Publish(GossipTopic.SharedWrite, entry.ToArray());
        return true;
    }

    internal void Tick()
    {
        if (_host.NowMs < _dueMs)
            return;
        var count = _quickRounds > 0 ? QuickLinks : 1;
        _quickRounds = Math.Max(0, _quickRounds - 1);
        _dueMs = _host.NowMs + (_quickRounds > 0 ? QuickIntervalMs : IntervalMs);
        var first = _random.Next(Math.Max(1, _links.Count));
        for (var i = 0; i < Math.Min(count, _links.Count); i++)
            Compare(_links.All[(first + i) % _links.Count]);
    }

    /// <summary>Starts an exchange. An empty map waits for its peers, so an unused one causes no traffic.</summary>
    internal void Compare(PeerLink link)
    {
        if (_slots.Count > 0)
            Send(link, new StateSync { Digests = [.. _digests], Reply = true });
    }

    /// <summary>Merges a write that came by gossip. Returns false if it is invalid.</summary>
    internal bool ReceiveWrite(ReadOnlySpan<byte> body)
    {
        if (SharedEntry.TryRead(body, out var entry) != VerifyError.None || !IsValid(entry!))
            return false;
        Merge(entry!);
        return true;
    }

    internal ReceiveResult Receive(PeerLink link, ReadOnlySpan<byte> payload)
    {
        if (!link.Syncs.TryTake(1, _host.NowMs))
            return ReceiveResult.RateLimited;
        if (StateSync.TryRead(payload, out var sync) != VerifyError.None || sync!.Digests.Length is not (0 or Buckets))
            return ReceiveResult.Malformed;
        foreach (var entry in sync.Entries)
        {
            if (!IsValid(entry))
                return ReceiveResult.Malformed;
            if (Merge(entry))
                (_quickRounds, _dueMs) = (QuickRounds, Math.Min(_dueMs, _host.NowMs + QuickIntervalMs));
        }

        var theirs = sync.Digests.AsSpan();
        if (theirs.IsEmpty || theirs.SequenceEqual(_digests) || !link.SyncBytes.TryTake(1, _host.NowMs))
            return ReceiveResult.Accepted;
        var page = NextPage(link, theirs);
        if (sync.Reply || page.Count > 0)
            Send(link, new StateSync { Entries = [.. page], Digests = sync.Reply ? [.. _digests] : [] });
        return ReceiveResult.Accepted;
    }

    /// <summary>Entries of the buckets that differ. Pages go round the map, so every entry gets its turn.</summary>
    private List<SharedEntry> NextPage(PeerLink link, ReadOnlySpan<ulong> theirs)
    {
        var (page, bytes) = (new List<SharedEntry>(), 0);
        for (var i = 0; i < _slots.Count; i++, link.SyncCursor++)
        {
            var slot = _slots[link.SyncCursor %= _slots.Count];
            if (theirs[slot.Bucket] == _digests[slot.Bucket])
                continue;
            if (bytes + slot.SizeBytes > PageBytesMax)
                break;
            page.Add(slot.Entry);
            bytes += slot.SizeBytes;
        }

        link.SyncBytes.Charge(bytes);
        return page;
    }

    private void Send(PeerLink link, StateSync sync) =>
        _links.Send(link, Kind.StateSync, sync.ToArray(), Reliability.Reliable);

    /// <summary>An entry from the far future would win against all honest writes, so it waits for its time.</summary>
    private bool Merge(SharedEntry entry) =>
        entry.Time <= _host.ServerTimeMs + GossipFlood.ClockSkewMsMax && Store(entry);

    /// <summary>Returns whether the entry has won.</summary>
    private bool Store(SharedEntry entry)
    {
        var index = IndexOf(entry.Key);
        var old = index < 0 ? null : _slots[index];
        if (old is null ? ~index == KeysMax : entry.Time < old.Entry.Time || entry == old.Entry)
            return false;
        var slot = new Slot(entry);
        if (old is not null && entry.Time == old.Entry.Time && slot.Hash <= old.Hash)
            return false;
        var dropped = old ?? (_slots.Count == KeysMax ? _slots[^1] : null);
        if (dropped is not null)
        {
            _slots.RemoveAt(old is null ? KeysMax - 1 : index);
            _digests[dropped.Bucket] -= dropped.Hash;
        }

        _slots.Insert(old is null ? ~index : index, slot);
        _digests[slot.Bucket] += slot.Hash;
        if (old is null && dropped is { Entry.IsRemoved: false })
            _host.OnSharedChanged(dropped.Entry.Key);
        if (!entry.IsRemoved || old is { Entry.IsRemoved: false })
            _host.OnSharedChanged(entry.Key);
        return true;
    }

    /// <summary>A binary search. Returns the complement of the insertion point if the key is missing.</summary>
    private int IndexOf(string key)
    {
        var (bucket, low, high) = (BucketOf(key), 0, _slots.Count - 1);
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var slot = _slots[middle];
            var order = slot.Bucket != bucket ? slot.Bucket - bucket : string.CompareOrdinal(slot.Entry.Key, key);
            if (order == 0)
                return middle;
            (low, high) = order < 0 ? (middle + 1, high) : (low, middle - 1);
        }

        return ~low;
    }

    private static int BucketOf(string key)
    {
        var hash = 0u;
        foreach (var unit in key)
            hash = (hash * 33) + unit;
        return (int)(hash % Buckets);
    }

    private static bool IsValid(SharedEntry entry) =>
        entry.Key.Length > 0 && Fits(entry.Key, KeyBytesMax) && Fits(entry.Value, ValueBytesMax);

    // An unpaired surrogate would arrive as another character.
    private static bool Fits(string text, int bytesMax) =>
        Encoding.UTF8.GetBytes(text) is var bytes && bytes.Length <= bytesMax && Encoding.UTF8.GetString(bytes) == text;

    private sealed class Slot
    {
        public Slot(SharedEntry entry)
        {
            var bytes = entry.ToArray();
            // In a page, an entry also has an offset and padding.
            (Entry, Bucket, Hash, SizeBytes) = (entry, BucketOf(entry.Key), GossipFlood.IdOf(bytes), bytes.Length + 16);
        }

        public SharedEntry Entry { get; }

        public int Bucket { get; }

        public ulong Hash { get; }

        public int SizeBytes { get; }
    }
}
