namespace Egregore.Server.Core.Telemetry;

/// <summary>The load of one world in the last second, or the sum over several worlds.</summary>
/// <param name="Players">Sessions, including spectators and those waiting to be resumed.</param>
/// <param name="Connections">WebSockets.</param>
/// <param name="Bodies">Avatars in interest management.</param>
/// <param name="CpuPercent">The time that its loop has run, in percent of a core, smoothed over a few seconds.</param>
/// <param name="TickMsMax">The longest work of a tick.</param>
/// <param name="MessagesInPerSecond">Messages from clients.</param>
/// <param name="MessagesOutPerSecond">Messages to clients.</param>
/// <param name="BytesInPerSecond">Bytes from clients, framing included.</param>
/// <param name="BytesOutPerSecond">Bytes to clients, framing included.</param>
/// <param name="Links">Links between players, as their clients report them. Each end counts.</param>
/// <param name="DirectLinks">The links that the server does not relay.</param>
public readonly record struct WorldLoad(
    int Players,
    int Connections,
    int Bodies,
    double CpuPercent,
    double TickMsMax,
    double MessagesInPerSecond,
    double MessagesOutPerSecond,
    double BytesInPerSecond,
    double BytesOutPerSecond,
    int Links,
    int DirectLinks
)
{
    /// <summary>The newest late tick of one world, however old; null if it has had none, and in a sum.</summary>
    public LateTick? LastLateTick { get; init; }

    internal static WorldLoad Sum(IEnumerable<WorldLoad> loads) =>
        loads.Aggregate(default(WorldLoad), (a, b) =>
            new(
                a.Players + b.Players,
                a.Connections + b.Connections,
                a.Bodies + b.Bodies,
                a.CpuPercent + b.CpuPercent,
                Math.Max(a.TickMsMax, b.TickMsMax),
                a.MessagesInPerSecond + b.MessagesInPerSecond,
                a.MessagesOutPerSecond + b.MessagesOutPerSecond,
                a.BytesInPerSecond + b.BytesInPerSecond,
                a.BytesOutPerSecond + b.BytesOutPerSecond,
                a.Links + b.Links,
                a.DirectLinks + b.DirectLinks
            )
        );
}

/// <summary>The load of one server process.</summary>
/// <param name="Url">The node's address; empty for a single server, unless it has been replaced.</param>
/// <param name="Load">The sum over its main world, rooms and zones.</param>
/// <param name="Rooms">Rooms and zones that run.</param>
/// <param name="BusiestCpuPercent">The CPU use of its busiest world, in percent of a core.</param>
/// <param name="RelayedPercent">The share of the traffic between players that it relayed in the last minute.</param>
/// <param name="MemoryBytes">The process's working set.</param>
/// <param name="Errors">Errors that it has logged since it started.</param>
public sealed record NodeLoad(
    string Url,
    WorldLoad Load,
    int Rooms,
    double BusiestCpuPercent,
    int RelayedPercent,
    long MemoryBytes,
    long Errors
)
{
    /// <summary>A hash of the game's assemblies, of its pages, and of the engine.</summary>
    public string Version { get; init; } = "";

    /// <summary>Up or draining.</summary>
    public string State { get; init; } = "";
}
