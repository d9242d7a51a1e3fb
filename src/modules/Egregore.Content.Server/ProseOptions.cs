namespace Egregore.Content.Server;

/// <summary>The language model that rewrites players' texts: the configuration section <c>Prose</c>.</summary>
public sealed record ProseOptions
{
    /// <summary>
    /// An OpenAI-compatible address, such as <c>http://localhost:11434/v1</c>. Its key is in the environment variable
    /// <c>EGREGORE_PROSE_KEY</c>. Default empty: there is no model.
    /// </summary>
    public string Url { get; init; } = "";

    /// <summary>The model's name at that address. Default <c>default</c>.</summary>
    public string Model { get; init; } = "default";

    internal string? Problem() =>
        Url.Length == 0
        || (Uri.TryCreate(Url, UriKind.Absolute, out var address) && address.Scheme is "http" or "https")
            ? null
            : $"Url is '{Url}'; it must be an address such as http://localhost:11434/v1";

    internal OpenAiChatClient CreateClient() =>
        new(new Uri(Url), Model, Environment.GetEnvironmentVariable("EGREGORE_PROSE_KEY") ?? "");
}
