using Egregore.Mesh;
using Egregore.Wire;

namespace Egregore.Peer;

/// <summary>
/// Opens and closes direct links. A client that has links already sends its signals, signed, through common neighbours.
/// An offer without a quick answer goes through the server, which stamps the sender. Without either route, two people
/// can exchange the signals by hand, as meeting codes.
/// </summary>
/// <param name="client">The client core.</param>
/// <param name="firstConnection">Random, so that a restarted client does not repeat its connection numbers.</param>
internal sealed class Signalling(ClientCore client, uint firstConnection)
{
    /// <summary>
    /// In a bye: no link of any kind is wanted. Without it only the direct one failed, and the relay stays.
    /// </summary>
    public const string NoRoom = "no room";

    private const int SignalBytesMax = 16 * 1024;
    private const int SignalAgeMaxMs = 30_000;
    private const int MeetingCodeBytesMax = 8 * 1024;

    /// <summary>After how long without an answer through neighbours truth is asked to pass an offer on.</summary>
    private const int UnansweredMs = 1_500;

    /// <summary>
    /// A peer that offers again so soon, while its last offer is not even open, is not heard. Milliseconds.
    /// </summary>
    private const int OfferIntervalMs = 500;

    /// <summary>People take longer than machines.</summary>
    private const int MeetingMs = 300_000;

    private readonly Dictionary<PeerId, Attempt> _attempts = [];
    private readonly List<PeerId> _dialsToFail = [];
    private uint _connection = firstConnection;

    // The player whose meeting code was entered last.
    private PeerId _meets;

    public CryptoQueue Crypto { get; } = new(client, client.Options.SignalsPendingMax);

    public bool IsDirect(PeerId peer) => _attempts.TryGetValue(peer, out var attempt) && attempt.Open;

    /// <summary>Repeats and expires what has no answer. Call it once a second.</summary>
    public void Sweep(long nowMs)
    {
        Crypto.DropBefore(nowMs - SignalAgeMaxMs);
        RepeatOffers(nowMs);
        ForgetAttempts(nowMs);
    }

    public void LocalSignal(PeerId peer, uint connection, SignalType type, string data, string mid, long nowMs)
    {
        if (!_attempts.TryGetValue(peer, out var attempt) || attempt.Connection != connection)
            return;
        var signal = new Signal
        {
            Type = type,
            Connection = connection,
            Data = data,
            Mid = mid,
        };
        if (type is SignalType.Offer or SignalType.Answer)
            attempt.Description = signal;
        SendSignal(peer, signal, attempt.ByTruth, nowMs);
    }

    /// <summary>No neighbour knew the way, or one kept the offer to itself.</summary>
    private void RepeatOffers(long nowMs)
    {
        foreach (var (peer, attempt) in _attempts)
        {
            if (
                attempt is { Offering: true, Open: false, IsAnswered: false, ByTruth: false, Description: { } offer }
                && client.Server.IsLive
                && nowMs - attempt.AtMs >= UnansweredMs
                && !client.Mesh.IsTrial(peer)
            )
            {
                attempt.ByTruth = true;
                SendSignal(peer, offer, byTruth: true, nowMs);
            }
        }
    }

    public void LinkOpened(PeerId peer, uint connection, long nowMs)
    {
        if (_attempts.TryGetValue(peer, out var attempt) && attempt.Connection == connection)
        {
            attempt.Open = true;
            if (peer == _meets)
                _meets = default;
            if (client.Mesh.LinkOpened(peer, LinkKind.Direct, nowMs))
            {
                // Who has company needs no relay to fall back to: others pass on what is missed.
                if (client.Mesh.HasCompany)
                    client.Mesh.LinkClosed(peer, LinkKind.Relay, nowMs);
                return;
            }
        }

        _attempts.Remove(peer);
        client.Host.HangUp(peer);
    }

    public void LinkClosed(PeerId peer, uint connection, long nowMs)
    {
        if (!_attempts.TryGetValue(peer, out var attempt) || attempt.Connection != connection)
            return;
        _attempts.Remove(peer);
        if (attempt.Open)
            client.Mesh.LinkClosed(peer, LinkKind.Direct, nowMs);
        else
            GiveUp(peer, attempt, nowMs);
    }

    /// <summary>An attempt failed here: the other side need not wait for its time-out.</summary>
    private void GiveUp(PeerId peer, Attempt attempt, long nowMs)
    {
        if (attempt.Offering)
        {
            client.Mesh.ConnectFailed(peer, nowMs);
            return;
        }

        var bye = new Signal { Type = SignalType.Bye, Connection = attempt.Connection };
        SendSignal(peer, bye, attempt.ByTruth, nowMs);
    }

    public void Dial(PeerId peer)
    {
        // Our own dial and an answer to theirs may meet: the one that is under way stands.
        if (_attempts.ContainsKey(peer))
            return;
        if (
            !MayLink(peer)
            || client.Nearby.IsRemoved(peer)
            || UnderWay(fromOthers: false) >= client.Options.AttemptsMax
        )
        {
            // The mesh is told after this call, not inside it, and tries again later.
            client.Stats.AttemptsRefused++;
            _dialsToFail.Add(peer);
            return;
        }

        var attempt = new Attempt(_connection++, offering: true, client.NowMs)
        {
            ByTruth = !client.Mesh.HasCompany && peer != _meets,
        };
        _attempts[peer] = attempt;
        client.Host.Dial(peer, attempt.Connection);
    }

    /// <summary>The server has introduced a peer. An earlier offer may have gone to its last connection.</summary>
    public void OnIntroduced(PeerId peer)
    {
        if (_attempts.GetValueOrDefault(peer) is { Offering: true, Open: false })
            HangUp(peer);
        if (!_attempts.ContainsKey(peer))
            client.Mesh.ForgetAttempts(peer);
    }

    private bool MayLink(PeerId peer) => client.Permissions.CanConnect && client.Permissions.Allows(peer);

    /// <summary>
    /// Attempts that are not open; all, or those that others began. The table is small: open links are bounded by the
    /// mesh, the rest here.
    /// </summary>
    private int UnderWay(bool fromOthers)
    {
        var count = 0;
        foreach (var attempt in _attempts.Values)
            count += !attempt.Open && !(fromOthers && attempt.Offering) ? 1 : 0;
        return count;
    }

    public void FailDials(long nowMs)
    {
        foreach (var peer in _dialsToFail)
            client.Mesh.ConnectFailed(peer, nowMs);
        _dialsToFail.Clear();
    }

    /// <summary>
    /// A host tells when an attempt failed; one that does not, or cannot, leaves nothing behind all the same.
    /// </summary>
    private void ForgetAttempts(long nowMs)
    {
        foreach (var (peer, attempt) in _attempts)
        {
            if (attempt.Open || nowMs - attempt.AtMs < (peer == _meets ? MeetingMs : client.Options.AttemptTimeoutMs))
                continue;
            client.Stats.AttemptsRefused++;
            HangUp(peer);
            GiveUp(peer, attempt, nowMs);
        }
    }

    public void HangUp(PeerId peer)
    {
        if (_attempts.Remove(peer))
            client.Host.HangUp(peer);
    }

    /// <summary>Answers go the way that the signal came.</summary>
    public void ReceiveSignal(PeerId from, Signal signal, bool byTruth, long nowMs)
    {
        if (from == client.Self || client.Nearby.IsRemoved(from) || signal.Data.Length > SignalBytesMax)
        {
            client.Stats.SignalsRefused++;
            return;
        }

        _attempts.TryGetValue(from, out var attempt);
        switch (signal.Type)
        {
            case SignalType.Offer when !MayLink(from):
                // The server may introduce the two at different moments. A bye lets the other side try again soon.
                client.Stats.OffersForbidden++;
                SendSignal(from, new Signal { Type = SignalType.Bye, Connection = signal.Connection }, byTruth, nowMs);
                return;
            case SignalType.Offer:
                // Glare: when both offer, the offer of the lower id stands.
                if (attempt is { Offering: true, Open: false } && MeshNode.OffersFirst(client.Self, from))
                    return;
                if (attempt?.Connection == signal.Connection)
                {
                    // It came before, and the answer was lost on its way.
                    if (byTruth && attempt is { Open: false, ByTruth: false, Description: { } answer })
                        SendSignal(from, answer, attempt.ByTruth = true, nowMs);
                    return;
                }

                if (!client.Mesh.AcceptsLink(from, nowMs))
                {
                    client.Stats.SignalsRefused++;
                    SendSignal(
                        from,
                        new Signal
                        {
                            Type = SignalType.Bye,
                            Connection = signal.Connection,
                            Data = NoRoom,
                        },
                        byTruth,
                        nowMs
                    );
                    return;
                }

                if (attempt is { Open: false, Offering: false } && nowMs - attempt.AtMs < OfferIntervalMs)
                {
                    client.Stats.SignalsRefused++;
                    return;
                }

                if (
                    attempt is not { Open: false }
                    && (
                        UnderWay(fromOthers: false) >= client.Options.AttemptsMax
                        || UnderWay(fromOthers: true) >= client.Options.AttemptsFromOthersMax
                    )
                )
                {
                    // A relay between us may stay, and the other side tries again.
                    client.Stats.AttemptsRefused++;
                    SendSignal(
                        from,
                        new Signal { Type = SignalType.Bye, Connection = signal.Connection },
                        byTruth,
                        nowMs
                    );
                    return;
                }

                if (attempt is not null)
                {
                    client.Host.HangUp(from);
                    if (attempt.Open)
                        client.Mesh.LinkClosed(from, LinkKind.Direct, nowMs);
                }

                _attempts[from] = new Attempt(signal.Connection, offering: false, nowMs) { ByTruth = byTruth };
                break;
            case SignalType.Bye when attempt is { Open: false } && attempt.Connection == signal.Connection:
                HangUp(from);
                if (attempt.Offering)
                    client.Mesh.ConnectFailed(from, nowMs, refused: signal.Data == NoRoom);
                return;
            case SignalType.Bye when attempt is null && signal.Data == NoRoom:
                client.Mesh.LinkClosed(from, LinkKind.Relay, nowMs);
                return;
            case SignalType.Answer
            or SignalType.Candidate
            or SignalType.Bye when attempt is not null && attempt.Connection == signal.Connection:
                attempt.IsAnswered = true;
                break;
            default:
                client.Stats.SignalsRefused++;
                return;
        }

        client.Host.RemoteSignal(from, signal.Connection, signal.Type, signal.Data, signal.Mid);
    }

    public void SendSignal(PeerId peer, Signal signal, bool byTruth, long nowMs)
    {
        if (client.Server.IsLive && byTruth)
        {
            if (client.Relay.Guard.MaySend(peer, signal.Data.Length + 128, nowMs))
                client.Server.Send(Kind.Signal, signal.ToArray(), peer);
            return;
        }

        if (!Crypto.CanSign)
        {
            client.Stats.SignalsRefused++;
            return;
        }

        // Relays on the way could put their own description in: the sender signs, and brings the key that its id is the
        // hash of.
        var payload = (signal with { PublicKey = client.PublicKey }).ToArray();
        Crypto.Sign(SigningBytes(client.Self, peer, payload), signature => SignalSigned(peer, payload, signature.Span));
    }

    private void SignalSigned(PeerId peer, byte[] payload, ReadOnlySpan<byte> signature)
    {
        if (signature.Length != EnvelopeCodec.SignatureBytes)
            return;
        if (peer == _meets && _attempts.TryGetValue(_meets, out var attempt))
            Carry(attempt, payload, signature);
        client.Mesh.SendRouted(peer, payload, signature);
    }

    public void ReceiveRoutedSignal(PeerId sender, ReadOnlySpan<byte> payload, ReadOnlySpan<byte> signature)
    {
        if (
            Signal.TryRead(payload, out var signal) != VerifyError.None
            || signal is null
            || signature.Length != EnvelopeCodec.SignatureBytes
            || !PlayerKeys.IsWellFormed(signal.PublicKey.Span)
            || PeerId.FromPublicKey(signal.PublicKey.Span) != sender
            || !Crypto.CanVerify
        )
        {
            client.Stats.SignalsRefused++;
            return;
        }

        Crypto.Verify(signal.PublicKey.Span, signature, SigningBytes(sender, client.Self, payload), isValid =>
        {
            if (isValid)
                ReceiveSignal(sender, signal, byTruth: false, client.NowMs);
            else
                client.Stats.SignalsRefused++;
        });
    }

    public byte[] MeetingCode()
    {
        var carried = _attempts.TryGetValue(_meets, out var attempt) ? attempt.Carried : [];
        var code = new byte[PeerId.SizeBytes + carried.Length];
        client.Self.Write(code);
        carried.CopyTo(code.AsSpan(PeerId.SizeBytes));
        return code;
    }

    public bool Meet(ReadOnlySpan<byte> code)
    {
        var peer = code.Length is >= PeerId.SizeBytes and <= MeetingCodeBytesMax ? PeerId.Read(code) : client.Self;
        if (peer == client.Self || peer.IsNone || IsDirect(peer) || !client.Permissions.CanConnect)
            return false;
        _meets = peer;
        client.Permissions.Introduce(peer);
        if (code.Length == PeerId.SizeBytes)
        {
            HangUp(peer);
            Dial(peer);
        }

        var signals = new BatchReader(code[PeerId.SizeBytes..]);
        while (signals.TryNext(out var envelope))
        {
            if (EnvelopeCodec.TryRead(envelope, out var signal) != VerifyError.None)
                return false;
            ReceiveRoutedSignal(peer, signal.Payload, signal.Signature);
        }

        return signals.Error == VerifyError.None;
    }

    private void Carry(Attempt attempt, ReadOnlySpan<byte> signal, ReadOnlySpan<byte> signature)
    {
        var all = new byte[MeetingCodeBytesMax - PeerId.SizeBytes];
        attempt.Carried.CopyTo(all.AsSpan());
        var batch = new BatchWriter(all.AsSpan(attempt.Carried.Length));
        if (
            batch.TryAdd(
                client.Scratch.AsSpan(
                    0,
                    EnvelopeCodec.Write(client.Scratch, Kind.Signal, 0, signal, signature: signature)
                )
            )
        )
        {
            attempt.Carried = all.AsSpan(0, attempt.Carried.Length + batch.Length).ToArray();
        }
    }

    /// <summary>
    /// What a routed signal's signature covers: <c>"egregore/signal/1" | sender 16 | target 16 | payload</c>.
    /// </summary>
    private static byte[] SigningBytes(PeerId sender, PeerId target, ReadOnlySpan<byte> payload)
    {
        var domain = "egregore/signal/1"u8;
        var bytes = new byte[domain.Length + (2 * PeerId.SizeBytes) + payload.Length];
        domain.CopyTo(bytes);
        sender.Write(bytes.AsSpan(domain.Length));
        target.Write(bytes.AsSpan(domain.Length + PeerId.SizeBytes));
        payload.CopyTo(bytes.AsSpan(domain.Length + (2 * PeerId.SizeBytes)));
        return bytes;
    }

    private sealed class Attempt(uint connection, bool offering, long atMs)
    {
        public uint Connection => connection;

        public bool Offering => offering;

        public long AtMs => atMs;

        public bool Open { get; set; }

        public bool IsAnswered { get; set; }

        /// <summary>Whether truth passes its signals on, and not neighbours.</summary>
        public bool ByTruth { get; set; }

        /// <summary>What this side has said of itself.</summary>
        public Signal? Description { get; set; }

        /// <summary>Its signed signals, where people carry them.</summary>
        public byte[] Carried { get; set; } = [];
    }
}
