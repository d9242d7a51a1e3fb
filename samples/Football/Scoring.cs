using Egregore;

/// <summary>Counts the goals, and pauses before each kick-off.</summary>
public sealed partial class Scoring : GameSystem
{
    private const int GoalsToWin = 3;
    private const int GoalPauseTicks = 5 * Football.TicksPerSecond;
    private const int VictoryPauseTicks = 8 * Football.TicksPerSecond;

    /// <summary>The only row has the id 0. No goal counts while <c>PauseTicks</c> runs down to the kick-off.</summary>
    [Table(Durable = false, Fast = true)]
    public partial record Score([Key] int Id, int Blue = 0, int Red = 0, int PauseTicks = 0);

    /// <summary>It waits for the server, so that nobody cheers too early. Team 0 is blue.</summary>
    [Event(Confirmed = true)]
    public partial record Goal(int Team);

    /// <summary>Whether this is the last tick of a pause, or the first of a new room.</summary>
    public static bool IsKickOff => Current.PauseTicks == 1;

    private static Score Current => Scores.Find(0) ?? new Score(Id: 0, PauseTicks: 1);

    public static bool IsOver(Score score) => Math.Max(score.Blue, score.Red) == GoalsToWin;

    protected override void OnTick(ReducerContext ctx)
    {
        if (RatedPlay.IsHalted)
            return;
        var score = Current;
        if (score.PauseTicks == 0)
            CheckForGoal(ctx, score);
        else if (IsOver(score) && IsKickOff)
            Scores.Put(new Score(Id: 0));
        else
            Scores.Put(score with { PauseTicks = score.PauseTicks - 1 });
    }

    /// <summary>It draws secrets and can end a rated match, so only the server runs it.</summary>
    [Reducer(Internal = true)]
    private void AfterGoal(ReducerContext ctx, int team, bool hasWon)
    {
        Powers.ReplaceUsed(ctx);
        if (hasWon)
            ctx.FinishMatch(winningTeam: team);
    }

    private static void CheckForGoal(ReducerContext ctx, Score score)
    {
        const float OverTheLine = Pitch.HalfWidth + Movement.BallRadius;
        var ballX = Movement.DiscOf(Movement.BallId).At.X;
        if (ballX > OverTheLine)
            AwardGoal(ctx, Seating.BlueTeam, score with { Blue = score.Blue + 1 });
        else if (ballX < -OverTheLine)
            AwardGoal(ctx, Seating.RedTeam, score with { Red = score.Red + 1 });
    }

    private static void AwardGoal(ReducerContext ctx, int team, Score score)
    {
        var hasWon = IsOver(score);
        Scores.Put(score with { PauseTicks = hasWon ? VictoryPauseTicks : GoalPauseTicks });
        ctx.Emit(new Goal(team));
        ctx.OnServer(Calls.AfterGoal(team, hasWon));
    }
}
