using Egregore.Kernels;

namespace Egregore.Tasks;

/// <summary>The next actions of many characters, chosen by utility.</summary>
public sealed class Decisions : ITaskResult<Decisions>
{
    private readonly Decision[] _decisions;

    private Decisions(Decision[] decisions) => _decisions = decisions;

    /// <inheritdoc/>
    public static Kernel Kernel => field ??= Kernel.Standard("npc-decide");

    /// <summary>The number of characters.</summary>
    public int Count => _decisions.Length;

    /// <summary>The decision of a character, in the order of the facts.</summary>
    public Decision this[int character] => _decisions[character];

    /// <summary>Returns the task that scores every action for every character.</summary>
    /// <param name="actions">1 to 64. Each names a range of the considerations.</param>
    /// <param name="considerations">At most 512. Each turns one fact into a score from 0 to 1.</param>
    /// <param name="factsEach">The number of facts of each character, 1 to 32.</param>
    /// <param name="facts">Finite numbers, character by character: at most 131,072, for 16,384 characters.</param>
    /// <exception cref="ArgumentException">A number is out of range.</exception>
    public static ComputeTask<Decisions> Choose(
        ReadOnlySpan<DecideAction> actions,
        ReadOnlySpan<DecideConsideration> considerations,
        int factsEach,
        ReadOnlySpan<float> facts
    )
    {
        var input = NpcDecideInput.Encode(actions, considerations, factsEach, facts);
        return new(input) { FuelExpected = (long)new NpcDecideInput(input).FuelMax * 2 / 3 };
    }

    static Decisions ITaskResult<Decisions>.Read(
        ReadOnlySpan<byte> block,
        ReadOnlySpan<byte> input,
        ReadOnlyMemory<byte> output
    ) => new(Decision.Decode(output.Span).ToArray());
}
