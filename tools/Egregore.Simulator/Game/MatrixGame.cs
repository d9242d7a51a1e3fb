using Egregore.Npcs;
using Egregore.Physics;

namespace Egregore.Simulator;

/// <summary>A game with any allowed combination of <see cref="Simulator.Features"/>.</summary>
/// <remarks>
/// Its rules leave evidence for the checkers. Every call has a token of its own, and stores a receipt. Coins only
/// change hands, so all balances add up to zero. Every secret names the player who may read it.
/// </remarks>
internal sealed partial class MatrixGame : Game
{
    /// <summary>Both coordinates of the corner at which four zones meet.</summary>
    public const int Border = 256;

    public const int SeatsMax = 3;
    public const int DelaySeconds = 2;
    public const int Sight = 40;
    public const int Size = 700;
    public const int TickRateHz = 20;

    public static readonly Position Spawn = Position.At(Border - 12, Border - 12);

    public Features Features { get; init; }

    /// <summary>1, or 2 after a deploy.</summary>
    public int Release { get; init; } = 1;

    public override int Version => Has(Features.Migrations) ? 1 : Release;

    public override int PlayersMax => Has(Features.LargeRooms) ? 20 : 5;

    public override int SightRange => Sight;

    public override int? GraceSeconds => 3;

    public override int? RoomIdleSeconds => 10;

    public override StepBudget Budget => new() { StepsMax = 200_000 };

    public override int ZoneCells => Has(Features.Zones) ? 2 * Border / 16 : 0;

    public override int LocalPlayersMax => Has(Features.LocalSeats) ? SeatsMax : 1;

    public override int SpectatorsMax => Has(Features.Spectators) ? 2 : 0;

    public override int ReplaySeconds => Has(Features.Replays) ? 10 : 0;

    public override int SpectatorDelaySeconds => Has(Features.DelayedSpectators) ? DelaySeconds : 0;

    public override int SaveSlots => Has(Features.Saves) ? 1 : 0;

    public override IReadOnlyList<Module> Modules =>
        [
            .. Has(Features.Physics) ? [new PhysicsModule()] : Array.Empty<Module>(),
            .. Has(Features.Npcs) ? [new NpcsModule(new Traders.Trader())] : Array.Empty<Module>(),
            .. Has(Features.Accounts) ? [new Passports()] : Array.Empty<Module>(),
            .. Has(Features.WorldModules) ? [new Radio { HasFog = Has(Features.Fog) }] : Array.Empty<Module>(),
        ];

    protected override Netcode Netcode => Has(Features.Rollback) ? Netcode.Rollback : Netcode.Replicated;

    protected override IMotion Motion =>
        Features switch
        {
            _ when !Has(Features.Motion) => new Still(),
            _ when Has(Features.ControlledRows) => new Controls<TopDownInput>
            {
                TickRateHz = TickRateHz,
                RewindMs = RewindMs,
            },
            _ when Has(Features.ClickToMove) => new ClickToMove(Walking),
            _ => Walking,
        };

    protected override IReadOnlyList<Area> Areas => Has(Features.Areas) ? [Doors.Door] : [];

    protected override VisibilityRule? Visibility =>
        Has(Features.Fog) ? (_, from, target, to) => !IsCloaked(target) && from.DistanceTo(to) < Sight / 2 : null;

    protected override IReadOnlyList<GameSystem> Systems =>
        [
            .. With(Darters.Needs, new Darters()),
            .. With(Features.ControlledRows, new Pawns()),
            .. With(
                Features.Motion,
                new Walkers { AreRows = Has(Features.ControlledRows), HasNpcs = Has(Features.Npcs) }
            ),
            new Economy(),
            new Timers(),
            new Visits(),
            new Mischief(),
            Release == 1 ? new FirstDiaries() : new SecondDiaries(),
            .. With(Features.Areas, new Doors()),
            .. With(Features.HiddenRows, new Secrets()),
            .. With(Features.Spectators, new Press()),
            .. With(Features.NearbyRows, new Badges { HasFog = Has(Features.Fog) }),
            .. With(Features.Sights, new Optics()),
            .. With(Features.SeatRules, new Foragers()),
            .. With(Features.FastRows, new Sparks()),
            .. With(Features.SharedTables, new Bank()),
            .. With(Features.Rooms, new Referee()),
            .. With(Features.Months, new Seasons()),
            .. With(Features.Bots, new Robots { CrossBorders = Has(Features.Zones) }),
            .. With(Features.Physics, new Crates()),
            .. With(Features.Npcs, new Traders()),
            .. With(Features.Effects, new Post()),
            .. With(Features.LagCompensation, new Snipers()),
            .. With(Features.AutoKeys, new Lottery()),
            .. With(Features.Crowds, new Flocks()),
            .. With(Shearers.Needs, new Shearers()),
            .. With(Features.Migrations, Release == 1 ? new FirstArchive() : new SecondArchive()),
        ];

    private int RewindMs => Has(Features.LagCompensation) ? 250 : 0;

    private TopDown Walking =>
        new()
        {
            Speed = 20,
            Width = Size,
            Height = Size,
            TickRateHz = TickRateHz,
            RewindMs = RewindMs,
        };

    /// <summary>Under fog, nobody ever sees such a player.</summary>
    public static bool IsCloaked(PeerId player) => player.Low % 4 == 0;

    protected override int? TeamOf(PeerId player) => Secrets.TeamOf(player);

    protected override Sight? SightOf(PeerId seat) => Has(Features.Sights) ? Optics.SightOf(seat) : null;

    protected override MatchRules OnMatch(ReducerContext ctx) =>
        Has(Features.RatedMatches)
            ? new()
            {
                Rated = true,
                Players = 4,
                PlayersMin = 2,
                FillSeconds = 0.5,
                Teams = 2,
                Skill = ctx.Sender.Low % 8,
                SkillWindow = 3,
                SkillWindowPerSecond = 8,
                TimeoutSeconds = 6,
            }
            : new()
            {
                PlayersMin = 1,
                FillSeconds = 1,
                Backfill = true,
                AllowInvites = true,
            };

    private bool Has(Features feature) => (Features & feature) == feature;

    private GameSystem[] With(Features feature, GameSystem system) => Has(feature) ? [system] : [];
}
