namespace Egregore.Content.Quests;

/// <summary>The bounds of a quest's reward.</summary>
internal static class QuestLimits
{
    public static int GoldMax(int difficulty, int level) => (difficulty + 1) * (20 + (10 * level));

    public static int ExperienceMax(int difficulty, int level) => (difficulty + 1) * (50 + (25 * level));
}
