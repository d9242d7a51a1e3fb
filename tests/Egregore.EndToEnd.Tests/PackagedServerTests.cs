using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Text;
using Egregore.Helpers;

namespace Egregore.EndToEnd.Tests;

/// <summary>The server as the package has it, which differs from the one that a clone builds.</summary>
[Trait("Suite", "Full")]
[Collection(nameof(Alone))]
public sealed class PackagedServerTests : IAsyncLifetime, IDisposable
{
    private const string Listens = "Open it in two windows";
    private const string Missing = "Wasmtime's native library is missing";

    private readonly Maker _maker = new();
    private readonly HttpClient _http = new();

    public async Task InitializeAsync()
    {
        _http.BaseAddress = new Uri(_maker.Address);
        await _maker.RunAsync("new", "install", Maker.Package("Egregore.Templates"));
        await _maker.RunAsync("new", "egregore", "-n", "MyGame");
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose()
    {
        _http.Dispose();
        _maker.Dispose();
    }

    [Fact]
    public async Task Without_Wasmtime_the_server_and_lend_say_what_is_missing()
    {
        const string Key = "the-api-key-of-the-packaged-server";
        _maker.Variables["EGREGORE_API_KEYS"] = "tests=" + Key;
        _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", Key);
        using var server = _maker.Start("run", "--", "--url", _maker.Address);
        await server.SaysAsync(Listens);

        using var task = await _http.PostAsJsonAsync("api/tasks", new TaskSubmitted(new('0', 64), "AA==", null, null));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, task.StatusCode);
        Assert.Contains("native library is missing", await task.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        using var health = await _http.GetAsync("health");
        Assert.Equal(HttpStatusCode.OK, health.StatusCode);

        using var lend = _maker.Start("../packages/egregore/0.1.0/host/egregore.dll", "lend", _maker.Address);
        await lend.SaysAsync("error: " + Missing);
    }

    [Fact]
    public async Task A_game_keeps_its_own_version_of_a_library_that_the_server_has_too()
    {
        await _maker.RunAsync("new", "classlib", "-n", "QRCoder");
        await _maker.RunAsync("add", "MyGame", "reference", "QRCoder");
        await _maker.ChangeAsync("../QRCoder/QRCoder.csproj", text =>
            text.Replace("<Nullable>", "<Version>99.0.0</Version><Nullable>", StringComparison.Ordinal)
        );
        await _maker.ChangeAsync("MyGame.cs", text =>
            text[..text.LastIndexOf('}')] + "public MyGame() => Console.WriteLine(new QRCoder.Class1());\n}\n"
        );
        using (var server = _maker.Start("run", "--", "--url", _maker.Address))
        {
            await server.SaysAsync("QRCoder.Class1");
            await server.SaysAsync(Listens);
            using var served = new PEReader([.. await _http.GetByteArrayAsync("_egregore/game/QRCoder.dll")]);
            Assert.Equal(99, served.GetMetadataReader().GetAssemblyDefinition().Version.Major);
        }

        // Between two publishes only the library changes. The game's assembly stays the same.
        await _maker.RunAsync("publish", "MyGame", "-o", "first");
        await _maker.ChangeAsync("../QRCoder/Class1.cs", text =>
            text[..text.LastIndexOf('}')] + "public Class1() => Console.Write(\"rebuilt \"); }"
        );
        await _maker.PublishAsync("server");
        using var published = _maker.StartPublished("egregore.dll", "serve", "MyGame.dll", "--url", _maker.Address);
        await published.SaysAsync("rebuilt QRCoder.Class1");
        await published.SaysAsync(Listens);
        var inBrowser = Directory.GetFiles(Path.Combine(_maker.Published, "wwwroot", "_egregore"), "QRCoder*.wasm");
        Assert.True(File.ReadAllBytes(inBrowser.Single()).AsSpan().IndexOf(Encoding.Unicode.GetBytes("rebuilt")) >= 0);
    }
}
