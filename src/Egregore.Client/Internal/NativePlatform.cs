using Egregore.Client.Core;
using Egregore.Client.Environments;
using Egregore.Protocol;
using Egregore.WebRtc;

namespace Egregore.Client.Internal;

/// <summary>
/// Performs the I/O of a native client core: one WebSocket to the server, direct links over WebRTC, and signing.
/// Without links, connection attempts fail and the mesh relays through the server. Use it from one thread.
/// </summary>
/// <param name="room">The room's name; empty for the main world.</param>
/// <param name="login">This platform's own login, which tracks the node that runs the world.</param>
/// <param name="key">The player's key.</param>
/// <param name="links">Direct links, or null.</param>
public sealed class NativePlatform(string room, ServerLogin login, EcdsaP256 key, DirectLinks? links)
    : IGameClientPlatform
{
    private readonly ServerSocket _socket = new(room, login, new NativeKey(key));
    private readonly Queue<(PeerId Peer, uint Connection)> _refusedDials = new();
    private readonly Queue<(uint Request, byte[] Signature)> _signed = new();
    private readonly Queue<(uint Request, bool Valid)> _verified = new();
    private readonly KnownKeys _keys = new();

    public ClientCore ClientCore
    {
        get => _socket.ClientCore;
        set => _socket.ClientCore = value;
    }

    /// <summary>Whether the WebSocket to the server is open.</summary>
    public bool Connected => _socket.Connected;

    int IGameClientPlatform.DirectLinkCount => links?.OpenCount ?? 0;

    public DirectLinks? Links => links;

    /// <summary>The links' sockets, if no other client shares them. They close with this platform.</summary>
    internal RtcEndpoint? OwnEndpoint { get; init; }

    /// <summary>Passes the ICE servers that the server announced to the direct links.</summary>
    public void UseIce(IceServers servers)
    {
        if (links is null)
            return;
        links.HidesAddress |= servers.RelayOnly;
        links.IceServers =
        [
            new RtcIceServer
            {
                Urls = login.UrlsOf(servers),
                Username = servers.TurnUsername,
                Credential = servers.TurnPassword,
            },
        ];
    }

    /// <summary>Returns the bytes received, bytes sent and messages received since the last call.</summary>
    public (long BytesIn, long BytesOut, long MessagesIn) TakeMetrics() => _socket.TakeMetrics();

    /// <inheritdoc cref="ServerSocket.ConnectAsync"/>
    public Task ConnectAsync(long nowMs, CancellationToken cancel) => _socket.ConnectAsync(nowMs, cancel);

    /// <inheritdoc cref="ServerSocket.Pump"/>
    public void Pump(long nowMs)
    {
        while (_refusedDials.TryDequeue(out var dial))
            ClientCore.LinkClosed(dial.Peer, dial.Connection, nowMs);
        links?.Pump(ClientCore, nowMs);
        while (_signed.TryDequeue(out var signed))
            ClientCore.Signed(signed.Request, signed.Signature, nowMs);
        while (_verified.TryDequeue(out var verified))
            ClientCore.Verified(verified.Request, verified.Valid, nowMs);
        _socket.Pump(nowMs);
    }

    /// <inheritdoc cref="ServerSocket.Flush"/>
    public void Flush() => _socket.Flush();

    public void SendServer(ReadOnlySpan<byte> message) => _socket.Send(message);

    public void SendLink(PeerId peer, LinkChannel channel, ReadOnlySpan<byte> message) =>
        links?.Send(peer, channel, message);

    public void Dial(PeerId peer, uint connection)
    {
        if (links is null)
            _refusedDials.Enqueue((peer, connection));
        else
            links.Offer(peer, connection);
    }

    public void RemoteSignal(PeerId peer, uint connection, SignalType type, string data, string mid)
    {
        if (links is null)
            _refusedDials.Enqueue((peer, connection));
        else
            links.Signal(peer, connection, type, data, mid);
    }

    public void HangUp(PeerId peer) => links?.HangUp(peer);

    public void Sign(uint request, ReadOnlySpan<byte> bytes) => _signed.Enqueue((request, key.Sign(bytes)));

    public void Verify(
        uint request,
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes
    ) => _verified.Enqueue((request, _keys.Verify(publicKey, bytes, signature)));

    /// <inheritdoc cref="ServerSocket.LeaveAsync"/>
    public Task LeaveAsync(long nowMs) => _socket.LeaveAsync(nowMs);

    public async ValueTask DisposeAsync()
    {
        links?.Dispose();
        await _socket.DisposeAsync();
        _keys.Dispose();
        OwnEndpoint?.Dispose();
    }
}
