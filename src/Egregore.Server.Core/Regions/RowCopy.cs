using Egregore.Server.Core.Shared;
using Egregore.World;

namespace Egregore.Server.Core.Regions;

/// <summary>
/// Copies all shared rows from home to a region that joins, a page at a time, in the order of their entries' keys. Use
/// it in a transaction of the shared rows.
/// </summary>
internal sealed class RowCopy(SharedRows rows)
{
    private const int PageRowsMax = 2_000;

    private readonly Table[] _tables =
    [
        .. rows
            .Db.Tables.ToArray()
            .Where(table => SharedSchema.IsStored(table.Definition) && !AutoKeyRanges.IsCounters(table))
            .OrderBy(table => table.Definition.Id),
    ];

    /// <summary>At home: the page after a key.</summary>
    public RowPage Read(byte[] copied)
    {
        var table = Array.Find(_tables, table => IsBefore(copied, RangeOf(table).To)) ?? _tables[^1];
        var found = Scan(table, RestOf(table, copied) with { CountMax = PageRowsMax + 1 });
        List<RowUpdate> page = [];
        for (var bytes = 0; page.Count < Math.Min(found.Count, PageRowsMax) && bytes < ChangeFeed.BatchBytesMax; )
        {
            page.Add(RowUpdates.Encode(table, before: null, found[page.Count]));
            bytes += page[^1].After.Length;
        }

        return new RowPage
        {
            TableId = table.Definition.Id,
            Rows = [.. page],
            IsLast = page.Count == found.Count,
        };
    }

    /// <summary>In the region: replaces its rows in the page's range.</summary>
    /// <returns>The state after that page.</returns>
    public ReplicaState Write(ReplicaState state, RowPage page)
    {
        var table = rows.Db.FindDurable(page.TableId)!;
        var fresh = page.Rows.Select(row => RowUpdates.Decode(table, row.After.Span)).ToList();
        var range = RestOf(table, state.Copied.ToArray());
        var copied = page.IsLast ? range.To : StoredRow.KeyOf(table, fresh[^1]);
        var keys = fresh.Select(row => StoredRow.KeyOf(table, row)).ToHashSet(EntryKeys.Comparer);
        foreach (var stale in Scan(table, page.IsLast ? range : range with { To = copied }))
        {
            if (!keys.Contains(StoredRow.KeyOf(table, stale)))
                table.Drop(stale);
        }

        foreach (var row in fresh)
        {
            table.Put(row);
            AutoKeyRanges.Skip(table, row, state.Slot);
        }

        return state with
        {
            Copied = copied,
            IsCopying = !page.IsLast || table != _tables[^1],
        };
    }

    private static bool IsBefore(byte[] one, byte[] other) => EntryKeys.Comparer.Compare(one, other) < 0;

    private static KeyRange RangeOf(Table table) => EntryKeys.Under(EntryKeys.Of(table.Definition.Id, EntryKeys.Row));

    private static KeyRange RestOf(Table table, byte[] copied) =>
        RangeOf(table) is var all && IsBefore(copied, all.From) ? all : all with { From = [.. copied, 0] };

    private List<object> Scan(Table table, KeyRange range)
    {
        if (table.Source is not null)
        {
            var entries = rows.Cache.Scan(rows.GenerationOf(table).Move(range));
            return entries.ConvertAll(entry => StoredRow.Decode(table, entry.Value!));
        }

        // A table that stays in memory bypasses the cache.
        return
        [
            .. table
                .Objects.Select(row => (Key: StoredRow.KeyOf(table, row), Row: row))
                .Where(one => !IsBefore(one.Key, range.From) && IsBefore(one.Key, range.To))
                .OrderBy(one => one.Key, EntryKeys.Comparer)
                .Take(range.CountMax)
                .Select(one => one.Row),
        ];
    }
}
