using Egregore;
using Egregore.Physics;
using static Entrants;
using static Scramble;

/// <summary>The clock, which leads from the lobby through the rounds to the podium.</summary>
public sealed partial class Racing : GameSystem
{
    private const int CountdownTicks = 7 * TicksPerSecond;
    private const int RunningTicks = 100 * TicksPerSecond;
    private const int ResultsTicks = 12 * TicksPerSecond;
    private const int PodiumTicks = 9 * TicksPerSecond;

    // How long a round goes on after a finish, depending on who is still running.
    private const int WaitForPeopleTicks = 30 * TicksPerSecond;
    private const int WaitForBotsTicks = 3 * TicksPerSecond;

    private static readonly Race WarmUp = new(Id: 0, Round: 0, Phase.Lobby, TicksLeft: 0);

    public enum Phase : byte
    {
        Lobby,
        Countdown,
        Running,
        Results,
        Podium,
    }

    public enum Deed : byte
    {
        Shove,
        Shoved,
        Bounce,
        Fall,
        Checkpoint,
    }

    /// <summary>The only row has the id 0. <c>WonAtMs</c> is when the winner finished, for the replay.</summary>
    [Table(Durable = false)]
    public partial record Race([Key] int Id, int Round, Phase Phase, int TicksLeft, long WonAtMs = 0);

    /// <summary>Pages play it at once, even though a rollback may cancel it.</summary>
    [Event]
    public partial record Stunt(int Seat, Deed Deed);

    public static Race Current => Races.Find(0) ?? WarmUp;

    public static bool IsLastRound => Current.Round == Course.Count - 1;

    public static bool IsRunning(Race race, Racer racer) => race.Phase == Phase.Running && racer.Place == 0;

    /// <summary>Stores a racer, and moves it to its checkpoint. It waits there until a countdown has ended.</summary>
    public static void PutAtCheckpoint(ReducerContext ctx, Racer racer)
    {
        var race = Current;
        var waitMs = race.Phase == Phase.Countdown ? race.TicksLeft * 1_000 / TicksPerSecond : 0;
        Racers.Put(racer);
        ctx.Teleport(racer.Player, Course.Of(race.Round).SpawnPoint(racer.Checkpoint, racer.Seat));
        ctx.Change<CharacterState>(racer.Player, state => state with { StunMs = (ushort)waitMs });
    }

    /// <summary>Shortens the round after a finish.</summary>
    public static void Hurry(ReducerContext ctx)
    {
        var race = Current;
        var arePeopleRunning = Racers.Rows.Any(racer => racer is { IsBot: false, Place: 0 });
        var waitTicks = arePeopleRunning ? WaitForPeopleTicks : WaitForBotsTicks;
        var wonAtMs = race.WonAtMs == 0 ? ctx.WorldTimeMs : race.WonAtMs;
        Races.Put(race with { TicksLeft = Math.Min(race.TicksLeft, waitTicks), WonAtMs = wonAtMs });
    }

    protected override void OnTick(ReducerContext ctx)
    {
        if (Races.Find(0) is not { } race)
            SetUp(ctx, WarmUp);
        else if (race.TicksLeft > 0)
            Races.Put(race with { TicksLeft = race.TicksLeft - 1 });
        else if (race.Phase != Phase.Lobby)
            EndPhase(ctx, race);
    }

    /// <summary>Ends the lobby, in which friends gather and warm up.</summary>
    [Reducer]
    private void Start(ReducerContext ctx)
    {
        if (Current.Phase == Phase.Lobby)
            StartRound(ctx, round: 0);
    }

    private static void EndPhase(ReducerContext ctx, Race race)
    {
        if (race.Phase is Phase.Running or Phase.Results)
            Placings.PlaceStragglers(ctx);
        switch (race.Phase)
        {
            case Phase.Countdown:
                Races.Put(race with { Phase = Phase.Running, TicksLeft = RunningTicks });
                break;
            case Phase.Running:
                Races.Put(race with { Phase = Phase.Results, TicksLeft = ResultsTicks });
                break;
            case Phase.Results when IsLastRound:
                Placings.CrownWinner(ctx);
                Races.Put(race with { Phase = Phase.Podium, TicksLeft = PodiumTicks });
                break;
            case Phase.Results:
                StartRound(ctx, race.Round + 1);
                break;
            case Phase.Podium:
                StartRound(ctx, round: 0);
                break;
        }
    }

    private static void StartRound(ReducerContext ctx, int round) =>
        SetUp(ctx, new Race(Id: 0, round, Phase.Countdown, CountdownTicks));

    private static void SetUp(ReducerContext ctx, Race race)
    {
        Races.Put(race);
        foreach (var racer in Racers.Rows)
        {
            var points = race.Round == 0 ? 0 : racer.Points;
            PutAtCheckpoint(ctx, racer with { Points = points, Place = 0, Checkpoint = 0 });
        }

        Machinery.Build(ctx, Course.Of(race.Round));
    }
}
