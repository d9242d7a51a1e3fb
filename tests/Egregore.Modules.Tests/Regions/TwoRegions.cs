using Egregore.Server;
using Egregore.Server.Identity;
using Egregore.Server.Regions;
using Egregore.Tools.Bench.Nodes;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Regions.Tests;

/// <summary>Two real servers on loopback: the home region <c>eu</c>, and <c>us</c>.</summary>
internal sealed class TwoRegions(Func<Game> newGame, params string[] homeSettings) : IAsyncDisposable
{
    public const string ApiKey = "a-key-of-the-operator-for-tests";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-regions-");
    private readonly Dictionary<string, EgregoreServer> _running = [];

    public Uri Eu { get; } = new($"http://127.0.0.1:{Postgres.FreePort()}/");

    public Uri Us { get; } = new($"http://127.0.0.1:{Postgres.FreePort()}/");

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public string Key => SigningKey.ExportForRegions(PathOf("eu"))!;

    public string[] AsDistant => [$"Regions:Home={Eu}", "Regions:Name=us", $"Regions:Key={Key}"];

    public static async Task UntilAsync(Func<Task<bool>> holds)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (!await holds())
            await Task.Delay(50, limit.Token);
    }

    public string PathOf(string name) => Path.Combine(_folder.FullName, name);

    public T Get<T>(string region)
        where T : notnull => _running[region].Services.GetRequiredService<T>();

    public async Task StartAsync()
    {
        await StartHomeAsync();
        await StartAsync("us", Us, AsDistant);
        await UntilAsync(() => Task.FromResult(Get<RegionUpkeep>("us").Problem is null));
    }

    public Task StartHomeAsync() =>
        StartAsync("eu", Eu, [$"Regions:List:0=eu={Eu}", $"Regions:List:1=us={Us}", .. homeSettings]);

    /// <summary>Starts a server on a region's data folder.</summary>
    public async Task StartAsync(string region, Uri url, params string[] settings)
    {
        string[] all = [$"Url={url}", $"DataFolder={PathOf(region)}", .. settings];
        var configuration = new ConfigurationBuilder().AddCommandLine([.. all.Select(one => "Egregore:" + one)]);
        var options = ServerOptions.Read(configuration.Build(), ServerModules.Of(newGame()), "");
        _running[region] = await EgregoreServer.StartAsync(
            newGame(),
            options with
            {
                Log = false,
                ApiKeys = [new("operator", ApiKey)],
            },
            services => services.AddSingleton(Time)
        );
    }

    public async Task StopAsync(string region)
    {
        if (_running.Remove(region, out var server))
            await server.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync("us");
        await StopAsync("eu");
        _folder.Delete(recursive: true);
    }
}
