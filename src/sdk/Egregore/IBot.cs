using Egregore.World;

namespace Egregore;

/// <summary>
/// A player whom the game plays itself, for trials with many of them (<c>egregore bots</c>). It knows what a player's
/// machine knows, and is judged as every player.
/// </summary>
public interface IBot
{
    /// <summary>One movement tick.</summary>
    /// <param name="world">The rows that the player sees.</param>
    /// <param name="state">Where the player is, as the game's motion writes it.</param>
    /// <param name="input">What the player holds down, as the motion reads it; it stays as it is left.</param>
    /// <returns>What to ask of the server, or null.</returns>
    ReducerCall? Step(Database world, ReadOnlySpan<byte> state, Span<byte> input);
}

/// <summary>What a bot is told when it begins.</summary>
/// <param name="Name">Its name, as others see it.</param>
/// <param name="Seed">Of its choices: the same seed plays the same way.</param>
/// <param name="Side">Side of the square around the origin in which all bots live, in units.</param>
public sealed record BotOptions(string Name, ulong Seed, int Side);
