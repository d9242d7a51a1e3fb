using Egregore.Browser.Format;
using Egregore.World;
using Egregore.World.Client;

namespace Egregore.Browser;

/// <summary>Turns the changes of a cache into records for the page.</summary>
internal sealed class RowFeed
{
    private readonly ClientCache _cache;
    private readonly FrameRecords _records;
    private ChangeTiming _timing;

    /// <param name="cache">The source of the rows.</param>
    /// <param name="tables">The names of the tables that the page wants. Records name a table by its index.</param>
    /// <param name="records">Receives the changes.</param>
    public RowFeed(ClientCache cache, string[] tables, FrameRecords records)
    {
        _cache = cache;
        _records = records;
        for (var i = 0; i < tables.Length; i++)
            Watch(tables[i], i);
        cache.Forward(
            delta => delta.Span.CopyTo(records.Add(RecordType.Forwarded, IsMuted ? 1 : 0, delta.Length)),
            table => records.Add(RecordType.ForwardingEnd, Array.IndexOf(tables, table.Name), 0)
        );
    }

    /// <summary>While true, changes are not reported, because the rows come from the page.</summary>
    public bool IsMuted { get; set; }

    private void Watch(string name, int index)
    {
        var game = _cache.Db.Definition;
        var table = game.Tables.FirstOrDefault(table => table.Name == name)
            ?? throw new ArgumentException($"{game.Name} has no table {name}.", nameof(name));
        _cache.Watch(table, (row, isThere) =>
        {
            if (IsMuted)
                return;
            if (_timing != _cache.Timing)
            {
                _timing = _cache.Timing;
                _records.Add(
                    RecordType.RowTime,
                    new RowTimeHead { AtMs = _timing.AtMs, Kind = (uint)_timing.Kind },
                    ""
                );
            }

            row.Span.CopyTo(_records.Add(isThere ? RecordType.Row : RecordType.RowGone, index, row.Length));
        });
    }
}
