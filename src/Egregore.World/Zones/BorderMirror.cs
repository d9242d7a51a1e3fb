using System.ComponentModel;
using Egregore.World.Journal;

namespace Egregore.World.Zones;

/// <summary>
/// Copies the rows near a border in both directions. A neighbour's update changes only the copies of that neighbour's
/// rows, never a row of this zone.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BorderMirror
{
    private readonly Transactor _transactor;
    private readonly ZoneMap _map;
    private readonly PlayerHandoffs _players;
    private readonly List<BorderWatch> _watches = [];
    private readonly List<RowChange> _inFlight = [];

    internal BorderMirror(Transactor transactor, ZoneMap map, PlayerHandoffs players) =>
        (_transactor, _map, _players) = (transactor, map, players);

    /// <summary>Starts collecting the border updates for a neighbour.</summary>
    /// <param name="neighbour">The neighbouring zone.</param>
    /// <param name="cells">How far its players can see across the border, in cells.</param>
    public BorderWatch Watch(ZoneId neighbour, int cells)
    {
        _watches.Add(new BorderWatch(_transactor.Db, _map, _players, neighbour, cells));
        return _watches[^1];
    }

    /// <summary>
    /// Runs code that takes the watches' updates. Meanwhile the tables have only what is durable, since a neighbour
    /// shows its copies to players, and stores what its reducers conclude from them.
    /// </summary>
    internal void ReadDurable(Action<long> read, long nowMs)
    {
        if (_watches.Count > 0)
            _transactor.Journal.CopyChanges(_inFlight);
        for (var i = _inFlight.Count - 1; i >= 0; i--)
            _inFlight[i].Table.Swap(_inFlight[i].After, _inFlight[i].Before);
        read(nowMs);
        foreach (var change in _inFlight)
            change.Table.Swap(change.Before, change.After);
        _inFlight.Clear();
    }

    /// <summary>Applies a neighbour's update.</summary>
    public void Apply(BorderNews news, ZoneId from, long nowMs)
    {
        _transactor.Advance(nowMs);
        _transactor.Write(() =>
        {
            Replace(news.Rows, from, table => news.Cells.SelectMany(table.RowsAtHomeIn));
            foreach (var player in news.Players.Where(IsNewer))
            {
                Replace(player.Rows, from, table => table.RowsOf(player.Peer));
                UpdateGhost(player, from);
            }
        });
    }

    /// <summary>Deletes the copies of controlled rows whose seats are no longer in sight.</summary>
    internal void ForgetAbsentSeats()
    {
        var copies = (
            from table in _transactor.Db.Tables.ToArray()
            where table.Definition.IsControlled
            from row in table.Objects
            where table.SeatOf(row) is { } seat && _transactor.Simulation.Avatars.Get(seat) is null
            where !_transactor.Db.Partition!.Owns(table, row)
            select (table, row)
        ).ToArray();
        if (copies.Length > 0)
            _transactor.Write(() => ZonePartition.Drop(copies));
    }

    internal void Unwatch(BorderWatch watch) => _watches.Remove(watch);

    /// <summary>Passes durable changes to the watches.</summary>
    internal void Record(List<RowChange> changes)
    {
        foreach (var watch in _watches)
        {
            foreach (var change in changes)
                watch.Record(change);
        }
    }

    /// <summary>Deletes the copies of players' rows. Their zones report them again if they are still near.</summary>
    internal void RemoveGhosts(IEnumerable<PeerId> players, long nowMs)
    {
        var ghosts =
            from player in players
            let known = _players.Moved.Find(player)
            where known is { Zone.Length: > 0, Parcel.Length: 0 }
            select new BorderPlayer(player, known.Number, IsThere: false, default);
        Apply(new BorderNews([], default, [.. ghosts]), _map.Here, nowMs);
    }

    /// <summary>Records where a visible player is, so that reducers cannot write its rows.</summary>
    private void UpdateGhost(BorderPlayer player, ZoneId from)
    {
        var known = _players.Moved.Find(player.Peer);
        if (!player.IsThere)
        {
            // Keep the record of a player who has crossed a border: it is looked up here when the main world forwards
            // the player from zone to zone.
            if (known is { Number: 0 })
                ((Table)_players.Moved).Drop(known);
        }
        else if (known is null || known.Number != player.Number || known.Zone != from.ToString())
        {
            _players.Put(player.Peer, player.Number, from.ToString());
        }
    }

    /// <summary>Whether a neighbour's record of a player's zone supersedes this zone's record.</summary>
    private bool IsNewer(BorderPlayer player) =>
        _players.Moved.Find(player.Peer) is { } known
            ? player.Number > known.Number || (player.Number == known.Number && known.Zone.Length > 0)
            // A player who never crossed a border belongs to the zone in which it has started.
            : player.Number > 0 || _players.HomeOf(player.Peer) != _map.Here;

    /// <summary>Writes a neighbour's rows, and deletes its other rows within the scope that they cover.</summary>
    private void Replace(ReadOnlyMemory<byte> rows, ZoneId from, Func<Table, IEnumerable<object>> scope)
    {
        var named = new HashSet<object>(ReferenceEqualityComparer.Instance);
        var changes = new ChangeReader(rows.Span);
        while (changes.MoveNext())
        {
            // Another version of the game may have other tables.
            if (_transactor.Db.Find(changes.Table) is not { } table)
                continue;
            var before = table.FindBytes(changes.Key);
            // A game may have used one key in both zones.
            if (before is not null && _transactor.Db.Partition!.Owns(table, before))
            {
                named.Add(before);
            }
            else if (changes.IsDelete)
            {
                if (before is not null && table.SeatOf(before) is null && ZoneOf(table, before) == from)
                    table.Drop(before);
            }
            else if (before is not null && IsSame(table, before, changes.Row))
            {
                named.Add(before);
            }
            else if (table.ReadRow(changes.Row) is { } row && ZoneOf(table, row) == from)
            {
                table.Put(row);
                named.Add(row);
            }
        }
        foreach (var table in _transactor.Db.Tables)
        {
            foreach (var row in scope(table).Where(row => !named.Contains(row) && ZoneOf(table, row) == from).ToArray())
                table.Drop(row);
        }

        ZoneId ZoneOf(Table table, object row) => table.HomeCellOf(row) is { } cell ? _map.Of(cell) : from;
    }

    private static bool IsSame(Table table, object row, ReadOnlySpan<byte> bytes)
    {
        var known = new byte[table.RowSizeMax(row)];
        return bytes.SequenceEqual(known.AsSpan(0, table.WriteRow(row, known)));
    }
}
