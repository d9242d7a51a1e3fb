using Egregore.Wire;
using Egregore.World.Journal;

namespace Egregore.World.Replication;

/// <summary>The start of a delta. Its sections follow; see docs/reference/server-protocol.md.</summary>
/// <param name="IsReset">Whether it is the first of its connection, and replaces all rows.</param>
/// <param name="Ack">A number that the client sends back as <see cref="Kind.DeltaAck"/>; 0 for none.</param>
/// <param name="Transaction">The client now has the effects of its own calls up to this transaction.</param>
/// <param name="SmoothTimeMs">The server time of its smoothed fields; 0 if they apply at once.</param>
internal readonly record struct DeltaHeader(bool IsReset, uint Ack, ulong Transaction, long SmoothTimeMs)
{
    public static DeltaHeader Read(ref PartReader reader) =>
        new(reader.Byte() != 0, (uint)reader.Varint(), reader.Varint(), (long)reader.Varint());

    public void Write(PartWriter writer)
    {
        writer.Byte(IsReset ? 1 : 0);
        writer.Varint(Ack);
        writer.Varint(Transaction);
        writer.Varint((ulong)SmoothTimeMs);
    }
}

/// <summary>Applies the deltas of one connection to a client's tables. Each builds on all earlier ones.</summary>
internal sealed class DeltaReader(Database db, int rowsMax)
{
    private readonly Dictionary<int, Section> _sections = [];
    private readonly List<Held> _changed = [];
    private byte[] _row = new byte[256];

    /// <summary>Applies a delta's sections as one transaction.</summary>
    /// <param name="reader">It stands after the header.</param>
    /// <param name="isReset">See <see cref="DeltaHeader.IsReset"/>.</param>
    /// <param name="skipsSimulated">Whether a rollback replica has taken over the simulated tables.</param>
    /// <returns>None, or why the tables are unchanged. Only a reset can follow then.</returns>
    public RefusalCode Apply(ref PartReader reader, bool isReset, bool skipsSimulated)
    {
        db.Begin(changesMax: int.MaxValue);
        if (isReset)
            Reset(skipsSimulated);
        var (isValid, rows) = (true, 0);
        while (isValid && !reader.IsEnd)
            isValid = TryApplySection(ref reader, skipsSimulated) && !reader.Failed;
        foreach (var section in _sections.Values)
            rows += section.Rows.Count;
        var code =
            rows > rowsMax ? RefusalCode.TooLarge
            : isValid ? RefusalCode.None
            : RefusalCode.Malformed;
        if (code == RefusalCode.None)
            db.Commit();
        else
            db.Rollback();
        return code;
    }

    /// <summary>Writes each table's number, followed by its name and layout as they have arrived.</summary>
    public void WriteLayouts(PartWriter to)
    {
        foreach (var (number, section) in _sections)
        {
            to.Varint((ulong)number);
            to.Text(section.Table?.Definition.Name ?? "");
            section.Layout.Write(to);
        }
    }

    private void Reset(bool skipsSimulated)
    {
        _sections.Clear();
        foreach (var table in db.Tables)
        {
            if (table.Definition.IsSystem || (skipsSimulated && table.Definition.IsSimulated))
                continue;
            table.DeleteAll();
            // The delta says which cells it covers.
            table.Known = table.Definition is { Range: > 0, IsSimulated: false } ? CellRange.None : CellRange.All;
        }
    }

    private bool TryApplySection(ref PartReader reader, bool skipsSimulated)
    {
        var head = reader.Count();
        var (number, parts) = (head >> 3, (SectionParts)head & SectionParts.All);
        // A newer server may have tables that this client lacks.
        if (parts.HasFlag(SectionParts.Layout) && db.Find(reader.Text()) is var found)
        {
            if (RowLayout.Read(ref reader) is not { } layout || found is { Definition.IsSystem: true })
                return false;
            _sections[number] = new Section(found, layout);
        }

        if (!_sections.TryGetValue(number, out var section))
            return false;
        var table = skipsSimulated && section.Table is { Definition.IsSimulated: true } ? null : section.Table;
        _changed.Clear();
        if (parts.HasFlag(SectionParts.Clock))
            Advance(section, (long)reader.Varint());
        if (parts.HasFlag(SectionParts.Cells))
        {
            var cells = new CellRange(reader.Signed(), reader.Signed(), reader.Signed(), reader.Signed());
            table?.Known = table.Definition.IsSimulated ? CellRange.All : cells;
        }

        for (int left = reader.Count(), handle = 0; left > 0 && !reader.Failed; left--)
        {
            if (!section.Rows.Remove(handle += reader.Signed(), out var gone))
                return false;
            section.Moving.Remove(gone);
            gone.IsChanged = false;
            if (gone.Row is not null)
                table?.Drop(gone.Row);
        }

        for (int left = reader.Count(), handle = 0; left > 0 && !reader.Failed; left--)
        {
            if (!section.Rows.TryGetValue(handle += reader.Signed(), out var row))
                section.Rows.Add(handle, row = new Held(new int[section.Layout.Lanes.Length]));
            if (section.Rows.Count > rowsMax || !TryReadRecord(ref reader, row))
                return false;
            _ = section.Layout.IsMoving(row.Values) ? section.Moving.Add(row) : section.Moving.Remove(row);
            MarkChanged(row);
        }

        foreach (var row in _changed)
        {
            if (row.IsChanged && table is not null && !TryStore(table, section.Layout, row))
                return false;
            row.IsChanged = false;
        }

        return true;
    }

    private void Advance(Section section, long clockMs)
    {
        foreach (var row in section.Moving)
        {
            section.Layout.Advance(row.Values, section.ClockMs, clockMs);
            MarkChanged(row);
        }

        section.ClockMs = clockMs;
    }

    private void MarkChanged(Held row)
    {
        if (!row.IsChanged)
            _changed.Add(row);
        row.IsChanged = true;
    }

    private bool TryStore(Table table, RowLayout layout, Held row)
    {
        var size = layout.HeadBytes + row.Tail.Length;
        _row = _row.Length < size ? new byte[2 * size] : _row;
        layout.Build(row.Values, row.Tail, _row);
        if ((row.Row = table.ReadRow(_row.AsSpan(0, size))) is null)
            return false;
        table.Put(row.Row);
        return true;
    }

    private static bool TryReadRecord(ref PartReader reader, Held row)
    {
        for (int lane = 0, mask = RowLayout.MoreMasks; mask >= RowLayout.MoreMasks; lane += 7)
        {
            mask = reader.Byte();
            for (int bits = mask & ~RowLayout.MoreMasks, i = lane; bits != 0; bits >>= 1, i++)
            {
                if ((bits & 1) != 0 && i < row.Values.Length)
                    row.Values[i] += reader.Signed();
                else if ((bits & 1) != 0 && (i > row.Values.Length || !TryReadTail(ref reader, ref row.Tail)))
                    return false;
            }
        }

        return true;
    }

    private static bool TryReadTail(ref PartReader reader, ref byte[] tail)
    {
        Array.Resize(ref tail, Math.Min(reader.Count(), 2 * WorldLimits.ValueBytesMax));
        for (long at = 0, gap; (gap = reader.Count()) > 0; )
        {
            var run = reader.Raw((uint)reader.Count());
            at += gap - 1 + run.Length;
            if (at > tail.Length)
                return false;
            run.CopyTo(tail.AsSpan((int)at - run.Length));
        }

        return true;
    }

    /// <summary>What the connection has brought of one table.</summary>
    private sealed class Section(Table? table, RowLayout layout)
    {
        public Table? Table => table;

        public RowLayout Layout => layout;

        public long ClockMs { get; set; }

        public Dictionary<int, Held> Rows { get; } = [];

        public HashSet<Held> Moving { get; } = [];
    }

    private sealed class Held(int[] values)
    {
        public readonly int[] Values = values;
        public byte[] Tail = [];
        public object? Row;
        public bool IsChanged;
    }
}
