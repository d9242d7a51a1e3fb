using Egregore.Authority.Identity;
using Egregore.Authority.Sessions;
using Egregore.Wire;

namespace Egregore.Authority.Routing;

/// <summary>
/// The connection of a further player on a device. It is a tunnel through that device's connection, so the seat joins,
/// drops and leaves as any session does.
/// </summary>
/// <remarks>
/// Rows, events and calls use the owner's session, so a client has one copy of the rows and one order of calls.
/// </remarks>
internal sealed class SeatConnection : Connection
{
    /// <summary>The input messages that it may send beyond its owner's rate. For the reading thread only.</summary>
    public TokenBucket Inputs;

    private readonly Connection _device;
    private readonly SeatHeader _header;
    private volatile bool _isClosed;

    private SeatConnection(Connection device, SeatHeader header, AuthorityOptions limits, long nowMs)
        : base(device.Address, limits, nowMs)
    {
        (_device, _header, Allowance) = (device, header, device.Allowance);
        Inputs = new TokenBucket(2 * limits.TickRateHz, 2 * limits.TickRateHz, nowMs);
    }

    /// <summary>The session of the device's own player.</summary>
    public Session Owner => _device.Session!;

    public override long MessagesSent => 0;

    public override long BytesSent => 0;

    public override long BytesQueued => 0;

    public override int BytesWaiting => 0;

    public override bool IsClosing => _isClosed || Owner.Connection != _device;

    /// <summary>Handles a seat's validated hello or goodbye, in the world's loop.</summary>
    public static void Receive(WorldAuthority world, Session owner, ReadOnlySpan<byte> payload, long nowMs)
    {
        var (header, device) = (SeatHeader.Read(payload), owner.Connection!);
        ref var seat = ref device.Seats[header.Number];
        // A client repeats its hello until it has an answer.
        if (seat?._header == header)
            return;
        if (seat?.Session is { } session && session.Connection == seat)
            world.Departures.Leave(session, mayReturn: false, nowMs);
        seat?.Abort();
        if (header.Kind != Kind.Hello)
            return;

        seat = new SeatConnection(device, header, world.Router.Limits, nowMs);
        var max = world.Game.LocalPlayersMax;
        if (header.Number >= max)
        {
            seat.Refuse(RefusalCode.Rejected, $"This device has no more seats: the game's LocalPlayersMax is {max}.");
            return;
        }

        Hello.TryRead(payload[SeatHeader.SizeBytes..], out var asked);
        var hello = new Hello
        {
            Ticket = "",
            Name = asked!.Name,
            Session = asked.Session,
        };
        world.Admission.Open(seat, new VerifiedHello(Login.OfGuest(owner.Peer.LocalSeat(header.Number)), hello));
    }

    public override void Flush() => _device.Flush();

    public override void Close(RefusalCode code, string text, CloseStatus status)
    {
        if (code != RefusalCode.None && !IsClosing)
            Tunnel(Kind.Refusal, 0, new Refusal { Code = code, Text = text }.ToArray());
        Abort();
    }

    protected override bool TryQueue(Kind kind, uint sequence, ReadOnlySpan<byte> payload)
    {
        // The device gets everything else through its owner's session.
        if (kind is Kind.Welcome or Kind.Motion or Kind.Snapshot)
            Tunnel(kind, sequence, payload);
        return true;
    }

    protected override bool TryQueueRelayed(in EnvelopeView envelope, PeerId sender) => true;

    protected override void Abort() => _isClosed = true;

    private void Tunnel(Kind kind, uint sequence, ReadOnlySpan<byte> payload)
    {
        ReadOnlySpan<byte> message = [_header.Number, _header.Attempt, (byte)kind, .. payload];
        if (kind == Kind.Snapshot && _device.Datagrams is { IsOpen: true } datagrams)
            datagrams.TrySend(Kind.Seat, sequence, message);
        else
            _device.Send(Kind.Seat, sequence, message);
    }
}
