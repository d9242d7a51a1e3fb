using System.Collections.Immutable;
using Egregore.Content.Dialogs;
using Egregore.Content.Quests;
using Egregore.Wire;

namespace Egregore.Content;

/// <summary>
/// What games ask of things that players made, in plain values: a tab loads this assembly when there is something to
/// show, and the game's own class, which is there before, can name none of its types.
/// </summary>
public static class PlainContent
{
    /// <summary>Stands before what a player can answer. No text of a thing may hold it.</summary>
    public const string Answer = "-> ";

    private const int Places = 8;
    private const int Elsewhere = 16;

    private static readonly string[] Rarities = ["rarity:uncommon", "rarity:rare", "rarity:epic", "rarity:legendary"];

    /// <summary>Judges bytes as <see cref="ContentValidator"/> does; null: all is right.</summary>
    /// <param name="bytes">Any.</param>
    /// <param name="kind">The number of its <see cref="ThingType"/>.</param>
    /// <param name="name">Its name; a map has none.</param>
    public static string? Check(ReadOnlySpan<byte> bytes, out byte kind, out string name)
    {
        var wrong = ContentValidator.Check(bytes, out var creation);
        kind = (byte)creation.Thing.Type;
        name = wrong is null ? ContentTexts.Of(creation).FirstOrDefault().Text ?? "" : "";
        return wrong;
    }

    /// <summary>All that players read of a thing, the name first.</summary>
    /// <param name="bytes">The thing.</param>
    /// <param name="giver">Who gives a quest here, whatever the name in it.</param>
    public static ImmutableArray<string> Texts(ReadOnlyMemory<byte> bytes, string giver = "")
    {
        if (Read(bytes) is not { } creation)
            return [];
        var texts = ContentTexts.Of(creation).Select(text => text.Text);
        return creation.Thing.Value is Quest quest ? Told(quest, texts, giver) : [.. texts];
    }

    /// <summary>
    /// What is said after the player's last choice, line by line, and then what the player can answer, each behind
    /// <see cref="Answer"/>. Without answers the dialog has ended.
    /// </summary>
    /// <param name="bytes">A dialog, or a character, who has one of its own.</param>
    /// <param name="choices">The player's choices since the beginning, each by its place among the answers.</param>
    /// <param name="speaker">Who speaks it here, whatever the name in the dialog.</param>
    public static ImmutableArray<string> Talk(ReadOnlyMemory<byte> bytes, ReadOnlyMemory<byte> choices, string speaker)
    {
        if (Read(bytes) is not { } creation)
            return [];
        var recipe = new Recipe(ThingType.Dialog, creation.Seed) { Theme = creation.Theme };
        var dialog = creation.Thing.Value as Dialog ?? (Dialog)ContentGenerator.Make(recipe).Thing.Value;
        return DialogTalk.Hear(dialog, choices, speaker.Split(' ')[0]);
    }

    /// <summary>What a step of a quest is about: a person from 0, a place from 8, or the step itself from 16.</summary>
    public static int Target(ReadOnlyMemory<byte> quest, byte step) =>
        ReadQuest(quest).Steps[step] switch
        {
            { Person: { } person } => person,
            { Place: { } place } => Places + place,
            _ => Elsewhere + step,
        };

    /// <summary>Whether a quest ends with a step.</summary>
    public static bool IsLast(ReadOnlyMemory<byte> quest, byte step) => ReadQuest(quest).Steps[step].Next.IsEmpty;

    /// <summary>Does a step and takes a path from there; null: there is no such path.</summary>
    public static (byte Step, byte Items)? GoOn(ReadOnlyMemory<byte> quest, byte step, byte items, int path) =>
        new QuestWalk(step, items).Take(ReadQuest(quest), path) is { } next ? (next.Step, next.Items) : null;

    /// <summary>
    /// The quest's name, the text of a step, its person or location, and the answers where there is something to
    /// decide, each behind <see cref="Answer"/>.
    /// </summary>
    /// <param name="bytes">The quest.</param>
    /// <param name="at">The step.</param>
    /// <param name="items">The quest's items that the player has, a bit for each.</param>
    /// <param name="giver">Who gives the quest here, whatever the name in it.</param>
    public static ImmutableArray<string> Errand(ReadOnlyMemory<byte> bytes, byte at, byte items, string giver)
    {
        var quest = ReadQuest(bytes);
        var target = Target(bytes, at);
        var whom =
            target < Places ? quest.People[target]
            : target < Elsewhere ? quest.Places[target - Places]
            : "On the way";
        var paths = new QuestWalk(at, items).Paths(quest).Where(path => path.Choice.Length > 0);
        return Told(
            quest,
            [quest.Name, quest.Steps[at].Text, whom, .. paths.Select(path => Answer + path.Choice)],
            giver
        );
    }

    /// <summary>
    /// A character for the person that a step is about; empty: there is none, or it is the quest giver.
    /// </summary>
    public static ReadOnlyMemory<byte> Person(ReadOnlyMemory<byte> quest, byte step, ulong seed) =>
        Target(quest, step) is > 0 and < Places and var person
            ? Make(quest, ThingType.Character, seed + (ulong)person).ToArray()
            : default;

    /// <summary>What a finished quest brings: gold, experience, and an item that fits its difficulty.</summary>
    public static (uint Gold, uint Experience, byte[] Item, string Name) Reward(ReadOnlyMemory<byte> bytes, ulong seed)
    {
        var quest = ReadQuest(bytes);
        var item = Make(bytes, ThingType.Item, seed, Rarities[Math.Min((int)quest.Difficulty, Rarities.Length - 1)]);
        return (quest.Reward.Gold, quest.Reward.Experience, item.ToArray(), ContentTexts.Of(item)[0].Text);
    }

    private static ImmutableArray<string> Told(Quest quest, IEnumerable<string> texts, string giver)
    {
        var written = quest.People[0].Split(',')[0];
        var name = giver.Length > 0 ? giver.Split(' ')[0] : written;
        return [.. texts.Select(text => ContentTexts.Rename(text, written, name))];
    }

    private static Creation Make(ReadOnlyMemory<byte> like, ThingType kind, ulong seed, params string[] wanted)
    {
        var creation = Read(like)!;
        return ContentGenerator.Make(
            new Recipe(kind, seed)
            {
                Theme = creation.Theme,
                Level = creation.Level,
                Wanted = [.. wanted],
            }
        );
    }

    private static Quest ReadQuest(ReadOnlyMemory<byte> bytes) => (Quest)Read(bytes)!.Thing.Value;

    /// <summary>Truth has checked the bytes when they came.</summary>
    private static Creation? Read(ReadOnlyMemory<byte> bytes) =>
        Creation.TryRead(bytes.Span, out var creation) == VerifyError.None ? creation : null;
}
