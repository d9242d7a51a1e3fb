using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Egregore.EndToEnd.Tests;

/// <summary>Follows docs/guides/write-a-module.md outside the clone, with nothing but the packages.</summary>
[Trait("Suite", "Full")]
public sealed partial class ModuleGuideTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Notes = "document.querySelector('#notes').textContent";

    [Fact]
    public async Task The_guest_book_works_in_a_room_and_after_publishing()
    {
        var guide = await File.ReadAllTextAsync(Path.Combine(ServerProcess.Root(), "docs/guides/write-a-module.md"));
        using var maker = new Maker();
        await maker.NewGameAsync();
        foreach (Match file in NamedBlock().Matches(guide))
        {
            var path = Path.Combine(maker.Game, "..", file.Groups["path"].Value);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            await File.WriteAllTextAsync(path, file.Groups["text"].Value);
        }

        await maker.RunAsync("add", "MyGame", "reference", "GuestBook.Server");
        var modules = Regex.Match(guide, "public override .* Modules => .*").Value;
        await maker.ChangeAsync("MyGame.cs", text => text[..text.LastIndexOf('}')] + modules + "\n}\n");

        using (var invalid = maker.Start("run", "--", "--url", maker.Address, "--set", "GuestBook:BellIntervalMs=-1"))
            await invalid.WaitForOutputAsync("BellIntervalMs is -1");

        using (var server = maker.Start("run", "--no-build", "--", "--url", maker.Address))
            await UseAsync(server, maker.Address);

        await maker.PublishAsync("server");
        using var published = maker.StartPublished("egregore.dll", "serve", "MyGame.dll", "--url", maker.Address);
        await UseAsync(published, maker.Address);
    }

    private async Task UseAsync(MakerCommand server, string address)
    {
        await server.WaitForOutputAsync("/console#key=");
        await using var ada = await OpenAsync($"{address}/guest-book?room=red");
        await using var bob = await OpenAsync($"{address}/guest-book?room=red");
        await ada.Page.FillAsync("#note", "Hello");
        await ada.Page.ClickAsync("#sign");
        await bob.UntilAsync($"{Notes} === 'Hello'");
        await ada.Page.ClickAsync("#ring");
        await bob.UntilAsync("document.querySelector('#status').textContent === 'Ding!'");

        using var http = new HttpClient { BaseAddress = new Uri(address) };
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync("api/guest-book?room=red")).StatusCode);
        var key = Regex.Match(server.Output, @"/console#key=([\w-]+)").Groups[1].Value;
        http.DefaultRequestHeaders.Authorization = new("Bearer", key);
        Assert.Equal(["Hello"], (await http.GetFromJsonAsync<string[]>("api/guest-book?room=red"))!);
        Assert.Empty((await http.GetFromJsonAsync<string[]>("api/guest-book"))!);
        var reports = await http.GetFromJsonAsync<JsonElement>("api/console/rooms/red/modules");
        Assert.Equal(1, reports.GetProperty("reports").GetProperty("guest-book").GetProperty("rings").GetInt32());
    }

    private async Task<Player> OpenAsync(string address)
    {
        var player = await browser.VisitAsync(address);
        await player.UntilAsync("document.querySelector('#ring').onclick !== null");
        return player;
    }

    /// <summary>A code block below a line that has only its file's path.</summary>
    [GeneratedRegex(@"\n`(?<path>GuestBook[\w./-]+)`:\n\n```\w+\n(?<text>.+?)```", RegexOptions.Singleline)]
    private static partial Regex NamedBlock();
}
