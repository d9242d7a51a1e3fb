using Egregore.Content.Words;

namespace Egregore.Content.Quests;

/// <summary>What a quest may be.</summary>
internal static class QuestRules
{
    public const int PeopleMax = 8;
    public const int PlacesMax = 8;
    public const int PathsMax = 4;

    /// <summary>How many steps the shortest way takes at least, so that a reward is earned.</summary>
    public static int StepsMin(int difficulty) => 4 + difficulty;

    /// <summary>The most gold.</summary>
    public static int GoldMax(int difficulty, int level) => (difficulty + 1) * (20 + (10 * level));

    /// <summary>The most experience.</summary>
    public static int ExperienceMax(int difficulty, int level) => (difficulty + 1) * (50 + (25 * level));

    public static void Check(Quest quest, ContentCheck check)
    {
        if (!check.Report(CheckSizes(quest)))
            return;
        for (var i = 0; i < quest.Steps.Length; i++)
            check.Report(CheckStep(quest, i), $"steps.{i}");
        if (
            check.Problems.Count > 0
            || !check.Report(QuestSolver.Play(quest, out var stepsLeast, out var stuckAt), $"steps.{stuckAt}")
        )
        {
            return;
        }

        var difficulty = (int)quest.Difficulty;
        var kind = $"{Names.Article(Names.Difficulties[difficulty])} quest";
        check.Require(
            stepsLeast >= StepsMin(difficulty),
            $"The quest can be finished in {stepsLeast} steps; {kind} takes at least {StepsMin(difficulty)}.",
            nameof(Quest.Difficulty)
        );
        check.Budgets.Add(("Gold", quest.Reward.Gold, GoldMax(difficulty, check.Level)));
        check.Budgets.Add(("Experience", quest.Reward.Experience, ExperienceMax(difficulty, check.Level)));
        check.Report(CheckReward(quest, kind, check.Level), nameof(Quest.Reward));
    }

    private static string? CheckSizes(Quest quest)
    {
        var difficulty = (int)quest.Difficulty;
        if ((int)quest.Goal >= Names.Goals.Length)
            return $"The quest's goal is {(int)quest.Goal}; the last one is {Names.Goals.Length - 1}.";
        if (difficulty >= Names.Difficulties.Length)
            return $"The quest's difficulty is {difficulty}; the last one is {Names.Difficulties.Length - 1}.";
        if (quest.People.Length is 0 or > PeopleMax)
            return $"The quest has {quest.People.Length} people; it may have 1 to {PeopleMax}.";
        if (quest.Places.Length > PlacesMax)
            return $"The quest has {quest.Places.Length} places; it may have {PlacesMax}.";
        if (quest.Items.Length > QuestSolver.ItemsMax)
            return $"The quest has {quest.Items.Length} items; it may have {QuestSolver.ItemsMax}.";
        if (quest.Steps.Length is 0 or > QuestSolver.StepsMax)
            return $"The quest has {quest.Steps.Length} steps; it may have 1 to {QuestSolver.StepsMax}.";
        return null;
    }

    private static string? CheckReward(Quest quest, string kind, int level)
    {
        var difficulty = (int)quest.Difficulty;
        if (quest.Reward.Gold > GoldMax(difficulty, level))
        {
            return $"The quest's reward is {quest.Reward.Gold} gold; {kind} of level {level} may give "
                + $"{GoldMax(difficulty, level)}.";
        }

        return quest.Reward.Experience <= ExperienceMax(difficulty, level)
            ? null
            : $"The quest's reward is {quest.Reward.Experience} experience; {kind} of level {level} may give "
                + $"{ExperienceMax(difficulty, level)}.";
    }

    private static string? CheckStep(Quest quest, int index)
    {
        var step = quest.Steps[index];
        var name = $"Step {index + 1} of the quest";
        if (step.Kind > StepKind.Decide)
            return $"{name} is of kind {(int)step.Kind}; the last one is {(int)StepKind.Decide}.";
        if (step.Person >= quest.People.Length)
            return $"{name} names person {step.Person + 1}; the quest has {quest.People.Length}.";
        if (step.Place >= quest.Places.Length)
            return $"{name} names place {step.Place + 1}; the quest has {quest.Places.Length}.";
        if (step.Item >= quest.Items.Length)
            return $"{name} names item {step.Item + 1}; the quest has {quest.Items.Length}.";
        if (step.Person is null && step.Kind is StepKind.Talk or StepKind.Give)
            return $"{name} needs a person, and names none.";
        if (step.Place is null && step.Kind == StepKind.Travel)
            return $"{name} needs a place, and names none.";
        if (step.Item is null && step.Kind is StepKind.Find or StepKind.Give or StepKind.Use)
            return $"{name} needs an item, and names none.";
        if (step.Next.Length > PathsMax)
            return $"{name} has {step.Next.Length} paths; it may have {PathsMax}.";
        foreach (var path in step.Next)
        {
            if (path.Step <= index || path.Step >= quest.Steps.Length)
                return $"{name} leads to step {path.Step + 1}; it may lead to a later one of {quest.Steps.Length}.";
            if (path.Needs >= quest.Items.Length)
                return $"{name} has a path that needs item {path.Needs + 1}; the quest has {quest.Items.Length}.";
            if (path.Choice.Length == 0 && step.Next.Length > 1)
                return $"{name} has a path without a choice; where there are several, each needs one.";
        }
        return null;
    }
}
