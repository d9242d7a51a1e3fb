using System.ComponentModel;

namespace Egregore.World.Interest;

/// <summary>
/// Writes whole records, for frames whose readers may have missed the ones before; <see cref="MotionSnapshotReader"/>
/// reads them.
/// </summary>
/// <param name="destination">Receives the records.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public ref struct MotionSnapshotWriter(Span<byte> destination)
{
    private readonly Span<byte> _destination = destination;
    private int _last;

    /// <summary>Bytes written.</summary>
    public int Length { get; private set; }

    /// <summary>Appends a body. False: there may be no room for it.</summary>
    /// <param name="handle">Greater than the one before.</param>
    /// <param name="position">Where it is, in 1/256 block, as <see cref="MotionRecord"/> has it.</param>
    /// <param name="look">The game's own part.</param>
    public bool TryAdd(ushort handle, Position position, ReadOnlySpan<byte> look)
    {
        if (_destination.Length - Length < MotionRecordCodec.SizeMax(look.Length))
            return false;
        var place = new InterestPosition(position.RawX, position.RawY, position.RawZ);
        Length += MotionRecordCodec.WriteWhole(_destination[Length..], handle - _last, place, look);
        _last = handle;
        return true;
    }
}
