using System.Net;
using System.Net.Sockets;
using Egregore.Npcs.Server;
using Egregore.Server;
using Egregore.Server.Access;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs.Tests;

/// <summary>The host of <c>egregore npcs</c> and a real server, over a WebSocket.</summary>
public sealed class MachineTests
{
    private const string Key = "a-key-of-a-worker-for-tests";

    [Fact]
    public async Task A_server_that_accepts_the_connection_and_never_answers_is_reported()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var host = new MachineHost(typeof(Forge), _ => { })
        {
            Url = new Uri($"http://{silent.LocalEndpoint}"),
            Name = "test",
            Count = 1,
            ApiKey = Key,
            ConnectTimeout = TimeSpan.FromMilliseconds(100),
        };
        var error = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() => host.RunAsync(CancellationToken.None));
        Assert.EndsWith("the server is not responding", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task A_machine_with_a_key_runs_minds_until_it_dies()
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var folder = Directory.CreateTempSubdirectory("egregore-npcs-");
        var options = new ServerOptions
        {
            Url = "http://127.0.0.1:0",
            DataFolder = folder.FullName,
            Log = false,
            ApiKeys = [new ApiKey("worker", Key)],
        };
        // On a busy machine, one late thought would keep the smith on the server until her work is done.
        await using (var server = await EgregoreServer.StartAsync(new Forge { HostTimeoutMs = 10_000 }, options))
        {
            var worlds = (EgregoreWorlds)server.Services.GetService(typeof(EgregoreWorlds))!;
            Assert.Contains("the API key is unknown", await RefusalAsync("wrong"), StringComparison.Ordinal);

            using var kill = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token);
            var connected = new TaskCompletionSource();
            var running = Host(Key, _ => connected.TrySetResult()).RunAsync(kill.Token);
            await await Task.WhenAny(connected.Task, running);
            await worlds.CallAsync(Forge.Calls.Hire("smith", "Mira", Forge.Start));
            await UntilAsync(status => status is { Host: "machine test", Plan: ["forge"] });
            await kill.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
            await UntilAsync(status => status.Host == "server");

            MachineHost Host(string key, Action<string> log) =>
                new(typeof(Forge), log)
                {
                    Url = server.Address,
                    Name = "test",
                    Count = 10,
                    ApiKey = key,
                };

            async Task<string> RefusalAsync(string key) =>
                (
                    await Assert.ThrowsAsync<EgregoreEnvironmentException>(() =>
                        Host(key, _ => { }).RunAsync(timeout.Token)
                    )
                ).Message;

            async Task UntilAsync(Func<NpcStatus, bool> holds)
            {
                using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
                while (!(await worlds.RowsAsync<NpcStatus>()).Any(holds))
                    await timer.WaitForNextTickAsync(timeout.Token);
            }
        }

        folder.Delete(recursive: true);
    }
}
