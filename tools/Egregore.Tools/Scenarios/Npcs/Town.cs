using Egregore.Npcs;
using Egregore.Npcs.Protocol;
using Egregore.Testing;
using Egregore.Wire;
using Egregore.World;
using VoxelArena;

namespace Egregore.Scenarios.Npcs;

/// <summary>The production server with many NPCs, and hosts on a virtual network.</summary>
public sealed class Town : IServiceProvider
{
    private const int SettledAtOnce = 500;

    private readonly NpcHostPool _pool = new();
    private readonly Database _tables;
    private int _hosts;

    private Town(Func<Game> newGame, ulong seed)
    {
        // Hosts that lie or are late are logged as failures, and callers check the log.
        World = new TestWorld(newGame, seed, new TestWorldOptions { Services = this }) { ExpectsExceptions = true };
        _tables = new Database(WorldDefinition.Of(newGame()));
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

    internal NpcWorld Npcs => Module.World!;

    private NpcsModule Module => field ??= NpcsModule.Of(World.World(null).Transactor.Definition);

    /// <summary>The arena's village at 02:00, with 111 times its nine inhabitants, and a raid of six.</summary>
    /// <param name="thinkMs">
    /// Replaces the time between two thoughts of every kind. Null keeps the arena's values.
    /// </param>
    public static Town OfVillage(int? thinkMs)
    {
        var town = new Town(() => new VoxelArenaGame(), seed: 1);
        // Only players attract a raid. They leave, because their clients would use this process's time.
        var players = Enumerable.Range(1, 5).Select(i => town.World.Join($"Player {i}")).ToList();
        town.World.AdvanceUntil(() => town.Count > 0);
        town.World.Call(VoxelArenaGame.Calls.SetHour(2));
        town.World.AdvanceUntil(() => town.World.Rows<VoxelArenaGame.Creature>().Count > 0);
        players.ForEach(player => player.Leave());
        town.World.Call(VoxelArenaGame.Calls.CrowdVillage(times: 110));
        foreach (var kind in town.Module.Kinds)
            typeof(NpcKind).GetProperty(nameof(kind.ThinkMs))!.SetValue(kind, thinkMs ?? kind.ThinkMs);
        return town;
    }

    /// <summary>Lets virtual time pass.</summary>
    public void Advance(double seconds) => World.Advance(seconds);

    /// <summary>Adds a trusted host with a one-way delay of 20 ms.</summary>
    public void AddHost(int capacity) =>
        AddHost(
            capacity,
            () => 20,
            (percepts, minds) =>
            {
                var before = Environment.CpuUsage.TotalTime;
                Percepts.TryRead(percepts, out var read);
                var answer = minds.Answer(read!).ToArray();
                HostTime += Environment.CpuUsage.TotalTime - before;
                return answer;
            },
            isTrusted: true
        );

    object? IServiceProvider.GetService(Type serviceType) => serviceType == typeof(NpcHostPool) ? _pool : null;

    internal static Town OfHamlet(ulong seed, int npcs)
    {
        var town = new Town(() => new Hamlet(), seed);
        for (var left = npcs; left > 0; left -= SettledAtOnce)
            town.World.Call(Hamlet.Calls.Settle(Math.Min(left, SettledAtOnce)));
        return town;
    }

    /// <param name="capacity">The maximum number of minds that the host runs.</param>
    /// <param name="delayMs">Returns the delay of each message. Messages keep their order.</param>
    /// <param name="answer">
    /// Computes the answer from the server's message and an honest runner; returns null for no answer.
    /// </param>
    /// <param name="isTrusted">Whether it has an API key.</param>
    internal HostLink AddHost(
        int capacity,
        Func<double> delayMs,
        Func<byte[], MindHost, byte[]?> answer,
        bool isTrusted = false
    )
    {
        var (minds, clock) = (new MindHost(_tables), World.Clock);
        var (downUs, upUs) = (0L, 0L);
        HostLink link = null!;
        link = new HostLink($"machine {++_hosts}", isTrusted, message =>
        {
            clock.At(downUs = Math.Max(downUs, clock.NowUs + (long)(delayMs() * 1_000)), () =>
            {
                if (answer(message, minds) is { } bytes)
                {
                    clock.At(upUs = Math.Max(upUs, clock.NowUs + (long)(delayMs() * 1_000)), () => link.Receive(bytes));
                }
            });
            return true;
        }) { Capacity = capacity };
        _pool.Add(link);
        return link;
    }
}
