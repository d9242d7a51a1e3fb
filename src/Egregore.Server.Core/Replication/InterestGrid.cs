using System.Runtime.InteropServices;

namespace Egregore.Server.Core.Replication;

/// <summary>
/// A spatial hash of bodies. It reports a body as a <em>rank</em>: its handle in the low 16 bits, and its squared
/// distance above them, so that ranks sort by distance.
/// </summary>
/// <remarks>Each cell is an intrusive list, so moving a body allocates nothing. Lengths are in 1/256 unit.</remarks>
internal sealed class InterestGrid(int capacity)
{
    /// <summary>The range that includes all bodies. Longer distances count as this one.</summary>
    public const long Unlimited = 1 << 23;

    private readonly Dictionary<Cell, ushort> _heads = new(capacity);
    private readonly Node[] _nodes = new Node[capacity + 1];
    private readonly long[] _found = new long[capacity + 1];

    public bool Contains(ushort handle) => _nodes[handle].IsPlaced;

    public long RankOf(ushort other, ushort from)
    {
        var (dx, dz) = ((double)_nodes[other].X - _nodes[from].X, (double)_nodes[other].Z - _nodes[from].Z);
        var squared = double.MinNative((dx * dx) + (dz * dz), Unlimited * Unlimited);
        return (double.ConvertToIntegerNative<long>(squared) << 16) | other;
    }

    /// <summary>The ranks of the other bodies within a range, in no order. Valid until the next call.</summary>
    public Span<long> Around(ushort handle, long range)
    {
        var count = 0;
        if (range >= Unlimited)
        {
            foreach (var head in _heads.Values)
                count = Collect(head, handle, range, count);
            return _found.AsSpan(0, count);
        }

        var (x, z) = (_nodes[handle].X, _nodes[handle].Z);
        for (var cellX = Cell.OnAxis((int)(x - range)); cellX <= Cell.OnAxis((int)(x + range)); cellX++)
        {
            for (var cellZ = Cell.OnAxis((int)(z - range)); cellZ <= Cell.OnAxis((int)(z + range)); cellZ++)
            {
                if (_heads.TryGetValue(new Cell(cellX, cellZ), out var head))
                    count = Collect(head, handle, range, count);
            }
        }

        return _found.AsSpan(0, count);
    }

    /// <summary>Adds a body, or moves it.</summary>
    public void Place(ushort handle, int x, int z)
    {
        ref var node = ref _nodes[handle];
        var cell = new Cell(Cell.OnAxis(x), Cell.OnAxis(z));
        if (!node.IsPlaced || node.Cell != cell)
        {
            Remove(handle);
            ref var head = ref CollectionsMarshal.GetValueRefOrAddDefault(_heads, cell, out _);
            node = new Node { IsPlaced = true, Next = head };
            _nodes[head].Previous = handle;
            head = handle;
        }

        (node.X, node.Z) = (x, z);
    }

    public void Remove(ushort handle)
    {
        ref var node = ref _nodes[handle];
        if (!node.IsPlaced)
            return;
        node.IsPlaced = false;
        _nodes[node.Next].Previous = node.Previous;
        if (node.Previous != 0)
            _nodes[node.Previous].Next = node.Next;
        else if (node.Next != 0)
            _heads[node.Cell] = node.Next;
        else
            _heads.Remove(node.Cell);
    }

    private int Collect(ushort head, ushort from, long range, int count)
    {
        for (var other = head; other != 0; other = _nodes[other].Next)
        {
            var rank = _found[count] = RankOf(other, from);
            count += (rank >> 16 <= range * range) & (other != from) ? 1 : 0;
        }

        return count;
    }

    /// <summary>Handle 0 ends a list.</summary>
    private struct Node
    {
        public int X;
        public int Z;
        public ushort Next;
        public ushort Previous;
        public bool IsPlaced;

        public readonly Cell Cell => new(Cell.OnAxis(X), Cell.OnAxis(Z));
    }
}
