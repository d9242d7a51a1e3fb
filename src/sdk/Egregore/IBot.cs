using Egregore.World;

namespace Egregore;

/// <summary>
/// A simulated player for load tests (<c>egregore bots</c>). It sees only what a client sees, and is validated like any
/// other player.
/// </summary>
public interface IBot
{
    /// <summary>Runs one movement tick.</summary>
    /// <param name="world">The rows that the player sees.</param>
    /// <param name="state">The bot's motion state, in the format of the game's motion.</param>
    /// <param name="input">The bot's input, in the format of the game's motion. It persists between ticks.</param>
    /// <returns>A reducer call to send to the server, or null.</returns>
    ReducerCall? Step(Database world, ReadOnlySpan<byte> state, Span<byte> input);
}

/// <summary>The settings of a new bot.</summary>
/// <param name="Name">The bot's display name.</param>
/// <param name="Seed">The random seed: the same seed gives the same behaviour.</param>
/// <param name="Side">The side length, in units, of the square around the origin in which all bots move.</param>
public sealed record BotOptions(string Name, ulong Seed, int Side);
