using System.Buffers.Binary;

namespace Egregore.World.Journal;

/// <summary>Writes row changes as <see cref="ChangeReader"/> reads them.</summary>
internal static class ChangeWriter
{
    /// <summary>The maximum number of bytes that <see cref="Write"/> needs.</summary>
    public static int SizeMax(in RowChange change) =>
        JournalFormat.ChangeHeaderBytes
        + change.Table.KeySizeMax(change)
        + (change.After is null ? 0 : change.Table.RowSizeMax(change.After));

    /// <summary>Throws if a change cannot be written, and returns about as many bytes as it would take.</summary>
    public static int Check(in RowChange change, PartWriter scratch)
    {
        var sizeMax = SizeMax(change);
        var destination = scratch.GetSpan(sizeMax);
        if (change.After is not { } row || !change.Table.IsPlain(row))
            return Write(change, destination);
        _ = checked((ushort)change.Table.WriteKey(change, destination));
        return sizeMax;
    }

    /// <summary>Writes a change, and returns the number of bytes written.</summary>
    public static int Write(in RowChange change, Span<byte> destination)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(destination, change.Table.Definition.Id);
        var length = change.Table.WriteKey(change, destination[JournalFormat.ChangeHeaderBytes..]);
        BinaryPrimitives.WriteUInt16LittleEndian(destination[4..], checked((ushort)length));
        length += JournalFormat.ChangeHeaderBytes;
        var rowLength = JournalFormat.Deleted;
        if (change.After is not null)
        {
            rowLength = (uint)change.Table.WriteRow(change.After, destination[length..]);
            length += (int)rowLength;
        }
        BinaryPrimitives.WriteUInt32LittleEndian(destination[6..], rowLength);
        return length;
    }
}
