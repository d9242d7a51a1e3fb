using Egregore.WebRtc.Host;
using Egregore.WebRtc.Ice;

namespace Egregore.WebRtc;

/// <summary>
/// Collects the datagrams that one thread sends between <see cref="Begin"/> and <see cref="End"/>. <see cref="Send"/>
/// then sends up to 64 with each system call, on any thread. Other systems than Linux send each at once.
/// </summary>
/// <remarks>Not thread-safe. It holds up to 4,096 datagrams, and sends them by itself when it is full.</remarks>
public sealed class RtcSendBatch
{
    private const int DatagramsPerCall = 64;
    private const int CallsMax = 64;

    // The least that IPv6 carries. A longer datagram is sent at once.
    private const int DatagramBytesMax = 1_280;

    [ThreadStatic]
    private static RtcSendBatch? _open;

    // The first ones are in use. The others keep their memory for later.
    private readonly List<SystemCall> _calls = [];
    private int _usedCalls;

    /// <summary>The number of datagrams that it holds.</summary>
    public int Count { get; private set; }

    /// <summary>Holds this thread's datagrams back from now on.</summary>
    public void Begin() => _open = this;

    /// <summary>Lets this thread's later datagrams leave at once. Earlier ones wait for <see cref="Send"/>.</summary>
    public void End()
    {
        if (_open == this)
            _open = null;
    }

    /// <summary>Sends what is held. A datagram that cannot be sent is lost, which UDP allows.</summary>
    public void Send()
    {
        for (var i = 0; i < _usedCalls; i++)
            _calls[i].Send();
        _usedCalls = 0;
        Count = 0;
    }

    /// <summary>Returns false if the caller has to send the datagram itself.</summary>
    internal static bool TryAdd(HostSocket socket, in TransportAddress to, ReadOnlySpan<byte> datagram)
    {
        if (_open is not { } batch || datagram.Length > DatagramBytesMax)
            return false;
        batch.FindCall(socket).Add(socket, to, datagram);
        batch.Count++;
        return true;
    }

    private SystemCall FindCall(HostSocket socket)
    {
        for (var i = _usedCalls - 1; i >= 0; i--)
        {
            if (_calls[i].HasRoomFor(socket))
                return _calls[i];
        }

        if (_usedCalls == CallsMax)
            Send();
        if (_usedCalls == _calls.Count)
            _calls.Add(new SystemCall());
        return _calls[_usedCalls++];
    }

    /// <summary>Datagrams of one socket.</summary>
    private sealed class SystemCall
    {
        private readonly MessageVector _messages = new(DatagramsPerCall, DatagramBytesMax);
        private HostSocket? _socket;
        private int _count;

        public bool HasRoomFor(HostSocket socket) => socket == _socket && _count < DatagramsPerCall;

        public void Add(HostSocket socket, in TransportAddress to, ReadOnlySpan<byte> datagram)
        {
            _socket = socket;
            _messages.Put(_count++, to, datagram);
        }

        public void Send()
        {
            try
            {
                _messages.Send(_socket!.Socket.SafeHandle, _count);
            }
            catch (ObjectDisposedException)
            {
                // The socket was closed meanwhile.
            }

            _socket = null;
            _count = 0;
        }
    }
}
