using System.Text;
using Egregore.WebRtc.Ice;
using Egregore.WebRtc.Stun;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Egregore.WebRtc.Turn;

internal enum TurnState
{
    New,
    Allocating,
    Allocated,
    Closed,
}

/// <summary>Callbacks that a TURN client invokes synchronously on its owner. Spans are valid during the call.</summary>
internal interface ITurnOutput
{
    void SendToServer(ReadOnlySpan<byte> message);

    void OnAllocated(in TransportAddress relayed);

    void OnData(in TransportAddress peer, ReadOnlySpan<byte> data);

    /// <summary>
    /// The server has redirected the client to another server (RFC 8489 section 10). The client is closed.
    /// </summary>
    void OnRedirect(in TransportAddress server);

    /// <summary>The allocation has failed or ended. The client is closed.</summary>
    void OnFailed(string reason);
}

/// <summary>A TURN client for one allocation (RFC 8656). It does no I/O and is not thread-safe.</summary>
/// <remarks>
/// The first request is answered with a realm and a nonce, with which all later ones are signed (RFC 8489 section 9.2).
/// Data goes to each peer through a channel, which is bound on first use. Binding also permits the peer's IP address to
/// send, so there are no separate permissions. Data from another port of that address arrives as a Data indication.
/// </remarks>
/// <param name="output">Gets messages and events.</param>
/// <param name="username">The user name of the long-term credential.</param>
/// <param name="password">Its password.</param>
/// <param name="isStream">Whether the server is reached over TCP or TLS, where nothing is retransmitted.</param>
/// <param name="random">Creates transaction ids.</param>
internal sealed class TurnClient(
    ITurnOutput output,
    string username,
    string password,
    bool isStream,
    RandomSource random
)
{
    /// <summary>How many new nonces one request may be given.</summary>
    public const int ChallengesMax = 3;

    private const int ChannelsMax = 100;
    private const int MessageBytesMax = 2048;
    private const int TextBytesMax = 763;
    private const ushort FirstChannel = 0x4000;
    private const uint LifetimeSeconds = 600;

    // A permission lasts five minutes.
    private const long ChannelRefreshUs = 240_000_000;
    private const long ChannelRetryUs = 30_000_000;

    private readonly List<Request> _requests = [];
    private readonly List<Channel> _channels = [];
    private (byte[] Realm, byte[] Nonce, byte[] Key)? _login;

    public TurnState State { get; private set; }

    /// <summary>When <see cref="OnTimer"/> is due; <see cref="long.MaxValue"/> if no timer runs.</summary>
    public long NextDeadlineUs => _requests.Count == 0 ? long.MaxValue : _requests.Min(request => request.NextUs);

    public void Start(long nowUs)
    {
        if (State != TurnState.New)
            return;
        State = TurnState.Allocating;
        Transmit(Schedule(StunMethod.Allocate, null, nowUs), nowUs);
    }

    /// <summary>Releases the allocation, without waiting for an answer.</summary>
    public void Close(long nowUs)
    {
        var wasAllocated = State == TurnState.Allocated;
        State = TurnState.Closed;
        if (wasAllocated)
            Transmit(Schedule(StunMethod.Refresh, null, nowUs), nowUs);
        End();
    }

    /// <summary>Sends a datagram to a peer. Until its channel is bound, only the latest datagram is kept.</summary>
    public void Send(TransportAddress peer, ReadOnlySpan<byte> data, long nowUs)
    {
        if (State != TurnState.Allocated || data.Length > MessageBytesMax - 4)
            return;
        var channel = _channels.Find(channel => channel.Peer == peer);
        if (channel is null)
        {
            if (_channels.Count >= ChannelsMax)
                return;
            _channels.Add(channel = new Channel((ushort)(FirstChannel + _channels.Count), peer));
            Transmit(Schedule(StunMethod.ChannelBind, channel, nowUs), nowUs);
        }

        if (channel.IsBound)
            SendChannelData(channel, data);
        else
            channel.Waiting = data.ToArray();
    }

    /// <summary>Handles one message from the server. Malformed and unexpected messages are ignored.</summary>
    public void Receive(ReadOnlySpan<byte> message, long nowUs)
    {
        if (message.Length >= 4 && ReadUInt16BigEndian(message) - FirstChannel is >= 0 and var index)
        {
            if (index < _channels.Count && ReadUInt16BigEndian(message[2..]) <= message.Length - 4)
                output.OnData(_channels[index].Peer, message.Slice(4, ReadUInt16BigEndian(message[2..])));
        }
        else if (StunMessage.TryParse(message, out var stun))
        {
            if (stun.Class is StunClass.Success or StunClass.Error)
                OnResponse(stun, nowUs);
            else if (stun.Method == StunMethod.Data)
                OnIndication(stun);
        }
    }

    /// <summary>Repeats unanswered requests, and sends the refreshes that are due.</summary>
    public void OnTimer(long nowUs)
    {
        while (_requests.Find(request => request.NextUs <= nowUs) is { } due)
        {
            if (due.Attempts < (isStream ? 1 : StunRetransmission.AttemptsMax))
                Transmit(due, nowUs);
            else
                Fail(due, "the TURN server did not answer", nowUs);
        }
    }

    private void OnIndication(in StunMessage stun)
    {
        if (
            stun.TryGetAddress(StunAttribute.XorPeerAddress, out var peer)
            && stun.TryGet(StunAttribute.Data, out var data)
            && _channels.Exists(channel => channel.Peer with { Port = peer.Port } == peer)
        )
        {
            output.OnData(peer, data);
        }
    }

    private void OnResponse(in StunMessage stun, long nowUs)
    {
        var (id, method) = (stun.TransactionId, stun.Method);
        if (_requests.Find(request => request.Id == id && request.Method == method) is not { } answered)
            return;
        var code = stun.Class == StunClass.Error ? stun.ErrorCode : 0;
        // The server cannot sign these errors, because it has not accepted the login.
        if (answered.IsSigned && code is not (300 or 400 or 401 or 438) && !stun.CheckIntegrity(_login!.Value.Key))
            return;

        if (stun.Class == StunClass.Success)
        {
            OnSuccess(answered, stun, nowUs);
        }
        else if (code == 438 || (code == 401 && !answered.IsSigned))
        {
            OnChallenge(answered, stun, nowUs);
        }
        else if (
            code == 300
            && method == StunMethod.Allocate
            && stun.TryGetAddress(StunAttribute.AlternateServer, out var other)
        )
        {
            End();
            output.OnRedirect(other);
        }
        else
        {
            Fail(answered, code == 401 ? "the user name or password was rejected" : $"TURN error {code}", nowUs);
        }
    }

    private void OnSuccess(Request request, in StunMessage stun, long nowUs)
    {
        _requests.Remove(request);
        if (request.Channel is { } channel)
        {
            channel.IsBound = true;
            if (channel.Waiting is { } waiting)
                SendChannelData(channel, waiting);
            channel.Waiting = null;
            Schedule(StunMethod.ChannelBind, channel, nowUs + ChannelRefreshUs);
            return;
        }

        var seconds = stun.TryGetUInt32(StunAttribute.Lifetime, out var granted) ? granted : LifetimeSeconds;
        Schedule(StunMethod.Refresh, null, nowUs + (Math.Clamp(seconds, 60, 3_600) * 1_000_000L / 2));
        if (request.Method != StunMethod.Allocate)
            return;
        if (!stun.TryGetAddress(StunAttribute.XorRelayedAddress, out var relayed) || !relayed.IsUnicast)
        {
            Fail(request, "the TURN server returned no relayed address", nowUs);
            return;
        }

        State = TurnState.Allocated;
        output.OnAllocated(relayed);
    }

    private void OnChallenge(Request request, in StunMessage stun, long nowUs)
    {
        if (
            ++request.Challenges > ChallengesMax
            || !stun.TryGet(StunAttribute.Nonce, out var nonce)
            || !stun.TryGet(StunAttribute.Realm, out var realm)
            || Math.Max(nonce.Length, realm.Length) > TextBytesMax
        )
        {
            Fail(request, "the TURN server's challenge cannot be answered", nowUs);
            return;
        }

        var key = StunHashes.LongTermKey(username, Encoding.UTF8.GetString(realm), password);
        (_login, request.Attempts) = ((realm.ToArray(), nonce.ToArray(), key), 0);
        Transmit(request, nowUs);
    }

    /// <summary>Abandons a request. A channel is bound again later; any other failure ends the allocation.</summary>
    private void Fail(Request request, string reason, long nowUs)
    {
        _requests.Remove(request);
        if (request.Channel is { } channel)
        {
            channel.IsBound = false;
            Schedule(StunMethod.ChannelBind, channel, nowUs + ChannelRetryUs);
            return;
        }

        End();
        output.OnFailed(reason);
    }

    private void End()
    {
        State = TurnState.Closed;
        _requests.Clear();
        _channels.Clear();
    }

    private Request Schedule(StunMethod method, Channel? channel, long atUs)
    {
        _requests.Add(new Request(method, channel) { NextUs = atUs });
        return _requests[^1];
    }

    private void Transmit(Request request, long nowUs)
    {
        if (request.Attempts++ == 0)
        {
            Span<byte> id = stackalloc byte[TransactionId.SizeBytes];
            random(id);
            request.Id = TransactionId.Read(id);
        }

        // A stream gets one attempt, with the longest timeout.
        request.NextUs =
            nowUs + StunRetransmission.TimeoutUs(isStream ? StunRetransmission.AttemptsMax - 1 : request.Attempts);
        request.IsSigned = _login is not null;
        Span<byte> buffer = stackalloc byte[MessageBytesMax];
        var writer = new StunWriter(buffer, StunClass.Request, request.Method, request.Id!.Value);
        if (request.Method == StunMethod.Allocate)
            writer.AddUInt32(StunAttribute.RequestedTransport, 17u << 24); // UDP
        if (request.Channel is { } channel)
        {
            writer.AddUInt32(StunAttribute.ChannelNumber, (uint)channel.Number << 16);
            writer.AddXorAddress(StunAttribute.XorPeerAddress, channel.Peer);
        }
        else
        {
            writer.AddUInt32(StunAttribute.Lifetime, State == TurnState.Closed ? 0 : LifetimeSeconds);
        }

        if (_login is var (realm, nonce, key))
        {
            writer.Add(StunAttribute.Username, Encoding.UTF8.GetBytes(username));
            writer.Add(StunAttribute.Realm, realm);
            writer.Add(StunAttribute.Nonce, nonce);
            writer.AddIntegrity(key);
        }

        writer.AddFingerprint();
        output.SendToServer(buffer[..writer.Length]);
    }

    /// <summary>Sends <c>channel 2, length 2, data</c>, padded on a stream (RFC 8656 section 12.5).</summary>
    private void SendChannelData(Channel channel, ReadOnlySpan<byte> data)
    {
        Span<byte> message = stackalloc byte[4 + (isStream ? (data.Length + 3) & ~3 : data.Length)];
        WriteUInt16BigEndian(message, channel.Number);
        WriteUInt16BigEndian(message[2..], (ushort)data.Length);
        data.CopyTo(message[4..]);
        output.SendToServer(message);
    }

    /// <summary>A request awaiting a response, or a scheduled refresh.</summary>
    private sealed record Request(StunMethod Method, Channel? Channel)
    {
        /// <summary>Null until it is sent.</summary>
        public TransactionId? Id { get; set; }

        public long NextUs { get; set; }

        public int Attempts { get; set; }

        public int Challenges { get; set; }

        public bool IsSigned { get; set; }
    }

    private sealed record Channel(ushort Number, TransportAddress Peer)
    {
        public bool IsBound { get; set; }

        public byte[]? Waiting { get; set; }
    }
}
