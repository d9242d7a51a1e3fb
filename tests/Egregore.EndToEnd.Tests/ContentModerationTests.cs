using System.Net;
using System.Net.Http.Json;
using static Egregore.EndToEnd.Tests.StudioTests;
using static Microsoft.Playwright.Assertions;

namespace Egregore.EndToEnd.Tests;

/// <summary>The operator's queue on the console, and its routes.</summary>
[Trait("Suite", "Full")]
public sealed class ContentModerationTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    [Fact]
    public async Task An_operator_dismisses_a_report_and_takes_the_asset_down()
    {
        using var server = await ServerProcess.StartAsync();
        await using var ada = await browser.VisitAsync(server.Address + "/studio");
        await using var bob = await browser.VisitAsync(server.Address + "/studio");
        await ShareAsync(ada, "Item", bob);
        var library = bob.Page.Locator("#library");
        // The server takes a newcomer's report only for an asset that it has.
        await Expect(library.Locator(".state")).ToHaveTextAsync("Accepted.");
        await PressAsync(library, "Report");
        await library.GetByLabel("Why are you reporting it?").FillAsync("<b>Stolen</b>");
        await PressAsync(library, "Send the report");

        await using var host = await browser.VisitAsync($"{server.Address}/console#/modules#key={server.Key.Trim()}");
        host.Page.Dialog += (_, dialog) => _ = dialog.AcceptAsync();
        var console = host.Page.Locator("body");
        await PressAsync(console, "Show reports and new assets");
        await Expect(console).ToContainTextAsync("Reported: <b>Stolen</b>");
        await PressAsync(console, "Dismiss reports");
        await Expect(console).ToContainTextAsync("Reported: 0 of 1.");
        await Expect(library.Locator("h3")).ToHaveCountAsync(1);

        await PressAsync(console, "Take down");
        await Expect(console).ToContainTextAsync("Reported: 0 of 0.");
        await bob.UntilAsync("document.querySelector('#library h3') === null");
        Assert.Empty(bob.Errors.Concat(host.Errors));
    }

    [Fact]
    public async Task The_routes_refuse_strangers_and_incomplete_requests()
    {
        using var server = await ServerProcess.StartAsync();
        using var http = new HttpClient { BaseAddress = new(server.Address + "/api/content/") };
        Assert.Equal("false", await http.GetStringAsync("../prose"));
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync("queue")).StatusCode);
        await AssertAllAsync(HttpStatusCode.Unauthorized);
        http.DefaultRequestHeaders.Authorization = new("Bearer", server.Key);
        await AssertAllAsync(HttpStatusCode.BadRequest);

        async Task AssertAllAsync(HttpStatusCode expected)
        {
            foreach (var route in (string[])["takedown", "dismiss", "voters"])
            {
                using var response = await http.PostAsJsonAsync(route, new { player = $"{new PeerId(1, 2)}" });
                Assert.Equal(expected, response.StatusCode);
            }
        }
    }
}
