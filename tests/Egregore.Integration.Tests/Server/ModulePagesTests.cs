using System.Net.Http.Json;
using Egregore.Server.Tests.Support;

namespace Egregore.Server.Tests;

/// <summary>The server of these tests has the helpers module.</summary>
public sealed class ModulePagesTests
{
    [Theory]
    [InlineData("lend", true)]
    [InlineData("Lend.html", true)]
    [InlineData("other", false)]
    public async Task No_site_may_frame_a_protected_page_of_a_module(string page, bool isProtected)
    {
        await using var server = await TestServer.StartAsync(o => o with { FrameAncestors = ["*"] });
        using var response = await server.Http.GetAsync(page);
        var policy = Assert.Single(response.Headers.GetValues("Content-Security-Policy")).Split("; ");
        Assert.Contains(isProtected ? "frame-ancestors 'none'" : "frame-ancestors *", policy);
    }

    [Fact]
    public async Task A_module_is_listed_with_a_panel_only_if_its_script_exists()
    {
        using var pages = new TestFolder();
        await using var server = await TestServer.StartAsync(
            o => o with { GamePagesFolder = pages.Path },
            game: new BarGame()
        );
        Assert.DoesNotContain("bar", await PanelsAsync());
        var folder = Directory.CreateDirectory(Path.Combine(pages.Path, "modules", "bar"));
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "panel.js"), "export function render() {}");
        Assert.Contains("bar", await PanelsAsync());

        async Task<IReadOnlyList<string>> PanelsAsync() =>
            (
                await server.Operator.GetFromJsonAsync<Operations.ModuleReports>("api/console/rooms/(main)/modules")
            )!.Panels;
    }
}
