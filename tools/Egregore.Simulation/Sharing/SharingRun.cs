using System.Globalization;
using Egregore.Content;
using Egregore.Content.Sharing;
using Egregore.Wire;

namespace Egregore.Simulation.Sharing;

/// <summary>
/// Players who share things and write to the shared state, with the production code of <see cref="ContentClient"/> and
/// of the mesh. One thread, no clock: time is the queue's.
/// </summary>
public sealed partial class SharingRun
{
    private const int DrainMs = 15_000;
    private const int StepMs = 500;

    private readonly SharingSettings _settings;
    private readonly SharingResult _result = new();
    private readonly SharingPlayer[] _players;
    private readonly Dictionary<PeerId, SharingPlayer> _byId;
    private readonly SharingPlayer[] _malicious;
    private readonly SharingPlayer[] _honest;
    private readonly Dictionary<ContentId, Spread> _things = [];
    private readonly Dictionary<string, Spread> _writes = [];
    private readonly CancellationToken _cancel;
    private SimulationRandom _random;

    private SharingRun(SharingSettings settings, CancellationToken cancel)
    {
        _settings = settings;
        _cancel = cancel;
        _random = new SimulationRandom(settings.Seed ^ 0x5A5A5A5A);
        Network = new VirtualNetwork(
            new SimulationSettings
            {
                Seed = settings.Seed,
                Peers = settings.Peers,
                LatencyMinMs = settings.LatencyMinMs,
                LatencyMaxMs = settings.LatencyMaxMs,
                JitterMs = Math.Min(4, settings.LatencyMaxMs - settings.LatencyMinMs),
                Loss = settings.Loss,
                Messages = 0,
            },
            _result.Failures
        );
        var malicious = (int)(settings.Malicious * settings.Peers);
        _players =
        [
            .. Enumerable
                .Range(0, settings.Peers)
                .Select(i => (Key: new VirtualKey(settings.Seed, (ulong)i + 1), IsMalicious: i < malicious))
                .OrderBy(player => player.Key.Peer)
                .Select(player =>
                    player.IsMalicious ? new MaliciousPlayer(this, player.Key) : new SharingPlayer(this, player.Key)
                ),
        ];
        _byId = _players.ToDictionary(player => player.Self);
        _malicious = [.. _players.Where(player => player is MaliciousPlayer)];
        _honest = [.. _players.Where(player => player is not MaliciousPlayer)];
        _electors = [.. _honest.Take(ElectorsMax).Select(player => player.Key)];
    }

    internal VirtualNetwork Network { get; }

    /// <summary>Runs it.</summary>
    public static SharingResult Run(SharingSettings settings, CancellationToken cancel = default)
    {
        var run = new SharingRun(settings, cancel);
        run.WarmUp();
        run.MakeOld();
        for (var i = 0; i < settings.Things; i++)
        {
            run.Share((ulong)i);
            run.Write(i);
            run.Attack();
            run.Advance(settings.IntervalMs);
        }

        for (var ms = 0; ms < DrainMs && (ms < 2 * StepMs || !run.IsEverywhere); ms += StepMs)
            run.Advance(StepMs);
        run.Finish();
        run.SeekOld();
        return run._result;
    }

    internal bool IsMalicious(PeerId player) => _byId[player] is MaliciousPlayer;

    internal VirtualKey KeyOf(PeerId player) => _byId[player].Key;

    /// <summary>Some players of one kind, each once.</summary>
    internal List<VirtualKey> Draw(int count, bool malicious)
    {
        var from = malicious ? _malicious : _honest;
        var first = _random.Next(from.Length);
        return [.. Enumerable.Range(first, Math.Min(count, from.Length)).Select(i => from[i % from.Length].Key)];
    }

    internal void Accepted(SharingPlayer player, ContentId creation)
    {
        if (_things.TryGetValue(creation, out var thing))
            thing.Reach(player, Network.NowUs);
        else if (!TakeOld(player, creation))
            _result.InvalidAccepted++;
    }

    internal void StateChanged(SharingPlayer player, string key)
    {
        if (_writes.TryGetValue(key, out var write) && player is not MaliciousPlayer)
            write.Reach(player, Network.NowUs);
    }

    private bool IsEverywhere => _things.Values.Concat(_writes.Values).All(one => one.Count == _honest.Length);

    /// <summary>Peers join over the first two seconds, and no more than 100 a second.</summary>
    private void WarmUp()
    {
        var joinUs = Math.Max(2_000_000 / _players.Length, 10_000);
        for (var i = 0; i < _players.Length; i++)
        {
            _players[i].Begin(Network.Join(i, _players[i]));
            Network.RunUntil(Network.NowUs + joinUs);
        }

        Advance(_settings.WarmupMs - 2_000);
    }

    private void Share(ulong number)
    {
        var author = _honest[_random.Next(_honest.Length)];
        var recipe = new Recipe((ThingType)(1 + (number % 5)), SimulationRandom.Of(_settings.Seed, number, 3));
        var creation = ContentGenerator.Make(recipe).ToArray();
        _things.Add(ContentId.Of(creation), new Spread(Network.NowUs));
        if (author.Part.Share(creation) is { } wrong)
            _result.Failures.Add($"peer {author.Peer.Index} could not share: {wrong}");
        Network.Schedule(author.Peer);
    }

    private void Write(int number)
    {
        var writer = _honest[_random.Next(_honest.Length)];
        var key = number.ToString(CultureInfo.InvariantCulture);
        _writes.Add(key, new Spread(Network.NowUs));
        writer.Peer.Node.SetState(key, writer.Key.PublicKey, writer.NowMs);
        Network.Schedule(writer.Peer);
    }

    private void Attack()
    {
        if (_malicious.Length == 0)
            return;
        var attacker = (MaliciousPlayer)_malicious[_random.Next(_malicious.Length)];
        attacker.Attack();
        Network.Schedule(attacker.Peer);
        _result.Attacks++;
    }

    private void Advance(int ms)
    {
        _cancel.ThrowIfCancellationRequested();
        Network.RunUntil(Network.NowUs + (ms * 1_000L));
        Network.CheckInvariants();
    }

    private void Finish()
    {
        _result.Things = _things.Count;
        _result.ValidBlocked = _things.Values.Count(thing => thing.Count < _honest.Length);
        _result.ConsensusMs.AddRange(_things.Values.SelectMany(thing => thing.TimesMs));
        foreach (var write in _writes.Values)
        {
            // The writer has it at once, which says nothing.
            _result.StateMs.AddRange(write.TimesMs.Skip(1));
            _result.StateAllMs.Add(write.TimesMs[^1]);
        }
    }

    /// <summary>When something reached each honest player.</summary>
    private sealed class Spread(long sinceUs)
    {
        private readonly HashSet<PeerId> _reached = [];

        public List<float> TimesMs { get; } = [];

        public int Count => _reached.Count;

        public void Reach(SharingPlayer player, long nowUs)
        {
            if (_reached.Add(player.Self))
                TimesMs.Add((nowUs - sinceUs) / 1_000f);
        }
    }
}
