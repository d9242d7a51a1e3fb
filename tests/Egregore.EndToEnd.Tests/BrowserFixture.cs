using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>
/// One headless Chromium (Debian's) for all tests of a class, and a second one for helpers, which represent other
/// machines and so run at a lower priority. Each page gets its own context, and so its own identity.
/// </summary>
public sealed class BrowserFixture : IAsyncLifetime
{
    private static readonly string[] Flags =
    [
        "--no-sandbox",
        // Browsers always treat localhost as a secure context. Under this name, it looks like another machine.
        "--host-resolver-rules=MAP another.test 127.0.0.1",
        "--disable-quic",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--use-gl=angle",
        "--use-angle=swiftshader",
        "--enable-unsafe-swiftshader",
        "--disable-background-timer-throttling",
        "--disable-backgrounding-occluded-windows",
        "--disable-renderer-backgrounding",
    ];

    private IPlaywright? _playwright;
    private IBrowser? _browser;
    private IBrowser? _helpers;

    public static string Chromium => Environment.GetEnvironmentVariable("EGREGORE_CHROMIUM") ?? "/usr/bin/chromium";

    public async Task InitializeAsync()
    {
        _playwright = await Playwright.CreateAsync();
        Assertions.SetDefaultExpectTimeout(Patience.Ms);
        _browser = await LaunchAsync(Chromium);
    }

    /// <param name="address">The server's address.</param>
    /// <param name="name">The player's name.</param>
    /// <param name="script">Runs before the page's own scripts.</param>
    /// <param name="drawn">
    /// True if the test needs the rendered image. Rendering is in software here, and leaves little CPU for anything
    /// else.
    /// </param>
    public async Task<Player> OpenAsync(string address, string name, string script = "", bool drawn = false) =>
        await Player.WalkInAsync(await NewContextAsync(script), drawn ? address : WithoutRendering(address), name);

    /// <summary>Like <see cref="OpenAsync"/>, for a player who may not be let in.</summary>
    public async Task<Player> TryJoinAsync(string address, string name) =>
        await Player.TryJoinAsync(await NewContextAsync(""), WithoutRendering(address), name);

    /// <summary>Opens the page of a game that joins automatically.</summary>
    public async Task<Player> PlayAsync(string address, string name) => await VisitAsync($"{address}/?name={name}");

    /// <summary>Opens any page.</summary>
    public async Task<Player> VisitAsync(string address, string script = "", bool isPhone = false) =>
        await Player.PlayAsync(await NewContextAsync(script, isPhone), address);

    /// <summary>Like <see cref="OpenAsync"/>, on a phone.</summary>
    public async Task<Player> OpenOnPhoneAsync(string address, string name) =>
        await Player.WalkInAsync(await NewContextAsync("", isPhone: true), WithoutRendering(address), name);

    private static string WithoutRendering(string address) =>
        address + (address.Contains('?') ? "&" : "/?") + "draw=off";

    private async Task<IBrowserContext> NewContextAsync(string script, bool isPhone = false)
    {
        var context = await _browser!.NewContextAsync(
            new BrowserNewContextOptions
            {
                ViewportSize = isPhone
                    ? new ViewportSize { Width = 390, Height = 780 }
                    : new ViewportSize { Width = 480, Height = 300 },
                HasTouch = isPhone,
                IsMobile = isPhone,
                // Accept the server's self-signed LAN certificate, as a player would.
                IgnoreHTTPSErrors = true,
            }
        );
        if (script.Length > 0)
            await context.AddInitScriptAsync(script);
        return context;
    }

    /// <summary>Opens a tab that lends its idle cores.</summary>
    public async Task<Player> LendAsync(string address)
    {
        _helpers ??= await LaunchAsync(
            Path.Combine(ServerProcess.Root(), "tests", "Egregore.EndToEnd.Tests", "chromium-beside")
        );
        var context = await _helpers.NewContextAsync(
            new BrowserNewContextOptions
            {
                ViewportSize = new ViewportSize { Width = 800, Height = 600 },
            }
        );
        return await Player.LendAsync(context, address);
    }

    public async Task DisposeAsync()
    {
        if (_browser is not null)
            await _browser.DisposeAsync();
        if (_helpers is not null)
            await _helpers.DisposeAsync();
        _playwright?.Dispose();
    }

    /// <summary>Starts another Chromium, which the caller disposes of.</summary>
    public Task<IBrowser> LaunchAsync(string path, params string[] arguments) =>
        _playwright!.Chromium.LaunchAsync(new() { ExecutablePath = path, Args = [.. Flags, .. arguments] });

    /// <summary>Starts another Chromium with a temporary profile, whose windows are not private.</summary>
    public Task<IBrowserContext> LaunchProfileAsync() =>
        _playwright!.Chromium.LaunchPersistentContextAsync("", new() { ExecutablePath = Chromium, Args = Flags });
}
