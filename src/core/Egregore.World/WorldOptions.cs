using Egregore.World;

namespace Egregore;

/// <summary>What a host tells a game of the world that it defines (<see cref="WorldBuilder.Options"/>).</summary>
public sealed record WorldOptions
{
    /// <summary>
    /// The world's seed, the same on every machine: for what a game makes and does not keep, such as land. Default 1.
    /// </summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>
    /// Memory for what the game can make again at any time, bytes. Default 4,194,304, which is meant for one player.
    /// </summary>
    public int CacheBytesMax { get; init; } = 4 << 20;
}
