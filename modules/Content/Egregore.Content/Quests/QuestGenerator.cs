using System.Collections.Immutable;
using Egregore.Content.Words;

namespace Egregore.Content.Quests;

/// <summary>
/// Generates quests from one plot: a request, a clue, obstacles by difficulty, an optional detour that opens a third
/// path, a choice, and the return.
/// </summary>
internal static class QuestGenerator
{
    private const byte Giver = 0;
    private const byte Witness = 1;
    private const byte Helper = 2;
    private const byte Main = 0;
    private const byte Destination = 0;
    private const byte Waypoint = 1;

    public static Quest Generate(Recipe recipe)
    {
        var templates = new TextTemplates(recipe, "quests");
        var wanted = new WantedTags(recipe.Wanted);
        var goal = wanted.FirstOrAny("goal", Names.Goals, templates);
        var difficulty = wanted.FirstOrAny("difficulty", Names.Difficulties, templates);
        var name = Names.Goals[goal];
        var people = Cast(templates);
        var hasMain = (QuestGoal)goal is not (QuestGoal.Rescue or QuestGoal.Hunt);
        var giftItem = (byte)(hasMain ? 1 : 0);
        if (hasMain)
            templates["main"] = templates.Expand(name + " main");
        var summary = templates.Expand(name + " summary");
        var draft = new QuestDraft();
        draft.Add(StepKind.Talk, templates.Expand(name + " ask"), Giver);
        if (goal == (int)QuestGoal.Deliver)
            draft.Add(StepKind.Find, templates.Expand("deliver clue"), Giver, item: Main);
        else
            draft.Add(StepKind.Talk, templates.Expand(name + " clue"), Witness);

        var usesWaypoint = AddObstacles(templates, draft, difficulty);
        var hasGift = goal != (int)QuestGoal.Reconcile && templates.Random.Chance(1, 2);
        var gift = hasGift ? templates.Expand("gift").Split(" | ") : null;
        if (gift is not null)
        {
            people.Add($"{templates["helper"]}, {templates["role3"]}");
            Detour(templates, draft, gift[0], giftItem);
        }
        if (goal == (int)QuestGoal.Rescue)
            people.Add(templates["lost"]);
        Fork(templates, draft, name, gift, giftItem);
        Finish(templates, draft, (QuestGoal)goal, name);
        return new Quest
        {
            Goal = (QuestGoal)goal,
            Difficulty = (Difficulty)difficulty,
            Name = Names.Title(templates.Expand(name + " name")),
            Summary = summary,
            People = [.. people],
            Places = usesWaypoint ? [templates["place"], templates["place3"]] : [templates["place"]],
            Items = [.. hasMain ? [templates["main"]] : ImmutableArray<string>.Empty, .. gift?[..1] ?? []],
            Steps = [.. draft.Steps],
            Reward = new Reward(
                (ushort)Share(templates, QuestLimits.GoldMax(difficulty, recipe.Level)),
                (ushort)Share(templates, QuestLimits.ExperienceMax(difficulty, recipe.Level))
            ),
        };
    }

    private static List<string> Cast(TextTemplates templates)
    {
        (templates["giver"], templates["witness"]) = (templates["first"], templates["first2"]);
        (templates["helper"], templates["lost"]) = (templates["first3"], templates["first4"]);
        templates["giver role"] = templates["role"];
        return [$"{templates["giver"]}, {templates["role"]}", $"{templates["witness"]}, {templates["role2"]}"];
    }

    /// <summary>Adds obstacles, and returns whether one of them is at the second place.</summary>
    private static bool AddObstacles(TextTemplates templates, QuestDraft draft, int count)
    {
        var usesWaypoint = false;
        for (var i = 0; i < count; i++)
        {
            var trial = templates.Expand("trial");
            var isAtWaypoint = trial.Contains(templates["place3"], StringComparison.Ordinal);
            usesWaypoint |= isAtWaypoint;
            draft.Add(StepKind.Act, trial, place: isAtWaypoint ? Waypoint : null);
        }
        return usesWaypoint;
    }

    /// <summary>Adds an optional chore that earns a gift.</summary>
    private static void Detour(TextTemplates templates, QuestDraft draft, string gift, byte giftItem)
    {
        templates["gift"] = gift;
        var decision = draft.Add(StepKind.Decide, templates.Expand("chore"), Helper);
        var help = templates.Expand("chore way").Split(" | ");
        draft.Choose(decision, help[0]);
        draft.Add(StepKind.Find, help[1], Helper, item: giftItem);
        draft.Choose(decision, templates.Expand("walk on"));
        draft.Join();
    }

    private static void Fork(TextTemplates templates, QuestDraft draft, string name, string[]? gift, byte giftItem)
    {
        draft.Add(StepKind.Travel, templates.Expand("travel"), place: Destination);
        var decision = draft.Add(StepKind.Decide, templates.Expand("fork"), place: Destination);
        for (var i = 0; i < 2; i++)
        {
            var approach = templates.Expand(name + " way").Split(" | ");
            draft.Choose(decision, approach[0]);
            draft.Add(StepKind.Act, approach[1], place: Destination);
        }
        if (gift is not null)
        {
            draft.Choose(decision, gift[1], giftItem);
            draft.Add(StepKind.Use, gift[2], item: giftItem);
        }
        draft.Join();
    }

    /// <summary>Adds the climax and the return.</summary>
    private static void Finish(TextTemplates templates, QuestDraft draft, QuestGoal goal, string name)
    {
        var (climax, end) = (templates.Expand(name + " climax"), templates.Expand(name + " end"));
        switch (goal)
        {
            case QuestGoal.Rescue or QuestGoal.Hunt:
                draft.Add(StepKind.Act, climax, place: Destination);
                draft.Add(StepKind.Talk, end, Giver);
                break;
            case QuestGoal.Deliver:
                draft.Add(StepKind.Give, climax, Witness, item: Main);
                draft.Add(StepKind.Talk, end, Giver);
                break;
            default:
                draft.Add(StepKind.Find, climax, place: Destination, item: Main);
                draft.Add(StepKind.Give, end, Giver, item: Main);
                break;
        }
    }

    /// <summary>80 to 100 % of a maximum.</summary>
    private static int Share(TextTemplates templates, int max) => max - templates.Random.Next((max / 5) + 1);
}
