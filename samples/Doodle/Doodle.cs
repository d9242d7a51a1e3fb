using System.Collections.Immutable;
using Egregore;

/// <summary>One player draws a secret word, and the others guess it. In each round, everybody draws once.</summary>
public sealed partial class Doodle : Game
{
    public const int PlayersMin = 2;
    public const int RoundCount = 2;
    public const int DrawingMs = 80_000;
    public const int RevealMs = 5_000;
    public const int GuessLengthMax = 24;
    public const int GuessesPerTurnMax = 30;

    private const int AttemptsShown = 5;
    private const int GuessPoints = 50;
    private const int ArtistPoints = 40;

    public enum Phase : byte
    {
        Lobby,
        Drawing,
        Reveal,
        Over,
    }

    public enum Verdict : byte
    {
        Wrong,
        Close,
        Right,
    }

    /// <summary>The one row with the game's state. <c>Clue</c> has a blank for each letter until the reveal.</summary>
    [Table]
    public partial record Turn([Key] int Id, Phase Phase, int Round, PeerId Artist, string Clue, long EndsAtMs);

    /// <summary><c>Gain</c> and <c>GuessCount</c> are those of this turn.</summary>
    [Table]
    public partial record Seat(
        [Key] PeerId Player,
        int Number,
        int LastRoundDrawn = 0,
        int Score = 0,
        int Gain = 0,
        int GuessCount = 0,
        bool IsAway = false
    );

    /// <summary>Only the artist receives this row.</summary>
    [Table]
    public partial record Secret([Key, Owner] PeerId Artist, string Word);

    /// <summary>One of the latest guesses. Only a wrong one has a text.</summary>
    [Table]
    public partial record Attempt([Key(Auto = true)] int Id, PeerId Player, Verdict Verdict, string Text);

    [Table(Private = true)]
    public partial record UsedWord([Key] string Word);

    public override int PlayersMax => 8;
    public override int SpectatorsMax => 8;
    public override int? GraceSeconds => 120;
    public override int? RoomKeepMinutes => 60;

    private static Turn EmptyLobby => new(0, Phase.Lobby, Round: 0, Artist: default, Clue: "", EndsAtMs: 0);
    private static Turn Now => Turns.Find(0)!;
    private static bool IsRunning => Now.Phase is Phase.Drawing or Phase.Reveal;
    private static bool HaveAllGuessed => Seats.All(seat => seat.Player == Now.Artist || seat.Gain > 0);

    protected override void OnCreate(ReducerContext ctx) => Turns.Put(EmptyLobby);

    /// <summary>A latecomer guesses at once, and draws from the next round on.</summary>
    protected override void OnJoin(ReducerContext ctx)
    {
        var free = Enumerable.Range(0, Seats.Count + 1).Except(Seats.Select(seat => seat.Number));
        Seats.Put(new Seat(ctx.Sender, free.First(), LastRoundDrawn: Now.Round));
    }

    protected override void OnDrop(ReducerContext ctx) => Seats.Put(Seats.Find(ctx.Sender)! with { IsAway = true });

    protected override void OnReturn(ReducerContext ctx) => Seats.Put(Seats.Find(ctx.Sender)! with { IsAway = false });

    protected override void OnLeave(ReducerContext ctx)
    {
        Seats.Delete(ctx.Sender);
        if (Seats.Count == 0)
            Turns.Put(EmptyLobby);
        else if (Now.Phase == Phase.Drawing && (ctx.Sender == Now.Artist || HaveAllGuessed))
            Reveal(ctx);
    }

    /// <summary>The timer has paused while the server was down, so its deadline moves too.</summary>
    protected override void OnOutage(ReducerContext ctx, long durationMs) =>
        Turns.Put(Now with { EndsAtMs = Now.EndsAtMs + durationMs });

    /// <summary>The TV is a spectator, and may start a game too.</summary>
    [Reducer(Spectators = true)]
    private void Start(ReducerContext ctx)
    {
        if (IsRunning)
            throw ctx.Reject("The game has begun.");
        if (Seats.Count < PlayersMin)
            throw ctx.Reject("Wait for another player.");
        foreach (var seat in Seats)
            Seats.Put(seat with { Score = 0, LastRoundDrawn = 0 });
        BeginTurn(ctx);
    }

    [Reducer]
    private void Guess(ReducerContext ctx, string text)
    {
        var seat = Seats.Find(ctx.Sender)!;
        if (Now.Phase != Phase.Drawing || ctx.Sender == Now.Artist || seat.Gain > 0)
            throw ctx.Reject("You cannot guess now.");
        if (string.IsNullOrWhiteSpace(text) || text.Length > GuessLengthMax)
            throw ctx.Reject($"A guess has 1 to {GuessLengthMax} characters.");
        if (seat.GuessCount == GuessesPerTurnMax)
            throw ctx.Reject("You have no guesses left for this picture.");
        Seats.Put(seat with { GuessCount = seat.GuessCount + 1 });

        var verdict = Judge(text, Secrets.Single().Word);
        Attempts.Insert(new Attempt(0, ctx.Sender, verdict, verdict == Verdict.Wrong ? text : ""));
        if (Attempts.Count > AttemptsShown)
            Attempts.Delete(Attempts.First().Id);

        var secondsLeft = (int)Math.Max(0, (Now.EndsAtMs - ctx.WorldTimeMs) / 1_000);
        if (verdict == Verdict.Right)
            Award(ctx.Sender, GuessPoints + secondsLeft);
        if (HaveAllGuessed)
            Reveal(ctx);
    }

    [Reducer(Internal = true)]
    private void TimeUp(ReducerContext ctx)
    {
        // This is the timer of a turn that has ended early.
        if (!IsRunning || ctx.WorldTimeMs < Now.EndsAtMs)
            return;
        if (Now.Phase == Phase.Drawing)
            Reveal(ctx);
        else if (Seats.Count < PlayersMin || Seats.All(seat => seat.LastRoundDrawn == RoundCount))
            Turns.Put(Now with { Phase = Phase.Over });
        else
            BeginTurn(ctx);
    }

    private static void BeginTurn(ReducerContext ctx)
    {
        Strokes.Clear();
        Attempts.Clear();
        Secrets.Clear();
        foreach (var seat in Seats)
            Seats.Put(seat with { Gain = 0, GuessCount = 0 });

        var artist = Seats.MinBy(seat => (seat.LastRoundDrawn, seat.IsAway, seat.Number))!;
        var round = artist.LastRoundDrawn + 1;
        Seats.Put(artist with { LastRoundDrawn = round });

        var word = PickWord(ctx);
        var blanks = new string('_', word.Length);
        Secrets.Put(new Secret(artist.Player, word));
        Turns.Put(new Turn(0, Phase.Drawing, round, artist.Player, blanks, ctx.WorldTimeMs + DrawingMs));
        ctx.Schedule(Calls.TimeUp(), Now.EndsAtMs);
    }

    private static void Reveal(ReducerContext ctx)
    {
        Award(Now.Artist, ArtistPoints * Seats.Count(seat => seat.Gain > 0));
        var word = Secrets.Single().Word;
        Turns.Put(Now with { Phase = Phase.Reveal, Clue = word, EndsAtMs = ctx.WorldTimeMs + RevealMs });
        ctx.Schedule(Calls.TimeUp(), Now.EndsAtMs);
    }

    private static string PickWord(ReducerContext ctx)
    {
        if (Words.All.All(UsedWords.Contains))
            UsedWords.Clear();
        var word = ctx.Random.Pick(Words.All.RemoveAll(UsedWords.Contains));
        UsedWords.Put(new UsedWord(word));
        return word;
    }

    /// <summary>A guess such as "cats" for "cat" is close. Showing it would give the word away.</summary>
    private static Verdict Judge(string guess, string word)
    {
        var letters = guess.Replace(" ", "");
        if (letters.Equals(word, StringComparison.OrdinalIgnoreCase))
            return Verdict.Right;
        return letters.Contains(word, StringComparison.OrdinalIgnoreCase) ? Verdict.Close : Verdict.Wrong;
    }

    private static void Award(PeerId player, int points)
    {
        if (Seats.Find(player) is { } seat)
            Seats.Put(seat with { Score = seat.Score + points, Gain = points });
    }
}
