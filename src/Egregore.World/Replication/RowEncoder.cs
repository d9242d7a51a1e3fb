using System.Buffers.Binary;
using Egregore.World.Journal;

namespace Egregore.World.Replication;

/// <summary>A row as clients hold it. It never changes, and all viewers share it.</summary>
/// <param name="values">Its lanes.</param>
/// <param name="tail">Its strings and lists.</param>
/// <param name="clockMs">The reading of the table's clock at which it had these values.</param>
/// <param name="isMoving">Whether it has a velocity.</param>
internal sealed class RowVersion(int[] values, byte[] tail, long clockMs, bool isMoving)
{
    public int[] Values => values;

    public byte[] Tail => tail;

    public long ClockMs => clockMs;

    public bool IsMoving => isMoving;

    /// <summary>In one flush, the record that turns this version into the row's current one.</summary>
    public (long Flush, Range Bytes) Update;

    /// <summary>In one flush, the record of this version for clients that lack the row.</summary>
    public (long Flush, Range Bytes) Whole;
}

/// <summary>
/// The server's side of a <see cref="RowLayout"/>: it takes rows apart, and writes their differences.
/// </summary>
internal sealed class RowEncoder
{
    // Keeps the products of dead reckoning within the 53 bits that JavaScript computes exactly.
    private const int VelocityMax = 1 << 24;

    private readonly Source[] _sources;

    // The lanes that hold the form of a rotation.
    private readonly int[] _rotations;
    private readonly bool _alignsTailTo8;
    private readonly int[] _values;
    private readonly int[] _predicted;
    private readonly double[] _exact;

    public RowEncoder(TableDefinition table)
    {
        var type = TypeLayout.Of(table.Schema);
        var fields = type.Members.FindAll(field => !field.IsGone);
        var vtableBytes = 4 + (2 * fields.Select(field => (int)field.Number + 1).DefaultIfEmpty().Max());
        var root = (4 + vtableBytes + 7) & ~7;
        var head = new byte[root + 8];
        List<(Lane Lane, Source Source)> smooth = [],
            others = [];
        foreach (var field in fields)
        {
            var (slot, shape) = (4 + (2 * (int)field.Number), FieldShape.Of(field.Type, type));
            var offset = head.Length;
            Array.Resize(ref head, offset + (((shape?.Size ?? 4) + 7) & ~7));
            // A field that equals its default is absent, and all of its lanes are then 0.
            if (shape is not null && (shape.IsStruct ? field.IsNeverNull : field.Default is "" or "0" or "false"))
                BinaryPrimitives.WriteUInt16LittleEndian(head.AsSpan(4 + slot), (ushort)(offset - root));
            else
                others.Add((new(LaneType.UInt16, 4 + slot, offset - root), new(slot, 0, Origin.Presence)));
            if (shape is null)
            {
                others.Add((new(LaneType.Int32, offset), new(slot, 0, Origin.Reference)));
                _alignsTailTo8 |=
                    field.Type is not ("string" or "[string]")
                    && FieldShape.Of(field.Type.Trim('[', ']'), type)?.Alignment is null or 8;
            }

            foreach (var number in shape?.Numbers(field.Name) ?? [])
                Add(table, number, slot, offset, smooth, others);
        }

        BinaryPrimitives.WriteInt32LittleEndian(head, root);
        BinaryPrimitives.WriteUInt16LittleEndian(head.AsSpan(4), (ushort)vtableBytes);
        BinaryPrimitives.WriteUInt16LittleEndian(head.AsSpan(6), (ushort)(head.Length - root));
        BinaryPrimitives.WriteInt32LittleEndian(head.AsSpan(root), root - 4);
        var velocities = Enumerable.Repeat((new Lane(LaneType.None, 0), default(Source)), smooth.Count);
        (Lane Lane, Source Source)[] all = [.. smooth, .. velocities, .. others];
        Layout = new RowLayout(head, Array.ConvertAll(all, one => one.Lane), smooth.Count);
        _sources = Array.ConvertAll(all, one => one.Source);
        _rotations = [.. Enumerable.Range(0, all.Length).Where(i => all[i].Lane.Type == LaneType.Rotation)];
        (_values, _predicted, _exact) = (new int[all.Length], new int[all.Length], new double[smooth.Count]);
    }

    private enum Origin
    {
        None,
        Exact,
        Quantized,
        Presence,
        Reference,

        /// <summary>A part of a quaternion. No velocity predicts it, since that costs as much as it saves.</summary>
        Rotation,

        /// <summary>It is 0 unless the row's <see cref="CoarseField"/> is exact.</summary>
        Omitted,
    }

    public RowLayout Layout { get; }

    /// <summary>Takes a row apart.</summary>
    /// <param name="row">Its FlatBuffer, as the generated code writes it.</param>
    /// <param name="isExact">Whether clients get all of its <see cref="CoarseField"/>.</param>
    /// <param name="last">What clients hold of it; null for a new row.</param>
    /// <param name="motion">
    /// Two numbers for each smoothed lane, which this method keeps up to date: its exact value, and its last speed.
    /// </param>
    /// <param name="clockMs">The table's clock.</param>
    /// <param name="stepMs">How far that has advanced in this flush.</param>
    /// <returns><paramref name="last"/>, if clients predict the row well enough.</returns>
    public RowVersion Encode(
        Span<byte> row,
        bool isExact,
        RowVersion? last,
        Span<double> motion,
        long clockMs,
        long stepMs
    )
    {
        var tail = Split(row, isExact);
        var (count, isKnown) = (Layout.SmoothCount, last is not null);
        var isSameTail = last is not null && tail.SequenceEqual(last.Tail);
        Predict(last, clockMs);
        foreach (var lane in _rotations)
            PackRotation(lane, isExact && _sources[lane].IsCoarse);
        isKnown &= isSameTail && _values.AsSpan(2 * count).SequenceEqual(_predicted.AsSpan(2 * count));
        for (var i = 0; i < count; i++)
        {
            var (tolerance, velocity) = (_sources[i].Origin == Origin.Quantized ? 1 : 0, _predicted[count + i]);
            isKnown &= Math.Abs(_predicted[i] - _exact[i]) <= tolerance;
            // An exact field has no velocity either, so that it cannot drift from where it has come to rest.
            if (_sources[i].Origin is Origin.Rotation or Origin.None || (isExact && _sources[i].IsCoarse))
            {
                isKnown &= velocity == 0;
                velocity = 0;
            }
            else if (last is not null && stepMs > 0)
            {
                // A velocity is adopted once it has held for two steps, so a jump or a scuffle does not become one.
                var speed = (_exact[i] - motion[i]) * 1_000 / stepMs;
                var isSteady = Math.Abs(speed - motion[count + i]) * stepMs <= tolerance * 500;
                isKnown &= speed != 0 || velocity == 0;
                velocity =
                    speed == 0 || (isSteady && Math.Abs(speed) < VelocityMax) ? (int)Math.Round(speed) : velocity;
                motion[count + i] = speed;
            }

            (motion[i], _values[count + i]) = (_exact[i], velocity);
        }

        return isKnown
            ? last!
            : new RowVersion([.. _values], isSameTail ? last!.Tail : tail.ToArray(), clockMs, Layout.IsMoving(_values));
    }

    /// <summary>Writes the record that turns one version into another, at a reading of the table's clock.</summary>
    /// <param name="had">Null if the client lacks the row.</param>
    /// <param name="version">The version to send.</param>
    /// <param name="clockMs">The table's clock.</param>
    /// <param name="writer">Receives masks, each followed by the differences of its lanes, and then the tail's.</param>
    public void WriteRecord(RowVersion? had, RowVersion version, long clockMs, PartWriter writer)
    {
        Predict(version, clockMs);
        _predicted.CopyTo(_values, 0);
        Predict(had, clockMs);
        // A handle and one mask are too few bytes for a wide row, so it is sent with all masks and an empty tail.
        var isWide = Layout.FixedBytes > 2 * RowLayout.ExpansionMax;
        // The tail has the bit after the last lane's.
        var hasTail = had is null ? version.Tail.Length > 0 || isWide : had.Tail != version.Tail;
        var last = _values.Length;
        while (!hasTail && last > 0 && (last == _values.Length || _values[last] == _predicted[last]))
            last--;
        for (var first = 0; first <= last; first += 7)
        {
            var (maskAt, mask) = (writer.Length, first + 7 <= last ? RowLayout.MoreMasks : 0);
            writer.Byte(0);
            for (var i = first; i < first + 7 && i <= last; i++)
            {
                if (i < _values.Length ? _values[i] == _predicted[i] : !hasTail)
                    continue;
                mask |= 1 << (i - first);
                if (i < _values.Length)
                    writer.Signed(_values[i] - _predicted[i]);
                else
                    ByteRuns.Write(had?.Tail, version.Tail, writer);
            }

            writer.Written.Span[maskAt] = (byte)mask;
        }
    }

    private static void Add(
        TableDefinition table,
        FieldShape.Number number,
        int slot,
        int fieldOffset,
        List<(Lane, Source)> smooth,
        List<(Lane, Source)> others
    )
    {
        // It holds the destination of a walk. The row's own seat gets it with its corrections.
        if (table.IsFogged && number.Struct == "BodyMemory")
            return;
        var (type, offset) = (number.Type, fieldOffset + number.Offset);
        var step = table.Precisions.FirstOrDefault(one => IsIn(one.Key)).Value * number.PerUnit;
        var isReal = type is LaneType.Float32 or LaneType.Float64;
        // A position's step is a power of two, so that whole and half units stay exact.
        step =
            isReal || step < 1 ? step
            : number.PerUnit == 1 ? Math.Floor(step)
            : Math.ScaleB(1, Math.ILogB(step));
        var isSmooth = table.SmoothFields.Any(IsIn);
        var lanes = isSmooth ? smooth : others;
        var origin = table.Coarse.Omitted.Any(IsIn) ? Origin.Omitted : Origin.Exact;
        var source = new Source(slot, number.Offset, origin, IsCoarse: IsIn(table.Coarse.Name));
        // The clients of a rollback room compute with its simulated tables, so those are not rounded by default.
        if (number.QuaternionPart is { } part && isSmooth && !table.IsSimulated)
        {
            smooth.Add((new(LaneType.None, offset), source with { Origin = Origin.Rotation }));
            var form = new Lane(LaneType.Rotation, offset - (part * sizeof(float)), SmallestThree.StepFor(step));
            if (part == SmallestThree.Parts - 1)
                smooth.Add((form, source with { Origin = Origin.None }));
        }
        else if (isReal ? step > 0 : step > 1 && number.Size <= 4)
        {
            lanes.Add((new(type, offset, step), source with { Origin = Origin.Quantized }));
        }
        else if (type <= LaneType.Int32 && number.Size <= 4)
        {
            lanes.Add((new(type, offset), source));
        }
        else
        {
            // Its bits, which no velocity predicts. Only the low half of a time advances with the table's clock.
            for (var at = 0; at < number.Size; at += 4)
            {
                lanes = at == 0 && number.Path == table.Coarse.Time ? smooth : others;
                lanes.Add((new(LaneType.Int32, offset + at), source with { Offset = number.Offset + at }));
            }
        }

        bool IsIn(string field) => $"{number.Path}.".StartsWith($"{field}.", StringComparison.Ordinal);
    }

    /// <summary>Replaces the bits of a quaternion with its smallest three, unless clients already have it.</summary>
    /// <param name="lane">The lane of its form.</param>
    /// <param name="isExact">Whether to keep the bits in any case.</param>
    private void PackRotation(int lane, bool isExact)
    {
        var (first, step) = (lane - SmallestThree.Parts, Layout.Lanes[lane].Step);
        var parts = _values.AsSpan(first, SmallestThree.Parts);
        var rotation = SmallestThree.Unpack(parts, SmallestThree.Exact, step);
        var isKnown = rotation == SmallestThree.Unpack(_predicted.AsSpan(first), _predicted[lane], step);
        if (isExact)
            _values[lane] = SmallestThree.Exact;
        else if (isKnown)
            _predicted.AsSpan(first..(lane + 1)).CopyTo(_values.AsSpan(first));
        else
            _values[lane] = SmallestThree.Pack(rotation, step, parts);
        for (var i = first; i <= lane; i++)
            _exact[i] = _values[i];
    }

    private void Predict(RowVersion? version, long clockMs)
    {
        if (version is null)
            Array.Clear(_predicted);
        else
            version.Values.CopyTo(_predicted, 0);
        if (version is { IsMoving: true })
            Layout.Advance(_predicted, version.ClockMs, clockMs);
    }

    /// <summary>Reads the lanes, and returns the tail. It may overwrite the bytes before that.</summary>
    private Span<byte> Split(Span<byte> row, bool isExact)
    {
        var table = BinaryPrimitives.ReadInt32LittleEndian(row);
        var vtable = row[(table - BinaryPrimitives.ReadInt32LittleEndian(row[table..]))..];
        var end = table + BinaryPrimitives.ReadUInt16LittleEndian(vtable[2..]);
        vtable = vtable[..BinaryPrimitives.ReadUInt16LittleEndian(vtable)];
        var tailAt = _alignsTailTo8 ? end & ~7 : Math.Min((end + 3) & ~3, row.Length);
        for (var i = 0; i < _sources.Length; i++)
        {
            var ((slot, offset, origin, _), lane) = (_sources[i], Layout.Lanes[i]);
            var field = origin != Origin.None && slot < vtable.Length ? vtable[slot] | (vtable[slot + 1] << 8) : 0;
            var at = table + field + offset;
            var value =
                field == 0 || (origin == Origin.Omitted && !isExact) ? 0
                : origin == Origin.Presence ? 1
                : origin == Origin.Reference
                    ? at + BinaryPrimitives.ReadInt32LittleEndian(row[at..]) - tailAt + Layout.HeadBytes - lane.Offset
                : origin == Origin.Rotation ? Read(LaneType.Int32, row[at..])
                : origin != Origin.Quantized ? Read(lane.Type, row[at..])
                : Math.Clamp(Read(lane.Type, row[at..]) / lane.Step, int.MinValue, int.MaxValue);
            // NaN has no multiple of a step.
            value = double.IsNaN(value) ? 0 : value;
            _values[i] = (int)Math.Round(value);
            if (i < _exact.Length)
                _exact[i] = value;
        }

        row[Math.Min(tailAt, end)..end].Clear();
        return row.Length > end ? row[tailAt..] : [];
    }

    private static double Read(LaneType type, ReadOnlySpan<byte> bytes) =>
        type switch
        {
            LaneType.Int8 => (sbyte)bytes[0],
            LaneType.UInt8 => bytes[0],
            LaneType.Int16 => BinaryPrimitives.ReadInt16LittleEndian(bytes),
            LaneType.UInt16 => BinaryPrimitives.ReadUInt16LittleEndian(bytes),
            LaneType.Int32 => BinaryPrimitives.ReadInt32LittleEndian(bytes),
            LaneType.UInt32 => (double)BinaryPrimitives.ReadUInt32LittleEndian(bytes),
            LaneType.Float32 => (double)BinaryPrimitives.ReadSingleLittleEndian(bytes),
            _ => BinaryPrimitives.ReadDoubleLittleEndian(bytes),
        };

    /// <summary>
    /// Where a lane comes from: its field's place in the vtable, its offset within that field, and whether that is the
    /// table's <see cref="CoarseField"/>.
    /// </summary>
    private readonly record struct Source(int Slot, int Offset, Origin Origin, bool IsCoarse = false);
}
