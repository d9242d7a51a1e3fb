using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Egregore.Protocol;
using static Egregore.SharedState.SharedStateClient;

namespace Egregore.SharedState;

/// <summary>One replica of a map from text to text. Its keys fall into buckets, each with a digest.</summary>
/// <remarks>
/// It is a state-based CRDT in which the last writer wins (Johnson and Thomas: RFC 677). Of two entries for a key, the
/// later one wins, or at equal times the one with the higher hash. A write is dated after the entry that it replaces. A
/// removal leaves a permanent tombstone, since an older write may still arrive. If a merge exceeds
/// <see cref="KeysMax"/>, every replica drops the same keys: the last in the map's order.
/// </remarks>
/// <param name="onChanged">Gets each key whose value has changed.</param>
internal sealed class SharedMap(Action<string> onChanged)
{
    public const int Buckets = 32;

    private const int PageBytesMax = 24 * 1024;

    // Sorted by bucket, and then by key.
    private readonly List<Slot> _slots = [];
    private readonly ulong[] _digests = new ulong[Buckets];

    public bool IsEmpty => _slots.Count == 0;

    public ReadOnlySpan<ulong> Digests => _digests;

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

    /// <summary>The entry or tombstone of a key, or null.</summary>
    public SharedEntry? Find(string key) => IndexOf(key) is >= 0 and var index ? _slots[index].Entry : null;

    /// <summary>The entry that would set or remove a key; null if that is invalid or impossible.</summary>
    public SharedEntry? NextWrite(string key, string? value, long timeMs)
    {
        var old = Find(key);
        var entry = new SharedEntry
        {
            Key = key,
            Value = value ?? "",
            IsRemoved = value is null,
            Time = Math.Max(timeMs, old is null ? 0 : old.Time + 1),
        };
        var isPossible = value is null ? old is { IsRemoved: false } : old is not null || _slots.Count < KeysMax;
        return isPossible && IsValid(entry) ? entry : null;
    }

    /// <summary>Entries of the buckets that differ. The cursor wraps around, so every entry is sent in time.</summary>
    public List<SharedEntry> NextPage(ReadOnlySpan<ulong> peerDigests, ref int cursor, out int bytes)
    {
        (var page, bytes) = (new List<SharedEntry>(), 0);
        for (var i = 0; i < _slots.Count; i++, cursor++)
        {
            var slot = _slots[cursor %= _slots.Count];
            if (peerDigests[slot.Bucket] == _digests[slot.Bucket])
                continue;
            if (bytes + slot.SizeBytes > PageBytesMax)
                break;
            page.Add(slot.Entry);
            bytes += slot.SizeBytes;
        }

        return page;
    }

    /// <summary>Returns whether the entry has won.</summary>
    public bool Store(SharedEntry entry)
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
            onChanged(dropped.Entry.Key);
        if (!entry.IsRemoved || old is { Entry.IsRemoved: false })
            onChanged(entry.Key);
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

    public static bool IsValid(SharedEntry entry) =>
        entry.Key.Length > 0 && Fits(entry.Key, KeyBytesMax) && Fits(entry.Value, ValueBytesMax);

    /// <summary>Also refuses an unpaired surrogate, which would arrive as another character.</summary>
    public static bool Fits(string text, int bytesMax) =>
        Encoding.UTF8.GetBytes(text) is var bytes && bytes.Length <= bytesMax && Encoding.UTF8.GetString(bytes) == text;

    private sealed class Slot
    {
        public Slot(SharedEntry entry)
        {
            var bytes = entry.ToArray();
            Hash = BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(bytes));
            // In a page, an entry also has an offset and padding.
            (Entry, Bucket, SizeBytes) = (entry, BucketOf(entry.Key), bytes.Length + 16);
        }

        public SharedEntry Entry { get; }

        public int Bucket { get; }

        public ulong Hash { get; }

        public int SizeBytes { get; }
    }
}
