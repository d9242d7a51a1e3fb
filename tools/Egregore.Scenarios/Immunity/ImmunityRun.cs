using Egregore.Authority.Telemetry;
using Egregore.Judges;
using Egregore.Wire;

namespace Egregore.Scenarios.Immunity;

/// <summary>
/// Honest players, cheaters and colluders on the production server core and client cores, over links that lose and
/// delay. It only reads the penalties that they arrive at.
/// </summary>
public sealed class ImmunityRun
{
    private const int WarmupMs = 10_000;
    private const int SlanderMs = 5_000;

    // The mesh may show a cheat for this long, until receipts have reached the server.
    private const int DecoyGraceMs = 3_000;
    private const int ViewBlocks = 16;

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

    private bool HasServer => _settings.Server != 0;

    /// <summary>Runs it. Cheating begins after 10 to 20 simulated seconds.</summary>
    /// <exception cref="ArgumentException">A setting is out of range.</exception>
    public static ImmunityResult Run(ImmunitySettings settings, CancellationToken cancel = default) =>
        settings.Check() is { Length: > 0 } problem
            ? throw new ArgumentException(problem, nameof(settings))
            : new ImmunityRun(settings, cancel).Run();

    private ImmunityResult Run()
    {
        _swarm.Every(ArenaPlayer.PlayMs, Play);
        _swarm.Every(1_000, Observe);
        _swarm.Every(330, MeasureHarm);
        Populate();
        var result = new ImmunityResult { ColluderWeightBefore = ColluderWeight() };
        _swarm.Advance(WarmupMs - 2_000);
        if (!HasServer)
            _swarm.World.StopServer(kill: true);
        foreach (var cheater in _all.Where(player => player.Cheat != Cheat.None))
            _swarm.World.Clock.After(_swarm.Next(10_000), cheater.BeginCheating);
        _swarm.Every(SlanderMs, Slander);
        _swarm.Advance((_settings.Seconds * 1_000.0) - WarmupMs);
        Observe();

        foreach (var player in _all.Where(player => player.OffendedMs is not null))
        {
            result.Cheats.Add(
                new(player.Cheat, player.PenalisedMs - player.OffendedMs, player.IsProved, player.IsFlagged)
                {
                    Errors = player.Path.Errors,
                }
            );
        }

        result.IllegalSteps = _all.Sum(player => player.Path.IllegalSteps);
        var honest = _all.FindAll(player => player.IsHonest);
        result.Honest = honest.Count;
        result.HonestErrors.AddRange(honest.SelectMany(player => player.Path.Errors));
        result.HonestAccused = honest.Count(player => player.IsFlagged);
        result.HonestPenalised = honest.Count(player => player.PenalisedMs is not null);
        result.HonestRemoved = honest.Count(player => player.IsRemoved);
        result.HonestHours = honest.Sum(player => player.PlayedMs) / 3_600_000;
        result.ColluderWeightAfter = ColluderWeight();
        return result;
    }

    private void Populate()
    {
        var nowMs = _swarm.World.NowMs;
        var keys = Enumerable.Range(0, _settings.Peers).Select(_ => _swarm.World.Random.NextKey()).ToArray();
        foreach (var key in keys)
        {
            // Each has played for 2 to 20 hours before.
            for (var minute = 60 * (2 + _swarm.Next(19)); minute > 0; minute--)
                _swarm.Conduct.Saw(key.Peer, nowMs - (minute * 60_000L));
        }

        var trust = _swarm.Conduct.Snapshot(nowMs);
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
        var player = new ArenaPlayer(_swarm, _settings, key, cheat, _colluders.Contains);
        _all.Add(player);
        _present.Add(player);
    }

    private void Play()
    {
        foreach (var player in _present)
        {
            player.Play();
            if (player is not { OffendedMs: not null, PenalisedMs: null })
                continue;
            player.IsFlagged |= HasServer && !player.Test.IsConnected;
            if (HasServer ? PenaltyOf(player) is not null : IsRemovedByPeers(player))
                player.PenalisedMs = _swarm.NowMs;
        }
    }

    /// <summary>Reads incidents and the penalties of honest players. Caught cheaters leave, and some others.</summary>
    private void Observe()
    {
        foreach (var incident in _swarm.Conduct.Incidents)
        {
            var player = _all.Find(player => player.Test.Id.ToString() == incident.Peer)!;
            player.IsFlagged = true;
            player.IsProved |= incident.Steps.Any(step => step.Type == IncidentType.Proved);
        }

        foreach (var player in _present.ToArray())
        {
            if (player.IsHonest && PenaltyOf(player) is { } penalty)
            {
                player.PenalisedMs ??= _swarm.NowMs;
                player.IsRemoved |= penalty == PenaltyStep.Removal;
            }

            // Nobody can join without a server.
            if (player.IsHonest ? !HasServer || !_swarm.Chance(_settings.Churn) : player.PenalisedMs is null)
                continue;
            _swarm.Leave(player.Test, goodbye: true);
            _present.Remove(player);
            if (player.IsHonest)
                Join(null, Cheat.None);
        }
    }

    /// <summary>Checks the server's steps, and compares them with what honest players nearby draw.</summary>
    private void MeasureHarm()
    {
        if (_swarm.World.Server is null)
            return;
        foreach (var player in _present)
        {
            player.Path.Follow(player.Test.Id);
            if (!(_swarm.NowMs > (player.IsHonest ? WarmupMs : player.OffendedMs + DecoyGraceMs)))
                continue;
            foreach (var viewer in _present.Where(other => other != player && other.IsHonest))
                player.Path.Sample(viewer.Test, player.Test, ViewBlocks);
        }
    }

    /// <summary>The server's penalty, or without a server the hardest one on any honest client.</summary>
    private PenaltyStep? PenaltyOf(ArenaPlayer player) =>
        HasServer
            ? _swarm.Conduct.PenaltyOf(player.Test.Id, _swarm.World.NowMs)
            : _present.Where(other => other.IsHonest).Max(other => other.Judge!.PenaltyOf(player.Test.Id)?.Step);

    /// <summary>A proof must convince all honest players; a vote as many as still have a link to the cheater.</summary>
    private bool IsRemovedByPeers(ArenaPlayer cheater)
    {
        var (id, honest) = (cheater.Test.Id, _present.FindAll(player => player.IsHonest));
        var removals = honest.Count(player => player.Judge!.Removed.Contains(id));
        return cheater.Cheat < Cheat.Equivocate
            ? removals == honest.Count
            : removals > 0 && removals >= honest.Count(player => player.Test.ClientCore.IsDirect(id));
    }

    /// <summary>All colluders accuse the same honest player.</summary>
    private void Slander()
    {
        if (_swarm.Pick(_present) is not { IsHonest: true } victim)
            return;
        foreach (var colluder in _present.Where(player => player.IsColluder))
            colluder.Slander(victim.Test.Id);
    }

    /// <summary>The share of colluders who do not cheat; cheaters lose their weight anyway.</summary>
    private double ColluderWeight()
    {
        var trust = _swarm.Conduct.Snapshot(_swarm.World.NowMs);
        var players = _all.FindAll(player => player.Cheat == Cheat.None);
        return players.Where(player => player.IsColluder).Sum(player => trust.WeightOf(player.Test.Id))
            / Math.Max(1.0, players.Sum(player => trust.WeightOf(player.Test.Id)));
    }
}
