using System.Net;
using System.Text;
using System.Text.Json;
using Egregore.Content;
using Egregore.Content.Server;
using Egregore.Modules;
using Microsoft.Extensions.Logging.Abstractions;

namespace Egregore.EndToEnd.Tests;

/// <summary>Rewrites texts with a fake language model, which answers well or badly.</summary>
public sealed class LlmTextTests
{
    private static readonly Asset Sword = ContentGenerator.Make(new Recipe(AssetDataType.Item, 7));

    [Fact]
    public async Task A_models_text_is_used_only_if_it_passes_the_rules()
    {
        using var model = new FakeModel();
        using var client = new OpenAiChatClient(model.Address, "small", "secret");
        var writer = new LlmTextWriter(client, NullLogger.Instance);

        model.Answer = "**The Kind Blade**\n\nIt never cut anybody.\nIt is proud of that.";
        var rewritten = await writer.WriteAsync(Sword, default);
        var item = (Item)rewritten!.Data.Value;
        Assert.Equal(("The Kind Blade", "It never cut anybody. It is proud of that."), (item.Name, item.Lore));
        Assert.Equal(((Item)Sword.Data.Value).Stats, item.Stats);
        Assert.Equal("Bearer secret", model.Key);
        Assert.Equal("small", model.LastRequest.GetProperty("model").GetString());
        Assert.Contains(((Item)Sword.Data.Value).Name, model.LastRequest.ToString(), StringComparison.Ordinal);

        foreach (
            var answer in (string[])
                [
                    "",
                    "A name alone",
                    "A name\n<img src=x onerror=alert(1)>",
                    "A name\nWhat the fuck.",
                    "A name\n" + new string('a', 1_300),
                ]
        )
        {
            model.Answer = answer;
            Assert.Null(await writer.WriteAsync(Sword, default));
        }

        foreach (var raw in (string[])["{", "[]", "{}", "null", """{"choices":[{}]}""", new string(' ', 1 << 20)])
        {
            model.Raw = raw;
            Assert.Null(await writer.WriteAsync(Sword, default));
        }

        model.Raw = null;
        model.Status = 500;
        Assert.Null(await writer.WriteAsync(Sword, default));
        model.IsSilent = true;
        var hasty = new LlmTextWriter(client, NullLogger.Instance) { Timeout = TimeSpan.FromMilliseconds(100) };
        Assert.Null(await hasty.WriteAsync(Sword, default));
    }
}

/// <summary>Implements OpenAI's chat completions API.</summary>
internal sealed class FakeModel : IDisposable
{
    private readonly HttpListener _listener = new();

    public FakeModel()
    {
        using (var socket = new System.Net.Sockets.TcpListener(IPAddress.Loopback, 0))
        {
            socket.Start();
            Address = new Uri($"http://127.0.0.1:{((IPEndPoint)socket.LocalEndpoint).Port}/v1");
        }

        _listener.Prefixes.Add($"http://127.0.0.1:{Address.Port}/");
        _listener.Start();
        _ = AnswerAsync();
    }

    public Uri Address { get; }

    public string Answer { get; set; } = "";

    /// <summary>A raw body to send instead of a well-formed response.</summary>
    public string? Raw { get; set; }

    public int Status { get; set; } = 200;

    public bool IsSilent { get; set; }

    public string? Key { get; private set; }

    public JsonElement LastRequest { get; private set; }

    public void Dispose() => _listener.Close();

    private async Task AnswerAsync()
    {
        try
        {
            while (true)
            {
                var context = await _listener.GetContextAsync();
                Assert.Equal("/v1/chat/completions", context.Request.Url!.AbsolutePath);
                Key = context.Request.Headers["Authorization"];
                LastRequest = await JsonSerializer.DeserializeAsync<JsonElement>(context.Request.InputStream);
                if (IsSilent)
                    continue;
                var answer = new { choices = new[] { new { message = new { role = "assistant", content = Answer } } } };
                context.Response.StatusCode = Status;
                context.Response.ContentType = "application/json";
                context.Response.Close(
                    Encoding.UTF8.GetBytes(Raw ?? JsonSerializer.Serialize(answer)),
                    willBlock: false
                );
            }
        }
        catch (Exception e) when (e is HttpListenerException or ObjectDisposedException)
        {
            // The test is over.
        }
    }
}
