using System.Runtime.CompilerServices;
using Egregore.Simulation.Npcs;

namespace Egregore.Bench;

/// <summary>
/// What NPCs cost the server. The production core runs a town on a virtual clock, with its journal in memory and no
/// player in sight.
/// </summary>
public sealed class NpcsArea : IBenchArea
{
    private const int Npcs = 1_000;
    private const int Hosts = 50;
    private const int WarmUpSeconds = 10;
    private const int Seconds = 30;

    /// <inheritdoc/>
    public string Name => "npcs";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new("1,000 NPCs that walk and think, on the server and on 50 hosts", "nothing", Seconds: 30);

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        List<Cost> fast = [],
            alone = [],
            helped = [];
        // The first round compiles the code.
        for (var round = 0; round <= context.Repeats; round++)
        {
            fast.Add(await Task.Run(() => Run(thinkMs: 50, hosts: 0), cancellation).ConfigureAwait(false));
            alone.Add(Run(thinkMs: 250, hosts: 0));
            helped.Add(Run(thinkMs: 250, Hosts));
        }

        yield return Measure.Alone(
            "npcs.per_core",
            "NPCs",
            Of(fast, cost => Npcs / cost.Cores),
            "that walk and think at 20 Hz, with their paths, calls and memories"
        );
        yield return Measure.Alone(
            "npcs.memory_kb",
            "KB",
            Of(helped, cost => cost.Bytes / 1_024.0 / Npcs),
            "of the heap for each NPC, including its share of the world, its journal and its host's cache"
        );
        yield return Measure.Alone(
            "npcs.offloaded",
            "share",
            Of(helped, cost => cost.Offloaded),
            $"of the thoughts, 4 a second, that {Hosts} untrusted hosts run and the server does not repeat"
        );
        yield return Measure.Alone(
            "npcs.server_saving",
            "x",
            Figure.Of(alone.Zip(helped, (without, with) => without.Cores / with.Cores).Skip(1)),
            "the server's CPU without hosts over that with them, including audits and steps, but not sockets"
        );

        static Figure Of(List<Cost> rounds, Func<Cost, double> figure) => Figure.Of(rounds.Skip(1).Select(figure));
    }

    private static Cost Run(int thinkMs, int hosts)
    {
        var bytes = GC.GetTotalMemory(forceFullCollection: true);
        var town = new HamletWorld(seed: 1, Npcs, thinkMs);
        for (var i = 0; i < hosts; i++)
            town.AddHost(2 * Npcs / hosts);
        town.Advance(WarmUpSeconds);
        var (time, thoughts) = (Environment.CpuUsage.TotalTime - town.HostTime, town.Thoughts);
        town.Advance(Seconds);
        var cores = (Environment.CpuUsage.TotalTime - town.HostTime - time).TotalSeconds / Seconds;
        bytes = GC.GetTotalMemory(forceFullCollection: true) - bytes;
        var (onServer, all) = (town.Thoughts.OnServer - thoughts.OnServer, town.Thoughts.All - thoughts.All);
        return new Cost(cores, bytes, 1 - (onServer / (double)all));
    }

    private sealed record Cost(double Cores, long Bytes, double Offloaded);
}
