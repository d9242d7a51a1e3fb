namespace Egregore.Crdt;

/// <summary>
/// What a store knows of the replicas: a small index for each id, and the counter up to which its writes are covered.
/// Index 0 is the store's own.
/// </summary>
internal sealed class ReplicaTable
{
    private readonly Dictionary<ReplicaId, int> _indexes = [];
    private readonly int _replicasMax;
    private int[] _order = [0];

    public ReplicaTable(ReplicaId own, int replicasMax)
    {
        _replicasMax = replicasMax;
        Ids = new ReplicaId[4];
        Seen = new ulong[4];
        Add(own);
    }

    public ReplicaId[] Ids { get; private set; }

    /// <summary>Writes 1 to this number are covered.</summary>
    public ulong[] Seen { get; private set; }

    public int Count { get; private set; }

    public int Find(ReplicaId id) =>
        id == Ids[0] ? 0
        : _indexes.TryGetValue(id, out var index) ? index
        : -1;

    public bool HasRoom(int more) => Count + more <= _replicasMax;

    public int Add(ReplicaId id)
    {
        if (Count == Ids.Length)
        {
            var size = Count * 2;
            (var ids, var seen) = (Ids, Seen);
            Array.Resize(ref ids, size);
            Array.Resize(ref seen, size);
            (Ids, Seen) = (ids, seen);
        }
        Ids[Count] = id;
        _indexes.Add(id, Count);
        return Count++;
    }

    /// <summary>Indexes in the order of ids.</summary>
    public ReadOnlySpan<int> Order()
    {
        if (_order.Length != Count)
        {
            var sorted = new int[Count];
            for (var i = 0; i < sorted.Length; i++)
                sorted[i] = i;
            Array.Sort(sorted, (a, b) => Ids[a].CompareTo(Ids[b]));
            _order = sorted;
        }
        return _order;
    }

    public VersionVector Version()
    {
        var vector = new VersionVector(Count);
        foreach (var index in Order())
            vector.Raise(Ids[index], Seen[index]);
        return vector;
    }
}
