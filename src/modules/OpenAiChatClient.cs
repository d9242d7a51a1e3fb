using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using Microsoft.Extensions.AI;

namespace Egregore.Modules;

/// <summary>
/// Any server that speaks OpenAI's chat completions, such as Ollama, llama.cpp or vLLM. OpenAI's own library would make
/// the package for makers twice as large for this one request, and takes answers of any length.
/// </summary>
/// <remarks>The server parts of the content and NPC modules each compile this file.</remarks>
internal sealed class OpenAiChatClient : IChatClient
{
    private const int AnswerBytesMax = 64 * 1024;

    private readonly HttpClient _http;
    private readonly string _model;

    /// <param name="address">Without <c>chat/completions</c>, such as <c>http://localhost:11434/v1</c>.</param>
    /// <param name="model">The model's name there.</param>
    /// <param name="key">A key for the address; empty: none.</param>
    public OpenAiChatClient(Uri address, string model, string key)
    {
        _model = model;
        _http = new HttpClient
        {
            BaseAddress = new Uri(address.AbsoluteUri.TrimEnd('/') + "/"),
            MaxResponseContentBufferSize = AnswerBytesMax,
        };
        if (key.Length > 0)
            _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", key);
    }

    /// <inheritdoc/>
    /// <exception cref="HttpRequestException">It refuses, or answers too much.</exception>
    public async Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages,
        ChatOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        var request = new Request(
            options?.ModelId ?? _model,
            [.. messages.Select(message => new Message(message.Role.Value, message.Text))],
            options?.MaxOutputTokens
        );
        using var response = await _http.PostAsJsonAsync(
            "chat/completions",
            request,
            OpenAiJson.Default.Request,
            cancellationToken
        );
        response.EnsureSuccessStatusCode();
        var answer = await response.Content.ReadFromJsonAsync(OpenAiJson.Default.Response, cancellationToken);
        var text = answer?.Choices is [var choice, ..] ? choice?.Message?.Content : null;
        return new ChatResponse(new ChatMessage(ChatRole.Assistant, text));
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages,
        ChatOptions? options = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        foreach (var update in (await GetResponseAsync(messages, options, cancellationToken)).ToChatResponseUpdates())
            yield return update;
    }

    /// <inheritdoc/>
    public object? GetService(Type serviceType, object? serviceKey = null) =>
        serviceKey is null && serviceType.IsInstanceOfType(this) ? this : null;

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    internal sealed record Request(
        string Model,
        IReadOnlyList<Message> Messages,
        [property: JsonPropertyName("max_tokens")] int? MaxTokens
    );

    internal sealed record Message(string? Role, string? Content);

    internal sealed record Response(IReadOnlyList<Choice?>? Choices);

    internal sealed record Choice(Message? Message);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(OpenAiChatClient.Request))]
[JsonSerializable(typeof(OpenAiChatClient.Response))]
internal sealed partial class OpenAiJson : JsonSerializerContext;
