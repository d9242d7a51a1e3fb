using Egregore.Protocol;
using Egregore.Server;
using Egregore.Server.Core;
using Egregore.Testing;
using Egregore.World;
using Egregore.World.Rollback;

namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>One cheater, its honest rival and a bystander on the production server, with its default options.</summary>
internal sealed class Match
{
    private const int WarmupMs = 3_000;
    private const int DecoyGraceMs = 3_000;
    private const int DrainMs = 1_500;

    // Not a multiple of the tick interval, so that samples cover every phase.
    private const int SampleMs = 110;

    private static readonly TestNetwork Far = new()
    {
        LatencyMs = 75,
        JitterMs = 40,
        Loss = 0.02,
    };

    private readonly TestWorld _world;
    private readonly Contest _contest;
    private readonly List<Seat> _seats = [];
    private readonly Seat _cheater;
    private readonly Seat _rival;
    private readonly Seat _bystander;
    private readonly HashSet<Seat> _sanctioned = [];
    private readonly HashSet<Seat> _desynchronized = [];
    private long _tick;
    private long _sampleFromMs = long.MaxValue;

    /// <summary>The seed determines keys, the near network and the game's events, regardless of the seating.</summary>
    public Match(Pairing pairing, ulong seed, int cheaterSeat)
    {
        var random = new DeterministicRandom(seed);
        _contest = Contest.All.Single(game => game.Name == pairing.Game).Create(random);
        var server = new AuthorityOptions { DirectLinks = pairing.HasLinks };
        _world = new TestWorld(_contest.NewGame, seed, new() { Server = server, Network = Near(seed) });
        // The race in the arena needs an empty plaza.
        _world.Config["Village"] = "off";
        var lines = pairing.Cheater.Lines is { } kind ? LinkableLines(kind, random) : null;
        for (var seat = 0; seat < Contest.Seats; seat++)
        {
            var network =
                pairing.Cheater.IsBesideServer && seat == cheaterSeat ? new TestNetwork { LatencyMs = 1 }
                : pairing.Cheater.IsBesideServer || pairing.IsFar ? Far
                : lines?[seat].ToServer ?? Near(seed);
            _seats.Add(new Seat(new Contestant(_world, _contest, seat, network)));
            _world.Advance(random.Next(50_000) / 1e6);
        }

        (_cheater, _rival, _bystander) = (_seats[cheaterSeat], _seats[1 - cheaterSeat], _seats[2]);
        (_cheater.Player.Rival, _rival.Player.Rival) = (_rival.Player, _cheater.Player);
        // The victim's own connection is the slow part of both routes.
        if (pairing.Cheater.IsBesideServer)
            _world.SetNetwork(_cheater.Player.Test, _rival.Player.Test, Far);
    }

    private Database Server => _world.World(null).Transactor.Db;

    public MatchResult Play(Cheater cheater)
    {
        Advance(WarmupMs);
        _cheater.Player.Modify(cheater.Modify(_cheater.Player));
        Advance(_contest.WaitMs);
        _contest.Start(_world, _bystander.Player);
        _seats.ForEach(seat => seat.Player.IsPlaying = true);
        _seats.ForEach(seat => seat.StartMeasuring());
        _sampleFromMs = _world.NowMs + DecoyGraceMs;
        Advance(_contest.PlayMs, () => _seats.TrueForAll(seat => _contest.HasFinished(Server, seat.Player.Test.Id)));
        _seats.ForEach(seat => seat.Player.IsPlaying = false);
        _seats.ForEach(seat => seat.StopMeasuring());
        _sampleFromMs = long.MaxValue;
        Advance(DrainMs);
        if (Server.Definition.IsRollback)
            CompareHashes();

        return new MatchResult(ResultOf(_cheater), ResultOf(_rival))
        {
            Triggers = _seats.Sum(seat => seat.Crossings),
            TriggersMissed = _seats.Sum(seat =>
                Math.Max(0, seat.Crossings - seat.Player.Ids.Sum(id => _contest.TriggersFired(Server, id)))
            ),
            HonestSanctioned = _sanctioned.Count,
            HonestDesynchronized = _desynchronized.Count,
            HonestHours = 2 * _world.Clock.NowUs / 3.6e9,
            Contradictions = _seats.Sum(seat => seat.Player.Core.Neighbours.Sum(neighbour => neighbour.Contradictions)),
        };
    }

    /// <summary>
    /// 10 to 34 ms, evenly spread over the seeds. The round trips span one tick at 20 Hz, so a mean does not depend on
    /// where in a tick the messages happen to arrive.
    /// </summary>
    private static TestNetwork Near(ulong seed) => new() { LatencyMs = 10 + (seed * 16 % 26) };

    private static VirtualLine[] LinkableLines(TestLines kind, DeterministicRandom random)
    {
        var lines = Enumerable
            .Range(0, Contest.Seats)
            .Select(_ => new VirtualLine(kind, random.NextUInt64()))
            .ToArray();
        return lines[0].To(lines[1]) is null ? LinkableLines(kind, random) : lines;
    }

    private PlayerResult ResultOf(Seat seat) =>
        new(_contest.Score(Server, seat.Player), seat.Player.ReactionsMs, seat.Errors)
        {
            Points = _contest.Points(Server, seat.Player),
            SeenMs = _contest is ReflexContest ? seat.Player.ReactionsMs : seat.Player.Sightings.DelaysMs,
            Shots = _contest is ShooterContest ? seat.Player.Calls : 0,
            Visible = _contest.Visible(seat.Player),
            Load = seat.Load,
        };

    /// <summary>
    /// Once all inputs are idle, an honest client's newest tick must have the same hash as the server's.
    /// </summary>
    private void CompareHashes()
    {
        _cheater.Player.Modify([]);
        Advance(DrainMs);
        var server = _world.World(null).Transactor.Simulation;
        foreach (var seat in (Seat[])[_rival, _bystander])
        {
            var replica = seat.Player.Core.Rollback!.Replica;
            var (tick, hash) = (replica.Tick, new PublicState(replica.Simulation).Checksum());
            _world.AdvanceUntil(() => server.Tick >= tick);
            if (server.Tick != tick || new PublicState(server).Checksum() != hash)
                _desynchronized.Add(seat);
        }
    }

    private void Advance(int ms, Func<bool>? isDone = null)
    {
        var simulation = _world.World(null).Transactor.Simulation;
        for (var endMs = _world.NowMs + ms; _world.NowMs < endMs && isDone?.Invoke() != true; )
        {
            var untilUs = _world.Clock.NowUs + (1_000 * Math.Min(SampleMs, endMs - _world.NowMs));
            while (_world.Clock.Run(untilUs, () => simulation.Tick != _tick))
                OnTick(_tick = simulation.Tick);
            Sample();
        }
    }

    private void OnTick(long tick)
    {
        foreach (var seat in _seats)
        {
            var player = seat.Player;
            _contest.OnTick(Server, player);
            if (seat != _cheater && player.Core.Rollback?.Replica.State == ReplicaState.Desynchronized)
                _desynchronized.Add(seat);
            (var before, seat.Position) = (seat.Position, _world.PositionOf(player.Test.Id));
            if (before is not { } from || seat.Position is not { } to || from == to)
                continue;
            seat.Crossings += _contest.CrossesTrigger(from, to) ? 1 : 0;
            _contest.OnStep(player, from, to, player.Clock.TimeOf(tick));
        }
    }

    private void Sample()
    {
        foreach (var seat in _seats)
        {
            var player = seat.Player.Test;
            var penalty = _world.Server!.Services.Reputation.PenaltyOf(player.Id, _world.NowMs);
            if (
                seat != _cheater
                && _world.Clock.NowUs > WarmupMs * 1_000
                && (!player.IsConnected || penalty is not null)
            )
            {
                _sanctioned.Add(seat);
            }
            if (
                _world.NowMs >= _sampleFromMs
                && !Server.Definition.IsRollback
                && _bystander.Player.Test.Draws(player) is { } drawn
                && seat.Position is { } at
            )
            {
                seat.Errors.Add((float)at.DistanceTo(drawn));
            }
        }
    }

    private sealed class Seat(Contestant player)
    {
        private (TestPlayer? Client, long AtMs, long Bytes, long Ticks) _start;

        public Contestant Player => player;

        /// <summary>The rollback load; null without rollback, or if the player has replaced its client.</summary>
        public RollbackLoad? Load { get; private set; }

        /// <summary>The player's position on the server.</summary>
        public Position? Position { get; set; }

        public int Crossings { get; set; }

        public List<float> Errors { get; } = [];

        public void StartMeasuring() =>
            _start = (
                player.Test,
                player.World.NowMs,
                player.Test.Traffic.FromServerBytes,
                player.Core.Rollback?.RepeatedTicks ?? 0
            );

        public void StopMeasuring()
        {
            if (player.Core.Rollback is not { } rollback || player.Test != _start.Client)
                return;
            var seconds = (player.World.NowMs - _start.AtMs) / 1_000.0;
            Load = new RollbackLoad(
                (player.Test.Traffic.FromServerBytes - _start.Bytes) / seconds,
                (rollback.RepeatedTicks - _start.Ticks) / seconds,
                rollback.InputDelayMs
            );
        }
    }
}

/// <summary>The conditions of a match: one row of the report.</summary>
/// <param name="Game">A name in <see cref="Contest.All"/>.</param>
/// <param name="HasLinks">Whether the server allows direct links.</param>
/// <param name="Cheater">The modified client.</param>
/// <param name="IsFar">Whether all players have a slow and lossy network.</param>
internal sealed record Pairing(string Game, bool HasLinks, Cheater Cheater, bool IsFar)
{
    /// <summary>Whether the seats are unequal, so that the twin is an honest player in the cheater's seat.</summary>
    public bool HasControl => Cheater.IsBesideServer || Game == CornerDuel.Name;

    /// <summary>The same pairing in a room without links.</summary>
    public Pairing Rated() => this with { HasLinks = false, Cheater = Cheater.WithoutLinks ?? Cheater };

    /// <summary>Two matches: with the seats swapped, or with the twin in place of the cheater.</summary>
    public MatchResult[] Play(ulong seed) =>
        [
            new Match(this, seed, cheaterSeat: 0).Play(Cheater),
            HasControl
                ? new Match(this, seed, cheaterSeat: 0).Play(Cheater.Honest)
                : new Match(this, seed, cheaterSeat: 1).Play(Cheater),
        ];
}

/// <summary>The measurements of one match.</summary>
internal sealed record MatchResult(PlayerResult Cheater, PlayerResult Rival)
{
    public int Triggers { get; init; }

    public int TriggersMissed { get; init; }

    public int HonestSanctioned { get; init; }

    public int HonestDesynchronized { get; init; }

    public double HonestHours { get; init; }

    /// <summary>How often a player began to distrust a stream.</summary>
    public long Contradictions { get; init; }

    /// <summary>How much sooner than the rival's the cheater's reactions took effect; null without any.</summary>
    public double? LeadMs =>
        Cheater.ReactionsMs.Count > 0 && Rival.ReactionsMs.Count > 0
            ? Rival.ReactionsMs.Average() - Cheater.ReactionsMs.Average()
            : null;
}

/// <summary>The measurements of one player in a match.</summary>
/// <param name="Score">The score. Higher is better.</param>
/// <param name="ReactionsMs">See <see cref="Contestant.ReactionsMs"/>.</param>
/// <param name="Errors">Samples of the distance from where the bystander drew it to the server's position.</param>
internal sealed record PlayerResult(double Score, List<double> ReactionsMs, List<float> Errors)
{
    /// <summary>See <see cref="Contest.Points"/>.</summary>
    public double Points { get; init; }

    /// <summary>How long after each change of its rival it saw that; in <c>reflex</c>, answered it.</summary>
    public List<double> SeenMs { get; init; } = [];

    public int Shots { get; init; }

    /// <summary>See <see cref="Contest.Visible"/>.</summary>
    public double? Visible { get; init; }

    public RollbackLoad? Load { get; init; }
}
