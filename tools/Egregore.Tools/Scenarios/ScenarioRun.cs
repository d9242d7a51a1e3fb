using Egregore.Protocol;
using Egregore.Testing;

namespace Egregore.Tools.Scenarios;

/// <summary>
/// One run of one scenario. All players walk about meanwhile, and none may be corrected or penalised.
/// </summary>
internal sealed class ScenarioRun
{
    private const int SettledMs = 5_000;

    private readonly SimulationSettings _settings;
    private readonly Swarm _swarm;
    private readonly Deliveries _deliveries;
    private readonly Dictionary<TestPlayer, double> _joinedMs = [];
    private readonly HashSet<TestPlayer> _liars = [];
    private readonly Dictionary<(PeerId, uint Tick), double> _sentMs = [];
    private readonly List<float> _directMs = [];
    private readonly List<float> _serverMs = [];
    private ulong _hash = 14695981039346656037;
    private long _arrivals;
    private readonly long _bytesBefore;
    private readonly double _measuredFromMs;
    private bool _isDraining;
    private bool _isTiming;

    public ScenarioRun(SimulationSettings settings, CancellationToken cancel)
    {
        _settings = settings;
        _swarm = new Swarm(settings, () => new Plain { Settings = settings }, cancel);
        _deliveries = new Deliveries(_swarm, settings.BodyBytes)
        {
            IsExpected = (player, atMs) => !_liars.Contains(player) && IsSettled(player, atMs),
        };
        _swarm.Every(100, Walk);
        for (var i = 0; i < settings.Peers; i++)
        {
            Join();
            _swarm.WaitForNextJoin();
        }

        _swarm.Advance(settings.WarmupMs - 2_000);
        if (settings.ServerGone)
            _swarm.World.StopServer(kill: true);
        (_bytesBefore, _measuredFromMs) = (_swarm.BytesOut, _swarm.NowMs);
    }

    public SimulationReport Gossip()
    {
        if (_settings is { Scenario: Scenario.Churn, ChurnPerSecond: > 0 })
            _swarm.Every(1_000 / _settings.ChurnPerSecond, Replace);
        for (var i = 0; i < _settings.Messages; i++)
        {
            _swarm.Advance(1_000.0 / _settings.RatePerSecond);
            _deliveries.Publish(PickOrigin());
        }

        _isDraining = true;
        _swarm.Advance(_settings.DrainMs);
        var report = _deliveries.Fill(Report());
        _swarm.Require(
            report.Delivered >= SimulationRunner.DeliveredMin,
            $"delivered {report.Delivered:0.#####}, wanted {SimulationRunner.DeliveredMin}"
        );
        _swarm.Require(
            report.CopiesMean <= SimulationRunner.CopiesMax,
            $"copies per peer {report.CopiesMean:0.##}, expected at most {SimulationRunner.CopiesMax}"
        );
        if (_settings is not { Scenario: Scenario.Gossip, Blocked: 0, Firewalled: 0, Reorder: 0 })
            return report;
        var p99MaxMs = _settings is { Loss: 0, Drop: 0 }
            ? SimulationRunner.P99MaxMs
            : SimulationRunner.P99WithLossMaxMs;
        _swarm.Require(
            report.P99Ms <= p99MaxMs
                || _settings is not { Peers: <= 100, LatencyMaxMs: <= 40, Loss: <= 0.02, Drop: <= 0.02 },
            $"99th percentile {report.P99Ms} ms, expected at most {p99MaxMs}"
        );
        return report;
    }

    public SimulationReport Partition()
    {
        for (var i = 0; i < _settings.Messages / 4; i++)
            Write(20, $"before/{i}", i);
        _swarm.Advance(2_000);
        _swarm.IsPartitioned = true;
        var endMs = _swarm.NowMs + _settings.PartitionMs;
        for (var i = 0; i < _settings.Messages; i++)
            Write(_settings.PartitionMs / (double)_settings.Messages, $"during/{i % 50}", i);
        _swarm.Advance(endMs - _swarm.NowMs);
        _swarm.Require(!AreEqual() || _settings.Messages == 0, "the halves did not differ before the partition healed");
        _swarm.IsPartitioned = false;
        double? healedS = null;
        while (healedS is null && _swarm.NowMs < endMs + 20_000)
        {
            _swarm.Advance(50);
            healedS = AreEqual() ? Math.Round((_swarm.NowMs - endMs) / 1_000, 2) : null;
        }

        _swarm.Require(
            healedS <= SimulationRunner.HealMaxS,
            $"replicas equal after {healedS?.ToString() ?? "over 20"} s, expected at most {SimulationRunner.HealMaxS}"
        );
        return Report() with { HealS = healedS, Messages = _settings.Messages };
    }

    /// <summary>Times inputs until they reach a peer, and until the snapshot with their result does.</summary>
    public SimulationReport Latency()
    {
        _isTiming = true;
        _swarm.Advance(Math.Clamp(_settings.Messages, 20, 400) * 1_000.0 / _settings.RatePerSecond);
        _directMs.Sort();
        _serverMs.Sort();
        var (direct, server) = (Measures.Percentile(_directMs, 0.5), Measures.Percentile(_serverMs, 0.5));
        var ratio = direct > 0 ? server / direct : 0;
        _swarm.Require(
            ratio >= SimulationRunner.RatioMin,
            $"ratio {ratio:0.##}, expected at least {SimulationRunner.RatioMin}"
        );
        return Report() with
        {
            DirectMs = direct,
            ServerMs = server,
            Ratio = Math.Round(ratio, 2),
            P50Ms = direct,
            P99Ms = Measures.Percentile(_directMs, 0.99),
        };
    }

    private void Join()
    {
        var player = _swarm.Join();
        if (Swarm.IsAmong(_joinedMs.Count, _settings.Liars))
            _liars.Add(player);
        _joinedMs[player] = _swarm.NowMs;
        Plain.SharedOf(player).BroadcastReceived += (origin, text) => _deliveries.OnBroadcast(player, origin, text);
        // After its session has expired, a player returns to its last position on the server.
        ulong? session = null;
        player.ClientCore.Welcomed += _ => session ??= player.ClientCore.Session;
        player.ClientCore.RefusedByServer += refusal =>
            _swarm.Require(
                _liars.Contains(player) || (session is not null && session != player.ClientCore.Session),
                $"{player.Name} is honest, and the server says: {refusal.Text}"
            );
        player.Client.Arriving = (from, message) => OnArrival(player, from, message);
        player.Client.Filter = (to, message, send) => Send(player, to, message, send);
    }

    private void Replace()
    {
        if (_isDraining)
            return;
        _swarm.Leave(_swarm.Pick(_swarm.Players), goodbye: _swarm.Chance(0.5));
        Join();
    }

    /// <summary>Each player turns about once a second.</summary>
    private void Walk()
    {
        foreach (var player in _swarm.Players)
        {
            if (_swarm.Chance(0.1))
                player.Move(new TopDownInput((sbyte)(_swarm.Next(255) - 127), (sbyte)(_swarm.Next(255) - 127)));
        }
    }

    /// <summary>
    /// Times inputs. On direct links, it also drops, forges, delays, duplicates and replays messages.
    /// </summary>
    private void Send(TestPlayer player, PeerId to, byte[] message, Action<byte[]> send)
    {
        if (
            _isTiming
            && EnvelopeCodec.TryRead(message, out var envelope) == VerifyError.None
            && envelope.Header.Kind == Kind.Inputs
        )
        {
            _sentMs.TryAdd((player.Id, envelope.Header.Sequence), _swarm.NowMs);
        }
        if (to.IsNone)
        {
            send(message);
            return;
        }

        if (_swarm.Chance(_settings.Drop))
            return;
        if (_liars.Contains(player) && _swarm.Chance(0.1))
            SendForged(message, send);
        if (_swarm.Chance(_settings.Reorder))
            SendLater(_swarm.Next(50), message, send);
        else
            send(message);
        if (_swarm.Chance(_settings.Duplicate))
            SendLater(_swarm.Next(30), message, send);
        if (_swarm.Chance(_settings.Replay))
            SendLater(1_000 + _swarm.Next(9_000), message, send);
    }

    private void SendLater(int ms, byte[] message, Action<byte[]> send) =>
        _swarm.World.Clock.After(ms, () => send(message));

    /// <summary>Sends an altered copy, and sometimes invents a member.</summary>
    private void SendForged(byte[] message, Action<byte[]> send)
    {
        byte[] forged = [.. message];
        for (var i = 1 + _swarm.Next(4); i > 0; i--)
            forged[_swarm.Next(forged.Length)] = (byte)_swarm.Next(256);
        send(forged);
        if (!_swarm.Chance(0.2))
            return;
        var phantom = new PeerJoin
        {
            Peer = new PeerId(_swarm.World.Random.NextUInt64(), _swarm.World.Random.NextUInt64()),
            Name = "phantom",
            X = _swarm.Next(100_000),
            Z = _swarm.Next(100_000),
        };
        send(Envelopes.Write(Kind.PeerJoin, 1, phantom.ToArray()));
    }

    private void OnArrival(TestPlayer player, PeerId link, byte[] message)
    {
        const ulong FnvPrime = 1099511628211;
        _arrivals++;
        _hash = (_hash ^ (ulong)_swarm.World.Clock.NowUs) * FnvPrime;
        _hash = (_hash ^ player.Id.Low ^ link.High ^ (uint)message.Length) * FnvPrime;
        if (EnvelopeCodec.TryRead(message, out var envelope) != VerifyError.None)
            return;
        _deliveries.OnArrival(player, envelope);
        if (_isTiming && envelope.Header.Kind == Kind.Inputs)
            Time(link, envelope.Header.Sequence, _directMs);
        if (_isTiming && envelope.Header.Kind == Kind.Snapshot)
            TimeSnapshot(player, envelope.Header.Sequence);
    }

    private void TimeSnapshot(TestPlayer viewer, uint tick)
    {
        // By then, the client has read it.
        _swarm.World.Clock.After(0, () =>
        {
            foreach (var neighbour in viewer.ClientCore.Neighbours.Where(one => (uint)one.ServerTick == tick))
                Time(neighbour.Peer, tick, _serverMs);
        });
    }

    private void Time(PeerId sender, uint tick, List<float> delaysMs)
    {
        if (_sentMs.TryGetValue((sender, tick), out var sentMs))
            delaysMs.Add((float)(_swarm.NowMs - sentMs));
    }

    /// <summary>Players who came after the warm-up need some seconds to link.</summary>
    private bool IsSettled(TestPlayer player, double atMs) =>
        _joinedMs[player] < _measuredFromMs || _joinedMs[player] + SettledMs < atMs;

    private TestPlayer PickOrigin()
    {
        var origins = _swarm
            .Players.Where(player => !_liars.Contains(player) && IsSettled(player, _swarm.NowMs))
            .ToArray();
        return _swarm.Pick(origins.Length > 0 ? origins : _swarm.Players);
    }

    private void Write(double afterMs, string key, int number)
    {
        _swarm.Advance(afterMs);
        var writer = PickOrigin();
        Plain.SharedOf(writer).Set(key, $"{writer.Name} {number}");
    }

    private bool AreEqual() =>
        _swarm.Players.Except(_liars).DistinctBy(player => Plain.SharedOf(player).Digest).Take(2).Count() < 2;

    private SimulationReport Report()
    {
        foreach (var player in _swarm.Players.Except(_liars))
        {
            var penalty = _swarm.Reputation.PenaltyOf(player.Id, _swarm.World.NowMs);
            _swarm.Require(penalty is null, $"{player.Name} is honest, and has the penalty {penalty}");
        }

        var seconds = Math.Max(1, _swarm.NowMs - _measuredFromMs) / 1_000;
        return new SimulationReport
        {
            Scenario = _settings.Scenario.ToString().ToLowerInvariant(),
            Seed = _settings.Seed,
            Peers = _settings.Peers,
            Links = Math.Round(_swarm.Players.Average(player => player.ClientCore.Mesh.LinkCount), 2),
            BytesPerSecond = Math.Round((_swarm.BytesOut - _bytesBefore) / seconds / _settings.Peers, 1),
            Events = _arrivals,
            Hash = _hash.ToString("x16"),
            Command = _settings.ToCommandLine(),
            Failures = _swarm.Failures,
        };
    }
}
