using System.Text.RegularExpressions;
using Egregore.Physics.Tests;

namespace Egregore.EndToEnd.Tests;

/// <summary>Builds the game of docs/guides/levels.md from the packages.</summary>
[Trait("Suite", "Full")]
public sealed class LevelTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    [Fact]
    public async Task The_guides_guard_climbs_to_its_post_and_a_broken_level_fails_the_next_build_at_its_node()
    {
        using var maker = new Maker();
        await maker.NewGameAsync("Egregore.Physics", "Egregore.Npcs");
        File.Delete(Path.Combine(maker.Game, "MyGame.cs"));
        var guide = await File.ReadAllTextAsync(Path.Combine(ServerProcess.Root(), "docs/guides/levels.md"));
        foreach (Match block in Regex.Matches(guide, "```csharp\n(.*?)```", RegexOptions.Singleline))
            await File.WriteAllTextAsync(Path.Combine(maker.Game, $"Keep{block.Index}.cs"), block.Groups[1].Value);
        await File.WriteAllTextAsync(
            Path.Combine(maker.Game, "wwwroot/index.html"),
            """<script type="module" src="main.js"></script>"""
        );
        await File.WriteAllTextAsync(
            Path.Combine(maker.Game, "wwwroot/main.js"),
            "import { join } from './egregore.js'; window.world = await join();"
        );
        var (level, path) = (new Gltf(), Path.Combine(maker.Game, "wwwroot/levels/keep.glb"));
        level.Node("Floor", [0, -0.5f, 0], [30, 1, 30]);
        level.Node("Deck", [0, 2.9f, 0], [8, 0.2f, 8]);
        level.Node("Ramp", [4, 0, 0], [1, 1, 3], level.Mesh(Gltf.Prism(new(0, 0), new(6, 0), new(0, 3))));
        level.Node("Gate-spawn", [-9, 0, 0], mesh: null);
        level.Node("Post", [0, 3, 0], mesh: null);
        level.Node("Barrel-rigid", [-9, 2, 9]);
        level.Save(path);

        using (var server = maker.Start("run", "--", "--url", maker.Address))
        {
            await server.WaitForOutputAsync("/console#key=");
            await using var ada = await browser.VisitAsync(maker.Address);
            await ada.UntilAsync("window.world?.me.x < -7 && Math.abs(world.me.y) < 0.1");
            await ada.UntilAsync("[...world.props].some(({ body }) => Math.abs(body.at.y - 0.5) < 0.1)");
            await ada.UntilAsync("[...world.players].some(({ x, y }) => x < 2 && y > 2.9)");
            Assert.True(await ada.EvaluateAsync<bool>("fetch('levels/keep.glb').then(({ ok }) => ok)"));
            Assert.Empty(ada.Errors);
        }

        level.Node("Ship-rigid", scale: [9, 1, 1]);
        level.Save(path);
        using var build = maker.Start("build");
        Assert.NotEqual(0, await build.ExitAsync());
        Assert.Contains("error EGGAME052: Node 'Ship-rigid'", build.Output, StringComparison.Ordinal);
    }
}
