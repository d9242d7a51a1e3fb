using System.Buffers.Binary;
using Egregore.Client.Core;
using Egregore.Protocol;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Routing;

namespace Egregore.Testing;

/// <summary>Drops, alters, repeats or delays a message that a client core sends.</summary>
/// <param name="to">The other end of a direct link; none for the server.</param>
/// <param name="message">One envelope.</param>
/// <param name="send">Sends an envelope the same way. It may be called later, and any number of times.</param>
internal delegate void SendFilter(PeerId to, byte[] message, Action<byte[]> send);

/// <summary>
/// The host of one client core. It does on the virtual network what a browser or a native program does on the real one:
/// it connects and reconnects, batches messages, opens direct links, and signs.
/// </summary>
internal sealed class VirtualClient(TestWorld test, EcdsaP256 key, string room, string address)
    : IClientPlatform,
        IVirtualClient
{
    private const int RetryFirstMs = 250;
    private const int RetryMaxMs = 4_000;

    // The one-way trips that ICE and DTLS need after the answer has arrived.
    private const int HandshakeOneWayTrips = 6;

    private readonly List<byte> _batch = [];
    private readonly Dictionary<PeerId, Link> _links = [];
    private readonly string _room = room;
    private string? _ticket;
    private int _batched;
    private int _retryMs = RetryFirstMs;
    private long _connectAtMs;
    private bool _hasConnected;

    public ClientCore ClientCore { get; set; } = null!;

    public TestNetwork Network { get; set; } = test.Options.Network;

    public TestTraffic Traffic { get; } = new();

    /// <summary>The room or zone that it connects to; empty for the main world.</summary>
    public string WorldName { get; private set; } = room;

    /// <summary>Null while the client is not connected.</summary>
    public VirtualConnection? Connection { get; private set; }

    /// <summary>Whether it stays disconnected from the server. Direct links stay open.</summary>
    public bool IsOffline { get; set; }

    /// <summary>Whether the program has ended.</summary>
    public bool HasEnded { get; private set; }

    public EcdsaP256 Key => key;

    /// <summary>See <see cref="PlayerKeys"/>.</summary>
    public byte[] PlayerKey { get; } = test.PlayerKeyOf(key);

    /// <summary>How far the client's clock is ahead of the server's. It may only grow once the player exists.</summary>
    public long ClockAheadMs { get; set; }

    /// <summary>Simulates a modified client. If null, messages are sent unchanged.</summary>
    public SendFilter? Filter { get; set; }

    /// <summary>Sees each envelope before the client core does, with the link's other end, or none.</summary>
    public Action<PeerId, byte[]>? Arriving { get; set; }

    /// <summary>Selects messages from the server that the client core does not get.</summary>
    public Predicate<byte[]>? Drops { get; set; }

    /// <summary>Whether the server's newest message is a datagram.</summary>
    public bool IsInDatagram { get; private set; }

    public long NowMs => test.Clock.NowMs + ClockAheadMs;

    /// <summary>Connects when it is time to. Call it in each frame.</summary>
    public void Poll()
    {
        if (Connection is not null && (IsOffline || ClientCore.IsServerSilent))
        {
            Connection.CloseFromClient();
            Closed(Connection);
        }

        var isRefused = ClientCore.ConnectionState == ConnectionState.Refused;
        if (Connection is not null || IsOffline || NowMs < _connectAtMs || isRefused)
            return;
        Refusal? refusal = null;
        if (
            test.Server is not { } server
            || (test.Endpoint?.Invoke(this) ?? Enter(server, out refusal)) is not { } endpoint
        )
        {
            ClientCore.ServerUnreachable(refusal);
            _retryMs = Math.Min(2 * _retryMs, RetryMaxMs);
            _connectAtMs = NowMs + _retryMs;
            return;
        }

        Connection = new VirtualConnection(endpoint, server.Port, this, address, test.Clock, test.Random)
        {
            Traffic = Traffic,
        };
        ClientCore.ServerOpened(_ticket ?? server.Services.Tickets.IssueFor(key.Peer), NowMs);
        _ticket = null;
        _hasConnected = true;
        Flush();
    }

    /// <summary>A test's first join creates any room. A private room or a match that has ended stays gone.</summary>
    private MessageRouter? Enter(VirtualServer server, out Refusal? refusal)
    {
        var isGone =
            _hasConnected
            && RoomNames.IsReservedName(WorldName)
            && !RoomNames.IsZone(WorldName)
            && server.Store.Find(WorldName) is null;
        var answer = isGone ? RoomRefusal.Unknown : server.Create(WorldName, address);
        var code = isGone ? RefusalCode.RoomNotFound : RefusalCode.Rejected;
        refusal = answer == RoomRefusal.None ? null : new Refusal { Code = code, Text = RoomRefusals.Describe(answer) };
        return refusal is null ? server.TryOpen(WorldName)?.Router : null;
    }

    /// <summary>Sends the batched messages to the server as one message.</summary>
    public void Flush()
    {
        if (_batched > 0)
        {
            Connection?.SendToServer(
                _batched == 1 ? [.. _batch[sizeof(int)..]] : Envelopes.Write(Kind.Batch, 0, [.. _batch])
            );
        }

        _batch.Clear();
        _batched = 0;
    }

    /// <summary>Simulates the program's exit, which closes its connection and its links.</summary>
    public void End()
    {
        Flush();
        Connection?.CloseFromClient();
        Connection = null;
        HasEnded = true;
        foreach (var peer in _links.Keys.Order().ToArray())
            HangUp(peer);
    }

    public void Received(VirtualConnection connection, byte[] message)
    {
        IsInDatagram = false;
        if (connection != Connection || Drops?.Invoke(message) == true)
            return;
        Arriving?.Invoke(default, message);
        ClientCore.ReceiveServer(message, NowMs);
        Flush();
    }

    public void ReceivedDatagram(VirtualConnection connection, byte[] message)
    {
        IsInDatagram = true;
        if (connection != Connection || (Drops is not null && Array.Exists(Envelopes.OfDatagram(message), Drops)))
            return;
        foreach (var envelope in Arriving is null ? [] : Envelopes.OfDatagram(message))
            Arriving?.Invoke(default, envelope);
        ClientCore.ReceiveLink(default, message, NowMs);
        Flush();
    }

    public void Closed(VirtualConnection connection)
    {
        if (connection != Connection)
            return;
        Connection = null;
        _retryMs = ClientCore.IsLive ? RetryFirstMs : RetryMaxMs;
        ClientCore.ServerClosed(NowMs);
        _connectAtMs = NowMs + _retryMs;
        if (ClientCore.MovedTo is not { } next)
            return;
        WorldName = next.Path["/ws".Length..].TrimStart('/');
        (_ticket, _connectAtMs) = (next.Ticket.Length > 0 ? next.Ticket : null, NowMs);
    }

    public void SendServer(ReadOnlySpan<byte> message)
    {
        if (Filter is null)
            Batch(message);
        else
            Filter(default, message.ToArray(), bytes => Batch(bytes));
    }

    /// <summary>Adds an envelope to the next message for the server, bypassing the <see cref="Filter"/>.</summary>
    public void Batch(ReadOnlySpan<byte> message)
    {
        if (EnvelopeCodec.SizeMax(_batch.Count + sizeof(int) + message.Length) > ProtocolLimits.MessageBytesMax)
            Flush();
        Span<byte> size = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(size, message.Length);
        _batch.AddRange(size);
        _batch.AddRange(message);
        _batched++;
    }

    public void SendLink(PeerId peer, LinkChannel channel, ReadOnlySpan<byte> message)
    {
        if (peer.IsNone)
            SendDatagram(message);
        if (_links.GetValueOrDefault(peer) is not { Other: { } other } link)
            return;
        if (Filter is null)
            Transmit(link, other, channel, message.ToArray());
        else
            Filter(peer, message.ToArray(), bytes => Transmit(link, other, channel, bytes));
    }

    private void SendDatagram(ReadOnlySpan<byte> message)
    {
        EnvelopeCodec.TryRead(message, out var envelope);
        if (Filter is null)
        {
            Connection?.SendDatagram(message.ToArray());
        }
        else if (envelope.Header.Kind != Kind.Batch)
        {
            Filter(default, message.ToArray(), bytes => Connection?.SendDatagram(bytes));
        }
        else
        {
            for (var batch = new BatchReader(envelope.Payload); batch.TryNext(out var part); )
                SendDatagram(part);
        }
    }

    private void Transmit(Link link, VirtualClient other, LinkChannel channel, byte[] bytes)
    {
        if (test.Path(this, other) is not { } path)
            return;
        var transmissions = 1;
        if (channel == LinkChannel.Reliable)
            transmissions = link.Channel.SendReliable(path, Arrive);
        else
            link.Channel.SendUnreliable(path, Arrive);
        Traffic.ToPeersBytes += transmissions * TestTraffic.OverDataChannel(bytes.Length);

        void Arrive()
        {
            if (!other.HasLink(ClientCore.Self, link.Attempt))
                return;
            other.Arriving?.Invoke(ClientCore.Self, bytes);
            other.ClientCore.ReceiveLink(ClientCore.Self, bytes, other.NowMs);
            other.Flush();
        }
    }

    public void Dial(PeerId peer, uint connection) => Describe(peer, connection, SignalType.Offer);

    public void RemoteSignal(PeerId peer, uint connection, SignalType type, string data, string mid)
    {
        if (type == SignalType.Offer)
        {
            Describe(peer, connection, SignalType.Answer);
        }
        else if (type == SignalType.Bye && HasLink(peer, connection))
        {
            HangUp(peer);
        }
        else if (type == SignalType.Answer && peer.IsNone && Network.Datagrams)
        {
            test.Clock.After(HandshakeOneWayTrips * Network.LatencyMs, () =>
                Later(() => ClientCore.LinkOpened(peer, connection, NowMs))
            );
        }
        else if (type == SignalType.Answer && test.ClientOf(peer, _room) is { } other)
        {
            test.Clock.After(HandshakeOneWayTrips * (test.Path(this, other) ?? Network).LatencyMs, () =>
                Open(other, connection)
            );
        }
    }

    public void HangUp(PeerId peer)
    {
        if (_links.Remove(peer, out var link) && link.Other is { } other && test.Path(this, other) is { } path)
            link.Channel.SendReliable(path, () => other.Lose(ClientCore.Self, link.Attempt));
    }

    /// <summary>Breaks a direct link, and notifies both ends.</summary>
    public void BreakLink(PeerId peer)
    {
        var attempt = _links[peer].Attempt;
        HangUp(peer);
        Later(() => ClientCore.LinkClosed(peer, attempt, NowMs));
    }

    public void Sign(uint request, ReadOnlySpan<byte> bytes)
    {
        var signature = test.Signatures.Sign(key, bytes);
        Later(() => ClientCore.Signed(request, signature, NowMs));
    }

    public void Verify(
        uint request,
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes
    )
    {
        var isValid = test.Signatures.Verify(publicKey, signature, bytes);
        Later(() => ClientCore.Verified(request, isValid, NowMs));
    }

    private bool HasLink(PeerId peer, uint attempt) => _links.GetValueOrDefault(peer)?.Attempt == attempt;

    private void Describe(PeerId peer, uint attempt, SignalType type)
    {
        HangUp(peer);
        _links[peer] = new Link(attempt, new VirtualChannel(test.Clock, test.Random));
        Later(() => ClientCore.LocalSignal(peer, attempt, type, type.ToString(), "", NowMs));
    }

    private void Open(VirtualClient other, uint attempt)
    {
        var (self, peer) = (ClientCore.Self, other.ClientCore.Self);
        if (
            !Network.DirectLinks
            || !other.Network.DirectLinks
            || test.Path(this, other) is null
            || !HasLink(peer, attempt)
            || !other.HasLink(self, attempt)
        )
        {
            Lose(peer, attempt);
            other.Lose(self, attempt);
        }
        else if (_links[peer].Other is null)
        {
            (_links[peer].Other, other._links[self].Other) = (other, this);
            Later(() => ClientCore.LinkOpened(peer, attempt, NowMs));
            other.Later(() => other.ClientCore.LinkOpened(self, attempt, other.NowMs));
        }
    }

    private void Lose(PeerId peer, uint attempt)
    {
        if (HasLink(peer, attempt) && _links.Remove(peer))
            Later(() => ClientCore.LinkClosed(peer, attempt, NowMs));
    }

    // A host must not call the client core from within one of its calls.
    private void Later(Action action) => test.Clock.After(0, () =>
        {
            if (HasEnded)
                return;
            action();
            Flush();
        });

    private sealed record Link(uint Attempt, VirtualChannel Channel)
    {
        /// <summary>Null until the link is open.</summary>
        public VirtualClient? Other { get; set; }
    }
}
