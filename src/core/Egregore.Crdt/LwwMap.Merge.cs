using System.Buffers;
using System.Text.Unicode;

namespace Egregore.Crdt;

/// <remarks>
/// What a map receives. A delta is its head (see <see cref="DeltaHeader"/>), then:
/// <code>
/// entries   v   count
/// time      8   little-endian; the latest time among the entries; only when there are any
/// each entry, by rising dot (replica, counter):
///   replica   v
///   counter   v   1 to CounterMax
///   age       v   the delta's time less the entry's
///   key       v   length, then UTF-8
///   value     v   length + 1, then the bytes; 0: removed
/// </code>
/// </remarks>
public sealed partial class LwwMap
{
    private const int EntrySizeMin = 6;

    private struct Incoming
    {
        public ulong Counter;
        public ulong Time;
        public int Replica;
        public int KeyStart;
        public int KeyLength;
        public int ValueStart;
        public int ValueLength;
    }

    private Incoming[] _incoming = new Incoming[4];
    private char[] _keyChars = [];
    private long _mergedCount;
    private long _gapCount;
    private long _refusedCount;
    private long _appliedCount;
    private long _knownCount;

    /// <summary>What was received so far.</summary>
    public MergeCounters Counters => new(_mergedCount, _gapCount, _refusedCount, _appliedCount, _knownCount);

    /// <summary>
    /// Takes a delta from anyone: verified whole, then applied; or refused with a reason and nothing changed.
    /// </summary>
    /// <param name="delta">The bytes; not kept.</param>
    /// <param name="nowMs">The host's time in milliseconds since the Unix epoch, for the bound on skew.</param>
    public MergeResult Merge(ReadOnlySpan<byte> delta, long nowMs)
    {
        var result = Check(delta, nowMs, out var count, out var latest);
        if (result != MergeResult.Merged)
        {
            _refusedCount++;
            return result;
        }
        _mergedCount++;
        _header.AddReplicas(_table);
        for (var i = 0; i < count; i++)
            Apply(delta, in _incoming[i]);
        if (latest != 0)
            _clock.TryReceive(new(latest), nowMs);
        if (_header.ApplyRanges(_table))
            return MergeResult.Merged;
        _gapCount++;
        return MergeResult.MergedWithGap;
    }

    private MergeResult Check(ReadOnlySpan<byte> delta, long nowMs, out int count, out ulong latest)
    {
        count = 0;
        latest = 0;
        if (delta.Length > _limits.DeltaBytesMax)
            return MergeResult.TooLarge;
        var reader = new ByteReader(delta);
        var result = _header.TryRead(ref reader, KindMap, _limits.ReplicasMax);
        if (result == MergeResult.Merged)
            result = ReadEntries(ref reader, delta, out count, out latest);
        if (result != MergeResult.Merged)
            return result;
        if (reader.Remaining != 0)
            return MergeResult.TrailingBytes;
        if (latest != 0 && !_clock.Accepts(new(latest), nowMs))
            return MergeResult.TimeTooFarAhead;
        result = _header.FindReplicas(_table);
        if (result != MergeResult.Merged)
            return result;
        for (var i = 0; i < count; i++)
        {
            ref readonly var entry = ref _incoming[i];
            result = _header.CheckDot(_table, entry.Replica, entry.Counter);
            if (result != MergeResult.Merged)
                return result;
        }
        return _entryCount + count <= _limits.EntriesMax || _entryCount + NewKeys(delta, count) <= _limits.EntriesMax
            ? MergeResult.Merged
            : MergeResult.EntriesFull;
    }

    private MergeResult ReadEntries(ref ByteReader reader, ReadOnlySpan<byte> delta, out int count, out ulong latest)
    {
        count = 0;
        latest = 0;
        if (!reader.TryVarint(out var entriesCount))
            return MergeResult.Truncated;
        if (entriesCount == 0)
            return MergeResult.Merged;
        if (entriesCount > (ulong)reader.Remaining / EntrySizeMin)
            return MergeResult.Truncated;
        if (!reader.TryUInt64(out latest))
            return MergeResult.Truncated;
        if (_incoming.Length < (int)entriesCount)
            _incoming = new Incoming[Math.Max((int)entriesCount, _incoming.Length * 2)];
        var youngest = ulong.MaxValue;
        var previousReplica = -1;
        ulong previousCounter = 0;
        for (; count < (int)entriesCount; count++)
        {
            if (
                !reader.TryVarint(out var replica)
                || !reader.TryVarint(out var counter)
                || !reader.TryVarint(out var age)
            )
            {
                return MergeResult.Truncated;
            }

            if (replica >= (ulong)_header.ReplicaCount || counter is 0 or > VersionVector.CounterMax)
                return MergeResult.DotInvalid;
            if ((int)replica < previousReplica || ((int)replica == previousReplica && counter <= previousCounter))
                return MergeResult.DotInvalid;
            if (age >= latest)
                return MergeResult.TimeInvalid;
            if (!reader.TryVarint(out var keyLength))
                return MergeResult.Truncated;
            if (keyLength == 0 || keyLength > (ulong)_limits.KeyBytesMax)
                return MergeResult.KeyInvalid;
            if (!reader.TrySkip(keyLength, out var keyStart))
                return MergeResult.Truncated;
            if (!System.Text.Unicode.Utf8.IsValid(delta.Slice(keyStart, (int)keyLength)))
                return MergeResult.KeyInvalid;
            if (!reader.TryVarint(out var valueLength))
                return MergeResult.Truncated;
            if (valueLength > (ulong)_limits.ValueBytesMax + 1)
                return MergeResult.ValueTooLarge;
            if (!reader.TrySkip(valueLength == 0 ? 0 : valueLength - 1, out var valueStart))
                return MergeResult.Truncated;
            youngest = Math.Min(youngest, age);
            previousReplica = (int)replica;
            previousCounter = counter;
            ref var entry = ref _incoming[count];
            entry.Replica = previousReplica;
            entry.Counter = counter;
            entry.Time = latest - age;
            entry.KeyStart = keyStart;
            entry.KeyLength = (int)keyLength;
            entry.ValueStart = valueStart;
            entry.ValueLength = (int)valueLength - 1;
        }
        return youngest == 0 ? MergeResult.Merged : MergeResult.TimeInvalid;
    }

    private int NewKeys(ReadOnlySpan<byte> delta, int count)
    {
        var added = 0;
        for (var i = 0; i < count; i++)
        {
            if (!_slotsByText.ContainsKey(ReadKey(delta, in _incoming[i])))
                added++;
        }
        return added;
    }

    private ReadOnlySpan<char> ReadKey(ReadOnlySpan<byte> delta, in Incoming entry)
    {
        if (_keyChars.Length == 0)
            _keyChars = new char[_limits.KeyBytesMax];
        var status = System.Text.Unicode.Utf8.ToUtf16(
            delta.Slice(entry.KeyStart, entry.KeyLength),
            _keyChars,
            out _,
            out var written
        );
        return status == OperationStatus.Done
            ? _keyChars.AsSpan(0, written)
            : throw new InvalidOperationException("A key was not verified.");
    }

    private void Apply(ReadOnlySpan<byte> delta, in Incoming incomingEntry)
    {
        var replica = _header.Local(incomingEntry.Replica);
        if (incomingEntry.Counter <= _table.Seen[replica])
        {
            _knownCount++;
            return;
        }
        var key = ReadKey(delta, in incomingEntry);
        if (!_slotsByText.TryGetValue(key, out var slot))
            slot = AddSlot(key.ToString());
        ref var entry = ref _entries[slot];
        if (!Wins(in incomingEntry, replica, in entry))
        {
            _knownCount++;
            return;
        }
        var visible = incomingEntry.ValueLength >= 0 || entry.Length >= 0;
        entry.Time = incomingEntry.Time;
        entry.Counter = incomingEntry.Counter;
        entry.Replica = replica;
        if (incomingEntry.ValueLength >= 0)
            PutValue(ref entry, delta.Slice(incomingEntry.ValueStart, incomingEntry.ValueLength));
        else
            PutRemoved(ref entry);
        _appliedCount++;
        if (visible)
            Changed?.Invoke(entry.Key);
    }

    private bool Wins(in Incoming incomingEntry, int replica, in Entry entry)
    {
        if (incomingEntry.Time != entry.Time)
            return incomingEntry.Time > entry.Time;
        // One writer never stamps two writes alike; should a liar do so, the higher counter stands everywhere.
        return replica != entry.Replica
            ? _table.Ids[replica] > _table.Ids[entry.Replica]
            : incomingEntry.Counter > entry.Counter;
    }
}
