using System.ComponentModel.DataAnnotations;
using Egregore.Wire;

namespace Egregore.Authority.Movement;

/// <summary>The time limits for players' inputs. A modified client can use each of them in full.</summary>
public sealed record MovementOptions
{
    /// <summary>
    /// How much later than the player's measured delay an input may arrive, in milliseconds. After that, its tick is
    /// computed without it, and the player is corrected.
    /// </summary>
    [Range(0, 1_000)]
    public int InputWindowMs { get; init; } = 150;

    /// <summary>
    /// For how long the server repeats a player's last input in place of late ones, in milliseconds. After that, the
    /// player holds nothing down. Without it, every retransmitted packet would pull a running player back.
    /// </summary>
    [Range(0, 1_000)]
    public int RepeatInputMs { get; init; } = 250;

    /// <summary>
    /// The limit of a player's measured delay, in milliseconds. A player whose inputs take longer than this plus
    /// <see cref="InputWindowMs"/> to reach the server cannot move.
    /// </summary>
    [Range(0, 1_000)]
    public int DelayMsMax { get; init; } = 250;

    /// <summary>
    /// After a server restart, returning players keep the movement of at most this many seconds. It fires no triggers.
    /// </summary>
    [Range(0, ProtocolLimits.OutageSecondsMax)]
    public int OutageSeconds { get; init; } = 60;

    /// <summary>
    /// Under <c>Hybrid</c>: how long a player sends its inputs at every tick after a reducer has read its position, in
    /// seconds.
    /// </summary>
    [Range(1, 3_600)]
    public int StreamSeconds { get; init; } = 30;

    /// <summary>
    /// Under <c>Hybrid</c>: how far batched inputs may take a player from where its last timely input would have, in
    /// units. Honest clients send their batch early instead. A cheater gains at most this by rewriting a batch.
    /// </summary>
    [Range(0.0, 1_000)]
    public double BatchErrorUnits { get; init; } = 0.25;

    /// <summary>
    /// How long a player who has lost its connection stays in the world, in seconds. Meanwhile it holds nothing down,
    /// and rules can see and hit it, so disconnecting is no escape. A player who leaves on purpose is gone at once.
    /// </summary>
    [Range(0, 60)]
    public int LingerSeconds { get; init; } = 5;
}
