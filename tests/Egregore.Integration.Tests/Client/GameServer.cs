using System.Diagnostics;
using Egregore.Server;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Client.Tests;

/// <summary>Runs a server on a free port, and drives the frames of its clients.</summary>
internal sealed class GameServer(Func<Game> game, Func<ServerOptions, ServerOptions> change, TimeProvider time)
    : IAsyncDisposable
{
    private const string ApiKey = "the-operators-key-for-all-tests";

    private readonly string _folder = Directory.CreateTempSubdirectory("egregore-client-").FullName;
    private EgregoreServer? _server;

    public Uri Address { get; private set; } = new("http://127.0.0.1:0");

    public EgregoreWorlds Worlds => _server!.Services.GetRequiredService<EgregoreWorlds>();

    /// <param name="game">Creates a game for the server and for each client; CoinRush by default.</param>
    /// <param name="change">Changes the server's options.</param>
    /// <param name="time">The clock of the server and its clients.</param>
    public static async Task<GameServer> StartAsync(
        Func<Game>? game = null,
        Func<ServerOptions, ServerOptions>? change = null,
        TimeProvider? time = null
    )
    {
        var server = new GameServer(
            game ?? (() => new CoinRush()),
            change ?? (options => options),
            time ?? TimeProvider.System
        );
        await server.StartAgainAsync();
        return server;
    }

    /// <summary>Restarts the server on the same port, with the same data.</summary>
    public async Task StartAgainAsync()
    {
        var options = new ServerOptions
        {
            Url = Address.ToString(),
            DataFolder = Path.Combine(_folder, "data"),
            Log = false,
            ApiKeys = [new("operator", ApiKey)],
            PagesFolder = "",
            BrowserFolder = "",
        };
        _server = await EgregoreServer.StartAsync(game(), change(options), services => services.AddSingleton(time));
        Address = _server.Address;
    }

    /// <summary>Creates an HTTP client with an API key.</summary>
    public HttpClient NewOperator() =>
        new() { BaseAddress = Address, DefaultRequestHeaders = { Authorization = new("Bearer", ApiKey) } };

    public ValueTask StopAsync() => _server?.DisposeAsync() ?? ValueTask.CompletedTask;

    public Task<GameClient> JoinAsync(string name, GameClientOptions? options = null) =>
        GameClient.JoinAsync(Address, game(), (options ?? new GameClientOptions()) with { Name = name }, time);

    /// <summary>The path of a file next to the server's data, which is deleted with that data.</summary>
    public string FileOf(string name) => Path.Combine(_folder, name);

    /// <summary>Runs the clients' frames until a condition holds.</summary>
    public static async Task UntilAsync(Func<bool> condition, GameClient[] clients, int seconds = 60)
    {
        var clock = Stopwatch.StartNew();
        while (!condition())
        {
            Assert.True(clock.Elapsed.TotalSeconds < seconds, $"timed out after {seconds} s");
            foreach (var client in clients)
                client.Update();
            await Task.Delay(5);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Directory.Delete(_folder, recursive: true);
    }
}
