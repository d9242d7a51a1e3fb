using Egregore;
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

    /// <summary>The seat of a player, a bot or a monster. It is durable, so the teams survive a restart.</summary>
    [Table(Name = "Roster")]
    public partial record Member([Key] PeerId Player, int Seat);

    /// <summary>A player who has lost its connection.</summary>
    [Table(Private = true)]
    public partial record Absence([Key] PeerId Player);

    public static Team Of(int seat) => seat >= FirstMonsterSeat ? Team.Monsters : (Team)(seat % TeamCount);

    public static IEnumerable<Member> People(ReducerContext ctx) =>
        Roster.Rows.Where(member => !ctx.IsBot(member.Player));

    protected override void OnJoin(ReducerContext ctx)
    {
        if (ctx.IsBot(ctx.Sender) || Roster.Contains(ctx.Sender))
            return;
        // The engine limits the seats in rooms, but not in the main world of a replicated game.
        if (People(ctx).Count() == Seats)
            KickAbsentPlayer(ctx);

        var taken = People(ctx).Select(member => member.Seat);
        var seat = Enumerable.Range(0, Seats).Except(taken).First();
        if (Roster.Rows.FirstOrDefault(member => member.Seat == seat) is { } bot)
            Unseat(ctx, bot);
        Seat(ctx, seat, ctx.Sender);
        SeatBots(ctx);
    }

    protected override void OnDrop(ReducerContext ctx) => Absences.Put(new Absence(ctx.Sender));

    protected override void OnReturn(ReducerContext ctx)
    {
        Absences.Delete(ctx.Sender);
        OnJoin(ctx);
    }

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
        if (Roster.Find(player) is not { } member)
            return;
        if (Fighters.Find(member.Seat) is { } fighter)
            Injuries.Forfeit(ctx, fighter);
        Unseat(ctx, member);
        if (People(ctx).Any())
            SeatBots(ctx);
        else
            CloseArena(ctx);
    }

    /// <summary>Gives each spawn point's seat to a bot or a monster, unless it is taken.</summary>
    private void SeatBots(ReducerContext ctx)
    {
        var taken = Roster.Rows.Select(member => member.Seat).ToList();
        var botSeats = Enumerable.Range(0, TeamCount * battlefield.Level.Find(Battlefield.BlueTile).Count);
        foreach (var seat in botSeats.Except(taken))
            Seat(ctx, seat, ctx.AddBot(BotControl.NameFor(seat)));

        var monsterSeats = Enumerable.Range(FirstMonsterSeat, battlefield.Level.Find(Battlefield.MonsterTile).Count);
        foreach (var seat in monsterSeats.Except(taken))
            Seat(ctx, seat, ctx.AddBot("Monster"));
    }

    /// <summary>During a round, a seat's new fighter waits to respawn, so a new key gives no extra life.</summary>
    private void Seat(ReducerContext ctx, int seat, PeerId player)
    {
        Roster.Put(new Member(player, seat));
        var team = Of(seat);
        spawning.Spawn(ctx, new Fighter(seat, player, team, HasJoinedLeaders: Referee.IsLeading(team)));
        if (Referee.IsPlaying)
            Spawning.AwaitRespawn(ctx, Fighters.Find(seat)!);
    }

    /// <summary>Frees a seat. A bot leaves the world with it.</summary>
    private static void Unseat(ReducerContext ctx, Member member)
    {
        Roster.Delete(member.Player);
        Fighters.Delete(member.Seat);
        BotControl.Forget(member.Seat);
        ctx.RemoveBot(member.Player);
    }

    private static void CloseArena(ReducerContext ctx)
    {
        foreach (var bot in Roster.Rows)
            Unseat(ctx, bot);
        Referee.Rounds.Clear();
    }
}
