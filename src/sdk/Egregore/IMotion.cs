using Egregore.Wire;
using Egregore.World;
using Egregore.World.Crowds;

namespace Egregore;

/// <summary>
/// How players of a game move: a rule that the player's own machine runs, and that neighbours and the server run again.
/// Derive from <see cref="Motion{TState, TInput}"/> instead of implementing it.
/// </summary>
public interface IMotion : IReflexRules, IReflexKeeper
{
    /// <summary>Bytes of one tick's input; constant. A state ends with the input that led to it.</summary>
    int InputSizeBytes { get; }

    /// <summary>What an input is made of.</summary>
    IReadOnlyList<MotionField> InputFields { get; }

    /// <summary>What a state is made of, beside the input that led to it.</summary>
    IReadOnlyList<MotionField> StateFields { get; }

    /// <summary>Where a player begins who was never here.</summary>
    /// <param name="peer">The player.</param>
    /// <param name="state">Receives <see cref="IReflexRules.StateSizeBytes"/> bytes.</param>
    void Start(PeerId peer, Span<byte> state);

    /// <summary>One tick.</summary>
    /// <param name="state">The state before it; any content.</param>
    /// <param name="input">What the player wants, <see cref="InputSizeBytes"/> bytes of any content.</param>
    /// <param name="world">The tables as this machine has them.</param>
    /// <param name="next">Receives the state after it.</param>
    void Step(ReadOnlySpan<byte> state, ReadOnlySpan<byte> input, Database world, Span<byte> next);
}

/// <summary>A number in a motion's state or input.</summary>
/// <param name="Name">As the game's struct names it.</param>
/// <param name="Type">Of FlatBuffers: byte, ubyte, short, ushort, int, uint, long or ulong.</param>
/// <param name="Offset">Bytes before it.</param>
public sealed record MotionField(string Name, string Type, int Offset);
