using Egregore;
using Egregore.Npcs;
using static Spawning;

/// <summary>Seats the players, and gives the other seats to bots and monsters.</summary>
public sealed partial class Teams(Battlefield battlefield, Spawning spawning) : GameSystem
{
    public const int Seats = 16;
    public const int TeamCount = 2;

    private const int FirstMonsterSeat = 100;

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

    public static Team Of(int seat) => seat >= FirstMonsterSeat ? Team.Monsters : (Team)(seat % TeamCount);

    public static IEnumerable<Member> People(ReducerContext ctx) =>
        Members.Rows.Where(member => !ctx.IsNpc(member.Player));

    protected override void OnJoin(ReducerContext ctx)
    {
        if (Members.Contains(ctx.Sender))
            return;
        // The engine limits the seats in rooms, but not in the main world of a replicated game.
        if (People(ctx).Count() == Seats)
            KickAbsentPlayer(ctx);

        var taken = People(ctx).Select(member => member.Seat);
        var seat = Enumerable.Range(0, Seats).Except(taken).First();
        if (Members.Rows.FirstOrDefault(member => member.Seat == seat) is { } bot)
            Unseat(ctx, bot);
        Seat(ctx, seat, ctx.Sender);
        SeatNpcs(ctx);
    }

    protected override void OnDrop(ReducerContext ctx) => Absences.Put(new Absence(ctx.Sender));

    protected override void OnReturn(ReducerContext ctx) => Absences.Delete(ctx.Sender);

    protected override void OnLeave(ReducerContext ctx) => Remove(ctx, ctx.Sender);

    private void KickAbsentPlayer(ReducerContext ctx)
    {
        var absent = Absences.Rows.FirstOrDefault() ?? throw ctx.Reject("The arena is full.");
        ctx.Kick(absent.Player, "You were away, and another player needed the seat.");
        Remove(ctx, absent.Player);
    }

    private void Remove(ReducerContext ctx, PeerId player)
    {
        Absences.Delete(player);
        if (Members.Find(player) is not { } member)
            return;
        if (Fighters.Find(member.Seat) is { } fighter)
            Injuries.Forfeit(ctx, fighter);
        Unseat(ctx, member);
        if (People(ctx).Any())
            SeatNpcs(ctx);
        else
            CloseArena(ctx);
    }

    /// <summary>Gives each spawn point's seat to a bot or a monster, unless it is taken.</summary>
    private void SeatNpcs(ReducerContext ctx)
    {
        var taken = Members.Rows.Select(member => member.Seat).ToList();
        var botSeats = Enumerable.Range(0, TeamCount * battlefield.Level.Find(Battlefield.BlueTile).Count);
        foreach (var seat in botSeats.Except(taken))
            Seat(ctx, seat, ctx.Spawn<BotControl.Bot>(BotControl.NameFor(seat), battlefield.SpawnPoint(seat)));

        var monsterSeats = Enumerable.Range(FirstMonsterSeat, battlefield.Level.Find(Battlefield.MonsterTile).Count);
        foreach (var seat in monsterSeats.Except(taken))
            Seat(ctx, seat, ctx.Spawn<MonsterControl.Monster>("Monster", battlefield.SpawnPoint(seat)));
    }

    /// <summary>During a round, a seat's new fighter waits to respawn, so a new key gives no extra life.</summary>
    private void Seat(ReducerContext ctx, int seat, PeerId player)
    {
        Members.Put(new Member(player, seat));
        var team = Of(seat);
        spawning.Spawn(ctx, new Fighter(seat, player, team, HasJoinedLeaders: Referee.IsLeading(team)));
        if (Referee.IsPlaying)
            Spawning.AwaitRespawn(ctx, Fighters.Find(seat)!);
    }

    /// <summary>Frees a seat. An NPC leaves the world with it.</summary>
    private static void Unseat(ReducerContext ctx, Member member)
    {
        Members.Delete(member.Player);
        Fighters.Delete(member.Seat);
        BotControl.Brains.Delete(member.Seat);
        ctx.Despawn(member.Player);
    }

    private static void CloseArena(ReducerContext ctx)
    {
        foreach (var npc in Members.Rows)
            Unseat(ctx, npc);
        Referee.Rounds.Clear();
    }
}
