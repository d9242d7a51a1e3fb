using Egregore;
using Egregore.Testing;
using Xunit;
using static Eights;

/// <summary>The real server and real clients, on a virtual clock and network. Run: dotnet test tests</summary>
public sealed class EightsTests
{
    private const string Room = "red";

    private readonly TestWorld<Eights> _world = new(seed: 1);

    private Round Round => Assert.Single(_world.Rows<Round>(Room));
    private IReadOnlyList<Seat> Seats => _world.Rows<Seat>(Room);
    private IReadOnlyList<Hand> Hands => _world.Rows<Hand>(Room);

    [Fact]
    public void A_hand_is_secret_until_the_round_is_over()
    {
        var players = Deal();
        var sam = _world.Spectate("Sam", Room);

        Assert.All(players, player => Assert.Equal(player.Id, Assert.Single(player.Rows<Hand>()).Player));
        Assert.Empty(sam.Rows<Hand>());
        Assert.Empty(sam.Rows<Deck>());
        Assert.Equal([5, 5], sam.Rows<Seat>().Select(seat => seat.CardCount));
        Assert.Throws<ReducerRejectedException>(() => sam.Call(Calls.Draw()));

        Finish(players);
        Assert.Equal(2, sam.Rows<Hand>().Count);
    }

    [Fact]
    public void Only_the_player_whose_turn_it_is_plays_and_only_an_own_card_that_fits()
    {
        var players = Deal(new Rules(HandSize: 7));
        var (active, other) = (players[Round.Turn], players[1 - Round.Turn]);
        var (top, hand) = (Round.Top, Hands[Round.Turn].Cards);
        bool Fits(Card card) => card.Rank == 8 || card.Rank == top.Rank || card.Suit == top.Suit;

        Assert.Equal("It is not your turn.", Refusal(other, Calls.Draw()));
        Assert.Equal("The round has begun.", Refusal(other, Calls.Deal()));
        Assert.Equal("Bots can change only between rounds.", Refusal(other, Calls.SetBot(2, true)));
        foreach (var card in Card.All.Where(card => !hand.Contains(card) || !Fits(card)))
            Assert.StartsWith("Play a card of yours", Refusal(active, Calls.Play(card, default)));

        var played = hand.First(Fits);
        active.Call(Calls.Play(played, played.Suit));
        Assert.Equal((played, other.Id), (Round.Top, Seats[Round.Turn].Player));
    }

    [Fact]
    public void Only_an_8_chooses_the_next_suit()
    {
        var players = Deal(new Rules(HandSize: 7));
        while (!Hands.Any(hand => hand.Cards.Any(card => card.Rank == 8)))
            players[Round.Turn].Call(Calls.Draw());
        var wasWild = new HashSet<bool>();

        while (!Round.IsOver)
        {
            if (Move(players) is not { } card)
                continue;
            Assert.Equal(card.Rank == 8 ? OtherSuit(card) : card.Suit, Round.Suit);
            wasWild.Add(card.Rank == 8);
        }

        Assert.Equal(2, wasWild.Count);
    }

    [Fact]
    public void No_card_is_lost_or_doubled_when_the_deck_runs_out()
    {
        var players = Deal();
        for (var i = 0; i < 4; i++)
            Move(players);
        for (var i = 0; i < 55; i++)
            players[Round.Turn].Call(Calls.Draw());

        var cards = Hands.SelectMany(hand => hand.Cards).Append(Round.Top);
        Assert.Equal(Card.All, cards.OrderBy(card => (card.Suit, card.Rank)));
    }

    [Fact]
    public void When_the_time_is_up_the_game_moves_for_the_player()
    {
        var players = Deal(new Rules(TurnSeconds: 10));
        _world.Advance(seconds: 5);
        players[Round.Turn].Call(Calls.Draw());
        var turn = Round.Turn;

        _world.Advance(seconds: 9); // The first turn's deadline passes, and must not count for this one.
        Assert.Equal(turn, Round.Turn);
        _world.Advance(seconds: 2);
        Assert.NotEqual(turn, Round.Turn);
        Assert.NotEqual(5, Seats[turn].CardCount);
    }

    [Fact]
    public void A_player_keeps_its_hand_through_a_lost_connection_and_a_crash_of_the_server()
    {
        var ada = Deal(new Rules(TurnSeconds: 120))[0];
        var cards = Hands[0].Cards;

        ada.IsOffline = true;
        _world.AdvanceUntil(() => Seats[0].IsAway);
        _world.Restart(downSeconds: 5);
        ada.IsOffline = false;
        _world.AdvanceUntil(() => ada.IsConnected);
        ada = ada.Reload();

        Assert.False(Seats[0].IsAway);
        Assert.Equal<Card>(cards, ada.Sees<Hand>(0)!.Cards);
    }

    [Fact]
    public void The_turn_timer_pauses_while_the_server_is_down()
    {
        Deal(new Rules(TurnSeconds: 20));
        var turn = Round.Turn;

        _world.Restart(downSeconds: 60);
        _world.Advance(seconds: 15);
        Assert.Equal(turn, Round.Turn);

        _world.Advance(seconds: 6);
        Assert.NotEqual(turn, Round.Turn);
    }

    [Fact]
    public void A_bot_finishes_the_round_for_a_player_who_leaves()
    {
        var players = Deal();
        var turn = Round.Turn;

        players[turn].Leave();
        _world.Advance(seconds: 2);

        Assert.Equal(default, Seats[turn].Player);
        Assert.NotEqual(turn, Round.Turn);
        Assert.Single(players[1 - turn].Rows<Hand>());
    }

    [Fact]
    public void The_list_shows_a_room_with_its_options_and_a_running_round_locks_it()
    {
        _world.Join("Eve"); // The lobby is not a table.
        var ada = _world.Join("Ada", Room, options: new Rules(HandSize: 3, Bots: 5));
        _world.Join("Bob", Room);
        ada.Call(Calls.SetBot(1, false));
        Assert.Equal("That seat is taken.", Refusal(ada, Calls.SetBot(5, true)));
        ada.Call(Calls.Deal());
        _world.Advance(seconds: 1);

        var listing = Assert.Single(_world.Rooms<Listing>()).Listing;
        Assert.Equal<string>(["Ada", "Bob"], listing.Names);
        Assert.Equal((3, 3), (listing.Bots, listing.HandSize));
        Assert.Empty(_world.Rows<Seat>());
        Assert.Throws<InvalidOperationException>(() => _world.Join("Cay", Room));
        Assert.Throws<InvalidOperationException>(() => _world.Join("Cay", "blue", options: new Rules(HandSize: 9)));
    }

    [Fact]
    public void A_win_counts_in_all_rooms_and_reaches_the_leaderboard_and_the_webhook()
    {
        _world.Config["Webhook"] = "https://example.com/wins";
        var players = Deal();

        Finish(players);
        var winner = players[Round.Turn];
        var elsewhere = winner.JoinAlso("blue");
        var board = _world.Join("Eve").Leaderboard("records.wins");
        _world.Advance(seconds: 2);

        Assert.Equal(1, elsewhere.Sees<Eights.Record>(winner.Id)?.Wins);
        Assert.Equal(winner.Name, Assert.Single(board.Top).Name);
        Assert.Equal($$"""{"winner":"{{winner.Name}}","wins":1}""", Assert.Single(_world.Http.Requests).Body);

        winner.Call(Calls.Deal());
        Assert.Equal([5, 5], Hands.Select(hand => hand.Cards.Length));
    }

    [Fact]
    public void Only_the_player_whose_turn_it_is_sees_the_hint()
    {
        var players = Deal();
        Move(players);

        Assert.Single(players[Round.Turn].Rows<Hint>());
        Assert.Empty(players[1 - Round.Turn].Rows<Hint>());
    }

    /// <summary>Begins a round of two players; their seats are 0 and 1.</summary>
    private TestPlayer[] Deal(Rules? rules = null)
    {
        TestPlayer[] players = [_world.Join("Ada", Room, options: rules), _world.Join("Bob", Room)];
        players[0].Call(Calls.Deal());
        _world.Advance(seconds: 0.2);
        return players;
    }

    /// <summary>The player whose turn it is plays a card that its page would highlight, or draws.</summary>
    private Card? Move(TestPlayer[] players)
    {
        var player = players[Round.Turn];
        var card = player.Sees<Hint>(0)!.Cards.Cast<Card?>().FirstOrDefault();
        player.Call(card is { } played ? Calls.Play(played, OtherSuit(played)) : Calls.Draw());
        _world.Advance(seconds: 0.2);
        return card;
    }

    private void Finish(TestPlayer[] players)
    {
        while (!Round.IsOver)
            Move(players);
    }

    private static Suit OtherSuit(Card card) => card.Suit == Suit.Hearts ? Suit.Clubs : Suit.Hearts;

    private static string Refusal(TestPlayer player, ReducerCall call) =>
        Assert.Throws<ReducerRejectedException>(() => player.Call(call)).Message;
}
