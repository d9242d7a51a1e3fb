using System.ComponentModel.DataAnnotations;
using System.Diagnostics.CodeAnalysis;

namespace Egregore.Npcs;

/// <summary>The language model that speaks for NPCs. The limits hold for all rooms of one server.</summary>
[Experimental("EGPREVIEW003", Message = "It has run only against a stand-in for a language model.")]
public sealed record NpcModelOptions
{
    /// <summary>
    /// The address of an OpenAI-compatible API, such as <c>http://localhost:11434/v1</c>. Its key is in the environment
    /// variable <c>EGREGORE_NPC_MODEL_KEY</c>. A registered <c>IChatClient</c> service takes precedence.
    /// </summary>
    [RegularExpression(
        @"https?://[^\s/]+\S*",
        ErrorMessage = "Url must be an address such as http://localhost:11434/v1"
    )]
    public string Url { get; init; } = "";

    /// <summary>The model's name at that address.</summary>
    public string Name { get; init; } = "default";

    /// <summary>
    /// The maximum number of requests per hour. Beyond any of these limits, a dialog takes its fallback.
    /// </summary>
    [Range(0, 1_000_000)]
    public int RequestsPerHourMax { get; init; } = 600;

    /// <summary>The maximum number of requests per hour for one player.</summary>
    [Range(0, 1_000_000)]
    public int PlayerRequestsPerHourMax { get; init; } = 60;

    /// <summary>The maximum number of tokens in an answer. A model that reasons before it answers needs more.</summary>
    [Range(16, 16_384)]
    public int OutputTokensMax { get; init; } = 200;
}
