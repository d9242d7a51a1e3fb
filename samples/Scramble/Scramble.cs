using Egregore;
using Egregore.Physics;

/// <summary>An obstacle race for up to 32, in three rounds. Every client simulates it, including the bots.</summary>
[RemovedTable("Npcs", "NpcRecords")]
public partial class Scramble : Game
{
    public const int TicksPerSecond = 30;

    /// <summary>Whether bots fill a small field. Default true.</summary>
    public bool HasBots { get; init; } = true;

    /// <summary>Whether only the server simulates the race, for comparison. Default false.</summary>
    public bool IsReplicated { get; init; }

    public override int PlayersMax => Entrants.Seats;
    public override int ReplaySeconds => IsReplicated ? 0 : 60;
    public override IReadOnlyList<Module> Modules => [new PhysicsModule()];

    protected override Netcode Netcode => IsReplicated ? Netcode.Replicated : Netcode.Rollback;
    protected override IReadOnlyList<Area> Areas => Levels.Courses.Areas;

    protected override IMotion Motion =>
        new Character
        {
            Level = Levels.Courses,
            Speed = 7,
            JumpHeight = 1.6,
            Radius = 0.5,
            Height = 1.5,
        };

    // Hooks run in this order. The server and every client run OnTick, so it reads only public tables.
    protected override IReadOnlyList<GameSystem> Systems =>
        [
            new Entrants(HasBots),
            new Racing(),
            new Machinery(),
            new Shoving(),
            new Autopilot(),
            new Triggers(),
            new Placings(),
        ];

    protected override MatchRules OnMatch(ReducerContext ctx) =>
        new()
        {
            PlayersMin = 1,
            FillSeconds = 2,
            Backfill = true,
            AllowInvites = true,
        };
}
