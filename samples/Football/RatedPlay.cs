using Egregore;

/// <summary>Rated matches between two players, and their ratings.</summary>
public sealed partial class RatedPlay : GameSystem
{
    public const int Players = 2;

    /// <summary>Only a rated match has this row, with the id 0. Play begins when both have joined.</summary>
    [Table]
    public partial record Duel([Key] int Id, bool IsPlaying = false, int? Winner = null);

    /// <summary>A player's rated matches. It belongs to the player, so all rooms share it.</summary>
    [Table(Scope = Scope.Account)]
    public partial record Career([Key] PeerId Player, int Wins, Rating Rating);

    public static bool IsRated => Duels.Count > 0;

    /// <summary>Whether a rated match has yet to begin, or has ended.</summary>
    public static bool IsHalted => Duels.Find(0) is { IsPlaying: false };

    public static void AwaitPlayers() => Duels.Put(new Duel(Id: 0));

    public static Career CareerOf(PeerId player) => Careers.Find(player) ?? new Career(player, Wins: 0, Rating.New);

    protected override void OnJoin(ReducerContext ctx)
    {
        if (Duels.Find(0) is { IsPlaying: false, Winner: null } duel && Seating.Members.Count == Players)
            Duels.Put(duel with { IsPlaying = true });
    }

    // It also runs when a player has left for longer than the grace period.
    protected override void OnMatchEnd(ReducerContext ctx, MatchOutcome outcome)
    {
        var winner = outcome.Players.First(result => result.Rank == 1);
        Duels.Put(new Duel(Id: 0, Winner: winner.Team));
        foreach (var (result, rating) in outcome.Rate(player => CareerOf(player).Rating))
        {
            var career = CareerOf(result.Player);
            var wins = result.Rank == 1 ? career.Wins + 1 : career.Wins;
            Careers.Put(career with { Wins = wins, Rating = rating });
        }
    }
}
