using Egregore;
using Egregore.Content;
using Egregore.Physics;

/// <summary>A top-down team shooter. Blue fights red, bots fill the empty seats, and monsters bite everybody.</summary>
[RemovedTable("Members", "Npcs", "NpcRecords")]
public sealed partial class Skirmish : Game
{
    public const int TicksPerSecond = 30;
    public const int TickMs = 1_000 / TicksPerSecond;

    private readonly Battlefield _battlefield;

    /// <summary>Plays in the standard arena.</summary>
    public Skirmish()
        : this(Battlefield.StandardTiles) { }

    /// <summary>Plays on another map. It needs an outer wall, a pickup, and spawn points for both teams.</summary>
    public Skirmish(string tiles) => _battlefield = new Battlefield(tiles);

    /// <summary>A room's options: the ids of assets, or empty for the standard ones.</summary>
    public partial record Picks(string Map = "", string Weapon = "");

    /// <summary>What the room list shows.</summary>
    public partial record Lobby(string Host, string Picks);

    /// <summary>What the page needs for its first frame: the map, and the kills that win a round.</summary>
    public partial record Briefing(string Tiles, int Goal);

    /// <summary>The page reads it as <c>world.data.tuning</c>.</summary>
    [Data("balance.json")]
    public static partial BalanceData Tuning { get; }

    /// <summary>The kills that win a round. Default 20.</summary>
    public int KillsToWin { get; init; } = 20;

    /// <summary>Whether only the server simulates the fight, for comparison. Default false.</summary>
    public bool IsReplicated { get; init; }

    public override int PlayersMax => Teams.Seats;
    public override int? RoomKeepMinutes => 0;
    public override int ReplaySeconds => IsReplicated ? 0 : 60;

    public override IReadOnlyList<Module> Modules => [new PhysicsModule(), Workshop.Maps, Workshop.Weapons];

    protected override Netcode Netcode => IsReplicated ? Netcode.Replicated : Netcode.Rollback;

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 6,
            TickRateHz = TicksPerSecond,
            Map = _battlefield.Map,
            RewindMs = 250,
        };

    // Hooks run in this order. In a tick, that is Referee, Spawning and Battle, which calls the systems after it.
    protected override IReadOnlyList<GameSystem> Systems
    {
        get
        {
            var spawning = new Spawning(_battlefield);
            var shooting = new Shooting(_battlefield);
            var explosives = new Explosives(_battlefield);
            var bots = new BotControl(_battlefield);
            return
            [
                new Workshop(),
                new Teams(_battlefield, spawning),
                new Referee(_battlefield, spawning, KillsToWin),
                spawning,
                new Battle(shooting, explosives, bots),
                new Doorways(),
                new Supplies(),
                new Cover(),
                new Injuries(),
                shooting,
                explosives,
                bots,
            ];
        }
    }

    private void OnCreate(ReducerContext ctx, Picks picks) => Workshop.Equip(ctx, picks.Map, picks.Weapon);

    [RoomListing]
    private Lobby? Describe()
    {
        if (Options.Room == "studio" || Workshop.Signs.Find(0) is not { } sign)
            return null;
        return new Lobby(NameOf(sign.Host), sign.Picks);
    }

    /// <summary>It is a reducer, because a query has no result until the page has loaded .NET.</summary>
    [Reducer]
    private Briefing Brief(ReducerContext ctx) => new(_battlefield.Level.Text, KillsToWin);
}
