using System.Text.Unicode;
using Egregore.Protocol;
using Egregore.Server.Core.Rollback;
using Egregore.Server.Core.Sessions;

namespace Egregore.Server.Core.Routing;

/// <summary>
/// The rate limit that a message counts against. Each message also counts against its player's limits of messages and
/// bytes, and against its address's <see cref="AddressBudgets"/>.
/// </summary>
internal enum Budget : byte
{
    None,

    /// <summary>Reducer calls and modules' messages.</summary>
    Calls,

    /// <summary>Votes, evidence and requests for introductions.</summary>
    Reports,

    Chat,
}

/// <summary>Whether a queued message wakes the world's loop, or waits for the next tick.</summary>
internal enum Urgency : byte
{
    Now,
    NextTick,
}

/// <summary>How the server handles one kind of message from a player.</summary>
/// <param name="Kind">The kind in the envelope.</param>
/// <param name="Noun">Names it in a refusal: "not a valid vote", "too many votes".</param>
internal sealed record MessageKind(Kind Kind, string Noun)
{
    public delegate bool Validator(Session session, ReadOnlySpan<byte> payload);

    /// <returns>False if the message is malformed.</returns>
    public delegate bool ConnectionHandler(
        MessageRouter router,
        Connection connection,
        Session session,
        in Header header,
        ReadOnlySpan<byte> payload
    );

    public delegate void LoopHandler(MessageHandlers parts, ClientMessage message);

    public string Malformed { get; } = $"not a valid {Noun}";

    public string TooMany { get; } = $"too many {Noun}s";

    /// <summary>Runs first, on the connection's thread.</summary>
    public Validator? IsValid { get; init; }

    public Budget Budget { get; init; }

    /// <summary>
    /// The signatures that its handler may verify. Neighbours provoke such messages, so one that exceeds its address's
    /// budget is dropped without a penalty.
    /// </summary>
    public int Signatures { get; init; }

    /// <summary>Handles the message at once, on the connection's thread.</summary>
    public ConnectionHandler? OnConnection { get; init; }

    /// <summary>Handles the message in the world's loop, through the command queue.</summary>
    public LoopHandler? OnLoop { get; init; }

    /// <summary>Answers a message that exceeded its budget, in the world's loop.</summary>
    public LoopHandler? OnExcess { get; init; }

    public Urgency Urgency { get; init; }

    /// <summary>Whether spectators may send it.</summary>
    public bool IsForSpectators { get; init; }
}

/// <summary>Every kind of message that a player may send to the server after its hello.</summary>
internal static class MessageKinds
{
    private static readonly MessageKind?[] ByKind = Index(
        new(Kind.Batch, "batch") { OnConnection = MessageRouter.OnBatch, IsForSpectators = true },
        new(Kind.Inputs, "run of inputs")
        {
            OnConnection = MessageRouter.OnInputs,
            OnLoop = (parts, message) => ReceiveInputs(parts, message, message.Payload),
        },
        new(Kind.RollbackInputs, "run of inputs")
        {
            OnConnection = MessageRouter.OnInputs,
            OnLoop = (parts, message) =>
                ReceiveInputs(parts, message, parts.Rollback!.ReceiveDigest(message.Sender, message.Payload)),
        },
        new(Kind.SnapshotAck, "acknowledgement") { OnConnection = MessageRouter.OnSnapshotAck, IsForSpectators = true },
        new(Kind.Seat, "seat message")
        {
            OnConnection = MessageRouter.OnSeat,
            OnLoop = (parts, message) => parts.LocalJoins.Receive(message.Sender, message.Payload, message.NowMs),
        },
        new(Kind.Signal, "offer")
        {
            Budget = Budget.Reports,
            // The DTLS handshake.
            Signatures = 2,
            OnConnection = MessageRouter.OnSignal,
            IsForSpectators = true,
        },
        new(Kind.Ping, "ping") { OnConnection = MessageRouter.OnPing, IsForSpectators = true },
        new(Kind.MeshReport, "link report") { OnConnection = MessageRouter.OnLinkReport },
        new(Kind.Trust, "trust snapshot") { OnConnection = MessageRouter.OnTrustRequest, IsForSpectators = true },
        new(Kind.SignedInputs, "proof")
        {
            Budget = Budget.Reports,
            Signatures = 1,
            OnConnection = MessageRouter.OnEvidence,
            OnLoop = (parts, message) => parts.Moderation.ReceiveEvidence(message.Payload, message.NowMs),
        },
        new(Kind.Call, "action")
        {
            Budget = Budget.Calls,
            OnLoop = (parts, message) => ReceiveCall(parts, message, isExcess: false),
            OnExcess = (parts, message) => ReceiveCall(parts, message, isExcess: true),
            IsForSpectators = true,
        },
        new(Kind.Piece, "piece of a call")
        {
            IsValid = (session, payload) => PieceView.TryRead(payload, out _) == VerifyError.None,
            OnLoop = (parts, message) =>
                parts.Calls.ReceivePiece(message.Sender, message.Payload, message.ArrivedMs, message.NowMs),
            IsForSpectators = true,
        },
        new(Kind.DeltaAck, "acknowledgement")
        {
            IsValid = (_, payload) => payload.Length == sizeof(uint),
            OnLoop = (_, message) =>
                message.Sender.Connection?.Window.Acknowledge(BitConverter.ToUInt32(message.Payload), message.NowMs),
            Urgency = Urgency.NextTick,
            IsForSpectators = true,
        },
        new(Kind.Module, "module message")
        {
            IsValid = (_, payload) =>
                ModuleMessageView.TryRead(payload, out var message) == VerifyError.None
                && message.Body.Length <= ProtocolLimits.ModuleBytesMax,
            Budget = Budget.Calls,
            OnLoop = (parts, message) => parts.Modules.Receive(message.Sender, message.Payload, message.NowMs),
        },
        new(Kind.Chat, "chat message")
        {
            IsValid = (_, text) => text.Length is > 0 and <= ProtocolLimits.ChatBytesMax && Utf8.IsValid(text),
            Budget = Budget.Chat,
            IsForSpectators = true,
            OnLoop = (parts, message) => parts.Chat.OnChat(message.Sender, message.Payload),
        },
        new(Kind.Introductions, "introduction request")
        {
            IsValid = (_, payload) => payload.IsEmpty,
            Budget = Budget.Reports,
            OnLoop = (parts, message) => parts.Links.Introduce(message.Sender, message.NowMs),
            Urgency = Urgency.NextTick,
        },
        new(Kind.Strangers, "consent")
        {
            IsValid = (_, payload) => payload is [0 or 1],
            Budget = Budget.Reports,
            OnLoop = ReceiveConsent,
            // The choice still counts, but other players are not told.
            OnExcess = (parts, message) => parts.Links.SetConsent(message.Sender, message.Payload[0] == 1),
            IsForSpectators = true,
        },
        new(Kind.PeerLeave, "goodbye")
        {
            IsValid = (session, payload) =>
                PeerLeaveView.TryRead(payload, out var leave) == VerifyError.None && leave.Peer == session.Peer,
            OnLoop = ReceiveGoodbye,
            IsForSpectators = true,
        },
        new(Kind.Camera, "camera position")
        {
            IsValid = (session, payload) =>
                session.IsSpectator && CameraView.TryRead(payload, out _) == VerifyError.None,
            OnLoop = (parts, message) => parts.Seating.MoveCamera(message.Sender, message.Payload),
            Urgency = Urgency.NextTick,
            IsForSpectators = true,
        },
        new(Kind.Replay, "replay request")
        {
            IsValid = (_, payload) => payload.Length == sizeof(uint),
            Budget = Budget.Reports,
            OnLoop = (_, message) =>
                RollbackMatch.RequestReplay(message.Sender, BitConverter.ToUInt32(message.Payload)),
            IsForSpectators = true,
        },
        new(Kind.Prediction, "prediction level")
        {
            IsValid = (_, payload) => payload is [<= (byte)PredictionLevel.None],
            OnLoop = (parts, message) => parts.Levels.Request(message.Sender, (PredictionLevel)message.Payload[0]),
            Urgency = Urgency.NextTick,
            IsForSpectators = true,
        },
        new(Kind.Vote, "vote")
        {
            IsValid = (_, payload) =>
                VoteView.TryRead(payload, out var vote) == VerifyError.None
                && vote.ReasonUtf8.Length <= ProtocolLimits.ReasonBytesMax,
            Budget = Budget.Reports,
            OnLoop = (parts, message) => parts.Moderation.ReceiveVote(message.Sender, message.Payload, message.NowMs),
        }
    );

    /// <summary>Returns null if players may not send this kind to the server.</summary>
    public static MessageKind? Find(Kind kind) => ByKind[(byte)kind];

    private static void ReceiveInputs(MessageHandlers parts, ClientMessage message, ReadOnlySpan<byte> runs) =>
        parts.Inputs.Receive(message.Sender, message.Sequence, runs, message.ArrivedMs);

    private static void ReceiveCall(MessageHandlers parts, ClientMessage message, bool isExcess) =>
        parts.Calls.Receive(message.Sender, message.Payload, isExcess, message.ArrivedMs, message.NowMs);

    private static void ReceiveConsent(MessageHandlers parts, ClientMessage message)
    {
        if (parts.Links.SetConsent(message.Sender, message.Payload[0] == 1))
            parts.Neighbours.Reintroduce(message.Sender);
    }

    private static void ReceiveGoodbye(MessageHandlers parts, ClientMessage message)
    {
        PeerLeaveView.TryRead(message.Payload, out var leave);
        var mayReturn = leave.ReasonUtf8.SequenceEqual("reload"u8);
        if (!mayReturn)
            parts.HeldCalls.RunAllOf(message.Sender);
        parts.Departures.Leave(message.Sender, mayReturn, message.NowMs);
    }

    private static MessageKind?[] Index(params MessageKind[] kinds)
    {
        var byKind = new MessageKind?[byte.MaxValue + 1];
        foreach (var kind in kinds)
            byKind[(byte)kind.Kind] = kind;
        return byKind;
    }
}
