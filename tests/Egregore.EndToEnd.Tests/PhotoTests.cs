using System.Text.Json;
using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>
/// Photo mode on a real server: one page requests a photo, and a second page lends its cores to trace it.
/// </summary>
[Trait("Suite", "Full")]
[Collection(nameof(Alone))] // It draws in software.
public sealed class PhotoTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    /// <summary>
    /// Computes the mean colour of each grid cell of an image, from a screenshot or the page's canvas.
    /// </summary>
    private const string Grid = """
        async (base64) => {
          const [across, down] = [16, 10];
          let source = document.querySelector('#photo-picture');
          if (base64) source = await createImageBitmap(new Blob([Uint8Array.from(atob(base64), c => c.charCodeAt(0))]));
          const canvas = Object.assign(document.createElement('canvas'), {
            width: source.width, height: source.height });
          const context = canvas.getContext('2d');
          context.drawImage(source, 0, 0);
          const { data, width, height } = context.getImageData(0, 0, canvas.width, canvas.height);
          const sums = Array.from({ length: across * down }, () => [0, 0, 0, 0]);
          let holes = 0;
          for (let y = 0; y < height; y++)
            for (let x = 0; x < width; x++) {
              const sum = sums[Math.floor(y * down / height) * across + Math.floor(x * across / width)];
              const at = (y * width + x) * 4;
              for (let i = 0; i < 3; i++) sum[i] += data[at + i];
              sum[3]++;
              if (data[at + 3] !== 255) holes++;
            }
          return { holes, width, height, colours: sums.map(([r, g, b, n]) => [r / n, g / n, b / n]) };
        }
        """;

    [Fact]
    public async Task A_page_gets_a_complete_photo_of_its_view_from_a_tab_that_lends_its_cores()
    {
        using var server = await ServerProcess.StartAsync();
        await using var ada = await browser.OpenAsync(server.Address, "Ada", drawn: true);
        await ada.EvaluateAsync<object?>("window.egregore.look(0.6, -0.1)");

        // Nobody lends yet: the page says so.
        await ada.Page.Keyboard.PressAsync("p");
        await ada.UntilAsync("document.querySelector('#photo-text').textContent.includes('No helper is here')");
        await ada.Page.Keyboard.PressAsync("Escape");
        await ada.UntilAsync("!window.egregore.photo().open && document.querySelector('#menu').open === false");

        var lender = await ada.Page.Context.Browser!.NewPageAsync();
        await lender.GotoAsync(server.Address + "/lend");
        await lender.Locator("#start").ClickAsync();
        await ada.UntilAsync($"{server.WorkScript}.then(work => work.stats.parked > 0)");

        // Capture the game's own rendering, without overlays, once all known chunks are drawn.
        await ada.UntilAsync("window.egregore.stats().chunksPending === 0");
        await ada.EvaluateAsync<object?>("void (document.querySelector('#hud').style.visibility = 'hidden')");
        var drawn = await GridAsync(
            ada,
            Convert.ToBase64String(
                await ada.Page.ScreenshotAsync(new PageScreenshotOptions { Type = ScreenshotType.Png })
            )
        );
        // This fixed wait is for the rate limit: a player may start one photo every five seconds.
        await ada.Page.WaitForTimeoutAsync(5_000);
        await ada.Page.Keyboard.PressAsync("p");
        await ada.UntilAsync("window.egregore.photo().end !== 'none'");
        var photo = await ada.EvaluateAsync<JsonElement>("window.egregore.photo()");
        Assert.Equal("whole", photo.GetProperty("end").GetString());
        Assert.Equal(photo.GetProperty("tiles").GetInt32(), photo.GetProperty("drawn").GetInt32());
        var traced = await GridAsync(ada, null);
        Assert.Equal(0, traced.Holes);
        Assert.True(traced.Width > 400 && traced.Height > 250, $"{traced.Width} by {traced.Height}");

        // The photo must correlate with the game's view in warmth and brightness. A misplaced tile would not.
        var same = Correlation(drawn.Colours, traced.Colours, colour => colour[0] - colour[2]);
        Assert.True(same > 0.85, $"the photo differs from the game's view: correlation {same:F3}");
        Assert.True(
            traced.Colours.Select(colour => colour[0]).Max() - traced.Colours.Select(colour => colour[0]).Min() > 40,
            "the photo has only one colour"
        );

        // Back in the game.
        await ada.Page.Keyboard.PressAsync("Escape");
        await ada.UntilAsync("!window.egregore.photo().open");
        Assert.Empty(ada.Errors);
        await lender.CloseAsync();
    }

    private static async Task<(int Holes, int Width, int Height, double[][] Colours)> GridAsync(
        Player player,
        string? png
    )
    {
        var grid = await player.Page.EvaluateAsync<JsonElement>(Grid, png);
        return (
            grid.GetProperty("holes").GetInt32(),
            grid.GetProperty("width").GetInt32(),
            grid.GetProperty("height").GetInt32(),
            grid.GetProperty("colours").Deserialize<double[][]>()!
        );
    }

    private static double Correlation(double[][] left, double[][] right, Func<double[], double> value)
    {
        var (a, b) = (left.Select(value).ToArray(), right.Select(value).ToArray());
        var (meanA, meanB) = (a.Average(), b.Average());
        var both = a.Zip(b, (x, y) => (x - meanA) * (y - meanB)).Sum();
        return both / Math.Sqrt(a.Sum(x => (x - meanA) * (x - meanA)) * b.Sum(y => (y - meanB) * (y - meanB)));
    }
}
