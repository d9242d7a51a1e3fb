namespace Egregore.Crdt;

/// <summary>
/// Writes <c>From + 1</c> to <c>To</c> of a replica, each of them in the delta or overtaken by what its reader has or
/// will be told.
/// </summary>
internal readonly record struct DeltaRange(int Replica, ulong From, ulong To);

/// <summary>
/// The head of every delta, and the rules by which a store takes it. One per store, used again for every delta.
/// <code>
/// kind      1   'M'
/// version   1   1
/// flags     1   0
/// replicas  v   count, then 16 bytes each, strictly rising; later fields name them by position
/// ranges    v   count, then replica v, from v, length v; replicas strictly rising
/// </code>
/// </summary>
internal sealed class DeltaHeader
{
    public const byte FormatVersion = 1;

    private ReplicaId[] _ids = new ReplicaId[4];
    private int[] _local = new int[4];
    private DeltaRange[] _ranges = new DeltaRange[4];
    private int _idCount;
    private int _rangeCount;

    public int ReplicaCount => _idCount;

    /// <summary>The store's own index of a replica of the delta; after <see cref="AddReplicas"/>.</summary>
    public int Local(int replica) => _local[replica];

    public ReplicaId Id(int replica) => _ids[replica];

    public MergeResult TryRead(ref ByteReader reader, byte kind, int replicasMax)
    {
        if (!reader.TryByte(out var actualKind) || !reader.TryByte(out var version))
            return MergeResult.Truncated;
        if (actualKind != kind || version != FormatVersion)
            return MergeResult.UnknownFormat;
        if (!reader.TryByte(out var flags))
            return MergeResult.Truncated;
        if (flags != 0)
            return MergeResult.UnknownFormat;
        var result = TryReadReplicas(ref reader, replicasMax);
        return result == MergeResult.Merged ? TryReadRanges(ref reader) : result;
    }

    private MergeResult TryReadReplicas(ref ByteReader reader, int replicasMax)
    {
        if (!reader.TryVarint(out var count))
            return MergeResult.Truncated;
        if (count > (ulong)replicasMax)
            return MergeResult.ReplicasInvalid;
        if (count * ReplicaId.SizeBytes > (ulong)reader.Remaining)
            return MergeResult.Truncated;
        _idCount = (int)count;
        if (_ids.Length < _idCount)
        {
            _ids = new ReplicaId[_idCount];
            _local = new int[_idCount];
            _ranges = new DeltaRange[_idCount];
        }
        ReplicaId previous = default;
        for (var i = 0; i < _idCount; i++)
        {
            if (!reader.TryReplica(out var id))
                return MergeResult.Truncated;
            if (id <= previous)
                return MergeResult.ReplicasInvalid;
            _ids[i] = previous = id;
        }
        return MergeResult.Merged;
    }

    private MergeResult TryReadRanges(ref ByteReader reader)
    {
        if (!reader.TryVarint(out var count))
            return MergeResult.Truncated;
        if (count > (ulong)_idCount)
            return MergeResult.RangesInvalid;
        _rangeCount = (int)count;
        var previous = -1;
        for (var i = 0; i < _rangeCount; i++)
        {
            if (
                !reader.TryVarint(out var replica)
                || !reader.TryVarint(out var from)
                || !reader.TryVarint(out var length)
            )
            {
                return MergeResult.Truncated;
            }

            if (replica >= (ulong)_idCount || (int)replica <= previous || length == 0)
                return MergeResult.RangesInvalid;
            if (from > VersionVector.CounterMax || length > VersionVector.CounterMax - from)
                return MergeResult.RangesInvalid;
            previous = (int)replica;
            _ranges[i] = new DeltaRange(previous, from, from + length);
        }
        return MergeResult.Merged;
    }

    /// <summary>Finds the replicas in the store's table, and says whether those not there fit.</summary>
    public MergeResult FindReplicas(ReplicaTable table)
    {
        var unknown = 0;
        for (var i = 0; i < _idCount; i++)
        {
            _local[i] = table.Find(_ids[i]);
            if (_local[i] < 0)
                unknown++;
        }
        if (!table.HasRoom(unknown))
            return MergeResult.ReplicasFull;
        for (var i = 0; i < _rangeCount; i++)
        {
            if (_local[_ranges[i].Replica] == 0 && _ranges[i].To > table.Seen[0])
                return MergeResult.OwnWritesUnknown;
        }
        return MergeResult.Merged;
    }

    /// <summary>
    /// What is wrong with one of the delta's writes, if anything; <see cref="FindReplicas"/> came first.
    /// </summary>
    /// <param name="table">The store's table.</param>
    /// <param name="replica">The writer, by its place in the delta.</param>
    /// <param name="counter">The number of the write.</param>
    public MergeResult CheckDot(ReplicaTable table, int replica, ulong counter) =>
        _local[replica] == 0 && counter > table.Seen[0] ? MergeResult.OwnWritesUnknown : MergeResult.Merged;

    public void AddReplicas(ReplicaTable table)
    {
        for (var i = 0; i < _idCount; i++)
        {
            if (_local[i] < 0)
                _local[i] = table.Add(_ids[i]);
        }
    }

    /// <summary>Raises the store's counters by the ranges that join what it has. False: at least one did not.</summary>
    public bool ApplyRanges(ReplicaTable table)
    {
        var whole = true;
        for (var i = 0; i < _rangeCount; i++)
        {
            ref readonly var range = ref _ranges[i];
            ref var seen = ref table.Seen[_local[range.Replica]];
            if (seen < range.From)
                whole = false;
            else if (seen < range.To)
                seen = range.To;
        }
        return whole;
    }

    /// <summary>The most bytes that <see cref="Write"/> needs for that many replicas.</summary>
    public static int SizeMax(int replicas) => 3 + 4 * Varint.SizeMax + replicas * ReplicaSizeMax;

    /// <summary>What each replica adds to that.</summary>
    public const int ReplicaSizeMax = ReplicaId.SizeBytes + 3 * 3 + 3 * 9;

    /// <summary>Writes a head. Ranges name the store's own indexes, in the order of ids.</summary>
    /// <param name="destination">At least <see cref="SizeMax"/> bytes.</param>
    /// <param name="kind">The kind of store.</param>
    /// <param name="table">The store's table.</param>
    /// <param name="used">The store's indexes to put into the delta's table, in the order of ids.</param>
    /// <param name="position">For each of the store's indexes its place in <paramref name="used"/>.</param>
    /// <param name="ranges">In the order of ids.</param>
    public static int Write(
        Span<byte> destination,
        byte kind,
        ReplicaTable table,
        ReadOnlySpan<int> used,
        ReadOnlySpan<int> position,
        ReadOnlySpan<DeltaRange> ranges
    )
    {
        destination[0] = kind;
        destination[1] = FormatVersion;
        destination[2] = 0;
        var at = 3;
        at += Varint.Write(destination[at..], (ulong)used.Length);
        foreach (var index in used)
        {
            table.Ids[index].Write(destination[at..]);
            at += ReplicaId.SizeBytes;
        }
        at += Varint.Write(destination[at..], (ulong)ranges.Length);
        foreach (ref readonly var range in ranges)
        {
            at += Varint.Write(destination[at..], (ulong)position[range.Replica]);
            at += Varint.Write(destination[at..], range.From);
            at += Varint.Write(destination[at..], range.To - range.From);
        }
        return at;
    }
}
