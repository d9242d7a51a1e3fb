using System.ComponentModel;
using Egregore.Protocol;
using Egregore.World.Journal;

namespace Egregore.World.Zones;

/// <summary>
/// One zone's share of a larger world. Its reducers write only the rows of its own cells and its own players. Rows from
/// beyond its borders are read-only copies.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ZonePartition : IPartition
{
    /// <summary>
    /// The minimum side length of a zone, in cells. It leaves room for a border strip on each side, and an interior.
    /// </summary>
    public const int SideCellsMin = 32;

    private readonly Database _db;

    internal ZonePartition(Transactor transactor, ZoneId zone, long nowMs)
    {
        var game = transactor.Definition;
        if (game.Moved is null)
            throw new InvalidOperationException($"{game.Name} has no zones.");
        if (game.ZoneCells < SideCellsMin)
        {
            throw new InvalidOperationException(
                $"{game.Name} has zones of {game.ZoneCells} cells per side; the minimum is {SideCellsMin}."
            );
        }
        _db = transactor.Db;
        Map = new ZoneMap(game.ZoneCells, zone);
        Players = new PlayerHandoffs(transactor, Map);
        Borders = new BorderMirror(transactor, Map, Players);
        Strays = new StrayCalls(transactor, Map, Players);
        _db.Partition = this;
        // Ghosts may have left while this zone was down.
        Borders.RemoveGhosts(Players.Known, nowMs);
    }

    /// <summary>Which zone owns which cells.</summary>
    public ZoneMap Map { get; }

    public PlayerHandoffs Players { get; }

    public BorderMirror Borders { get; }

    internal StrayCalls Strays { get; }

    /// <summary>
    /// Called to redirect a session to the zone in which its call writes. If it returns true, the call is not answered
    /// here. It has been rolled back, and runs there when the client sends it again.
    /// </summary>
    public Func<ulong, ZoneId, bool>? Redirect { get; set; }

    /// <summary>The other zone in which the last transaction tried to write, if any.</summary>
    internal ZoneId? TargetZone { get; set; }

    /// <summary>Whether the player who owns those rows may not have arrived in that zone yet.</summary>
    internal bool IsTargetInTransit { get; private set; }

    /// <summary>The cell that contains a motion state's position; null if the state is empty.</summary>
    public Cell? CellOf(ReadOnlySpan<byte> state) =>
        state.IsEmpty ? null : Cell.Of(_db.Definition.Motion!.Position(state), _db.Definition.Motion.IsFlat);

    /// <summary>
    /// Redirects a session if its last call failed at a border, unless that call was already redirected here.
    /// </summary>
    internal bool TryRedirect(SessionState session, uint request)
    {
        if (TargetZone is not { } zone || session.RedirectedBy == request || Redirect?.Invoke(session.Id, zone) != true)
            return false;
        session.RedirectedBy = request;
        return true;
    }

    internal static void Drop(IEnumerable<(Table Table, object Row)> rows)
    {
        foreach (var (table, row) in rows.ToArray())
            table.Drop(row);
    }

    /// <summary>
    /// Reads a row that moves to this zone permanently. Fields that this version cannot read would be lost.
    /// </summary>
    internal static (Table Table, object Row) ReadLossless(Database db, uint tableId, ReadOnlySpan<byte> bytes) =>
        db.Find(tableId) is { } table
        && table.ReadRow(bytes) is { } row
        && !StoredRecord.Read(table.Definition.Layout(), bytes).IsIncomplete
            ? (table, row)
            : throw new ReducerRejectedException("the other zone runs another version of the game");

    bool IPartition.Owns(Table table, object row) => IsHere(HomeOf(table, row));

    bool IPartition.Owns(PeerId player) => IsHere(Players.HomeOf(player));

    PeerId IPartition.ResidentId(ulong random) => ZoneIdentity.ResidentId(_db, Map.Here, random);

    ulong IPartition.CallNumberBits() => ZoneIdentity.CallNumberBits(_db, Map.Here);

    void IPartition.RequireOwn(PeerId player) => Guard(player);

    void IPartition.RequireOwn(Table table, object row)
    {
        if (table.HomeCellOf(row) is { } cell)
            Guard(Map.Of(cell));
        else if (table.OwnerOf(row) is { } owner)
            Guard(owner);
    }

    private void Guard(PeerId player)
    {
        var home = Players.HomeOf(player);
        // Anybody can invent such an id, so following it would let a client open any number of zones.
        if (home != Map.Here && Residents.ZoneOf(player) is not null && Players.Moved.Find(player) is null)
            throw new ReducerRejectedException("That character is in another zone.");
        Guard(home, isInTransit: home != Map.Here && Players.WhereIs(player) is { Handoff.Length: > 0 });
    }

    private void Guard(ZoneId home, bool isInTransit = false)
    {
        if (home == Map.Here)
            return;
        TargetZone = home;
        IsTargetInTransit = isInTransit;
        throw new ReducerRejectedException("That is across a zone border. Move a little closer.");
    }

    private bool IsHere(ZoneId home)
    {
        var isLocal = home == Map.Here;
        _db.Reads?.RecordIsLocal(isLocal);
        return isLocal;
    }

    private ZoneId HomeOf(Table table, object row) =>
        table.HomeCellOf(row) is { } cell ? Map.Of(cell)
        : table.OwnerOf(row) is { } owner ? Players.HomeOf(owner)
        : Map.Here;
}
