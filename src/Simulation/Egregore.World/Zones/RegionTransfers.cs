using System.ComponentModel;
using Egregore.Wire;
using Egregore.World.Journal;

namespace Egregore.World.Zones;

/// <summary>
/// Splits and merges zones. A quadrant moves between its parent and its own zone as players do: in a numbered handoff,
/// which the sender's journal holds until the receiver's journal has it.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RegionTransfers
{
    private const int PieceBytes = 48 * 1024;

    private readonly Transactor _transactor;
    private readonly Database _db;
    private readonly ZoneMap _map;

    // The last transaction that wrote an ownership record.
    private ulong _ownershipTransaction;

    internal RegionTransfers(Transactor transactor, ZoneMap map, bool splits)
    {
        (_transactor, _db, _map, Splits) = (transactor, transactor.Db, map, splits);
        ReadOwnerships();
    }

    /// <summary>Whether zones may split, so that regions move between them.</summary>
    public bool Splits { get; }

    /// <summary>The ownership records of this zone and its quadrants; none while one is not durable.</summary>
    public IReadOnlyList<Ownership> Ownerships =>
        _transactor.DurableTransaction < _ownershipTransaction ? [] : LatestOwnerships;

    /// <summary>Whether a region was handed off that the other zone may not have received yet.</summary>
    public bool IsInTransit => Pieces.Count > 0;

    /// <summary>The durable handoffs, which have to be sent until the receiver's ownership record arrives.</summary>
    public IEnumerable<RegionHandoff> Handoffs =>
        Ownerships.Where(IsBeingSent).Select(ownership => new RegionHandoff(ownership, Join(ownership.Quadrant)));

    /// <summary>The zones to which regions are in transit.</summary>
    internal IEnumerable<ZoneId> Receivers => LatestOwnerships.Where(IsBeingSent).Select(ownership => ownership.Holder);

    private Table<LandDeed, string> OwnershipRows => _db.Table<LandDeed, string>();

    private Table<LandPiece, long> Pieces => _db.Table<LandPiece, long>();

    private Table<CallPlace, ScheduledId> CallCells => _db.Table<CallPlace, ScheduledId>();

    private Ownership[] LatestOwnerships => [.. OwnershipRows.Rows.Select(OwnershipOf)];

    /// <summary>
    /// Hands off a region: one of this zone's quadrants becomes a zone (a split), or this zone goes back to its parent
    /// (a merge). The rows stay as read-only copies until <see cref="ForgetFarRows"/>. It reads all rows of the zone.
    /// </summary>
    /// <param name="quadrant">One of this zone's quadrants, or this zone itself.</param>
    /// <param name="sightCells">The handoff includes copies of the rows within this many cells of the region.</param>
    /// <param name="bytesMax">The maximum size of the handoff.</param>
    /// <param name="nowMs">The host's clock.</param>
    /// <returns>False if the zone does not own the whole region, or the handoff would be too large.</returns>
    public bool Give(ZoneId quadrant, int sightCells, int bytesMax, long nowMs)
    {
        _transactor.Advance(nowMs);
        var isMerge = quadrant == _map.Here;
        if (
            !_map.IsLocal(quadrant)
            || !_map.IsZone(_map.Here)
            || (isMerge ? _map.SplitOff.Any() : _map.IsZone(quadrant))
        )
        {
            return false;
        }
        var calls = CallsWhere(cell => isMerge || (cell is { } at && _map.OutsideSquare(quadrant, at) == 0)).ToArray();
        var handoff = new PartWriter();
        foreach (var row in RowsWhere(cell => _map.OutsideSquare(quadrant, cell) <= sightCells).Concat(calls))
        {
            BorderWatch.Write(handoff, [row]);
            if (handoff.Length > bytesMax)
                return false;
        }
        return WriteOwnership(new Ownership(quadrant, _map.NumberOf(quadrant) + 1), () =>
        {
            ZonePartition.Drop(calls);
            StorePieces(Pieces, quadrant.ToString(), handoff.Written);
        });
    }

    /// <summary>
    /// Takes over a region. A repeated handoff changes nothing. If one of its keys is already used in this zone, the
    /// region is handed back with the next number, so that both rows survive.
    /// </summary>
    /// <returns>
    /// False, with nothing changed, if the handoff is for another zone or from a different version of the game.
    /// </returns>
    public bool Accept(RegionHandoff handoff, long nowMs)
    {
        _transactor.Advance(nowMs);
        var (quadrant, number) = handoff.Ownership;
        if (handoff.Ownership.Holder != _map.Here || !_map.IsLocal(quadrant))
            return false;
        if (number != _map.NumberOf(quadrant) + 1)
            return number <= _map.NumberOf(quadrant);
        var clashes = false;
        return WriteOwnership(handoff.Ownership, () => Unpack(handoff, ref clashes))
            || (clashes && WriteOwnership(new Ownership(quadrant, number + 1), SendBack));

        void SendBack() => StorePieces(Pieces, quadrant.ToString(), handoff.Rows);
    }

    /// <summary>
    /// Applies another zone's <see cref="Ownerships"/>, which update the map and acknowledge handoffs.
    /// </summary>
    public void ApplyOwnerships(IEnumerable<Ownership> ownerships, long nowMs)
    {
        _transactor.Advance(nowMs);
        foreach (var ownership in ownerships)
        {
            if (!_map.IsLocal(ownership.Quadrant))
                _map.ApplyRemote(ownership);
            else if (IsInTransit && ownership.Number >= _map.NumberOf(ownership.Quadrant))
                _transactor.Write(() => DropPieces(ownership.Quadrant));
        }
    }

    /// <summary>Deletes the copies of rows that lie more than the given number of cells outside this zone.</summary>
    public void ForgetFarRows(int sightCells, long nowMs)
    {
        _transactor.Advance(nowMs);
        _transactor.Write(() => ZonePartition.Drop(RowsWhere(cell => _map.Outside(_map.Here, cell) > sightCells)));
    }

    /// <summary>Call it after ownership records were loaded, written or undone.</summary>
    internal void ReadOwnerships()
    {
        _ownershipTransaction = _transactor.Transaction;
        _map.LoadLocal(LatestOwnerships);
    }

    /// <summary>
    /// Records the cells of the calls that the last transaction scheduled, and deletes those of the calls that it
    /// ended. This is a transaction of its own in the same group, so a replay compares only what the reducer wrote.
    /// </summary>
    internal void RecordCallCells(PeerId sender, ScheduledId running)
    {
        if (Splits && _db.Changes.Exists(IsCall))
            RecordCallCells(_db.Changes.FindAll(IsCall), CellOfTransaction(sender, running));

        static bool IsCall(RowChange change) => (change.After ?? change.Before) is ScheduledCall;
    }

    internal static void StorePieces(Table<LandPiece, long> pieces, string quadrant, ReadOnlyMemory<byte> handoff)
    {
        var index = pieces.Rows.LastOrDefault()?.Index ?? 0;
        // A region without rows has a piece as well.
        do
        {
            var bytes = handoff[..Math.Min(handoff.Length, PieceBytes)];
            handoff = handoff[bytes.Length..];
            var piece = new LandPiece
            {
                Index = ++index,
                Quarter = quadrant,
                Bytes = bytes.ToArray(),
            };
            pieces.ApplyRow(index, piece);
        } while (!handoff.IsEmpty);
    }

    private static Ownership OwnershipOf(LandDeed row) =>
        new(ZoneId.TryParse(row.Quarter, out var id) ? id : default, row.Number);

    private bool WriteOwnership(Ownership ownership, Action write)
    {
        var outcome = _transactor.Write(() =>
        {
            // If a region comes back, the other zone must have received it, even if the acknowledgement was lost.
            DropPieces(ownership.Quadrant);
            write();
            var name = ownership.Quadrant.ToString();
            OwnershipRows.ApplyRow(name, new LandDeed { Quarter = name, Number = ownership.Number });
        });
        if (outcome.Code == RefusalCode.None)
            ReadOwnerships();
        return outcome.Code == RefusalCode.None;
    }

    private void Unpack(RegionHandoff handoff, ref bool clashes)
    {
        var quadrant = handoff.Ownership.Quadrant;
        // The copies may be stale.
        ZonePartition.Drop(RowsWhere(cell => _map.OutsideSquare(quadrant, cell) == 0));
        var changes = new ChangeReader(handoff.Rows.Span);
        while (changes.MoveNext())
        {
            var (table, row) = ZonePartition.ReadLossless(_db, changes.Table, changes.Row);
            var known = table.FindBytes(changes.Key);
            if (table.HomeCellOf(row) is { } cell && _map.OutsideSquare(quadrant, cell) > 0)
            {
                if (known is null && _map.Of(cell) != _map.Here)
                    table.Put(row);
                continue;
            }
            clashes = known is not null && _db.IsLocal!(table, known);
            if (clashes)
                throw new ReducerRejectedException("a key is already in use");
            table.Put(row);
        }
    }

    private Memory<byte> Join(ZoneId quadrant)
    {
        var handoff = new PartWriter();
        foreach (var piece in PiecesOf(quadrant))
            handoff.Raw(piece.Bytes.Span);
        return handoff.Written;
    }

    private LandPiece[] PiecesOf(ZoneId quadrant) =>
        [.. Pieces.Rows.Where(piece => piece.Quarter == quadrant.ToString())];

    private bool IsBeingSent(Ownership ownership) => PiecesOf(ownership.Quadrant).Length > 0;

    private void DropPieces(ZoneId quadrant) => Array.ForEach(PiecesOf(quadrant), Pieces.Drop);

    private IEnumerable<(Table Table, object Row)> RowsWhere(Func<Cell, bool> isWanted) =>
        _db
            .Tables.ToArray()
            .SelectMany(table =>
                table
                    .Objects.Where(row => table.HomeCellOf(row) is { } cell && isWanted(cell))
                    .Select(row => (table, row))
            );

    private IEnumerable<(Table Table, object Row)> CallsWhere(Func<Cell?, bool> isWanted)
    {
        var calls = _db.Table(_db.Definition.Scheduled);
        foreach (var call in calls.Rows)
        {
            var callCell = CallCells.Find(new ScheduledId(call.At, call.Id));
            if (!isWanted(callCell is null ? null : new Cell(callCell.X, callCell.Z)))
                continue;
            yield return (calls, call);
            if (callCell is not null)
                yield return (CallCells, callCell);
        }
    }

    private void RecordCallCells(List<RowChange> calls, Cell? cell)
    {
        _transactor.Write(() => calls.ForEach(RecordCell));

        void RecordCell(RowChange change)
        {
            var call = (ScheduledCall)(change.After ?? change.Before)!;
            var callCell =
                change.After is not null && cell is { } at
                    ? new CallPlace
                    {
                        Id = call.Id,
                        At = call.At,
                        X = at.X,
                        Z = at.Z,
                    }
                    : null;
            CallCells.ApplyRow(new ScheduledId(call.At, call.Id), callCell);
        }
    }

    /// <summary>
    /// The first cell that the transaction wrote, or else the cell of the scheduled call or of the player.
    /// </summary>
    private Cell? CellOfTransaction(PeerId sender, ScheduledId running)
    {
        foreach (var change in _db.Changes)
        {
            if (change.Table.HomeCellOf(change.After ?? change.Before!) is { } cell)
                return cell;
        }
        return CallCells.Find(running) is { } callCell
            ? new Cell(callCell.X, callCell.Z)
            : _transactor.Zone!.CellOf(_transactor.Simulation.Avatars.Find(sender));
    }
}
