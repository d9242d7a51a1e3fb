using Egregore;

// Casual matches, which anybody can join and leave, and rated ones between two players.
public partial class Football
{
    /// <summary>The kind of match that a player searches for.</summary>
    public partial record Mode(bool Rated = false);

    /// <summary>Only a rated match has this row, with the id 0. Play begins when both have joined.</summary>
    [Table]
    public partial record Duel([Key] int Id, bool IsPlaying = false, int? Winner = null);

    /// <summary>A player's rated matches. It belongs to the player, so all rooms share it.</summary>
    [Table(Scope = Scope.Account)]
    public partial record Career([Key] PeerId Player, int Wins, Rating Rating);

    private MatchRules OnMatch(ReducerContext ctx, Mode mode)
    {
        var rules = new MatchRules { Skill = CareerOf(ctx.Sender).Rating.Mu };
        if (mode.Rated)
            return rules with { Rated = true, Players = 2, Teams = 2 };
        // Bots play until others are found.
        return rules with { PlayersMin = 1, FillSeconds = 2, Backfill = true, AllowInvites = true };
    }

    private void OnCreate(ReducerContext ctx, Mode mode)
    {
        // Anybody can create a room with these options, but only matchmaking makes it rated.
        if (ctx.IsRated())
            Duels.Put(new(0));
    }

    // It also runs when a player has left for longer than the grace period.
    protected override void OnMatchEnd(ReducerContext ctx, MatchOutcome outcome)
    {
        Duels.Put(new(0, Winner: outcome.Players.First(result => result.Rank == 1).Team));
        foreach (var (result, rating) in outcome.Rate(player => CareerOf(player).Rating))
            Careers.Put(new(result.Player, CareerOf(result.Player).Wins + (result.Rank == 1 ? 1 : 0), rating));
    }

    private Career CareerOf(PeerId player) => Careers.Find(player) ?? new(player, 0, Rating.New);
}
