using Egregore.Wire;
using Egregore.World.Journal;
using Egregore.World.Zones;

namespace Egregore.World;

/// <content>
/// Splits and merges. A quarter moves between its parent and its own zone as players do: in a numbered parcel, which
/// the giver's journal keeps until the taker's journal has it.
/// </content>
public sealed partial class Truth
{
    // A row is read with the bounds of a message, 64 KiB.
    private const int PieceBytes = 48 * 1024;

    // The last transaction that wrote a deed.
    private ulong _deedTransaction;

    /// <summary>
    /// The deeds of this zone and its quarters, for other zones to <see cref="Hear"/>; none while one is not durable.
    /// </summary>
    public IReadOnlyList<Deed> Deeds => DurableTransaction < _deedTransaction ? [] : OwnDeeds;

    /// <summary>Whether land has left that the other zone may not have yet.</summary>
    public bool IsLandOnTheWay => Pieces.Count > 0;

    /// <summary>The zones to which it goes.</summary>
    public IEnumerable<ZoneId> LandTakers => OwnDeeds.Where(IsOnTheWay).Select(deed => deed.Holder);

    /// <summary>Parcels of land that are durable here, and have to be sent until the taker's deed is heard.</summary>
    public IEnumerable<LandParcel> LandParcels =>
        Deeds.Where(IsOnTheWay).Select(deed => new LandParcel(deed, Join(deed.Quarter)));

    /// <summary>The game's tables whose rows have neither a cell nor a player, so that no parcel takes them.</summary>
    public IEnumerable<string> TablesThatStay =>
        Definition.Tables.Select(table => table.Name).Where(name => !Db.Find(name)!.Travels);

    private Table<LandDeed, string> DeedRows => Db.Table<LandDeed, string>();

    private Table<LandPiece, long> Pieces => Db.Table<LandPiece, long>();

    private Table<CallPlace, ScheduledId> CallPlaces => Db.Table<CallPlace, ScheduledId>();

    private Deed[] OwnDeeds =>
        [.. DeedRows.Rows.Select(row => new Deed(ZoneId.TryParse(row.Quarter, out var id) ? id : default, row.Number))];

    /// <summary>
    /// Gives land away: one of this zone's quarters becomes a zone (a split), or this zone goes back to its parent (a
    /// merge). The rows stay as copies, which reducers cannot write, until <see cref="ForgetFarRows"/>.
    /// </summary>
    /// <param name="quarter">One of this zone's quarters, or this zone itself.</param>
    /// <param name="sightCells">Copies of the rows within so many cells around it go along.</param>
    /// <param name="bytesMax">Of the parcel.</param>
    /// <param name="nowMs">Now.</param>
    /// <returns>False: the zone does not have all of that land, or the parcel would be too large.</returns>
    /// <remarks>Looks at all rows of the zone.</remarks>
    public bool GiveLand(ZoneId quarter, int sightCells, int bytesMax, long nowMs)
    {
        Advance(nowMs);
        var isMerge = quarter == Map.Here;
        if (!Map.IsOwn(quarter) || !Map.IsZone(Map.Here) || (isMerge ? Map.SplitOff.Any() : Map.IsZone(quarter)))
        {
            return false;
        }
        var calls = CallsWhere(cell => isMerge || (cell is { } at && Map.OutsideSquare(quarter, at) == 0)).ToArray();
        var parcel = new PartWriter();
        foreach (var row in RowsWhere(cell => Map.OutsideSquare(quarter, cell) <= sightCells).Concat(calls))
        {
            BorderWatch.Write(parcel, [row]);
            if (parcel.Length > bytesMax)
            {
                return false;
            }
        }
        return WriteDeed(new Deed(quarter, Map.NumberOf(quarter) + 1), () =>
        {
            Drop(calls);
            Keep(quarter, parcel.Written);
        });
    }

    /// <summary>
    /// Takes land over. A parcel that comes again changes nothing. One that brings a key which a row of this zone has
    /// goes back with the next number, so both rows stay.
    /// </summary>
    /// <returns>False: the parcel is not for this zone, or of another version of the game; nothing changed.</returns>
    public bool TakeLand(LandParcel parcel, long nowMs)
    {
        Advance(nowMs);
        var (quarter, number) = parcel.Deed;
        if (parcel.Deed.Holder != Map.Here || !Map.IsOwn(quarter))
        {
            return false;
        }
        if (number != Map.NumberOf(quarter) + 1)
        {
            return number <= Map.NumberOf(quarter);
        }
        var clashes = false;
        return WriteDeed(parcel.Deed, () => Unpack(parcel, ref clashes))
            || (clashes && WriteDeed(new Deed(quarter, number + 1), () => Keep(quarter, parcel.Rows)));
    }

    /// <summary>
    /// Takes the <see cref="Deeds"/> of another zone: they correct the map, and are the receipt for a parcel of land.
    /// </summary>
    public void Hear(IEnumerable<Deed> deeds, long nowMs)
    {
        Advance(nowMs);
        foreach (var deed in deeds)
        {
            if (!Map.IsOwn(deed.Quarter))
            {
                Map.Hear(deed);
            }
            else if (IsLandOnTheWay && deed.Number >= Map.NumberOf(deed.Quarter))
            {
                Execute(new Call(RecordKind.Border, null, "") { Write = () => DropPieces(deed.Quarter) });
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

    private bool WriteDeed(Deed deed, Action write)
    {
        var outcome = Execute(
            new Call(RecordKind.Border, null, "")
            {
                Write = () =>
                {
                    // Land that comes back has arrived before, even if the receipt was lost.
                    DropPieces(deed.Quarter);
                    write();
                    var name = deed.Quarter.ToString();
                    DeedRows.ApplyRow(name, new LandDeed { Quarter = name, Number = deed.Number });
                },
            }
        );
        if (outcome.Code != RefusalCode.None)
        {
            return false;
        }
        ReadDeeds();
        return true;
    }

    /// <summary>After deeds were loaded, written or undone.</summary>
    private void ReadDeeds()
    {
        _deedTransaction = Transaction;
        _map?.Own(OwnDeeds);
    }

    private void Unpack(LandParcel parcel, ref bool clashes)
    {
        var quarter = parcel.Deed.Quarter;
        // Copies may be old: the parcel says what is there.
        Drop(RowsWhere(cell => Map.OutsideSquare(quarter, cell) == 0));
        var changes = new ChangeReader(parcel.Rows.Span);
        while (changes.MoveNext())
        {
            var (table, row) = ReadWhole(changes.Table, changes.Row);
            var known = table.FindBytes(changes.Key);
            if (table.CellOf(row) is { } cell && Map.OutsideSquare(quarter, cell) > 0)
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

    private void Keep(ZoneId quarter, ReadOnlyMemory<byte> parcel)
    {
        var index = Pieces.Rows.LastOrDefault()?.Index ?? 0;
        // Land without rows has a piece as well.
        do
        {
            var bytes = parcel[..Math.Min(parcel.Length, PieceBytes)];
            parcel = parcel[bytes.Length..];
            Pieces.ApplyRow(
                ++index,
                new LandPiece
                {
                    Index = index,
                    Quarter = quarter.ToString(),
                    Bytes = bytes.ToArray(),
                }
            );
        } while (!parcel.IsEmpty);
    }

    private Memory<byte> Join(ZoneId quarter)
    {
        var parcel = new PartWriter();
        foreach (var piece in PiecesOf(quarter))
        {
            parcel.Raw(piece.Bytes.Span);
        }
        return parcel.Written;
    }

    private LandPiece[] PiecesOf(ZoneId quarter) =>
        [.. Pieces.Rows.Where(piece => piece.Quarter == quarter.ToString())];

    private bool IsOnTheWay(Deed deed) => PiecesOf(deed.Quarter).Length > 0;

    private void DropPieces(ZoneId quarter) => Array.ForEach(PiecesOf(quarter), Pieces.Drop);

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
