using Egregore.Protocol;
using Egregore.Server.Core.Routing;

namespace Egregore.Hosts;

/// <summary>Receives what the server sends on a <see cref="DevicePipe"/>.</summary>
internal interface IPipeListener
{
    void Message(ReadOnlySpan<byte> bytes, bool isDatagram);

    /// <summary>The last call. It does not follow the client's own <see cref="DevicePipe.Close"/>.</summary>
    void Closed();
}

/// <summary>A client's end of its connection to a <see cref="DeviceServer"/>. Messages wait for the next run.</summary>
internal sealed class DevicePipe(PeerId player, IPipeListener listener)
{
    /// <summary>A client that sends more between two runs is disconnected.</summary>
    public const int WaitingBytesMax = 1024 * 1024;

    private const int MessageOverheadBytes = 64;

    private readonly Queue<(byte[] Bytes, bool IsDatagram)> _waiting = [];
    private IPipeListener? _listener = listener;
    private PipeConnection? _connection;
    private long _waitingBytes;

    public bool HasWork => _waiting.Count > 0 || _listener is null || _connection is null;

    public void Send(byte[] bytes, bool isDatagram)
    {
        _waitingBytes += MessageOverheadBytes + bytes.Length;
        if (_listener is not null && _waitingBytes <= WaitingBytesMax)
            _waiting.Enqueue((bytes, isDatagram));
    }

    /// <summary>The server still gets the messages that were sent before.</summary>
    public void Close() => _listener = null;

    /// <summary>Hands the waiting messages to the world. Returns false when the pipe has ended.</summary>
    public bool Deliver(IConnectionTransport world)
    {
        _connection ??= new PipeConnection(this, world, player);
        if (_waitingBytes > WaitingBytesMax)
            _connection.Refuse(RefusalCode.RateLimited, "too many bytes");
        _waitingBytes = 0;
        for (var left = _waiting.Count; left > 0 && _waiting.TryDequeue(out var message); left--)
            _connection.Arrive(message.Bytes, message.IsDatagram);
        if (_listener is null && _waiting.Count == 0)
            _connection.Break();
        return !_connection.IsClosing;
    }

    // A player's id is its address, so each device has a quota of its own.
    private sealed class PipeConnection : MemoryConnection
    {
        private readonly DevicePipe _pipe;
        private readonly bool _hasSlot;

        public PipeConnection(DevicePipe pipe, IConnectionTransport world, PeerId player)
            : base(world, player.ToString())
        {
            _pipe = pipe;
            VerifiedDevice = player;
            Open();
            _hasSlot = world.Slots.TryTake(Address) == SlotResult.Taken;
            if (!_hasSlot)
                Refuse(RefusalCode.Overloaded, "too many connections", CloseStatus.TryAgainLater);
        }

        public void Arrive(byte[] message, bool isDatagram)
        {
            if (!isDatagram)
                Receive(message);
            else if (message.Length <= ProtocolLimits.MessageBytesMax)
                ReceiveDatagram(message);
        }

        protected override void Transmit(List<byte[]> messages, int frameBytes)
        {
            foreach (var message in messages)
                _pipe._listener?.Message(message, isDatagram: false);
        }

        protected override void TransmitDatagram(ReadOnlySpan<byte> datagram) =>
            _pipe._listener?.Message(datagram, isDatagram: true);

        protected override void OnClosed()
        {
            if (_hasSlot)
                Host.Slots.Return(Address);
            _pipe._listener?.Closed();
            _pipe.Close();
        }
    }
}
