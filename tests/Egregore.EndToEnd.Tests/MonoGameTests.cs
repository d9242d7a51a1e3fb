using System.Diagnostics;
using System.Drawing;

namespace Egregore.EndToEnd.Tests;

/// <summary>Plays samples/Football.MonoGame with a keyboard, and looks at its window.</summary>
[Trait("Suite", "Full")]
public sealed class MonoGameTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const int FirstMarker = 0xffd700;
    private const int SecondMarker = 0x7fffd4;
    private const int BlueTeam = 0x4c9aff;

    // In pixels of the screen. Only a disc that runs over a touchline reaches the verges.
    private static readonly Rectangle Ground = new(40, 170, 944, 560);
    private static readonly Rectangle UpperVerge = Ground with { Height = 12 };
    private static readonly Rectangle LowerVerge = UpperVerge with { Y = 718 };

    [Fact]
    public async Task Two_players_at_a_window_play_against_a_browser()
    {
        using var screen = await VirtualScreen.StartAsync();
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Football"));
        await using var ada = await browser.PlayAsync(server.Address, "Ada");
        await ada.UntilAsync("location.search.includes('room=')");
        // A power-up wears off, and a late input pauses a link, so the page remembers both.
        await ada.Page.EvaluateAsync(
            $$"""
            async () => {
              window.world = await {{CoinRushPlayer.World}};
              await world.loadRuntime();
              window.discOf = (name) => world.discs.find(({ player }) => player && world.nameOf(player) === name);
              world.onFrame(() => {
                window.wasLinked ||= world.players.some(({ way }) => way === 'direct');
                window.sawPower ||= discOf('Player 2')?.powerTicks > 0;
              });
            }
            """
        );
        using var window = Start(screen.Display, server.Address, "Bob");
        await AddSecondPlayerAsync(screen, window);

        await screen.DoAsync("keydown", "w", "keydown", "Up");
        await ada.UntilAsync("discOf('Bob')?.at.y < -12 && discOf('Player 2')?.at.y < -12");
        await ada.Page.Keyboard.DownAsync("s");
        await UntilAsync(window, () => screen.Shows(BlueTeam, LowerVerge));
        await screen.DoAsync("keydown", "Shift_R");
        await ada.UntilAsync("window.sawPower && window.wasLinked");

        Assert.Empty(ada.Errors);
        Assert.DoesNotContain("its state differed", server.Log, StringComparison.Ordinal);
        Assert.Equal($"Friends can join at {ada.Page.Url}\n", window.Output);
    }

    [Fact]
    public async Task Two_players_play_without_a_server()
    {
        using var screen = await VirtualScreen.StartAsync();
        using var window = Start(screen.Display);
        await AddSecondPlayerAsync(screen, window);

        await screen.DoAsync("keydown", "w", "keydown", "Down");
        await UntilAsync(window, () => screen.Shows(FirstMarker, UpperVerge) && screen.Shows(SecondMarker, LowerVerge));

        // The second player leaves, so the arrow keys return to the first.
        await screen.DoAsync("keyup", "w", "keydown", "BackSpace");
        await UntilAsync(window, () => screen.Shows(FirstMarker, LowerVerge) && !screen.Shows(SecondMarker, Ground));
        Assert.Equal("", window.Output);
    }

    [Fact]
    public async Task An_unreachable_server_is_an_error_of_one_line()
    {
        using var window = Start(display: "", "http://127.0.0.1:9", "Bob");
        Assert.Equal(69, await window.ExitAsync());
        Assert.Matches(@"^error: Cannot reach the server at http://127.0.0.1:9/ .+\n\z", window.Output);
    }

    private static async Task AddSecondPlayerAsync(VirtualScreen screen, MakerCommand window)
    {
        await UntilAsync(window, () => screen.Shows(FirstMarker, Ground));
        await screen.DoAsync("search", "--sync", "--name", "^Football$", "windowfocus", "--sync", "keydown", "Return");
        await UntilAsync(window, () => screen.Shows(SecondMarker, Ground));
        await screen.DoAsync("keyup", "Return");
    }

    private static async Task UntilAsync(MakerCommand window, Func<bool> isShown)
    {
        for (var clock = Stopwatch.StartNew(); !isShown(); await Task.Delay(100))
            Assert.True(clock.Elapsed < Patience.Time, $"The window does not show it. Its output: {window.Output}");
    }

    private static MakerCommand Start(string display, params string[] arguments) =>
        new(
            Path.GetTempPath(),
            Path.GetTempPath(),
            [ServerProcess.Game("Football.MonoGame"), .. arguments],
            variables: new() { ["DISPLAY"] = display }
        );
}
