using Egregore;
using Egregore.Voice;

/// <summary>Football with discs, for two teams of up to four. Every client simulates the match.</summary>
public partial class Football : Game
{
    public const int TicksPerSecond = 60;

    /// <summary>What a player holds down.</summary>
    public readonly record struct Pad(Stick Move, bool Kick);

    /// <summary>The kind of match that a player searches for.</summary>
    public partial record Mode(bool Rated = false);

    /// <summary>Whether only the server simulates the match, for comparison. Default false.</summary>
    public bool IsReplicated { get; init; }

    public override int PlayersMax => Seating.Seats;
    public override int LocalPlayersMax => 4;
    public override int SpectatorsMax => 8;
    public override int ReplaySeconds => IsReplicated ? 0 : 900;
    public override int? RoomKeepMinutes => 60;

    // Teammates can talk to each other.
    public override IReadOnlyList<Module> Modules =>
        [new VoiceModule { Team = player => Seating.Members.Find(player)?.Seat % Seating.TeamCount }];

    protected override Netcode Netcode => IsReplicated ? Netcode.Replicated : Netcode.Rollback;
    protected override IMotion Motion => new Controls<Pad> { TickRateHz = TicksPerSecond };

    // Hooks such as OnJoin and OnTick run in this order, and OnLeave in reverse.
    protected override IReadOnlyList<GameSystem> Systems =>
        [new Seating(), new Bots(), new Powers(), new RatedPlay(), new Movement(), new Scoring()];

    protected override IReadOnlyList<object> RatedOptions => [new Mode(Rated: true)];

    private MatchRules OnMatch(ReducerContext ctx, Mode mode)
    {
        var rules = new MatchRules { Skill = RatedPlay.CareerOf(ctx.Sender).Rating.Mu };
        if (mode.Rated)
            return rules with { Rated = true, Players = RatedPlay.Players, Teams = Seating.TeamCount };
        // Bots play until others are found.
        return rules with { PlayersMin = 1, FillSeconds = 2, Backfill = true, AllowInvites = true };
    }

    private void OnCreate(ReducerContext ctx, Mode mode)
    {
        // Anybody can create a room with these options, but only matchmaking makes it rated.
        if (ctx.IsRated())
            RatedPlay.AwaitPlayers();
    }
}
