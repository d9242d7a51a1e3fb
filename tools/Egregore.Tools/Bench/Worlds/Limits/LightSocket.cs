using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Egregore.Server.Sockets;

namespace Egregore.Tools.Bench.Worlds;

/// <summary>A WebSocket to a server on this machine. It is polled, so that one thread can serve thousands.</summary>
internal sealed class LightSocket : IDisposable
{
    private const byte Final = 0x80;
    private const byte Masked = 0x80;
    private const int MaskBytes = 4;

    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private byte[] _received = new byte[4_096];
    private int _start;
    private int _end;
    private bool _isUpgraded;

    /// <param name="port">The server's.</param>
    /// <param name="path">The path and the query.</param>
    /// <param name="index">Selects the player's apparent address, since a server limits each address.</param>
    public LightSocket(int port, string path, int index)
    {
        _socket.NoDelay = true;
        _socket.Connect(IPAddress.Loopback, port);
        var request =
            $"GET {path} HTTP/1.1\r\nHost: 127.0.0.1:{port}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
            + $"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: {Convert.ToBase64String(new byte[16])}\r\n"
            + $"X-Forwarded-For: 10.{index / 256}.{index % 256}.1\r\n\r\n";
        _socket.Send(Encoding.ASCII.GetBytes(request));
        _socket.Blocking = false;
    }

    public bool IsOpen => _isUpgraded && !IsClosed;

    public bool IsClosed { get; private set; }

    /// <summary>Reads all bytes that have arrived, and returns their number.</summary>
    public int Poll()
    {
        _received.AsSpan(_start.._end).CopyTo(_received);
        (_start, _end) = (0, _end - _start);
        var before = _end;
        do
        {
            if (_end == _received.Length)
                Array.Resize(ref _received, 2 * _end);
            var count = _socket.Receive(_received.AsSpan(_end), SocketFlags.None, out var error);
            IsClosed |= count == 0 && error != SocketError.WouldBlock;
            _end += count;
        } while (_end == _received.Length);

        if (!_isUpgraded && _received.AsSpan(0, _end).IndexOf("\r\n\r\n"u8) is >= 0 and var length)
            (_isUpgraded, _start, IsClosed) = (true, length + 4, !_received.AsSpan().StartsWith("HTTP/1.1 101"u8));
        return _end - before;
    }

    /// <summary>Returns the next binary message, which is valid until the next poll.</summary>
    public bool TryRead(out ReadOnlySpan<byte> message)
    {
        message = default;
        while (IsOpen && _received.AsSpan(_start.._end) is [var first, var size, ..] frame)
        {
            var head =
                size < 126 ? 2
                : size == 126 ? 4
                : 10;
            if (frame.Length < head)
                return false;
            var length =
                size < 126 ? size
                : size == 126 ? BinaryPrimitives.ReadUInt16BigEndian(frame[2..])
                : (int)BinaryPrimitives.ReadInt64BigEndian(frame[2..]);
            if (frame.Length < head + length)
                return false;
            message = frame.Slice(head, length);
            _start += head + length;
            if (first == (Final | WebSocketFrame.Binary))
                return true;
            if (first == (Final | WebSocketFrame.Ping))
                Send(message, WebSocketFrame.Pong);
            else
                IsClosed = true;
        }

        return false;
    }

    /// <summary>Sends a short message. Its mask is zero, which leaves the bytes as they are.</summary>
    public void Send(ReadOnlySpan<byte> message, byte opcode = WebSocketFrame.Binary)
    {
        Span<byte> frame = stackalloc byte[WebSocketFrame.HeaderBytes(message.Length) + MaskBytes + message.Length];
        frame.Clear();
        WebSocketFrame.WriteHeader(frame, opcode, message.Length);
        frame[1] |= Masked;
        message.CopyTo(frame[^message.Length..]);
        IsClosed |= _socket.Send(frame, SocketFlags.None, out _) < frame.Length;
    }

    public void Dispose() => _socket.Dispose();
}
