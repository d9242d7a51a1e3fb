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

    // At 20 flushes a second, this is what a hidden tab reads.
    private const int BytesMax = 200 * 1_024;

    private readonly List<(Feed Feed, int Number, Range Rows)> _blocks = [];
    private readonly List<LoadedRow> _rows = [];
    private int _handles;
    private int _bytes;

    /// <summary>How many rows it has encoded in this flush.</summary>
    public int Count => _rows.Count;

    /// <summary>Adds the slice's rows that a view lacks to its next section. Returns how many.</summary>
    /// <param name="view">A view with unsent blocks.</param>
    /// <param name="records">Receives the records of further blocks.</param>
    public int ChooseFor(View view, PartWriter records)
    {
        var (unsent, before) = (view.UnsentBlocks!, view.Chosen.Count);
        foreach (var (feed, number, rows) in _blocks)
        {
            if (feed == view.Feed && unsent.TryTake(number))
                Choose(view, rows);
        }

        while (_handles < RowsMax && _bytes < BytesMax && unsent.First is { } number && unsent.TryTake(number))
            Choose(view, Encode(view, number, records));
        return view.Chosen.Count - before;
    }

    public void Clear()
    {
        _blocks.Clear();
        _rows.Clear();
        (_handles, _bytes) = (0, 0);
    }

    private Range Encode(View view, int block, PartWriter records)
    {
        var (feed, first) = (view.Feed, _rows.Count);
        foreach (var handle in UnsentBlocks.HandlesOf(block))
        {
            _handles++;
            if (feed.VersionAt(view.Audience!, handle) is not { } version)
                continue;
            var start = records.Length;
            feed.Encoder.WriteRecord(null, version, feed.ClockMs, records);
            _bytes += records.Length - start;
            _rows.Add(new(handle, start..records.Length, version.Tail.Length, version.IsMoving));
        }

        _blocks.Add((feed, block, first.._rows.Count));
        return first.._rows.Count;
    }

    private void Choose(View view, Range rows)
    {
        for (var i = rows.Start.Value; i < rows.End.Value; i++)
        {
            view.Chosen.Add((_rows[i].Handle, _rows[i].Record, null));
            view.MovingCount += _rows[i].IsMoving ? 1 : 0;
            view.Viewer.LoadedBytes += Feed.BytesPerRead + _rows[i].TailBytes;
        }
    }

    private readonly record struct LoadedRow(int Handle, Range Record, int TailBytes, bool IsMoving);
}
