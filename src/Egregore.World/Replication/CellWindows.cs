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

    /// <summary>Writes the <see cref="SectionParts.Cells"/> of a section.</summary>
    public void Write(PartWriter to)
    {
        var cells = this[0, 0];
        foreach (var edge in (ReadOnlySpan<long>)[cells.LowX, cells.HighX, cells.LowZ, cells.HighZ])
            to.Signed((int)edge);
    }
}
