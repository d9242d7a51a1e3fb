using Egregore.Authority.Identity;
using Egregore.Authority.Routing;
using Egregore.Authority.Sessions;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority;

// What the server asks of a room, which may run on another node.
internal sealed partial class WorldAuthority
{
    /// <summary>
    /// Runs one of the engine's reducers for a player who need not be here, unless its account may not play.
    /// Any thread.
    /// </summary>
    /// <param name="device">Its player becomes <c>ctx.Sender</c>. None: the server calls.</param>
    /// <param name="call">The reducer and its arguments.</param>
    /// <param name="done">Called once, when the call is refused or durable.</param>
    public void CallAs(PeerId device, ReducerCall call, Action<CallOutcome> done)
    {
        if (_accounts is null || device.IsNone)
            Request(() => _truth.Run(call, device, NowMs), done);
        else
            _accounts.Find(device, login => Request(() => Run(login, NowMs), done));

        CallOutcome Run(Login? login, long nowMs)
        {
            if (login is null)
                return new CallOutcome(RefusalCode.StorageUnavailable, Texts.NoAccounts, 0);
            if (RefusalOf(login, login.Player, nowMs) is var (code, text))
                return new CallOutcome(code, text, 0);
            StoreAccount(login, nowMs);
            return _truth.Run(call, login.Player, nowMs);
        }
    }

    /// <summary>Carries out an order. Any thread.</summary>
    /// <param name="order">From this server or from another node.</param>
    /// <param name="done">Called once, when the order is refused or durable.</param>
    public void Obey(RoomOrder order, Action<RoomAnswer> done)
    {
        if (order.Load.IsEmpty)
            Request(() => Obey(order, NowMs), Answer);
        else
            CallAs(new PeerId(order.DeviceHigh, order.DeviceLow), new ReducerCall(Saves.LoadName, order.Load), Answer);

        void Answer(CallOutcome outcome) =>
            done(
                new RoomAnswer
                {
                    Code = (int)outcome.Code,
                    Text = outcome.Text,
                    Vacancy = _seats?.Occupancy.Vacancy,
                    Save = outcome.Value,
                }
            );
    }

    private CallOutcome Obey(RoomOrder order, long nowMs)
    {
        if (order.SaveBytesMax > 0)
            return Save(order.SaveBytesMax, nowMs);
        return MatchPlacement.TryRead(order.Placement.Span, out var placement) == VerifyError.None
            ? Reserve(placement!, nowMs)
            : new CallOutcome(RefusalCode.Malformed, "this node does not know that order", 0);
    }

    private CallOutcome Save(int bytesMax, long nowMs)
    {
        if (_isBlank || !_room.IsCreated)
            return new CallOutcome(RefusalCode.Rejected, "nobody has created it yet", 0);
        _truth.Tick(nowMs);
        StorePositions();
        var file = new SaveFile { Id = (long)(_random.NextUInt64() >> 11) };
        var save = Saves.Write(file, _truth.Db, _truth.Transaction, _truth.WorldTimeMs);
        return save.Length <= bytesMax
            ? new CallOutcome(RefusalCode.None, "", 0) { Value = save }
            : new CallOutcome(RefusalCode.TooLarge, $"it takes {save.Length} bytes; raise SaveFileBytesMax", 0);
    }

    private CallOutcome Reserve(MatchPlacement placement, long nowMs)
    {
        _truth.Tick(nowMs);
        _seats!.Update(nowMs);
        var taken = _seats.Taken();
        // A player who searches again may be given the match in which it still has a seat.
        MatchMember[] members = [.. placement.Members.Where(member => !taken.Contains(Matches.IdOf(member)))];
        var fits = placement.Terms is not null
            ? Matches.TermsOf(_truth.Db) is null
            : _seats.Occupancy.Vacancy is { } vacancy
                && members.CountBy(member => member.Team).All(team => team.Value <= vacancy.Free[team.Key])
                && members.All(member => Sanctions.FindBan(_truth, Matches.IdOf(member)) is null);
        if (!fits)
            return new CallOutcome(RefusalCode.Overloaded, "the match has no seats for these players", 0);
        placement = placement with
        {
            Members = [.. members],
            Departed = [.. Matches.Members(_truth.Db).Rows.Where(member => !taken.Contains(Matches.IdOf(member)))],
        };
        var outcome = _truth.Run(Matches.ReserveName, placement, sender: default, nowMs);
        _seats.Invalidate();
        _seats.Update(nowMs);
        return outcome;
    }
}
