using System.Buffers.Binary;

namespace Egregore.Crdt;

/// <remarks>What a map sends.</remarks>
public sealed partial class LwwMap
{
    /// <summary>Local writes not yet taken by <see cref="TakeDelta(Span{byte}, out bool)"/>: where and which.</summary>
    private readonly List<(int Slot, ulong Counter)> _localWrites = [];
    private bool _localSlotsKnown = true;
    private ulong _taken;
    private ulong _baseTime;

    byte IDeltaItems.Kind => KindMap;

    /// <summary>
    /// Whether there are local writes that no <see cref="TakeDelta(Span{byte}, out bool)"/> has taken.
    /// </summary>
    public bool HasDelta => _table.Seen[0] > _taken;

    /// <summary>
    /// This replica's own writes since the last call, at most <see cref="CrdtLimits.DeltaBytesMax"/>, to send to every
    /// peer. Empty: there are none.
    /// </summary>
    public byte[] TakeDelta()
    {
        if (!HasDelta)
            return [];
        GatherLocal();
        var bytes = new byte[Math.Min(_limits.DeltaBytesMax, _builder.SizeMax(this))];
        return bytes[..WriteLocal(bytes, out _)];
    }

    /// <summary>
    /// As <see cref="TakeDelta()"/>, into the caller's buffer; allocates nothing. Returns the bytes written, 0: there
    /// are none.
    /// </summary>
    /// <param name="destination">Room for at least one write and 128 bytes; what does not fit is left for the next
    /// call.</param>
    /// <param name="more">There are more to take.</param>
    public int TakeDelta(Span<byte> destination, out bool more)
    {
        more = false;
        if (!HasDelta)
            return 0;
        GatherLocal();
        return WriteLocal(destination, out more);
    }

    /// <summary>All that is newer than a vector: the answer of anti-entropy.</summary>
    /// <param name="since">What the asking peer covers.</param>
    /// <param name="bytesMax">
    /// The most bytes to write; room for two entries at least.
    /// What does not fit is left out, and the peer asks again with its new vector.
    /// </param>
    /// <param name="more">Something was left out.</param>
    public byte[] DeltaSince(VersionVector since, int bytesMax, out bool more)
    {
        _builder.Begin();
        var known = _table.Count <= 256 ? stackalloc ulong[_table.Count] : new ulong[_table.Count];
        for (var i = 0; i < known.Length; i++)
            known[i] = since[_table.Ids[i]];
        for (var slot = 0; slot < _entryCount; slot++)
        {
            ref readonly var entry = ref _entries[slot];
            if (entry.Counter > known[entry.Replica])
                _builder.Add(new DeltaItem(entry.Replica, entry.Counter, slot));
        }
        _builder.AddRangesSince(since);
        var hasMoreReplicas = _builder.LimitReplicas(bytesMax / 2);
        var bytes = new byte[Math.Min(bytesMax, _builder.SizeMax(this))];
        var length = _builder.Write(this, bytes, sorted: false, out more);
        more |= hasMoreReplicas;
        return bytes[..length];
    }

    /// <summary>As the other, as much as <see cref="CrdtLimits.DeltaBytesMax"/> allows.</summary>
    public byte[] DeltaSince(VersionVector since) => DeltaSince(since, _limits.DeltaBytesMax, out _);

    private void NoteLocal(int slot, ulong counter)
    {
        if (_localWrites.Count > 2 * _entryCount + 64)
        {
            // Nobody takes deltas, or one key is written again and again: the slots will be looked for when they are
            // wanted.
            _localWrites.Clear();
            _localSlotsKnown = false;
        }
        if (_localSlotsKnown)
            _localWrites.Add((slot, counter));
    }

    private void GatherLocal()
    {
        _builder.Begin();
        if (_localSlotsKnown)
        {
            foreach ((var slot, var counter) in _localWrites)
            {
                ref readonly var entry = ref _entries[slot];
                if (entry.Replica == 0 && entry.Counter == counter && counter > _taken)
                    _builder.Add(new DeltaItem(0, counter, slot));
            }
        }
        else
        {
            for (var slot = 0; slot < _entryCount; slot++)
            {
                ref readonly var entry = ref _entries[slot];
                if (entry.Replica == 0 && entry.Counter > _taken)
                    _builder.Add(new DeltaItem(0, entry.Counter, slot));
            }
        }
        _builder.AddRange(new DeltaRange(0, _taken, _table.Seen[0]));
    }

    private int WriteLocal(Span<byte> destination, out bool more)
    {
        var written = _builder.Write(this, destination, sorted: _localSlotsKnown, out more);
        _taken = more ? _builder.FirstLeftOut - 1 : _table.Seen[0];
        if (!more)
        {
            _localWrites.Clear();
            _localSlotsKnown = true;
        }
        return written;
    }

    void IDeltaItems.NameReplicas(DeltaItem item, Span<int> position)
    {
        // An entry names only its writer.
    }

    int IDeltaItems.ItemSizeMax(DeltaItem item) =>
        2
        + 8
        + Varint.SizeMax
        + 4
        + 4
        + Utf8.GetMaxByteCount(_entries[item.Slot].Key.Length)
        + Math.Max(0, _entries[item.Slot].Length);

    int IDeltaItems.WriteItemsHead(Span<byte> destination, ReadOnlySpan<DeltaItem> items)
    {
        var at = Varint.Write(destination, (ulong)items.Length);
        if (items.Length == 0)
            return at;
        _baseTime = 0;
        foreach (ref readonly var item in items)
            _baseTime = Math.Max(_baseTime, _entries[item.Slot].Time);
        BinaryPrimitives.WriteUInt64LittleEndian(destination[at..], _baseTime);
        return at + 8;
    }

    int IDeltaItems.WriteItem(Span<byte> destination, DeltaItem item, ReadOnlySpan<int> position)
    {
        ref readonly var entry = ref _entries[item.Slot];
        var at = Varint.Write(destination, (ulong)position[item.Replica]);
        at += Varint.Write(destination[at..], item.Counter);
        at += Varint.Write(destination[at..], _baseTime - entry.Time);
        var keyBytes = Utf8.GetByteCount(entry.Key);
        at += Varint.Write(destination[at..], (ulong)keyBytes);
        Utf8.GetBytes(entry.Key, destination[at..]);
        at += keyBytes;
        at += Varint.Write(destination[at..], (ulong)(entry.Length + 1));
        if (entry.Length <= 0)
            return at;
        entry.Buffer.AsSpan(0, entry.Length).CopyTo(destination[at..]);
        return at + entry.Length;
    }
}
