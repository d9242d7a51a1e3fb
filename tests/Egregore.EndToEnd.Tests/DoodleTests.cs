using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Egregore.EndToEnd.Tests.EightsTests;
using static Microsoft.Playwright.Assertions;

namespace Egregore.EndToEnd.Tests;

/// <summary>The Blazor template, published from the packages.</summary>
[Trait("Suite", "Full")]
public sealed class DoodleTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Strokes = ".picture path";

    [Fact]
    public async Task A_TV_and_two_phones_play_a_round_and_the_word_list_stays_on_the_server()
    {
        using var maker = new Maker();
        await maker.NewFromTemplateAsync("egregore-doodle");
        // No turn may time out on a slow machine.
        await maker.ChangeAsync("MyGame.cs", text => text.Replace("80_000", "900_000", StringComparison.Ordinal));
        using (var publish = maker.Start("publish", "-o", maker.Published))
            await publish.EndsAsync();
        using var server = maker.StartPublished("egregore.dll", "--url", maker.Address);
        await server.WaitForOutputAsync(maker.Address);
        await AssertWordsAreSecretAsync(maker);

        await using var tv = await browser.VisitAsync(maker.Address);
        await tv.Page.SetViewportSizeAsync(1280, 720);
        await ClickAsync(tv, "Use this screen as the TV");
        var code = await tv.Page.Locator(".code").InnerTextAsync();
        await using var ada = await OpenPhoneAsync((await tv.Page.GetAttributeAsync(".invitation", "href"))!);
        await JoinAsync(ada, "Ada");
        await ShowsAsync(tv, ".scores", "Ada");

        await using var bob = await OpenPhoneAsync(maker.Address);
        await JoinAsync(bob, "Bob", "22222 22222");
        await ShowsAsync(bob, "[role=alert]", "room");
        await ClickAsync(bob, "Back");
        await JoinAsync(bob, "Bob", code);
        await ShowsAsync(tv, ".scores", "Bob");
        await tv.ScreenshotAsync("doodle-lobby");
        await ClickAsync(bob, "Start");

        await DrawAsync(ada, "Red");
        await DrawAsync(ada, "Blue");
        await Expect(tv.Page.Locator(Strokes)).ToHaveCountAsync(2);
        await ClickAsync(ada, "Undo");
        await Expect(tv.Page.Locator(Strokes)).ToHaveCountAsync(1);
        await Task.WhenAll(ada.Page.ReloadAsync(), tv.Page.ReloadAsync());
        var diagonal = new Regex(@"^M 2[45]\d,2[45]\d .* 7[45]\d,7[45]\d h0$");
        foreach (var screen in new[] { tv, ada, bob })
            await Expect(screen.Page.Locator($"{Strokes}[data-ink=Red]")).ToHaveAttributeAsync("d", diagonal);

        await GuessAsync(bob, "<b>a line</b>");
        await ShowsAsync(tv, ".guesses", "Bob <b>a line</b>");
        await ShowsAsync(tv, ".word", "____");
        await tv.ScreenshotAsync("doodle-tv");
        await ada.ScreenshotAsync("doodle-artist");
        await GuessAsync(bob, await WordOfAsync(ada));
        await GuessAsync(ada, await WordOfAsync(bob));
        await ShowsAsync(tv, ".headline", "Round 2 of 2");

        await ClickAsync(bob, "Leave");
        await ShowsAsync(tv, "h2", "Ada wins!");
        await JoinAsync(bob, "Bob", code);
        await ClickAsync(tv, "Play again");
        await ShowsAsync(bob, ".headline", "Round 1 of 2");
        foreach (var screen in new[] { tv, ada, bob })
        {
            Assert.Empty(screen.Errors);
            await Expect(screen.Page.Locator("#blazor-error-ui")).ToBeHiddenAsync();
            Assert.True(await screen.EvaluateAsync<bool>("document.body.scrollWidth <= document.body.clientWidth"));
        }
    }

    private static async Task AssertWordsAreSecretAsync(Maker maker)
    {
        // Besides its files, the server offers a copy of the rules to JavaScript pages.
        using var http = new HttpClient();
        var copy = Path.Combine(maker.Folder, "copy.dll");
        await File.WriteAllBytesAsync(copy, await http.GetByteArrayAsync($"{maker.Address}/_egregore/game/MyGame.dll"));
        var served = Directory.GetFiles(Path.Combine(maker.Published, "wwwroot"), "*", SearchOption.AllDirectories);
        Assert.DoesNotContain(served.Append(copy), file => HasText(file, "scarecrow"));
        // The search does find the list on the server, and a predicted reducer's text in the download.
        Assert.True(HasText(Path.Combine(maker.Published, "MyGame.dll"), "scarecrow"));
        Assert.Contains(served, file => HasText(file, "The paper is full."));
    }

    private static bool HasText(string path, string text)
    {
        using Stream file = Path.GetExtension(path) switch
        {
            ".br" => new BrotliStream(File.OpenRead(path), CompressionMode.Decompress),
            ".gz" => new GZipStream(File.OpenRead(path), CompressionMode.Decompress),
            _ => File.OpenRead(path),
        };
        using var bytes = new MemoryStream();
        file.CopyTo(bytes);
        Encoding[] encodings = [Encoding.UTF8, Encoding.Unicode];
        return encodings.Any(encoding => bytes.GetBuffer().AsSpan().IndexOf(encoding.GetBytes(text)) >= 0);
    }

    private async Task<Player> OpenPhoneAsync(string address)
    {
        var phone = await browser.VisitAsync(address, isPhone: true);
        await phone.Page.SetViewportSizeAsync(360, 640);
        return phone;
    }

    private static async Task JoinAsync(Player phone, string name, string? code = null)
    {
        if (code is not null)
            await phone.Page.GetByLabel("Room code").FillAsync(code);
        await phone.Page.GetByLabel("Your name").FillAsync(name);
        await ClickAsync(phone, "Join");
    }

    /// <summary>Draws the middle half of the paper's diagonal.</summary>
    private static async Task DrawAsync(Player artist, string ink)
    {
        await artist.Page.GetByLabel(ink).CheckAsync();
        var paper = (await artist.Page.Locator(".easel").BoundingBoxAsync())!;
        var quarter = paper.Width / 4;
        await artist.Page.Mouse.MoveAsync(paper.X + quarter, paper.Y + quarter);
        await artist.Page.Mouse.DownAsync();
        await artist.Page.Mouse.MoveAsync(paper.X + (3 * quarter), paper.Y + (3 * quarter), new() { Steps = 8 });
        await artist.Page.Mouse.UpAsync();
    }

    private static async Task<string> WordOfAsync(Player artist)
    {
        await ShowsAsync(artist, ".headline", "You draw");
        await Expect(artist.Page.Locator(".word")).Not.ToContainTextAsync("_");
        return await artist.Page.Locator(".word").InnerTextAsync();
    }

    private static async Task GuessAsync(Player phone, string text)
    {
        await phone.Page.GetByLabel("Your guess").FillAsync(text);
        await phone.Page.Keyboard.PressAsync("Enter");
    }

    private static Task ShowsAsync(Player screen, string selector, string text) =>
        Expect(screen.Page.Locator(selector)).ToContainTextAsync(text);
}
