using Egregore.Client.Core.Mesh;
using Egregore.Protocol;
using Egregore.Server;
using Egregore.Server.Core;
using Egregore.Server.Core.Immunity;
using Egregore.Testing;

namespace Egregore.Tools.Scenarios;

/// <summary>
/// The players of one run in a <see cref="TestWorld"/>: the production server core and client cores, with a latency for
/// each pair of players, partitions, and checks of the mesh's bounds.
/// </summary>
internal sealed class Swarm
{
    private const int FailuresMax = 20;
    private const int CheckMs = 500;
    private const int LinksMax = 12;
    private const int SeenMax = 4_096;

    // A browser runs the client's timers in every animation frame.
    private const double FrameMs = 1_000.0 / 60;

    private readonly SimulationSettings _settings;
    private readonly CancellationToken _cancel;
    private readonly ReputationService _initialReputation;
    private readonly Dictionary<VirtualClient, int> _numbers = [];
    private readonly Dictionary<(int, int), TestNetwork?> _paths = [];
    private readonly HashSet<VirtualClient> _vanished = [];
    private readonly List<TestPlayer> _players = [];
    private long _bytesOfLeft;
    private bool _isPartitioned;

    /// <param name="settings">Only the seed, the number of peers and the network settings apply.</param>
    /// <param name="newGame">Creates the game for the server and for each client.</param>
    /// <param name="cancel">Checked in every simulated half second.</param>
    public Swarm(SimulationSettings settings, Func<Game> newGame, CancellationToken cancel)
    {
        (_settings, _cancel) = (settings, cancel);
        var options = new TestWorldOptions
        {
            // Players who vanish keep their sessions for a while.
            Server = new AuthorityOptions { SessionsMax = Math.Max(256, 2 * settings.Peers) },
            Network = new TestNetwork
            {
                LatencyMs = settings.ServerLatencyMs,
                JitterMs = settings.JitterMs,
                Loss = settings.Loss,
            },
        };
        World = new TestWorld(newGame, settings.Seed, options) { Path = Path };
        _initialReputation = World.Server!.Services.Reputation;
        Every(CheckMs, Check);
    }

    public TestWorld World { get; }

    /// <summary>The server's reputations and penalties; while it is down, those of its first run.</summary>
    public ReputationService Reputation => World.Server?.Services.Reputation ?? _initialReputation;

    /// <summary>The players who have not left.</summary>
    public IReadOnlyList<TestPlayer> Players => _players;

    /// <summary>The ids of all players who have ever joined.</summary>
    public HashSet<PeerId> Known { get; } = [];

    /// <summary>Broken invariants and missed targets.</summary>
    public List<string> Failures { get; } = [];

    /// <summary>Milliseconds since the start.</summary>
    public double NowMs => World.Clock.NowUs / 1_000.0;

    /// <summary>Bytes that all meshes have sent so far.</summary>
    public long BytesOut => _bytesOfLeft + _players.Sum(player => player.ClientCore.Mesh.Stats.BytesOut);

    /// <summary>While true, the two halves cannot reach each other. The server is in the first half.</summary>
    public bool IsPartitioned
    {
        get => _isPartitioned;
        set
        {
            _isPartitioned = value;
            foreach (var player in _players)
                player.IsOffline = value && _numbers[player.Client] % 2 == 1;
        }
    }

    public int Next(int bound) => World.Random.Next(bound);

    public bool Chance(double probability) => probability > 0 && World.Random.NextDouble() < probability;

    public T Pick<T>(IReadOnlyList<T> from) => from[Next(from.Count)];

    /// <summary>Adds a player, who joins while time passes.</summary>
    /// <param name="key">The player's key; null creates a new one.</param>
    public TestPlayer Join(EcdsaP256? key = null)
    {
        var number = _numbers.Count;
        var network = World.Options.Network with { DirectLinks = !IsAmong(number, _settings.Firewalled) };
        var skewMs = Next((2 * _settings.ClockSkewMs) + 1) - _settings.ClockSkewMs;
        var player = World.Add($"peer {number}", "", network, key ?? World.Random.NextKey(), clockAheadMs: skewMs);
        player.FrameMs = FrameMs;
        _numbers[player.Client] = number;
        _players.Add(player);
        Known.Add(player.Id);
        return player;
    }

    /// <summary>Spreads joins over two seconds, with at most 100 a second.</summary>
    public void WaitForNextJoin() => Advance(Math.Max(2_000.0 / _settings.Peers, 10));

    /// <summary>Removes a player. Without a goodbye, its neighbours only notice that its links are silent.</summary>
    public void Leave(TestPlayer player, bool goodbye)
    {
        if (goodbye)
        {
            player.Leave();
        }
        else
        {
            _vanished.Add(player.Client);
            player.Client.End();
        }

        _bytesOfLeft += player.ClientCore.Mesh.Stats.BytesOut;
        _players.Remove(player);
    }

    public void Advance(double ms) => World.Advance(Math.Max(0, ms) / 1_000);

    /// <summary>Repeats an action until the run ends.</summary>
    public void Every(double ms, Action action) => World.Clock.After(ms, () =>
        {
            action();
            Every(ms, action);
        });

    public void Require(bool holds, string failure)
    {
        if (!holds && Failures.Count < FailuresMax && !Failures.Contains(failure))
            Failures.Add(failure);
    }

    /// <summary>Selects a share of all numbers, evenly spread.</summary>
    public static bool IsAmong(int number, double share) => (int)((number + 1) * share) > (int)(number * share);

    private TestNetwork? Path(VirtualClient from, VirtualClient to)
    {
        var (a, b) = (_numbers[from], _numbers[to]);
        if ((_isPartitioned && a % 2 != b % 2) || _vanished.Contains(from))
            return null;
        (a, b) = (Math.Min(a, b), Math.Max(a, b));
        if (_paths.TryGetValue((a, b), out var path))
            return path;
        return _paths[(a, b)] = Chance(_settings.Blocked)
            ? null
            : World.Options.Network with
            {
                LatencyMs = LatencyUs(a, b) / 1_000.0,
            };
    }

    /// <summary>The one-way latency between two peers without jitter, in microseconds.</summary>
    private long LatencyUs(int a, int b)
    {
        var width = (ulong)(_settings.LatencyMaxMs - _settings.LatencyMinMs - _settings.JitterMs) * 1_000;
        var offset = SimulationRandom.Of(_settings.Seed, (ulong)a, (ulong)b) % (width + 1);
        return (_settings.LatencyMinMs * 1_000L) + (long)offset;
    }

    private void Check()
    {
        _cancel.ThrowIfCancellationRequested();
        foreach (var player in _players)
        {
            var mesh = player.ClientCore.Mesh;
            Bound(mesh.LinkCount, LinksMax, "links");
            Bound(mesh.SeenCount, SeenMax, "remembered messages");
            Bound(mesh.MemberCount, MeshNode.MembersMax, "members");
            foreach (var member in _settings.Liars > 0 ? [] : mesh.Members())
            {
                if (!Known.Contains(member))
                    Require(false, $"{player.Name} knows a member that never existed: {member}");
            }

            void Bound(long count, long max, string label)
            {
                if (count > max)
                    Require(false, $"{player.Name} has {count} {label}; the limit is {max}");
            }
        }
    }
}
