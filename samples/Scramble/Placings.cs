using Egregore;
using static Entrants;

/// <summary>Places, points and crowns.</summary>
public sealed partial class Placings : GameSystem
{
    private const int LastRoundFactor = 2;

    private static readonly int[] PointsByPlace = [15, 12, 10, 9, 8, 7, 6, 5, 4, 3, 2, 1];

    /// <summary>Belongs to the player, so all rooms share it.</summary>
    [Table(Scope = Scope.Account)]
    public partial record Career([Key] PeerId Player, int Crowns);

    /// <summary>It waits for the server, so that nobody cheers for the wrong place.</summary>
    [Event(Confirmed = true)]
    public partial record Finish(int Seat, int Place);

    public static IEnumerable<Racer> Standings() =>
        Racers.Rows.OrderByDescending(racer => racer.Points).ThenBy(racer => racer.Place);

    public static void CrossFinishLine(ReducerContext ctx, Racer racer)
    {
        var place = AwardNextPlace(racer);
        ctx.Emit(new Finish(racer.Seat, place));
        Racing.Hurry(ctx);
    }

    /// <summary>Racers who have not finished are placed by how far they have come.</summary>
    public static void PlaceStragglers(ReducerContext ctx)
    {
        var stragglers = Racers.Rows.Where(racer => racer.Place == 0);
        foreach (var racer in stragglers.OrderBy(racer => ctx.PositionOf(racer.Player)?.Z ?? double.MaxValue))
            AwardNextPlace(racer);
    }

    public static void CrownWinner(ReducerContext ctx)
    {
        if (Standings().FirstOrDefault() is { IsBot: false } winner)
            ctx.OnServer(Calls.Crown(winner.Player));
    }

    /// <summary>It runs on the server alone, since only the server has the players' accounts.</summary>
    [Reducer(Internal = true)]
    private void Crown(ReducerContext ctx, PeerId player)
    {
        var crowns = Careers.Find(player)?.Crowns ?? 0;
        Careers.Put(new Career(player, crowns + 1));
    }

    private static int AwardNextPlace(Racer racer)
    {
        var place = Math.Min(Seats, Racers.Rows.Max(other => other.Place) + 1);
        var points = PointsByPlace.ElementAtOrDefault(place - 1) * (Racing.IsLastRound ? LastRoundFactor : 1);
        Racers.Put(racer with { Place = place, Points = racer.Points + points });
        return place;
    }
}
