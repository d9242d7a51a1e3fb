using System.Collections.Immutable;
using Egregore.Content.Dialogs;
using Egregore.Content.Quests;
using Egregore.Content.Words;
using Egregore.Language;
using Egregore.Protocol;

namespace Egregore.Content;

/// <summary>
/// Reads assets of the standard kinds from their bytes, as the plain values that rules and rows need.
/// </summary>
public static class PlainContent
{
    /// <summary>Validates an asset as <see cref="ContentValidator"/> does. Returns the problem, or null.</summary>
    /// <param name="bytes">Untrusted bytes.</param>
    /// <param name="kind">The number of its <see cref="AssetDataType"/>.</param>
    /// <param name="name">Its name; a map may have none.</param>
    public static string? Check(ReadOnlySpan<byte> bytes, out byte kind, out string name)
    {
        var problem = ContentValidator.Check(bytes, out var asset);
        kind = (byte)asset.Data.Type;
        name = problem is null ? ContentTexts.Of(asset).FirstOrDefault().Text ?? "" : "";
        return problem;
    }

    /// <summary>An asset's texts, the name first.</summary>
    /// <param name="bytes">The asset.</param>
    /// <param name="giver">Its first word replaces the name of a quest's giver.</param>
    public static ImmutableArray<string> Texts(ReadOnlyMemory<byte> bytes, string giver = "")
    {
        if (Read(bytes) is not { } asset)
            return [];
        var texts = ContentTexts.Of(asset).Select(text => text.Text);
        return asset.Data.Value is Quest quest ? WithGiver(quest, texts, giver) : [.. texts];
    }

    /// <summary>A character's class in lower case, such as <c>ranger</c>; empty for any other asset.</summary>
    public static string Class(ReadOnlyMemory<byte> bytes) =>
        Read(bytes)?.Data.Value is Character character ? character.Class.ToString().ToLowerInvariant() : "";

    /// <summary>An item's stats; zeros for any other asset.</summary>
    public static (int Attack, int Defence, int Magic, int Healing) Stats(ReadOnlyMemory<byte> bytes) =>
        Read(bytes)?.Data.Value is Item { Stats: var stats }
            ? (stats.Attack, stats.Defence, stats.Magic, stats.Healing)
            : default;

    /// <summary>A dialog as a Yarn file, as <c>DialogsModule.ScriptOf</c> returns it.</summary>
    /// <param name="bytes">A valid dialog, or a character, for which one is generated.</param>
    /// <param name="speaker">
    /// Its first word replaces the speaker's name in the dialog, unless the dialog would then be invalid or offensive.
    /// </param>
    public static string Script(ReadOnlyMemory<byte> bytes, string speaker)
    {
        var asset = Read(bytes)!;
        var recipe = new Recipe(AssetDataType.Dialog, asset.Seed) { Theme = asset.Theme };
        var dialog = asset.Data.Value as Dialog ?? DialogOf(recipe, asset.Data.Value as Character);
        SharedYarn.Parse(dialog.Yarn, out var file);
        var lines = file.Nodes.SelectMany(node => node.Body).OfType<YarnLine>();
        var name = speaker.Split(' ')[0];
        var first = lines.FirstOrDefault(line => line.Speaker is not null);
        if (first?.Speaker is not YarnLiteral(string written) || !name.All(char.IsLetter))
            return dialog.Yarn;
        var renamed = Rename(dialog.Yarn, written, name);
        return DialogRules.Check(dialog with { Yarn = renamed }, new()) is null ? renamed : dialog.Yarn;
    }

    /// <summary>The steps of one path through a valid quest, from the first to the last.</summary>
    /// <param name="bytes">The quest.</param>
    /// <param name="seed">Picks among the open paths.</param>
    /// <param name="giver">Its first word replaces the name of the quest's giver.</param>
    /// <returns>
    /// Each step's text, and its kind: <c>talk</c>, <c>travel</c>, <c>find</c>, <c>give</c>, <c>use</c>, <c>act</c> or
    /// <c>decide</c>.
    /// </returns>
    public static ImmutableArray<(string Kind, string Text)> Steps(ReadOnlyMemory<byte> bytes, ulong seed, string giver)
    {
        var (quest, random, inventory) = (ReadQuest(bytes), new DeterministicRandom(seed), 0);
        List<QuestStep> path = [quest.Steps[0]];
        while (!path[^1].Next.IsEmpty)
        {
            inventory = QuestSolver.InventoryAfter(path[^1], inventory) ?? inventory;
            path.Add(quest.Steps[random.Pick(QuestSolver.OpenPaths(path[^1], inventory)).Step]);
        }

        var kinds = path.Select(step => step.Kind.ToString().ToLowerInvariant());
        return [.. kinds.Zip(WithGiver(quest, path.Select(step => step.Text), giver))];
    }

    /// <summary>The reward of a valid quest: gold, experience, and an item that fits its difficulty.</summary>
    public static (uint Gold, uint Experience, byte[] Item, string Name) Reward(ReadOnlyMemory<byte> bytes, ulong seed)
    {
        var (asset, quest) = (Read(bytes)!, ReadQuest(bytes));
        var rarity = "rarity:" + Names.Rarities[(int)quest.Difficulty + 1];
        var item = ContentGenerator.Make(
            new(AssetDataType.Item, seed)
            {
                Theme = asset.Theme,
                Level = asset.Level,
                Wanted = [rarity],
            }
        );
        return (quest.Reward.Gold, quest.Reward.Experience, item.ToArray(), ContentTexts.Of(item)[0].Text);
    }

    // A player's name or story may make a generated line invalid.
    private static Dialog DialogOf(Recipe recipe, Character? speaker)
    {
        var own = ContentGenerator.Make(recipe with { Speaker = speaker });
        return (Dialog)
            (ContentValidator.Check(own.ToArray(), out _) is null ? own : ContentGenerator.Make(recipe)).Data.Value;
    }

    private static ImmutableArray<string> WithGiver(Quest quest, IEnumerable<string> texts, string giver)
    {
        var written = quest.People[0].Split(',')[0];
        var name = giver.Length > 0 ? giver.Split(' ')[0] : written;
        return [.. texts.Select(text => Rename(text, written, name))];
    }

    /// <summary>Replaces a name wherever it is a whole word, unless the result is offensive.</summary>
    private static string Rename(string written, string from, string to)
    {
        var text = written;
        for (var at = 0; from is not "" && (at = text.IndexOf(from, at, StringComparison.Ordinal)) >= 0; )
        {
            var end = at + from.Length;
            var isWord = (at == 0 || !char.IsLetter(text[at - 1])) && (end == text.Length || !char.IsLetter(text[end]));
            if (isWord)
                text = text[..at] + to + text[end..];
            at += isWord ? to.Length : from.Length;
        }
        return text == written || LanguageFilter.Default.Check(text) is null ? text : written;
    }

    private static Quest ReadQuest(ReadOnlyMemory<byte> bytes) => (Quest)Read(bytes)!.Data.Value;

    private static Asset? Read(ReadOnlyMemory<byte> bytes) =>
        Asset.TryRead(bytes.Span, out var asset) == VerifyError.None ? asset : null;
}
