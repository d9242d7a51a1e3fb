using System.Buffers.Binary;
using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;
using System.Text;
using Egregore.Client.Core;
using Egregore.Protocol;

namespace Egregore.Browser.Interop;

/// <summary>
/// Gives a client core the browser's RTCPeerConnection, WebCrypto, WebAssembly and storage. A subclass connects it to
/// the server. This folder is compiled into both Egregore.Browser and Egregore.Client.
/// </summary>
[SupportedOSPlatform("browser")]
internal abstract class BrowserPlatform : IClientPlatform
{
    /// <summary>The name under which the functions that C# imports are registered.</summary>
    public const string ImportModule = "egregore";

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
    private byte[] _buffer = new byte[256 * 1024];
    private bool _hasLinks = true;

    /// <summary>Set once, right after both have been created.</summary>
    public ClientCore ClientCore { get; set; } = null!;

    /// <summary>The page's clock at the latest <see cref="PumpCrypto"/>.</summary>
    public long NowMs { get; private set; }

    /// <summary>The number of open links to other players.</summary>
    public int DirectLinkCount => _open.Count;

    public abstract void SendServer(ReadOnlySpan<byte> message);

    /// <summary>Stores the state of a client module for this player.</summary>
    public static void SaveModule(string module, ReadOnlyMemory<byte> state) =>
        _ = Store.SaveAsync(KeyOf(module), state.ToArray());

    /// <summary>Gives a client module the state that it has last saved.</summary>
    public async Task RestoreModuleAsync(string module, Func<long> nowMs)
    {
        if (await Store.LoadAsync(KeyOf(module)) > 0)
            ClientCore.Modules.Restore(module, Store.Take(KeyOf(module)), nowMs());
    }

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
            Rtc.Send(_toLinks.Packed);
        _toLinks.Clear();
    }

    public void Dial(PeerId peer, uint connection) =>
        Track(peer, connection, _hasLinks ? Rtc.Offer(peer.ToString(), connection) : -1);

    public void RemoteSignal(PeerId peer, uint connection, SignalType type, string data, string mid) =>
        Track(peer, connection, _hasLinks ? Rtc.Signal(peer.ToString(), connection, (int)type, data, mid) : -1);

    public void HangUp(PeerId peer)
    {
        if (!_indexes.Remove(peer, out var index))
            return;
        _links.Remove(index);
        _open.Remove(peer);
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

    private static string KeyOf(string module) => "part/" + module;

    private async Task FinishSignAsync(uint request, Task<string> signing)
    {
        var signature = Array.Empty<byte>();
        try
        {
            signature = Convert.FromBase64String(await signing);
        }
        catch (Exception e) when (e is FormatException or JSException)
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
        catch (JSException)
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
        {
            _links.Remove(old);
            _open.Remove(peer);
        }

        _indexes[peer] = index;
        _links[index] = (peer, connection);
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
                    if (!link.Peer.IsNone)
                        _open.Add(link.Peer);
                    ClientCore.LinkOpened(link.Peer, link.Connection, NowMs);
                    break;
                case Rtc.StateChanged when body[0] is Rtc.StateFailed or Rtc.StateClosed:
                    _links.Remove(records.Source);
                    _open.Remove(link.Peer);
                    if (_indexes.TryGetValue(link.Peer, out var index) && index == records.Source)
                        _indexes.Remove(link.Peer);
                    ClientCore.LinkClosed(link.Peer, link.Connection, NowMs);
                    break;
            }
        }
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
