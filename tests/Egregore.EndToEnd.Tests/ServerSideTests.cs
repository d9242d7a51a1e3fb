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

            [Reducer(Predicted = true)]
            private void Wave(ReducerContext ctx) => Notes.Put(new(0, ctx.IsPrediction ? "shown-predicted" : "waved"));

            [ServerOnly, Effect(OnSuccess = nameof(Announced))]
            private async Task Announce(EffectContext ctx, int id) =>
                await ctx.Http.PostAsJsonAsync(ctx.Config["Webhook"], new { id, Signature, Words.All, Vault.Code });

            private void Announced(ReducerContext ctx, int id)
            {
                ctx.Log.Info($"announced {id}");
                Notes.Put(new(id, "announced"));
            }

            [ServerOnly] private static class Words { public static readonly string[] All = ["hush-class"]; }
        }
        """;

    private const string Vault = """public static class Vault { public static string Code => "hush-library"; }""";

    private const string Client = """
        using var world = await Egregore.Client.GameClient.JoinAsync(new Uri(args[0]), new MyGame());
        var call = world.CallAsync(MyGame.Calls.Wave());
        Console.WriteLine(world.Table<MyGame.Note, int>().Find(0)?.Text);
        for (; !call.IsCompleted; await Task.Delay(10))
            world.Update();
        await call;
        """;

    [Fact]
    public async Task An_effect_survives_a_kill_and_no_file_for_clients_has_the_servers_code_or_settings()
    {
        using var maker = new Maker();
        using var service = new Receiver();
        using var http = new HttpClient { BaseAddress = new Uri(maker.Address) };
        await maker.NewGameAsync();
        await maker.ChangeAsync("MyGame.cs", _ => Rules);
        await maker.RunAsync("new", "classlib", "-n", "Vault");
        await maker.RunAsync("add", "MyGame", "reference", "Vault");
        await maker.ChangeAsync("../Vault/Class1.cs", _ => Vault);
        await File.WriteAllTextAsync(
            Path.Combine(maker.Game, "appsettings.json"),
            $$"""{ "Egregore": { "Url": "{{maker.Address}}", "Config": { "Webhook": "{{service.Url}}hush-url" } } }"""
        );
        using (var run = maker.Start("run"))
        {
            await run.WaitForOutputAsync(maker.Address);
            Assert.DoesNotContain("warning", run.Output, StringComparison.Ordinal);
            AssertClean(await http.GetByteArrayAsync("/_egregore/game/MyGame.dll"));
            await WriteAsync(maker, service, status: 200);
            await run.WaitForOutputAsync("announce: announced 1");
            await CheckNativeClientsAsync(maker);
        }

        await CheckHostsAsync(maker);
        await maker.PublishAsync("out");
        var files = Directory.GetFiles(Path.Combine(maker.Published, "wwwroot"), "*", SearchOption.AllDirectories);
        AssertClean(Path.Combine(maker.Published, "wwwroot"));
        Assert.DoesNotContain(files, file => file.Contains("System.Net.Http", StringComparison.Ordinal));
        string key;
        using (var server = maker.StartPublished("egregore.dll", "MyGame.dll"))
        {
            await server.WaitForOutputAsync(maker.Address);
            AssertClean(await http.GetByteArrayAsync("/_egregore/game/MyGame.dll"));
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

    /// <summary>Builds and publishes a C# client in several ways, and lets each result call the server.</summary>
    private static async Task CheckNativeClientsAsync(Maker maker)
    {
        var folder = Path.Combine(maker.Folder, "Desktop");
        await maker.NewClientAsync("net11.0", Client);
        Assert.DoesNotContain("warning", await maker.RunAsync("build", "Desktop"), StringComparison.Ordinal);
        await maker.RunAsync("publish", "Desktop", "--no-build", "-c", "Debug", "-o", "Desktop/bin/plain");
        string[] single = ["--use-current-runtime", "-p:UseAppHost=true", "-p:PublishSingleFile=true"];
        await maker.RunAsync(["publish", "Desktop", "-o", "Desktop/bin/single", "-p:PublishTrimmed=true", .. single]);
        foreach (var output in (string[])["bin/Debug/net11.0", "bin/plain", "bin/single"])
            AssertClean(Path.Combine(folder, output));
        AssertClean(folder);
        Assert.DoesNotContain("Desktop.deps.json", ShippedFiles.With("Vault.dll", Path.Combine(folder, "bin/plain")));

        Assert.Contains("shown-predicted", await maker.RunAsync("Desktop/bin/plain/Desktop.dll", maker.Address));
        using var bundle = new MakerCommand(maker.Folder, folder, [maker.Address], $"{folder}/bin/single/Desktop");
        await bundle.EndsAsync();
        Assert.Contains("shown-predicted", bundle.Output);
    }

    /// <summary>A program that runs a server has the whole game. One with local rooms lacks its secrets.</summary>
    private static async Task CheckHostsAsync(Maker maker)
    {
        (string Package, string Program, bool IsWarned)[] hosts =
        [
            ("Egregore.Hosts.Native", "", true),
            ("Egregore.Testing", "_ = new Egregore.Testing.TestWorld<MyGame>();", false),
            ("Egregore.Server", "_ = new Egregore.Server.ServerOptions();", false),
        ];
        var output = Path.Combine(maker.Folder, "Desktop/bin/Debug/net11.0");
        foreach (var (package, program, isWarned) in hosts)
        {
            await maker.NewClientAsync("net11.0", Client + program, package: package);
            var log = await maker.RunAsync("build", "Desktop", "-p:TreatWarningsAsErrors=true");
            Assert.Equal(isWarned, log.Contains("warning EGWHOLE", StringComparison.Ordinal));
            Assert.Equal(["MyGame.dll"], ShippedFiles.With("hush-reducer", output));
            Assert.Equal(isWarned ? [] : ["appsettings.json"], ShippedFiles.With("hush-url", output));
            Assert.Equal(isWarned ? [] : ["MyGame.dll"], ShippedFiles.With("hush-class", output));
            Assert.Equal(isWarned ? [] : ["Vault.dll"], ShippedFiles.With("hush-library", output));
            Assert.Equal(!isWarned, ShippedFiles.With("Vault.dll", output).Contains("Desktop.deps.json"));
        }

        // Nothing of it stays behind.
        await maker.NewClientAsync("net11.0", Client);
        await maker.RunAsync("build", "Desktop");
        AssertClean(output);
    }

    private static void AssertClean(byte[] file)
    {
        Assert.True(ShippedFiles.Has(file, "shown-predicted"));
        Assert.False(ShippedFiles.Has(file, "hush-"));
    }

    private static void AssertClean(string folder)
    {
        Assert.NotEmpty(ShippedFiles.With("shown-predicted", folder));
        Assert.Empty(ShippedFiles.With("hush-", folder));
    }
}
