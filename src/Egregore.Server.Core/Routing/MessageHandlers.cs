using Egregore.Server.Core.Calling;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Core.Inputs;
using Egregore.Server.Core.Joining;
using Egregore.Server.Core.Leaving;
using Egregore.Server.Core.Links;
using Egregore.Server.Core.Movement;
using Egregore.Server.Core.Replication;
using Egregore.Server.Core.Rollback;
using Egregore.Server.Core.Sessions;

namespace Egregore.Server.Core.Routing;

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
