using Egregore.Protocol;

namespace Egregore.World;

/// <summary>The rows of a table with a radius, by their cells in the <see cref="LooseGrid"/>.</summary>
internal sealed class RadiusIndex<TRow, TKey>
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull
{
    private readonly TableIndex<TRow, TKey, Cell>[] _levels = new TableIndex<TRow, TKey, Cell>[LooseGrid.Levels];
    private readonly Func<TRow, double> _radiusOf;

    public RadiusIndex(Func<TRow, double> radiusOf, Func<TRow, Cell> cellOf, KeyCodec<TKey> keys)
    {
        _radiusOf = radiusOf;
        for (var i = 0; i < _levels.Length; i++)
        {
            var level = i;
            _levels[i] = new("", row => LooseGrid.CellOn(level, cellOf(row)), KeyCodec.For<Cell>(), keys);
        }
    }

    public TableIndex<TRow, TKey, Cell> this[int level] => _levels[level];

    public int LevelOf(TRow row) => LooseGrid.LevelOf(_radiusOf(row));

    public void Change(TKey key, TRow? before, TRow? after)
    {
        var from = LevelOf((before ?? after)!);
        var to = before is null || after is null ? from : LevelOf(after);
        _levels[from].Change(key, before, from == to ? after : null);
        if (from != to)
            _levels[to].Change(key, before: null, after);
    }
}
