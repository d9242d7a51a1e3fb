using System.Runtime.InteropServices;
using Egregore.Testing;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Scenarios.Cheats;

/// <summary>
/// Skirmish's own rules, replicated, on a map without bots. Hits push, and the dead are stunned and teleported. The
/// score is the number of hits.
/// </summary>
internal abstract class SkirmishContest : Contest
{
    private const string Map = """
        ################
        #..............#
        #..............#
        #..............#
        #..............#
        #..............#
        #..............#
        #.......#......#
        #.......#......#
        #.......#......#
        #.......#......#
        #.b.....#.....r#
        #.......#......#
        ################
        ###h############
        ################
        """;

    private TestPlayer? _bystander;

    protected static TileMap Level { get; } = new(Map);

    public override int PlayMs => 15_000;

    public override Game NewGame() => new Skirmish(Map) { KillsToWin = 1_000, IsReplicated = true };

    public override void Start(TestWorld world, Contestant bystander) => _bystander = bystander.Test;

    /// <summary>Whether the player and its rival are alive, as far as it knows.</summary>
    public static bool AreAlive(Contestant player) =>
        player.Rival is { } rival
        && FighterOf(player.Rows, player.Test.Id) is { Health: > 0 }
        && FighterOf(player.Rows, rival.Test.Id) is { Health: > 0 };

    public static void Shoot(Contestant player, double radians) =>
        player.Call(Skirmish.Calls.Shoot((ushort)(int)Math.Round(radians / Math.Tau * 65_536)));

    public override double Score(Database server, Contestant player) =>
        FighterOf(server, player.Test.Id) is { } fighter
            ? _bystander!.Events<Skirmish.Hit>().Count(hit => hit.By == fighter.Seat)
            : 0;

    protected static Skirmish.Fighter? FighterOf(Database rows, PeerId player) =>
        rows.Table<Skirmish.Member, PeerId>().Find(player) is { } member
            ? rows.Table<Skirmish.Fighter, int>().Find(member.Seat)
            : null;
}

/// <summary>Two players strafe in and out of cover, and fire the rifle whenever they draw each other.</summary>
internal sealed class SkirmishDuel(DeterministicRandom random) : SkirmishContest
{
    private const int ShotIntervalMs = 250;
    private const int TickRateHz = 30;
    private const double Speed = 6;
    private const int WallY = 7;

    private readonly Strafing[] _paths = [new(random, Speed, TickRateHz), new(random, Speed, TickRateHz)];

    // With the warm-up, this outlasts the second player's wait to spawn, and its shield.
    public override int WaitMs => 2_000;

    public override void Steer(Contestant player, ReadOnlySpan<byte> state, long tick, Span<byte> input)
    {
        var path = _paths[player.Seat % 2];
        var lane = FighterOf(player.Rows, player.Test.Id)?.Team == Skirmish.Team.Red ? 12 : 5;
        var goal = player.Rival is null
            ? Position.At(1.5, 12.5)
            : Position.At(lane, 6 + path.At(tick - player.FirstTick));
        MemoryMarshal.Write(input, path.Toward(player.Rules.Position(state), goal));
    }

    public override void Act(Contestant player)
    {
        var here = player.Test.Position;
        if (
            player.World.NowMs - player.CalledMs >= ShotIntervalMs
            && AreAlive(player)
            && player.Test.Draws(player.Rival!.Test) is { } drawn
            && Level.IsClear(here, drawn)
        )
        {
            Shoot(player, Math.Atan2(drawn.Y - here.Y, drawn.X - here.X));
        }
    }

    public override bool IsDecisive(Contestant player) => player.Test.Position.Y > WallY && NewestInput(player).Y < 0;
}
