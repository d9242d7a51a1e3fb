using System.Buffers.Binary;
using System.Net.Sockets;

namespace Egregore.Tools.Bench.Load;

/// <summary>
/// The stream below a polled <see cref="System.Net.Security.SslStream"/>. It blocks while its socket does. Afterwards,
/// its owner reads only when <see cref="TryBeginRecord"/> has found a whole record, so that no read has to wait.
/// </summary>
internal sealed class TlsRecords(Socket socket) : Stream
{
    private const int HeaderBytes = 5;

    private byte[] _buffer = new byte[2_048];
    private int _start;
    private int _recordEnd;
    private int _end;

    public Packets Received { get; private set; }

    public Packets Sent { get; private set; }

    /// <summary>Whether the server has closed the connection, or has stopped reading.</summary>
    public bool HasEnded { get; private set; }

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Takes the bytes that have arrived.</summary>
    public void Poll()
    {
        _buffer.AsSpan(_start.._end).CopyTo(_buffer);
        _end -= _start;
        _start = _recordEnd = 0;
        do
        {
            if (_end == _buffer.Length)
                Array.Resize(ref _buffer, 2 * _end);
            var count = socket.Receive(_buffer.AsSpan(_end), SocketFlags.None, out var error);
            HasEnded |= count == 0 && (socket.Blocking || error != SocketError.WouldBlock);
            _end += count;
        } while (_end == _buffer.Length && !socket.Blocking);
    }

    /// <summary>Makes the next record readable, and returns its size; 0 unless it has arrived whole.</summary>
    public int TryBeginRecord()
    {
        if (_end - _start < HeaderBytes)
            return 0;
        var bytes = HeaderBytes + BinaryPrimitives.ReadUInt16BigEndian(_buffer.AsSpan(_start + 3));
        if (_end - _start < bytes)
            return 0;
        _recordEnd = _start + bytes;
        Received = Received.With(bytes);
        return bytes;
    }

    public override int Read(Span<byte> buffer)
    {
        // Even the handshake gets one record at a time, so that none is left waiting inside the SslStream.
        while (socket.Blocking && _start == _recordEnd && !HasEnded && TryBeginRecord() == 0)
            Poll();
        var count = Math.Min(buffer.Length, _recordEnd - _start);
        _buffer.AsSpan(_start, count).CopyTo(buffer);
        _start += count;
        return count;
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        Sent = Sent.With(buffer.Length);
        HasEnded |= socket.Send(buffer, SocketFlags.None, out _) < buffer.Length;
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Flush() { }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
