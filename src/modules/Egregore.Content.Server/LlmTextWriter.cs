using Egregore.Wire;
using Microsoft.Extensions.AI;

namespace Egregore.Content.Server;

/// <summary>
/// Has a language model write the name and the story of a thing anew. Whatever goes wrong there, the thing stays as it
/// was: a model is a stranger like any other, and what it writes passes the same rules.
/// </summary>
/// <param name="model">Any model.</param>
internal sealed class LlmTextWriter(IChatClient model)
{
    private const int TokensMax = 400;
    private const string Task =
        "You write for a fantasy game that children play, too. You get a thing with its name and its story. Answer "
        + "with a better name on the first line, at most six words, and a better story on the second, at most three "
        + "sentences. Keep to the facts. Plain text only.";

    /// <summary>How long a model may take.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The same thing in other words; null: it stays as it is.</summary>
    public async Task<Creation?> WriteAsync(Creation creation, CancellationToken cancel)
    {
        if (ContentTexts.Of(creation) is not [var name, var story, ..] || Tell(creation, name.Text, story.Text) is null)
            return null;
        string[] lines;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(Patience);
        try
        {
            var tags = string.Join(", ", ContentTags.Of(creation));
            var answer = await model.GetResponseAsync(
                [new(ChatRole.System, Task), new(ChatRole.User, $"{name.Text}\n{story.Text}\n({tags})")],
                new ChatOptions { MaxOutputTokens = TokensMax },
                limit.Token
            );
            lines = answer.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        }
        // The client throws many types of exception for a malformed answer.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            cancel.ThrowIfCancellationRequested();
            return null;
        }

        return
            lines is [var newName, .. { Length: > 0 } rest]
            && Tell(creation, newName.Trim('"', '*', '#', ' '), string.Join(' ', rest)) is { } told
            && ContentValidator.Check(told.ToArray(), out _) is null
            ? told
            : null;
    }

    /// <summary>The thing by another name and story; null: it has none.</summary>
    private static Creation? Tell(Creation creation, string name, string story)
    {
        var told = creation.Thing.Value switch
        {
            Character character => Thing.Character(character with { Name = name, Backstory = story }),
            Item item => Thing.Item(item with { Name = name, Lore = story }),
            Quest quest => Thing.Quest(quest with { Name = name, Summary = story }),
            _ => (Thing?)null,
        };
        return told is { } thing ? creation with { Thing = thing } : null;
    }
}
