using System.Text.Json;
using System.Text.Json.Serialization;
using Egregore.Server;
using Egregore.Server.Core;
using Egregore.Testing;
using Egregore.Tools.Scenarios.Cheats;

namespace Egregore.Tools.Scenarios.Honesty;

/// <summary>
/// Honest players under the worst conditions that must not get them sanctioned or disconnected: 5 % loss, 100 ms of
/// jitter, stalls of 5 s, a row that changes their speed, and hostile keys that accuse them.
/// </summary>
public static class HonestRun
{
    private const int Players = 4;
    private const int StepMs = 100;
    private const int StallMs = 5_000;
    private const int StallEverySeconds = 120;
    private const int RowEveryMs = 5_000;

    private static readonly int[] TickRates = [10, 20, 30, 60];
    private static readonly int[] HostileKeys = [0, 1, 2, 3, 25];

    /// <summary>
    /// Plays one world. Any 40 consecutive seeds cover each tick rate and number of keys, with and without links.
    /// </summary>
    /// <param name="seed">The seed for all random choices.</param>
    /// <param name="minutes">Simulated time. Four honest players take part.</param>
    /// <param name="cancel">Checked ten times in each simulated second.</param>
    public static HonestReport Run(ulong seed, int minutes, CancellationToken cancel = default)
    {
        var rateHz = TickRates[seed % 4];
        var server = new AuthorityOptions { DirectLinks = seed / 4 % 2 == 0 };
        var world = new TestWorld(() => new Mud { TickRateHz = rateHz }, seed, new() { Server = server });
        var players = Enumerable.Range(0, Players).Select(_ => new Player(world)).ToArray();
        var hostile = Enumerable.Range(0, HostileKeys[seed % 5]).Select(_ => Accusers.Join(world)).ToArray();
        for (var ms = 0; ms < minutes * 60_000; ms += StepMs)
        {
            cancel.ThrowIfCancellationRequested();
            foreach (var player in players)
                player.Play();
            if (ms % RowEveryMs == 0)
            {
                world.Call(Mud.Calls.Toggle());
                var victim = players[world.Random.Next(Players)].Test.Id;
                foreach (var key in hostile)
                    Accusers.Accuse(key, victim);
            }

            world.Advance(StepMs / 1_000.0);
        }

        return new HonestReport(
            Hours: Players * minutes / 60.0,
            players.Count(player => player.WasSanctioned),
            players.Count(player => player.WasDisconnected),
            players.Sum(player => player.Stalls),
            players.Sum(player => player.Test.Corrections),
            FailedSeeds: players.Any(player => player.WasSanctioned || player.WasDisconnected) ? [seed] : []
        );
    }

    private sealed class Player
    {
        private readonly TestWorld _world;
        private readonly TestNetwork _network;
        private readonly double _frameMs;
        private long _stalledUntilMs;

        public Player(TestWorld world)
        {
            _world = world;
            _network = new TestNetwork
            {
                LatencyMs = 10 + world.Random.Next(90),
                JitterMs = 100,
                Loss = 0.05,
            };
            Test = world.Join("honest", network: _network);
            _frameMs = Test.FrameMs;
        }

        public TestPlayer Test { get; }

        public bool WasSanctioned { get; private set; }

        public bool WasDisconnected { get; private set; }

        public int Stalls { get; private set; }

        public void Play()
        {
            var (random, nowMs) = (_world.Random, _world.NowMs);
            WasDisconnected |= !Test.IsConnected;
            WasSanctioned |= _world.Server!.Services.Reputation.PenaltyOf(Test.Id, nowMs) is not null;
            if (random.Next(10) == 0)
                Test.Move(random.Next(4) == 0 ? default : new TopDownInput(Axis(), Axis()));
            if (random.Next(100) == 0 && Test.IsConnected)
                Test.BeginCall(Mud.Calls.Mark());

            Test.FrameMs = _frameMs;
            if (nowMs > _stalledUntilMs + StallMs && random.Next(StallEverySeconds * 1_000 / StepMs) == 0)
            {
                // Stalls alternate between the network and the page.
                var isPage = Stalls++ % 2 == 1;
                (_stalledUntilMs, Test.FrameMs) = isPage ? (nowMs, StallMs) : (nowMs + StallMs, _frameMs);
            }

            Test.Network =
                nowMs < _stalledUntilMs
                    ? new TestNetwork { LatencyMs = _network.LatencyMs + _stalledUntilMs - nowMs }
                    : _network;

            sbyte Axis() => (sbyte)(random.Next(255) - 127);
        }
    }
}

/// <summary>The metrics of <c>simulate honest</c>.</summary>
/// <param name="Hours">Simulated hours of all honest players together.</param>
/// <param name="Sanctioned">Honest players who had a sanction at any time.</param>
/// <param name="Disconnected">Honest players who were without a connection at any time.</param>
/// <param name="Stalls">Stalls of a network or a page.</param>
/// <param name="Corrections">Corrections that changed a prediction.</param>
/// <param name="FailedSeeds">The runs in which a player was sanctioned or disconnected.</param>
public sealed record HonestReport(
    double Hours,
    int Sanctioned,
    int Disconnected,
    int Stalls,
    long Corrections,
    IReadOnlyList<ulong> FailedSeeds
)
{
    /// <summary>Combines the reports of several runs.</summary>
    public static HonestReport Sum(IReadOnlyCollection<HonestReport> runs) =>
        new(
            Math.Round(runs.Sum(run => run.Hours), 1),
            runs.Sum(run => run.Sanctioned),
            runs.Sum(run => run.Disconnected),
            runs.Sum(run => run.Stalls),
            runs.Sum(run => run.Corrections),
            [.. runs.SelectMany(run => run.FailedSeeds)]
        );

    /// <summary>One line of JSON.</summary>
    public string ToJsonLine() => JsonSerializer.Serialize(this, HonestJson.Default.HonestReport);

    /// <summary>Formats the metrics as a sentence.</summary>
    public override string ToString() =>
        $"{Sanctioned} sanctioned and {Disconnected} disconnected in {Hours} player-hours, "
        + $"with {Stalls} stalls and {Corrections} corrections"
        + (FailedSeeds.Count == 0 ? "" : $"; failed seeds: {string.Join(' ', FailedSeeds)}");
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(HonestReport))]
internal sealed partial class HonestJson : JsonSerializerContext;
