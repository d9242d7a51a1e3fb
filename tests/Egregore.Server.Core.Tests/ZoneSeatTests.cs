using System.Collections.Immutable;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests;

/// <summary>Bots and spectators at the border x = 256 between the main world and the zone east of it.</summary>
public sealed partial class ZoneSeatTests
{
    private const string East = "z-1-0";

    private TestWorld _world = new TestWorld<Steppe>();

    [Fact]
    public void A_bot_crosses_with_its_rows_and_timers_and_stays_in_sight()
    {
        var (ada, bob) = (JoinAt("Ada", 250), JoinAt("Bob", 280));
        var bot = bob.Call(Steppe.Calls.Hire(x: 290, goal: 290));
        _world.Advance(seconds: 1);
        Assert.True(ada.ClientCore.FindNeighbour(bot)!.IsBot);
        Assert.Empty(ada.Call(Steppe.Calls.ListBots()));

        bob.Call(Steppe.Calls.Lead(bot, goal: 230));
        for (var frame = 0; frame < 100; frame++)
        {
            _world.Advance(seconds: 0.05);
            Assert.All([ada, bob], viewer => Assert.NotNull(viewer.PositionOf(bot)));
        }

        Assert.Equal<PeerId>([bot], ada.Call(Steppe.Calls.ListBots()));
        _world.Restart();
        _world.Advance(seconds: 10);
        Assert.Equal(230, bob.PositionOf(bot)!.Value.X, tolerance: 2);
        Assert.Equal(new Steppe.Rider(bot, Goal: 230, Joins: 1, Wages: 1), bob.Sees<Steppe.Rider>(bot));
        ada.Call(Steppe.Calls.Fire(bot));
        _world.Advance(seconds: 2);
        Assert.All([ada, bob], viewer => Assert.Null(viewer.PositionOf(bot)));
        Assert.All(_world.Stored, name =>
            Assert.Empty(JournalReplay.Run(_world.World(name).Definition, _world.Journal(name)).Mismatches)
        );
    }

    [Fact]
    public void A_bot_sees_the_players_across_the_border_but_keeps_no_zone_awake()
    {
        var (ada, bob) = (JoinAt("Ada", 10), JoinAt("Bob", 280));
        ada.Call(Steppe.Calls.Hire(x: 240, goal: 240));
        bob.Call(Steppe.Calls.Hire(x: 290, goal: 290));
        _world.Advance(seconds: 3);
        Assert.NotNull(_world.PositionOf(bob.Id));

        bob.Call(Steppe.Calls.Go(560));
        _world.Advance(seconds: 30);

        Assert.All(["", East], zone => Assert.Empty(_world.World(zone).Parts.Seats.Ghosts));
    }

    [Fact]
    public void A_stand_in_crosses_without_renewing_the_grace_period_and_the_player_finds_its_seat()
    {
        var (ada, bob) = (JoinAt("Ada", 200), JoinAt("Bob", 300));
        ada.Call(Steppe.Calls.Lead(ada.Id, goal: 300));
        ada.Drop();
        _world.Advance(seconds: Steppe.Grace - 1);
        Assert.Equal(300, bob.PositionOf(ada.Id)!.Value.X, tolerance: 2);
        Assert.Empty(bob.Call(Steppe.Calls.ListBots()));

        _world.Advance(seconds: 1.5);
        Assert.Equal<PeerId>([ada.Id], bob.Call(Steppe.Calls.ListBots()));
        var asSpectator = _world.Add("Ada", "", null, ada.Client.Key, entry: new(IsSpectator: true));
        Assert.Contains("A bot keeps", Assert.Throws<InvalidOperationException>(asSpectator.WaitUntilJoined).Message);
        ada = ada.Reload();

        Assert.Equal(300, ada.Position.X, tolerance: 2);
        Assert.Empty(bob.Call(Steppe.Calls.ListBots()));
    }

    [Fact]
    public void Bots_do_not_overfill_a_zone()
    {
        var (ada, bob) = (JoinAt("Ada", 10), JoinAt("Bob", 400));
        for (var i = 0; i < BotSeats.CountMax; i++)
            bob.Call(Steppe.Calls.Hire(x: 400, goal: 400));

        var late = ada.Call(Steppe.Calls.Hire(x: 260, goal: 300));
        _world.Advance(seconds: 5);

        Assert.Equal<PeerId>([late], ada.Call(Steppe.Calls.ListBots()));
        Assert.Equal(BotSeats.CountMax, bob.Call(Steppe.Calls.ListBots()).Length);
    }

    [Fact]
    public void A_spectator_follows_its_camera_unseen_and_gets_no_secret_on_the_way()
    {
        _world = new TestWorld(() => new Steppe { HasFog = true });
        var (ada, bob, spy) = (JoinAt("Ada", 250), JoinAt("Bob", 600), JoinAt("Spy", 600));
        spy.Call(Steppe.Calls.Hide());
        var eve = _world.Spectate("Eve");
        _world.Server!.JournalScheduler.DelayMs = 500;

        foreach (var (x, player) in new[] { (600, bob), (280, ada), (10, null), (600, bob) })
        {
            eve.LookAt(Position.At(x, 8));
            for (var frame = 0; frame < 160; frame++)
            {
                _world.Advance(seconds: 0.05);
                Assert.Null(eve.PositionOf(spy));
                Assert.Empty(eve.Rows<Steppe.Cloak>());
                Assert.All([ada, bob], viewer => Assert.Null(viewer.PositionOf(eve)));
            }

            Assert.Equal(player?.Id, eve.ClientCore.Neighbours.SingleOrDefault(one => one.IsInSight)?.Peer);
        }

        Assert.Equal(1, eve.Sees<Steppe.Rider>(eve.Id)!.Joins);
        Assert.Empty(_world.Rows<KeptSpectator>());
        eve.Leave();
        _world.Advance(seconds: 2);
        Assert.Empty(_world.Rows<KeptSpectator>(East));
    }

    [Fact]
    public void A_hidden_player_stays_hidden_while_it_crosses()
    {
        _world = new TestWorld(() => new Steppe { HasFog = true });
        var spy = JoinAt("Spy", 250);
        spy.Call(Steppe.Calls.Hide());
        var eve = _world.Spectate("Eve");
        eve.LookAt(Position.At(250, 8));
        _world.Server!.JournalScheduler.DelayMs = 500;

        spy.BeginCall(Steppe.Calls.Go(280));

        for (var frame = 0; frame < 100; frame++)
        {
            _world.Advance(seconds: 0.05);
            Assert.Null(eve.PositionOf(spy));
        }
    }

    [Fact]
    public void A_camera_opens_no_zone()
    {
        var eve = _world.Spectate("Eve");

        foreach (var x in (int[])[250, 260, 300, 5_000, -1_000_000])
        {
            eve.LookAt(Position.At(x, 250));
            _world.Advance(seconds: 5);
        }

        Assert.True(eve.IsConnected);
        Assert.Equal([""], _world.Stored);
    }

    [Fact]
    public void Spectators_do_not_overfill_a_zone()
    {
        JoinAt("Bob", 600);

        for (var i = 0; i <= Steppe.Spectators; i++)
        {
            _world.Spectate($"Eve {i}").LookAt(Position.At(600, 8));
            _world.Advance(seconds: 4);
        }

        Assert.Equal(Steppe.Spectators, _world.Rows<KeptSpectator>(East).Count);
        Assert.Single(_world.Rows<KeptSpectator>());
        Assert.All(_world.Players, player => Assert.True(player.IsConnected));
    }

    [Fact]
    public void An_address_gets_no_more_than_its_share_of_a_zones_spectators()
    {
        _world = new TestWorld<Steppe>(options: new() { Server = new() { ConnectionsPerAddressMax = 1 } });
        JoinAt("Bob", 600);

        for (var i = 0; i < Steppe.Spectators; i++)
        {
            var key = _world.Random.NextKey();
            var eve = _world.Add("Eve", "", null, key, entry: new(IsSpectator: true), address: "198.19.0.1");
            eve.WaitUntilJoined().LookAt(Position.At(600, 8));
            _world.Advance(seconds: 4);
        }

        Assert.Single(_world.Rows<KeptSpectator>(East));
    }

    private TestPlayer JoinAt(string name, int x)
    {
        var player = _world.Join(name);
        player.Call(Steppe.Calls.Go(x));
        _world.Advance(seconds: 1);
        return player;
    }

    internal sealed partial class Steppe : Game
    {
        public const int Grace = 10;
        public const int Spectators = 2;

        [Table]
        public partial record Rider([Key] PeerId Seat, int Goal, int Joins, int Wages);

        [Table]
        public partial record Cloak([Key] PeerId Seat);

        public bool HasFog { get; init; }

        public override int ZoneCells => 32;

        public override int SightRange => 80;

        public override int SpectatorsMax => Spectators;

        public override int? GraceSeconds => Grace;

        protected override IMotion Motion =>
            new TopDown
            {
                Speed = 16,
                Width = 768,
                Height = 16,
            };

        protected override VisibilityRule? Visibility =>
            HasFog ? (viewer, _, target, _) => !IsSpectator(viewer) || !Cloaks.Contains(target) : null;

        protected override void OnJoin(ReducerContext ctx)
        {
            if (!Riders.Contains(ctx.Sender))
                Go(ctx, 10);
            CountJoin(ctx.Sender);
        }

        protected override void OnSpectatorJoin(ReducerContext ctx) => CountJoin(ctx.Sender);

        protected override void OnLeave(ReducerContext ctx) => ctx.KeepAsBot();

        [Visibility]
        private static bool Sees(PeerId viewer, Cloak cloak) => !IsSpectator(viewer);

        private static void CountJoin(PeerId seat)
        {
            var rider = Riders.Find(seat) ?? new Rider(seat, Goal: 0, Joins: 0, Wages: 0);
            Riders.Put(rider with { Joins = rider.Joins + 1 });
        }

        /// <summary>It fails if it runs where its seat's rows are not.</summary>
        [Bot]
        private static TopDownInput? Think(ReducerContext ctx, PeerId seat) =>
            Riders.Find(seat)!.Goal is > 0 and var goal
                ? new TopDownInput((sbyte)Math.Clamp((goal - ctx.Here.X) * 32, -127, 127), 0)
                : null;

        [Reducer]
        private static void Go(ReducerContext ctx, int x) => ctx.Teleport(ctx.Sender, Position.At(x, 8));

        [Reducer]
        private static void Hide(ReducerContext ctx) => Cloaks.Put(new Cloak(ctx.Sender));

        [Reducer]
        private static PeerId Hire(ReducerContext ctx, int x, int goal)
        {
            var bot = ctx.AddBot("Rex");
            ctx.Teleport(bot, Position.At(x, 8));
            ctx.Schedule(Calls.Pay(bot), ctx.WorldTimeMs + 8_000);
            Lead(ctx, bot, goal);
            return bot;
        }

        [Reducer]
        private static void Lead(ReducerContext ctx, PeerId seat, int goal) =>
            Riders.Put(Riders.Find(seat)! with { Goal = goal });

        [Reducer(Internal = true)]
        private static void Pay(ReducerContext ctx, PeerId seat) =>
            Riders.Put(Riders.Find(seat)! with { Wages = Riders.Find(seat)!.Wages + 1 });

        [Reducer]
        private static void Fire(ReducerContext ctx, PeerId seat) => ctx.RemoveBot(seat);

        [Reducer]
        private static ImmutableArray<PeerId> ListBots(ReducerContext ctx) => [.. ctx.Bots()];
    }
}
