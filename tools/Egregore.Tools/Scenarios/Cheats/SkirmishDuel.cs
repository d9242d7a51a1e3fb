using System.Runtime.InteropServices;
using Egregore.World;

namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>Skirmish's own rules, on a map without bots. Hits push, and the dead are stunned and teleported.</summary>
internal abstract class SkirmishContest(bool isReplicated) : Contest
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

    protected static TileMap Level { get; } = new(Map);

    public override Game NewGame() => new Skirmish(Map) { KillsToWin = 1_000, IsReplicated = isReplicated };

    /// <summary>Whether the player and its rival are alive, as far as it knows.</summary>
    public static bool AreAlive(Contestant player) =>
        player.Rival is { } rival
        && FighterOf(player.Rows, player.Test.Id) is { Health: > 0 }
        && FighterOf(player.Rows, rival.Test.Id) is { Health: > 0 };

    protected static Spawning.Fighter? FighterOf(Database rows, PeerId player) =>
        rows.Table<Teams.Member, PeerId>().Find(player) is { } member
            ? rows.Table<Spawning.Fighter, int>().Find(member.Seat)
            : null;
}

/// <summary>
/// With rollback, as the sample ships. Two players strafe in and out of cover, and fire the rifle whenever they draw
/// each other. The score is the kills of a player's team.
/// </summary>
internal sealed class SkirmishDuel(DeterministicRandom random) : SkirmishContest(isReplicated: false)
{
    public const string Name = "skirmish";

    private const int ShotIntervalMs = 250;
    private const int TickRateHz = 30;
    private const double Speed = 6;
    private const int WallY = 7;

    private readonly Strafing[] _paths = [new(random, Speed, TickRateHz), new(random, Speed, TickRateHz)];
    private readonly long[] _shotMs = new long[2];
    private readonly Teams.Team?[] _teams = new Teams.Team?[2];

    // With the warm-up, this outlasts the second player's wait to spawn, and its shield.
    public override int WaitMs => 2_000;

    public override int PlayMs => 30_000;

    public override void Steer(Contestant player, ReadOnlySpan<byte> state, long tick, Span<byte> input)
    {
        var path = _paths[player.Seat % 2];
        var lane = FighterOf(player.Rows, player.Test.Id)?.Team == Teams.Team.Red ? 12 : 5;
        var goal = player.Rival is null
            ? Position.At(1.5, 12.5)
            : Position.At(lane, 6 + path.At(tick - player.FirstTick));
        MemoryMarshal.Write(input, player.IsPlaying ? path.Toward(player.Rules.Position(state), goal) : default);
    }

    public override void Watch(Contestant player)
    {
        _teams[player.Seat] ??= FighterOf(player.Rows, player.Test.Id)?.Team;
        var here = player.Test.Position;
        if (
            player.World.NowMs - _shotMs[player.Seat] >= ShotIntervalMs
            && AreAlive(player)
            && player.Test.Draws(player.Rival!.Test) is { } drawn
            && Level.IsClear(here, drawn)
        )
        {
            _shotMs[player.Seat] = player.World.NowMs;
            var aim = (byte)(int)Math.Round(Math.Atan2(drawn.Y - here.Y, drawn.X - here.X) / Math.Tau * 256);
            player.Press<TopDownInput>(held => held with { Aim = aim, Buttons = TopDownButtons.Primary });
        }
    }

    public override double Score(Database server, Contestant player)
    {
        var round = server.Table<Referee.Round, int>().Find(0)!;
        return _teams[player.Seat] == Teams.Team.Red ? round.Red : round.Blue;
    }

    public override bool IsDecisive(Contestant player) => player.Test.Position.Y > WallY && NewestInput(player).Y < 0;
}
