using Egregore.Protocol;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Links;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Core.Zones;
using Egregore.World;

namespace Egregore.Server.Core.Routing;

/// <summary>
/// Routes a client's messages, on the connection's reading thread. It answers pings and relays messages between peers
/// at once, and queues the rest for the world's loop.
/// </summary>
internal sealed partial class MessageRouter(
    WorldSettings settings,
    SessionTable sessions,
    CommandQueue commands,
    AuthorityServices services,
    ZoneGhosts? ghosts,
    LinkControl links,
    WorldLog log
) : IConnectionTransport
{
    private const int RefusalIntervalMs = 100;

    // How far a message's timestamp may be ahead of the server's clock.
    private const int ClockSkewMsMax = 5_000;

    private readonly WorldDefinition _game = settings.Definition;
    private readonly SessionTable _sessions = sessions;
    private readonly CommandQueue _commands = commands;
    private readonly AuthorityServices _services = services;
    private readonly LinkControl _links = links;
    private readonly bool _hasMeshModules = links.HasMeshModules;
    private readonly string _gameId = settings.GameId;
    private volatile string? _stopReason;

    /// <summary>The server's clock, in milliseconds since the Unix epoch.</summary>
    public long NowMs => _services.Time.NowMs();

    public AuthorityOptions Limits => settings.Options;

    public AddressSlots Slots => _services.Slots;

    public AddressRate Messages => _services.Budgets.Messages;

    public bool NeedsImmediateReads => false;

    public void OnOpened(Connection connection)
    {
        _sessions.Add(connection);
        if (_stopReason is { } reason)
            connection.Close(RefusalCode.Stopping, reason, CloseStatus.GoingAway);
    }

    /// <summary>Closes all connections, and those that were just being opened.</summary>
    public void Stop(string reason)
    {
        _stopReason = reason;
        foreach (var connection in _sessions.Connections)
            connection.Close(RefusalCode.Stopping, reason, CloseStatus.GoingAway);
    }

    // The world's loop flushes its own replies.
    public void OnReadCompleted(Connection connection) { }

    public void OnClosed(Connection connection)
    {
        // Under the lock, so that no offer opens a channel afterwards.
        lock (connection.Reading)
            connection.Datagrams?.Close();
        _sessions.Remove(connection);
        _commands.TryAdd(Command.Closed(connection));
    }

    /// <summary>Handles one binary message: an envelope, or a batch of them.</summary>
    public void Receive(Connection connection, ReadOnlySpan<byte> message, int frameBytes)
    {
        lock (connection.Reading)
        {
            if (connection.Allowance.Bytes.TryTake(frameBytes, connection.LastReceivedMs))
                Route(connection, message);
            else
                Refuse(connection, RefusalCode.RateLimited, 0, "too many bytes");
        }
    }

    private void Route(Connection connection, ReadOnlySpan<byte> message, bool isPaid = false)
    {
        if (connection.IsClosing)
            return;
        if (!isPaid && !connection.TryTakeMessage(Messages, message.Length))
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
        if (!isRelayed && (long)(envelope.Time >> 16) > connection.LastReceivedMs + ClockSkewMsMax)
        {
            Refuse(connection, RefusalCode.BadTime, header.Sequence, "its time is ahead of the server's clock");
            return;
        }

        if (connection.IsInDatagram && (isRelayed || !IsForDatagrams(header.Kind)))
        {
            Refuse(
                connection,
                RefusalCode.Malformed,
                header.Sequence,
                "a datagram may contain only inputs, acknowledgements and pings"
            );
            return;
        }

        if (connection.Session is not { } session)
        {
            OnHello(connection, header, envelope.Payload);
            return;
        }

        if (envelope.HasTarget && envelope.Target is { IsNone: false } target)
        {
            Forward(connection, session, envelope, target);
            return;
        }

        if (MessageKinds.Find(header.Kind) is { } kind)
        {
            Dispatch(kind, connection, session, header, envelope.Payload);
        }
        else
        {
            Refuse(connection, RefusalCode.Malformed, header.Sequence, "a message of this kind needs a target");
        }
    }

    private void Dispatch(
        MessageKind kind,
        Connection connection,
        Session session,
        in Header header,
        ReadOnlySpan<byte> payload
    )
    {
        if (session.IsSpectator && !kind.IsForSpectators)
        {
            Refuse(connection, RefusalCode.Forbidden, header.Sequence, $"spectators cannot send a {kind.Noun}");
        }
        else if (kind.IsValid?.Invoke(session, payload) == false)
        {
            Refuse(connection, RefusalCode.Malformed, header.Sequence, kind.Malformed);
        }
        else if (!TryCharge(connection, kind.Budget))
        {
            Refuse(connection, RefusalCode.RateLimited, header.Sequence, kind.TooMany);
            if (kind.OnExcess is not null)
                Queue(connection, session, header, payload, wakes: false, CommandType.Excess);
        }
        else if (kind.Signatures > 0 && !_services.Budgets.Signatures.TryTake(connection.Address, kind.Signatures))
        {
            ServerMeter.Refused(RefusalCode.RateLimited);
            connection.Throttle("too many signatures from its address");
        }
        else if (kind.OnConnection is null)
        {
            Queue(connection, session, header, payload, wakes: kind.Urgency == Urgency.Now, CommandType.Message);
        }
        else if (!kind.OnConnection(this, connection, session, header, payload))
        {
            Refuse(connection, RefusalCode.Malformed, header.Sequence, kind.Malformed);
        }
    }

    private static bool TryCharge(Connection connection, Budget budget) =>
        budget switch
        {
            Budget.Calls => connection.Allowance.Calls.TryTake(1, connection.LastReceivedMs),
            Budget.Reports => connection.Allowance.Reports.TryTake(1, connection.LastReceivedMs),
            Budget.Chat => connection.Allowance.Chat.TryTake(1, connection.LastReceivedMs),
            _ => true,
        };

    private void OnHello(Connection connection, in Header header, ReadOnlySpan<byte> payload)
    {
        if (header.Kind != Kind.Hello || connection.ReadState.HasSentHello)
        {
            connection.Refuse(
                RefusalCode.Unauthenticated,
                connection.ReadState.HasSentHello ? "wait for the welcome" : "the first message must be a hello"
            );
            return;
        }

        connection.ReadState.HasSentHello = true;
        if (Hello.TryRead(payload, out var hello) is var error and not VerifyError.None)
        {
            connection.Refuse(RefusalCode.Malformed, Texts.Of(error));
            return;
        }

        if (connection.VerifiedDevice is { } verified)
            OnRedeemed(connection, hello!, IdentityResult.Ok, verified);
        else
            _services.Tickets.Redeem(hello!.Ticket, Continue);

        // In a cluster, this runs on a thread of the pool, where an exception would end the process.
        void Continue(IdentityResult result, PeerId device)
        {
            try
            {
                OnRedeemed(connection, hello, result, device);
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                log.LogHelloFailed(e);
                connection.Close(RefusalCode.Malformed, "internal error", CloseStatus.InternalError);
            }
        }
    }

    private void OnRedeemed(Connection connection, Hello hello, IdentityResult result, PeerId device)
    {
        if (result != IdentityResult.Ok)
        {
            connection.Refuse(Texts.CodeOf(result), Texts.OfTicket(result));
            return;
        }

        if (hello.Protocol is not (0 or ProtocolLimits.Version) || (hello.Game.Length > 0 && hello.Game != _gameId))
        {
            connection.Refuse(RefusalCode.VersionMismatch, $"this is {_gameId} with protocol {ProtocolLimits.Version}");
            return;
        }

        // It would mispredict every step.
        if (hello.Motion != 0 && hello.Motion != _game.Fingerprint)
        {
            connection.Refuse(RefusalCode.VersionMismatch, $"the rules of {_gameId} have changed: update it");
            return;
        }

        if (_services.Schemas.FindMismatch(hello.Schemas.Span, _game) is { } changed)
        {
            connection.Refuse(RefusalCode.VersionMismatch, $"{changed} of {_gameId} has changed: update the program");
            return;
        }

        if (_services.Accounts is { } accounts)
            accounts.Find(device, login => Admit(connection, login, hello));
        else
            Admit(connection, Login.OfGuest(device), hello);
    }

    private void Admit(Connection connection, Login? login, Hello hello)
    {
        if (login is null)
            connection.Close(RefusalCode.StorageUnavailable, Texts.NoAccounts, CloseStatus.TryAgainLater);
        else if (_services.Reputation.TextFor(login.Player, connection.LastReceivedMs) is { } text)
            connection.Refuse(RefusalCode.Removed, text);
        else if (!_commands.TryAdd(Command.Hello(connection, new VerifiedHello(login, hello))))
            connection.Close(RefusalCode.Overloaded, "the world is overloaded", CloseStatus.TryAgainLater);
    }

    /// <summary>
    /// Forwards a message to another player. The sender is the peer that the server authenticated, regardless of
    /// what the envelope says.
    /// </summary>
    private void Forward(Connection connection, Session session, in EnvelopeView envelope, PeerId target)
    {
        var header = envelope.Header;
        if (!IsForPeers(header.Kind) || session.IsSpectator)
        {
            Refuse(
                connection,
                RefusalCode.Forbidden,
                header.Sequence,
                "the server does not relay messages of this kind"
            );
            return;
        }

        // With its sender's id, the message must still fit the receiver's buffer.
        if (envelope.Payload.Length > ProtocolLimits.RelayedBytesMax)
        {
            var text = $"a message to a peer is limited to {ProtocolLimits.RelayedBytesMax} bytes";
            Refuse(connection, RefusalCode.TooLarge, header.Sequence, text, target);
            return;
        }

        var other = _sessions.Find(target) is { IsSpectator: false } player ? player : null;
        // It is no offence: a player may withdraw its consent while signals are in flight.
        if (!_links.MayRelay(session, envelope) || (other is not null && !_links.MayRelay(other, envelope)))
            return;
        // Invented targets are not charged: they would crowd real ones out of the table.
        var isKnown = other is not null || ghosts?.Contains(target) == true;
        if (
            isKnown && !_services.Budgets.TryRelay(connection.Address, target, envelope.Payload.Length, _hasMeshModules)
        )
        {
            const string Text = "too many bytes for one peer";
            connection.Throttle(Text);
            SendRefusal(connection, RefusalCode.Overloaded, header.Sequence, Text, target);
            return;
        }

        if (other?.Connection is null && ghosts?.TryRelay(session.Peer, target, envelope) == true)
            return;
        var result = (other == session ? null : other?.Connection?.Relay(envelope, session.Peer)) ?? RelayResult.Gone;
        switch (result)
        {
            case RelayResult.Queued:
                other!.Flush();
                break;
            case RelayResult.Gone:
                // An unreachable target is no offence: peers disconnect while messages are in flight.
                SendRefusal(connection, RefusalCode.UnknownTarget, header.Sequence, "that peer is offline", target);
                break;
            case RelayResult.Full:
                Drop(connection, header.Sequence, envelope.Payload.Length, target);
                break;
        }
    }

    /// <summary>
    /// The receiver reads too slowly. That may be the receiver's fault, so a sender is penalized only if it keeps
    /// sending more than a neighbour needs. Each such message is an offence, and costs a twentieth of its rate limit.
    /// </summary>
    private void Drop(Connection connection, uint sequence, int bytes, PeerId target)
    {
        const string Text = "that peer reads too slowly: its queue is full";
        ServerMeter.RelaysDropped.Add(1);
        if (!connection.Losses.IsFlood(target, bytes, connection.LastReceivedMs))
        {
            SendRefusal(connection, RefusalCode.Overloaded, sequence, Text, target);
            return;
        }

        connection.Allowance.Messages.Charge(Math.Max(1, Limits.MessagesPerSecond / 20));
        Refuse(connection, RefusalCode.Overloaded, sequence, Text, target);
    }

    private static bool IsForDatagrams(Kind kind) =>
        kind is Kind.Batch or Kind.Seat or Kind.Inputs or Kind.RollbackInputs or Kind.SnapshotAck or Kind.Ping;

    private static bool IsForPeers(Kind kind) => kind is Kind.Signal or (>= Kind.PeerJoin and < Kind.Batch);

    private void Queue(
        Connection connection,
        Session session,
        in Header header,
        ReadOnlySpan<byte> payload,
        bool wakes,
        CommandType type
    )
    {
        var command = Command.Message(connection, session, header.Kind, payload) with
        {
            Type = type,
            Sequence = header.Sequence,
            ReceivedMs = connection.LastReceivedMs,
        };
        if (_commands.TryAdd(command, wakes))
            return;
        command.Return();
        SendRefusal(connection, RefusalCode.Overloaded, header.Sequence, "the world is overloaded");
    }

    /// <summary>Refuses a message and counts an offence. Too many offences close the connection.</summary>
    private static void Refuse(
        Connection connection,
        RefusalCode code,
        uint sequence,
        string text,
        PeerId? target = null
    )
    {
        SendRefusal(connection, code, sequence, text, target);
        if (code == RefusalCode.RateLimited)
            connection.Throttle(text);
        if (!connection.Allowance.Offences.TryTake(1, connection.LastReceivedMs))
            connection.Close(code, "too many refused messages: " + text, CloseStatus.Policy);
    }

    /// <summary>Sends a refusal, at most ten times a second, so that a flood is not answered by a flood.</summary>
    private static void SendRefusal(
        Connection connection,
        RefusalCode code,
        uint sequence,
        string text,
        PeerId? target = null
    )
    {
        ServerMeter.Refused(code);
        // These refusals make the client resend unanswered messages, so no other refusal may suppress them.
        var isDrop = target is null && code is RefusalCode.RateLimited or RefusalCode.Overloaded;
        ref var sentMs = ref isDrop ? ref connection.ReadState.DroppedMs : ref connection.ReadState.RefusedMs;
        if (connection.LastReceivedMs - sentMs < RefusalIntervalMs)
            return;
        sentMs = connection.LastReceivedMs;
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
