using Egregore.Immunity;
using Egregore.Judges;
using Egregore.Server.Hosting;
using Egregore.Server.Identity;
using Egregore.Server.Security;
using Egregore.Server.Sessions;
using Egregore.Server.Telemetry;
using Egregore.Server.Zones;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Sockets;

/// <summary>
/// Where a client's message goes. Runs on the connection's reading thread: pings are answered and other peers' messages
/// forwarded at once, what truth has to decide is queued for the world's loop, reflex states wait for its next tick.
/// </summary>
internal sealed class MessageRouter(
    ServerOptions options,
    WorldDefinition game,
    SessionTable sessions,
    CommandQueue commands,
    Conduct conduct,
    TrustSigner trust,
    Tickets tickets,
    SchemaDigest schemas,
    TimeProvider time
) : ISocketHost
{
    /// <summary>Version of the protocol that Hello.protocol names; 0 there says nothing.</summary>
    public const ushort ProtocolVersion = 1;

    /// <summary>Most links taken from one report.</summary>
    public const int ReportedLinksMax = 32;

    private const int ComingInMs = 10_000;

    private const int CompareIntervalMs = 250;

    private const int RefusalIntervalMs = 100;

    private readonly int _stateBytes = game.Reflex?.StateSizeBytes ?? 0;
    private readonly string _gameId = GameId(game);

    /// <summary>Truth's clock, milliseconds since the Unix epoch.</summary>
    public long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    public ServerOptions Limits => options;

    /// <summary>The same for all worlds of a game, so rooms share the main world's.</summary>
    public SchemaDigest Schemas { get; } = schemas;

    // Some more than sessions: a connection that is being replaced, or has not said hello yet.
    public AddressPlaces Places { get; init; } =
        new(options.SessionsMax + (options.SessionsMax / 4) + 16, options.ConnectionsPerAddressMax);

    /// <summary>Players of other zones, to whom messages are passed on; null: there are none.</summary>
    public ZoneGuests? Guests { get; set; }

    /// <summary>Who broke the rules.</summary>
    public Conduct Conduct => conduct;

    public bool IsPrompt => false;

    public void Opened(SessionConnection connection) => sessions.Add(connection);

    // Truth's thread flushes what it decides.
    public void Taken(SessionConnection connection) { }

    public void Closed(SessionConnection connection)
    {
        sessions.Remove(connection);
        commands.TryAdd(Command.Closed(connection));
    }

    /// <summary>A game as Hello and Welcome name it: <c>NAME/VERSION</c>.</summary>
    public static string GameId(WorldDefinition game) => $"{game.Name}/{game.Version}";

    /// <summary>Takes one binary message: an envelope, or a batch of them.</summary>
    public void Receive(SessionConnection connection, ReadOnlySpan<byte> message, int frameBytes)
    {
        if (!connection.Bytes.TryTake(frameBytes, connection.LastReceivedMs))
        {
            Refuse(connection, RefusalCode.RateLimited, 0, "too many bytes");
            return;
        }

        Route(connection, message, inBatch: false);
    }

    private void Route(SessionConnection connection, ReadOnlySpan<byte> message, bool inBatch)
    {
        if (connection.IsClosing)
            return;
        if (!connection.Messages.TryTake(1, connection.LastReceivedMs))
        {
            Refuse(connection, RefusalCode.RateLimited, 0, "too many messages");
            return;
        }

        var error = EnvelopeCodec.TryRead(message, out var envelope);
        if (error != VerifyError.None)
        {
            Refuse(connection, RefusalCode.Malformed, 0, Texts.Of(error));
            return;
        }

        var header = envelope.Header;
        // Relayed gossip has the time of its origin, which the sender did not choose. The receiver judges it.
        var isRelayed = envelope.HasTarget && !envelope.Target.IsNone;
        if (!isRelayed && (long)(envelope.Time >> 16) > connection.LastReceivedMs + options.ClockSkewMaxMs)
        {
            Refuse(connection, RefusalCode.BadTime, header.Sequence, "its time is ahead of truth's clock");
            return;
        }

        if (connection.Session is not { } session)
        {
            Greet(connection, header, envelope.Payload);
            return;
        }

        if (envelope.HasTarget && envelope.Target is { IsNone: false } target)
        {
            Forward(connection, session, envelope, target);
            return;
        }

        switch (header.Kind)
        {
            case Kind.Batch when !inBatch:
                Unpack(connection, envelope.Payload);
                break;
            case Kind.Reflex:
                TakeStates(connection, session, header, envelope.Payload);
                connection.BringsPlace = inBatch;
                break;
            case Kind.Ping:
                Answer(connection, session, header, envelope.Payload, waits: inBatch && connection.BringsPlace);
                break;
            case Kind.Action when connection.Actions.TryTake(1, connection.LastReceivedMs):
                Queue(connection, session, header, envelope.Payload);
                break;
            case Kind.Action:
                Refuse(connection, RefusalCode.RateLimited, header.Sequence, "too many actions");
                Queue(connection, session, header, envelope.Payload, wakes: false, CommandType.Excess);
                break;
            case Kind.PhotoRequest:
                if (PhotoRequestView.TryRead(envelope.Payload, out _) is var problem and not VerifyError.None)
                    Refuse(connection, RefusalCode.Malformed, header.Sequence, Texts.Of(problem));
                else if (!connection.Actions.TryTake(1, connection.LastReceivedMs))
                    Refuse(connection, RefusalCode.RateLimited, header.Sequence, "too many pictures");
                else
                    Queue(connection, session, header, envelope.Payload);
                break;
            case Kind.Subscribe:
                // Whoever comes in waits for rows; whoever walks on sees far enough to wait for the tick.
                var comesIn = connection.LastReceivedMs - connection.OpenedMs < ComingInMs;
                Queue(connection, session, header, envelope.Payload, wakes: comesIn);
                break;
            case Kind.PeerLeave:
                if (
                    PeerLeaveView.TryRead(envelope.Payload, out var leave) != VerifyError.None
                    || leave.Peer != session.Peer
                )
                {
                    Refuse(connection, RefusalCode.Malformed, header.Sequence, "a goodbye names the peer itself");
                }
                else
                {
                    Queue(connection, session, header, envelope.Payload);
                }
                break;
            case Kind.MeshReport:
                Report(connection, session, header, envelope.Payload);
                break;
            case Kind.Unseen:
                if (
                    Unseen.TryRead(envelope.Payload, out var unseen) != VerifyError.None
                    || unseen!.Handles.Length > ProtocolLimits.UnseenMax
                )
                {
                    Refuse(connection, RefusalCode.Malformed, header.Sequence, "not a list of players");
                }
                else
                {
                    session.Unseen = [.. unseen.Handles];
                }

                break;
            case Kind.Accusation:
                if (!connection.Reports.TryTake(1, connection.LastReceivedMs))
                    Refuse(connection, RefusalCode.RateLimited, header.Sequence, "too many accusations");
                else
                    Hear(connection, header, envelope.Payload);
                break;
            case Kind.Vote:
                var isVote =
                    VoteView.TryRead(envelope.Payload, out var vote) == VerifyError.None
                    && vote.ReasonUtf8.Length <= ProtocolLimits.ReasonBytesMax;
                if (!isVote)
                    Refuse(connection, RefusalCode.Malformed, header.Sequence, "not a vote");
                else if (connection.Reports.TryTake(1, connection.LastReceivedMs))
                    Queue(connection, session, header, envelope.Payload);
                else
                    Refuse(connection, RefusalCode.RateLimited, header.Sequence, "too many votes");
                break;
            case Kind.Trust:
                SendTrust(connection, header, envelope.Payload);
                break;
            case Kind.Checkpoint:
                Compare(connection, session, envelope.Payload);
                break;
            case Kind.Attestation when AttestationView.TryRead(envelope.Payload, out _) != VerifyError.None:
                Refuse(connection, RefusalCode.Malformed, header.Sequence, "not an attestation");
                break;
            case Kind.Account when AccusationView.TryRead(envelope.Payload, out _) != VerifyError.None:
                Refuse(connection, RefusalCode.Malformed, header.Sequence, "not an account");
                break;
            case Kind.Attestation or Kind.Account:
                Queue(connection, session, header, envelope.Payload, wakes: false);
                break;
            default:
                Refuse(
                    connection,
                    RefusalCode.Malformed,
                    header.Sequence,
                    "truth takes no message of this kind without a target"
                );
                break;
        }
    }

    /// <summary>One state, or those of some ticks behind one another; the last one's tick is the header's.</summary>
    private void TakeStates(SessionConnection connection, Session session, in Header header, ReadOnlySpan<byte> payload)
    {
        var count = _stateBytes == 0 ? 0 : payload.Length / _stateBytes;
        if (
            count is 0 or > ProtocolLimits.StatesTogetherMax
            || payload.Length % _stateBytes != 0
            || header.Sequence < count - 1
        )
        {
            Refuse(connection, RefusalCode.Malformed, header.Sequence, "not a state of this game");
            return;
        }

        for (var i = 0; i < count; i++)
        {
            var tick = header.Sequence - (uint)(count - 1 - i);
            if (!session.Reflexes.TryAdd(tick, payload.Slice(i * _stateBytes, _stateBytes)))
            {
                Refuse(connection, RefusalCode.RateLimited, tick, "too many states");
                return;
            }
        }
    }

    private void Greet(SessionConnection connection, in Header header, ReadOnlySpan<byte> payload)
    {
        if (header.Kind != Kind.Hello || connection.Greeted)
        {
            Turn(
                connection,
                RefusalCode.Unauthenticated,
                connection.Greeted ? "wait for the welcome" : "the first message is a hello"
            );
            return;
        }

        connection.Greeted = true;
        if (Hello.TryRead(payload, out var hello) is var error and not VerifyError.None)
        {
            Turn(connection, RefusalCode.Malformed, Texts.Of(error));
            return;
        }

        var result = tickets.TryRedeem(hello!.Ticket, out var peer);
        if (result != IdentityResult.Ok)
        {
            Turn(connection, Texts.CodeOf(result), Texts.OfTicket(result));
            return;
        }

        if (conduct.TextFor(peer, connection.LastReceivedMs) is { } text)
        {
            Turn(connection, RefusalCode.Removed, text);
            return;
        }

        if (hello.Protocol > ProtocolVersion || (hello.Game.Length > 0 && hello.Game != _gameId))
        {
            Turn(connection, RefusalCode.VersionMismatch, $"this is {_gameId} with protocol {ProtocolVersion}");
            return;
        }

        // Its steps would be taken for cheating.
        if (hello.Motion != 0 && hello.Motion != game.Reflex?.Fingerprint)
        {
            Turn(connection, RefusalCode.VersionMismatch, $"players of {_gameId} move by other rules now: update it");
            return;
        }

        if (Schemas.FindMismatch(hello.Schemas) is { } changed)
        {
            Turn(connection, RefusalCode.VersionMismatch, $"{changed} of {_gameId} has changed: update the program");
            return;
        }

        if (!commands.TryAdd(Command.Hello(connection, new Greeting(peer, hello))))
            connection.Close(RefusalCode.Overloaded, "the world is overloaded", SessionConnection.CloseTryAgainLater);
    }

    private static void Turn(SessionConnection connection, RefusalCode code, string text)
    {
        ServerMeter.Refused(code);
        connection.Close(code, text, SessionConnection.ClosePolicy);
    }

    private void Unpack(SessionConnection connection, ReadOnlySpan<byte> payload)
    {
        var batch = new BatchReader(payload);
        connection.BringsPlace = false;
        while (batch.TryNext(out var envelope))
            Route(connection, envelope, inBatch: true);
        if (batch.Error != VerifyError.None)
            Refuse(connection, RefusalCode.Malformed, 0, Texts.Of(batch.Error));
    }

    /// <summary>
    /// Passes a message on without looking into it. The sender is whom truth authenticated, whatever the envelope says.
    /// </summary>
    private void Forward(SessionConnection connection, Session session, in EnvelopeView envelope, PeerId target)
    {
        var header = envelope.Header;
        if (!IsForPeers(header.Kind))
        {
            Refuse(
                connection,
                RefusalCode.Forbidden,
                header.Sequence,
                "peers do not send each other messages of this kind through truth"
            );
            return;
        }

        // With its sender's id, the message must still fit the receiver's buffer.
        if (envelope.Payload.Length > ProtocolLimits.RelayedBytesMax)
        {
            var text = $"a message to a peer may have {ProtocolLimits.RelayedBytesMax} bytes";
            Refuse(connection, RefusalCode.TooLarge, header.Sequence, text, target);
            return;
        }

        var other = sessions.Find(target);
        if (other?.Connection is null && Guests?.TryRelay(session.Peer, target, envelope) == true)
            return;
        var result =
            other is null || other == session
                ? RelayResult.Gone
                : other.Relay(
                    header.Kind,
                    header.Sequence,
                    envelope.Payload,
                    header.Ttl,
                    session.Peer,
                    envelope.Time,
                    envelope.Signature
                );
        switch (result)
        {
            case RelayResult.Queued:
                other!.Flush();
                break;
            case RelayResult.Gone:
                // Whom somebody cannot reach is no offence: peers go while messages are under way.
                Tell(connection, RefusalCode.UnknownTarget, header.Sequence, "that peer is not here", target);
                break;
            case RelayResult.Full:
                Drop(connection, header.Sequence, envelope.Payload.Length, target);
                break;
        }
    }

    /// <summary>
    /// The receiver reads too slowly. That may be its own doing, so only a sender that goes on with more than a
    /// neighbour needs answers for it: each such message takes a twentieth of its second, and is an offence.
    /// </summary>
    private void Drop(SessionConnection connection, uint sequence, int bytes, PeerId target)
    {
        const string Text = "that peer reads too slowly: its queue is full";
        ServerMeter.RelaysDropped.Add(1);
        if (!connection.Losses.IsFlood(target, bytes, connection.LastReceivedMs))
        {
            Tell(connection, RefusalCode.Overloaded, sequence, Text, target);
            return;
        }

        connection.Messages.Charge(Math.Max(1, options.MessagesPerSecond / 20));
        Refuse(connection, RefusalCode.Overloaded, sequence, Text, target);
    }

    private bool IsForPeers(Kind kind) =>
        kind switch
        {
            Kind.Signal or (>= Kind.PeerJoin and < Kind.Batch) => true,
            // In a mesh world truth decides nothing, so that these can only be between peers.
            Kind.Action or Kind.ActionResult or Kind.Subscribe or Kind.Delta => options.Authority == AuthorityMode.Mesh,
            _ => false,
        };

    /// <summary>
    /// Answers a ping. One that came with a place waits for what truth has to say of the place, and the answer says how
    /// long: two messages cost twice as much.
    /// </summary>
    private void Answer(
        SessionConnection connection,
        Session session,
        in Header header,
        ReadOnlySpan<byte> payload,
        bool waits
    )
    {
        if (PingView.TryRead(payload, out var ping) != VerifyError.None)
        {
            Refuse(connection, RefusalCode.Malformed, header.Sequence, "not a ping");
            return;
        }

        session.RttMs = ping.RttMs;
        // At most one waits.
        session.AnswerPing(NowMs);
        session.Ping = new WaitingPing(ping.Id, ping.Sent, NowMs);
        if (waits)
            return;
        session.AnswerPing(NowMs);
        session.Flush();
    }

    private void Queue(
        SessionConnection connection,
        Session session,
        in Header header,
        ReadOnlySpan<byte> payload,
        bool wakes = true,
        CommandType type = CommandType.Message
    )
    {
        var command = Command.Message(connection, session, header.Kind, payload) with { Type = type };
        if (commands.TryAdd(command, wakes))
            return;
        command.Return();
        Tell(connection, RefusalCode.Overloaded, header.Sequence, "the world is overloaded");
    }

    /// <summary>Judges an accusation here, on the socket's thread: the world hears only who is to go.</summary>
    private void Hear(SessionConnection connection, in Header header, ReadOnlySpan<byte> payload)
    {
        if (game.Reflex is null || MovementProof.Verify(payload, game.Reflex) is not { } proof)
        {
            Refuse(connection, RefusalCode.Malformed, header.Sequence, "this proves nothing");
            return;
        }

        ServerMeter.Proofs.Add(1);
        var accused = proof.Checkpoint.Peer;
        var session = sessions.Find(accused);
        var penalty = conduct.Prove(proof, payload, session?.Name, connection.LastReceivedMs);
        if (penalty?.Step == PenaltyStep.Removal && session is { Connection: { } theirs })
            commands.TryAdd(Command.Removal(theirs, session, conduct.TextFor(accused, connection.LastReceivedMs)!));
    }

    /// <summary>
    /// A checkpoint of somebody else. The sender passes it on unverified, at the word of a third player, so neither a
    /// wrong one nor one too many is held against the sender.
    /// </summary>
    private void Compare(SessionConnection connection, Session session, ReadOnlySpan<byte> payload)
    {
        var nowMs = connection.LastReceivedMs;
        if (nowMs - session.ShowedMs < CompareIntervalMs)
        {
            ServerMeter.Refused(RefusalCode.RateLimited);
            return;
        }

        session.ShowedMs = nowMs;
        if (payload.Length > ChainCheckpoint.TableBytesMax || Equivocation.VerifyOne(payload) is not { } signed)
            ServerMeter.Refused(RefusalCode.Malformed);
        else if (sessions.Find(signed.Peer) is { } player)
            conduct.Compare(player, signed, payload.ToArray(), nowMs);
    }

    /// <summary>Each snapshot once, however often it is asked for: it has up to 20 KiB.</summary>
    private void SendTrust(SessionConnection connection, in Header header, ReadOnlySpan<byte> payload)
    {
        if (TrustSnapshotView.TryRead(payload, out var known) != VerifyError.None)
        {
            Refuse(connection, RefusalCode.Malformed, header.Sequence, "not a snapshot of trust");
            return;
        }

        var snapshot = trust.Current(NowMs);
        if (snapshot.Time != known.Time && snapshot.Time != connection.TrustMs)
            connection.Send(Kind.Trust, 0, snapshot.ToArray());
        connection.TrustMs = snapshot.Time;
    }

    private void Report(SessionConnection connection, Session session, in Header header, ReadOnlySpan<byte> payload)
    {
        if (MeshReport.TryRead(payload, out var report) != VerifyError.None || report!.Links.Length > ReportedLinksMax)
        {
            Refuse(connection, RefusalCode.Malformed, header.Sequence, "not a report of links");
            return;
        }

        session.Links = [.. report.Links];
        foreach (var link in session.Links)
        {
            // Invented players would push real ones out of the book of trust.
            if (link.Type == LinkType.Direct && sessions.Find(link.Peer) is not null)
                conduct.Heard(session.Peer, link.Peer, connection.LastReceivedMs);
        }
    }

    /// <summary>Refuses a message and counts it against its sender, who is closed for too many.</summary>
    private static void Refuse(
        SessionConnection connection,
        RefusalCode code,
        uint sequence,
        string text,
        PeerId? target = null
    )
    {
        Tell(connection, code, sequence, text, target);
        if (!connection.Offences.TryTake(1, connection.LastReceivedMs))
            connection.Close(code, "too many refused messages: " + text, SessionConnection.ClosePolicy);
    }

    /// <summary>Says no, at most ten times a second: an answer to each message of a flood would be a flood.</summary>
    private static void Tell(
        SessionConnection connection,
        RefusalCode code,
        uint sequence,
        string text,
        PeerId? target = null
    )
    {
        ServerMeter.Refused(code);
        // After these, the client repeats what is not answered, so no other refusal may take their place.
        var isDrop = target is null && code is RefusalCode.RateLimited or RefusalCode.Overloaded;
        ref var toldMs = ref isDrop ? ref connection.DroppedMs : ref connection.RefusedMs;
        if (connection.LastReceivedMs - toldMs < RefusalIntervalMs)
            return;
        toldMs = connection.LastReceivedMs;
        connection.Send(
            Kind.Refusal,
            0,
            new Refusal
            {
                Code = code,
                Sequence = sequence,
                Text = text,
                Target = target,
            }.ToArray()
        );
    }
}
