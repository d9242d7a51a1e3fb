using Egregore.Npcs;
using Egregore.Npcs.Protocol;
using Egregore.Testing;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Simulation.Npcs;

/// <summary>The production server with a town of NPCs, and untrusted hosts on a virtual network.</summary>
public sealed class HamletWorld : IServiceProvider
{
    private const int SettledAtOnce = 500;

    private readonly NpcHostPool _pool = new();
    private readonly int _thinkMs;
    private readonly Database _tables;
    private Hamlet? _game;
    private int _hosts;

    /// <summary>Spawns the NPCs.</summary>
    public HamletWorld(ulong seed, int npcs, int thinkMs = 250)
    {
        _thinkMs = thinkMs;
        World = new TestWorld(() => _game = new Hamlet(_thinkMs), seed, new TestWorldOptions { Services = this });
        _tables = new Database(WorldDefinition.Of(new Hamlet(thinkMs)));
        for (var left = npcs; left > 0; left -= SettledAtOnce)
            World.Call(Hamlet.Calls.Settle(Math.Min(left, SettledAtOnce)));
    }

    /// <summary>The processor time that hosts have used.</summary>
    public TimeSpan HostTime { get; private set; }

    /// <summary>The thoughts that the server has run, including audits, and all that have been applied.</summary>
    public (long OnServer, long All) Thoughts =>
        (
            Npcs.Counters.ServerThoughts + Npcs.Counters.Audits,
            Npcs.Counters.ServerThoughts + Npcs.Counters.HostThoughts
        );

    internal TestWorld World { get; }

    internal NpcWorld Npcs => _game!.Module.World!;

    /// <summary>Lets virtual time pass.</summary>
    public void Advance(double seconds) => World.Advance(seconds);

    /// <summary>Adds an honest host with a one-way delay of 20 ms.</summary>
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
            }
        );

    object? IServiceProvider.GetService(Type serviceType) => serviceType == typeof(NpcHostPool) ? _pool : null;

    /// <param name="capacity">The most minds that it runs.</param>
    /// <param name="delayMs">Asked for each message. Messages keep their order.</param>
    /// <param name="answer">Takes the server's message and an honest runner; null: no answer.</param>
    internal HostLink AddHost(int capacity, Func<double> delayMs, Func<byte[], MindHost, byte[]?> answer)
    {
        var (minds, clock) = (new MindHost(_tables), World.Clock);
        var (downUs, upUs) = (0L, 0L);
        HostLink link = null!;
        link = new HostLink($"machine {++_hosts}", isTrusted: false, message =>
        {
            clock.At(downUs = Math.Max(downUs, clock.NowUs + (long)(delayMs() * 1_000)), () =>
            {
                if (answer(message, minds) is { } bytes)
                {
                    clock.At(upUs = Math.Max(upUs, clock.NowUs + (long)(delayMs() * 1_000)), () =>
                        _pool.Receive(link, bytes)
                    );
                }
            });
            return true;
        }) { Capacity = capacity };
        _pool.TryAdd(link, int.MaxValue);
        return link;
    }
}
