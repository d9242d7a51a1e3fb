using Egregore.World;

namespace Egregore;

/// <summary>The settings that the host passes to a game for one world (<see cref="WorldBuilder.Options"/>).</summary>
public sealed record WorldOptions
{
    /// <summary>
    /// The world's seed, the same on every machine, for procedural content such as terrain. Default 1.
    /// </summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>The room's name, or its code if it is private. Empty in the main world and its zones.</summary>
    public string Room { get; init; } = "";

    /// <summary>
    /// The memory budget in bytes for data that the game can regenerate. Default 4,194,304, which suits one client.
    /// </summary>
    public int CacheBytesMax { get; init; } = 4 << 20;
}
