using Egregore.Judges;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Simulation.Immunity;

/// <summary>
/// Players who walk, watch each other and cheat, over links that lose and delay, with the production types of
/// <c>Egregore.Immunity</c>. One thread, no clock: time is the queue's.
/// </summary>
public sealed partial class ImmunityRun
{
    private const long HourMs = 3_600_000;
    private const long StartMs = 1_000 * HourMs;
    private const long StartUs = StartMs * 1_000;
    private const int OrderBits = 20;
    private const int ResendMs = 200;

    private readonly ImmunitySettings _settings;
    private readonly SimulationSettings _links;
    private readonly PriorityQueue<Action, long> _queue = new();
    private readonly ArenaRules _rules = new();
    private readonly Database _world = new(WorldDefinition.Of(new NoGame()));
    private readonly TrustBook _trust = new(new TrustOptions());
    private readonly PenaltyBook _penalties = new(new PenaltyOptions());
    private readonly CourtOptions _courtOptions = new();
    private readonly Court _court;
    private readonly VirtualPlayer[] _players;
    private readonly VirtualKey[] _sybils;
    private readonly List<VirtualPlayer> _gone = [];
    private readonly ImmunityResult _result = new();
    private SimulationRandom _random;
    private SimulationRandom _spotChecks;
    private ulong _keys;
    private long _order;
    private long _nowUs = StartUs;

    private ImmunityRun(ImmunitySettings settings)
    {
        _settings = settings;
        _random = new SimulationRandom(settings.Seed);
        _spotChecks = new SimulationRandom(~settings.Seed);
        // Each pair has a way of 20 to 40 ms; jitter comes on top.
        _links = new SimulationSettings
        {
            Seed = settings.Seed,
            JitterMs = settings.JitterMs,
            LatencyMaxMs = 40 + settings.JitterMs,
            ServerLatencyMs = 30,
        };
        _court = new Court(_trust, _penalties, _courtOptions);
        _players = new VirtualPlayer[settings.Peers];
        _sybils = [.. Enumerable.Range(0, settings.Sybils).Select(_ => new VirtualKey(settings.Seed, ++_keys))];
    }

    private long NowMs => _nowUs / 1_000;

    /// <summary>Runs it.</summary>
    public static ImmunityResult Run(ImmunitySettings settings, CancellationToken cancel = default)
    {
        var run = new ImmunityRun(settings);
        run.Populate();
        run.Slander();
        run.NotePenalties();
        run.RunUntil(run._nowUs + (settings.Seconds * 1_000_000L), cancel);
        return run.Finish();
    }

    private void RunUntil(long endUs, CancellationToken cancel)
    {
        while (_nowUs < endUs && _queue.TryDequeue(out var action, out var due))
        {
            _nowUs = StartUs + (due >> OrderBits);
            action();
            if ((_order & 0xFFFF) == 0)
                cancel.ThrowIfCancellationRequested();
        }
    }

    /// <summary>What is due in the same microsecond comes in the order in which it was added.</summary>
    private void In(long us, Action action) =>
        _queue.Enqueue(action, ((_nowUs + us - StartUs) << OrderBits) | (_order++ & ((1 << OrderBits) - 1)));

    /// <summary>One way between two players; null: truth.</summary>
    private long PathUs(VirtualPlayer? from, VirtualPlayer? to) =>
        from is null || to is null
            ? LinkModel.ServerLegUs(_links, ref _random)
            : LinkModel.PathUs(_links, from.Index, to.Index, ref _random);

    /// <summary>Sent again until it arrives.</summary>
    private void SendReliably(VirtualPlayer? from, VirtualPlayer? to, Action action)
    {
        var us = PathUs(from, to);
        for (var wait = ResendMs * 1_000L; _random.Chance(_settings.Loss); wait *= 2)
            us += wait;
        In(us, action);
    }

    private sealed class NoGame : Game
    {
        public override string Name => "immunity";

        protected override void Register(WorldBuilder world) { }
    }
}
