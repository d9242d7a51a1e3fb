namespace Egregore.Server.Transport;

/// <summary>
/// The writing side of a <see cref="PollSocket"/> as a stream, for the pipe that HTTP responses are written to.
/// </summary>
internal sealed class PollSendStream(PollSocket socket) : Stream
{
    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer,
        CancellationToken cancellationToken = default
    )
    {
        while (!buffer.IsEmpty)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var sent = socket.Send(buffer.Span);
            // The connection is gone: the rest is discarded, and the reader is notified. An exception here would keep
            // Kestrel from releasing the connection, and it would wait for it at shutdown.
            if (sent < 0)
                return;
            buffer = buffer[sent..];
            if (!buffer.IsEmpty)
                await socket.WritableAsync().WaitAsync(cancellationToken);
        }
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override void Write(byte[] buffer, int offset, int count) =>
        throw new NotSupportedException("asynchronous only");

    public override void Flush() { }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
