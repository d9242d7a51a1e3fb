using Egregore.Protocol;
using Microsoft.Extensions.AI;

namespace Egregore.Content.Server;

/// <summary>
/// Has a language model rewrite an asset's name and story. Its output is untrusted, and must pass the same rules.
/// </summary>
internal sealed partial class LlmTextWriter(IChatClient model, ILogger log)
{
    private const int TokensMax = 400;
    private const string Prompt =
        "You write for a fantasy game that children play, too. You get an asset with its name and its story. Answer "
        + "with a better name on the first line, at most six words, and a better story on the second, at most three "
        + "sentences. Keep to the facts. Plain text only.";

    /// <summary>The timeout of a request.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Returns the rewritten asset, or null if that has failed.</summary>
    public async Task<Asset?> WriteAsync(Asset asset, CancellationToken cancel)
    {
        if (ContentTexts.Of(asset) is not [var name, var story, ..] || WithTexts(asset, name.Text, story.Text) is null)
            return null;
        string[] lines;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(Timeout);
        try
        {
            var tags = string.Join(", ", ContentTags.Of(asset));
            var answer = await model.GetResponseAsync(
                [new(ChatRole.System, Prompt), new(ChatRole.User, $"{name.Text}\n{story.Text}\n({tags})")],
                new ChatOptions { MaxOutputTokens = TokensMax },
                limit.Token
            );
            lines = answer.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        }
        // The client throws many types of exception for a malformed answer.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            cancel.ThrowIfCancellationRequested();
            LogFailure(log, e.Message);
            return null;
        }

        return
            lines is [var newName, .. { Length: > 0 } rest]
            && WithTexts(asset, newName.Trim('"', '*', '#', ' '), string.Join(' ', rest)) is { } rewritten
            && ContentValidator.Check(rewritten.ToArray(), out _) is null
            ? rewritten
            : null;
    }

    /// <summary>Null for a kind without a story.</summary>
    private static Asset? WithTexts(Asset asset, string name, string story)
    {
        var rewritten = asset.Data.Value switch
        {
            Character character => AssetData.Character(character with { Name = name, Backstory = story }),
            Item item => AssetData.Item(item with { Name = name, Lore = story }),
            Quest quest => AssetData.Quest(quest with { Name = name, Summary = story }),
            _ => (AssetData?)null,
        };
        return rewritten is { } data ? asset with { Data = data } : null;
    }

    [LoggerMessage(LogLevel.Warning, "the language model has not rewritten an asset: {Why}")]
    private static partial void LogFailure(ILogger log, string why);
}
