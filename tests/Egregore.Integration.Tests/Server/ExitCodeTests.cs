using Egregore.Client;
using Egregore.EndToEnd.Tests;
using Egregore.Faults.Tests;
using Egregore.Server.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Egregore.Server.Tests;

/// <summary>A service manager restarts only a server that exits with a failure.</summary>
[Trait("Suite", "Full")]
public sealed class ExitCodeTests
{
    [Fact]
    public async Task A_main_world_that_cannot_recover_ends_the_process_with_70()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Brittle", "tests/games"));
        using var ada = await GameClient.JoinAsync(new(server.Address), new Brittle(), new() { Direct = false });

        _ = ada.CallAsync(Brittle.Calls.Doom());
        var exited = server.WaitForExitAsync();
        await Client.Tests.GameServer.UntilAsync(() => exited.IsCompleted, [ada], seconds: 120);

        Assert.Equal(70, await exited);
        Assert.Contains(Brittle.Bug, server.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_background_service_that_fails_ends_a_games_own_host_with_70()
    {
        string[] arguments = [typeof(FailingHost).Assembly.Location, nameof(FailingHost)];
        using var host = System.Diagnostics.Process.Start("dotnet", arguments);

        await host.WaitForExitAsync().WaitAsync(Patience.Time);

        Assert.Equal(70, host.ExitCode);
    }
}

/// <summary>A program that starts the default server from code, with a background service that fails.</summary>
internal sealed class FailingHost : BackgroundService
{
    private static readonly TaskCompletionSource Started = new();

    public static async Task RunAsync()
    {
        await using var server = await TestServer.StartAsync(configure: services =>
            services.AddHostedService<FailingHost>()
        );
        Started.SetResult();
        await server.Server.WaitForShutdownAsync();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await Started.Task;
        throw new InvalidOperationException(Brittle.Bug);
    }
}
