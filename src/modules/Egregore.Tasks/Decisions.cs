using Egregore.Kernels.Decisions;

namespace Egregore.Tasks;

/// <summary>What one character does next.</summary>
/// <param name="Action">The index of the best action; -1 if none scores above 0.</param>
/// <param name="Second">The index of the next best, or -1.</param>
/// <param name="Score">The best action's score, 0 to its weight.</param>
public readonly record struct Decision(int Action, int Second, float Score);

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
    /// <exception cref="ArgumentException">A number is out of its bounds.</exception>
    public static ComputeTask<Decisions> Choose(
        ReadOnlySpan<DecideAction> actions,
        ReadOnlySpan<DecideConsideration> considerations,
        int factsEach,
        ReadOnlySpan<float> facts
    )
    {
        if (factsEach is < 1 or > NpcDecideInput.FactsMax || facts.Length / factsEach > NpcDecideInput.NpcsMax)
            throw new ArgumentException("A task has 1 to 32 facts for each of at most 16,384 characters.");
        var size = NpcDecideInput.SizeOf(facts.Length / factsEach, actions.Length, factsEach, considerations.Length);
        var input = new byte[size];
        NpcDecideInput.Write(input, actions, considerations, factsEach, facts);
        NpcDecideInput.TryRead(input, out var task);
        return new(input) { FuelExpected = (long)task.FuelMax * 2 / 3 };
    }

    static Decisions ITaskResult<Decisions>.Read(
        ReadOnlySpan<byte> block,
        ReadOnlySpan<byte> input,
        ReadOnlyMemory<byte> output
    )
    {
        StandardTasks.Decoded(NpcDecideInput.TryRead(input, out var task));
        StandardTasks.Decoded(NpcDecideOutput.TryRead(output.Span, task.Npcs, task.Actions, out var answer));
        var decisions = new Decision[answer.Npcs];
        for (var i = 0; i < decisions.Length; i++)
            decisions[i] = new(IndexOf(answer.Pick(i)), IndexOf(answer.Second(i)), answer.Score(i));
        return new(decisions);

        static int IndexOf(int action) => action == NpcDecideOutput.None ? -1 : action;
    }
}
