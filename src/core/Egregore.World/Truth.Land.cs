using Egregore.Wire;
using Egregore.World.Journal;
using Egregore.World.Zones;

namespace Egregore.World;

/// <content>
/// Splits and merges. A quadrant moves between its parent and its own zone as players do: in a numbered handoff, which
/// the giver's journal keeps until the taker's journal has it.
/// </content>
public sealed partial class Truth
{
    // A row is read with the bounds of a message, 64 KiB.
    private const int PieceBytes = 48 * 1024;

    // The last transaction that wrote an ownership record.
    private ulong _ownershipTransaction;

    /// <summary>
    /// The ownership records of this zone and its quadrants, for other zones to <see cref="Hear"/>; none while one is
    /// not durable.
    /// </summary>
    public IReadOnlyList<Ownership> Ownerships => DurableTransaction < _ownershipTransaction ? [] : OwnOwnerships;

    /// <summary>Whether land has left that the other zone may not have yet.</summary>
    public bool IsRegionInTransit => Pieces.Count > 0;

    /// <summary>The zones to which it goes.</summary>
    public IEnumerable<ZoneId> RegionReceivers => OwnOwnerships.Where(IsOnTheWay).Select(ownership => ownership.Holder);

    /// <summary>
    /// Parcels of land that are durable here, and have to be sent until the taker's ownership record is heard.
    /// </summary>
    public IEnumerable<RegionHandoff> RegionHandoffs =>
        Ownerships.Where(IsOnTheWay).Select(ownership => new RegionHandoff(ownership, Join(ownership.Quadrant)));

    /// <summary>The game's tables whose rows have neither a cell nor a player, so that no handoff takes them.</summary>
    public IEnumerable<string> TablesThatStay =>
        Definition.Tables.Where(table => !table.IsDerived && !Db.Find(table.Name)!.Travels).Select(table => table.Name);

    private Table<LandDeed, string> OwnershipRows => Db.Table<LandDeed, string>();

    private Table<LandPiece, long> Pieces => Db.Table<LandPiece, long>();

    private Table<CallPlace, ScheduledId> CallPlaces => Db.Table<CallPlace, ScheduledId>();

    private Ownership[] OwnOwnerships =>
        [
            .. OwnershipRows.Rows.Select(row => new Ownership(
                ZoneId.TryParse(row.Quarter, out var id) ? id : default,
                row.Number
            )),
        ];

    /// <summary>
    /// Gives land away: one of this zone's quadrants becomes a zone (a split), or this zone goes back to its parent (a
    /// merge). The rows stay as copies, which reducers cannot write, until <see cref="ForgetFarRows"/>.
    /// </summary>
    /// <param name="quadrant">One of this zone's quadrants, or this zone itself.</param>
    /// <param name="sightCells">Copies of the rows within so many cells around it go along.</param>
    /// <param name="bytesMax">Of the handoff.</param>
    /// <param name="nowMs">Now.</param>
    /// <returns>False: the zone does not have all of that land, or the handoff would be too large.</returns>
    /// <remarks>Looks at all rows of the zone.</remarks>
    public bool GiveLand(ZoneId quadrant, int sightCells, int bytesMax, long nowMs)
    {
        Advance(nowMs);
        var isMerge = quadrant == Map.Here;
        if (!Map.IsOwn(quadrant) || !Map.IsZone(Map.Here) || (isMerge ? Map.SplitOff.Any() : Map.IsZone(quadrant)))
        {
            return false;
        }
        var calls = CallsWhere(cell => isMerge || (cell is { } at && Map.OutsideSquare(quadrant, at) == 0)).ToArray();
        var handoff = new PartWriter();
        foreach (var row in RowsWhere(cell => Map.OutsideSquare(quadrant, cell) <= sightCells).Concat(calls))
        {
            BorderWatch.Write(handoff, [row]);
            if (handoff.Length > bytesMax)
            {
                return false;
            }
        }
        return WriteOwnership(new Ownership(quadrant, Map.NumberOf(quadrant) + 1), () =>
        {
            Drop(calls);
            Keep(quadrant, handoff.Written);
        });
    }

    /// <summary>
    /// Takes land over. A handoff that comes again changes nothing. One that brings a key which a row of this zone has
    /// goes back with the next number, so both rows stay.
    /// </summary>
    /// <returns>False: the handoff is not for this zone, or of another version of the game; nothing changed.</returns>
    public bool AcceptRegion(RegionHandoff handoff, long nowMs)
    {
        Advance(nowMs);
        var (quadrant, number) = handoff.Ownership;
        if (handoff.Ownership.Holder != Map.Here || !Map.IsOwn(quadrant))
        {
            return false;
        }
        if (number != Map.NumberOf(quadrant) + 1)
        {
            return number <= Map.NumberOf(quadrant);
        }
        var clashes = false;
        return WriteOwnership(handoff.Ownership, () => Unpack(handoff, ref clashes))
            || (clashes && WriteOwnership(new Ownership(quadrant, number + 1), () => Keep(quadrant, handoff.Rows)));
    }

    /// <summary>
    /// Takes the <see cref="Ownerships"/> of another zone: they correct the map, and are the receipt for a handoff of
    /// land.
    /// </summary>
    public void Hear(IEnumerable<Ownership> ownerships, long nowMs)
    {
        Advance(nowMs);
        foreach (var ownership in ownerships)
        {
            if (!Map.IsOwn(ownership.Quadrant))
            {
                Map.Hear(ownership);
            }
            else if (IsRegionInTransit && ownership.Number >= Map.NumberOf(ownership.Quadrant))
            {
                Execute(new Call(RecordKind.Border, null, "") { Write = () => DropPieces(ownership.Quadrant) });
            }
        }
    }

    /// <summary>Deletes the copies of rows that lie more than so many cells outside of this zone's land.</summary>
    public void ForgetFarRows(int sightCells, long nowMs)
    {
        Advance(nowMs);
        var far = RowsWhere(cell => Map.Outside(Map.Here, cell) > sightCells);
        Execute(new Call(RecordKind.Border, null, "") { Write = () => Drop(far) });
    }

    private bool WriteOwnership(Ownership ownership, Action write)
    {
        var outcome = Execute(
            new Call(RecordKind.Border, null, "")
            {
                Write = () =>
                {
                    // Land that comes back has arrived before, even if the receipt was lost.
                    DropPieces(ownership.Quadrant);
                    write();
                    var name = ownership.Quadrant.ToString();
                    OwnershipRows.ApplyRow(name, new LandDeed { Quarter = name, Number = ownership.Number });
                },
            }
        );
        if (outcome.Code != RefusalCode.None)
        {
            return false;
        }
        ReadOwnerships();
        return true;
    }

    /// <summary>After ownership records were loaded, written or undone.</summary>
    private void ReadOwnerships()
    {
        _ownershipTransaction = Transaction;
        _map?.Own(OwnOwnerships);
    }

    private void Unpack(RegionHandoff handoff, ref bool clashes)
    {
        var quadrant = handoff.Ownership.Quadrant;
        // Copies may be old: the handoff says what is there.
        Drop(RowsWhere(cell => Map.OutsideSquare(quadrant, cell) == 0));
        var changes = new ChangeReader(handoff.Rows.Span);
        while (changes.MoveNext())
        {
            var (table, row) = ReadWhole(changes.Table, changes.Row);
            var known = table.FindBytes(changes.Key);
            if (table.CellOf(row) is { } cell && Map.OutsideSquare(quadrant, cell) > 0)
            {
                if (known is null && Map.Of(cell) != Map.Here)
                {
                    table.Put(row);
                }
                continue;
            }
            if (known is not null && (table.CellOf(known) is not { } at || Map.Of(at) == Map.Here))
            {
                clashes = true;
                throw new ReducerRejectedException("a key is taken");
            }
            table.Put(row);
        }
    }

    private void Keep(ZoneId quadrant, ReadOnlyMemory<byte> handoff) =>
        KeepPieces(Pieces, quadrant.ToString(), handoff);

    internal static void KeepPieces(Table<LandPiece, long> pieces, string quadrant, ReadOnlyMemory<byte> handoff)
    {
        var index = pieces.Rows.LastOrDefault()?.Index ?? 0;
        // Land without rows has a piece as well.
        do
        {
            var bytes = handoff[..Math.Min(handoff.Length, PieceBytes)];
            handoff = handoff[bytes.Length..];
            pieces.ApplyRow(
                ++index,
                new LandPiece
                {
                    Index = index,
                    Quarter = quadrant,
                    Bytes = bytes.ToArray(),
                }
            );
        } while (!handoff.IsEmpty);
    }

    private Memory<byte> Join(ZoneId quadrant)
    {
        var handoff = new PartWriter();
        foreach (var piece in PiecesOf(quadrant))
        {
            handoff.Raw(piece.Bytes.Span);
        }
        return handoff.Written;
    }

    private LandPiece[] PiecesOf(ZoneId quadrant) =>
        [.. Pieces.Rows.Where(piece => piece.Quarter == quadrant.ToString())];

    private bool IsOnTheWay(Ownership ownership) => PiecesOf(ownership.Quadrant).Length > 0;

    private void DropPieces(ZoneId quadrant) => Array.ForEach(PiecesOf(quadrant), Pieces.Drop);

    private static void Drop(IEnumerable<(Table Table, object Row)> rows)
    {
        foreach (var (table, row) in rows.ToArray())
        {
            table.Drop(row);
        }
    }

    private IEnumerable<(Table Table, object Row)> RowsWhere(Func<Cell, bool> isWanted) =>
        Db
            .Tables.ToArray()
            .SelectMany(table =>
                table.Objects.Where(row => table.CellOf(row) is { } cell && isWanted(cell)).Select(row => (table, row))
            );

    private IEnumerable<(Table Table, object Row)> CallsWhere(Func<Cell?, bool> isWanted)
    {
        var calls = Db.Table(Definition.Scheduled);
        foreach (var call in calls.Rows)
        {
            var place = CallPlaces.Find(new ScheduledId(call.At, call.Id));
            if (!isWanted(place is null ? null : new Cell(place.X, place.Z)))
            {
                continue;
            }
            yield return (calls, call);
            if (place is not null)
            {
                yield return (CallPlaces, place);
            }
        }
    }

    /// <summary>
    /// Notes where the calls belong that the last transaction scheduled, and forgets the places of those it ended. This
    /// is a transaction of its own in the same group, so a replay compares only what the reducer wrote.
    /// </summary>
    private void PlaceCalls(PeerId sender, ScheduledId running)
    {
        if (Db.Changes.Exists(IsCall))
        {
            PlaceCalls(Db.Changes.FindAll(IsCall), PlaceOfTransaction(sender, running));
        }

        static bool IsCall(RowChange change) => (change.After ?? change.Before) is ScheduledCall;
    }

    private void PlaceCalls(List<RowChange> calls, Cell? cell)
    {
        Execute(new Call(RecordKind.Border, null, "") { Write = () => calls.ForEach(Place) });

        void Place(RowChange change)
        {
            var call = (ScheduledCall)(change.After ?? change.Before)!;
            var place =
                change.After is not null && cell is { } at
                    ? new CallPlace
                    {
                        Id = call.Id,
                        At = call.At,
                        X = at.X,
                        Z = at.Z,
                    }
                    : null;
            CallPlaces.ApplyRow(new ScheduledId(call.At, call.Id), place);
        }
    }

    /// <summary>The first cell that it wrote; else the place of the call that ran, or of the player.</summary>
    private Cell? PlaceOfTransaction(PeerId sender, ScheduledId running)
    {
        foreach (var change in Db.Changes)
        {
            if (change.Table.CellOf(change.After ?? change.Before!) is { } cell)
            {
                return cell;
            }
        }
        return CallPlaces.Find(running) is { } place ? new Cell(place.X, place.Z) : CellOf(States.Find(sender));
    }
}
