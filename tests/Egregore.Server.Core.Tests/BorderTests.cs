using Egregore.Npcs;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Server.Core.Zones;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests;

/// <summary>What holds in one world holds across the border at x = 256 too: rows, timers and limits.</summary>
public sealed partial class BorderTests
{
    private const int Near = 280;
    private const int OutOfSight = 700;

    private TestWorld _world = new TestWorld<Marches>(
        options: new() { Server = new() { ChatBytesPerSecond = 10_000 } }
    );

    [Fact]
    public void A_gift_to_a_player_of_whom_the_zone_knows_nothing_arrives()
    {
        var (ada, bob) = (JoinAt("Ada", 10), JoinAt("Bob", OutOfSight));

        Assert.False(bob.Call(Marches.Calls.IsHere(ada.Id)));
        bob.Call(Marches.Calls.Give(ada.Id, 60));
        GoTo(ada, OutOfSight);

        Assert.Equal((160, 40), (CoinsOf(ada), CoinsOf(bob)));
        Assert.True(bob.Call(Marches.Calls.IsHere(ada.Id)));
        AssertJournalsReplay();
    }

    [Fact]
    public void A_gift_to_an_npc_of_another_zone_is_refused()
    {
        var (ada, bob) = (JoinAt("Ada", 10), JoinAt("Bob", OutOfSight));
        var npc = bob.Call(Marches.Calls.Summon());
        _world.Advance(seconds: 1);

        Assert.Throws<ReducerRejectedException>(() => ada.Call(Marches.Calls.Give(npc, 60)));
        bob.Call(Marches.Calls.Give(npc, 10));

        Assert.Equal(110, _world.Rows<Marches.Purse>("z-1-0").Single(purse => purse.Player == npc).Coins);
        Assert.DoesNotContain(_world.Rows<Marches.Purse>(), purse => purse.Player == npc);
        AssertJournalsReplay();
    }

    [Fact]
    public void An_invented_id_opens_no_zone()
    {
        var eve = JoinAt("Eve", 10);
        var invented = World.Zones.Residents.IdIn(new World.Zones.ZoneId(90, 90), random: 1);

        Assert.Throws<ReducerRejectedException>(() => eve.Call(Marches.Calls.Give(invented, 1)));

        Assert.DoesNotContain("z-90-90", _world.Stored);
    }

    [Fact]
    public void A_neighbour_gets_no_row_that_is_not_durable()
    {
        var (ada, bob) = (JoinAt("Ada", Near), JoinAt("Bob", 10));
        _world.Server!.JournalScheduler.DelayMs = 3_000;

        // Bob comes into sight with a purse that a failed write takes back.
        bob.BeginCall(Marches.Calls.Give(new PeerId(1, 2), 60));
        bob.BeginCall(Marches.Calls.Go(240));
        _world.Advance(seconds: 1);

        var copy = _world.Rows<Marches.Purse>("z-1-0").Single(purse => purse.Player == bob.Id);
        Assert.Equal((100, 100), (copy.Coins, CoinsOf(ada)));
    }

    [Fact]
    public void An_update_that_timed_out_and_arrives_late_does_not_replace_a_newer_one()
    {
        List<Action> late = [];
        var timesOut = false;
        _world = new TestWorld<Marches> { ZoneLine = Carry };
        var (ada, bob) = (JoinAt("Ada", Near), JoinAt("Bob", 240));
        timesOut = true;
        bob.Call(Marches.Calls.Give(new PeerId(1, 2), 10));
        _world.Advance(seconds: 0.2);
        timesOut = false;
        bob.Call(Marches.Calls.Give(new PeerId(1, 2), 10));
        _world.Advance(seconds: 3);

        late.ForEach(deliver => deliver());
        _world.Advance(seconds: 3);

        Assert.Equal(80, ada.Sees<Marches.Purse>(bob.Id)!.Coins);

        void Carry(Action<ZoneCallback> deliver, ZoneCallback done)
        {
            if (!timesOut)
            {
                deliver(done);
                return;
            }

            done(null, "timed out");
            late.Add(() => deliver((_, _) => { }));
        }
    }

    [Fact]
    public void A_neighbours_row_does_not_replace_one_with_the_same_key()
    {
        var (ada, bob) = (JoinAt("Ada", 10), JoinAt("Bob", OutOfSight));
        ada.Call(Marches.Calls.Crown());
        bob.Call(Marches.Calls.Crown());

        GoTo(ada, 240);
        GoTo(bob, Near);
        _world.Advance(seconds: 3);

        Assert.NotNull(ada.Sees<Marches.Purse>(bob.Id));
        Assert.Equal(ada.Id, Assert.Single(_world.Rows<Marches.Throne>()).Player);
        Assert.Equal(bob.Id, Assert.Single(_world.Rows<Marches.Throne>("z-1-0")).Player);
    }

    [Fact]
    public void Copies_that_no_zone_updates_any_more_are_deleted()
    {
        var (ada, bob) = (JoinAt("Ada", Near), JoinAt("Bob", 240));
        Assert.NotNull(ada.Sees<Marches.Purse>(bob.Id));

        GoTo(ada, OutOfSight - 200);
        _world.Advance(seconds: 20);

        Assert.Null(ada.Sees<Marches.Purse>(bob.Id));
    }

    [Fact]
    public void A_player_whose_departure_cannot_be_stored_goes_on_in_an_idle_zone()
    {
        _world = new TestWorld(() => new Marches { HasNpcs = false });
        var (ada, bob) = (JoinAt("Ada", 10), JoinAt("Bob", OutOfSight));
        _world.Advance(seconds: 30);
        _world.IsDiskFull = true;
        var gift = ada.BeginCall(Marches.Calls.Give(bob.Id, 60));
        _world.Advance(seconds: 0.2);
        _world.IsDiskFull = false;

        _world.AdvanceUntil(() => gift.IsDone, secondsMax: 5);
    }

    [Fact]
    public void A_kick_reaches_a_player_of_another_zone()
    {
        var (ada, bob) = (JoinAt("Ada", 240), JoinAt("Bob", Near));

        ada.Call(Marches.Calls.Expel(bob.Id));
        _world.Advance(seconds: 2);

        Assert.Equal("Out.", bob.Refusal);
    }

    [Fact]
    public void The_end_of_a_sanction_reaches_a_player_of_another_zone()
    {
        var (ada, bob) = (JoinAt("Ada", 240), JoinAt("Bob", 600));
        bob.Call(Marches.Calls.Silence(bob.Id));

        Assert.True(ada.Call(Marches.Calls.Pardon(bob.Id)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_timer_follows_the_player_that_it_names(bool isKilled)
    {
        var (ada, bob) = (JoinAt("Ada", 240), JoinAt("Bob", 240));
        ada.Call(Marches.Calls.RaiseShield());

        GoTo(ada, Near);
        if (isKilled)
            _world.Restart();
        _world.Advance(seconds: 10);

        // Bob's zone has a copy of Ada's rows, but none of her timer.
        Assert.Equal(1, ada.Sees<Marches.Shield>(ada.Id)!.Endings);
        Assert.Equal(1, bob.Sees<Marches.Shield>(ada.Id)!.Endings);
        AssertJournalsReplay();
    }

    [Fact]
    public void Two_zones_give_no_timer_the_same_id()
    {
        var (ada, bob) = (JoinAt("Ada", 10), JoinAt("Bob", OutOfSight));
        var numbers = new HashSet<ulong>();

        // Both zones pass through the same transaction numbers.
        for (var i = 0; i < 50; i++)
        {
            foreach (var player in new[] { ada, bob })
            {
                player.Call(Marches.Calls.RaiseShield());
                Assert.True(numbers.Add(player.Sees<Marches.Shield>(player.Id)!.Number));
            }
        }

        AssertJournalsReplay();
    }

    [Fact]
    public void A_timer_can_be_cancelled_in_the_next_zone()
    {
        var ada = JoinAt("Ada", 240);
        ada.Call(Marches.Calls.RaiseShield());
        GoTo(ada, Near);

        Assert.True(ada.Call(Marches.Calls.KeepShield()));
        GoTo(ada, 200);
        _world.Advance(seconds: 10);

        Assert.Equal(0, ada.Sees<Marches.Shield>(ada.Id)!.Endings);
    }

    [Fact]
    public void A_timer_follows_the_player_that_the_game_chooses()
    {
        var ada = JoinAt("Ada", 240);
        ada.Call(Marches.Calls.RaiseAllShields(staysInZone: false));

        GoTo(ada, OutOfSight);
        _world.Advance(seconds: 10);

        Assert.Equal(1, ada.Sees<Marches.Shield>(ada.Id)!.Endings);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.002)]
    [InlineData(0.004)]
    [InlineData(0.1)]
    public void A_timer_that_writes_across_a_border_runs_there_once(double secondsUntilKill)
    {
        var ada = JoinAt("Ada", 10);
        // More than can travel at once.
        ada.Call(Marches.Calls.PromiseCoins(40));
        GoTo(ada, OutOfSight);

        _world.AdvanceUntil(() => _world.World("").Transactor.Zone!.Players.InTransit.Count() > 1);
        _world.Advance(secondsUntilKill);
        _world.Restart();
        _world.Advance(seconds: 10);

        Assert.Equal(140, CoinsOf(ada));
        AssertJournalsReplay();
    }

    [Fact]
    public void A_timer_waits_for_a_player_whose_handoff_is_slow()
    {
        var delayMs = 0;
        _world = new TestWorld<Marches>
        {
            ZoneLine = (deliver, done) => _world.Clock.After(delayMs, () => deliver(done)),
        };
        var ada = JoinAt("Ada", 10);
        ada.Call(Marches.Calls.PromiseCoins(1));
        delayMs = 9_000;
        GoTo(ada, OutOfSight);
        delayMs = 0;

        _world.Advance(seconds: 20);

        Assert.Equal(101, CoinsOf(ada));
    }

    [Fact]
    public void A_timer_follows_a_player_through_any_number_of_zones()
    {
        _world = new TestWorld(() => new Marches { Width = 6_000 });
        var ada = JoinAt("Ada", 10);
        ada.Call(Marches.Calls.PromiseCoinsLater());
        for (var zone = 1; zone <= 10; zone++)
            GoTo(ada, 512 * zone);

        _world.Advance(seconds: 60);

        Assert.Equal(101, CoinsOf(ada));
    }

    [Fact]
    public void A_zone_does_not_fall_asleep_on_a_timer_that_it_has_yet_to_hand_off()
    {
        var isCut = false;
        _world = new TestWorld(() => new Marches { Width = 6_000 })
        {
            ZoneLine = (deliver, done) =>
            {
                if (isCut)
                    done(null, "the line is cut");
                else
                    deliver(done);
            },
        };
        var ada = JoinAt("Ada", 10);
        GoTo(ada, 1_024);
        ada.Call(Marches.Calls.PromiseCoinsLater());
        GoTo(ada, 4_096);
        isCut = true;
        _world.Advance(seconds: 120);

        isCut = false;
        _world.Advance(seconds: 20);

        Assert.Equal(101, ada.Sees<Marches.Purse>(ada.Id)!.Coins);
    }

    [Fact]
    public void A_timer_that_writes_in_two_zones_fails_with_advice()
    {
        var (ada, bob) = (JoinAt("Ada", 240), JoinAt("Bob", 240));
        ada.Call(Marches.Calls.RaiseAllShields(staysInZone: true));
        bob.Call(Marches.Calls.RaiseShield());
        GoTo(ada, Near);

        var error = Assert.Throws<InvalidOperationException>(() => _world.Advance(seconds: 10));

        Assert.Contains("writes in more than one zone", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_npc_whose_id_names_no_zone_stays_at_home()
    {
        var bob = JoinAt("Bob", OutOfSight);
        var (zone, npc) = (_world.World("z-1-0").Transactor, new PeerId(1, 2));
        zone.Write(() => zone.Db.Table<NpcsModule.Npc, PeerId>().ApplyRow(npc, new(npc, "hermit", "Mira")));
        _world.Advance(seconds: 1);

        _world.Restart();

        Assert.True(bob.Call(Marches.Calls.IsHere(npc)));
    }

    [Fact]
    public void A_timer_that_names_no_player_stays_in_its_zone()
    {
        var ada = JoinAt("Ada", 240);
        ada.Call(Marches.Calls.Sow());

        GoTo(ada, Near);
        _world.Advance(seconds: 10);

        Assert.True(Assert.Single(_world.Rows<Marches.Plant>()).IsGrown);
    }

    [Theory]
    [InlineData(240)]
    [InlineData(Near)]
    public void Many_keys_of_one_address_share_its_limit_of_relayed_bytes(int victimX)
    {
        const int Seconds = 10;
        var victim = JoinAt("Ada", victimX);
        var attackers = JoinAttackers(10);
        var before = victim.Traffic.FromServerBytes;

        for (var i = 0; i < 10 * Seconds; i++)
        {
            Array.ForEach(attackers, attacker => attacker.Send(Kind.Heartbeat, new byte[6_000], victim.Id));
            _world.Advance(seconds: 0.1);
        }

        // The limit is a burst of 64 KiB, and 2 KiB a second.
        Assert.InRange(victim.Traffic.FromServerBytes - before, 60_000, 100_000);
    }

    [Fact]
    public void Chat_from_the_next_zone_counts_against_its_address()
    {
        const int Seconds = 10;
        var crowd = Enumerable.Range(0, 8).Select(i => JoinAt($"P{i}", Near)).ToArray();
        var attacker = JoinAttackers(1)[0];

        for (var i = 0; i < 2 * Seconds; i++)
        {
            attacker.Send(Kind.Chat, [.. Enumerable.Repeat((byte)'a', 1_000)]);
            _world.Advance(seconds: 0.5);
        }

        // An address has 40 % of ChatBytesPerSecond, and a burst of two seconds or one message.
        var bytes = crowd.Sum(player => player.Chat.Sum(line => line.Text.Length));
        Assert.InRange(bytes, 8_000, 4_000 * (Seconds + 2));
    }

    [Fact]
    public void Crossing_a_border_refills_no_limit()
    {
        var (ada, bob) = (JoinAt("Ada", 240), JoinAt("Bob", 240));
        Array.ForEach(new int[ProtocolLimits.ChatBurst], _ => ada.Client.Batch(Envelopes.Write(Kind.Chat, 0, "a"u8)));
        ada.Call(Marches.Calls.Go(Near));
        _world.AdvanceUntil(() => ada.Client.WorldName == "z-1-0" && ada.IsConnected);

        Array.ForEach(new int[ProtocolLimits.ChatBurst], _ => ada.Client.Batch(Envelopes.Write(Kind.Chat, 0, "b"u8)));
        _world.Advance(seconds: 2);

        Assert.Equal(ProtocolLimits.ChatBurst, bob.Chat.Count(line => line.Text == "a"));
        Assert.InRange(bob.Chat.Count(line => line.Text == "b"), 0, 1);
    }

    private static int CoinsOf(TestPlayer player) => player.Sees<Marches.Purse>(player.Id)!.Coins;

    private TestPlayer JoinAt(string name, int x)
    {
        var player = _world.Join(name);
        GoTo(player, x);
        return player;
    }

    /// <summary>They stand at the spawn point, near the border.</summary>
    private RawClient[] JoinAttackers(int count)
    {
        // Virtual connections take no slots, and an address that holds all slots has no limits.
        _world.Server!.Services.Slots.Take(_world.NextAddress());
        RawClient[] attackers =
        [
            .. Enumerable.Range(0, count).Select(_ => RawClient.Join(_world, address: "198.19.0.1")),
        ];
        _world.Advance(seconds: 3);
        return attackers;
    }

    private void GoTo(TestPlayer player, int x)
    {
        player.Call(Marches.Calls.Go(x));
        _world.Advance(seconds: 1);
    }

    private void AssertJournalsReplay() =>
        Assert.All(_world.Stored, name =>
            Assert.Empty(JournalReplay.Run(_world.World(name).Definition, _world.Journal(name)).Mismatches)
        );

    internal sealed partial class Marches : Game
    {
        private const int DelayMs = 5_000;

        [Table]
        public partial record Purse([Key] PeerId Player, int Coins);

        [Table]
        public partial record Shield([Key] PeerId Player, long AtMs, ulong Number, int Endings);

        [Table]
        public partial record Plant([Key] int Id, [Cell] Position At, bool IsGrown);

        /// <summary>Against the rules, its key is not unique in the world.</summary>
        [Table]
        public partial record Throne([Key] int Id, [Index] PeerId Player);

        public int Width { get; init; } = 768;

        public override int ZoneCells => 32;

        /// <summary>Their loop keeps a zone busy.</summary>
        public bool HasNpcs { get; init; } = true;

        public override IReadOnlyList<Module> Modules => HasNpcs ? [new NpcsModule(new Hermit())] : [];

        protected override IMotion Motion => new TopDown { Width = Width, Height = 16 };

        protected override void OnJoin(ReducerContext ctx)
        {
            Purses.Put(new Purse(ctx.Sender, 100));
            if (!HasNpcs || !ctx.IsNpc(ctx.Sender))
                Go(ctx, 240);
        }

        [Reducer]
        private static void Go(ReducerContext ctx, int x) => ctx.Teleport(ctx.Sender, Position.At(x, 8));

        /// <summary>It writes its answer, so that a replay has to know it.</summary>
        [Reducer]
        private static bool IsHere(ReducerContext ctx, PeerId player)
        {
            Shields.Put(new Shield(ctx.Sender, 0, 0, ctx.IsLocal(player) ? 1 : 0));
            return ctx.IsLocal(player);
        }

        [Reducer]
        private static void Give(ReducerContext ctx, PeerId player, int coins)
        {
            Purses.Put(new Purse(ctx.Sender, Purses.Find(ctx.Sender)!.Coins - coins));
            Purses.Put(new Purse(player, (Purses.Find(player)?.Coins ?? 0) + coins));
        }

        [Reducer]
        private static void PromiseCoins(ReducerContext ctx, int count)
        {
            for (var i = 0; i < count; i++)
                ctx.Schedule(Calls.AddCoin(ctx.Sender), ctx.WorldTimeMs + DelayMs, CallHome.Zone);
        }

        [Reducer]
        private static void PromiseCoinsLater(ReducerContext ctx) =>
            ctx.Schedule(Calls.AddCoin(ctx.Sender), ctx.WorldTimeMs + 30_000, CallHome.Zone);

        [Reducer(Internal = true)]
        private static void AddCoin(ReducerContext ctx, PeerId player) =>
            Purses.Put(new Purse(player, (Purses.Find(player)?.Coins ?? 0) + 1));

        [Reducer]
        private static void Crown(ReducerContext ctx) => Thrones.Insert(new Throne(0, ctx.Sender));

        [Reducer]
        private static PeerId Summon(ReducerContext ctx) => ctx.Spawn<Hermit>("Mira", ctx.Here);

        [Reducer]
        private static void Expel(ReducerContext ctx, PeerId player) => ctx.Kick(player, "Out.");

        [Reducer]
        private static void Silence(ReducerContext ctx, PeerId player) => ctx.Mute(player, minutes: 5);

        [Reducer]
        private static bool Pardon(ReducerContext ctx, PeerId player) => ctx.Unmute(player);

        [Reducer]
        private static void RaiseShield(ReducerContext ctx)
        {
            var timer = ctx.Schedule(Calls.EndShield(ctx.Sender), ctx.WorldTimeMs + DelayMs);
            Shields.Put(new Shield(ctx.Sender, timer.AtMs, timer.Number, Endings: 0));
        }

        [Reducer]
        private static void RaiseAllShields(ReducerContext ctx, bool staysInZone)
        {
            Shields.Put(new Shield(ctx.Sender, 0, 0, Endings: 0));
            ctx.Schedule(Calls.EndAllShields(), ctx.WorldTimeMs + DelayMs, staysInZone ? CallHome.Zone : ctx.Sender);
        }

        [Reducer(Internal = true)]
        private static void EndAllShields(ReducerContext ctx)
        {
            foreach (var shield in Shields.Rows.ToArray())
                EndShield(ctx, shield.Player);
        }

        [Reducer]
        private static bool KeepShield(ReducerContext ctx) =>
            Shields.Find(ctx.Sender) is { } shield && ctx.Cancel(new ScheduledId(shield.AtMs, shield.Number));

        [Reducer(Internal = true)]
        private static void EndShield(ReducerContext ctx, PeerId player)
        {
            if (Shields.Find(player) is { } shield)
                Shields.Put(shield with { Endings = shield.Endings + 1 });
        }

        [Reducer]
        private static void Sow(ReducerContext ctx)
        {
            Plants.Put(new Plant(1, ctx.Here, IsGrown: false));
            ctx.Schedule(Calls.Grow(1), ctx.WorldTimeMs + DelayMs);
        }

        [Reducer(Internal = true)]
        private static void Grow(ReducerContext ctx, int id) => Plants.Put(Plants.Find(id)! with { IsGrown = true });

        private sealed class Hermit : NpcKind
        {
            public Hermit() => Goal("rest", npc => npc.Wait(60));
        }
    }
}
