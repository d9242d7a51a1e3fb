using Egregore.Authority.Calling;
using Egregore.Authority.Immunity;
using Egregore.Authority.Inputs;
using Egregore.Authority.Joining;
using Egregore.Authority.Leaving;
using Egregore.Authority.Links;
using Egregore.Authority.Movement;
using Egregore.Authority.Replication;
using Egregore.Authority.Rollback;
using Egregore.Authority.Sessions;

namespace Egregore.Authority.Routing;

/// <summary>The parts to which the table of message kinds passes clients' messages, in the world's loop.</summary>
internal sealed record MessageHandlers(
    InputReceiver Inputs,
    RollbackMatch? Rollback,
    CallReceiver Calls,
    HeldCalls HeldCalls,
    ChatRelay Chat,
    ModuleSet Modules,
    LinkControl Links,
    NeighbourSender Neighbours,
    PredictionLevels Levels,
    Seating Seating,
    Moderation Moderation,
    LocalJoins LocalJoins,
    Departures Departures
);

/// <summary>A client's message in the world's loop. It has passed its kind's validation and rate limit.</summary>
internal readonly ref struct ClientMessage(
    Session sender,
    uint sequence,
    ReadOnlySpan<byte> payload,
    long arrivedMs,
    long nowMs
)
{
    public Session Sender { get; } = sender;

    /// <summary>The sequence in its header.</summary>
    public uint Sequence { get; } = sequence;

    /// <summary>Valid only while its handler runs.</summary>
    public ReadOnlySpan<byte> Payload { get; } = payload;

    /// <summary>When it reached the socket.</summary>
    public long ArrivedMs { get; } = arrivedMs;

    /// <summary>The server's clock.</summary>
    public long NowMs { get; } = nowMs;
}
