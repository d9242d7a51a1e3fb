using System.Net.WebSockets;
using System.Text;
using Egregore.Cli.Dev;
using Egregore.Server;

namespace Egregore.EndToEnd.Tests;

/// <summary>Attacks the socket of <c>egregore dev</c> as a program would, which can send any header, or none.</summary>
public sealed class DevPagesTests : IAsyncLifetime, IDisposable
{
    private const string Key = "the-operators-key-for-all-tests";
    private const string Source = "var password = 42;";

    private readonly string _folder = Directory.CreateTempSubdirectory("egregore-dev-").FullName;
    private readonly DevPages _pages = new("");
    private EgregoreServer _server = null!;

    [Theory]
    [InlineData("", false)]
    [InlineData("", true)]
    [InlineData("?key=a-guess-that-is-long-enough-too", true)]
    public async Task Only_a_page_with_the_key_resets_the_data(string query, bool namesOrigin)
    {
        var origin = _server.Address.GetLeftPart(UriPartial.Authority);
        using var stranger = await ConnectAsync(query, namesOrigin ? ("Origin", origin) : null);
        await SendAsync(stranger, """{ "reset": true }""");
        // The server ends a socket that sends no request, and has read the earlier message by then.
        await SendAsync(stranger, "!");
        await Assert.ThrowsAsync<WebSocketException>(async () =>
        {
            while (true)
                await ReceiveAsync(stranger);
        });

        using var maker = await ConnectAsync($"?key={Key}", header: null);
        await SendAsync(maker, """{ "bots": 2 }""");
        Assert.Equal(new PageRequest(Bots: 2), await _pages.Requests.ReadAsync().AsTask().WaitAsync(Patience.Time));
    }

    [Theory]
    [InlineData("", false)]
    [InlineData($"?key={Key}", true)]
    public async Task Another_machine_reads_the_source_lines_of_an_error_only_with_the_key(string query, bool reads)
    {
        _pages.Show(new Problem("The game does not compile.", Source));
        using var socket = await ConnectAsync(query, ("X-Forwarded-For", "192.168.1.7"));

        var state = await ReceiveAsync(socket);

        Assert.Contains("does not compile", state, StringComparison.Ordinal);
        Assert.Equal(reads, state.Contains(Source, StringComparison.Ordinal));
    }

    public async Task InitializeAsync()
    {
        var options = new ServerOptions
        {
            Url = "http://127.0.0.1:0",
            DataFolder = _folder,
            Log = false,
            PagesFolder = "",
            BrowserFolder = "",
            ApiKeys = [new("operator", Key)],
        };
        _server = await EgregoreServer.StartAsync(new Empty(), options, _pages.AddTo);
    }

    public async Task DisposeAsync()
    {
        await _server.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    public void Dispose() => _pages.Dispose();

    private static Task SendAsync(ClientWebSocket socket, string text) =>
        socket.SendAsync(Encoding.UTF8.GetBytes(text), WebSocketMessageType.Text, true, CancellationToken.None);

    private static async Task<string> ReceiveAsync(ClientWebSocket socket)
    {
        var buffer = new byte[4_096];
        var received = await socket.ReceiveAsync(buffer, CancellationToken.None).WaitAsync(Patience.Time);
        return Encoding.UTF8.GetString(buffer, 0, received.Count);
    }

    private async Task<ClientWebSocket> ConnectAsync(string query, (string Name, string Value)? header)
    {
        var socket = new ClientWebSocket();
        if (header is var (name, value))
            socket.Options.SetRequestHeader(name, value);
        await socket.ConnectAsync(new($"ws://{_server.Address.Authority}/_egregore/dev/socket{query}"), default);
        return socket;
    }

    private sealed class Empty : Game
    {
        protected override void Register(World.WorldBuilder world) { }
    }
}
