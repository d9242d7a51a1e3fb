using System.Runtime.InteropServices;
using System.Text;
using Egregore.Browser.Interop;
using Egregore.Protocol;

namespace Egregore.Browser;

/// <summary>Connects a client core to the page's WebSocket. The page connects and reconnects.</summary>
internal sealed class PagePlatform() : BrowserPlatform(new JsImports())
{
    // Bits that say which of the page's queues are not empty.
    private const int SocketQueue = 1;
    private const int LinksQueue = 2;

    /// <summary>A longer batch is sent before the frame ends. The server accepts messages of 64 KiB.</summary>
    private const int BatchBytesMax = 32 * 1024;

    /// <summary>The length prefix of each message in a batch.</summary>
    private const int LengthBytes = 4;

    private readonly byte[] _batch = new byte[BatchBytesMax];
    private readonly byte[] _batchEnvelope = new byte[EnvelopeCodec.SizeMax(BatchBytesMax)];
    private int _batchBytes;
    private int _batchCount;

    /// <summary>Passes what has arrived to the client core.</summary>
    /// <param name="nowMs">The page's clock.</param>
    /// <param name="queues">Which of the page's queues are not empty.</param>
    public void Pump(long nowMs, int queues)
    {
        PumpCrypto(nowMs);
        if ((queues & SocketQueue) != 0)
            DrainSocket();
        PumpLinks((queues & LinksQueue) != 0);
    }

    /// <summary>Batched until <see cref="Flush"/>, since each send costs the browser 0.1 to 0.2 ms.</summary>
    public override void SendServer(ReadOnlySpan<byte> message)
    {
        if (TryBatch(message))
            return;
        FlushSocket();
        if (!TryBatch(message))
            Socket.Send(Writable(message));
    }

    /// <summary>Sends the batched messages. Call it at the end of a frame.</summary>
    public void Flush()
    {
        FlushLinks();
        FlushSocket();
    }

    private void FlushSocket()
    {
        if (_batchCount == 1)
        {
            Socket.Send(_batch.AsSpan(LengthBytes, _batchBytes - LengthBytes));
        }
        else if (_batchCount > 1)
        {
            Socket.Send(
                _batchEnvelope.AsSpan(
                    0,
                    EnvelopeCodec.Write(_batchEnvelope, Kind.Batch, 0, _batch.AsSpan(0, _batchBytes))
                )
            );
        }

        Discard();
    }

    private bool TryBatch(ReadOnlySpan<byte> message)
    {
        var writer = new BatchWriter(_batch.AsSpan(_batchBytes));
        if (!writer.TryAdd(message))
            return false;
        _batchBytes += writer.Length;
        _batchCount++;
        return true;
    }

    private void Discard() => _batchBytes = _batchCount = 0;

    private void DrainSocket()
    {
        var records = new RecordReader(Drain(Socket.Drain));
        while (records.Next())
        {
            switch (records.Type)
            {
                case Socket.Opened:
                    Discard();
                    ClientCore.ServerOpened(Encoding.UTF8.GetString(records.Body), NowMs);
                    break;
                case Socket.Message:
                    ClientCore.ReceiveServer(records.Body, NowMs);
                    break;
                case Socket.Closed:
                    Discard();
                    ClientCore.ServerClosed(NowMs);
                    break;
            }
        }
    }

    /// <summary>A memory view is marshalled from a writable span; the page only reads it.</summary>
    private static Span<byte> Writable(ReadOnlySpan<byte> bytes) =>
        MemoryMarshal.CreateSpan(ref MemoryMarshal.GetReference(bytes), bytes.Length);
}
