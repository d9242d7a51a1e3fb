using System.Collections.Immutable;
using Egregore.Content.Dialogs;
using Egregore.Language;

namespace Egregore.Content;

/// <summary>A text that players read.</summary>
/// <param name="Field">Where it stands, such as <c>lore</c> or <c>steps[2]</c>.</param>
/// <param name="Text">What is read.</param>
/// <param name="LengthMax">The most characters that it may have.</param>
public readonly record struct ContentText(string Field, string Text, int LengthMax);

/// <summary>Lists all that players read of a creation. Whatever judges language looks here, and nowhere else.</summary>
public static class ContentTexts
{
    /// <summary>The longest name, choice, person, place or item.</summary>
    public const int NameLengthMax = 80;

    /// <summary>The longest step of a quest, or line of a dialog.</summary>
    public const int LineLengthMax = 300;

    /// <summary>The longest backstory, lore or summary.</summary>
    public const int StoryLengthMax = 1_200;

    /// <summary>The texts, the name first.</summary>
    public static ImmutableArray<ContentText> Of(Creation creation)
    {
        ArgumentNullException.ThrowIfNull(creation);
        var texts = ImmutableArray.CreateBuilder<ContentText>();
        switch (creation.Thing.Value)
        {
            case Character character:
                texts.Add(new("name", character.Name, NameLengthMax));
                texts.Add(new("backstory", character.Backstory, StoryLengthMax));
                break;
            case Item item:
                texts.Add(new("name", item.Name, NameLengthMax));
                texts.Add(new("lore", item.Lore, StoryLengthMax));
                break;
            case Map { Name: not "" } map:
                texts.Add(new("name", map.Name, NameLengthMax));
                break;
            case Custom custom:
                foreach (var (path, value) in custom.Record.Flatten())
                {
                    if (value is { Kind: ValueKind.Text, Text: not "" })
                        texts.Add(new(path, value.Text, ContentValidator.SizeBytesMax));
                }
                break;
            case Quest quest:
                AddQuest(texts, quest);
                break;
            case Dialog dialog:
                texts.Add(new("name", dialog.Name, NameLengthMax));
                if (SharedYarn.Parse(dialog.Yarn, out var file) is null)
                    texts.AddRange(OfYarn(file));
                break;
        }
        return texts.ToImmutable();
    }

    /// <summary>A dialog's lines and options, and the strings in its expressions and commands.</summary>
    internal static ImmutableArray<ContentText> OfYarn(YarnFile file)
    {
        var texts = ImmutableArray.CreateBuilder<ContentText>();
        foreach (var node in file.Nodes)
        {
            AddBody(texts, node.Title, node.Body);
            foreach (var expression in SharedYarn.ExpressionsOf(node))
            {
                // It may name a node or an item.
                if (expression is YarnLiteral(string text and not ""))
                    texts.Add(new(node.Title, text.Replace('_', ' '), LineLengthMax));
            }
        }
        return texts.ToImmutable();
    }

    internal static string NameOf(Creation creation) =>
        Of(creation) is [var first, ..] ? first.Text[..Math.Min(first.Text.Length, NameLengthMax)] : "";

    /// <summary>
    /// Puts one name in place of another wherever that stands as a word of its own. If that makes a bad word, the text
    /// stays as it was written.
    /// </summary>
    internal static string Rename(string text, string from, string to)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (from.Length == 0)
            return text;
        var written = text;
        for (var at = 0; (at = text.IndexOf(from, at, StringComparison.Ordinal)) >= 0; )
        {
            var end = at + from.Length;
            var isWord = (at == 0 || !char.IsLetter(text[at - 1])) && (end == text.Length || !char.IsLetter(text[end]));
            if (isWord)
                text = string.Concat(text.AsSpan(0, at), to, text.AsSpan(end));
            at += isWord ? to.Length : from.Length;
        }

        return text == written || LanguageFilter.Default.Complain(text) is null ? text : written;
    }

    private static void AddQuest(ImmutableArray<ContentText>.Builder texts, Quest quest)
    {
        texts.Add(new("name", quest.Name, NameLengthMax));
        texts.Add(new("summary", quest.Summary, StoryLengthMax));
        AddAll(texts, "people", quest.People);
        AddAll(texts, "places", quest.Places);
        AddAll(texts, "items", quest.Items);
        for (var i = 0; i < quest.Steps.Length; i++)
        {
            texts.Add(new($"steps[{i}]", quest.Steps[i].Text, LineLengthMax));
            foreach (var path in quest.Steps[i].Next)
            {
                if (path.Choice.Length > 0)
                    texts.Add(new($"steps[{i}].next", path.Choice, NameLengthMax));
            }
        }
    }

    private static void AddAll(ImmutableArray<ContentText>.Builder texts, string field, ImmutableArray<string> all)
    {
        for (var i = 0; i < all.Length; i++)
            texts.Add(new($"{field}[{i}]", all[i], NameLengthMax));
    }

    private static void AddBody(
        ImmutableArray<ContentText>.Builder texts,
        string title,
        ImmutableArray<YarnStatement> body
    )
    {
        foreach (var statement in body)
        {
            switch (statement)
            {
                case YarnLine line:
                    texts.Add(new(title, SharedYarn.TextOf(line), LineLengthMax));
                    break;
                case YarnFork fork:
                    foreach (var branch in fork.Branches)
                    {
                        if (branch.Text is not null)
                            texts.Add(new(title, SharedYarn.TextOf(branch.Text), LineLengthMax));
                        AddBody(texts, title, branch.Body);
                    }
                    break;
            }
        }
    }
}
