using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.World.Journal;

namespace Egregore.World.Replication;

/// <summary>The start of a delta. Its sections follow; see docs/reference/server-protocol.md.</summary>
/// <param name="IsReset">Whether it is the first of its connection, and replaces all rows.</param>
/// <param name="Ack">A number that the client sends back as <see cref="Kind.DeltaAck"/>; 0 for none.</param>
/// <param name="Transaction">The client now has the effects of its own calls up to this transaction.</param>
/// <param name="TimeMs">The server time of its changes; 0 if they show at once.</param>
internal readonly record struct DeltaHeader(bool IsReset, uint Ack, ulong Transaction, long TimeMs)
{
    private const int ResetFlag = 1;
    private const int CountFlag = 2;
    private const int TickFlag = 4;

    /// <summary>Whether it has the number 1. Datagrams name reliable deltas by their numbers.</summary>
    public bool StartsCount { get; init; }

    /// <summary>
    /// The low bits of the last tick whose seat rules it includes; null unless the client predicts such rules.
    /// </summary>
    public ushort? ConfirmedTick { get; init; }

    /// <summary>The number of its datagram; 0 on the socket.</summary>
    public uint Datagram { get; init; }

    /// <summary>In a datagram: the last reliable delta that the client has acknowledged.</summary>
    public uint AckedDelta { get; init; }

    public static DeltaHeader Read(ref PartReader reader)
    {
        var flags = reader.Byte();
        return new((flags & ResetFlag) != 0, (uint)reader.Varint(), reader.Varint(), (long)reader.Varint())
        {
            StartsCount = (flags & CountFlag) != 0,
            ConfirmedTick = (flags & TickFlag) != 0 ? (ushort)reader.UInt16() : null,
        };
    }

    /// <summary>A datagram leaves the client at its transaction.</summary>
    public static DeltaHeader ReadDatagram(ref PartReader reader, uint number, ulong transaction) =>
        new()
        {
            Datagram = number,
            Transaction = transaction,
            AckedDelta = (uint)reader.Varint(),
            TimeMs = (long)reader.Varint(),
        };

    public void Write(PartWriter writer)
    {
        writer.Byte((IsReset ? ResetFlag : 0) | (StartsCount ? CountFlag : 0) | (ConfirmedTick is null ? 0 : TickFlag));
        writer.Varint(Ack);
        writer.Varint(Transaction);
        writer.Varint((ulong)TimeMs);
        if (ConfirmedTick is { } tick)
            writer.UInt16(tick);
    }
}

/// <summary>Applies the deltas of one connection to a client's tables.</summary>
/// <remarks>
/// A reliable delta builds on all earlier reliable ones, and on no datagram. A record in a datagram names the version
/// on which it builds, and is skipped unless the row has that. So datagrams may arrive in any order, or twice.
/// </remarks>
internal sealed class DeltaReader(Database db, int rowsMax)
{
    /// <summary>Before a last version: the client never got the row.</summary>
    public const int BriefRow = 1;

    /// <summary>Before a last version: the row's handle is this much lower.</summary>
    public const int FirstHeldRow = 2;

    private readonly HashSet<int> _ownRows = [];
    private readonly List<(int Name, Held Row)> _lastVersions = [];
    private readonly Dictionary<int, Section> _sections = [];
    private readonly List<Held> _changed = [];
    private readonly PartWriter _forwarded = new();
    private byte[] _row = new byte[256];

    // By how much the rows may still grow; see RowLayout.ExpansionMax.
    private long _creditBytes;

    /// <summary>The number of the last reliable delta; 0 until the server starts to count them.</summary>
    public uint Delta { get; private set; }

    /// <summary>Gets what each delta changes in the tables that have a <see cref="Table.Unpack"/>.</summary>
    public Action<ReadOnlyMemory<byte>>? Forwarded { get; set; }

    /// <summary>Gets the table of a row whose code has failed on its rounded values.</summary>
    public Action<Table>? Skipped { get; set; }

    /// <summary>Gets each row that the player's own call has written or deleted.</summary>
    public Action<Table, object>? OwnRowArrived { get; init; }

    /// <summary>Gets the last version of a deleted row, and whether an earlier delta had that row.</summary>
    public Action<Table, object, bool>? LastVersionArrived { get; init; }

    /// <inheritdoc cref="Client.ClientCache.MotionArrived"/>
    public Action<TableDefinition, long>? MotionArrived { get; set; }

    /// <summary>Applies a delta's sections as one transaction.</summary>
    /// <param name="reader">It stands after the header.</param>
    /// <param name="header">That header.</param>
    /// <param name="skipsSimulated">Whether a rollback replica has taken over the simulated tables.</param>
    /// <returns>None, or why the tables are unchanged. Only a reset can follow then.</returns>
    public RefusalCode Apply(ref PartReader reader, in DeltaHeader header, bool skipsSimulated)
    {
        db.Begin(changesMax: int.MaxValue);
        if (header.IsReset)
            Reset(skipsSimulated);
        _creditBytes += (long)RowLayout.ExpansionMax * reader.Left;
        if (header.StartsCount || (Delta > 0 && header.Datagram == 0))
            Delta++;
        _forwarded.Clear();
        (header with { StartsCount = false, ConfirmedTick = null }).Write(_forwarded);
        var headerBytes = _forwarded.Length;
        var (isValid, rows) = (true, 0);
        while (isValid && !reader.IsEnd)
        {
            isValid = TryApplySection(ref reader, header, skipsSimulated) && !reader.Failed;
            Checkpoint.Reached?.Invoke();
        }
        foreach (var section in _sections.Values)
            rows += section.Rows.Count;
        var code =
            rows > rowsMax ? RefusalCode.TooLarge
            : isValid ? RefusalCode.None
            : RefusalCode.Malformed;
        if (code == RefusalCode.None)
            db.Commit();
        else
            db.Abort();
        if (code == RefusalCode.None && (header.IsReset || _forwarded.Length > headerBytes))
            Forwarded?.Invoke(_forwarded.Written);
        return code;
    }

    /// <summary>Decodes the rows of a table that was forwarded so far. No open transaction can undo that.</summary>
    public void Unpack(Table table)
    {
        foreach (var section in _sections.Values)
        {
            if (section.Table != table)
                continue;
            foreach (var row in section.Rows.Values)
            {
                TrackMotion(section, row);
                if (TryDecode(section, row) && row.Row is not null)
                    table.Swap(null, row.Row);
            }
        }
    }

    /// <summary>Writes each table's number, followed by its name and layout as they have arrived.</summary>
    public void WriteLayouts(PartWriter to)
    {
        foreach (var (number, section) in _sections)
        {
            to.Varint((ulong)number);
            section.WriteLayout(to);
        }
    }

    private void Reset(bool skipsSimulated)
    {
        _sections.Clear();
        Delta = 0;
        _creditBytes = 0;
        foreach (var table in db.Tables)
        {
            if (table.Definition.IsSystem || (skipsSimulated && table.Definition.IsSimulated))
                continue;
            table.DeleteAll();
            // The delta says which cells it covers.
            table.Known = table.Definition is { Range: > 0, IsSimulated: false } ? [] : [CellRange.All];
        }
    }

    private bool TryApplySection(ref PartReader reader, in DeltaHeader header, bool skipsSimulated)
    {
        var head = SectionHead.Read(ref reader);
        var (number, parts) = head;
        // A newer server may have tables that this client lacks.
        if (parts.HasFlag(SectionParts.Layout) && db.FindLocal(reader.Text()) is var found)
        {
            if (RowLayout.Read(ref reader) is not { } layout || found is { Definition.IsSystem: true })
                return false;
            _sections[number] = new Section(found, layout);
        }

        if (!_sections.TryGetValue(number, out var section))
            return false;
        var table = skipsSimulated && section.Table is { Definition.IsSimulated: true } ? null : section.Table;
        _changed.Clear();
        var clockMs = parts.HasFlag(SectionParts.Clock) ? (long)reader.Varint() : section.ReliableClockMs;
        // Without quantized fields, a table's clock stays at 0.
        var mayHaveMoved = clockMs > section.ClockMs || clockMs == 0;
        Advance(section, clockMs);
        if (parts.HasFlag(SectionParts.Cells))
        {
            if (CellWindows.Read(ref reader) is not { } windows)
                return false;
            table?.Known = table.Definition.IsSimulated ? [CellRange.All] : windows;
        }

        _ownRows.Clear();
        _lastVersions.Clear();
        if (parts.HasFlag(SectionParts.Timeline) && !TryReadTimeline(ref reader, section, clockMs))
            return false;
        if (header.TimeMs != 0 && mayHaveMoved && table is { Definition.SmoothFields.Count: > 0 })
            MotionArrived?.Invoke(table.Definition, header.TimeMs);
        var removals = header.Datagram == 0 ? reader : new PartReader([0]);
        var isValid =
            header.Datagram == 0
                ? TryReadChanges(ref reader, section, table, clockMs)
                : TryReadUpdates(ref reader, section, header, clockMs);
        if (isValid && section.IsForwarded)
            Forward(head, section, removals);
        foreach (var row in _changed)
        {
            if (isValid && row.IsChanged && table is { Unpack: null } && (isValid = TryDecode(section, row)))
                Put(table, row);
            row.IsChanged = false;
        }

        foreach (var (name, last) in _lastVersions)
        {
            if (isValid && table is { Unpack: null } && (isValid = TryDecode(section, last)) && last.Row is { } row)
                LastVersionArrived?.Invoke(table, row, name != BriefRow);
        }

        return isValid;
    }

    private bool TryReadTimeline(ref PartReader reader, Section section, long clockMs)
    {
        for (var left = reader.Count(); left > 0 && !reader.Failed; left--)
            _ownRows.Add(reader.Count());
        for (int name; (name = reader.Count()) > 0; )
        {
            var last = new Held(name - FirstHeldRow, new int[section.Layout.Lanes.Length]) { ClockMs = clockMs };
            if (section.Rows.TryGetValue(last.Handle, out var held))
            {
                held.CopyTo(last.Values, section.Layout, clockMs);
                last.Tail = held.Tail;
            }

            // Each copy is decoded, so a few bytes must not stand for a large row again and again.
            var isValid = name == BriefRow ? TryGrow(section.Layout.FixedBytes) : held?.TryEnd() == true;
            if (!isValid || !TryReadRecord(ref reader, section.Layout, last))
                return false;
            _lastVersions.Add((name, last));
        }

        return true;
    }

    /// <summary>Writes a reliable section with whole rows, so that its reader needs no baselines.</summary>
    private void Forward(SectionHead head, Section section, PartReader removals)
    {
        (head with { Parts = (head.Parts | SectionParts.Clock) & ~SectionParts.Cells }).Write(_forwarded);
        if (head.Parts.HasFlag(SectionParts.Layout))
            section.WriteLayout(_forwarded);
        _forwarded.Varint((ulong)section.ClockMs);
        if (head.Parts.HasFlag(SectionParts.Timeline))
            ForwardTimeline(section);
        var left = removals.Varint();
        for (_forwarded.Varint(left); left > 0 && !removals.Failed; left--)
            _forwarded.Varint(removals.Varint());
        _forwarded.Varint((ulong)_changed.Count);
        var handle = 0;
        foreach (var row in _changed)
        {
            _forwarded.Signed(row.Handle - handle);
            ForwardRow(section, row.Newest);
            handle = row.Handle;
        }
    }

    private void ForwardTimeline(Section section)
    {
        _forwarded.Varint((ulong)_ownRows.Count);
        foreach (var mark in _ownRows)
            _forwarded.Varint((ulong)mark);
        foreach (var (name, last) in _lastVersions)
        {
            _forwarded.Varint((ulong)name);
            ForwardRow(section, last);
        }

        _forwarded.Varint(0);
    }

    private void ForwardRow(Section section, Version version)
    {
        _forwarded.Raw(MemoryMarshal.AsBytes<int>(section.ValuesOf(version)));
        _forwarded.Varint((ulong)version.Tail.Length);
        if (version.Tail.Length > 0)
            _forwarded.Raw(version.Tail);
    }

    private bool TryReadChanges(ref PartReader reader, Section section, Table? table, long clockMs)
    {
        section.ReliableClockMs = clockMs;
        for (int left = reader.Count(), handle = 0; left > 0 && !reader.Failed; left--)
        {
            if (!section.Rows.Remove(handle += reader.Signed(), out var gone))
                return false;
            section.Moving.Remove(gone);
            gone.IsChanged = false;
            if (gone.Row is null || table is null)
                continue;
            table.Drop(gone.Row);
            if (_ownRows.Contains((2 * handle) + 1))
                OwnRowArrived?.Invoke(table, gone.Row);
        }

        for (int left = reader.Count(), handle = 0; left > 0 && !reader.Failed; left--)
        {
            if (!section.Rows.TryGetValue(handle += reader.Signed(), out var row))
            {
                if (!TryGrow(section.Layout.FixedBytes))
                    return false;
                section.Rows.Add(handle, row = new Held(handle, new int[section.Layout.Lanes.Length]));
            }

            section.Layout.Advance(row.Values, row.ClockMs, clockMs);
            row.ClockMs = clockMs;
            row.Number = Delta;
            row.Updates?.Clear();
            if (section.Rows.Count > rowsMax || !TryReadRecord(ref reader, section.Layout, row))
                return false;
            OnRecord(section, row);
        }

        return true;
    }

    private bool TryReadUpdates(ref PartReader reader, Section section, in DeltaHeader header, long clockMs)
    {
        for (int left = reader.Count(), handle = 0; left > 0 && !reader.Failed; left--)
        {
            var row = section.Rows.GetValueOrDefault(handle += reader.Signed());
            var baseline = FindBaseline(row, reader.Varint(), header);
            if (baseline is null)
            {
                if (!TryReadRecord(ref reader, section.Layout, row: null))
                    return false;
                continue;
            }

            var update = new Version(new int[section.Layout.Lanes.Length])
            {
                ClockMs = clockMs,
                Number = header.Datagram,
            };
            baseline.CopyTo(update.Values, section.Layout, clockMs);
            update.Tail = baseline.Tail;
            if (!TryReadRecord(ref reader, section.Layout, update))
                return false;
            var updates = row!.Updates ??= [];
            // The server's next baseline is this one, or in a datagram that it still follows.
            updates.RemoveRange(0, Math.Max(0, updates.IndexOf(baseline)));
            if (updates.Count > FastLane.InFlightMax)
                updates.RemoveAt(1);
            updates.Add(update);
            OnRecord(section, row);
        }

        return true;
    }

    /// <summary>Returns null if the record is out of date, or has overtaken the delta on which it builds.</summary>
    private Version? FindBaseline(Held? row, ulong name, in DeltaHeader header)
    {
        if (row is null || (row.Updates is [.., var newest] && newest.Number >= header.Datagram))
            return null;
        if (name % 2 == 0)
            return header.AckedDelta + (name / 2) is var delta && row.Number <= delta && delta <= Delta ? row : null;
        for (var i = 0; i < row.Updates?.Count; i++)
        {
            if (row.Updates[i].Number == header.Datagram - (name / 2))
                return row.Updates[i];
        }

        return null;
    }

    private void OnRecord(Section section, Held row)
    {
        if (!section.IsForwarded)
            TrackMotion(section, row);
        MarkChanged(row);
    }

    private static void TrackMotion(Section section, Held row) =>
        _ = section.Layout.IsMoving(row.Newest.Values) ? section.Moving.Add(row) : section.Moving.Remove(row);

    private void Advance(Section section, long clockMs)
    {
        if (clockMs <= section.ClockMs)
            return;
        section.ClockMs = clockMs;
        foreach (var row in section.Moving)
            MarkChanged(row);
    }

    private void MarkChanged(Held row)
    {
        if (!row.IsChanged)
            _changed.Add(row);
        row.IsChanged = true;
    }

    private void Put(Table table, Held row)
    {
        if (row.Row is null)
            return;
        table.Put(row.Row);
        if (_ownRows.Count > 0 && _ownRows.Contains(2 * row.Handle))
            OwnRowArrived?.Invoke(table, row.Row);
    }

    /// <summary>False if the row is malformed. A row on which its own code fails keeps its last version.</summary>
    private bool TryDecode(Section section, Held row)
    {
        var (layout, newest) = (section.Layout, row.Newest);
        var size = layout.HeadBytes + newest.Tail.Length;
        _row = _row.Length < size ? new byte[2 * size] : _row;
        layout.Build(section.ValuesOf(newest), newest.Tail, _row);
        var (table, bytes) = (section.Table!, _row.AsMemory(0, size));
        var decoded = table.ReadRow(bytes.Span);
        // Rounding and dead reckoning give values that the server never had, and so could not try.
        var isInexact = table.Definition.Precisions.Count > 0 || table.Definition.SmoothFields.Count > 0;
        if (decoded is not null && (!isInexact || table.CanHold(decoded)))
        {
            row.Row = decoded;
            return true;
        }

        if (decoded is null && !(isInexact && table.RefusesValues(bytes.Span)))
            return false;
        Skipped?.Invoke(table);
        return true;
    }

    private bool TryGrow(int bytes) => (_creditBytes -= Math.Max(0, bytes)) >= 0;

    /// <summary>Without a row, it skips the record.</summary>
    private bool TryReadRecord(ref PartReader reader, RowLayout layout, Version? row)
    {
        for (int lane = 0, mask = RowLayout.MoreMasks; mask >= RowLayout.MoreMasks; lane += 7)
        {
            mask = reader.Byte();
            for (int bits = mask & ~RowLayout.MoreMasks, i = lane; bits != 0; bits >>= 1, i++)
            {
                if ((bits & 1) == 0)
                    continue;
                if (i < layout.Lanes.Length)
                {
                    var difference = reader.Signed();
                    row?.Values[i] += difference;
                }
                else if (i > layout.Lanes.Length || !TryReadTail(ref reader, row))
                {
                    return false;
                }
            }
        }

        return true;
    }

    private bool TryReadTail(ref PartReader reader, Version? row)
    {
        var length = Math.Min(reader.Count(), 2 * WorldLimits.ValueBytesMax);
        if (row is { Tail: var before })
        {
            if (!TryGrow(length - before.Length))
                return false;
            // Other versions may share the old one.
            row.Tail = new byte[length];
            Array.Copy(before, row.Tail, Math.Min(before.Length, length));
        }

        return ByteRuns.TryApply(ref reader, length, row?.Tail);
    }

    /// <summary>What the connection has brought of one table.</summary>
    private sealed class Section(Table? table, RowLayout layout)
    {
        private readonly int[] _values = new int[layout.Lanes.Length];

        public Table? Table => table;

        public bool IsForwarded => table?.Unpack is not null;

        public RowLayout Layout => layout;

        /// <summary>The newest reading from either lane, at which the rows are shown.</summary>
        public long ClockMs { get; set; }

        public long ReliableClockMs { get; set; }

        public Dictionary<int, Held> Rows { get; } = [];

        public HashSet<Held> Moving { get; } = [];

        /// <summary>A version's lanes at <see cref="ClockMs"/>. They are valid until the next call.</summary>
        public int[] ValuesOf(Version version)
        {
            if (version.ClockMs == ClockMs)
                return version.Values;
            version.CopyTo(_values, layout, ClockMs);
            return _values;
        }

        public void WriteLayout(PartWriter to)
        {
            to.Text(table?.Definition.Name ?? "");
            layout.Write(to);
        }
    }

    /// <summary>A row at a reading of its table's clock, and the number of its delta or datagram.</summary>
    private class Version(int[] values)
    {
        public readonly int[] Values = values;
        public byte[] Tail = [];
        public long ClockMs;
        public uint Number;

        public void CopyTo(int[] later, RowLayout layout, long clockMs)
        {
            Values.AsSpan().CopyTo(later);
            layout.Advance(later, ClockMs, clockMs);
        }
    }

    /// <summary>A row's last reliable version, and its updates from datagrams since then, oldest first.</summary>
    private sealed class Held(int handle, int[] values) : Version(values)
    {
        public readonly int Handle = handle;
        public List<Version>? Updates;
        public object? Row;
        public bool IsChanged;
        private bool _hasEnded;

        public Version Newest => Updates is [.., var last] ? last : this;

        /// <summary>Returns false if it has had a last version already.</summary>
        public bool TryEnd() => !_hasEnded && (_hasEnded = true);
    }
}
