using System.Diagnostics;
using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>npm's <c>oidc-provider</c> on a loopback port. It gives everybody the group <c>tester</c>.</summary>
internal sealed class OidcProvider(ServiceProcess process) : IDisposable
{
    private static readonly string Folder = Path.Combine(ServerProcess.Root(), "tests/Egregore.EndToEnd.Tests/oidc");
    private static readonly Lazy<Task> Installed = new(InstallAsync);

    private bool _isStopped;

    /// <summary>The arguments of <c>serve</c> that add it as the provider <c>test</c>.</summary>
    public string[] Arguments =>
        [
            .. new[]
            {
                $"Authority=http://127.0.0.1:{process.Port}",
                "ClientId=game",
                "ClientSecret=the secret of the game",
                "RolesClaim=groups",
            }.SelectMany(setting => new[] { "--set", "Accounts:Providers:test:" + setting }),
        ];

    public static async Task<OidcProvider> StartAsync()
    {
        await Installed.Value;
        return new(await ServiceProcess.StartAsync("node", (_, port) => $"\"{Folder}/provider.js\" {port}"));
    }

    /// <summary>
    /// Clicks a sign-in button, and answers the provider's pages. The browser then returns by itself.
    /// </summary>
    /// <param name="page">A page of the game, or <c>/account</c>.</param>
    /// <param name="button">The button's selector.</param>
    /// <param name="name">Who signs in; null cancels.</param>
    public static async Task SignInAsync(IPage page, string button, string? name)
    {
        // The provider's pages import a font from the internet.
        await page.RouteAsync("https://**", route => route.AbortAsync());
        await page.ClickAsync(button);
        if (name is null)
        {
            await page.ClickAsync("text=[ Cancel ]");
            return;
        }

        await page.FillAsync("input[name=login]", name);
        await page.FillAsync("input[name=password]", "any");
        await page.ClickAsync("button:has-text('Sign-in')");
        await page.ClickAsync("button:has-text('Continue')");
    }

    /// <summary>Stops it. It may be called again.</summary>
    public void Dispose()
    {
        if (!_isStopped)
            process.Dispose();
        _isStopped = true;
    }

    private static async Task InstallAsync()
    {
        if (Directory.Exists(Path.Combine(Folder, "node_modules/oidc-provider")))
            return;
        using var npm = Process.Start(new ProcessStartInfo("npm", "ci --silent") { WorkingDirectory = Folder })!;
        await npm.WaitForExitAsync();
        Assert.True(npm.ExitCode == 0, $"npm ci has failed in {Folder}");
    }
}
