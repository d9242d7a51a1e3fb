using System.Collections.Concurrent;
using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>
/// One headless Chromium (Debian's) for all tests of a class, and a second one for helpers, which represent other
/// machines and so run at a lower priority. Each page gets its own context, and so its own identity.
/// </summary>
/// <remarks>
/// A class passes its Chromium on to the next one. Classes that run at the same time share none, because a page that
/// draws in software holds up the frames of all others. Playwright closes them when this process ends.
/// </remarks>
public sealed class BrowserFixture : IAsyncLifetime
{
    /// <summary>With this script, a page predicts everything, however busy the machine is.</summary>
    public const string FullPrediction = "try { sessionStorage['egregore.prediction'] ??= 'full' } catch {}";

    /// <summary>With this script, a page runs all its drawing code, but fills no pixels of its canvases.</summary>
    public const string WithoutPixels = """
        for (const name of ['drawArrays', 'drawElements', 'drawArraysInstanced', 'drawElementsInstanced', 'clear'])
          WebGL2RenderingContext.prototype[name] = () => {};
        for (const name of 'fill stroke fillRect strokeRect clearRect fillText strokeText drawImage'.split(' ')) {
          const paint = CanvasRenderingContext2D.prototype[name];
          CanvasRenderingContext2D.prototype[name] = function (...given) {
            if (!document.contains(this.canvas)) paint.apply(this, given);
          };
        }
        """;

    internal static readonly string[] WithoutThrottling =
    [
        "--disable-background-timer-throttling",
        "--disable-backgrounding-occluded-windows",
        "--disable-renderer-backgrounding",
    ];

    internal static readonly string[] Flags =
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
        // Only WebGL needs the emulated GPU. With a 2D canvas, it took 40 ms of CPU time for each frame.
        "--disable-gpu-compositing",
        "--disable-gpu-rasterization",
        "--disable-accelerated-2d-canvas",
        // Each context has a window, whose address bar took two CPU seconds to load. This flag replaces Playwright's
        // own, so the second half repeats that.
        "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,InitialWebUI,"
            + "PreloadTopChromeWebUI,SpareRendererForSitePerProcess,"
            + "AvoidUnnecessaryBeforeUnloadCheckSync,DestroyProfileOnBrowserClose,HttpsUpgrades,LensOverlay,"
            + "HttpsFirstBalancedModeAutoEnable,MediaRouter,PaintHolding,ThirdPartyStoragePartitioning,AimEnabled,"
            + "AvoidCorsURLLoaderRestartOnRedirect,OptimizationHints,NetworkTimeServiceQuerying,PreconnectToSearch",
        .. WithoutThrottling,
    ];

    private static readonly Lazy<Task<IPlaywright>> Driver = new(Playwright.CreateAsync);
    private static readonly ConcurrentBag<IBrowser> Idle = [];

    private IPlaywright? _playwright;
    private IBrowser? _browser;
    private IBrowser? _helpers;

    public static string Chromium => Environment.GetEnvironmentVariable("EGREGORE_CHROMIUM") ?? "/usr/bin/chromium";

    public async Task InitializeAsync()
    {
        _playwright = await Driver.Value;
        Assertions.SetDefaultExpectTimeout(Patience.Ms);
        _browser = Idle.TryTake(out var idle) ? idle : await LaunchAsync(Chromium);
    }

    /// <param name="address">The server's address.</param>
    /// <param name="name">The player's name.</param>
    /// <param name="script">Runs before the page's own scripts.</param>
    /// <param name="drawn">
    /// True if the test needs the rendered image. Rendering is in software here, and leaves little CPU for anything
    /// else.
    /// </param>
    public async Task<Player> OpenAsync(string address, string name, string script = "", bool drawn = false) =>
        await Player.WalkInAsync(
            await NewContextAsync(script, drawn: drawn),
            drawn ? address : WithoutRendering(address),
            name
        );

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

    private async Task<IBrowserContext> NewContextAsync(string script, bool isPhone = false, bool drawn = false)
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
        if (!drawn && !Player.TakesScreenshots)
            await context.AddInitScriptAsync(WithoutPixels);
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
        if (_helpers is not null)
            await _helpers.DisposeAsync();
        if (_browser is not { IsConnected: true })
            return;
        // A test that has failed may have left pages open.
        await Task.WhenAll(_browser.Contexts.ToArray().Select(context => context.CloseAsync()));
        Idle.Add(_browser);
    }

    /// <summary>Starts another Chromium, which the caller disposes of.</summary>
    public Task<IBrowser> LaunchAsync(string path, params string[] arguments) =>
        _playwright!.Chromium.LaunchAsync(new() { ExecutablePath = path, Args = [.. Flags, .. arguments] });

    /// <summary>Starts another Chromium with a temporary profile, whose windows are not private.</summary>
    public Task<IBrowserContext> LaunchProfileAsync() =>
        _playwright!.Chromium.LaunchPersistentContextAsync("", new() { ExecutablePath = Chromium, Args = Flags });
}
