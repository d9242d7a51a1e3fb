using Egregore;

/// <summary>Gives each player a seat, which decides its team and its disc.</summary>
public sealed partial class Seating : GameSystem
{
    public const int Seats = 8;
    public const int TeamCount = 2;
    public const int BlueTeam = 0;
    public const int RedTeam = 1;

    /// <summary>Even seats are blue, and play to the right. Bots take the seats without a member.</summary>
    [Table]
    public partial record Member([Key] PeerId Player, int Seat);

    public static int SeatOf(PeerId player) => Members.Find(player)!.Seat;

    public static bool IsBlue(int seat) => seat % TeamCount == BlueTeam;

    protected override void OnJoin(ReducerContext ctx)
    {
        if (Members.Contains(ctx.Sender))
            return;
        var seat = ctx.IsRated() ? ctx.TeamOf(ctx.Sender)!.Value : FirstFreeSeat();
        Members.Put(new Member(ctx.Sender, seat));
    }

    protected override void OnLeave(ReducerContext ctx) => Members.Delete(ctx.Sender);

    private static int FirstFreeSeat()
    {
        var taken = Members.Rows.Select(member => member.Seat);
        return Enumerable.Range(0, Seats).Except(taken).First();
    }
}
