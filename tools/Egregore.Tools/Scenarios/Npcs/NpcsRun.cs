using Egregore.Npcs;
using Egregore.Npcs.Protocol;
using Egregore.Protocol;
using Egregore.Tasks;
using Decisions = Egregore.Npcs.Protocol.Decisions;

namespace Egregore.Tools.Scenarios.Npcs;

/// <summary>The settings of <c>simulate npcs</c>.</summary>
public sealed record NpcsSettings
{
    private static readonly Knobs<NpcsSettings> s_knobs = new(
        "simulate npcs",
        (settings, seed) => settings with { Seed = seed },
        new("npcs", s => s.Npcs, (s, value) => s with { Npcs = (int)value }),
        new("hosts", s => s.Hosts, (s, value) => s with { Hosts = (int)value }),
        new("seconds", s => s.Seconds, (s, value) => s with { Seconds = (int)value }),
        new("liars", s => s.Liars, (s, value) => s with { Liars = value }),
        new("stay", s => s.StaySeconds, (s, value) => s with { StaySeconds = value })
    );

    /// <summary>The seed for all random choices.</summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>The number of NPCs, 1 to 20,000.</summary>
    public int Npcs { get; init; } = 1_000;

    /// <summary>The number of concurrent hosts, 1 to 1,000.</summary>
    public int Hosts { get; init; } = 50;

    /// <summary>The virtual time, 1 to 3,600 seconds.</summary>
    public int Seconds { get; init; } = 30;

    /// <summary>The share of new hosts that lie.</summary>
    public double Liars { get; init; } = 0.3;

    /// <summary>How long a host stays on average, at least 1 second.</summary>
    public double StaySeconds { get; init; } = 20;

    /// <summary>Parses options. Returns false with an error message if one is invalid.</summary>
    public static bool TryParse(IReadOnlyList<string> arguments, out NpcsSettings settings, out string error)
    {
        settings = new NpcsSettings();
        error = s_knobs.Parse(arguments, ref settings);
        if (
            error.Length == 0
            && settings
                is not {
                    Npcs: >= 1 and <= 20_000,
                    Hosts: >= 1 and <= 1_000,
                    Seconds: >= 1 and <= 3_600,
                    Liars: >= 0 and <= 1,
                    StaySeconds: >= 1
                }
        )
        {
            error =
                "--npcs is 1 to 20000, --hosts 1 to 1000, --seconds 1 to 3600, --liars 0 to 1, and --stay at least 1";
        }
        return error.Length == 0;
    }

    /// <summary>The command line that reproduces this run.</summary>
    public string ToCommandLine() => s_knobs.ToCommandLine(this, Seed);
}

/// <summary>One run of <c>simulate npcs</c>: NPCs on hosts that come, go, stall and lie.</summary>
public sealed class NpcsRun
{
    private const int SampleMs = 100;

    // A liar first earns trust with up to this many honest answers, since all answers of a new helper are audited.
    private const int HonestTasksMax = 60;

    private readonly NpcsSettings _settings;
    private readonly Town _town;
    private readonly DeterministicRandom _random;
    private readonly PeerId[] _npcs;
    private int _hostsLost;

    private NpcsRun(NpcsSettings settings)
    {
        (_settings, _random) = (settings, new DeterministicRandom(settings.Seed));
        _town = Town.OfHamlet(settings.Seed, settings.Npcs);
        _npcs = [.. _town.World.Rows<NpcsModule.Npc>().Select(npc => npc.Id)];
    }

    private enum Forgery
    {
        None,

        /// <summary>Its NPCs stand still.</summary>
        Idle,

        /// <summary>Its NPCs give all that they can to one of them.</summary>
        Greed,

        /// <summary>Its NPCs call a reducer that their kind does not allow.</summary>
        Riot,

        /// <summary>It sends each decision twice.</summary>
        Repetition,

        /// <summary>It changes a random byte of each answer.</summary>
        Noise,
    }

    /// <summary>Runs one seed.</summary>
    public static NpcsResult Run(NpcsSettings settings, CancellationToken cancel = default) =>
        new NpcsRun(settings).Run(cancel);

    private static Request Request(ReducerCall call) => new() { Reducer = call.Reducer, Arguments = call.Arguments };

    private NpcsResult Run(CancellationToken cancel)
    {
        var world = _town.World;
        _town.Advance(0.5);
        for (var i = 0; i < _settings.Hosts; i++)
            AddHost();
        var (lostMs, stuckMs) = (new int[_npcs.Length], 0L);
        var moved = Array.ConvertAll(_npcs, npc => (At: world.PositionOf(npc)!.Value, Ms: world.NowMs));
        var decidedMs = Array.ConvertAll(_npcs, npc => _town.Npcs.Population.Find(npc)!.DecidedMs);
        for (var ms = 0; ms < _settings.Seconds * 1_000; ms += SampleMs)
        {
            cancel.ThrowIfCancellationRequested();
            _town.Advance(SampleMs / 1_000.0);
            for (var i = 0; i < _npcs.Length; i++)
            {
                var agent = _town.Npcs.Population.Find(_npcs[i])!;
                var untilMs = agent.DecidedMs == decidedMs[i] ? world.NowMs : agent.DecidedMs;
                (lostMs[i], decidedMs[i]) = (Math.Max(lostMs[i], (int)(untilMs - decidedMs[i])), agent.DecidedMs);
                stuckMs = Math.Max(stuckMs, world.NowMs - moved[i].Ms);
                if (agent.Here.DistanceTo(moved[i].At) > 1)
                    moved[i] = (agent.Here, world.NowMs);
            }
        }

        var (purses, breaches, counters) = (
            world.Rows<Hamlet.Purse>(),
            world.Rows<Hamlet.Breach>(),
            _town.Npcs.Counters
        );
        var almsMax = Hamlet.AlmsPerHourMax * (1 + ((_settings.Seconds + 1) / 3_600.0));
        return new NpcsResult
        {
            Seed = _settings.Seed,
            Doubled = breaches.Count(breach => breach.IsDouble),
            RulesBroken =
                breaches.Count(breach => !breach.IsDouble)
                + purses.Count(purse => purse.Given > almsMax)
                + (purses.Sum(purse => purse.Gold) == _npcs.Length * Hamlet.GoldAtFirst ? 0 : 1),
            LostMs = lostMs,
            StuckMsMax = stuckMs,
            HostsLost = _hostsLost,
            LiesCaught = _town.Helpers.Coordinator.Counters.Wrong,
            RefusedCalls = counters.RefusedCalls,
            Thoughts = _town.Thoughts,
        };
    }

    private void AddHost()
    {
        var clock = _town.World.Clock;
        var forgery = _random.Next(1_000) < _settings.Liars * 1_000 ? (Forgery)_random.Next(1, 6) : Forgery.None;
        var honestTasks = _random.Next(HonestTasksMax);
        // A cloud worker is audited like a player's helper, and needs no client.
        var helper = _town.Helpers.Add(isCloud: true);
        helper.RoundTripUs = _random.Next(10_000, 240_000);
        helper.Intercept = run =>
        {
            var honest = run();
            return helper.Tasks <= honestTasks ? honest : honest with { Output = Falsify(honest.Output, forgery) };
        };
        clock.After(_random.Next((int)(2_000 * _settings.StaySeconds)), () =>
        {
            _hostsLost++;
            // The host leaves cleanly, dies silently, or freezes and then sends stale answers.
            var end = _random.Next(3);
            helper.Kind = end == 1 ? TestHelperKind.Silent : TestHelperKind.Honest;
            helper.RoundTripUs = 2_500_000;
            var leavesMs = end == 0 ? 0 : 4_000;
            clock.After(leavesMs, helper.Leave);
            clock.After(leavesMs + 1_000, AddHost);
        });
    }

    private byte[] Falsify(byte[] output, Forgery forgery)
    {
        Decisions.TryRead(output, out var read);
        var honest = read!;
        var items = forgery switch
        {
            Forgery.Idle => honest.Items.Select(one => one with { Route = default }),
            Forgery.Greed => honest.Items.Select(one =>
                one with
                {
                    Calls = [Request(Hamlet.Calls.GiveAlms(_npcs[0], 4))],
                }
            ),
            Forgery.Riot => honest.Items.Select(one => one with { Calls = [Request(Hamlet.Calls.Riot())] }),
            Forgery.Repetition => honest.Items.Concat(honest.Items),
            _ => null,
        };
        var bytes = (items is null ? honest : honest with { Items = [.. items] }).ToArray();
        // A changed argument is a legal call of a lying host, which the rules would mistake for a duplicated thought.
        if (forgery == Forgery.Noise && honest.Items.All(one => one.Calls.IsEmpty))
            bytes[_random.Next(bytes.Length)] ^= (byte)_random.Next(1, 256);
        return bytes;
    }
}
