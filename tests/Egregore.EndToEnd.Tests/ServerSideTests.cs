using System.IO.Compression;
using System.Text;
using Egregore.Server.Tests.Support;

namespace Egregore.EndToEnd.Tests;

/// <summary>A game with server-side code, built from the packages: in <c>dotnet run</c>, and published.</summary>
[Trait("Suite", "Full")]
public sealed class ServerSideTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Rules = """
        public sealed partial class MyGame : Game
        {
            private const string Signature = "hush-constant";

            [Table] public partial record Note([Key] int Id, string Text);

            [Reducer(Predicted = true)]
            private void Write(ReducerContext ctx, int id)
            {
                Notes.Put(new(id, ctx.IsPrediction ? "shown-predicted" : "written"));
                ctx.Start(Calls.Announce(id));
            }

            [Reducer(Internal = true)]
            private string Read(ReducerContext ctx, int id) => Notes.Find(id)?.Text ?? "hush-reducer";

            [Effect(OnSuccess = nameof(Announced))]
            private async Task Announce(EffectContext ctx, int id) =>
                await ctx.Http.PostAsJsonAsync(ctx.Config["Webhook"], new { id, Signature, Word = Words.All[0] });

            private void Announced(ReducerContext ctx, int id)
            {
                ctx.Log.Info($"announced {id}");
                Notes.Put(new(id, "announced"));
            }

            [ServerOnly] private static class Words { public static readonly string[] All = ["hush-class"]; }
        }
        """;

    [Fact]
    public async Task An_effect_survives_a_kill_and_no_file_for_browsers_has_the_servers_code_or_settings()
    {
        using var maker = new Maker();
        using var service = new Receiver();
        using var http = new HttpClient { BaseAddress = new Uri(maker.Address) };
        await maker.NewGameAsync();
        await maker.ChangeAsync("MyGame.cs", _ => Rules);
        await File.WriteAllTextAsync(
            Path.Combine(maker.Game, "appsettings.json"),
            $$"""{ "Egregore": { "Url": "{{maker.Address}}", "Config": { "Webhook": "{{service.Url}}hush-url" } } }"""
        );
        using (var run = maker.Start("run"))
        {
            await run.WaitForOutputAsync(maker.Address);
            Assert.DoesNotContain("warning", run.Output, StringComparison.Ordinal);
            AssertClean([await http.GetByteArrayAsync("/_egregore/game/MyGame.dll")]);
            await WriteAsync(maker, service, status: 200);
            await run.WaitForOutputAsync("announce: announced 1");
        }

        await maker.PublishAsync("out");
        var files = Directory.GetFiles(Path.Combine(maker.Published, "wwwroot"), "*", SearchOption.AllDirectories);
        AssertClean([.. files.Select(Decompress)]);
        Assert.DoesNotContain(files, file => file.Contains("System.Net.Http", StringComparison.Ordinal));
        string key;
        using (var server = maker.StartPublished("egregore.dll", "MyGame.dll"))
        {
            await server.WaitForOutputAsync(maker.Address);
            AssertClean([await http.GetByteArrayAsync("/_egregore/game/MyGame.dll")]);
            key = await WriteAsync(maker, service, status: null);
        }

        using var again = maker.StartPublished("egregore.dll");
        Assert.Equal(key, await service.NextAsync(200));
        await again.WaitForOutputAsync("announce: announced 1");
        using var call = maker.StartPublished("egregore.dll", "call", "read", "id=1", "--room", "den");
        await call.EndsAsync();
        Assert.Equal("\"announced\"", call.Output.Trim());

        using var replay = maker.StartPublished("egregore.dll", "replay");
        await replay.EndsAsync();
        Assert.Matches(@"Checked 2 journals, .*, [1-9]\d* transactions: equal", replay.Output);
    }

    /// <summary>A page calls the predicted reducer. Returns the idempotency key of its effect.</summary>
    private async Task<string> WriteAsync(Maker maker, Receiver service, int? status)
    {
        await using var ada = await browser.VisitAsync(maker.Address + "/health");
        var texts = await ada.Page.EvaluateAsync<string[]>(
            """
            async () => {
              const world = await (await import('/egregore.js')).join({ room: 'den', runtime: 'first' });
              const texts = [];
              world.notes.onChange((note) => texts.push(note?.text));
              // The prediction must be drawn before the answer arrives.
              const { send } = WebSocket.prototype;
              WebSocket.prototype.send = function (message) { setTimeout(() => send.call(this, message), 400); };
              await world.write(1);
              return texts;
            }
            """
        );
        Assert.Contains("shown-predicted", texts);
        return await service.NextAsync(status);
    }

    private static void AssertClean(byte[][] files)
    {
        Assert.True(Has("shown-predicted"));
        Assert.False(Has("hush-"));

        bool Has(string text) =>
            files.Any(file =>
                file.AsSpan().IndexOf(Encoding.Unicode.GetBytes(text)) >= 0
                || file.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0
            );
    }

    private static byte[] Decompress(string path)
    {
        using var file = File.OpenRead(path);
        using Stream plain =
            Path.GetExtension(path) == ".br" ? new BrotliStream(file, CompressionMode.Decompress) : file;
        using var bytes = new MemoryStream();
        plain.CopyTo(bytes);
        return bytes.ToArray();
    }
}
