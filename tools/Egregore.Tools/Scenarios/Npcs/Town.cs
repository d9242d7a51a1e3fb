using Egregore.Npcs;
using Egregore.Tasks;
using Egregore.Tasks.Work;
using Egregore.Testing;
using VoxelArena;

namespace Egregore.Tools.Scenarios.Npcs;

/// <summary>The production server with many NPCs, and helpers on a virtual network.</summary>
public sealed class Town : IServiceProvider
{
    private const int SettledAtOnce = 500;

    private readonly WorkOptions _work;

    private Town(Func<Game> newGame, ulong seed, WorkOptions work)
    {
        _work = work;
        // Callers check the log.
        World = new TestWorld(newGame, seed, new TestWorldOptions { Services = this }) { ExpectsExceptions = true };
    }

    /// <summary>The number of NPCs.</summary>
    public int Count => World.Rows<NpcsModule.Npc>().Count;

    /// <summary>The server's warnings, such as a mind's exceptions.</summary>
    public IReadOnlyCollection<string> Log => World.Log;

    /// <summary>The processor time that hosts have used.</summary>
    public TimeSpan HostTime { get; private set; }

    /// <summary>The thoughts that the server has run, including audits, and all that have been applied.</summary>
    public (long OnServer, long All) Thoughts =>
        (
            Npcs.Counters.ServerThoughts + Npcs.Counters.Audits,
            Npcs.Counters.ServerThoughts + Npcs.Counters.HostThoughts
        );

    internal TestWorld World { get; }

    internal TestHelpers Helpers => World.Service<TestHelpers>();

    internal NpcWorld Npcs => Module.World!;

    private NpcsModule Module => field ??= NpcsModule.Of(World.World(null).Transactor.Definition);

    /// <summary>The arena's village at 02:00, with 111 times its nine inhabitants, and a raid of six.</summary>
    public static Town OfVillage()
    {
        var town = new Town(() => new VoxelArenaGame(), seed: 1, new WorkOptions());
        // Only players attract a raid. They leave, because their clients would use this process's time.
        var players = Enumerable.Range(1, 5).Select(i => town.World.Join($"Player {i}")).ToList();
        town.World.AdvanceUntil(() => town.Count > 0);
        town.World.Call(VillageLife.Calls.SetHour(2));
        town.World.AdvanceUntil(() => town.World.Rows<Fighting.Creature>().Count > 0);
        players.ForEach(player => player.Leave());
        town.World.Call(VillageLife.Calls.CrowdVillage(times: 110));
        return town;
    }

    /// <summary>Lets virtual time pass.</summary>
    public void Advance(double seconds) => World.Advance(seconds);

    /// <summary>Adds a cloud worker with a one-way delay of 20 ms.</summary>
    public void AddHost() =>
        Helpers.Add(isCloud: true).Intercept = run =>
        {
            var before = Environment.CpuUsage.TotalTime;
            var result = run();
            HostTime += Environment.CpuUsage.TotalTime - before;
            return result;
        };

    object? IServiceProvider.GetService(Type serviceType) => serviceType == typeof(WorkOptions) ? _work : null;

    internal static Town OfHamlet(ulong seed, int npcs)
    {
        // These minds are cheap, so they would otherwise stay on the server.
        var town = new Town(() => new Hamlet(), seed, new WorkOptions { SendFuel = 0 });
        for (var left = npcs; left > 0; left -= SettledAtOnce)
            town.World.Call(Hamlet.Calls.Settle(Math.Min(left, SettledAtOnce)));
        return town;
    }
}
