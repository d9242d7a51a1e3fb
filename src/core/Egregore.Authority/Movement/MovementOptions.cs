using System.ComponentModel.DataAnnotations;
using Egregore.Wire;

namespace Egregore.Authority.Movement;

/// <summary>What happens to a player's movement when its connection or the server fails.</summary>
public sealed record MovementOptions
{
    /// <summary>
    /// After a server restart, returning players keep the movement of at most this many seconds. It fires no triggers.
    /// </summary>
    [Range(0, ProtocolLimits.OutageSecondsMax)]
    public int OutageSeconds { get; init; } = 60;

    /// <summary>
    /// How long a player who has lost its connection stays in the world, in seconds. Meanwhile it holds nothing down,
    /// and rules can see and hit it, so disconnecting is no escape. A player who leaves on purpose is gone at once.
    /// </summary>
    [Range(0, 60)]
    public int LingerSeconds { get; init; } = 5;
}
