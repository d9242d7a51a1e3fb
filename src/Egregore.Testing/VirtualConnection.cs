using Egregore.Protocol;
using Egregore.Server.Core.Loop;
using Egregore.Server.Core.Routing;

namespace Egregore.Testing;

/// <summary>The client's end of a <see cref="VirtualConnection"/>.</summary>
internal interface IVirtualClient
{
    TestNetwork Network { get; }

    void Received(VirtualConnection connection, byte[] message);

    void ReceivedDatagram(VirtualConnection connection, byte[] message) =>
        Array.ForEach(Envelopes.OfDatagram(message), one => Received(connection, one));

    /// <summary>Called when the connection has closed. No other call follows.</summary>
    void Closed(VirtualConnection connection);
}

/// <summary>Simulates a WebSocket between a client and a world.</summary>
internal sealed class VirtualConnection : MemoryConnection
{
    // SCTP's acknowledgement, which most of the server's packets carry.
    private const int SackBytes = 16;

    private readonly VirtualPort _port;
    private readonly IVirtualClient _client;
    private readonly VirtualChannel _up;
    private readonly VirtualChannel _down;

    public VirtualConnection(
        IConnectionTransport host,
        VirtualPort port,
        IVirtualClient client,
        string address,
        VirtualClock clock,
        SeededRandom random
    )
        : base(host, address)
    {
        _port = port;
        _client = client;
        (_up, _down) = (new VirtualChannel(clock, random, isToServer: true), new VirtualChannel(clock, random));
        Open();
    }

    /// <summary>Whether the client has stopped reading, so that the send queue fills up.</summary>
    public bool IsStalled { get; set; }

    /// <summary>The counters for its bytes.</summary>
    public TestTraffic Traffic { get; init; } = new();

    /// <summary>Sends one message from the client.</summary>
    public void SendToServer(byte[] message)
    {
        var bytes = TestTraffic.OverTls(FrameBytes(message.Length) + MaskBytes);
        Traffic.ToServerBytes += bytes * _up.SendReliable(_client.Network, () => Receive(message), bytes);
    }

    /// <summary>Sends one datagram from the client.</summary>
    public void SendDatagram(byte[] message)
    {
        var bytes = TestTraffic.OverDataChannel(message.Length);
        Traffic.ToServerBytes += bytes;
        if (_client.Network.Datagrams)
            _up.SendUnreliable(_client.Network, () => _port.Arrive(ageMs => ReceiveDatagram(message, ageMs)), bytes);
    }

    /// <summary>Closes the client's end, after the messages that it has sent.</summary>
    public void CloseFromClient() => _up.SendReliable(_client.Network, Abort);

    public override void Flush()
    {
        if (!IsStalled)
            base.Flush();
    }

    protected override void Transmit(List<byte[]> messages, int frameBytes)
    {
        var bytes = TestTraffic.OverTls(frameBytes);
        Traffic.FromServerBytes +=
            bytes
            * _down.SendReliable(_client.Network, () => messages.ForEach(one => _client.Received(this, one)), bytes);
    }

    protected override void OnClosed() => _down.SendReliable(_client.Network, () => _client.Closed(this));

    protected override void TransmitDatagram(ReadOnlySpan<byte> datagram)
    {
        Invariant.Check(datagram.Length <= ProtocolLimits.DatagramBytesMax);
        var message = datagram.ToArray();
        var bytes = SackBytes + TestTraffic.OverDataChannel(message.Length);
        Traffic.FromServerBytes += bytes;
        if (_client.Network.Datagrams)
            _down.SendUnreliable(_client.Network, () => _client.ReceivedDatagram(this, message), bytes);
    }
}

/// <summary>Writes envelopes into arrays.</summary>
internal static class Envelopes
{
    /// <summary>Wraps the messages of a datagram from the server, so that tests read them like any other.</summary>
    public static byte[][] OfDatagram(ReadOnlySpan<byte> datagram)
    {
        var (kind, sequence) = ((Kind)datagram[0], BitConverter.ToInt32(datagram[1..]));
        var payload = datagram[ProtocolLimits.DatagramHeadBytes..];
        return kind == Kind.Batch
            ? [.. OfDatagram(payload[..sequence]), .. OfDatagram(payload[sequence..])]
            : [Write(kind, (uint)sequence, payload)];
    }

    public static byte[] Write(Kind kind, uint sequence, ReadOnlySpan<byte> payload)
    {
        var bytes = new byte[EnvelopeCodec.SizeMax(payload.Length)];
        return bytes[..EnvelopeCodec.Write(bytes, kind, sequence, payload)];
    }
}
