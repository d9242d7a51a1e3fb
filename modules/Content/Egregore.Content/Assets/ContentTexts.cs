using System.Collections.Immutable;
using Egregore.Language;

namespace Egregore.Content;

/// <summary>A text that players read.</summary>
/// <param name="Field">Its path, such as <c>lore</c> or <c>steps.2</c>; in a dialog, the title of its node.</param>
/// <param name="Text">The text.</param>
/// <param name="LengthMax">Its maximum length in characters.</param>
public readonly record struct ContentText(string Field, string Text, int LengthMax);

/// <summary>Lists the texts of an asset. The language filter checks exactly these.</summary>
public static class ContentTexts
{
    /// <summary>The longest name, choice, person, place or item.</summary>
    public const int NameLengthMax = 80;

    /// <summary>The longest step of a quest, or line of a dialog.</summary>
    public const int LineLengthMax = 300;

    /// <summary>The longest backstory, lore or summary.</summary>
    public const int StoryLengthMax = 1_200;

    /// <summary>The texts, the name first.</summary>
    public static ImmutableArray<ContentText> Of(Asset asset)
    {
        ArgumentNullException.ThrowIfNull(asset);
        return asset.Data.Value switch
        {
            Character character => [Name(character.Name), new("backstory", character.Backstory, StoryLengthMax)],
            Item item => [Name(item.Name), new("lore", item.Lore, StoryLengthMax)],
            Map { Name: not "" } map => [Name(map.Name)],
            Quest quest =>
            [
                Name(quest.Name),
                new("summary", quest.Summary, StoryLengthMax),
                .. quest.People.Select((text, i) => Name(text, $"people.{i}")),
                .. quest.Places.Select((text, i) => Name(text, $"places.{i}")),
                .. quest.Items.Select((text, i) => Name(text, $"items.{i}")),
                .. quest.Steps.SelectMany(OfStep),
            ],
            Dialog dialog =>
            [
                Name(dialog.Name),
                .. SharedYarn.Parse(dialog.Yarn, out var file) is null ? OfYarn(file) : [],
            ],
            Custom custom =>
            [
                .. from field in custom.Record.Flatten()
                where field.Value is { Kind: ValueKind.Text, Text: not "" }
                select new ContentText(field.Path, field.Value.Text, AssetLimits.SizeBytesMax),
            ],
            _ => [],
        };
    }

    /// <summary>A dialog's lines and options, and the strings in its expressions.</summary>
    internal static IEnumerable<ContentText> OfYarn(YarnFile file) =>
        from node in file.Nodes
        let strings = SharedYarn.ExpressionsOf(node).OfType<YarnLiteral>().Select(one => one.Value).OfType<string>()
        from text in OfBody(node.Body).Concat(strings.Where(one => one is not "").Select(one => one.Replace('_', ' ')))
        select new ContentText(node.Title, text, LineLengthMax);

    internal static string NameOf(Asset asset) =>
        Of(asset) is [var first, ..] ? first.Text[..Math.Min(first.Text.Length, NameLengthMax)] : "";

    private static ContentText Name(string text, string field = "name") => new(field, text, NameLengthMax);

    private static IEnumerable<ContentText> OfStep(QuestStep step, int i) =>
        [
            new($"steps.{i}", step.Text, LineLengthMax),
            .. step.Next.Where(path => path.Choice is not "").Select(path => Name(path.Choice, $"steps.{i}.next")),
        ];

    private static IEnumerable<string> OfBody(ImmutableArray<YarnStatement> body) =>
        body.SelectMany(statement =>
            statement switch
            {
                YarnLine line => [SharedYarn.TextOf(line)],
                YarnFork fork => fork.Branches.SelectMany(branch =>
                    branch.Text is null
                        ? OfBody(branch.Body)
                        : OfBody(branch.Body).Prepend(SharedYarn.TextOf(branch.Text))
                ),
                _ => [],
            }
        );
}
