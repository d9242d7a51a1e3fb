using Egregore;
using Egregore.Content;
using Egregore.Npcs;
using Egregore.Physics;

/// <summary>A top-down team shooter. Blue fights red, bots fill the empty seats, and monsters bite everybody.</summary>
public sealed partial class Skirmish : Game
{
    // # wall, + door, b and r the teams' spawn points, m a monster, c a crate, h health, * rockets, s speed.
    private const string Arena = """
        ########################################
        #.......#......................#.......#
        #.......#..........s...........#.......#
        #..h........##............##.h......*..#
        #...........##............##...........#
        #....##...c.................cc...##....#
        #....##.......#####++#####.......##....#
        ###......#....#..........#....#......###
        #........#....#.m........#....#........#
        #.b..#.....c..#..#....#..#........#..r.#
        #....#.....c..#......*...#........#....#
        #.b...........+..........+...........r.#
        #.b...........+..........+...........r.#
        #....#........#...*......#..c.....#....#
        #.b..#........#..#....#..#..c.....#..r.#
        #........#....#........m.#....#........#
        ###......#....#..........#....#......###
        #....##.......#####++#####.......##....#
        #....##...cc.................c...##....#
        #...........##............##...........#
        #..*......h.##............##........h..#
        #.......#...........s..........#.......#
        #.......#......................#.......#
        ########################################
        """;

    private const int TicksPerSecond = 30;
    private const int TickMs = 1_000 / TicksPerSecond;
    private const int RoundMs = 180_000;
    private const int BreakMs = 7_000;
    private const int ShieldMs = 2_000;
    private const int FirstMonsterSeat = 100;

    private static readonly string[] BotNames = ["Bolt", "Fang", "Echo", "Grit", "Nova", "Hex", "Pip", "Rust"];

    private readonly string _tiles;
    private readonly TileMap _level;

    /// <summary>Plays in the standard arena.</summary>
    public Skirmish()
        : this(Arena) { }

    /// <summary>Plays on another map. It needs an outer wall, a pickup, and spawn points for both teams.</summary>
    public Skirmish(string tiles)
    {
        _tiles = tiles;
        _level = new TileMap(tiles)
        {
            IsOpen = static (in step, x, y) => step.Table<Door, int>().Find(TileId(x, y))?.OpenUntilMs > step.TimeMs,
            Layout = static (in step) => TilesOf(step.Table<Loadout, int>().Find(0)),
        };
    }

    /// <summary>The sides of the fight.</summary>
    public enum Team
    {
        /// <summary>The even seats.</summary>
        Blue,

        /// <summary>The odd seats.</summary>
        Red,

        /// <summary>They attack both teams, and never score.</summary>
        Monsters,
    }

    /// <summary>The seat of a player or an NPC. It is durable, so the teams survive a restart.</summary>
    [Table]
    public partial record Member([Key] PeerId Player, int Seat);

    /// <summary>A player who has lost its connection.</summary>
    [Table(Private = true)]
    public partial record Absence([Key] PeerId Player);

    /// <summary>The rounds that a player has won.</summary>
    [Table]
    public partial record Career([Key] PeerId Player, int Wins);

    /// <summary>The only row has the id 0. While there is a winner, the next round starts at the end time.</summary>
    [Table(Durable = false)]
    public partial record Round([Key] int Id, long EndsAtMs, int Blue = 0, int Red = 0, Team? Winner = null);

    /// <summary>A player, a bot or a monster in a round. It is dead at 0 health.</summary>
    [Table(Durable = false)]
    public partial record Fighter(
        [Key] int Seat,
        PeerId Player,
        Team Team,
        int Health = 0,
        int Ammo = 0,
        int Kills = 0,
        int Deaths = 0,
        long ReloadedAtMs = 0,
        long RespawnAtMs = 0,
        long ShieldUntilMs = 0,
        long BoostUntilMs = 0,
        int? HitBy = null,
        long GrenadeAtMs = 0,
        bool IsPressing = false,
        bool HasJoinedLeaders = false
    );

    /// <summary>The kills that win a round. Default 20.</summary>
    public int KillsToWin { get; init; } = 20;

    /// <summary>Whether only the server simulates the fight, for comparison. Default false.</summary>
    public bool IsReplicated { get; init; }

    public override int PlayersMax => 16;

    public override int? RoomKeepMinutes => 0;

    public override int ReplaySeconds => 60;

    public override IReadOnlyList<Module> Modules =>
        [new PhysicsModule(), new NpcsModule(new Bot(), new Monster()), Maps, Weapons];

    protected override Netcode Netcode => IsReplicated ? Netcode.Replicated : Netcode.Rollback;

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 6,
            TickRateHz = TicksPerSecond,
            Map = _level,
            RewindMs = 250,
        };

    private bool IsPlaying => Rounds.Find(0) is { Winner: null };

    protected override void OnJoin(ReducerContext ctx)
    {
        // NPCs join too, and again after a restart.
        if (ctx.IsNpc(ctx.Sender) && Members.Find(ctx.Sender) is { Seat: < FirstMonsterSeat } npc)
            Brains.Put(new Brain(npc.Seat));
        if (Members.Contains(ctx.Sender))
            return;
        // The engine limits the seats in rooms, but not in the main world of a replicated game.
        if (People(ctx).Count() == PlayersMax && Absences.Rows.FirstOrDefault() is { } absent)
        {
            ctx.Kick(absent.Player, "You were away, and another player needed the seat.");
            Remove(ctx, absent.Player);
        }

        var seat = Enumerable.Range(0, PlayersMax + 1).Except(People(ctx).Select(member => member.Seat)).First();
        if (seat == PlayersMax)
            throw ctx.Reject("The arena is full.");
        if (Members.Rows.FirstOrDefault(member => member.Seat == seat) is { } bot)
            Unseat(ctx, bot);
        Seat(ctx, seat, ctx.Sender);
        SeatNpcs(ctx);
    }

    protected override void OnDrop(ReducerContext ctx) => Absences.Put(new Absence(ctx.Sender));

    protected override void OnReturn(ReducerContext ctx) => Absences.Delete(ctx.Sender);

    protected override void OnLeave(ReducerContext ctx) => Remove(ctx, ctx.Sender);

    private void Remove(ReducerContext ctx, PeerId player)
    {
        Absences.Delete(player);
        if (Members.Find(player) is not { } member)
            return;
        Forfeit(ctx, Fighters.Find(member.Seat));
        Unseat(ctx, member);
        if (People(ctx).Any())
        {
            SeatNpcs(ctx);
            return;
        }

        foreach (var npc in Members.Rows)
            Unseat(ctx, npc);
        Rounds.Delete(0);
    }

    [Query]
    private string LevelText() => TilesOf(Loadouts.Find(0)) ?? _tiles;

    [Query]
    private int Goal() => KillsToWin;

    // The server and every client run it, so it reads only public tables. Browsers repeat it in each rollback, so the
    // code that runs in every tick avoids LINQ.
    protected override void OnTick(ReducerContext ctx)
    {
        if (Members.Count == 0)
            return;
        var (now, round) = (ctx.WorldTimeMs, Rounds.Find(0));
        if (round is null || (round.Winner is not null && now >= round.EndsAtMs))
            StartRound(ctx);
        else if (round.Winner is not null)
            return;
        else if (round.Blue != round.Red && (Math.Max(round.Blue, round.Red) >= KillsToWin || now >= round.EndsAtMs))
            EndRound(ctx, round);
        else
            Play(ctx);
    }

    private void StartRound(ReducerContext ctx)
    {
        Rounds.Put(new Round(0, ctx.WorldTimeMs + RoundMs));
        var spots = "h*s".SelectMany((tile, kind) => Level.Find(tile).Select(at => (Kind: (Item)kind, At: Vec.Of(at))));
        foreach (var pickup in spots.Select((spot, id) => new Pickup(id, spot.Kind, spot.At, 0)))
            Pickups.Put(pickup);
        PlaceDoors();
        PlaceCrates();
        foreach (var wound in Wounds.Rows)
            Wounds.Delete(wound.Seat);
        foreach (var (player, seat) in Members.Rows)
            Spawn(ctx, new Fighter(seat, player, TeamOf(seat)));
    }

    private void EndRound(ReducerContext ctx, Round round)
    {
        var winner = round.Blue > round.Red ? Team.Blue : Team.Red;
        Rounds.Put(round with { Winner = winner, EndsAtMs = ctx.WorldTimeMs + BreakMs });
        foreach (var rocket in Rockets.Rows)
            Rockets.Delete(rocket.Id);
        foreach (var grenade in Grenades.Rows)
            Grenades.Delete(grenade.Id);
        foreach (var fighter in Fighters.Rows)
            ctx.Steer(fighter.Player, default(TopDownInput));
        ctx.OnServer(Calls.Reward(winner));
    }

    /// <summary>It runs on the server alone, since only the server has the players' accounts.</summary>
    [Reducer(Internal = true)]
    private void Reward(ReducerContext ctx, Team winner)
    {
        foreach (var member in People(ctx).Where(member => TeamOf(member.Seat) == winner))
        {
            // Or a loser would rejoin on the other side.
            if (Fighters.Find(member.Seat) is { HasJoinedLeaders: true })
                continue;
            Careers.Put(new Career(member.Player, (Careers.Find(member.Player)?.Wins ?? 0) + 1));
            // Rooms with custom assets do not count, because those can be designed for easy kills.
            if (Fighters.Find(member.Seat)?.Kills >= KillsForVote && Rifle == Standard)
                ctx.Establish(member.Player);
        }
    }

    private void Play(ReducerContext ctx)
    {
        foreach (var fighter in Fighters.Rows)
        {
            // A disconnected player has no position.
            if (ctx.PositionOf(fighter.Player) is null)
                Forfeit(ctx, fighter);
            else if (fighter.Health == 0 && ctx.WorldTimeMs >= fighter.RespawnAtMs)
                Respawn(ctx, fighter);
            else if (fighter.BoostUntilMs != 0 && ctx.WorldTimeMs >= fighter.BoostUntilMs)
                Boost(ctx, fighter, forMs: 0);
        }

        var living = Living(ctx);
        OpenDoors(ctx, living);
        TakePickups(ctx, living);
        FlyRockets(ctx, living);
        BurnFuses(ctx, living);
        // A fighter who dies in this tick still attacks, so the order of the seats decides no duel.
        foreach (var one in living)
        {
            if (one.Team != Team.Monsters)
                Attack(ctx, one, living);
            if (!IsThinking(ctx, one.Seat))
                continue;
            if (one.Team == Team.Monsters)
                Hunt(ctx, one, living);
            else if (Brains.Find(one.Seat) is { } brain)
                ctx.Steer(one.Player, Think(ctx, one, brain, living));
        }
    }

    private IEnumerable<Member> People(ReducerContext ctx) => Members.Rows.Where(member => !ctx.IsNpc(member.Player));

    /// <summary>Gives each spawn point's seat to a bot or a monster, unless it is taken.</summary>
    private void SeatNpcs(ReducerContext ctx)
    {
        var taken = Members.Rows.Select(member => member.Seat).ToList();
        foreach (var seat in Enumerable.Range(0, 2 * Level.Find('b').Count).Except(taken))
            Seat(ctx, seat, ctx.Spawn<Bot>($"{BotNames[seat % BotNames.Length]} (bot)", SpawnPoint(seat)));
        foreach (var seat in Enumerable.Range(FirstMonsterSeat, Level.Find('m').Count).Except(taken))
            Seat(ctx, seat, ctx.Spawn<Monster>("Monster", SpawnPoint(seat)));
    }

    /// <summary>During a round, a seat's new fighter waits to respawn, so a new key gives no extra life.</summary>
    private void Seat(ReducerContext ctx, int seat, PeerId player)
    {
        Members.Put(new Member(player, seat));
        var lead = Rounds.Find(0) is { } round ? round.Blue - round.Red : 0;
        var isLeading = TeamOf(seat) == Team.Blue ? lead > 0 : lead < 0;
        Spawn(ctx, new Fighter(seat, player, TeamOf(seat), HasJoinedLeaders: isLeading));
        if (IsPlaying)
            AwaitRespawn(ctx, Fighters.Find(seat)!);
    }

    /// <summary>Frees a seat. An NPC leaves the world with it.</summary>
    private void Unseat(ReducerContext ctx, Member member)
    {
        Members.Delete(member.Player);
        Fighters.Delete(member.Seat);
        Brains.Delete(member.Seat);
        ctx.Despawn(member.Player);
    }

    private void AwaitRespawn(ReducerContext ctx, Fighter fighter)
    {
        var waitMs = fighter.Team == Team.Monsters ? MonsterRespawnMs : RespawnMs;
        Fighters.Put(fighter with { Health = 0, RespawnAtMs = ctx.WorldTimeMs + waitMs });
        ctx.Change<TopDownState>(fighter.Player, state => state with { StunMs = (ushort)waitMs });
    }

    private void Respawn(ReducerContext ctx, Fighter fighter)
    {
        Spawn(ctx, fighter, Wounds.Find(fighter.Seat));
        Wounds.Delete(fighter.Seat);
        ctx.Steer(fighter.Player, default(TopDownInput));
    }

    private void Spawn(ReducerContext ctx, Fighter fighter, Wound? wound = null)
    {
        var isMonster = fighter.Team == Team.Monsters;
        if (Brains.Contains(fighter.Seat))
            Brains.Put(new Brain(fighter.Seat));
        Routes.Delete(fighter.Seat);
        ctx.Teleport(fighter.Player, SpawnPoint(fighter.Seat));
        ctx.Change<TopDownState>(fighter.Player, state => state with { StunMs = 0, BoostPercent = 0 });
        Fighters.Put(
            fighter with
            {
                Health = isMonster ? 60 : wound?.Health ?? 100,
                Ammo = wound?.Ammo ?? 1,
                ShieldUntilMs = isMonster || wound is not null ? 0 : ctx.WorldTimeMs + ShieldMs,
                BoostUntilMs = 0,
                HitBy = null,
                GrenadeAtMs = ctx.WorldTimeMs + GrenadeReloadMs - RespawnMs,
            }
        );
    }

    private Position SpawnPoint(int seat)
    {
        var spawns = Level.Find("brm"[(int)TeamOf(seat)]);
        return spawns[(seat >= FirstMonsterSeat ? seat : seat / 2) % spawns.Count];
    }

    /// <summary>The fighters that are alive and connected, with their newest positions.</summary>
    private List<Target> Living(ReducerContext ctx)
    {
        var living = new List<Target>(Fighters.Count);
        foreach (var fighter in Fighters.Rows)
        {
            if (fighter.Health > 0 && ctx.PositionOf(fighter.Player) is { } at)
                living.Add(new Target(fighter.Seat, fighter.Player, fighter.Team, Vec.Of(at)));
        }

        return living;
    }

    private static Team TeamOf(int seat) => seat >= FirstMonsterSeat ? Team.Monsters : (Team)(seat % 2);

    private sealed record Target(int Seat, PeerId Player, Team Team, Vec At);
}
