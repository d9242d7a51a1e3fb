using System.Numerics;

namespace Egregore.Content.Quests;

/// <summary>
/// Plays a quest in every possible way. Since paths lead to later steps only, one pass over the steps sees everything.
/// </summary>
public static class QuestSolver
{
    /// <summary>The most steps of a quest.</summary>
    public const int StepsMax = 24;

    /// <summary>The most items of a quest.</summary>
    public const int ItemsMax = 6;

    private const int BagsMax = 1 << ItemsMax;

    /// <summary>Plays a quest whose indices are in range.</summary>
    /// <param name="quest">Has 1 to <see cref="StepsMax"/> steps and at most <see cref="ItemsMax"/> items.</param>
    /// <param name="stepsLeast">The steps of the shortest way to an end, without decisions.</param>
    /// <returns>Where a player can get stuck, as one sentence; null if every way leads to an end.</returns>
    public static string? Play(Quest quest, out int stepsLeast) => Play(quest, out stepsLeast, out _);

    /// <summary>The same, with the index of the step that the sentence is about.</summary>
    internal static string? Play(Quest quest, out int stepsLeast, out int stuckAt)
    {
        ArgumentNullException.ThrowIfNull(quest);
        (stepsLeast, stuckAt) = (int.MaxValue, 0);
        // For each step, which bags of items players can arrive with; and after how many steps at least.
        Span<ulong> arrivals = stackalloc ulong[StepsMax];
        Span<byte> taken = stackalloc byte[StepsMax * BagsMax];
        arrivals[0] = 1;
        for (var i = 0; i < quest.Steps.Length; i++)
        {
            var step = quest.Steps[stuckAt = i];
            if (arrivals[i] == 0)
                return $"No way leads to step {i + 1} of the quest.";
            for (var bags = arrivals[i]; bags != 0; bags &= bags - 1)
            {
                var bag = BitOperations.TrailingZeroCount(bags);
                var count = (byte)(taken[(i * BagsMax) + bag] + (step.Kind == StepKind.Decide ? 0 : 1));
                if (!TryDo(step, ref bag))
                    return $"A player can come to step {i + 1} of the quest without the {quest.Items[step.Item ?? 0]}.";
                if (step.Next.IsEmpty)
                    stepsLeast = Math.Min(stepsLeast, count);
                else if (!Leave(step, bag, count, arrivals, taken))
                    return $"A player can get stuck at step {i + 1} of the quest, since every path needs an item.";
            }
        }
        return null;
    }

    /// <summary>Changes the bag as the step does; false if the player lacks the item for it.</summary>
    internal static bool TryDo(QuestStep step, ref int bag)
    {
        var item = step.Item is { } index ? 1 << index : 0;
        switch (step.Kind)
        {
            case StepKind.Find:
                bag |= item;
                return true;
            case StepKind.Give when (bag & item) != 0:
                bag &= ~item;
                return true;
            case StepKind.Give or StepKind.Use:
                return (bag & item) != 0;
            default:
                return true;
        }
    }

    private static bool Leave(QuestStep step, int bag, byte count, Span<ulong> arrivals, Span<byte> taken)
    {
        var isOpen = false;
        foreach (var path in step.Next)
        {
            if (path.Needs is { } needs && (bag & (1 << needs)) == 0)
                continue;
            isOpen = true;
            ref var least = ref taken[(path.Step * BagsMax) + bag];
            least = (arrivals[path.Step] & (1ul << bag)) == 0 ? count : Math.Min(least, count);
            arrivals[path.Step] |= 1ul << bag;
        }
        return isOpen;
    }
}
