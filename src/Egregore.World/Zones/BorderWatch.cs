using System.ComponentModel;
using Egregore.Protocol;
using Egregore.World.Journal;

namespace Egregore.World.Zones;

/// <summary>
/// Collects the updates that a zone sends to a neighbour: the rows near the border, and the players there with their
/// rows. It sends the full state first, in parts, and then only changes.
/// </summary>
/// <remarks>Use it on the world's thread only.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BorderWatch
{
    private const int UpdateBytesMax = 256 * 1024;
    private const int PlayerBytesMax = 2 * 1024 * 1024;
    private const int CellsAtOnceMax = 256;

    private readonly Database _db;
    private readonly PlayerHandoffs _players;
    private readonly ZoneMap _map;
    private readonly ZoneId _neighbour;
    private readonly int _cells;
    private readonly Queue<Cell> _unsent = [];
    private readonly Dictionary<PeerId, uint> _sent = [];
    private readonly HashSet<PeerId> _changed = [];
    private readonly PartWriter _changes = new();

    internal BorderWatch(Database db, ZoneMap map, PlayerHandoffs players, ZoneId neighbour, int cells)
    {
        _db = db;
        _map = map;
        _players = players;
        _neighbour = neighbour;
        _cells = cells;
        Restart();
    }

    /// <summary>Starts over with all rows, because the neighbour may have missed an update.</summary>
    public void Restart()
    {
        _changes.Clear();
        _changed.UnionWith(_sent.Keys);
        _unsent.Clear();
        foreach (var cell in _map.Strip(_neighbour, _cells))
        {
            _unsent.Enqueue(cell);
        }
    }

    /// <summary>
    /// The next update, with about 256 KiB of cells and 2 MiB of players at most; null if there is none. Call it within
    /// <see cref="BorderMirror.ReadDurable"/>.
    /// </summary>
    /// <param name="players">Players in the zone who can be seen from the neighbour; a set, if they are many.</param>
    public BorderNews? Take(IReadOnlyCollection<PeerId> players)
    {
        var rows = new PartWriter();
        rows.Raw(_changes.Written.Span);
        _changes.Clear();
        var cells = new List<Cell>();
        while (cells.Count < CellsAtOnceMax && rows.Length < UpdateBytesMax && _unsent.TryDequeue(out var cell))
        {
            cells.Add(cell);
            foreach (var table in _db.Tables)
            {
                Write(rows, table.RowsAtHomeIn(cell).Select(row => (table, row)));
            }
        }
        var updates = new List<BorderPlayer>();
        foreach ((var departed, var number) in _sent.Where(known => !players.Contains(known.Key)).ToArray())
        {
            _sent.Remove(departed);
            _changed.Remove(departed);
            updates.Add(new BorderPlayer(departed, number, false, default));
        }
        var playerBytes = 0;
        var own = new PartWriter();
        foreach (var player in players.Where(player => !_sent.ContainsKey(player) || _changed.Contains(player)))
        {
            own.Clear();
            Write(own, _players.RowsOf(player));
            _sent[player] = _players.WhereIs(player)?.Number ?? 0;
            updates.Add(new BorderPlayer(player, _sent[player], true, own.Written.ToArray()));
            _changed.Remove(player);
            if ((playerBytes += own.Length) > PlayerBytesMax)
                break;
        }
        return rows.Length + cells.Count + updates.Count == 0 ? null : new BorderNews(cells, rows.Written, updates);
    }

    internal static void Write(PartWriter part, IEnumerable<(Table Table, object Row)> rows)
    {
        foreach ((var table, var row) in rows)
        {
            Write(part, new RowChange(table, null, row));
        }
    }

    /// <summary>Records a durable change.</summary>
    internal void Record(in RowChange change)
    {
        // A row that changes its seat leaves one player or cell, and joins another.
        foreach (var row in (ReadOnlySpan<object?>)[change.Before, change.After])
        {
            if (row is not null && change.Table.OwnerOf(row) is { } owner && _sent.ContainsKey(owner))
                _changed.Add(owner);
        }

        var isNear = IsNear(change.Table, change.After);
        if (!isNear && !IsNear(change.Table, change.Before))
            return;
        if (_changes.Length > UpdateBytesMax)
            Restart();
        // A row that has moved out of range is deleted in the neighbour.
        Write(_changes, isNear ? change : change with { After = null });
    }

    private bool IsNear(Table table, object? row) =>
        row is not null
        && table.HomeCellOf(row) is { } cell
        && _map.Of(cell) == _map.Here
        && _map.Outside(_neighbour, cell) <= _cells;

    private static void Write(PartWriter part, in RowChange change) =>
        part.Advance(ChangeWriter.Write(change, part.GetSpan(ChangeWriter.SizeMax(change))));
}
