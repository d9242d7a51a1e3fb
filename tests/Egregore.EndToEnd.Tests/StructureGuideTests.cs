using System.Text.RegularExpressions;

namespace Egregore.EndToEnd.Tests;

/// <summary>Follows docs/guides/structure.md outside the clone, with nothing but the packages.</summary>
[Trait("Suite", "Full")]
public sealed class StructureGuideTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Rules = """
        public sealed partial class MyGame : Game
        {
            protected override IReadOnlyList<GameSystem> Systems => [new Inventory(stackMax: 5)];

            [Reducer]
            private void Gather(ReducerContext ctx) => Inventory.Give(ctx.Sender, "wood");

            [Query]
            private int Carried() => Inventory.Items.Sum(item => item.Count);
        }
        """;

    private const string Vault =
        "public static class Vault { public static int Open() => Code(); [ServerOnly] static int Code() => 7; }";

    private const string Page = """
        import { join } from './egregore.js';
        window.world = await join({ name: 'Ada' });
        """;

    [Fact]
    public async Task A_library_of_systems_reloads_in_development_and_works_after_publishing()
    {
        var guide = await File.ReadAllTextAsync(Path.Combine(ServerProcess.Root(), "docs/guides/structure.md"));
        var inventory = Regex.Match(guide, "public sealed partial class Inventory[^`]+").Value;
        using var maker = new Maker();
        await maker.NewGameAsync();
        await maker.RunAsync("new", "classlib", "-n", "Inventories");
        await maker.RunAsync("add", "Inventories", "package", "Egregore", "--version", "0.1.0");
        await maker.RunAsync("add", "MyGame", "reference", "Inventories");
        await maker.ChangeAsync("../Inventories/Class1.cs", _ => inventory + Vault);
        await maker.ChangeAsync("MyGame.cs", _ => Rules);
        await maker.ChangeAsync("wwwroot/index.html", _ => "<!doctype html><script type=module src=page.js></script>");
        await File.WriteAllTextAsync(Path.Combine(maker.Game, "wwwroot/page.js"), Page);

        using (var dev = maker.Start("run", "--", "dev", "--url", maker.Address))
        {
            await dev.WaitForOutputAsync("Watching");
            await maker.ChangeAsync("../Inventories/Class1.cs", text => text.Replace("Count: 1", "Count: 2"));
            await dev.WaitForOutputAsync("Applied in");
            await PlayAsync(maker.Address);

            await maker.ChangeAsync("MyGame.cs", text => text.Replace("=> item.Count", "=> Vault.Open()"));
            await dev.WaitForOutputAsync("It calls Vault.Code, which only the server has");
        }

        await maker.ChangeAsync("MyGame.cs", _ => Rules);
        await maker.PublishAsync("server");
        using var published = maker.StartPublished("egregore.dll", "serve", "MyGame.dll", "--url", maker.Address);
        await published.WaitForOutputAsync("/console#key=");
        await PlayAsync(maker.Address);
    }

    private async Task PlayAsync(string address)
    {
        await using var ada = await browser.VisitAsync(address);
        await ada.UntilAsync("window.world?.hasRuntime");
        await ada.EvaluateAsync<object>("Promise.all([world.gather(), world.gather()])");
        await ada.UntilAsync("world.carried() === 4");
        await ada.EvaluateAsync<object>("world.stackItems('wood')");
        await ada.UntilAsync("world.items.map((item) => item.count).join() === '4'");
    }
}
