using System.Runtime.InteropServices;
using Egregore.World.Journal;

namespace Egregore.World.Replication;

/// <summary>The blocks of large tables that one flush encodes for joining viewers.</summary>
/// <remarks>
/// The viewer that has waited longest chooses the blocks, and every other one takes those that it lacks. So a crowd
/// that returns after a restart shares the work, as queries share a circular scan in a database.
/// </remarks>
internal sealed class LoadSlice
{
    // These took 1 ms, and up to 12 ms before the JIT had optimized the code.
    private const int RowsMax = 2_048;

    // Encoding a row takes as long as skipping this many handles.
    private const int RowCost = 16;

    // At 20 flushes a second, this is what a hidden tab reads.
    private const int BytesMax = 200 * 1_024;

    // Those in which no row was skipped.
    private readonly List<(Audience? Audience, int Number, Range Rows)> _wholeBlocks = [];
    private readonly List<LoadedRow> _rows = [];
    private int _cost;
    private int _bytes;

    /// <summary>How many rows it has encoded in this flush.</summary>
    public int Count => _rows.Count;

    private bool IsFull => _cost >= RowsMax * RowCost || _bytes >= BytesMax;

    /// <summary>Adds the slice's rows that a view lacks to its next section. Returns how many.</summary>
    /// <param name="view">A view with unsent blocks.</param>
    /// <param name="records">Receives the records of further blocks.</param>
    public int ChooseFor(View view, PartWriter records)
    {
        var (unsent, before) = (view.UnsentBlocks!, view.Chosen.Count);
        unsent.Begin(view.Audience?.HandleCount ?? 0);
        foreach (var (audience, number, rows) in _wholeBlocks)
        {
            if (audience == view.Audience && unsent.TryTake(number))
                Choose(view, rows);
        }

        while (!IsFull && unsent.First is { } number && unsent.TryTake(number))
            Choose(view, Encode(view, number, records));
        return view.Chosen.Count - before;
    }

    public void Clear()
    {
        _wholeBlocks.Clear();
        _rows.Clear();
        (_cost, _bytes) = (0, 0);
    }

    private static bool IsFor(View view, Member? member) => member is null || member.Channel.Views.Contains(view);

    private Range Encode(View view, int block, PartWriter records)
    {
        var (feed, first, isWhole) = (view.Feed, _rows.Count, true);
        foreach (var handle in UnsentBlocks.HandlesOf(block))
        {
            var member = view.Audience?.At(handle);
            var isWanted = IsFor(view, member);
            var version = isWanted ? member?.Entry.Version ?? feed.UntouchedAt(handle) : null;
            isWhole &= isWanted;
            _cost += version is null ? 1 : RowCost;
            if (version is null)
                continue;
            var start = records.Length;
            feed.Encoder.WriteRecord(null, version, feed.ClockMs, records);
            _bytes += records.Length - start;
            _rows.Add(new(handle, member, start..records.Length, version.Tail.Length, version.IsMoving));
        }

        if (isWhole)
            _wholeBlocks.Add((view.Audience, block, first.._rows.Count));
        return first.._rows.Count;
    }

    private void Choose(View view, Range rows)
    {
        foreach (var row in CollectionsMarshal.AsSpan(_rows)[rows])
        {
            if (!IsFor(view, row.Member))
                continue;
            view.Chosen.Add((row.Handle, row.Record, null));
            view.MovingCount += row.IsMoving ? 1 : 0;
            view.Viewer.LoadedBytes += Feed.BytesPerRead + row.TailBytes;
        }
    }

    /// <summary>An untouched row has no member.</summary>
    private readonly record struct LoadedRow(int Handle, Member? Member, Range Record, int TailBytes, bool IsMoving);
}
