using System.Runtime.Versioning;
using System.Text.Json;
using Egregore.Bench.Banking;
using Egregore.Tools.Bench.Net;

namespace Egregore.Tools.Bench.Load;

/// <summary>Tellers who keep a bank as busy as it can be.</summary>
[SupportedOSPlatform("linux")]
internal sealed class Transfers : Scenario
{
    public override string Title => nameof(Bank);

    public override int TickRateHz => 20;

    public override int FirstLoad => Bank.Tellers;

    public override bool StopsWhenLate => false;

    /// <summary>The time from each call until its answer, since the step began.</summary>
    public Durations Latencies { get; } = new();

    public override string[] Command(string folder) => OurServer(nameof(Bank), folder);

    public override async Task<LightClient> JoinAsync(LoadedServer server, int index, CancellationToken cancellation)
    {
        var ticket = await LogInAsync(server, cancellation);
        return new Teller(await ConnectAsync(server, "/ws", index), ticket, index, Latencies);
    }

    public override Task BeginStepAsync(CancellationToken cancellation)
    {
        Latencies.Take();
        return Task.CompletedTask;
    }

    /// <summary>Kills the busy server, starts it again, and counts the acknowledged calls that it has lost.</summary>
    /// <exception cref="BenchException">A transfer was stored in part.</exception>
    public static async Task<long> CountLostAsync(LoadedServer server, LightCrowd crowd, CancellationToken cancellation)
    {
        await server.StartAsync(cancellation);
        await server.Process.WriteAsync(LoadProgram.Audit);
        var line = await server.Process.ReadAsync("[", NetProgram.WaitTimeout, cancellation);
        var coins = JsonSerializer.Deserialize<long[]>(line)!;
        if (coins[^1] != 0)
            throw new BenchException($"after kill -9, the accounts add up to {coins[^1]} coins instead of 0.");
        return crowd.Inspect(clients =>
            clients.Cast<Teller>().Sum(one => Math.Max(0, one.Answers + coins[one.Account]))
        );
    }
}
