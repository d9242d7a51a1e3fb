using Egregore;

/// <summary>Gives each player a seat, which decides its team and its disc.</summary>
public sealed partial class Seating : GameSystem
{
    public const int Seats = 8;
    public const int TeamCount = 2;
    public const int BlueTeam = 0;
    public const int RedTeam = 1;

    private const int TeamSizeMin = 2;

    /// <summary>Even seats are blue, and play to the right. Bots take the seats without a member.</summary>
    [Table]
    public partial record Member([Key] PeerId Player, int Seat);

    /// <summary>The bot in a seat without a member.</summary>
    [Table]
    public partial record Substitute([Key] int Seat, PeerId Bot);

    public static int SeatOf(PeerId player) => Members.Find(player)!.Seat;

    public static bool IsBlue(int seat) => seat % TeamCount == BlueTeam;

    protected override void OnJoin(ReducerContext ctx)
    {
        if (ctx.IsBot(ctx.Sender))
            return;
        if (!Members.Contains(ctx.Sender))
            Members.Put(new Member(ctx.Sender, ctx.IsRated() ? ctx.TeamOf(ctx.Sender)!.Value : FirstFreeSeat()));
        LineUp(ctx);
    }

    protected override void OnReturn(ReducerContext ctx) => LineUp(ctx);

    protected override void OnLeave(ReducerContext ctx)
    {
        if (Members.Delete(ctx.Sender))
            LineUp(ctx);
    }

    /// <summary>Gives the disc of each seat in play to its member, or else to a bot.</summary>
    private static void LineUp(ReducerContext ctx)
    {
        var seatsInPlay = SeatsInPlay();
        for (var seat = 0; seat < Seats; seat++)
        {
            var member = Members.Rows.FirstOrDefault(member => member.Seat == seat);
            // No bot plays for a rated player who is away.
            var isReserved = RatedPlay.IsRated && seat < RatedPlay.Players;
            var needsBot = seat < seatsInPlay && member is null && !isReserved;
            if (needsBot && !Substitutes.Contains(seat))
                Substitutes.Put(new Substitute(seat, ctx.AddBot("Bot")));
            if (!needsBot && Substitutes.Find(seat) is { } spare)
            {
                ctx.RemoveBot(spare.Bot);
                Substitutes.Delete(seat);
            }

            var player = member?.Player ?? Substitutes.Find(seat)?.Bot ?? default;
            if (seat < seatsInPlay)
                Movement.Discs.Put(Movement.DiscOf(seat) with { Player = player });
            else
                Movement.Discs.Delete(seat);
        }
    }

    /// <summary>Both teams have the same size. The bots leave with the last member.</summary>
    private static int SeatsInPlay()
    {
        if (Members.Count == 0)
            return 0;
        var lastSeat = Members.Rows.Max(member => member.Seat);
        return TeamCount * Math.Max(TeamSizeMin, (lastSeat / TeamCount) + 1);
    }

    private static int FirstFreeSeat()
    {
        var taken = Members.Rows.Select(member => member.Seat);
        return Enumerable.Range(0, Seats).Except(taken).First();
    }
}
