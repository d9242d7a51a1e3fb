using System.ClientModel;
using System.ClientModel.Primitives;
using Microsoft.Extensions.AI;
using OpenAI;

namespace Egregore;

/// <summary>A client for any server with OpenAI's chat completions, such as Ollama, llama.cpp or vLLM.</summary>
/// <remarks>
/// It never retries, because its callers count requests. The content module compiles this file too.
/// </remarks>
/// <param name="address">Without <c>chat/completions</c>, such as <c>http://localhost:11434/v1</c>.</param>
/// <param name="model">The model's name at that address.</param>
/// <param name="key">The API key, or empty for none.</param>
internal sealed class OpenAiChatClient(Uri address, string model, string key) : DelegatingChatClient(new OpenAIClient(
            new ApiKeyCredential(key.Length > 0 ? key : "none"),
            new OpenAIClientOptions
            {
                Endpoint = address,
                RetryPolicy = new ClientRetryPolicy(maxRetries: 0),
                Transport = Transport,
            }
        ).GetChatClient(model).AsIChatClient())
{
    private const int AnswerBytesMax = 64 * 1024;

    private static readonly HttpClientPipelineTransport Transport = new(new HttpClient(new BoundedHandler()));

    /// <summary>The library would read an answer of any length.</summary>
    private sealed class BoundedHandler : HttpClientHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request,
            CancellationToken cancellationToken
        )
        {
            var response = await base.SendAsync(request, cancellationToken);
            await response.Content.LoadIntoBufferAsync(AnswerBytesMax, cancellationToken);
            return response;
        }
    }
}
