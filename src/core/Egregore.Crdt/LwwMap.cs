using System.Text;

namespace Egregore.Crdt;

/// <summary>What became of a local write.</summary>
public enum WriteResult : byte
{
    /// <summary>Written.</summary>
    Written,

    /// <summary>There was nothing to remove.</summary>
    NothingThere,

    /// <summary>The key (or element) is empty, too long or not encodable as UTF-8.</summary>
    KeyInvalid,

    /// <summary>The value is larger than <see cref="CrdtLimits.ValueBytesMax"/>.</summary>
    ValueTooLarge,

    /// <summary>The store holds <see cref="CrdtLimits.EntriesMax"/> entries.</summary>
    Full,
}

/// <summary>
/// A replicated map from text to bytes: of two writes to a key the later wins, and the higher replica where times are
/// equal. Replicas that have merged the same deltas, in whatever order and however often, hold the same.
/// </summary>
/// <remarks>
/// Deltas are bytes, described in docs/internals/crdt.md; what comes from a peer is verified whole before anything
/// changes. A removed key stays as a tombstone, which counts as an entry. Values are handed out as spans over the map's
/// own buffers, valid until the next change. Merging allocates only for new keys, new replicas and values that outgrow
/// their buffer. Not for concurrent use. Sources: Shapiro, Preguiça, Baquero, Zawirski: Conflict-free Replicated Data
/// Types (SSS 2011); Almeida, Shoker, Baquero: Delta State Replicated Data Types (JPDC 2018).
/// </remarks>
public sealed partial class LwwMap : IDeltaItems
{
    private const byte KindMap = (byte)'M';

    private struct Entry
    {
        public string Key;
        public ulong Time;
        public ulong Counter;
        public int Replica;
        public int Length; // of the value; -1: removed
        public byte[] Buffer;
    }

    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private readonly HybridLogicalClock _clock;
    private readonly CrdtLimits _limits;
    private readonly ReplicaTable _table;
    private readonly DeltaHeader _header = new();
    private readonly DeltaBuilder _builder;
    private readonly Dictionary<string, int> _slots = new(StringComparer.Ordinal);
#if NET9_0_OR_GREATER
    private readonly Dictionary<string, int>.AlternateLookup<ReadOnlySpan<char>> _slotsByText;
#else
    private readonly TextLookup<int> _slotsByText;
#endif
    private Entry[] _entries = [];
    private int _entryCount;

    /// <summary>Makes an empty replica.</summary>
    /// <param name="clock">Stamps this replica's writes and names it; may be shared among stores of one node.</param>
    /// <param name="limits">The bounds; all replicas use the same.</param>
    public LwwMap(HybridLogicalClock clock, CrdtLimits? limits = null)
    {
        ArgumentOutOfRangeException.ThrowIfEqual(clock.Replica, default);
        _clock = clock;
        _limits = limits ?? CrdtLimits.Default;
        _table = new ReplicaTable(clock.Replica, _limits.ReplicasMax);
        _builder = new DeltaBuilder(_table);
#if NET9_0_OR_GREATER
        _slotsByText = _slots.GetAlternateLookup<ReadOnlySpan<char>>();
#else
        _slotsByText = new(_slots);
#endif
    }

    /// <summary>This replica.</summary>
    public ReplicaId Replica => _clock.Replica;

    /// <summary>Keys with a value.</summary>
    public int Count { get; private set; }

    /// <summary>Rises whenever a value appears, changes or goes.</summary>
    public ulong Revision { get; private set; }

    /// <summary>What is covered; a copy. Sent to a peer, it asks for the rest.</summary>
    public VersionVector Version => _table.Version();

    /// <summary>
    /// Called with each key whose value appeared, changed or went by a merge, while the merge runs; must not change the
    /// map.
    /// </summary>
    public Action<string>? Changed { get; set; }

    /// <summary>The value of a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">Valid until the map changes.</param>
    public bool TryGet(string key, out ReadOnlySpan<byte> value)
    {
        if (_slots.TryGetValue(key, out var slot) && _entries[slot].Length >= 0)
        {
            value = _entries[slot].Buffer.AsSpan(0, _entries[slot].Length);
            return true;
        }
        value = default;
        return false;
    }

    /// <summary>Who wrote the value of a key (or removed it) and when; null: nothing is known of it.</summary>
    public (HlcTimestamp Time, ReplicaId Writer)? WriteOf(string key) =>
        _slots.TryGetValue(key, out var slot) ? (new(_entries[slot].Time), _table.Ids[_entries[slot].Replica]) : null;

    /// <summary>The keys that have a value, in ordinal order. Sorts: O(n log n).</summary>
    public string[] Keys()
    {
        var keys = new List<string>(Count);
        for (var i = 0; i < _entryCount; i++)
        {
            if (_entries[i].Length >= 0)
                keys.Add(_entries[i].Key);
        }
        keys.Sort(StringComparer.Ordinal);
        return [.. keys];
    }

    /// <summary>Writes a value.</summary>
    /// <param name="key">1 to <see cref="CrdtLimits.KeyBytesMax"/> bytes in UTF-8.</param>
    /// <param name="value">Copied.</param>
    /// <param name="nowMs">The host's time in milliseconds since the Unix epoch.</param>
    public WriteResult Set(string key, ReadOnlySpan<byte> value, long nowMs)
    {
        if (value.Length > _limits.ValueBytesMax)
            return WriteResult.ValueTooLarge;
        if (!_slots.TryGetValue(key, out var slot))
        {
            if (!IsKey(key))
                return WriteResult.KeyInvalid;
            if (_entryCount >= _limits.EntriesMax)
                return WriteResult.Full;
            slot = -1;
        }
        var time = _clock.Now(nowMs);
        if (slot < 0)
            slot = AddSlot(key);
        ref var entry = ref _entries[slot];
        Stamp(ref entry, slot, time);
        PutValue(ref entry, value);
        return WriteResult.Written;
    }

    /// <summary>Removes a key's value, and leaves a tombstone.</summary>
    public WriteResult Remove(string key, long nowMs)
    {
        if (!_slots.TryGetValue(key, out var slot) || _entries[slot].Length < 0)
            return WriteResult.NothingThere;
        ref var entry = ref _entries[slot];
        Stamp(ref entry, slot, _clock.Now(nowMs));
        PutRemoved(ref entry);
        return WriteResult.Written;
    }

    private bool IsKey(string key)
    {
        if (key.Length == 0 || key.Length > _limits.KeyBytesMax)
            return false;
        Span<byte> bytes = stackalloc byte[Math.Min(_limits.KeyBytesMax, 1024)];
        var large = bytes.Length < _limits.KeyBytesMax ? new byte[_limits.KeyBytesMax] : null;
        return System.Text.Unicode.Utf8.FromUtf16(
                key,
                large ?? bytes,
                out var read,
                out _,
                replaceInvalidSequences: false
            ) == System.Buffers.OperationStatus.Done
            && read == key.Length;
    }

    private void Stamp(ref Entry entry, int slot, HlcTimestamp time)
    {
        // The clock follows every time that was merged, so the new time is above the entry's.
        if (time.Value <= entry.Time)
            throw new InvalidOperationException("The clock is behind an entry of its own map.");
        entry.Time = time.Value;
        entry.Replica = 0;
        entry.Counter = ++_table.Seen[0];
        NoteLocal(slot, entry.Counter);
    }

    private void PutValue(ref Entry entry, ReadOnlySpan<byte> value)
    {
        if (entry.Length < 0)
            Count++;
        if (entry.Buffer.Length < value.Length || entry.Buffer.Length > 2 * value.Length + 64)
            entry.Buffer = new byte[value.Length];
        value.CopyTo(entry.Buffer);
        entry.Length = value.Length;
        Revision++;
    }

    private void PutRemoved(ref Entry entry)
    {
        if (entry.Length >= 0)
        {
            Count--;
            Revision++;
        }
        entry.Length = -1;
        entry.Buffer = [];
    }

    private int AddSlot(string key)
    {
        if (_entryCount == _entries.Length)
            Array.Resize(ref _entries, Math.Max(8, _entryCount * 2));
        _slots.Add(key, _entryCount);
        _entries[_entryCount] = new Entry
        {
            Key = key,
            Length = -1,
            Buffer = [],
        };
        return _entryCount++;
    }
}
