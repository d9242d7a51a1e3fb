namespace Egregore.Content.Quests;

/// <summary>Where a player is in a quest.</summary>
/// <param name="Step">The step that comes next, by its place in the quest.</param>
/// <param name="Items">The quest's items that the player has, a bit for each.</param>
internal readonly record struct QuestWalk(byte Step, byte Items)
{
    /// <summary>The paths that are open behind the step; none: the quest ends with it.</summary>
    /// <param name="quest">One that <see cref="ContentValidator"/> accepts.</param>
    public IReadOnlyList<QuestPath> Paths(Quest quest)
    {
        ArgumentNullException.ThrowIfNull(quest);
        var step = quest.Steps[Step];
        int items = Items;
        QuestSolver.TryDo(step, ref items);
        return [.. step.Next.Where(path => path.Needs is not { } needs || (items & (1 << needs)) != 0)];
    }

    /// <summary>Does the step and takes a path.</summary>
    /// <param name="quest">One that <see cref="ContentValidator"/> accepts.</param>
    /// <param name="path">By its place in <see cref="Paths"/>.</param>
    /// <returns>Where the player is then; null if there is no such path.</returns>
    public QuestWalk? Take(Quest quest, int path)
    {
        var open = Paths(quest);
        if ((uint)path >= (uint)open.Count)
            return null;
        int items = Items;
        QuestSolver.TryDo(quest.Steps[Step], ref items);
        return new QuestWalk(open[path].Step, (byte)items);
    }
}
