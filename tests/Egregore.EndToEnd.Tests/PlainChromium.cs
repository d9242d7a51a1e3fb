using System.Diagnostics;
using System.Net.WebSockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using Egregore.WebRtc.Tests.Interop;

namespace Egregore.EndToEnd.Tests;

/// <summary>
/// A Chromium with one page, which can really be hidden and throttled. Playwright keeps its pages in front.
/// </summary>
internal sealed class PlainChromium : IBrowserPage
{
    private const string Listening = "DevTools listening on ";

    private readonly string _profile = Directory.CreateTempSubdirectory("egregore-chromium-").FullName;
    private readonly ClientWebSocket _socket = new();
    private readonly Process _process;
    private string? _session;
    private int _commands;

    private PlainChromium()
    {
        string[] arguments =
        [
            .. BrowserFixture.Flags.Except(BrowserFixture.WithoutThrottling),
            "--enable-features=IntensiveWakeUpThrottling:grace_period_seconds/1",
            "--headless",
            "--disable-dev-shm-usage",
            "--disable-extensions",
            "--remote-debugging-port=0",
            $"--user-data-dir={_profile}",
            "about:blank",
        ];
        _process = Process.Start(
            new ProcessStartInfo(BrowserFixture.Chromium, arguments) { RedirectStandardError = true }
        )!;
    }

    public static async Task<PlainChromium> OpenAsync(string url)
    {
        var browser = new PlainChromium();
        try
        {
            await browser.ConnectAsync(url).WaitAsync(Patience.Time);
            return browser;
        }
        catch
        {
            await browser.DisposeAsync();
            throw;
        }
    }

    public async Task<string> CallAsync(string function, string argument)
    {
        var expression = $"({function})({JsonSerializer.Serialize(argument)})";
        var answer = await SendAsync("Runtime.evaluate", new { expression, awaitPromise = true });
        return (string?)answer["result"]!["value"] ?? throw new InvalidOperationException($"{answer}");
    }

    /// <summary>Opens another tab in front of the page.</summary>
    public Task HideAsync() => SendAsync("Target.createTarget", new { url = "about:blank" });

    /// <summary>Sends SIGKILL to all its processes.</summary>
    public void Kill() => _process.Kill(entireProcessTree: true);

    public async ValueTask DisposeAsync()
    {
        _socket.Dispose();
        Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
        Directory.Delete(_profile, recursive: true);
    }

    private async Task ConnectAsync(string url)
    {
        var line = "";
        while (!line.StartsWith(Listening, StringComparison.Ordinal))
            line = await _process.StandardError.ReadLineAsync() ?? throw new IOException($"Chromium has ended: {line}");
        _ = _process.StandardError.ReadToEndAsync();
        await _socket.ConnectAsync(new(line[Listening.Length..]), default);
        var targetId = (string?)(await SendAsync("Target.createTarget", new { url = "about:blank" }))["targetId"];
        _session = (string?)(await SendAsync("Target.attachToTarget", new { targetId, flatten = true }))["sessionId"];
        await SendAsync("Page.navigate", new { url });
    }

    private async Task<JsonNode> SendAsync(string method, object parameters)
    {
        var command = new
        {
            id = ++_commands,
            method,
            @params = parameters,
            sessionId = _session ?? "",
        };
        await _socket.SendAsync(JsonSerializer.SerializeToUtf8Bytes(command), WebSocketMessageType.Text, true, default);
        while (true)
        {
            await using var stream = WebSocketStream.CreateReadableMessageStream(_socket);
            var message = (await JsonNode.ParseAsync(stream).WaitAsync(Patience.Time))!;
            if ((int?)message["id"] == command.id)
                return message["result"] ?? throw new InvalidOperationException($"{method} has failed: {message}");
        }
    }
}
