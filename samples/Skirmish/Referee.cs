using Egregore;
using Egregore.Content;
using static Skirmish;
using static Spawning;
using static Teams;

/// <summary>Starts and ends the rounds, keeps the score, and rewards the winners.</summary>
public sealed partial class Referee(Battlefield battlefield, Spawning spawning, int killsToWin) : GameSystem
{
    private const int KillsForVote = 5;

    /// <summary>The only row has the id 0. While there is a winner, the next round starts at the end time.</summary>
    [Table(Durable = false)]
    public partial record Round([Key] int Id, long EndsAtMs, int Blue = 0, int Red = 0, Team? Winner = null);

    /// <summary>The rounds that a player has won.</summary>
    [Table]
    public partial record Career([Key] PeerId Player, int Wins);

    public static bool IsPlaying => Rounds.Find(0) is { Winner: null };

    /// <summary>Whether fighters act in this tick. A round's first tick only sets it up.</summary>
    public static bool IsFighting(ReducerContext ctx) =>
        Rounds.Find(0) is { Winner: null } round && round.EndsAtMs != ctx.WorldTimeMs + Tuning.Round.LengthMs;

    public static bool IsLeading(Team team) =>
        Rounds.Find(0) is { } round && (team == Team.Blue ? round.Blue > round.Red : round.Red > round.Blue);

    public static void Score(Team team)
    {
        var round = Rounds.Find(0)!;
        if (team == Team.Blue)
            Rounds.Put(round with { Blue = round.Blue + 1 });
        else
            Rounds.Put(round with { Red = round.Red + 1 });
    }

    protected override void OnTick(ReducerContext ctx)
    {
        if (Roster.Count == 0)
            return;
        var round = Rounds.Find(0);
        if (round is null || (round.Winner is not null && ctx.WorldTimeMs >= round.EndsAtMs))
            StartRound(ctx);
        else if (round.Winner is null && IsDecided(ctx, round))
            EndRound(ctx, round);
    }

    /// <summary>It runs on the server alone, since only the server has the players' accounts.</summary>
    [Reducer(Internal = true)]
    private void Reward(ReducerContext ctx, Team winner)
    {
        foreach (var member in Teams.People(ctx).Where(member => Teams.Of(member.Seat) == winner))
        {
            var fighter = Fighters.Find(member.Seat);
            // Or a loser would rejoin on the other side.
            if (fighter is { HasJoinedLeaders: true })
                continue;
            var wins = Careers.Find(member.Player)?.Wins ?? 0;
            Careers.Put(new Career(member.Player, wins + 1));
            // Rooms with custom assets do not count, because those can be designed for easy kills.
            if (fighter?.Kills >= KillsForVote && Workshop.IsStandard)
                ctx.Establish(member.Player);
        }
    }

    /// <summary>A tied round goes on until the next kill.</summary>
    private bool IsDecided(ReducerContext ctx, Round round)
    {
        if (round.Blue == round.Red)
            return false;
        return Math.Max(round.Blue, round.Red) >= killsToWin || ctx.WorldTimeMs >= round.EndsAtMs;
    }

    private void StartRound(ReducerContext ctx)
    {
        Rounds.Put(new Round(Id: 0, EndsAtMs: ctx.WorldTimeMs + Tuning.Round.LengthMs));
        Supplies.Place(battlefield.Level);
        Doorways.Place(battlefield.Level);
        Cover.Place(battlefield.Level);
        Wounds.Clear();
        foreach (var member in Roster.Rows)
            spawning.Spawn(ctx, new Fighter(member.Seat, member.Player, Teams.Of(member.Seat)));
    }

    private static void EndRound(ReducerContext ctx, Round round)
    {
        var winner = round.Blue > round.Red ? Team.Blue : Team.Red;
        Rounds.Put(round with { Winner = winner, EndsAtMs = ctx.WorldTimeMs + Tuning.Round.BreakMs });
        Explosives.Rockets.Clear();
        Explosives.Grenades.Clear();
        ctx.OnServer(Calls.Reward(winner));
    }
}
