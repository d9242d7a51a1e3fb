using System.Buffers.Binary;
using Egregore.Wire;
using Egregore.World.Journal;
using Egregore.World.Zones;

namespace Egregore.World;

/// <content>
/// One zone of a larger world: players come and go with their rows, and what lies behind its borders can be read.
/// </content>
public sealed partial class Truth
{
    /// <summary>Shortest side of a zone, in cells: a border's strip on either side, and some between.</summary>
    public const int ZoneCellsMin = 32;

    private readonly List<BorderWatch> _watches = [];
    private ZoneMap? _map;
    private ZoneId? _beyond;
    private Action<PeerId, ScheduledId>? _executed;

    // The cell that a reducer could not write lies in this zone's square. A zone with an old map may have sent the
    // action here for it, so the action may be sent on once more.
    private bool _isBeyondGivenAway;

    /// <summary>Which zone has which land, as far as this one knows.</summary>
    /// <exception cref="InvalidOperationException">Before <see cref="EnterZone"/>.</exception>
    public ZoneMap Map => _map ?? throw new InvalidOperationException("This truth is of no zone.");

    /// <summary>
    /// Asked about a session whose action reaches into another zone, and that zone. True: its player goes there. Then
    /// the action is not answered here: it has left no trace, and is run there when the client sends it again.
    /// </summary>
    public Func<ulong, ZoneId, bool>? Drawn { get; set; }

    private Table<MovedPlayer, PeerId> Moved => Db.Table(Definition.Moved!);

    /// <summary>
    /// Makes this truth that of one zone. Its reducers write what is in it and what its players have, nothing else.
    /// Call it once, before all others.
    /// </summary>
    /// <param name="zone">Which one.</param>
    /// <param name="splits">Whether land may move, so that scheduled calls need a place.</param>
    /// <param name="nowMs">Now.</param>
    /// <exception cref="InvalidOperationException">The game has no zones, or too small ones.</exception>
    public void EnterZone(ZoneId zone, bool splits, long nowMs)
    {
        if (Definition.Moved is null)
        {
            throw new InvalidOperationException($"{Definition.Name} has no zones.");
        }
        if (Definition.ZoneCells < ZoneCellsMin)
        {
            throw new InvalidOperationException(
                $"{Definition.Name} has zones of {Definition.ZoneCells} cells along one side; it takes {ZoneCellsMin}."
            );
        }
        _map = new ZoneMap(Definition.ZoneCells, zone);
        ReadOwnerships();
        _executed = splits ? PlaceCalls : null;
        Db.Guard = Guard;
        Db.IsLocal = IsLocal;
        // Ghosts from beyond a border may have left meanwhile; their zones will report them again.
        var ghosts = Moved.Rows.Where(moved => moved is { Zone.Length: > 0, Parcel.Length: 0 });
        Mirror(
            new BorderNews(
                [],
                default,
                [.. ghosts.Select(ghost => new BorderPlayer(PeerOf(ghost), ghost.Number, false, default))]
            ),
            zone,
            nowMs
        );
    }

    /// <summary>Where a player is who crossed a border, or is seen over one; null: nothing is known of it.</summary>
    public Whereabouts? WhereIs(PeerId player) =>
        Definition.Moved is not null && Moved.Find(player) is { } moved
            ? new Whereabouts(moved.Zone, moved.Number, moved.Parcel)
            : null;

    /// <summary>The cell in which a body stands; null: the state is empty.</summary>
    public Cell? CellOf(ReadOnlySpan<byte> state) =>
        state.IsEmpty ? null : Cell.Of(Definition.Motion!.Position(state), Definition.Motion.IsFlat);

    /// <summary>Whether a session came here for an action that its client has not sent again yet.</summary>
    public bool AwaitsAction(ulong session) =>
        _sessions.TryGetValue(session, out var state) && state.BroughtBy > state.Request;

    /// <summary>Players who have left, but whose handoff the next zone may not have received yet.</summary>
    public IEnumerable<PeerId> OnTheWay => Moved.Rows.Where(moved => moved.Parcel.Length > 0).Select(PeerOf);

    /// <summary>
    /// Lets a player go to another zone with its rows, and with its session if it has one. <see cref="WhereIs"/> gives
    /// the handoff with them, until <see cref="Delivered"/>.
    /// </summary>
    /// <param name="player">The player.</param>
    /// <param name="zone">Where it goes.</param>
    /// <param name="nowMs">Now.</param>
    /// <returns>
    /// The transaction, which has to be durable before the handoff leaves; 0: it cannot go, because its rows are more
    /// than <see cref="TruthOptions.HandoffBytesMax"/>, or it is not here.
    /// </returns>
    public ulong Depart(PeerId player, ZoneId zone, long nowMs)
    {
        Advance(nowMs);
        if (Moved.Find(player) is { } moved ? moved.Zone.Length > 0 : Map.Here != default)
        {
            return 0;
        }
        var state = FindSession(player) ?? new SessionState(0, player, new Feeds.SessionFeed(0, player));
        (Table Table, object Row)[] rows = [.. RowsOf(state.Peer)];
        var handoff = new PartWriter();
        handoff.UInt32(state.BroughtBy);
        state.Write(handoff);
        BorderWatch.Write(handoff, rows);
        if (handoff.Length > _options.HandoffBytesMax)
        {
            return 0;
        }
        var number = (Moved.Find(state.Peer)?.Number ?? 0) + 1;
        var outcome = Execute(
            new Call(RecordKind.Departed, null, "")
            {
                Sender = state.Peer,
                Session = state.Id,
                Write = () =>
                {
                    Drop(rows);
                    Note(state.Peer, number, zone.ToString(), handoff.Written);
                },
            }
        );
        state.Ending = state.HasEnded = true;
        if (state.Id != 0)
        {
            _open.Answers.Add(new PendingAnswer(state, RecordKind.Departed, 0, default));
        }
        return outcome.Transaction;
    }

    /// <summary>
    /// Takes over a player from another zone: the same session goes on here. A handoff that comes again changes
    /// nothing.
    /// </summary>
    /// <param name="handoff">What <see cref="Depart"/> packed.</param>
    /// <param name="number">Its number, of <see cref="Whereabouts"/>.</param>
    /// <param name="nowMs">Now.</param>
    /// <returns>
    /// The transaction, which has to be durable before the source hears of it; or why the player cannot come.
    /// </returns>
    public CallOutcome Arrive(ReadOnlyMemory<byte> handoff, uint number, long nowMs)
    {
        Advance(nowMs);
        var reader = new PartReader(handoff.Span);
        var broughtBy = reader.UInt32();
        var state = SessionState.Read(ref reader, _options.ResultsPerSessionMax);
        if (reader.Failed)
        {
            return Refused(RefusalCode.Malformed, "no parcel");
        }
        if (Moved.Find(state.Peer) is { } known && known.Number >= number)
        {
            return known.Refused == number
                ? Refused(RefusalCode.Rejected, "it was turned away before")
                : new CallOutcome(RefusalCode.None, "", Transaction);
        }
        if (_sessions.Count >= _options.SessionsMax || _sessions.ContainsKey(state.Id))
        {
            return Refused(RefusalCode.Overloaded, "that part of the world is full");
        }
        var rows = handoff[^reader.Left..];
        TryEndOthers(state.Peer);
        state.Came(Transaction + 1, WorldTimeMs);
        state.BroughtBy = broughtBy;
        var session = new PartWriter();
        state.Write(session);
        var outcome = Execute(
            new Call(state.Id == 0 ? RecordKind.Border : RecordKind.Arrived, null, "")
            {
                Sender = state.Peer,
                Session = state.Id,
                ArgumentBytes = session.Written.Span,
                Write = () =>
                {
                    // What was seen of the player over the border.
                    Drop(RowsOf(state.Peer));
                    Unpack(rows.Span, state.Peer);
                    Note(state.Peer, number, "", default);
                },
            }
        );
        if (outcome.Code == RefusalCode.None && state.Id != 0)
        {
            _sessions.Add(state.Id, state);
            _disconnected.Add(state);
            _open.Answers.Add(new PendingAnswer(state, RecordKind.Arrived, 0, default));
        }
        return outcome;
    }

    /// <summary>
    /// Refuses a handoff for good. Its zone takes the player back, so a copy that is still on its way must not arrive.
    /// </summary>
    /// <returns>The transaction, which has to be durable before the source hears of it.</returns>
    public ulong TurnAway(PeerId player, uint number, ZoneId from, long nowMs)
    {
        Advance(nowMs);
        if ((Moved.Find(player)?.Number ?? 0) < number)
        {
            Execute(
                new Call(RecordKind.Border, null, "")
                {
                    Write = () => Note(player, number, from.ToString(), default, isRefused: true),
                }
            );
        }
        return Transaction;
    }

    /// <summary>The other zone has the handoff of that number, and answers for the player from now on.</summary>
    public void Delivered(PeerId player, uint number, long nowMs)
    {
        Advance(nowMs);
        if (Moved.Find(player) is { Parcel.Length: > 0 } moved && moved.Number == number)
        {
            Execute(new Call(RecordKind.Border, null, "") { Write = () => Note(player, number, moved.Zone, default) });
        }
    }

    /// <summary>
    /// Takes what a neighbouring zone tells, for reducers and players here to read. News of land that the neighbour no
    /// longer has is left out.
    /// </summary>
    public void Mirror(BorderNews news, ZoneId from, long nowMs)
    {
        Advance(nowMs);
        Execute(
            new Call(RecordKind.Border, null, "")
            {
                Write = () =>
                {
                    Take(news.Rows, from, table => news.Cells.SelectMany(table.RowsIn));
                    foreach (var player in news.Players.Where(IsNews))
                    {
                        Take(player.Rows, from, table => table.RowsOf(player.Peer));
                        NoteGhost(player, from);
                    }
                },
            }
        );
    }

    /// <summary>Begins to collect what a neighbour has to know of this zone.</summary>
    /// <param name="neighbour">Which zone.</param>
    /// <param name="cells">How far its players see over the border.</param>
    public BorderWatch Watch(ZoneId neighbour, int cells)
    {
        var watch = new BorderWatch(this, neighbour, cells);
        _watches.Add(watch);
        return watch;
    }

    /// <summary>The neighbour needs no more of it.</summary>
    public void Unwatch(BorderWatch watch) => _watches.Remove(watch);

    internal IEnumerable<(Table Table, object Row)> RowsOf(PeerId player)
    {
        foreach (var table in Db.Tables.ToArray())
        {
            foreach (var row in table.RowsOf(player))
            {
                yield return (table, row);
            }
        }
    }

    private static PeerId PeerOf(MovedPlayer moved) => new(moved.High, moved.Low);

    /// <summary>What is beyond a border has a truth of its own.</summary>
    private void Guard(Table table, object row)
    {
        var home = HomeOf(table, row);
        _isBeyondGivenAway = table.CellOf(row) is { } cell && Map.OutsideSquare(Map.Here, cell) == 0;
        if (home != Map.Here)
        {
            _beyond = home;
            throw new ReducerRejectedException("This reaches over a border inside the world. Go on a little.");
        }
    }

    private bool IsLocal(Table table, object row)
    {
        var isLocal = HomeOf(table, row) == Map.Here;
        Db.Reads?.NoteIsLocal(isLocal);
        return isLocal;
    }

    private ZoneId HomeOf(Table table, object row) =>
        table.CellOf(row) is { } cell ? Map.Of(cell)
        : table.OwnerOf(row) is { } owner
        && Moved.Find(owner) is { } moved
        && ZoneId.TryParse(moved.Zone, out var there)
            ? there
        : Map.Here;

    private void Note(PeerId player, uint number, string zone, ReadOnlyMemory<byte> handoff, bool isRefused = false) =>
        ((Table)Moved).Put(
            (object)
                new MovedPlayer
                {
                    High = player.High,
                    Low = player.Low,
                    Number = number,
                    Zone = zone,
                    Parcel = handoff.ToArray(),
                    Refused = isRefused ? number : Moved.Find(player)?.Refused ?? 0,
                }
        );

    /// <summary>Notes where a player is who can be seen from here, so that reducers leave its rows alone.</summary>
    private void NoteGhost(BorderPlayer player, ZoneId from)
    {
        var known = Moved.Find(player.Peer);
        if (!player.IsThere)
        {
            // Keep the record of a player who has crossed a border: it is looked up here when the main world sends the
            // player on through the zones.
            if (known is { Number: 0 })
            {
                ((Table)Moved).Drop(known);
            }
        }
        else if (known is null || known.Number != player.Number || known.Zone != from.ToString())
        {
            Note(player.Peer, player.Number, from.ToString(), default);
        }
    }

    /// <summary>Whether a neighbour knows better where a player is than this zone does.</summary>
    private bool IsNews(BorderPlayer player) =>
        Moved.Find(player.Peer) is { } known
            ? player.Number > known.Number || (player.Number == known.Number && known.Zone.Length > 0)
            // Who never crossed a border is at home in the main world.
            : player.Number > 0 || Map.Here != default;

    /// <summary>Takes rows over; what is here of the same kind, but not among them, goes.</summary>
    private void Take(ReadOnlyMemory<byte> rows, ZoneId from, Func<Table, IEnumerable<object>> whole)
    {
        var named = new HashSet<object>(ReferenceEqualityComparer.Instance);
        var changes = new ChangeReader(rows.Span);
        while (changes.MoveNext())
        {
            // A table that another version of the game has is not for this one to show.
            if (Db.Find(changes.Table) is not { } table)
            {
                continue;
            }
            var before = table.FindBytes(changes.Key);
            if (changes.IsDelete)
            {
                if (before is not null && ZoneOf(table, before) == from)
                {
                    table.Drop(before);
                }
            }
            else if (before is not null && (ZoneOf(table, before) == Map.Here || IsSame(table, before, changes.Row)))
            {
                named.Add(before);
            }
            else if (table.ReadRow(changes.Row) is { } row && ZoneOf(table, row) == from)
            {
                table.Put(row);
                named.Add(row);
            }
        }
        foreach (var table in Db.Tables)
        {
            foreach (var row in whole(table).Where(row => !named.Contains(row) && ZoneOf(table, row) == from).ToArray())
            {
                table.Drop(row);
            }
        }

        ZoneId ZoneOf(Table table, object row) => table.CellOf(row) is { } cell ? Map.Of(cell) : from;
    }

    private static bool IsSame(Table table, object row, ReadOnlySpan<byte> bytes)
    {
        var known = new byte[table.RowSizeMax(row)];
        return bytes.SequenceEqual(known.AsSpan(0, table.WriteRow(row, known)));
    }

    private void Unpack(ReadOnlySpan<byte> rows, PeerId player)
    {
        var changes = new ChangeReader(rows);
        while (changes.MoveNext())
        {
            var (table, row) = ReadWhole(changes.Table, changes.Row);
            if (table.FindBytes(changes.Key) is not null)
            {
                throw new ReducerRejectedException(
                    $"{table.Definition.Name}: what {player} brings along has a key that is taken there"
                );
            }
            table.Put(row);
        }
    }

    /// <summary>A row that moves here for good. What this version of the game cannot read would be lost.</summary>
    private (Table Table, object Row) ReadWhole(uint tableId, ReadOnlySpan<byte> bytes) =>
        Db.Find(tableId) is { } table
        && table.ReadRow(bytes) is { } row
        && !HasNewerField(bytes, table.Definition.Schema)
            ? (table, row)
            : throw new ReducerRejectedException("another version of the game runs there");

    /// <summary>Whether the vtable of a verified FlatBuffer names a field behind those of the schema.</summary>
    private static bool HasNewerField(ReadOnlySpan<byte> row, TableSchema schema)
    {
        const int headSlots = 2;
        var table = BinaryPrimitives.ReadInt32LittleEndian(row);
        var vtable = row[(table - BinaryPrimitives.ReadInt32LittleEndian(row[table..]))..];
        var end = BinaryPrimitives.ReadUInt16LittleEndian(vtable);
        var known = sizeof(ushort) * (headSlots + schema.Fields.Max(field => field.Id) + 1);
        return known < end && vtable[known..end].ContainsAnyExcept((byte)0);
    }
}
