using System.Runtime.InteropServices;
using Egregore.World.Interest;

namespace Egregore.Authority.Interest;

/// <summary>
/// A body's newest bytes, each with the number of the first snapshot that has its value. It writes the records that
/// <see cref="SnapshotReader"/> describes.
/// </summary>
internal sealed class SnapshotBody(int packedBytes)
{
    private readonly byte[] _bytes = new byte[SnapshotReader.PositionBytes + packedBytes];
    private readonly uint[] _changedAt = new uint[SnapshotReader.PositionBytes + packedBytes];

    /// <summary>The first snapshot that has its newest state; 0 while it has no state.</summary>
    public uint ChangedAt { get; private set; }

    /// <summary>The first snapshot that has the last state that viewers could not have extrapolated.</summary>
    public uint UrgentAt { get; set; }

    /// <summary>x, y and z in 1/256 unit.</summary>
    public ReadOnlySpan<int> Axes => MemoryMarshal.Cast<byte, int>(_bytes.AsSpan(0, SnapshotReader.PositionBytes));

    /// <summary>The size of the longest record.</summary>
    public int RecordBytesMax => 3 + MaskBytes + _bytes.Length;

    private int MaskBytes => (_bytes.Length + 7) / 8;

    /// <summary>Forgets the state, because the handle is free.</summary>
    public void Clear() => ChangedAt = UrgentAt = 0;

    public void Set(ReadOnlySpan<int> axes, ReadOnlySpan<byte> packed, uint number)
    {
        var position = MemoryMarshal.AsBytes(axes);
        var isNew = ChangedAt == 0;
        for (var i = 0; i < _bytes.Length; i++)
        {
            var value = i < position.Length ? position[i] : packed[i - position.Length];
            if (isNew || _bytes[i] != value)
                (_bytes[i], _changedAt[i], ChangedAt) = (value, number, number);
        }
    }

    /// <summary>Writes the bytes that have changed after a snapshot, and returns the record's length.</summary>
    public int Write(Span<byte> record, ushort handle, ushort previousHandle, uint sinceNumber)
    {
        var isNear = handle - previousHandle <= byte.MaxValue;
        record[0] = (byte)(isNear ? handle - previousHandle : 0);
        MemoryMarshal.Write(record[1..], handle);
        var maskAt = isNear ? 1 : 3;
        var at = maskAt + MaskBytes;
        record[maskAt..at].Clear();
        for (var i = 0; i < _bytes.Length; i++)
        {
            if (_changedAt[i] <= sinceNumber)
                continue;
            record[maskAt + (i / 8)] |= (byte)(1 << (i % 8));
            record[at++] = _bytes[i];
        }

        return at;
    }
}
