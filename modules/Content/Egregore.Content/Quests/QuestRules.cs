using Egregore.Content.Words;

namespace Egregore.Content.Quests;

/// <summary>Validates quests.</summary>
internal static class QuestRules
{
    private const int PeopleMax = 8;
    private const int PlacesMax = 8;
    private const int ItemsMax = 6;
    private const int StepsMax = 24;
    private const int PathsMax = 4;

    public static void Check(Quest quest, ContentCheck check)
    {
        var difficulty = (int)quest.Difficulty;
        check.Require((int)quest.Goal < Names.Goals.Length, "The quest's goal is unknown.");
        check.Require(difficulty < Names.Difficulties.Length, "The quest's difficulty is unknown.");
        check.Require(quest.People.Length is > 0 and <= PeopleMax, $"A quest has 1 to {PeopleMax} people.");
        check.Require(quest.Places.Length <= PlacesMax, $"A quest may have at most {PlacesMax} places.");
        check.Require(quest.Items.Length <= ItemsMax, $"A quest may have at most {ItemsMax} items.");
        check.Require(quest.Steps.Length is > 0 and <= StepsMax, $"A quest has 1 to {StepsMax} steps.");
        for (var i = 0; i < Math.Min(quest.Steps.Length, StepsMax); i++)
            check.Report(CheckStep(quest, i), $"steps.{i}");
        if (check.Problems.Count > 0)
            return;
        if (!check.Report(QuestSolver.Play(quest, out var shortest, out var stuckAt), $"steps.{stuckAt}"))
            return;

        // The reward must be earned.
        check.Require(
            shortest >= 4 + difficulty,
            $"The quest can be finished in {shortest} steps; this difficulty requires at least {4 + difficulty}.",
            nameof(Quest.Difficulty)
        );
        check.Budget("Gold", quest.Reward.Gold, QuestLimits.GoldMax(difficulty, check.Level));
        check.Budget("Experience", quest.Reward.Experience, QuestLimits.ExperienceMax(difficulty, check.Level));
    }

    private static string? CheckStep(Quest quest, int index)
    {
        var step = quest.Steps[index];
        var name = $"Step {index + 1} of the quest";
        if (step.Kind > StepKind.Decide)
            return $"{name} is of an unknown kind.";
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
            return $"{name} has {step.Next.Length} paths; the limit is {PathsMax}.";
        foreach (var path in step.Next)
        {
            if (path.Step <= index || path.Step >= quest.Steps.Length)
                return $"{name} leads to step {path.Step + 1}; it must lead forward, up to step {quest.Steps.Length}.";
            if (path.Needs >= quest.Items.Length)
                return $"{name} has a path that needs item {path.Needs + 1}; the quest has {quest.Items.Length}.";
            if (path.Choice.Length == 0 && step.Next.Length > 1)
                return $"{name} has a path without a choice; where there are several, each needs one.";
        }
        return null;
    }
}
