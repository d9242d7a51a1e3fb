using System.Diagnostics;
using System.Net.Http.Json;
using System.Text.Json;

namespace Egregore.EndToEnd.Tests;

/// <summary>A window of WebKitGTK, driven by W3C WebDriver.</summary>
internal sealed class WebKit(VirtualScreen screen, ServiceProcess driver) : IDisposable
{
    public const string ArrowLeft = "\uE012";
    public const string ArrowRight = "\uE014";

    private readonly HttpClient _http = new() { BaseAddress = new Uri($"http://127.0.0.1:{driver.Port}") };
    private string _session = "/session";

    public static async Task<WebKit> StartAsync()
    {
        var screen = await VirtualScreen.StartAsync();
        var driver = await ServiceProcess.StartAsync("env", (folder, port) =>
            $"DISPLAY={screen.Display} HOME={folder} WEBKIT_DISABLE_COMPOSITING_MODE=1 WebKitWebDriver --port={port}"
        );
        return new WebKit(screen, driver);
    }

    public async Task OpenAsync(string url)
    {
        _session += "/" + (await PostAsync("", new { capabilities = new { } })).GetProperty("sessionId");
        await PostAsync("/url", new { url });
    }

    /// <summary>Presses a key, and keeps it down.</summary>
    public Task HoldAsync(string key)
    {
        var keyboard = new
        {
            type = "key",
            id = "keyboard",
            actions = new[] { new { type = "keyDown", value = key } },
        };
        return PostAsync("/actions", new { actions = new[] { keyboard } });
    }

    /// <summary>Waits until a JavaScript expression, which may use <c>await</c>, is true in the page.</summary>
    public async Task UntilAsync(string expression)
    {
        var call = new { script = $"return (async () => Boolean({expression}))()", args = Array.Empty<int>() };
        var since = Stopwatch.StartNew();
        while (!(await PostAsync("/execute/sync", call)).GetBoolean())
        {
            Assert.True(since.Elapsed < Patience.Time, $"never true in WebKit: {expression}");
            await Task.Delay(100);
        }
    }

    public void Dispose()
    {
        _http.Dispose();
        driver.Dispose();
        screen.Dispose();
    }

    private async Task<JsonElement> PostAsync(string path, object body)
    {
        using var content = new StringContent(JsonSerializer.Serialize(body), null, "application/json");
        using var response = await _http.PostAsync(_session + path, content);
        var answer = await response.Content.ReadFromJsonAsync<JsonElement>();
        Assert.True(response.IsSuccessStatusCode, answer.ToString());
        return answer.GetProperty("value");
    }
}
