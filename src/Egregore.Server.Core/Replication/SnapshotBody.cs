using System.Numerics;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using Egregore.World.Replication;

namespace Egregore.Server.Core.Replication;

/// <summary>
/// A body's newest bytes, each with the number of the first snapshot that has its value. It writes the records that
/// <see cref="SnapshotReader"/> describes.
/// </summary>
/// <remarks>
/// States are compared once, when they are set. A viewer's record only selects bytes by their numbers.
/// </remarks>
internal sealed class SnapshotBody(int packedBytes)
{
    // A thin client's straight line may be this far off on an axis, in 1/256 unit.
    private const int DriftMax = 16;

    private const ulong VelocityBits = (1UL << SnapshotReader.HeadBytes) - (1UL << SnapshotReader.PositionBytes);

    private readonly byte[] _bytes = new byte[SnapshotReader.HeadBytes + packedBytes];

    // Padded to eight numbers for each byte of the mask.
    private readonly uint[] _changedAt = new uint[(SnapshotReader.HeadBytes + packedBytes + 7) & ~7];

    // The position at the last snapshot, and the one that its velocity predicts for that time.
    private readonly int[] _last = new int[3];
    private readonly double[] _reckoned = new double[3];

    // The last mask, which viewers with the same acknowledged snapshot share.
    private (uint? After, ulong Low, ulong High) _mask;

    /// <summary>The first snapshot that has its newest state; 0 while it has no state.</summary>
    public uint ChangedAt { get; private set; }

    /// <summary>The first snapshot that has the last state that all viewers must get at once.</summary>
    public uint UrgentAt { get; set; }

    /// <summary>The first snapshot that has the last state that does not follow from its previous input.</summary>
    public uint UnpredictableAt { get; set; }

    /// <summary>
    /// The first snapshot that has the last position that does not follow from its previous velocity.
    /// </summary>
    public uint TurnedAt { get; private set; }

    /// <summary>In 1/256 unit per second.</summary>
    public Span<short> Velocity =>
        MemoryMarshal.Cast<byte, short>(_bytes.AsSpan(SnapshotReader.PositionBytes..SnapshotReader.HeadBytes));

    /// <summary>x, y and z in 1/256 unit.</summary>
    public ReadOnlySpan<int> Axes => MemoryMarshal.Cast<byte, int>(_bytes.AsSpan(0, SnapshotReader.PositionBytes));

    /// <summary>The size of the longest record.</summary>
    public int RecordBytesMax => 3 + MaskBytes + _bytes.Length;

    private int MaskBytes => (_bytes.Length + 7) / 8;

    /// <summary>Forgets the state, because the handle is free.</summary>
    public void Clear() => ChangedAt = UrgentAt = UnpredictableAt = 0;

    public void Set(ReadOnlySpan<int> axes, ReadOnlySpan<byte> packed, uint number)
    {
        var isNew = ChangedAt == 0;
        Set(0, MemoryMarshal.AsBytes(axes), number, isNew);
        Set(SnapshotReader.HeadBytes, packed, number, isNew);
        if (!isNew)
            return;
        Set(SnapshotReader.PositionBytes, stackalloc byte[3 * sizeof(short)], number, isNew);
        Jump();
        UnpredictableAt = number;
    }

    /// <summary>Call it after a teleport, so that the velocity does not reveal where the body has come from.</summary>
    public void Jump() => Axes.CopyTo(_last);

    /// <summary>
    /// Takes a new velocity if the old one no longer predicts the position. Call it before each snapshot.
    /// </summary>
    /// <param name="number">The snapshot's.</param>
    /// <param name="seconds">The time since the last one.</param>
    public void Reckon(uint number, double seconds)
    {
        var axes = Axes;
        var (isOff, wasMoving) = (false, Velocity.ContainsAnyExcept((short)0));
        if (!wasMoving && ChangedAt != number)
            return;
        Span<short> next = stackalloc short[3];
        for (var i = 0; i < 3; i++)
        {
            _reckoned[i] += Velocity[i] * seconds;
            next[i] = (short)
                Math.Clamp(Math.Round(((double)axes[i] - _last[i]) / seconds), -short.MaxValue, short.MaxValue);
            isOff |= Math.Abs(_reckoned[i] - axes[i]) > DriftMax;
        }

        // Starting and stopping are always sent, so a body at rest is exactly where it is drawn.
        isOff |= wasMoving != next.ContainsAnyExcept((short)0);
        for (var i = 0; i < 3; i++)
            (_last[i], _reckoned[i]) = (axes[i], isOff ? axes[i] : _reckoned[i]);
        if (!isOff)
            return;
        Set(SnapshotReader.PositionBytes, MemoryMarshal.AsBytes(next), number, isNew: false);
        TurnedAt = ChangedAt;
    }

    private void Set(int offset, ReadOnlySpan<byte> bytes, uint number, bool isNew)
    {
        _mask = default;
        for (var i = 0; i < bytes.Length; i++)
        {
            if (isNew || _bytes[offset + i] != bytes[i])
                (_bytes[offset + i], _changedAt[offset + i], ChangedAt) = (bytes[i], number, number);
        }
    }

    /// <summary>Writes the bytes that have changed after a snapshot, and returns the record's length.</summary>
    public int Write(Span<byte> record, ushort handle, ushort previousHandle, uint sinceNumber, bool withVelocity)
    {
        var isNear = handle - previousHandle <= byte.MaxValue;
        record[0] = (byte)(isNear ? handle - previousHandle : 0);
        MemoryMarshal.Write(record[1..], handle);
        var maskAt = isNear ? 1 : 3;
        var at = maskAt + MaskBytes;
        var (low, high) = ChangedAfter(sinceNumber, withVelocity);
        MemoryMarshal.AsBytes([low, high])[..MaskBytes].CopyTo(record[maskAt..]);
        for (; low != 0; low &= low - 1)
            record[at++] = _bytes[BitOperations.TrailingZeroCount(low)];
        for (; high != 0; high &= high - 1)
            record[at++] = _bytes[64 + BitOperations.TrailingZeroCount(high)];
        return at;
    }

    /// <summary>The length of such a record with the longest encoding of its handle.</summary>
    public int SizeMax(uint sinceNumber, bool withVelocity)
    {
        var (low, high) = ChangedAfter(sinceNumber, withVelocity);
        return 3 + MaskBytes + BitOperations.PopCount(low) + BitOperations.PopCount(high);
    }

    /// <summary>A bit for each byte. <see cref="InterestManager.PackedBytesMax"/> keeps them within 128.</summary>
    private (ulong Low, ulong High) ChangedAfter(uint number, bool withVelocity)
    {
        if (_mask.After != number)
            UpdateMask(number);
        return (withVelocity ? _mask.Low : _mask.Low & ~VelocityBits, _mask.High);
    }

    private void UpdateMask(uint number)
    {
        var (low, high) = (0UL, 0UL);
        var numbers = MemoryMarshal.Cast<uint, Vector256<uint>>(_changedAt);
        for (var i = numbers.Length - 1; i >= 0; i--)
        {
            high = (high << 8) | (low >> 56);
            low = (low << 8) | Vector256.GreaterThan(numbers[i], Vector256.Create(number)).ExtractMostSignificantBits();
        }

        _mask = (number, low, high);
    }
}
