namespace Egregore.Content.Quests;

/// <summary>
/// Explores a quest with every possible inventory, which is a bit mask of its items. Paths lead only to later steps, so
/// one pass over the steps finds everything.
/// </summary>
public static class QuestSolver
{
    /// <summary>Explores a quest whose indices are in range, and which has at most 24 steps and 6 items.</summary>
    /// <param name="quest">The quest.</param>
    /// <param name="shortest">The length of the shortest path to an end, not counting decisions.</param>
    /// <param name="stuckAt">The index of the step that the problem is about.</param>
    /// <returns>A sentence that says where a player can get stuck; null if every path leads to an end.</returns>
    public static string? Play(Quest quest, out int shortest, out int stuckAt)
    {
        ArgumentNullException.ThrowIfNull(quest);
        // For each step: the inventories with which a player can arrive, and the fewest steps before.
        var arrivals = quest.Steps.Select(_ => new SortedDictionary<int, int>()).ToArray();
        (arrivals[0][0], shortest) = (0, int.MaxValue);
        for (stuckAt = 0; stuckAt < arrivals.Length; stuckAt++)
        {
            var (step, name) = (quest.Steps[stuckAt], $"step {stuckAt + 1} of the quest");
            if (arrivals[stuckAt].Count == 0)
                return $"No path leads to {name}.";
            foreach (var (before, stepsTaken) in arrivals[stuckAt])
            {
                var count = stepsTaken + (step.Kind == StepKind.Decide ? 0 : 1);
                if (InventoryAfter(step, before) is not { } after)
                    return $"A player can reach {name} without the {quest.Items[step.Item ?? 0]}.";
                if (step.Next.IsEmpty)
                    shortest = Math.Min(shortest, count);
                else if (!OpenPaths(step, after).Any())
                    return $"A player can get stuck at {name}, since every path needs an item.";
                foreach (var next in OpenPaths(step, after).Select(path => arrivals[path.Step]))
                    next[after] = Math.Min(count, next.GetValueOrDefault(after, int.MaxValue));
            }
        }
        return null;
    }

    /// <summary>Null if the player lacks the step's item.</summary>
    internal static int? InventoryAfter(QuestStep step, int inventory)
    {
        var item = (1 << step.Item) ?? 0;
        return step.Kind switch
        {
            StepKind.Give or StepKind.Use when (inventory & item) == 0 => null,
            StepKind.Give => inventory & ~item,
            StepKind.Find => inventory | item,
            _ => inventory,
        };
    }

    internal static IEnumerable<QuestPath> OpenPaths(QuestStep step, int inventory) =>
        step.Next.Where(path => path.Needs is not { } needs || (inventory & (1 << needs)) != 0);
}
