using System.ComponentModel.DataAnnotations;
using System.Diagnostics.CodeAnalysis;

namespace Egregore.Content.Server;

/// <summary>The content module's language model, which rewrites players' texts on request.</summary>
[Experimental("EGPREVIEW003", Message = "It has run only against a stand-in for a language model.")]
public sealed record LlmTextOptions : IValidatableObject
{
    /// <summary>
    /// The address of an OpenAI-compatible API, such as <c>http://localhost:11434/v1</c>. Its key is in the environment
    /// variable <c>EGREGORE_PROSE_KEY</c>. If it is empty, texts are not rewritten.
    /// </summary>
    public string Url { get; init; } = "";

    /// <summary>The model's name at that address.</summary>
    public string Model { get; init; } = "default";

    /// <inheritdoc/>
    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        if (Url.Length > 0 && !(Uri.TryCreate(Url, UriKind.Absolute, out var url) && url.Scheme is "http" or "https"))
            yield return new($"Url is '{Url}'; it must be an address such as http://localhost:11434/v1", [nameof(Url)]);
    }

    internal OpenAiChatClient CreateClient() =>
        new(new Uri(Url), Model, Environment.GetEnvironmentVariable("EGREGORE_PROSE_KEY") ?? "");
}
