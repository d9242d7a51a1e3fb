using Egregore.Client.Core;
using Egregore.Protocol;
using Egregore.Server.Core.Telemetry;

namespace Egregore.Tools.Scenarios.Immunity;

/// <summary>
/// Honest players, cheaters and colluders on the production server core and client cores, over links with loss and
/// delay. The simulation only observes the resulting penalties.
/// </summary>
public sealed class ImmunityRun
{
    private const int WarmupMs = 10_000;
    private const int SlanderMs = 5_000;

    // A cheater's stream may be used for this long.
    private const int GraceMs = 10_000;

    // After an outage, the server runs for this long.
    private const int ReturnMs = 15_000;

    private readonly ImmunitySettings _settings;
    private readonly Swarm _swarm;
    private readonly HashSet<PeerId> _colluders = [];
    private readonly List<ArenaPlayer> _all = [];
    private readonly List<ArenaPlayer> _present = [];

    private ImmunityRun(ImmunitySettings settings, CancellationToken cancel)
    {
        _settings = settings;
        // Each pair has a latency of 20 to 40 ms; jitter comes on top.
        var network = new SimulationSettings
        {
            Seed = settings.Seed,
            Peers = settings.Peers + settings.Sybils,
            JitterMs = settings.JitterMs,
            LatencyMaxMs = 40 + settings.JitterMs,
            ServerLatencyMs = 30,
            Loss = settings.Loss,
        };
        _swarm = new Swarm(network, () => new Arena { Rules = new(settings.TickRateHz) }, cancel);
    }

    private bool HasServer => _swarm.World.Server is not null;

    /// <summary>Runs the simulation. Cheating begins after 10 to 20 simulated seconds.</summary>
    /// <exception cref="ArgumentException">A setting is out of range.</exception>
    public static ImmunityResult Run(ImmunitySettings settings, CancellationToken cancel = default) =>
        settings.Check() is { Length: > 0 } problem
            ? throw new ArgumentException(problem, nameof(settings))
            : new ImmunityRun(settings, cancel).Run();

    private ImmunityResult Run()
    {
        _swarm.Every(ArenaPlayer.PlayMs, Play);
        _swarm.Every(1_000, Observe);
        Populate();
        var trustBefore = _swarm.Reputation.Snapshot(_swarm.World.NowMs);
        _swarm.Advance(WarmupMs - 2_000);
        if (_settings.Server == 0)
            _swarm.World.StopServer(kill: true);
        foreach (var cheater in _all.Where(player => player.Cheat != Cheat.None))
            _swarm.World.Clock.After(_swarm.Next(10_000), cheater.BeginCheating);
        _swarm.Every(SlanderMs, Slander);
        _swarm.Advance((_settings.Seconds * 1_000.0) - WarmupMs);
        if (!HasServer)
        {
            _swarm.World.StartServer();
            _swarm.Advance(ReturnMs);
        }

        Observe();
        var trust = _swarm.Reputation.Snapshot(_swarm.World.NowMs);
        return new ImmunityResult([
            .. _all.Where(player => player.IsHonest || player.OffendedMs is not null)
                .Select(player => new Outcome(player.Cheat, player.PenalisedMs - (player.OffendedMs ?? 0), player.Views)
                {
                    IsProved = player.IsProved,
                    IsFlagged = player.IsFlagged,
                    IsVotedOut = player.IsVotedOut,
                    IsReported = _all.Exists(other => other.IsHonest && other.Accused.Contains(player.Test.Id)),
                    // Weights decay slowly, and are rounded.
                    HasLostWeight = trust.WeightOf(player.Test.Id) + 1 < trustBefore.WeightOf(player.Test.Id),
                    Hours = player.PlayedMs / 3_600_000,
                }),
        ]);
    }

    private void Populate()
    {
        var nowMs = _swarm.World.NowMs;
        var keys = Enumerable.Range(0, _settings.Peers).Select(_ => _swarm.World.Random.NextKey()).ToArray();
        foreach (var key in keys)
        {
            // Each player starts with 2 to 20 hours of play history.
            for (var minute = 60 * (2 + _swarm.Next(19)); minute > 0; minute--)
                _swarm.Reputation.RecordPlay(key.Peer, nowMs - (minute * 60_000L));
        }

        var trust = _swarm.Reputation.Snapshot(nowMs);
        var weightLeft = _settings.Colluders * keys.Sum(key => trust.WeightOf(key.Peer));
        var cheatsLeft = (int)(_settings.Cheats * keys.Length);
        var cheats = new Dictionary<PeerId, Cheat>();
        foreach (var peer in keys.Select(key => key.Peer).Order())
        {
            if (trust.WeightOf(peer) <= weightLeft && _colluders.Add(peer))
                weightLeft -= trust.WeightOf(peer);
            if (cheatsLeft > 0 && (_colluders.Contains(peer) || _settings.Colluders == 0))
                cheats[peer] = (Cheat)(1 + (((ulong)cheatsLeft-- + _settings.Seed) % (ulong)Cheat.Clairvoyance));
        }

        var sybils = Enumerable.Range(0, _settings.Sybils).Select(_ => _swarm.World.Random.NextKey()).ToArray();
        _colluders.UnionWith(sybils.Select(key => key.Peer));
        foreach (var key in keys.Concat(sybils))
        {
            Join(key, cheats.GetValueOrDefault(key.Peer));
            _swarm.WaitForNextJoin();
        }
    }

    private void Join(EcdsaP256? key, Cheat cheat)
    {
        var player = new ArenaPlayer(_swarm, key, cheat, _colluders.Contains);
        _all.Add(player);
        _present.Add(player);
    }

    private void Play()
    {
        foreach (var player in _present)
        {
            player.Play();
            if (player.OffendedMs is not null)
                RecordPenalty(player);
        }
    }

    private void RecordPenalty(ArenaPlayer player)
    {
        if (player.PenalisedMs is null && _swarm.Reputation.PenaltyOf(player.Test.Id, _swarm.World.NowMs) is not null)
            player.PenalisedMs = _swarm.NowMs;
    }

    /// <summary>
    /// Reads the server's incidents, and what honest players do about each player. Some of them leave.
    /// </summary>
    private void Observe()
    {
        foreach (var incident in _swarm.Reputation.Incidents)
        {
            var player = _all.Find(player => player.Test.Id.ToString() == incident.Peer)!;
            player.IsFlagged = true;
            player.IsProved |= incident.Steps.Any(step => step.Type == IncidentType.Proved);
        }

        var honest = _present.FindAll(player => player.IsHonest);
        foreach (var player in _present)
        {
            var id = player.Test.Id;
            RecordPenalty(player);
            player.IsVotedOut |= honest.Exists(other => other.Judge.Removed.Contains(id));
            if (!(_swarm.NowMs > (player.IsHonest ? WarmupMs : player.OffendedMs + GraceMs)))
                continue;
            var views = honest
                .Select(other => other.Test.ClientCore.FindNeighbour(id))
                .OfType<Client.Core.Neighbour>()
                .ToList();
            player.Views = (
                player.Views.All + views.Count,
                player.Views.Direct + views.Count(view => view.Exchange is ExchangeState.Ahead or ExchangeState.Behind)
            );
        }

        // Nobody can join without a server.
        foreach (var player in honest.Where(_ => HasServer && _swarm.Chance(_settings.Churn)))
        {
            _swarm.Leave(player.Test, goodbye: true);
            _present.Remove(player);
            Join(null, Cheat.None);
        }
    }

    /// <summary>All colluders accuse the same honest player. Votes count only against a player in sight.</summary>
    private void Slander()
    {
        var colluders = _present.FindAll(player => player.IsColluder);
        var inView = _present.FindAll(player =>
            player.IsHonest
            && colluders.Exists(other => other.Test.ClientCore.FindNeighbour(player.Test.Id) is not null)
        );
        if (inView.Count == 0)
            return;
        var victim = _swarm.Pick(inView);
        foreach (var colluder in colluders)
            colluder.Slander(victim.Test.Id);
    }
}
