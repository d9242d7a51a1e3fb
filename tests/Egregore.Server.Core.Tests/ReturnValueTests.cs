using System.Collections.Immutable;
using Egregore.Internal;
using Egregore.Testing;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Core.Tests;

/// <summary>Reducers that return a value to their caller.</summary>
public sealed partial class ReturnValueTests
{
    private readonly TestWorld<Cards> _world = new();

    [Fact]
    public void Players_and_the_server_get_typed_values_and_replays_match()
    {
        var ada = _world.Join("Ada");
        var card = ada.Call(Cards.Calls.Draw());
        Assert.Equal(card, Assert.Single(ada.Rows<Cards.Drawn>()).Card);
        Assert.Equal(_world.Call(Cards.Calls.Draw()), _world.Rows<Cards.Drawn>()[1].Card);
        Assert.Equal(0, ada.Call(Cards.Calls.Echo(0)));
        Assert.Null(ada.Call(Cards.Calls.Echo(null)));
        Assert.Empty(ada.Call(Cards.Calls.Deal(0)));
        Assert.Equal(Enumerable.Range(0, 52), ada.Call(Cards.Calls.Deal(52)).Order());
        Assert.True(JournalReplay.Run(WorldDefinition.Of(new Cards()), _world.Journal("")).IsEqual);
    }

    [Fact]
    public void A_predicted_call_returns_the_servers_value()
    {
        var ada = _world.Join("Ada");
        var call = ada.BeginCall(Cards.Calls.Draw());
        Assert.Equal(0, Assert.Single(ada.Rows<Cards.Drawn>()).Card.Rank);
        Assert.InRange(call.Wait().Rank, 1, 13);
    }

    [Fact]
    public void A_scheduled_call_discards_its_value()
    {
        _world.Call(Cards.Calls.DrawLater());
        _world.Advance(1);
        Assert.Single(_world.Rows<Cards.Drawn>());
    }

    [Fact]
    public void No_other_player_receives_the_value()
    {
        var (ada, bob) = (_world.Join("Ada"), _world.Join("Bob"));
        var (toAda, toBob) = (Record(ada), Record(bob));
        var secret = BitConverter.GetBytes(ada.Call(Cards.Calls.Peek()));
        _world.Advance(1);
        bob.Client.Connection!.Break();
        _world.Advance(3);

        Assert.Single(bob.Rows<Cards.Drawn>());
        Assert.Single(toAda, message => message.AsSpan().IndexOf(secret) >= 0);
        Assert.DoesNotContain(toBob, message => message.AsSpan().IndexOf(secret) >= 0);
    }

    [Fact]
    public void A_call_that_cannot_be_stored_sends_no_value()
    {
        var ada = _world.Join("Ada");
        var toAda = Record(ada);
        _world.IsDiskFull = true;
        Assert.Throws<InvalidOperationException>(() => ada.Call(Cards.Calls.Peek()));
        var secret = BitConverter.GetBytes(Cards.Secret);
        Assert.DoesNotContain(toAda, message => message.AsSpan().IndexOf(secret) >= 0);
    }

    [Fact]
    public void A_call_that_is_repeated_after_a_reconnect_gets_the_same_value()
    {
        var ada = _world.Join("Ada");
        var call = DrawAndLoseTheAnswer(ada);
        ada.Client.Connection!.Break();
        Assert.Equal(call.Wait(), Assert.Single(_world.Rows<Cards.Drawn>()).Card);
    }

    [Fact]
    public void After_a_restart_a_repeated_call_says_that_it_ran_and_its_value_is_lost()
    {
        var ada = _world.Join("Ada");
        var call = DrawAndLoseTheAnswer(ada);
        _world.Restart();
        var error = Assert.Throws<InvalidOperationException>(() => call.Wait());
        Assert.Contains("ran, but its return value was lost", error.Message, StringComparison.Ordinal);
        Assert.Equal(Assert.Single(_world.Rows<Cards.Drawn>()), Assert.Single(ada.Rows<Cards.Drawn>()));
    }

    [Fact]
    public void A_value_over_the_limit_rolls_the_transaction_back()
    {
        var ada = _world.Join("Ada");
        var error = Assert.Throws<ReducerRejectedException>(() => ada.Call(Cards.Calls.Deal(1_024)));
        Assert.Matches(@"^the return value of deal takes \d+ bytes; the limit is 4096\. Allow it with", error.Message);
        Assert.Empty(_world.Rows<Cards.Drawn>());
        Assert.Equal(1_000, ada.Call(Cards.Calls.Deal(1_000)).Length);
    }

    [Fact]
    public void A_native_client_with_another_return_type_is_detected()
    {
        var server = new GameLayouts(WorldDefinition.Of(new Cards()));
        Assert.Equal(
            "return value of peek",
            server.FindMismatch(new GameLayouts(WorldDefinition.Of(new Older())).Bytes.Span)
        );
    }

    private static List<byte[]> Record(TestPlayer player)
    {
        List<byte[]> messages = [];
        player.Client.Arriving = (_, message) => messages.Add(message);
        return messages;
    }

    private TestCall<Cards.Card> DrawAndLoseTheAnswer(TestPlayer player)
    {
        player.Client.Drops = _ => true;
        var call = player.BeginCall(Cards.Calls.Draw());
        _world.Advance(0.5);
        player.Client.Drops = null;
        Assert.Single(_world.Rows<Cards.Drawn>());
        Assert.False(call.IsDone);
        return call;
    }

    public sealed partial class Cards : Game
    {
        public const long Secret = 0x1357_9BDF_2468_ACE1;

        public enum Suit
        {
            Clubs,
            Hearts,
        }

        public readonly record struct Card(Suit Suit, int Rank);

        [Table]
        public partial record Drawn([Key] int Id, Card Card);

        [Reducer(Predicted = true)]
        private Card Draw(ReducerContext ctx)
        {
            var card = new Card(ctx.Random.Pick([Suit.Clubs, Suit.Hearts]), ctx.Random.Next(1, 14));
            return Add(ctx.IsPrediction ? default : card);
        }

        [Reducer]
        private void DrawLater(ReducerContext ctx) => ctx.Schedule(Calls.Draw(), ctx.WorldTimeMs + 100);

        [Reducer]
        private long Peek(ReducerContext ctx)
        {
            Add(default);
            return Secret;
        }

        [Reducer]
        private ImmutableArray<int> Deal(ReducerContext ctx, int count)
        {
            var deck = ctx.Random.Shuffle(Enumerable.Range(0, count));
            Add(new Card(Suit.Clubs, deck.FirstOrDefault()));
            Add(ctx.Random.Pick(Drawns.Rows).Card);
            return deck;
        }

        [Reducer]
        private int? Echo(ReducerContext ctx, int? number) => number;

        private Card Add(Card card)
        {
            Drawns.Insert(new Drawn(Drawns.Count, card));
            return card;
        }
    }

    public sealed partial class Older : Game
    {
        [Reducer]
        private double Peek(ReducerContext ctx) => 0;
    }
}
