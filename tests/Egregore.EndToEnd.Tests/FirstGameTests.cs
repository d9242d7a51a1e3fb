using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Xunit.Abstractions;

namespace Egregore.EndToEnd.Tests;

/// <summary>Follows the README and docs/tutorials/first-game.md, as a developer who has only the packages.</summary>
[Trait("Suite", "Full")]
public sealed partial class FirstGameTests(BrowserFixture browser, ITestOutputHelper output)
    : IClassFixture<BrowserFixture>
{
    private const long FirstVisitBytesMax = 1_700_000;

    [Fact]
    public Task The_commands_of_the_readme_start_a_game_with_only_the_SDK() => FollowReadmeAsync();

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task Two_players_are_in_a_new_game_within_two_minutes() =>
        Assert.InRange((await FollowReadmeAsync()).TotalSeconds, 0, 120);

    [Fact]
    public async Task The_first_game_works_as_its_page_says()
    {
        var page = await File.ReadAllTextAsync(Path.Combine(ServerProcess.Root(), "docs/tutorials/first-game.md"));
        var snippets = Snippet().Matches(page).Select(match => match.Groups[1].Value.Trim()).ToArray();
        Assert.Equal(2, snippets.Length);
        var change = Regex.Match(page, "change `(.+?)` to `(.+?)`").Groups;
        using var maker = new Maker();
        await maker.NewGameAsync();
        var project = await File.ReadAllTextAsync(Path.Combine(maker.Game, "MyGame.csproj"));
        await maker.AddPackagesAsync("Egregore.Content");

        // The first player there gets the coin.
        using var first = maker.Start("run", "--", "--url", maker.Address);
        await first.WaitForOutputAsync("Open it in two windows");
        await using var ada = await browser.PlayAsync(maker.Address, "Ada");
        await using var bob = await browser.PlayAsync(maker.Address, "Bob");
        await CoinRushPlayer.MovesAsync(ada, bob, "Ada");
        await CoinRushPlayer.CollectAsync(ada);
        await bob.UntilAsync("/^Ada: [1-9]/m.test(document.querySelector('#scores').innerText)");

        // The speed is measured with .NET, and only a reload would repeat a download that the kill has cut off.
        await ada.UntilAsync($"(await {CoinRushPlayer.World}).hasRuntime");

        // After a kill and a restart, both players resume, and the score is still there.
        first.Kill();
        using var second = maker.Start("run", "--", "dev", "--url", maker.Address);
        await second.WaitForOutputAsync("Watching");
        await bob.UntilAsync(CoinRushPlayer.IsLive);
        await bob.UntilAsync("/^Ada: [1-9]/m.test(document.querySelector('#scores').innerText)");

        // A rule changes: the pages reload, and continue with the new rule and their rows. Bob always has calls in
        // flight, like an active player.
        Assert.InRange(await CoinRushPlayer.SpeedAsync(ada), 5, 11);
        await ada.EvaluateAsync<bool>("window.isOld = true");
        await bob.EvaluateAsync<bool>(
            $"(async () => {{ const world = await {CoinRushPlayer.World}; "
                + "return (window.isOld = setInterval(() => world.take(0).catch(() => {}), 20)) > 0; })()"
        );
        await maker.ChangeAsync("MyGame.cs", text =>
        {
            Assert.Contains(change[1].Value, text, StringComparison.Ordinal);
            return text.Replace(change[1].Value, change[2].Value, StringComparison.Ordinal);
        });
        await second.WaitForOutputAsync("Applied in");
        foreach (var player in new[] { ada, bob })
        {
            await player.UntilAsync("window.isOld === undefined");
            await player.UntilAsync("/^Ada: [1-9]/m.test(document.querySelector('#scores')?.innerText)");
        }

        Assert.InRange(await CoinRushPlayer.SpeedAsync(ada), 12, 20);

        // Add chat: first the rule, then the page.
        await AddAsync(snippets[0], edits: 2);
        foreach (var player in new[] { ada, bob })
            await player.EvaluateAsync<bool>("window.isOld = true");
        await maker.ChangeAsync("wwwroot/main.js", text => text + "\n" + snippets[1] + "\n");
        foreach (var player in new[] { ada, bob })
        {
            await player.UntilAsync("window.isOld === undefined");
            // The page must join first: the test's own join has no name.
            await player.UntilAsync("/^Ada: [1-9]/m.test(document.querySelector('#scores')?.innerText)");
            await player.UntilAsync($"(async () => (await {CoinRushPlayer.World}).shouts?.size === 0)()");
        }

        await ada.Page.Keyboard.PressAsync("1");
        await bob.UntilAsync(
            $"(async () => [...(await {CoinRushPlayer.World}).shouts].some((shout) => shout.text === 'Hello!'))()"
        );

        // One line more, and players have a studio.
        const string Studio =
            "public override IReadOnlyList<Module> Modules => [new Egregore.Content.ContentModule()];";
        await AddAsync(Studio, edits: 3);
        await using (var kate = await browser.VisitAsync(maker.Address + "/studio"))
            await kate.UntilAsync("document.querySelector('main:not([hidden])') !== null");

        // The same rules also run in a native program on .NET 8. The studio is not available for it.
        second.Kill();
        await maker.ChangeAsync("MyGame.cs", text => text.Replace(Studio, "", StringComparison.Ordinal));
        await maker.ChangeAsync("MyGame.csproj", _ => project.Replace("net11.0", "net8.0", StringComparison.Ordinal));
        await maker.BuildDesktopAsync();

        // The published game runs without the project, and both players resume.
        maker.Variables[MakerCommand.Compression] = "";
        await maker.PublishAsync("server");
        await maker.BundleAsync();
        using var server = maker.StartPublished("egregore.dll", "serve", "MyGame.dll", "--url", maker.Address);
        await server.WaitForOutputAsync("Open it in two windows");
        await bob.UntilAsync(CoinRushPlayer.IsLive);
        await using var eve = await browser.PlayAsync(maker.Address, "Eve");
        await CoinRushPlayer.MovesAsync(eve, bob, "Eve");
        await eve.UntilAsync($"(await {CoinRushPlayer.World}).hasRuntime");
        var loaded = await eve.EvaluateAsync<long>(
            "performance.getEntriesByType('resource').reduce((sum, file) => sum + file.transferSize, 0)"
        );
        output.WriteLine($"a first visit loads {loaded} bytes");
        Assert.InRange(loaded, 1_000_000, FirstVisitBytesMax);

        using var kim = maker.StartDesktop(maker.Address);
        await kim.WaitForOutputAsync("Kim sees Eve and 20 coins");
        await using var max = await browser.VisitAsync(maker.Address + "/bundled/index.html");
        await max.UntilAsync("/Eve.*Kim|Kim.*Eve/.test(document.body.innerText)");

        // Adds to the game's class, and waits until both pages have reloaded.
        async Task AddAsync(string member, int edits)
        {
            foreach (var player in new[] { ada, bob })
                await player.EvaluateAsync<bool>("window.isOld = true");
            await maker.ChangeAsync("MyGame.cs", text => text[..text.LastIndexOf('}')] + member + "\n}\n");
            await second.WaitForOutputAsync("Applied in", edits);
            foreach (var player in new[] { ada, bob })
            {
                await player.UntilAsync("window.isOld === undefined");
                await player.UntilAsync("/^Ada: [1-9]/m.test(document.querySelector('#scores')?.innerText)");
            }
        }
    }

    /// <summary>Starts with no templates and no cached packages. Returns the time until two players play.</summary>
    private async Task<TimeSpan> FollowReadmeAsync()
    {
        var readme = await File.ReadAllTextAsync(Path.Combine(ServerProcess.Root(), "README.md"));
        var commands = Regex.Match(readme, "(?s)With a released version.*?```sh\n(.+?)\n```").Groups[1].Value;
        using var maker = new Maker();
        var programs = Directory.CreateDirectory(Path.Combine(maker.Folder, "programs")).FullName;
        var dotnet = Path.GetFullPath("../../../dotnet", RuntimeEnvironment.GetRuntimeDirectory());
        File.CreateSymbolicLink(Path.Combine(programs, "dotnet"), dotnet);
        // MSBuild starts every tool through the shell.
        File.CreateSymbolicLink(Path.Combine(programs, "sh"), "/bin/sh");
        var started = Stopwatch.StartNew();

        using var terminal = new MakerCommand(
            maker.Folder,
            Directory.CreateDirectory(Path.Combine(maker.Folder, "empty")).FullName,
            ["-ec", $"{commands} --url {maker.Address}"],
            "sh",
            new() { ["PATH"] = programs, ["NUGET_PACKAGES"] = Path.Combine(maker.Folder, "empty-cache") }
        );
        await terminal.WaitForOutputAsync("Open it in two windows");
        await using var ada = await browser.PlayAsync(maker.Address, "Ada");
        await using var bob = await browser.PlayAsync(maker.Address, "Bob");
        await CoinRushPlayer.MovesAsync(ada, bob, "Ada");
        output.WriteLine(terminal.Output);
        return started.Elapsed;
    }

    /// <summary>Matches a snippet that the reader adds to a file.</summary>
    [GeneratedRegex(@"```(?:csharp|js)\n(.+?)```", RegexOptions.Singleline)]
    private static partial Regex Snippet();
}
