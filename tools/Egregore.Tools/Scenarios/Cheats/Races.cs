using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>
/// All players wait at the start until a signal at a random time says whether the finish is left or right. The
/// score is the mean speed from the signal until the game's rules learn of the finish; 0 if the player does not finish.
/// </summary>
/// <param name="random">Chooses the signal.</param>
/// <param name="startX">The start, in units.</param>
/// <param name="length">The distance to either finish, in units.</param>
internal abstract class Race(DeterministicRandom random, double startX, int length) : Contest
{
    private readonly int _direction = (2 * random.Next(2)) - 1;

    public override int WaitMs { get; } = 4_000 + random.Next(2_000);

    protected abstract IMotion NewMotion { get; }

    /// <summary>
    /// The distance to a trigger line, which is thinner (1/256 unit) than one step; null if the game has no areas.
    /// </summary>
    protected virtual int? LineAt => null;

    public override Game NewGame() =>
        new RaceGame
        {
            Rules = NewMotion,
            StartX = startX,
            Length = length,
            Triggers = LineAt is { } line
                ?
                [
                    Wall("line-", -line, 0),
                    Wall("line+", line, 0),
                    Wall("finish-", -length, -5),
                    Wall("finish+", length, 5),
                ]
                : [],
        };

    public override void Start(TestWorld world, Contestant bystander) => world.Call(RaceGame.Calls.Begin(_direction));

    public override void Steer(Contestant player, ReadOnlySpan<byte> state, long tick, Span<byte> input)
    {
        input.Clear();
        if (SignalOf(player.Rows) is { } signal)
            Run(signal.Direction, input);
    }

    public override bool IsDecisive(Contestant player) => SignalOf(player.Rows) is not null;

    public override void OnStep(Contestant player, Position from, Position to, long atMs)
    {
        if (
            to.RawX != from.RawX
            && player.ReactionsMs.Count == 0
            && SignalOf(player.World.World(null).Transactor.Db) is { } signal
        )
        {
            player.ReactionsMs.Add(atMs - signal.AtMs);
        }
    }

    public override bool HasFinished(Database server, PeerId player) => ResultOf(server, player)?.TookMs > 0;

    public override double Score(Database server, Contestant player) =>
        player.Ids.Max(id => ResultOf(server, id) is { TookMs: > 0 } result ? length * 1_000.0 / result.TookMs : 0);

    public override bool CrossesTrigger(Position from, Position to) =>
        LineAt is { } line && Distance(from) < line && Distance(to) >= line;

    public override int TriggersFired(Database server, PeerId player) => ResultOf(server, player)?.Lines ?? 0;

    protected abstract void Run(int direction, Span<byte> input);

    protected double Distance(Position at) => Math.Abs(at.X - startX);

    private static RaceGame.Signal? SignalOf(Database rows) => rows.Table<RaceGame.Signal, int>().Find(0);

    private static RaceGame.Result? ResultOf(Database rows, PeerId player) =>
        rows.Table<RaceGame.Result, PeerId>().Find(player);

    private Area Wall(string name, int offset, int depth) =>
        new(
            name,
            Position.At(startX + offset + Math.Min(0, depth), -100, -100),
            Position.At(startX + offset + Math.Max(0, depth), 100, 100)
        );
}

/// <summary>A short race over hurdles. Crossing the halfway line stuns the player for half a second.</summary>
internal sealed class PlatformerRace(DeterministicRandom random) : Race(random, startX: 45.5, length: 40)
{
    private static readonly TileMap Map = new(
        string.Concat(Enumerable.Repeat(new string('.', 91) + "\n", 7))
            + string.Concat(
                Enumerable
                    .Range(-45, 91)
                    .Select(x =>
                        x == 0 ? '@'
                        : x % 9 == 0 ? '#'
                        : '.'
                    )
            )
    );

    public override int PlayMs => 10_000;

    protected override IMotion NewMotion => new Platformer { Map = Map };

    protected override int? LineAt => 20;

    protected override void Run(int direction, Span<byte> input) =>
        MemoryMarshal.Write(input, new PlatformerInput((sbyte)(127 * direction), Jump: 1));
}

/// <summary>A rare prize appears 24 units away, and a reducer call claims it.</summary>
internal sealed class PrizeRace(DeterministicRandom random) : Race(random, startX: 40.5, Length)
{
    private const int Length = 24;

    private static readonly TileMap Map = new(new string('.', 40) + '@' + new string('.', 40));

    public override int PlayMs => 6_000;

    protected override IMotion NewMotion => new TopDown { Speed = 8, Map = Map };

    public override void Act(Contestant player)
    {
        if (
            Distance(player.Test.Position) >= Length
            && player.Core.Cache.PendingCount == 0
            && !HasFinished(player.Rows, player.Test.Id)
        )
        {
            player.Call(RaceGame.Calls.Claim());
        }
    }

    protected override void Run(int direction, Span<byte> input) =>
        MemoryMarshal.Write(input, new TopDownInput((sbyte)(127 * direction), 0));
}

/// <summary>The rules of all races.</summary>
internal sealed partial class RaceGame : Game
{
    [Table]
    public partial record Signal([Key] int Id, int Direction, long AtMs);

    [Table]
    public partial record Result([Key] PeerId Player, int Lines, long TookMs);

    public IMotion Rules { get; init; } = new TopDown();

    public IReadOnlyList<Area> Triggers { get; init; } = [];

    public double StartX { get; init; }

    public int Length { get; init; }

    protected override IMotion Motion => Rules;

    protected override IReadOnlyList<Area> Areas => Triggers;

    protected override void OnEnter(ReducerContext ctx, Area area)
    {
        if (area.Name.StartsWith("finish", StringComparison.Ordinal))
        {
            Finish(ctx, area.Min);
            return;
        }

        Results.Put(ResultOf(ctx) with { Lines = ResultOf(ctx).Lines + 1 });
        if (Rules is Platformer)
            ctx.Change<PlatformerState>(ctx.Sender, state => state with { StunMs = 500 });
    }

    [Reducer(Internal = true)]
    private void Begin(ReducerContext ctx, int direction) => Signals.Put(new Signal(0, direction, ctx.WorldTimeMs));

    [Reducer]
    private void Claim(ReducerContext ctx) => Finish(ctx, ctx.Here);

    private void Finish(ReducerContext ctx, Position at)
    {
        if (
            Signals.Find(0) is { } signal
            && (at.X - StartX) * signal.Direction >= Length
            && ResultOf(ctx) is { TookMs: 0 } result
        )
        {
            Results.Put(result with { TookMs = ctx.WorldTimeMs - signal.AtMs });
        }
    }

    private Result ResultOf(ReducerContext ctx) => Results.Find(ctx.Sender) ?? new Result(ctx.Sender, 0, 0);
}
