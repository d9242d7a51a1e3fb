using System.Collections.Immutable;
using Egregore.Content.Dialogs;
using Egregore.Content.Quests;
using Egregore.Language;
using Egregore.Wire;

namespace Egregore.Content;

/// <summary>
/// Reads assets of the standard kinds from their bytes, as the plain values that rules and rows need.
/// </summary>
public static class PlainContent
{
    private static readonly string[] Rarities = ["rarity:uncommon", "rarity:rare", "rarity:epic", "rarity:legendary"];

    /// <summary>Judges bytes as <see cref="ContentValidator"/> does; null: all is right.</summary>
    /// <param name="bytes">Any.</param>
    /// <param name="kind">The number of its <see cref="ThingType"/>.</param>
    /// <param name="name">Its name; a map may have none.</param>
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

    /// <summary>A character's class in lower case, such as <c>ranger</c>; empty for any other asset.</summary>
    public static string Class(ReadOnlyMemory<byte> bytes) =>
        Read(bytes)?.Thing.Value is Character character ? character.Class.ToString().ToLowerInvariant() : "";

    /// <summary>An item's stats; zeros for any other asset.</summary>
    public static (int Attack, int Defence, int Magic, int Healing) Stats(ReadOnlyMemory<byte> bytes) =>
        Read(bytes)?.Thing.Value is Item { Stats: var stats }
            ? (stats.Attack, stats.Defence, stats.Magic, stats.Healing)
            : default;

    /// <summary>A dialog as a Yarn file, as <c>DialogsModule.ScriptOf</c> returns it.</summary>
    /// <param name="bytes">A valid dialog, or a character, for which one is generated.</param>
    /// <param name="speaker">
    /// Its first word replaces the speaker's name in the dialog, unless the dialog would then be invalid or offensive.
    /// </param>
    public static string Script(ReadOnlyMemory<byte> bytes, string speaker)
    {
        var creation = Read(bytes)!;
        var recipe = new Recipe(ThingType.Dialog, creation.Seed) { Theme = creation.Theme };
        var dialog = creation.Thing.Value as Dialog ?? DialogOf(recipe, creation.Thing.Value as Character);
        SharedYarn.Parse(dialog.Yarn, out var file);
        var lines = file.Nodes.SelectMany(node => node.Body).OfType<YarnLine>();
        var name = speaker.Split(' ')[0];
        var first = lines.FirstOrDefault(line => line.Speaker is not null);
        if (first?.Speaker is not YarnLiteral(string written) || !name.All(char.IsLetter))
            return dialog.Yarn;
        var renamed = ContentTexts.Rename(dialog.Yarn, written, name);
        return DialogRules.Check(dialog with { Yarn = renamed }, new()) is null ? renamed : dialog.Yarn;
    }

    /// <summary>The steps of one way through a valid quest, from the first to the last.</summary>
    /// <param name="bytes">The quest.</param>
    /// <param name="seed">Picks among the open paths.</param>
    /// <param name="giver">Who gives the quest here, whatever the name in it.</param>
    /// <returns>
    /// Each step's text, and its kind: <c>talk</c>, <c>travel</c>, <c>find</c>, <c>give</c>, <c>use</c>, <c>act</c> or
    /// <c>decide</c>.
    /// </returns>
    public static ImmutableArray<(string Kind, string Text)> Steps(ReadOnlyMemory<byte> bytes, ulong seed, string giver)
    {
        var (quest, random, items) = (ReadQuest(bytes), new DeterministicRandom(seed), 0);
        List<QuestStep> way = [quest.Steps[0]];
        while (!way[^1].Next.IsEmpty)
        {
            QuestSolver.TryDo(way[^1], ref items);
            var open = way[^1].Next.Where(path => path.Needs is not { } needs || (items & (1 << needs)) != 0);
            way.Add(quest.Steps[random.Pick(open).Step]);
        }

        var kinds = way.Select(step => step.Kind.ToString().ToLowerInvariant());
        return [.. kinds.Zip(Told(quest, way.Select(step => step.Text), giver))];
    }

    /// <summary>What a finished quest brings: gold, experience, and an item that fits its difficulty.</summary>
    public static (uint Gold, uint Experience, byte[] Item, string Name) Reward(ReadOnlyMemory<byte> bytes, ulong seed)
    {
        var quest = ReadQuest(bytes);
        var item = Make(bytes, ThingType.Item, seed, Rarities[Math.Min((int)quest.Difficulty, Rarities.Length - 1)]);
        return (quest.Reward.Gold, quest.Reward.Experience, item.ToArray(), ContentTexts.Of(item)[0].Text);
    }

    // A player's name or story may make a generated line invalid.
    private static Dialog DialogOf(Recipe recipe, Character? speaker)
    {
        var own = ContentGenerator.Make(recipe with { Speaker = speaker });
        return (Dialog)
            (ContentValidator.Check(own.ToArray(), out _) is null ? own : ContentGenerator.Make(recipe)).Thing.Value;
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
