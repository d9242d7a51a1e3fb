using System.Buffers.Binary;
using System.Text;
using Egregore.Client.Core;
using Egregore.Protocol;

namespace Egregore.Browser.Interop;

/// <summary>
/// Gives a client core the browser's RTCPeerConnection, WebCrypto and WebAssembly. A subclass connects it to
/// the server. This folder is compiled into both Egregore.Browser and Egregore.Client.
/// </summary>
internal abstract class BrowserPlatform(IBrowser browser) : IClientPlatform
{
    /// <summary>Once the messages for all links have this size, they are sent before the frame ends.</summary>
    private const int LinksBytesMax = 64 * 1024;

    private readonly Dictionary<PeerId, int> _indexes = [];
    private readonly Dictionary<int, (PeerId Peer, uint Connection)> _links = [];

    // The compiled kernels. It is bounded, because only the game's modules supply them.
    private readonly Dictionary<ReadOnlyMemory<byte>, int> _kernels = [];

    // WebCrypto's answers since the last frame. The client core bounds its requests.
    private readonly Queue<(uint Request, byte[] Signature)> _signed = new();
    private readonly Queue<(uint Request, bool Valid)> _verified = new();

    // Attempts that have failed at once. The core learns of them later, since it must not be called from its own call.
    private readonly Queue<(PeerId Peer, uint Connection)> _failed = new();
    private readonly HashSet<PeerId> _open = [];
    private readonly RecordWriter _toLinks = new();
    private readonly DrainCall _drainLinks = browser.DrainLinks;
    private byte[] _buffer = new byte[256 * 1024];
    private bool _hasLinks = true;

    /// <summary>Set once, right after both have been created.</summary>
    public ClientCore ClientCore { get; set; } = null!;

    /// <summary>The page's clock at the latest <see cref="PumpCrypto"/>.</summary>
    public long NowMs { get; private set; }

    /// <summary>The number of open links to other players.</summary>
    public int DirectLinkCount => _open.Count;

    public abstract void SendServer(ReadOnlySpan<byte> message);

    public void SendLink(PeerId peer, LinkChannel channel, ReadOnlySpan<byte> message)
    {
        if (!_indexes.TryGetValue(peer, out var index))
            return;
        message.CopyTo(_toLinks.AddRaw((byte)channel, index, message.Length));
        if (_toLinks.Packed.Length >= LinksBytesMax)
            FlushLinks();
    }

    protected void FlushLinks()
    {
        if (_toLinks.Packed.Length > 0)
            browser.SendToLinks(_toLinks.Packed);
        _toLinks.Clear();
    }

    public void Dial(PeerId peer, uint connection) =>
        Track(peer, connection, _hasLinks ? browser.Offer(peer.ToString(), connection) : -1);

    public void RemoteSignal(PeerId peer, uint connection, SignalType type, string data, string mid) =>
        Track(peer, connection, _hasLinks ? browser.Signal(peer.ToString(), connection, (int)type, data, mid) : -1);

    public void HangUp(PeerId peer)
    {
        if (!_indexes.Remove(peer, out var index))
            return;
        _links.Remove(index);
        _open.Remove(peer);
        FlushLinks();
        browser.CloseLink(index);
    }

    public void Sign(uint request, ReadOnlySpan<byte> bytes) =>
        _ = FinishSignAsync(request, browser.SignAsync(bytes.ToArray()));

    public void Verify(
        uint request,
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes
    ) => _ = FinishVerifyAsync(request, browser.VerifyAsync(publicKey.ToArray(), signature.ToArray(), bytes.ToArray()));

    public bool RunsKernels => true;

    public byte[]? RunKernel(ReadOnlyMemory<byte> kernel, ReadOnlySpan<byte> input, long fuelMax, int outputBytesMax)
    {
        if (!_kernels.TryGetValue(kernel, out var number))
            _kernels[kernel] = number = browser.LoadKernel(kernel.ToArray());
        return browser.RunKernel(number, input.ToArray(), (int)fuelMax, outputBytesMax);
    }

    /// <summary>Sets the clock, and passes WebCrypto's answers to the client core.</summary>
    protected void PumpCrypto(long nowMs)
    {
        NowMs = nowMs;
        while (_signed.TryDequeue(out var signed))
            ClientCore.Signed(signed.Request, signed.Signature, nowMs);
        while (_verified.TryDequeue(out var verified))
            ClientCore.Verified(verified.Request, verified.Valid, nowMs);
    }

    /// <summary>Passes the links' events to the client core.</summary>
    /// <param name="mayHaveRecords">False saves a call if the page's queue is known to be empty.</param>
    protected void PumpLinks(bool mayHaveRecords)
    {
        while (_failed.TryDequeue(out var failed))
            ClientCore.LinkClosed(failed.Peer, failed.Connection, NowMs);
        if (mayHaveRecords && _hasLinks)
            DrainLinks();
    }

    /// <summary>Closes all links, and refuses later ones.</summary>
    protected void DisableLinks()
    {
        _hasLinks = false;
        foreach (var link in new List<(PeerId Peer, uint Connection)>(_links.Values))
        {
            HangUp(link.Peer);
            _failed.Enqueue(link);
        }
    }

    private async Task FinishSignAsync(uint request, Task<byte[]> signing) => _signed.Enqueue((request, await signing));

    private async Task FinishVerifyAsync(uint request, Task<bool> verifying) =>
        _verified.Enqueue((request, await verifying));

    private void Track(PeerId peer, uint connection, int index)
    {
        if (index < 0)
        {
            if (!_indexes.ContainsKey(peer))
                _failed.Enqueue((peer, connection));
            return;
        }

        if (_indexes.TryGetValue(peer, out var old) && old != index)
        {
            _links.Remove(old);
            _open.Remove(peer);
        }

        _indexes[peer] = index;
        _links[index] = (peer, connection);
    }

    private void DrainLinks()
    {
        var records = new RecordReader(Drain(_drainLinks));
        while (records.Next())
        {
            if (!_links.TryGetValue(records.Source, out var link))
                continue;
            var body = records.Body;
            switch (records.Type)
            {
                case LinkRecord.Reliable or LinkRecord.Motion:
                    ClientCore.ReceiveLink(link.Peer, body, NowMs);
                    break;
                case LinkRecord.Signalled:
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
                case LinkRecord.StateChanged when body[0] == LinkRecord.StateOpen:
                    if (!link.Peer.IsNone)
                        _open.Add(link.Peer);
                    ClientCore.LinkOpened(link.Peer, link.Connection, NowMs);
                    break;
                case LinkRecord.StateChanged when body[0] is LinkRecord.StateFailed or LinkRecord.StateClosed:
                    _links.Remove(records.Source);
                    _open.Remove(link.Peer);
                    if (_indexes.TryGetValue(link.Peer, out var index) && index == records.Source)
                        _indexes.Remove(link.Peer);
                    ClientCore.LinkClosed(link.Peer, link.Connection, NowMs);
                    break;
            }
        }
    }

    /// <summary>The types of the records of web/src/interop/rtc.ts, and the states of its links.</summary>
    private static class LinkRecord
    {
        public const byte Reliable = 0;
        public const byte Motion = 1;
        public const byte Signalled = 16;
        public const byte StateChanged = 17;

        public const byte StateOpen = 1;
        public const byte StateFailed = 3;
        public const byte StateClosed = 4;
    }

    protected delegate int DrainCall(Span<byte> destination);

    protected ReadOnlySpan<byte> Drain(DrainCall drain)
    {
        var written = drain(_buffer);
        if (written < 0)
        {
            _buffer = new byte[-written];
            written = drain(_buffer);
        }

        return _buffer.AsSpan(0, written);
    }
}
