using System.Collections.Immutable;
using Egregore.Content.Words;

namespace Egregore.Content.Quests;

/// <summary>
/// Makes quests: somebody asks, somebody knows more, trials by difficulty, perhaps a detour that opens a third way, a
/// choice, and the way home.
/// </summary>
internal static class QuestGenerator
{
    private const byte Giver = 0;
    private const byte Witness = 1;
    private const byte Helper = 2;
    private const byte Main = 0;
    private const byte There = 0;
    private const byte OnTheWay = 1;

    public static Quest Make(TextTemplates teller, Wishes wishes, int level)
    {
        var goal = wishes.FirstOrAny("goal", Names.Goals, teller);
        var difficulty = wishes.FirstOrAny("difficulty", Names.Difficulties, teller);
        var name = Names.Goals[goal];
        var people = Cast(teller);
        var hasMain = (QuestGoal)goal is not (QuestGoal.Rescue or QuestGoal.Hunt);
        var giftItem = (byte)(hasMain ? 1 : 0);
        if (hasMain)
            teller["main"] = teller.Tell(name + " main");
        var summary = teller.Tell(name + " summary");
        var draft = new QuestDraft();
        draft.Add(StepKind.Talk, teller.Tell(name + " ask"), Giver);
        if (goal == (int)QuestGoal.Deliver)
            draft.Add(StepKind.Find, teller.Tell("deliver clue"), Giver, item: Main);
        else
            draft.Add(StepKind.Talk, teller.Tell(name + " clue"), Witness);

        var isOnTheWay = Trials(teller, draft, difficulty);
        var hasGift = goal != (int)QuestGoal.Reconcile && teller.Random.Chance(1, 2);
        var gift = hasGift ? teller.Tell("gift").Split(" | ") : null;
        if (gift is not null)
        {
            people.Add($"{teller["helper"]}, {teller["role3"]}");
            Detour(teller, draft, gift[0], giftItem);
        }
        if (goal == (int)QuestGoal.Rescue)
            people.Add(teller["lost"]);
        Fork(teller, draft, name, gift, giftItem);
        Finish(teller, draft, (QuestGoal)goal, name);
        return new Quest
        {
            Goal = (QuestGoal)goal,
            Difficulty = (Difficulty)difficulty,
            Name = Names.Title(teller.Tell(name + " name")),
            Summary = summary,
            People = [.. people],
            Places = isOnTheWay ? [teller["place"], teller["place3"]] : [teller["place"]],
            Items = [.. hasMain ? [teller["main"]] : ImmutableArray<string>.Empty, .. gift?[..1] ?? []],
            Steps = [.. draft.Steps()],
            Reward = new Reward(
                (ushort)Share(teller, QuestRules.GoldMax(difficulty, level)),
                (ushort)Share(teller, QuestRules.ExperienceMax(difficulty, level))
            ),
        };
    }

    private static List<string> Cast(TextTemplates teller)
    {
        (teller["giver"], teller["witness"]) = (teller["first"], teller["first2"]);
        (teller["helper"], teller["lost"]) = (teller["first3"], teller["first4"]);
        teller["giver role"] = teller["role"];
        return [$"{teller["giver"]}, {teller["role"]}", $"{teller["witness"]}, {teller["role2"]}"];
    }

    /// <summary>The harder the quest, the more stands in the way.</summary>
    /// <returns>Whether the second place is part of it.</returns>
    private static bool Trials(TextTemplates teller, QuestDraft draft, int count)
    {
        var isOnTheWay = false;
        for (var i = 0; i < count; i++)
        {
            var trial = teller.Tell("trial");
            var isThere = trial.Contains(teller["place3"], StringComparison.Ordinal);
            isOnTheWay |= isThere;
            draft.Add(StepKind.Act, trial, place: isThere ? OnTheWay : null);
        }
        return isOnTheWay;
    }

    /// <summary>Somebody needs help on the way, and has something to give for it.</summary>
    private static void Detour(TextTemplates teller, QuestDraft draft, string gift, byte giftItem)
    {
        teller["gift"] = gift;
        var decision = draft.Add(StepKind.Decide, teller.Tell("chore"), Helper);
        var help = teller.Tell("chore way").Split(" | ");
        draft.Choose(decision, help[0]);
        draft.Add(StepKind.Find, help[1], Helper, item: giftItem);
        draft.Choose(decision, teller.Tell("walk on"));
        draft.Join();
    }

    private static void Fork(TextTemplates teller, QuestDraft draft, string name, string[]? gift, byte giftItem)
    {
        draft.Add(StepKind.Travel, teller.Tell("travel"), place: There);
        var decision = draft.Add(StepKind.Decide, teller.Tell("fork"), place: There);
        for (var i = 0; i < 2; i++)
        {
            var way = teller.Tell(name + " way").Split(" | ");
            draft.Choose(decision, way[0]);
            draft.Add(StepKind.Act, way[1], place: There);
        }
        if (gift is not null)
        {
            draft.Choose(decision, gift[1], giftItem);
            draft.Add(StepKind.Use, gift[2], item: giftItem);
        }
        draft.Join();
    }

    /// <summary>What it was all about, and the way home.</summary>
    private static void Finish(TextTemplates teller, QuestDraft draft, QuestGoal goal, string name)
    {
        var (climax, end) = (teller.Tell(name + " climax"), teller.Tell(name + " end"));
        switch (goal)
        {
            case QuestGoal.Rescue or QuestGoal.Hunt:
                draft.Add(StepKind.Act, climax, place: There);
                draft.Add(StepKind.Talk, end, Giver);
                break;
            case QuestGoal.Deliver:
                draft.Add(StepKind.Give, climax, Witness, item: Main);
                draft.Add(StepKind.Talk, end, Giver);
                break;
            default:
                draft.Add(StepKind.Find, climax, place: There, item: Main);
                draft.Add(StepKind.Give, end, Giver, item: Main);
                break;
        }
    }

    /// <summary>Eight to ten tenths of what is allowed.</summary>
    private static int Share(TextTemplates teller, int most) => most - teller.Random.Next((most / 5) + 1);
}
