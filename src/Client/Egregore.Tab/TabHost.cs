using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;
using Egregore.Peer;
using Egregore.Tab.Interop;
using Egregore.Wire;

namespace Egregore.Tab;

/// <summary>
/// Performs a client core's I/O with the browser's WebSocket, RTCPeerConnection and WebCrypto. The page connects and
/// reconnects.
/// </summary>
internal sealed class TabHost : IClientCoreHost
{
    // Bits that say which of the page's queues are not empty.
    private const int SocketQueue = 1;
    private const int LinksQueue = 2;

    /// <summary>A longer batch is sent before the frame ends. The server accepts messages of 64 KiB.</summary>
    private const int BatchBytesMax = 32 * 1024;

    /// <summary>The same limit for the combined messages of all links.</summary>
    private const int LinksBytesMax = 64 * 1024;

    /// <summary>The length prefix of each message in a batch.</summary>
    private const int LengthBytes = 4;

    private readonly Dictionary<PeerId, int> _indexes = [];
    private readonly Dictionary<int, (PeerId Peer, uint Connection)> _links = [];

    // The compiled kernels. It is bounded, because only the game's modules supply them.
    private readonly Dictionary<ReadOnlyMemory<byte>, int> _kernels = [];

    // WebCrypto's answers since the last frame. The client core bounds its requests.
    private readonly Queue<(uint Request, byte[] Signature)> _signed = new();
    private readonly Queue<(uint Request, bool Valid)> _verified = new();

    // Attempts that have failed at once. The core learns of them later, since it must not be called from its own call.
    private readonly Queue<(PeerId Peer, uint Connection)> _failed = new();
    private readonly byte[] _batch = new byte[BatchBytesMax];
    private readonly byte[] _batchEnvelope = new byte[EnvelopeCodec.SizeMax(BatchBytesMax)];
    private readonly FrameRecords _toLinks = new();
    private byte[] _buffer = new byte[256 * 1024];
    private int _batchBytes;
    private int _batchCount;

    /// <summary>Set once, right after both have been created.</summary>
    public ClientCore ClientCore { get; set; } = null!;

    /// <summary>The page's clock at the latest <see cref="Pump"/>.</summary>
    public long NowMs { get; private set; }

    /// <summary>Passes what has arrived to the client core.</summary>
    /// <param name="nowMs">The page's clock.</param>
    /// <param name="queues">Which of the page's queues are not empty.</param>
    public void Pump(long nowMs, int queues)
    {
        NowMs = nowMs;
        while (_signed.TryDequeue(out var signed))
            ClientCore.Signed(signed.Request, signed.Signature, nowMs);
        while (_verified.TryDequeue(out var verified))
            ClientCore.Verified(verified.Request, verified.Valid, nowMs);
        if ((queues & SocketQueue) != 0)
            DrainSocket();
        while (_failed.TryDequeue(out var failed))
            ClientCore.LinkClosed(failed.Peer, failed.Connection, nowMs);
        if ((queues & LinksQueue) != 0)
            DrainLinks();
    }

    /// <summary>Batched until <see cref="Flush"/>, since each send costs the browser 0.1 to 0.2 ms.</summary>
    public void SendServer(ReadOnlySpan<byte> message)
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

    public void SendLink(PeerId peer, LinkChannel channel, ReadOnlySpan<byte> message)
    {
        if (!_indexes.TryGetValue(peer, out var index))
            return;
        message.CopyTo(_toLinks.AddRaw((byte)channel, index, message.Length));
        if (_toLinks.Packed.Length >= LinksBytesMax)
            FlushLinks();
    }

    private void FlushLinks()
    {
        if (_toLinks.Packed.Length > 0)
            Rtc.Send(_toLinks.Packed);
        _toLinks.Clear();
    }

    public void Dial(PeerId peer, uint connection) => Track(peer, connection, Rtc.Offer(peer.ToString(), connection));

    public void RemoteSignal(PeerId peer, uint connection, SignalType type, string data, string mid) =>
        Track(peer, connection, Rtc.Signal(peer.ToString(), connection, (int)type, data, mid));

    public void HangUp(PeerId peer)
    {
        if (!_indexes.Remove(peer, out var index))
            return;
        _links.Remove(index);
        FlushLinks();
        Rtc.Close(index);
    }

    public void Sign(uint request, ReadOnlySpan<byte> bytes) =>
        _ = FinishSignAsync(request, Crypto.SignAsync(bytes.ToArray()));

    public void Verify(
        uint request,
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes
    ) => _ = FinishVerifyAsync(request, Crypto.VerifyAsync(publicKey.ToArray(), signature.ToArray(), bytes.ToArray()));

    public bool RunsKernels => true;

    public byte[]? RunKernel(ReadOnlyMemory<byte> kernel, ReadOnlySpan<byte> input, long fuelMax, int outputBytesMax)
    {
        if (!_kernels.TryGetValue(kernel, out var number))
            _kernels[kernel] = number = Kernels.Load(kernel.ToArray());
        return Kernels.Run(number, input.ToArray(), (int)fuelMax, outputBytesMax);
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

    private async Task FinishSignAsync(uint request, Task<string> signing)
    {
        var signature = Array.Empty<byte>();
        try
        {
            signature = Convert.FromBase64String(await signing);
        }
        catch (Exception e) when (e is FormatException or System.Runtime.InteropServices.JavaScript.JSException)
        {
            // An empty signature tells the client core that the key could not sign.
        }

        _signed.Enqueue((request, signature));
    }

    private async Task FinishVerifyAsync(uint request, Task<bool> verifying)
    {
        var valid = false;
        try
        {
            valid = await verifying;
        }
        catch (System.Runtime.InteropServices.JavaScript.JSException)
        {
            // A signature that cannot be verified counts as invalid.
        }

        _verified.Enqueue((request, valid));
    }

    private void Track(PeerId peer, uint connection, int index)
    {
        if (index < 0)
        {
            if (!_indexes.ContainsKey(peer))
                _failed.Enqueue((peer, connection));
            return;
        }

        if (_indexes.TryGetValue(peer, out var old) && old != index)
            _links.Remove(old);
        _indexes[peer] = index;
        _links[index] = (peer, connection);
    }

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

    private void DrainLinks()
    {
        var records = new RecordReader(Drain(Rtc.Drain));
        while (records.Next())
        {
            if (!_links.TryGetValue(records.Source, out var link))
                continue;
            var body = records.Body;
            switch (records.Type)
            {
                case Rtc.Reliable or Rtc.Motion:
                    ClientCore.ReceiveLink(link.Peer, body, NowMs);
                    break;
                case Rtc.Signalled:
                    var midLength = body[5];
                    var mid = Encoding.UTF8.GetString(body.Slice(6, midLength));
                    var data = Encoding.UTF8.GetString(body[(6 + midLength)..]);
                    ClientCore.LocalSignal(
                        link.Peer,
                        BinaryPrimitives.ReadUInt32LittleEndian(body),
                        (SignalType)body[4],
                        data,
                        mid,
                        NowMs
                    );
                    break;
                case Rtc.StateChanged when body[0] == Rtc.StateOpen:
                    ClientCore.LinkOpened(link.Peer, link.Connection, NowMs);
                    break;
                case Rtc.StateChanged when body[0] is Rtc.StateFailed or Rtc.StateClosed:
                    _links.Remove(records.Source);
                    if (_indexes.TryGetValue(link.Peer, out var index) && index == records.Source)
                        _indexes.Remove(link.Peer);
                    ClientCore.LinkClosed(link.Peer, link.Connection, NowMs);
                    break;
            }
        }
    }

    private delegate int DrainCall(Span<byte> destination);

    private ReadOnlySpan<byte> Drain(DrainCall drain)
    {
        var written = drain(_buffer);
        if (written < 0)
        {
            _buffer = new byte[-written];
            written = drain(_buffer);
        }

        return _buffer.AsSpan(0, written);
    }

    /// <summary>A memory view is marshalled from a writable span; the page only reads it.</summary>
    private static Span<byte> Writable(ReadOnlySpan<byte> bytes) =>
        MemoryMarshal.CreateSpan(ref MemoryMarshal.GetReference(bytes), bytes.Length);
}
