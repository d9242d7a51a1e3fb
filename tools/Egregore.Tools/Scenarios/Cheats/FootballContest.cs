using System.Numerics;
using System.Runtime.InteropServices;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>
/// Football's own rules. Both players get behind the ball and kick it. They expect it to roll on as their client showed
/// it a human reaction time ago. Goals decide who wins, but they are rare, so the score is the number of kicks.
/// </summary>
internal sealed class FootballContest(DeterministicRandom random) : Contest
{
    public const string Name = "football";

    private const int BallId = 8;
    private const int GoalX = 20;

    // People change their keys at most about ten times a second.
    private const int DecisionTicks = 6;

    // One reaction time per second of play, from 190 to 310 ms.
    private readonly int[] _reactionsMs = [.. Enumerable.Range(0, 30).Select(_ => 190 + random.Next(120))];
    private readonly Brain[] _brains = [new(), new()];

    public override int PlayMs => _reactionsMs.Length * 1_000;

    public override Game NewGame() => new Football();

    public override void Steer(Contestant player, ReadOnlySpan<byte> state, long tick, Span<byte> input)
    {
        input.Clear();
        if (player.Rival is null || !player.IsPlaying || DiscOf(player.Rows, player) is not { } disc)
            return;
        var brain = _brains[player.Seat];
        var noticedMs = player.World.NowMs - _reactionsMs[(player.World.Clock.NowMs / 1_000) % _reactionsMs.Length];
        while (brain.Shown.TryPeek(out var observation) && observation.AtMs <= noticedMs)
            brain.Noticed = brain.Shown.Dequeue();
        if (tick / DecisionTicks != brain.Decision && brain.Noticed is var (_, seenTick, ball))
        {
            var expected = ball.At + (ball.Velocity * (tick - seenTick));
            (brain.Decision, brain.Pad) = (tick / DecisionTicks, Chase(disc, new(expected.X, expected.Y)));
        }

        MemoryMarshal.Write(input, brain.Pad);
    }

    public override void Watch(Contestant player)
    {
        if (player.Rows.Table<Movement.Disc, int>().Find(BallId) is { } ball)
        {
            _brains[player.Seat]
                .Shown.Enqueue(new Observation(player.World.NowMs, player.Core.Rollback!.Replica.Tick, ball));
        }
    }

    public override bool IsDecisive(Contestant player) => _brains[player.Seat].Pad.Kick;

    public override void OnTick(Database server, Contestant player)
    {
        if (player.Rival is null || DiscOf(server, player) is not { } disc)
            return;
        var brain = _brains[player.Seat];
        brain.Kicks += disc.KickTicks > brain.KickTicks ? 1 : 0;
        brain.KickTicks = disc.KickTicks;
    }

    public override double Score(Database server, Contestant player) => _brains[player.Seat].Kicks;

    public override double Points(Database server, Contestant player) =>
        (DiscOf(server, player)?.Id % 2, server.Table<Scoring.Score, int>().Find(0)) switch
        {
            (0, { } score) => score.Blue,
            (1, { } score) => score.Red,
            _ => 0,
        };

    public override void Move(TestPlayer player, ReadOnlySpan<byte> input) =>
        player.Move(MemoryMarshal.Read<Football.Pad>(input));

    private static Movement.Disc? DiscOf(Database rows, Contestant player) =>
        rows.Table<Seating.Member, PeerId>().Find(player.Test.Id) is { } member
            ? rows.Table<Movement.Disc, int>().Find(member.Seat)
            : null;

    private static Football.Pad Chase(Movement.Disc disc, Vector2 ball)
    {
        var toBall = ball - new Vector2(disc.At.X, disc.At.Y);
        var toGoal = Vector2.Normalize(new Vector2(disc.Id % 2 == 0 ? GoalX : -GoalX, 0) - ball);
        var isBehind = Vector2.Dot(toBall, toGoal) > 0;
        var direction = toBall - (toGoal * (isBehind ? 0.5f : 1.8f));
        return new Football.Pad(Stick.Of(Toward(direction.X), Toward(direction.Y)), isBehind && toBall.Length() < 3);

        static sbyte Toward(float distance) => (sbyte)(Math.Abs(distance) > 0.3f ? Math.Sign(distance) : 0);
    }

    private sealed record Observation(long AtMs, long Tick, Movement.Disc Ball);

    private sealed class Brain
    {
        /// <summary>The frames to which the player has not reacted yet.</summary>
        public Queue<Observation> Shown { get; } = new();

        public Observation? Noticed { get; set; }

        public long Decision { get; set; }

        public Football.Pad Pad { get; set; }

        /// <summary>The kick timer of the player's disc, on the server.</summary>
        public int KickTicks { get; set; }

        public int Kicks { get; set; }
    }
}
