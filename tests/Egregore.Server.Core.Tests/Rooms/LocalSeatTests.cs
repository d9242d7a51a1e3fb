using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World;
using static Egregore.Server.Core.Tests.Couch;

namespace Egregore.Server.Core.Tests;

/// <summary>Several players on one connection.</summary>
public sealed partial class LocalSeatTests
{
    private const string Room = "sofa";

    private static readonly Pad Right = new(new Stick(127, 0));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_seats_inputs_and_calls_are_predicted_without_corrections(bool isRollback)
    {
        var world = new TestWorld(() => new Couch { IsRollback = isRollback });
        var (ada, cy) = (world.Join("Ada", Room, new TestNetwork { LatencyMs = 60 }), world.Join("Cy", Room));
        var bo = ada.AddSeat("Bo");
        world.Advance(seconds: 3);
        var corrections = ada.Corrections;

        bo.Move(Right);
        world.Advance(seconds: 0.04);
        Assert.True(ada.Sees<Pawn>(bo.Id)!.At.X > 0);
        Assert.All(world.Rows<Pawn>(Room), pawn => Assert.Equal(default, pawn.At));
        world.Advance(seconds: 3);
        ada.BeginCall(Calls.Hop(), bo);
        world.Advance(seconds: 0.04);
        Assert.Equal(5, ada.Sees<Pawn>(bo.Id)!.At.Y);
        bo.Move(default(Pad));
        world.Advance(seconds: 1);

        Assert.Equal(world.Rows<Pawn>(Room), ada.Rows<Pawn>());
        Assert.Equal(world.Rows<Pawn>(Room), cy.Rows<Pawn>());
        Assert.Equal(default, ada.Sees<Pawn>(ada.Id)!.At);
        Assert.Equal(corrections, ada.Corrections);
        Assert.Equal([new Whisper(bo.Id)], ada.Events<Whisper>());
        Assert.Empty(cy.Events<Whisper>());
        Assert.Equal("Bo", cy.ClientCore.FindNeighbour(bo.Id)!.Name);
        Assert.Single(ada.ClientCore.Neighbours);
        Assert.True(ada.ClientCore.UsesDatagrams);
        Assert.Equal(0, ada.ClientCore.Stats.ServerMessagesRefused);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_seat_drops_resumes_and_leaves_with_its_device(bool isRollback)
    {
        var world = new TestWorld(() => new Couch { IsRollback = isRollback });
        var ada = world.Join("Ada", Room);
        var (bo, cy) = (ada.AddSeat("Bo"), ada.AddSeat("Cy"));
        ada.Call(Calls.Deal(2), bo);

        world.Restart();
        ada.Call(Calls.Deal(3), cy);
        bo.Move(Right);
        world.AdvanceUntil(() => world.Rows<Pawn>(Room).Any(pawn => pawn.Player == bo.Id && pawn.At.X > 1));
        ada = ada.Reload();
        Assert.Equal(cy.Id, ada.AddSeat("Cy", cy.Number).Id);
        Assert.Equal(3, ada.Sees<Hand>(cy.Id)!.Cards);
        ada.Leave();
        world.Advance(seconds: 1);

        Assert.Equal("join drop return drop leave", Story(world, bo.Id));
        Assert.Equal("join drop return drop return leave", Story(world, cy.Id));
        Assert.Empty(world.Rooms());
        Assert.Empty(JournalReplay.Run(WorldDefinition.Of(world.NewGame()), world.Journal(Room)).Mismatches);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_device_sees_the_bot_that_replaces_its_seat_and_takes_over_again(bool isRollback)
    {
        var world = new TestWorld(() => new Couch { IsRollback = isRollback, HasBots = true });
        var ada = world.Join("Ada", Room);
        var bo = ada.AddSeat("Bo");
        bo.Leave();
        world.AdvanceUntil(() => ada.Sees<Pawn>(bo.Id)!.At.Y > 5 && ada.Draws(bo.Id) is not null);
        Assert.Equal("Bo", Assert.Single(ada.ClientCore.Neighbours).Name);

        ada.AddSeat("Bo").Move(Right);
        world.AdvanceUntil(() => world.Rows<Pawn>(Room).Any(pawn => pawn.At.X > 5));
        Assert.Empty(ada.ClientCore.Neighbours);
    }

    [Fact]
    public void A_device_has_the_secrets_of_its_joined_seats_only()
    {
        var world = new TestWorld<Couch>();
        var (ada, eve) = (world.Join("Ada", Room), world.Join("Eve", Room));
        var bo = ada.AddSeat("Bo");
        AssertSecrets(ada, ada.Id, bo.Id);
        ada.Call(Calls.Deal(0), bo);
        ada.Call(Calls.Deal(7), bo);
        Assert.Equal(7, ada.Sees<Hand>(bo.Id)!.Cards);
        AssertSecrets(eve, eve.Id, eve.AddSeat("Fay").Id);
        Assert.Throws<InvalidOperationException>(() => eve.Call(Calls.Hop(), bo));

        bo.Leave();
        ada.AddSeat("Di").Leave();
        world.Advance(seconds: 1);
        AssertSecrets(ada, ada.Id);
        Assert.Equal("join leave join leave", Story(world, bo.Id));

        static void AssertSecrets(TestPlayer device, params PeerId[] seats)
        {
            Assert.Equal(seats.Order(), device.Rows<Hand>().Select(hand => hand.Player));
            Assert.Equal(seats.Order(), device.Rows<Letter>().Select(letter => letter.Reader));
        }
    }

    [Fact]
    public void Limits_and_the_room_list_count_seats()
    {
        var world = new TestWorld<Couch>();
        var ada = world.Join("Ada", Room);
        ada.AddSeat("Bo");
        ada.AddSeat("Cy");
        Assert.EndsWith("LocalPlayersMax is 3.", Refusal(() => ada.AddSeat("Di")));
        Assert.EndsWith("PlayersMax is 4", Refusal(() => world.Join("Eve", Room).AddSeat("Fay")));
        Assert.EndsWith("PlayersMax is 4", Refusal(() => world.Join("Gus", Room)));
        Assert.EndsWith("Join as a player.", Refusal(() => world.Spectate("TV", Room).AddSeat("Hal")));
        Assert.Equal(4, Assert.Single(world.Rooms()).Players);
        var error = Assert.Throws<EgregoreEnvironmentException>(() => new TestWorld<Zoned>());
        Assert.EndsWith("Remove LocalPlayersMax or ZoneCells.", error.Message);
    }

    [Fact]
    public void A_kick_removes_a_seat_and_a_ban_its_device()
    {
        var world = new TestWorld<Couch>();
        var (ada, eve) = (world.Join("Ada", Room), world.Join("Eve", Room));
        var fay = eve.AddSeat("Fay");
        ada.Call(Calls.Expel(fay.Id, false));
        world.Advance(seconds: 1);
        Assert.Equal(("Out.", false, true), (fay.Refusal, fay.IsJoined, eve.IsConnected));

        var gus = eve.AddSeat("Gus", number: 2);
        ada.Call(Calls.Expel(fay.Id, true));
        world.AdvanceUntil(() => eve.Refusal is not null);
        Assert.Equal("join leave", Story(world, gus.Id));
        Assert.EndsWith("banned for 5 min: Out.", Refusal(eve.Reload));
    }

    [Fact]
    public void A_search_puts_the_seats_of_a_device_on_one_team()
    {
        var world = new TestWorld<Couch>();
        Assert.EndsWith("at most 2 players.", Refusal(world.FindMatch("Eve", seats: 3).Wait));
        foreach (var seats in new[] { -1, 0, 4, int.MaxValue })
            Assert.EndsWith("LocalPlayersMax.", Refusal(world.FindMatch("Eve", seats: seats).Wait));
        var withoutTeams = new TestWorld(() => new Couch { Teams = 1 });
        Assert.EndsWith("rivals in a rated match.", Refusal(withoutTeams.FindMatch("Eve", seats: 2).Wait));

        TestSearch[] searches = [world.FindMatch("Cy"), world.FindMatch("Ada", seats: 2), world.FindMatch("Di")];
        var (cy, ada) = (searches[0].Wait(), searches[1].Wait());
        Refusal(() => cy.AddSeat("Eve"));
        var bo = ada.AddSeat("Bo");

        Assert.Equal(Story(world, ada.Id, ada.Room), Story(world, bo.Id, ada.Room));
        Assert.NotEqual(Story(world, cy.Id, ada.Room), Story(world, bo.Id, ada.Room));
    }

    [Fact]
    public void A_client_cannot_act_for_a_seat_that_it_does_not_hold()
    {
        var world = new TestWorld<Couch>();
        var (ada, eve) = (world.Join("Ada"), RawClient.Join(world));
        eve.Send(
            Kind.Seat,
            [
                1,
                0,
                (byte)Kind.Hello,
                .. new Hello
                {
                    Ticket = "",
                    Player = ada.Id,
                    Session = ada.ClientCore.Session,
                }.ToArray(),
            ]
        );
        eve.Receive(Kind.Seat);
        // Seat 1 is dropped from here on.
        eve = RawClient.Join(world, eve.Key, eve.Welcome.Session);
        foreach (var seat in new byte[] { 1, 2, 255 })
        {
            var call = Calls.Deal(9);
            eve.Send(
                Kind.Call,
                new CallRequest
                {
                    Request = seat,
                    Reducer = call.Reducer,
                    Arguments = call.Arguments,
                    Seat = seat,
                }
            );
            Assert.Equal("This seat is not in the game.", eve.Receive(Kind.CallResult).As<CallResult>().Text);
        }

        const byte Leave = (byte)Kind.PeerLeave;
        byte[][] attacks =
        [
            [],
            [0, 0, Leave],
            [8, 0, Leave],
            [1, 0, (byte)Kind.Vote],
            [1, 0, (byte)Kind.Hello, 9],
        ];
        foreach (var attack in attacks)
        {
            world.Advance(seconds: 0.2);
            eve.Send(Kind.Seat, attack);
            Assert.Equal(RefusalCode.Malformed, eve.Receive(Kind.Refusal).As<Refusal>().Code);
        }

        Assert.Equal(("join", "join drop"), (Story(world, ada.Id, null), Story(world, eve.Id.LocalSeat(1), null)));
    }

    [Fact]
    public void The_joins_of_all_seats_share_the_devices_rate()
    {
        var world = new TestWorld<Couch>();
        var eve = RawClient.Join(world);
        for (byte i = 0; i < 200; i++)
            eve.Send(Kind.Seat, [(byte)(1 + (i % 2)), i, (byte)Kind.Hello, .. new Hello { Ticket = "" }.ToArray()]);
        world.Advance(seconds: 3);

        Assert.InRange(world.Rows<Note>().Count(note => note.What == "join"), 20, 24);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Busy_seats_on_a_lossy_line_stay_within_the_rate_limit(bool isRollback)
    {
        var world = new TestWorld(() => new Couch { IsRollback = isRollback });
        var ada = world.Join(
            "Ada",
            Room,
            new TestNetwork
            {
                LatencyMs = 40,
                JitterMs = 20,
                Loss = 0.02,
            }
        );
        var (bo, cy) = (ada.AddSeat("Bo"), ada.AddSeat("Cy"));
        for (var frame = 0; frame <= 600; frame++)
        {
            var pad = frame % 2 == 0 ? default : Right;
            ada.Move(pad);
            bo.Move(pad);
            cy.Move(pad);
            world.Advance(seconds: 0.017);
        }

        world.Advance(seconds: 2);
        Assert.Empty(ada.Notices);
        Assert.Equal(world.Rows<Pawn>(Room), ada.Rows<Pawn>());
    }

    private static string Story(TestWorld world, PeerId seat, string? room = Room) =>
        string.Join(' ', world.Rows<Note>(room).Where(note => note.Who == seat).Select(note => note.What));

    private static string Refusal(Func<object> join) => Assert.Throws<InvalidOperationException>(join).Message;

    public sealed partial class Zoned : Game
    {
        public override int LocalPlayersMax => 2;
        public override int ZoneCells => 16;

        protected override IMotion Motion => new TopDown { Width = 40, Height = 40 };
    }
}
