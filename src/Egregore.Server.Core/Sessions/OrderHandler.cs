using Egregore.Protocol;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Loop;
using Egregore.World;

namespace Egregore.Server.Core.Sessions;

/// <summary>
/// Executes commands for a room (<c>RoomOrder</c>), from any node: to save, to load, or to hold seats.
/// </summary>
internal sealed class OrderHandler(
    Transactor transactor,
    RoomState room,
    RoomStatus status,
    RoomSeats? roomSeats,
    HostRequests requests,
    AccountSync accounts,
    Checkpoints checkpoints,
    RandomSource random
)
{
    /// <summary>Executes a command. Any thread.</summary>
    /// <param name="order">From this server or from another node.</param>
    /// <param name="done">Called once, when the command is refused or durable.</param>
    public void Execute(RoomOrder order, Action<RoomAnswer> done)
    {
        if (!order.Load.IsEmpty)
            accounts.CallAs(new(order.DeviceHigh, order.DeviceLow), "", new(Saves.LoadName, order.Load), Answer);
        else if (order.SaveBytesMax > 0)
            requests.Run(nowMs => Save(order.SaveBytesMax, nowMs), Answer);
        else
            requests.Run(nowMs => Reserve(roomSeats!, order.Placement.Span, nowMs), Answer);

        void Answer(CallOutcome outcome) =>
            done(
                new RoomAnswer
                {
                    Code = (int)outcome.Code,
                    Text = outcome.Text,
                    Vacancy = roomSeats?.Occupancy.Vacancy,
                    Save = outcome.Value,
                }
            );
    }

    private CallOutcome Save(int bytesMax, long nowMs)
    {
        if (status.IsBlank || !room.IsCreated)
            return new CallOutcome(RefusalCode.Rejected, "nobody has created it yet", 0);
        transactor.Tick(nowMs);
        checkpoints.StorePositions();
        var file = new SaveFile { Id = (long)(random.NextUInt64() >> 11) };
        var save = Saves.Write(file, transactor.Db, transactor.Transaction, transactor.WorldTimeMs);
        return save.Length <= bytesMax
            ? new CallOutcome(RefusalCode.None, "", 0) { Value = save }
            : new CallOutcome(RefusalCode.TooLarge, $"it takes {save.Length} bytes; raise SaveFileBytesMax", 0);
    }

    private CallOutcome Reserve(RoomSeats seats, ReadOnlySpan<byte> bytes, long nowMs)
    {
        if (MatchPlacement.TryRead(bytes, out var placement) != VerifyError.None)
            return new CallOutcome(RefusalCode.Malformed, "this node does not support that command", 0);
        transactor.Tick(nowMs);
        seats.Update(nowMs);
        var taken = seats.SeatHolders();
        // A player who searches again may be given the match in which it still has a seat.
        MatchMember[] members = [.. placement!.Members.Where(member => !taken.Contains(Matches.IdOf(member)))];
        var fits = placement.Terms is not null
            ? Matches.TermsOf(transactor.Db) is null
            : seats.Occupancy.Vacancy is { } vacancy
                && members.CountBy(member => member.Team).All(team => team.Value <= vacancy.Free[team.Key])
                && members.All(member => Sanctions.FindBan(transactor, Matches.IdOf(member)) is null);
        if (!fits)
            return new CallOutcome(RefusalCode.Overloaded, "the match has no seats for these players", 0);
        // A player who takes its seat back from a bot is still on its team.
        taken.UnionWith(BotSeats.HeldSeats(transactor.Db));
        placement = placement with
        {
            Members = [.. members],
            Departed = [.. Matches.Members(transactor.Db).Rows.Where(member => !taken.Contains(Matches.IdOf(member)))],
        };
        var outcome = transactor.Run(Matches.ReserveName, placement, sender: default, nowMs);
        seats.Invalidate();
        seats.Update(nowMs);
        return outcome;
    }
}
