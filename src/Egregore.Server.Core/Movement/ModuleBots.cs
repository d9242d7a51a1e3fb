using Egregore.Modules;
using Egregore.Protocol;
using Egregore.Server.Core.Replication;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Shared;
using Egregore.World;

namespace Egregore.Server.Core.Movement;

/// <summary>The bots that modules add, such as NPCs. Viewers draw them from the server's snapshots.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class ModuleBots(
    int countMax,
    Transactor transactor,
    SeatTable seats,
    SeatBodies bodies,
    Seating seating,
    RoomState room,
    WaitingCalls waiting,
    CarriedRows carried,
    TimeProvider time
)
{
    private int _count;

    /// <inheritdoc cref="IWorldModuleContext.AddBot"/>
    public IBot Add(PeerId id, string name, Position? at, ReadOnlySpan<byte> state)
    {
        if (_count == countMax || seating.AddBot(id, name, at, state) is not { } seat)
            throw new InvalidOperationException($"The world has no room for another bot: BotsMax is {countMax}.");
        _count++;
        return new Bot(this, seat);
    }

    private void Remove(BotSeat bot)
    {
        seating.RemoveBot(bot);
        _count--;
    }

    private void FindNearby(BotSeat bot, int units, List<(PeerId Id, Position At, bool IsBot)> seen)
    {
        foreach (var found in bodies.Interest.Within(bot.Handle, units))
        {
            var other = bodies[(ushort)found]!;
            if (bodies.IsVisible(bot.Handle, other.Handle))
                seen.Add((other.Id, PositionOf(other), other.Kind == SeatKind.Bot));
        }
    }

    private (Position At, bool IsBot)? Locate(BotSeat bot, PeerId id) =>
        seats.Find(id) is { Handle: not 0 } other && bodies.Interest.CanSee(bot.Handle, other.Handle)
            ? (PositionOf(other), other.Kind == SeatKind.Bot)
            : null;

    private CallOutcome Call(Bot bot, ReducerCall call)
    {
        var outcome = new CallOutcome(RefusalCode.None, "", 0);
        waiting.Run(bot, () => bot.IsRemoved ? default : Run(bot.Seat, call), done => outcome = done);
        return outcome;
    }

    private CallOutcome Run(BotSeat bot, ReducerCall call) =>
        room.ClosedBecause is { } reason
            ? new CallOutcome(RefusalCode.RoomClosed, reason, 0)
            : transactor.Calls.RunAsPlayer(call, bot.Id, time.NowMs());

    private void Rejoin(BotSeat bot)
    {
        if (!carried.AreRestored)
            transactor.Rebuild("OnJoin", new ReducerCall(EngineNames.Connect, default), bot.Id, time.NowMs());
    }

    private Position PositionOf(Seat seat) => transactor.Definition.Motion!.Position(seat.State);

    private sealed class Bot(ModuleBots bots, BotSeat seat) : IBot
    {
        private long _seenEdits;
        private bool _isMarkedChanged;

        public BotSeat Seat => seat;

        public bool IsRemoved { get; private set; }

        public ReadOnlySpan<byte> State => seat.State;

        public bool IsKicked => seat.IsKicked;

        public bool WasChanged
        {
            get => _isMarkedChanged || seat.Edits != _seenEdits;
            set
            {
                _isMarkedChanged = value;
                _seenEdits = seat.Edits;
            }
        }

        public IBotDriver? Driver
        {
            get => seat.Driver;
            set => seat.Driver = value;
        }

        public void FindNearby(int units, List<(PeerId Id, Position At, bool IsBot)> seen) =>
            bots.FindNearby(seat, units, seen);

        public (Position At, bool IsBot)? Locate(PeerId other) => bots.Locate(seat, other);

        public CallOutcome Call(ReducerCall call) => bots.Call(this, call);

        public void Rejoin() => bots.Rejoin(seat);

        public void Remove()
        {
            IsRemoved = true;
            bots.Remove(seat);
        }
    }
}
