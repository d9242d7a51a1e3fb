using Egregore.Protocol;

namespace Egregore.World.Replication;

/// <summary>
/// The cells that a view covers: one rectangle for each seat and each level of the <see cref="LooseGrid"/>. Those of
/// different seats may overlap.
/// </summary>
/// <remarks>
/// A seat's windows move together, and higher levels have wider margins. So they contain its window on level 0, and
/// the client has all rows whose centres are in that one.
/// </remarks>
internal sealed class CellWindows(int levels)
{
    private readonly List<CellRange> _windows = [];

    public int Levels => levels;

    public CellRange this[int seat, int level]
    {
        get => seat < SeatCount ? _windows[(seat * levels) + level] : CellRange.None;
        set
        {
            while (_windows.Count < (seat + 1) * levels)
                _windows.Add(CellRange.None);
            _windows[(seat * levels) + level] = value;
        }
    }

    private int SeatCount => _windows.Count / levels;

    /// <summary>Reads what <see cref="Write"/> has written; null if it has too many windows.</summary>
    public static CellRange[]? Read(ref PartReader reader)
    {
        var count = reader.Varint();
        if (count > ProtocolLimits.SeatsMax)
            return null;
        var windows = new CellRange[count];
        foreach (ref var window in windows.AsSpan())
            window = new CellRange(reader.Signed(), reader.Signed(), reader.Signed(), reader.Signed());
        return windows;
    }

    /// <summary>Whether any seat's window contains a cell.</summary>
    public bool Contains(Cell cell, int level)
    {
        for (var seat = 0; seat < SeatCount; seat++)
        {
            if (this[seat, level].Contains(cell))
                return true;
        }

        return false;
    }

    /// <summary>Writes the <see cref="SectionParts.Cells"/> of a section: the windows on level 0.</summary>
    public void Write(PartWriter to)
    {
        var count = SeatCount;
        while (count > 0 && this[count - 1, 0] == CellRange.None)
            count--;
        to.Varint((ulong)count);
        for (var seat = 0; seat < count; seat++)
        {
            var cells = this[seat, 0];
            foreach (var edge in (ReadOnlySpan<long>)[cells.LowX, cells.HighX, cells.LowZ, cells.HighZ])
                to.Signed((int)edge);
        }
    }
}
