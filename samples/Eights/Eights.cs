using System.Collections.Immutable;
using System.Net.Http.Json;
using Egregore;
using Egregore.Accounts;

/// <summary>Match the top card's suit or rank; an 8 is wild. The first player without cards wins.</summary>
public sealed partial class Eights : Game
{
    private const int Wild = 8;
    private const int BotDelayMs = 1_100;

    /// <summary>The options with which a player creates a room.</summary>
    public partial record Rules(int HandSize = 5, int TurnSeconds = 30, int Bots = 0);

    /// <summary>What the list of rooms shows.</summary>
    public partial record Listing(ImmutableArray<string> Names, int Bots, int HandSize, int TurnSeconds);

    [Table]
    public partial record Setup([Key] int Id, int HandSize, int TurnSeconds);

    /// <summary>A player's public state. A seat without a player belongs to a bot.</summary>
    [Table]
    public partial record Seat([Key] int Number, PeerId Player, int CardCount = 0, bool IsAway = false);

    /// <summary>The one row of the current round. <c>Turn</c> is a seat's number.</summary>
    [Table]
    public partial record Round([Key] int Id, Card Top, Suit Suit, int Turn, long EndsAtMs = 0, bool IsOver = false);

    [Table]
    public partial record Hand([Key] int Seat, [Owner] PeerId Player, ImmutableArray<Card> Cards);

    /// <summary>The one row with the cards that may be played in this turn. The page highlights them.</summary>
    [Table]
    public partial record Hint([Key] int Id, [Owner] PeerId Player, ImmutableArray<Card> Cards);

    [Table(Private = true)]
    public partial record Deck([Key] int Id, ImmutableArray<Card> Cards);

    /// <summary>Belongs to the player's account, so all rooms share it.</summary>
    [Table(Scope = Scope.Account)]
    public partial record Record([Key] PeerId Player, [Ranked] int Wins);

    [Event]
    public partial record Moved(int Seat, Card? Played);

    public override int PlayersMax => 6;
    public override int SpectatorsMax => 20;
    public override int? GraceSeconds => 60;
    public override int? RoomKeepMinutes => 60;
    public override IReadOnlyList<Module> Modules => [new AccountsModule()];

    private Setup Settings => Setups.Find(0)!;
    private IEnumerable<PeerId> People => Seats.Rows.Where(seat => !IsBot(seat)).Select(seat => seat.Player);
    private Round? Running => Rounds.Find(0) is { IsOver: false } round ? round : null;

    /// <summary>When the round is over, everybody sees all hands.</summary>
    [Visibility]
    private bool Sees(PeerId viewer, Hand hand) => Rounds.Find(0) is { IsOver: true };

    [RoomListing]
    private Listing? Describe() =>
        People.Any()
            ? new([.. People.Select(NameOf)], Seats.Rows.Count(IsBot), Settings.HandSize, Settings.TurnSeconds)
            : null;

    private void OnCreate(ReducerContext ctx, Rules rules)
    {
        if (rules is not { HandSize: >= 1 and <= 7, TurnSeconds: >= 5 and <= 120, Bots: >= 0 and <= 5 })
            throw ctx.Reject("Choose 1 to 7 cards, 5 to 120 seconds a turn, and at most 5 bots.");
        Setups.Put(new(0, rules.HandSize, rules.TurnSeconds));
        for (var number = 1; number <= rules.Bots; number++)
            Seats.Put(new(number, default));
    }

    /// <summary>The main world is the lobby, which has no seats. In a full room, a player replaces a bot.</summary>
    protected override void OnJoin(ReducerContext ctx)
    {
        var free = Enumerable.Range(0, PlayersMax).Where(number => !Seats.Contains(number));
        if (Options.Room != "")
            Seats.Put(new(free.Any() ? free.First() : Seats.Rows.Last(IsBot).Number, ctx.Sender));
    }

    protected override void OnDrop(ReducerContext ctx) => SetAway(ctx.Sender, true);

    protected override void OnReturn(ReducerContext ctx) => SetAway(ctx.Sender, false);

    /// <summary>A bot finishes the round for a player who leaves.</summary>
    protected override void OnLeave(ReducerContext ctx)
    {
        if (SeatOf(ctx.Sender) is not { } seat)
            return;
        if (Running is null)
            Seats.Delete(seat.Number);
        else
            Give(new(seat.Number, default), Hands.Find(seat.Number)!.Cards);
        // A new table stays open, so that its invitation works while its creator is in another app.
        if (!People.Any() && Rounds.Count > 0)
            ctx.CloseRoom("All players have left.");
        else if (Running?.Turn == seat.Number)
            BeginTurn(ctx, seat);
    }

    [Reducer]
    private void SetBot(ReducerContext ctx, int number, bool isSeated)
    {
        if (Options.Room == "" || Running is not null || number < 0 || number >= PlayersMax)
            throw ctx.Reject("Bots can change only between rounds.");
        if (Seats.Find(number) is { } seat && !IsBot(seat))
            throw ctx.Reject("That seat is taken.");
        if (isSeated)
            Seats.Put(new(number, default));
        else
            Seats.Delete(number);
    }

    [Reducer]
    private void Deal(ReducerContext ctx)
    {
        if (Running is not null || Seats.Count < 2)
            throw ctx.Reject(Running is null ? "Invite a friend or add a bot first." : "The round has begun.");
        foreach (var hand in Hands.Rows.ToArray())
            Hands.Delete(hand.Seat);
        var top = ctx.Random.Pick(Card.All.Where(card => card.Rank != Wild).ToArray());
        Rounds.Put(new(0, top, top.Suit, Turn: 0));
        Decks.Delete(0);
        foreach (var seat in Seats.Rows.ToArray())
            Take(ctx, seat, Settings.HandSize);
        BeginTurn(ctx, ctx.Random.Pick(Seats.Rows));
        ctx.LockRoom();
    }

    /// <summary>Plays a card. <c>suit</c> is the suit that an 8 asks for.</summary>
    [Reducer]
    private void Play(ReducerContext ctx, Card card, Suit suit)
    {
        var seat = RequireTurn(ctx);
        if (!Playable(seat.Number).Contains(card))
            throw ctx.Reject("Play a card of yours with the same suit or rank, or an 8.");
        Move(ctx, seat, card, suit);
    }

    [Reducer]
    private void Draw(ReducerContext ctx) => Move(ctx, RequireTurn(ctx), null, default);

    /// <summary>The turn's timer has paused while the server was down, so its deadline moves too.</summary>
    protected override void OnOutage(ReducerContext ctx, long durationMs)
    {
        if (Running is { } round)
            Rounds.Put(round with { EndsAtMs = round.EndsAtMs + durationMs });
    }

    /// <summary>Moves for a bot, or for a player whose time is up. It keeps its 8s for last.</summary>
    [Reducer(Internal = true)]
    private void TimeUp(ReducerContext ctx)
    {
        if (Running is not { } round || ctx.WorldTimeMs < round.EndsAtMs || ctx.IsRoomClosed())
            return;
        var suits = Hands.Find(round.Turn)!.Cards.CountBy(card => card.Suit);
        var choices = Playable(round.Turn).OrderBy(card => card.Rank == Wild).Cast<Card?>();
        Move(ctx, Seats.Find(round.Turn)!, choices.FirstOrDefault(), suits.MaxBy(suit => suit.Value).Key);
    }

    private ImmutableArray<Card> Playable(int seat) =>
        Hands.Find(seat)!.Cards.RemoveAll(c => c.Rank != Wild && c.Rank != Running!.Top.Rank && c.Suit != Running.Suit);

    /// <summary>Runs on the server after the win is stored, and is retried if it fails.</summary>
    [Effect]
    private static async Task Announce(EffectContext ctx, string winner, int wins)
    {
        if (ctx.Config.Find("Webhook") is { } url)
            await ctx.Http.PostAsJsonAsync(url, new { winner, wins });
    }

    /// <summary>Plays a card, or draws one if there is none, and ends the turn.</summary>
    private void Move(ReducerContext ctx, Seat seat, Card? played, Suit wanted)
    {
        ctx.Emit(new Moved(seat.Number, played));
        if (played is { } card)
            Rounds.Put(Running! with { Top = card, Suit = card.Rank == Wild ? wanted : card.Suit });
        else
            Take(ctx, seat, 1);
        Give(seat, Hands.Find(seat.Number)!.Cards.RemoveAll(held => held == played));
        if (Seats.Find(seat.Number)!.CardCount > 0)
            BeginTurn(ctx, Seats.Rows.FirstOrDefault(next => next.Number > seat.Number) ?? Seats.Rows.First());
        else
            Win(ctx, seat);
    }

    private void BeginTurn(ReducerContext ctx, Seat seat)
    {
        var endsAtMs = ctx.WorldTimeMs + (IsBot(Seats.Find(seat.Number)!) ? BotDelayMs : Settings.TurnSeconds * 1_000);
        Rounds.Put(Running! with { Turn = seat.Number, EndsAtMs = endsAtMs });
        Hints.Put(new(0, Seats.Find(seat.Number)!.Player, Playable(seat.Number)));
        ctx.Schedule(Calls.TimeUp(), endsAtMs);
    }

    private void Win(ReducerContext ctx, Seat seat)
    {
        Rounds.Put(Running! with { IsOver = true });
        ctx.UnlockRoom();
        if (IsBot(seat))
            return;
        var wins = (Records.Find(seat.Player)?.Wins ?? 0) + 1;
        Records.Put(new(seat.Player, wins));
        ctx.Start(Calls.Announce(NameOf(seat.Player), wins));
    }

    /// <summary>Draws cards. An empty deck is refilled with all cards that are not in play, if there are any.</summary>
    private void Take(ReducerContext ctx, Seat seat, int count)
    {
        var unused = Card.All.Except([Running!.Top, .. Hands.Rows.SelectMany(hand => hand.Cards)]);
        var deck = Decks.Find(0)?.Cards is { IsEmpty: false } rest ? rest : ctx.Random.Shuffle(unused);
        Decks.Put(new(0, [.. deck.Skip(count)]));
        Give(seat, [.. Hands.Find(seat.Number)?.Cards ?? [], .. deck.Take(count)]);
    }

    private void Give(Seat seat, ImmutableArray<Card> cards)
    {
        Hands.Put(new(seat.Number, seat.Player, cards));
        Seats.Put(seat with { CardCount = cards.Length });
    }

    private void SetAway(PeerId player, bool isAway)
    {
        if (SeatOf(player) is { } seat)
            Seats.Put(seat with { IsAway = isAway });
    }

    private Seat RequireTurn(ReducerContext ctx) =>
        SeatOf(ctx.Sender) is { } own && own.Number == Running?.Turn ? own : throw ctx.Reject("It is not your turn.");

    private Seat? SeatOf(PeerId player) => Seats.Rows.FirstOrDefault(seat => seat.Player == player);

    private static bool IsBot(Seat seat) => seat.Player == default;
}

public enum Suit : byte
{
    Clubs,
    Diamonds,
    Spades,
    Hearts,
}

/// <summary>Ranks are 1 (ace) to 13 (king).</summary>
public readonly record struct Card(Suit Suit, byte Rank)
{
    public static IEnumerable<Card> All =>
        Enumerable.Range(0, 52).Select(n => new Card((Suit)(n / 13), (byte)(1 + (n % 13))));
}
