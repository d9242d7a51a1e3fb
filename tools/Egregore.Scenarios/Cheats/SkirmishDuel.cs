using System.Runtime.InteropServices;
using Egregore.Testing;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Scenarios.Cheats;

/// <summary>
/// Skirmish's own rules on a map without bots. Two players strafe in and out of cover, and fire the rifle whenever they
/// draw each other. Hits push, and the dead are stunned and teleported. The score is the number of hits.
/// </summary>
internal sealed class SkirmishDuel(DeterministicRandom random) : Contest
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

    private const int ShotIntervalMs = 250;
    private const int TickRateHz = 30;
    private const double Speed = 6;

    private static readonly TileMap Level = new(Map);

    private readonly Strafing[] _paths = [new(random, Speed, TickRateHz), new(random, Speed, TickRateHz)];
    private TestPlayer? _bystander;

    // With the warm-up, this outlasts the second player's wait to spawn, and its shield.
    public override int WaitMs => 2_000;

    public override int PlayMs => 15_000;

    public override Game NewGame() => new Skirmish(Map);

    public override void Start(TestWorld world, Contestant bystander) => _bystander = bystander.Test;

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
            player.Rival is { } rival
            && player.World.NowMs - player.CalledMs >= ShotIntervalMs
            && FighterOf(player.Rows, player.Test.Id) is { Health: > 0 }
            && FighterOf(player.Rows, rival.Test.Id) is { Health: > 0 }
            && player.Test.Draws(rival.Test) is { } drawn
            && Level.IsClear(here, drawn)
        )
        {
            var turns = Math.Atan2(drawn.Y - here.Y, drawn.X - here.X) / Math.Tau;
            player.Call(Skirmish.Calls.Shoot((ushort)(int)Math.Round(turns * 65_536)));
        }
    }

    public override double Score(Database server, Contestant player) =>
        FighterOf(server, player.Test.Id) is { } fighter
            ? _bystander!.Events<Skirmish.Hit>().Count(hit => hit.By == fighter.Seat)
            : 0;

    private static Skirmish.Fighter? FighterOf(Database rows, PeerId player) =>
        rows.Table<Skirmish.Member, PeerId>().Find(player) is { } member
            ? rows.Table<Skirmish.Fighter, int>().Find(member.Seat)
            : null;
}
