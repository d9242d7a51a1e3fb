using System.ComponentModel;
using Egregore.Protocol;
using Egregore.World.Journal;

namespace Egregore.World.Zones;

/// <summary>
/// Moves players between zones with their rows, scheduled calls and sessions, exactly once. Handoffs are numbered, and
/// the sender's journal holds each one until the receiver's journal has it.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PlayerHandoffs
{
    /// <summary>The maximum size of a player's handoff.</summary>
    private const int HandoffBytesMax = 48 * 1024;

    /// <summary>The same for a player with a row of a table that allows large ones.</summary>
    private const int LargeHandoffBytesMax = 4 << 20;

    private readonly Transactor _transactor;
    private readonly ZoneMap _map;

    internal PlayerHandoffs(Transactor transactor, ZoneMap map) =>
        (_transactor, _map, Moved) = (transactor, map, transactor.Db.Table(transactor.Definition.Moved!));

    /// <summary>Players who have left, but whose handoff the next zone may not have received yet.</summary>
    public IEnumerable<PeerId> InTransit => Moved.Rows.Where(moved => moved.Parcel.Length > 0).Select(PeerOf);

    /// <summary>The players in <see cref="Moved"/>.</summary>
    internal IEnumerable<PeerId> Known => Moved.Rows.Select(PeerOf);

    /// <summary>A row for each player who has crossed a border, or is visible across one.</summary>
    internal Table<MovedPlayer, PeerId> Moved { get; }

    /// <summary>
    /// The zone of a player who has crossed a border or is visible across one; null for other players.
    /// </summary>
    public Whereabouts? WhereIs(PeerId player) =>
        Moved.Find(player) is { } moved ? new Whereabouts(moved.Zone, moved.Number, moved.Parcel) : null;

    /// <summary>
    /// The zone that owns a player's rows, as far as this one knows. It names this zone only if that is certain: a
    /// player of whom it has no record has started in the main world, or is a resident of the zone that its id names.
    /// </summary>
    internal ZoneId HomeOf(PeerId player) =>
        Moved.Find(player) switch
        {
            null => Residents.ZoneOf(player).GetValueOrDefault(),
            { Zone: var name } => ZoneId.TryParse(name, out var zone) ? zone : _map.Here,
        };

    /// <summary>Takes in a computer player of this zone whose id is from before ids named their zones.</summary>
    public void Adopt(PeerId resident, long nowMs)
    {
        _transactor.Advance(nowMs);
        if (HomeOf(resident) != _map.Here && Moved.Find(resident) is null)
            _transactor.Write(() => Put(resident, number: 0, zone: ""));
    }

    /// <summary>Whether a session came here for a call that its client has not sent again yet.</summary>
    internal bool AwaitsCall(ulong session) =>
        _transactor.Sessions.Find(session) is { } state && state.RedirectedBy > state.Request;

    /// <summary>
    /// Packs a player's rows and scheduled calls, and its session if it has one. <see cref="WhereIs"/> returns that
    /// handoff until <see cref="Delivered"/>.
    /// </summary>
    /// <returns>
    /// The transaction, which has to be durable before the handoff is sent. 0 if the handoff would be too large, or the
    /// player is not in this zone.
    /// </returns>
    public ulong Depart(PeerId player, ZoneId zone, long nowMs)
    {
        _transactor.Advance(nowMs);
        var moved = Moved.Find(player);
        if (HomeOf(player) != _map.Here)
            return 0;
        var state = _transactor.Sessions.Find(player) ?? new SessionState(0, player);
        (Table Table, object Row)[] rows = [.. RowsOf(player), .. PlayerCalls.RowsOf(_transactor.Db, player)];
        var handoff = new PartWriter();
        handoff.UInt32(state.RedirectedBy);
        state.Write(handoff);
        BorderWatch.Write(handoff, rows);
        var isLarge = Array.Exists(rows, row => row.Table.Definition.BytesMax > WorldLimits.RowBytesMax);
        if (handoff.Length > (isLarge ? LargeHandoffBytesMax : HandoffBytesMax))
            return 0;
        var outcome = _transactor.Execute(
            new(RecordKind.Departed)
            {
                Sender = player,
                Session = state.Id,
                Write = () =>
                {
                    // Controlled rows stay as copies, or their viewers would miss them until the next zone reports.
                    ZonePartition.Drop(rows.Where(one => one.Table.SeatOf(one.Row) is null));
                    Put(player, (moved?.Number ?? 0) + 1, zone.ToString(), handoff.Written);
                },
            }
        );
        state.Ending = state.HasEnded = true;
        if (state.Id != 0)
            _transactor.Journal.Await(state, RecordKind.Departed);
        return outcome.Transaction;
    }

    /// <summary>
    /// Takes over a player, whose session continues in this zone. A repeated handoff changes nothing.
    /// </summary>
    /// <param name="handoff">What <see cref="Depart"/> packed.</param>
    /// <param name="number">Its <see cref="Whereabouts.Number"/>.</param>
    /// <param name="nowMs">The host's clock.</param>
    /// <returns>The transaction, which has to be durable before the sender is notified, or a refusal.</returns>
    public CallOutcome Arrive(ReadOnlyMemory<byte> handoff, uint number, long nowMs) =>
        Arrive(handoff, number, awayMs: 0, static _ => { }, nowMs);

    /// <summary>Takes over a player on the host's terms.</summary>
    /// <param name="handoff">What <see cref="Depart"/> packed.</param>
    /// <param name="number">Its <see cref="Whereabouts.Number"/>.</param>
    /// <param name="awayMs">How much of its grace period a dropped player has used.</param>
    /// <param name="admit">Runs when the player's rows are here, and may reject the transaction.</param>
    /// <param name="nowMs">The host's clock.</param>
    internal CallOutcome Arrive(
        ReadOnlyMemory<byte> handoff,
        uint number,
        long awayMs,
        Action<PeerId> admit,
        long nowMs
    )
    {
        _transactor.Advance(nowMs);
        var reader = new PartReader(handoff.Span);
        var redirectedBy = reader.UInt32();
        var state = SessionState.Read(ref reader);
        if (reader.Failed)
            return new(RefusalCode.Malformed, "no parcel", 0);
        if (Moved.Find(state.Peer) is { } known && known.Number >= number)
        {
            return known.Refused == number
                ? new(RefusalCode.Rejected, "the handoff was already rejected", 0)
                : new(RefusalCode.None, "", _transactor.Transaction);
        }
        if (_transactor.Sessions.IsFull || _transactor.Sessions.Find(state.Id) is not null)
            return new(RefusalCode.Overloaded, "that part of the world is full", 0);
        var rows = handoff[^reader.Left..];
        _transactor.Sessions.TryEndAll(state.Peer);
        state.MarkArrived(_transactor.Transaction + 1, _transactor.WorldTimeMs);
        state.DisconnectedMs -= awayMs;
        state.RedirectedBy = redirectedBy;
        var session = new PartWriter();
        state.Write(session);
        var outcome = _transactor.Execute(
            new(state.Id == 0 ? RecordKind.Border : RecordKind.Arrived)
            {
                Sender = state.Peer,
                Session = state.Id,
                ArgumentBytes = session.Written.Span,
                Write = () =>
                {
                    Unpack(rows.Span, state.Peer, number);
                    admit(state.Peer);
                },
            }
        );
        Invariant.Check(outcome.Code != RefusalCode.None || HomeOf(state.Peer) == _map.Here);
        if (outcome.Code == RefusalCode.None && state.Id != 0)
            _transactor.Sessions.AddArrived(state);
        return outcome;
    }

    /// <summary>
    /// Rejects a handoff permanently. The sending zone takes the player back, so a duplicate that is still in transit
    /// must not be accepted.
    /// </summary>
    /// <returns>The transaction, which has to be durable before the sender is notified.</returns>
    public ulong Reject(PeerId player, uint number, ZoneId from, long nowMs)
    {
        _transactor.Advance(nowMs);
        if ((Moved.Find(player)?.Number ?? 0) < number)
            _transactor.Write(() => Put(player, number, from.ToString(), isRefused: true));
        return _transactor.Transaction;
    }

    /// <summary>The other zone has stored the handoff of that number, and owns the player from now on.</summary>
    public void Delivered(PeerId player, uint number, long nowMs)
    {
        _transactor.Advance(nowMs);
        if (Moved.Find(player) is { Parcel.Length: > 0 } moved && moved.Number == number)
            _transactor.Write(() => Put(player, number, moved.Zone));
    }

    private static PeerId PeerOf(MovedPlayer moved) => new(moved.High, moved.Low);

    internal IEnumerable<(Table Table, object Row)> RowsOf(PeerId player) =>
        _transactor.Db.Tables.ToArray().SelectMany(table => table.RowsOf(player).Select(row => (table, row)));

    /// <summary>Records where a player is. The zone is empty for this one.</summary>
    internal void Put(
        PeerId player,
        uint number,
        string zone,
        ReadOnlyMemory<byte> handoff = default,
        bool isRefused = false
    )
    {
        var row = new MovedPlayer
        {
            High = player.High,
            Low = player.Low,
            Number = number,
            Zone = zone,
            Parcel = handoff.ToArray(),
            Refused = isRefused ? number : Moved.Find(player)?.Refused ?? 0,
        };
        ((Table)Moved).Put((object)row);
    }

    private void Unpack(ReadOnlySpan<byte> rows, PeerId player, uint number)
    {
        // Drop the copies that were made while the player was visible across the border.
        ZonePartition.Drop(RowsOf(player));
        var changes = new ChangeReader(rows);
        while (changes.MoveNext())
        {
            var (table, row) = ZonePartition.ReadLossless(_transactor.Db, changes.Table, changes.Row);
            // A copy gives way. It may be this very row, with its previous player.
            if (table.FindBytes(changes.Key) is { } known && _transactor.Db.Partition!.Owns(table, known))
            {
                throw new ReducerRejectedException(
                    $"{table.Definition.Name}: a row of player {player} has a key that is already used in the next zone"
                );
            }
            table.Put(row);
        }
        Put(player, number, "");
    }
}
