using Egregore;
using Egregore.Testing;
using Xunit;
using static Doodle;

/// <summary>The real server and real clients, on a virtual clock and network. Run: dotnet test tests</summary>
public sealed class DoodleTests
{
    private const string Room = "party";

    private static readonly Dot Middle = new(500, 500);

    private readonly TestWorld<Doodle> _world = new(seed: 1);
    private readonly TestPlayer _tv;
    private readonly TestPlayer _ada;
    private readonly TestPlayer _bob;
    private readonly TestPlayer _cay;

    /// <summary>Each test begins with Ada's turn.</summary>
    public DoodleTests()
    {
        _tv = _world.Spectate("TV", Room);
        _ada = _world.Join("Ada", Room);
        _bob = _world.Join("Bob", Room);
        _cay = _world.Join("Cay", Room);
        _tv.Call(Calls.Start());
        _world.Advance(seconds: 1);
    }

    private Turn Turn => Assert.Single(_world.Rows<Turn>(Room));
    private string Word => Assert.Single(_world.Rows<Secret>(Room)).Word;

    [Fact]
    public void Only_the_artist_knows_the_word_and_no_guess_gives_it_away()
    {
        _bob.Call(Calls.Guess("nonsense"));
        _bob.Call(Calls.Guess($"{Word}s"));
        _bob.Call(Calls.Guess($" {Word.ToUpperInvariant()}"));
        _world.Advance(seconds: 1);

        Assert.Equal(Word, Assert.Single(_ada.Rows<Secret>()).Word);
        foreach (var viewer in new[] { _tv, _cay })
        {
            Assert.Empty(viewer.Rows<Secret>());
            Assert.Empty(viewer.Rows<UsedWord>());
            Assert.Equal(new string('_', Word.Length), viewer.Sees<Turn>(0)!.Clue);
            Assert.Equal(
                [(Verdict.Wrong, "nonsense"), (Verdict.Close, ""), (Verdict.Right, "")],
                viewer.Rows<Attempt>().Select(attempt => (attempt.Verdict, attempt.Text))
            );
        }
    }

    [Fact]
    public void A_faster_guess_scores_more_and_the_last_one_ends_the_turn()
    {
        _bob.Call(Calls.Guess(Word));
        Assert.Equal("You cannot guess now.", Refusal(_bob, Calls.Guess(Word)));
        Assert.Equal("You cannot guess now.", Refusal(_ada, Calls.Guess(Word)));
        _world.Advance(seconds: 10);
        _cay.Call(Calls.Guess(Word));

        Assert.Equal((Phase.Reveal, Word), (Turn.Phase, Turn.Clue));
        Assert.InRange(ScoreOf(_bob) - ScoreOf(_cay), 10, 11);
        Assert.Equal(80, ScoreOf(_ada));

        // The first turn's timer does not end the second one.
        _world.Advance(seconds: DrawingMs / 1_000);
        Assert.Equal((Phase.Drawing, _bob.Id), (Turn.Phase, Turn.Artist));
    }

    [Fact]
    public void Guesses_are_bounded()
    {
        Assert.StartsWith("A guess has", Refusal(_bob, Calls.Guess(" ")));
        Assert.StartsWith("A guess has", Refusal(_bob, Calls.Guess(new string('x', GuessLengthMax + 1))));
        for (var i = 0; i < GuessesPerTurnMax; i++)
            _bob.Call(Calls.Guess("nonsense"));

        Assert.StartsWith("You have no guesses left", Refusal(_bob, Calls.Guess(Word)));
        Assert.Equal(5, _bob.Rows<Attempt>().Count);
    }

    [Fact]
    public void The_artist_sees_a_stroke_at_once_and_can_undo_it()
    {
        _ada.BeginCall(Calls.BeginStroke(Ink.Red, Middle));
        _ada.BeginCall(Calls.ExtendStroke([new Dot(1, 2)]));
        var predicted = Assert.Single(_ada.Rows<Stroke>());
        _world.Advance(seconds: 1);
        Assert.Equal(predicted, Assert.Single(_tv.Rows<Stroke>()));

        foreach (var call in new[] { Calls.BeginStroke(Ink.Red, Middle), Calls.ExtendStroke([Middle]), Calls.Undo() })
            Assert.Equal("It is not your turn to draw.", Refusal(_bob, call));
        _ada.Call(Calls.Undo());
        Assert.Empty(_world.Rows<Stroke>(Room));
    }

    [Fact]
    public void The_picture_is_bounded()
    {
        static ReducerCall Extend(int dots) => Calls.ExtendStroke([.. Enumerable.Repeat(Middle, dots)]);

        Assert.Equal("Begin a stroke first.", Refusal(_ada, Extend(1)));
        Assert.Contains("does not fit", Refusal(_ada, Calls.BeginStroke(Ink.Red, new Dot(PaperSize + 1, 0))));
        _ada.Call(Calls.BeginStroke(Ink.Red, Middle));
        Assert.Contains("does not fit", Refusal(_ada, Extend(StrokeDotsMax)));
        for (var i = 0; i < StrokesMax; i++)
            _ada.Call(Extend(StrokeDotsMax - 1));

        Assert.StartsWith("The paper is full", Refusal(_ada, Calls.BeginStroke(Ink.Red, Middle)));
    }

    [Fact]
    public void Everybody_draws_once_a_round_and_a_new_game_resets_the_scores()
    {
        Assert.Equal("The game has begun.", Refusal(_bob, Calls.Start()));
        _bob.Call(Calls.Guess(Word));
        var latecomer = _world.Join("Dan", Room);
        var words = new HashSet<string>();
        foreach (var artist in new[] { _ada, _bob, _cay, _ada, _bob, _cay, latecomer })
        {
            Assert.Equal(artist.Id, Turn.Artist);
            Assert.True(words.Add(Word));
            _world.Advance(seconds: ((DrawingMs + RevealMs) / 1_000) + 2);
        }

        Assert.Equal(Phase.Over, Turn.Phase);
        _bob.Call(Calls.Start());
        Assert.Equal((Phase.Drawing, 1, 0), (Turn.Phase, Turn.Round, ScoreOf(_bob)));
    }

    [Fact]
    public void A_turn_survives_a_reload_and_an_outage()
    {
        _ada.Call(Calls.BeginStroke(Ink.Red, Middle));
        var ada = _ada.Reload();
        _world.Restart(downSeconds: 30);
        _world.Advance(seconds: 60);

        Assert.Equal(Phase.Drawing, Turn.Phase);
        Assert.Single(ada.Rows<Secret>());
        Assert.Single(ada.Rows<Stroke>());
        _world.Advance(seconds: 60);
        Assert.Equal(_bob.Id, Turn.Artist);
    }

    [Fact]
    public void The_game_goes_on_until_too_few_players_are_left()
    {
        _ada.Leave();
        _world.Advance(seconds: 10);
        Assert.Equal((Phase.Drawing, _bob.Id), (Turn.Phase, Turn.Artist));

        _cay.Leave();
        _world.Advance(seconds: 10);
        Assert.Equal(Phase.Over, Turn.Phase);
        Assert.Equal("Wait for another player.", Refusal(_bob, Calls.Start()));

        _bob.Leave();
        _world.Advance(seconds: 60);
        Assert.Equal(Phase.Lobby, _tv.Sees<Turn>(0)!.Phase);
    }

    private int ScoreOf(TestPlayer player) => _world.Rows<Seat>(Room).Single(seat => seat.Player == player.Id).Score;

    private static string Refusal(TestPlayer player, ReducerCall call) =>
        Assert.Throws<ReducerRejectedException>(() => player.Call(call)).Message;
}
