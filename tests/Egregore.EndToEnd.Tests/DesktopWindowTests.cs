using System.Diagnostics;
using System.Net.Http.Json;
using System.Text.Json;

namespace Egregore.EndToEnd.Tests;

/// <summary>A native program with a window, in one world with a tab.</summary>
[Trait("Suite", "Full")]
public sealed class DesktopWindowTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const int Gold = 0xffd700;
    private const int Tomato = 0xff6347;
    private const int SteelBlue = 0x4682b4;

    [Fact]
    public async Task A_window_and_a_tab_see_each_other_and_need_no_server_for_it()
    {
        using var screen = await VirtualScreen.StartAsync();
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("CoinRush"));
        await using var ada = await browser.PlayAsync(server.Address, "Ada");
        using var window = Start(server.Address, screen.Display);
        try
        {
            await LinkedAsync(server);
            await server.KillAsync();

            const string Bob =
                "(async () => (await (await import('/egregore.js')).join()).players.find((p) => p.name === 'Bob').x)()";
            var before = await ada.EvaluateAsync<double>(Bob);
            var key = before < 20 ? "Right" : "Left";
            await screen.DoAsync("search", "--sync", "--name", "Coin Rush", "windowfocus", "--sync", "keydown", key);
            await ada.UntilAsync($"{Bob}.then((x) => Math.abs(x - {before:0.###}) > 1)");
            await DrawsAsync(screen, Gold, Tomato, SteelBlue);
            await screen.DoAsync("keyup", key);
            Assert.Empty(ada.Errors);
        }
        finally
        {
            window.Kill();
            await window.WaitForExitAsync();
        }
    }

    [Fact]
    public async Task Without_a_server_the_window_prints_a_one_line_error()
    {
        using var window = Start("http://127.0.0.1:9", "");
        var errors = await window.StandardError.ReadToEndAsync().WaitAsync(Patience.Time);
        await window.WaitForExitAsync();
        Assert.Equal("error: http://127.0.0.1:9/: Connection refused (127.0.0.1:9)\n", errors);
        Assert.Equal(69, window.ExitCode);
    }

    /// <summary>Waits until the server's report has a direct link.</summary>
    private static async Task LinkedAsync(ServerProcess server)
    {
        using var http = server.NewOperator();
        using var timeout = new CancellationTokenSource(Patience.Time);
        while (true)
        {
            var mesh = await http.GetFromJsonAsync<JsonElement>("api/mesh", timeout.Token);
            var links = mesh.GetProperty("links").EnumerateArray();
            if (links.Any(link => link.GetProperty("kind").GetString() == "direct"))
                return;
            await Task.Delay(200, timeout.Token);
        }
    }

    /// <summary>Waits until dots of each colour are on the screen; a coin has about a hundred pixels.</summary>
    private static async Task DrawsAsync(VirtualScreen screen, params int[] colours)
    {
        var clock = Stopwatch.StartNew();
        while (true)
        {
            var counts = screen.CountColours();
            if (Array.TrueForAll(colours, colour => counts.GetValueOrDefault(colour) >= 100))
                return;
            Assert.True(
                clock.Elapsed < Patience.Time,
                string.Join(", ", counts.Select(one => $"{one.Key:x6}: {one.Value}"))
            );
            await Task.Delay(50);
        }
    }

    private static Process Start(string address, string display)
    {
        var start = new ProcessStartInfo("dotnet", [ServerProcess.Game("CoinRush.Desktop"), address, "Bob"])
        {
            RedirectStandardError = true,
        };
        start.Environment["DISPLAY"] = display;
        return Process.Start(start)!;
    }
}
