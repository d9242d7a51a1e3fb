using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Text;
using Egregore.Server.Sockets;

namespace Egregore.Tools.Bench.Load;

/// <summary>
/// A WebSocket over TLS to a server on this machine. It is polled, so that one thread can serve thousands.
/// </summary>
internal sealed class LightSocket : IDisposable
{
    private const byte Final = 0x80;
    private const byte Masked = 0x80;
    private const int MaskBytes = 4;
    private const int HandshakeMs = 30_000;

    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly TlsRecords _records;
    private readonly SslStream _tls;
    private readonly ArrayBufferWriter<byte> _unsent = new();
    private byte[] _received = new byte[2_048];
    private int _start;
    private int _end;
    private bool _isClosed;

    /// <summary>Connects, and blocks until the server has accepted the WebSocket.</summary>
    /// <param name="server">The server.</param>
    /// <param name="path">The path and the query.</param>
    /// <param name="index">Selects the player's apparent address, since a server limits each address.</param>
    /// <exception cref="IOException">The server has refused it.</exception>
    [SupportedOSPlatform("linux")]
    public LightSocket(LoadedServer server, string path, int index)
    {
        _socket.NoDelay = true;
        _socket.ReceiveTimeout = HandshakeMs;
        _socket.Connect(IPAddress.Loopback, server.Port);
        _records = new TlsRecords(_socket);
        _tls = new SslStream(_records);
        _tls.AuthenticateAsClient(server.ClientOptions());
        var request =
            $"GET {path} HTTP/1.1\r\nHost: 127.0.0.1:{server.Port}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
            + $"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: {Convert.ToBase64String(new byte[16])}\r\n"
            + $"X-Forwarded-For: 10.{index / 256}.{index % 256}.1\r\n\r\n";
        _tls.Write(Encoding.ASCII.GetBytes(request));
        ReadResponse();
        _socket.Blocking = false;
    }

    public SafeSocketHandle Handle => _socket.SafeHandle;

    public bool IsOpen => !_isClosed && !_records.HasEnded;

    public Packets Received => _records.Received;

    public Packets Sent => _records.Sent;

    /// <summary>Decrypts all records that have arrived.</summary>
    public void Poll()
    {
        _received.AsSpan(_start.._end).CopyTo(_received);
        _end -= _start;
        _start = 0;
        _records.Poll();
        while (!_isClosed && _records.TryBeginRecord() is > 0 and var bytes)
        {
            if (_end + bytes > _received.Length)
                Array.Resize(ref _received, 2 * (_end + bytes));
            var count = _tls.Read(_received.AsSpan(_end));
            _isClosed |= count == 0;
            _end += count;
        }

        // Closing it ends its events.
        if (!IsOpen)
            _socket.Dispose();
    }

    /// <summary>Returns the next binary message, which is valid until the next poll.</summary>
    public bool TryRead(out ReadOnlySpan<byte> message)
    {
        message = default;
        while (!_isClosed && _received.AsSpan(_start.._end) is [var first, var size, ..] frame)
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
                _isClosed = true;
        }

        return false;
    }

    /// <summary>Queues a short message. Its mask is zero, which leaves the bytes as they are.</summary>
    public void Send(ReadOnlySpan<byte> message, byte opcode = WebSocketFrame.Binary)
    {
        var length = WebSocketFrame.HeaderBytes(message.Length) + MaskBytes + message.Length;
        var frame = _unsent.GetSpan(length)[..length];
        frame.Clear();
        WebSocketFrame.WriteHeader(frame, opcode, message.Length);
        frame[1] |= Masked;
        message.CopyTo(frame[^message.Length..]);
        _unsent.Advance(length);
    }

    /// <summary>Sends the queued messages in one record.</summary>
    public void Flush()
    {
        if (IsOpen && _unsent.WrittenCount > 0)
            _tls.Write(_unsent.WrittenSpan);
        _unsent.ResetWrittenCount();
    }

    public void Dispose()
    {
        _isClosed = true;
        _tls.Dispose();
        _records.Dispose();
        _socket.Dispose();
    }

    private void ReadResponse()
    {
        int length;
        while ((length = _received.AsSpan(0, _end).IndexOf("\r\n\r\n"u8)) < 0)
            _end += _tls.ReadAtLeast(_received.AsSpan(_end), minimumBytes: 1);
        if (!_received.AsSpan().StartsWith("HTTP/1.1 101"u8))
            throw new IOException(Encoding.ASCII.GetString(_received, 0, length).Split('\r')[0]);
        _start = length + 4;
    }
}
