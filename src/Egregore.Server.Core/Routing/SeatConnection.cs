using Egregore.Protocol;
using Egregore.Server.Core.Sessions;

namespace Egregore.Server.Core.Routing;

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
    private volatile bool _isClosed;

    public SeatConnection(Connection device, SeatHeader header, AuthorityOptions limits, long nowMs)
        : base(device.Address, limits, nowMs)
    {
        _device = device;
        Header = header;
        Allowance = device.Allowance;
        Inputs = new TokenBucket(2 * limits.TickRateHz, 2 * limits.TickRateHz, nowMs);
    }

    /// <summary>That of the hello which has opened it.</summary>
    public SeatHeader Header { get; }

    /// <summary>The session of the device's own player.</summary>
    public Session Owner => _device.Session!;

    public override long MessagesSent => 0;

    public override long BytesSent => 0;

    public override long BytesQueued => 0;

    public override int BytesWaiting => 0;

    public override bool IsClosing => _isClosed || Owner.Connection != _device;

    public override void Flush() => _device.Flush();

    public override void SendDatagram(Kind kind, uint sequence, ReadOnlySpan<byte> payload)
    {
        if (!IsClosing)
            _device.SendDatagram(Kind.Seat, sequence, [Header.Number, Header.Attempt, (byte)kind, .. payload]);
    }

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
        ReadOnlySpan<byte> message = [Header.Number, Header.Attempt, (byte)kind, .. payload];
        if (kind == Kind.Snapshot && _device.Datagrams is { IsOpen: true } datagrams)
            datagrams.TrySend(Kind.Seat, sequence, message);
        else
            _device.Send(Kind.Seat, sequence, message);
    }
}
