using System.Diagnostics;
using Egregore.Server;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Client.Tests;

/// <summary>A server on a free port, and the frames of the programs that play on it.</summary>
internal sealed class GameServer(Func<Game> game, Func<ServerOptions, ServerOptions> change, TimeProvider time)
    : IAsyncDisposable
{
    private const string ApiKey = "the-operators-key-for-all-tests";

    private readonly string _folder = Directory.CreateTempSubdirectory("egregore-client-").FullName;
    private EgregoreServer? _server;

    public Uri Address { get; private set; } = new("http://127.0.0.1:0");

    public EgregoreWorlds Worlds => _server!.Services.GetRequiredService<EgregoreWorlds>();

    /// <param name="game">Makes one for the server, and one for each client; CoinRush by default.</param>
    /// <param name="change">Its settings.</param>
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

    /// <summary>On the same port, with the same data.</summary>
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

    /// <summary>A client with an API key.</summary>
    public HttpClient NewOperator() =>
        new() { BaseAddress = Address, DefaultRequestHeaders = { Authorization = new("Bearer", ApiKey) } };

    public ValueTask StopAsync() => _server?.DisposeAsync() ?? ValueTask.CompletedTask;

    public Task<GameClient> JoinAsync(string name, GameClientOptions? options = null) =>
        GameClient.JoinAsync(Address, game(), (options ?? new GameClientOptions()) with { Name = name }, time);

    /// <summary>A file beside the server's data, which goes with it.</summary>
    public string FileOf(string name) => Path.Combine(_folder, name);

    /// <summary>The clients' programs draw frames until something is so.</summary>
    public static async Task UntilAsync(Func<bool> isSo, GameClient[] clients, int seconds = 60)
    {
        var clock = Stopwatch.StartNew();
        while (!isSo())
        {
            Assert.True(clock.Elapsed.TotalSeconds < seconds, $"not so after {seconds} s");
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
