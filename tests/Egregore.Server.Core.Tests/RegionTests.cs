using Egregore.Server.Core.Regions;
using Egregore.Server.Core.Shared;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>The shared tables of three regions, each 150 ms of round trip from home.</summary>
public sealed partial class RegionTests
{
    private const int RoundTripMs = 150;

    private static readonly PeerId Away = new(7, 7);

    private readonly VirtualRegions _regions = new("eu", "us", "asia");
    private readonly TestWorld _eu;
    private readonly TestWorld _us;
    private readonly Dictionary<string, Func<Game>> _games = [];

    public RegionTests()
    {
        _eu = Start("eu", seed: 1);
        _us = Start("us", seed: 2);
        AwaitCurrent(_us);
    }

    [Fact]
    public void A_region_copies_the_rows_that_home_had_and_derives_its_own_rankings()
    {
        _eu.Call(Guild.Calls.Seed(from: 0, count: 2_500));
        _eu.Call(Guild.Calls.SetPrice(3));
        var asia = Start("asia", seed: 3);
        // These change behind the copy, and ahead of it.
        _eu.Advance(seconds: 0.3);
        _eu.Call(Guild.Calls.Grant(new PeerId(1, 0), 9_000));
        _eu.Call(Guild.Calls.Grant(new PeerId(1, 2_499), 9_000));
        AwaitCurrent(asia);

        AssertAgree(_eu, _us, asia);
        Assert.Equal(2_500, asia.Rows<Guild.Wallet>().Count);
        Assert.Equal(2, asia.Call(Guild.Calls.RankOf(new PeerId(1, 0))));
        Assert.Equal(3, Assert.Single(asia.Rows<Guild.Price>()).Coins);
    }

    [Fact]
    public void A_wallet_that_one_region_uses_costs_two_round_trips_at_first_and_then_none()
    {
        var (ada, bob) = (_eu.Join("Ada", "a"), _us.Join("Bob", "b"));
        _eu.Call(Guild.Calls.Grant(ada.Id, 100));
        _eu.Call(Guild.Calls.Grant(bob.Id, 100));
        _eu.Advance(seconds: 1);

        Assert.InRange(TimeOf(() => _us.Call(Guild.Calls.Grant(bob.Id, -1), "b")), RoundTripMs, (2 * RoundTripMs) + 20);
        Assert.InRange(TimeOf(() => _us.Call(Guild.Calls.Grant(bob.Id, -1), "b")), 0, 10);
        Assert.InRange(TimeOf(() => _eu.Call(Guild.Calls.Grant(ada.Id, -1), "a")), 0, 10);

        // An idle lease goes back by itself, so home does not wait for it.
        _eu.Advance(seconds: (RegionalTables.IdleLeaseMs / 1_000) + 1);
        Assert.InRange(TimeOf(() => _eu.Call(Guild.Calls.Grant(bob.Id, -1), "a")), 0, 10);
        _eu.Advance(seconds: 1);
        Assert.Equal(97, bob.Sees<Guild.Wallet>(bob.Id)!.Coins);
    }

    [Fact]
    public void Three_regions_that_spend_and_give_from_the_same_wallets_overdraw_none_and_all_get_their_turn()
    {
        var asia = Start("asia", seed: 3);
        AwaitCurrent(asia);
        PeerId[] wallets = [new(1, 0), new(1, 1), new(1, 2)];
        Array.ForEach(wallets, wallet => _eu.Call(Guild.Calls.Grant(wallet, 60)));
        TestPlayer[] players = [_eu.Join("Ada", "a"), _us.Join("Bob", "b"), asia.Join("Cy", "c")];
        var random = new DeterministicRandom(1);
        List<TestCall> spends = [];
        List<TestCall> gifts = [];

        for (var turn = 0; turn < 100; turn++)
        {
            foreach (var player in players)
                spends.Add(player.BeginCall(Guild.Calls.Spend(random.Pick(wallets))));
            gifts.Add(players[turn % 3].BeginCall(Guild.Calls.Give(wallets[turn % 3], wallets[(turn + 1) % 3])));
            _eu.Advance(seconds: 0.15);
        }

        _eu.AdvanceUntil(() => spends.Concat(gifts).All(call => call.IsDone));
        Assert.All(spends.Concat(gifts), call => Assert.Contains(call.Error, (string?[])[null, Guild.Empty]));
        AssertAgree(_eu, _us, asia);
        Assert.All(_eu.Rows<Guild.Wallet>(), wallet => Assert.InRange(wallet.Coins, 0, 180));
        Assert.Equal(180 - spends.Count(call => call.Error is null), _eu.Rows<Guild.Wallet>().Sum(one => one.Coins));
        Assert.Contains(spends, call => call.Error == Guild.Empty);
    }

    [Fact]
    public void A_rejection_counts_only_on_the_newest_rows()
    {
        var bob = _us.Join("Bob", "b");
        _eu.Call(Guild.Calls.Grant(bob.Id, 1));

        bob.Call(Guild.Calls.Spend(bob.Id));

        Assert.Throws<ReducerRejectedException>(() => _eu.Call(Guild.Calls.Spend(bob.Id)));
    }

    [Fact]
    public void Two_regions_cannot_take_the_same_key_or_the_last_place_in_an_index_and_automatic_keys_differ()
    {
        TestPlayer[] players = [_eu.Join("Ada", "a"), _us.Join("Bob", "b")];
        // Each region already holds its player.
        Array.ForEach(players, player => player.Call(Guild.Calls.Craft()));

        Assert.Equal(1, Race(Guild.Calls.ClaimTitle("champion")));
        Assert.Equal(1, Race(Guild.Calls.Enlist(clan: 4)));
        Assert.Equal(2, Race(Guild.Calls.Craft()));
        Assert.Equal(2, Race(Guild.Calls.RaisePrice()));

        AssertAgree(_eu, _us);
        Assert.Equal([1, 2, (1 << 28) + 1, (1 << 28) + 2], _eu.Rows<Guild.Item>().Select(item => item.Id).Order());
        Assert.Equal(2, Assert.Single(_eu.Rows<Guild.Price>()).Coins);

        int Race(ReducerCall call)
        {
            var calls = Array.ConvertAll(players, player => player.BeginCall(call));
            _eu.AdvanceUntil(() => calls.All(one => one.IsDone));
            return calls.Count(one => one.Error is null);
        }
    }

    [Fact]
    public void In_a_cut_a_match_goes_on_and_its_result_is_recorded_once_afterwards_even_across_a_kill()
    {
        var (first, second) = (_us.FindMatch("Ada"), _us.FindMatch("Bob"));
        var (ada, bob) = (first.Wait(), second.Wait());
        _eu.Call(Guild.Calls.Grant(ada.Id, 10));
        ada.Call(Guild.Calls.Spend(ada.Id));
        // Home does not get this one before the cut.
        ada.Call(Guild.Calls.Spend(ada.Id));
        _regions.SetCut("us", isCut: true);

        _us.Advance(seconds: 20);
        bob.Reload().Call(Guild.Calls.Say("still here"));
        ada.Call(Guild.Calls.Spend(ada.Id));
        Assert.Equal("still here", ada.Sees<Guild.Board>(0)!.Text);
        Assert.Contains("region that cannot be reached", Refusal(_us, Guild.Calls.Grant(bob.Id, 1)));
        Assert.Contains("region that cannot be reached", Refusal(_eu, Guild.Calls.Spend(ada.Id)));
        Assert.Equal("us", _regions.Home!.SilentRegion);
        _eu.Call(Guild.Calls.Grant(Away, 1));
        _us.Call(Guild.Calls.Finish(), ada.Room);
        _us.Advance(seconds: 1);
        Assert.True(_us.World(ada.Room).Status.IsBusy);
        _us.Restart();
        _us.Advance(seconds: 30);
        Assert.Empty(_us.Rows<Guild.Career>());

        _regions.SetCut("us", isCut: false);
        _us.Advance(seconds: 10);
        AssertAgree(_eu, _us);
        Assert.False(_us.World(ada.Room).Status.IsBusy);
        Assert.Equal([1, 1], _eu.Rows<Guild.Career>().Select(career => career.Matches));
        Assert.Equal(7, _eu.Rows<Guild.Wallet>().Single(wallet => wallet.Player == ada.Id).Coins);
    }

    [Fact]
    public void After_a_long_cut_a_region_stops_writing_sends_its_changes_and_copies_the_rows_again()
    {
        _eu.Call(Guild.Calls.Seed(from: 0, count: 3));
        _us.Call(Guild.Calls.Grant(Away, 1));
        _regions.SetCut("us", isCut: true);
        _us.Call(Guild.Calls.Grant(Away, 1));
        Assert.True(_eu.Server!.Shared!.TryDelete(new PeerId(1, 1)));
        _eu.Call(Guild.Calls.Grant(new PeerId(1, 2), 1));
        _eu.Advance(seconds: (HomeTables.FeedMsMax / 1_000) + 5);
        Assert.Contains("region that cannot be reached", Refusal(_us, Guild.Calls.Grant(Away, 1)));

        _regions.SetCut("us", isCut: false);
        _eu.AdvanceUntil(() => _us.Server!.Region!.Problem?.Contains("copying", StringComparison.Ordinal) == true);
        AwaitCurrent(_us);

        _eu.Call(Guild.Calls.Grant(Away, 1));
        AssertAgree(_eu, _us);
        Assert.Equal([0, 3, 3], _us.Rows<Guild.Wallet>().Select(wallet => wallet.Coins).Order());
        Assert.Empty(_us.Log);
    }

    [Fact]
    public void Retiring_a_region_frees_its_leases_and_what_it_had_not_sent_never_arrives()
    {
        _eu.Call(Guild.Calls.Grant(Away, 5));
        _us.Call(Guild.Calls.Grant(Away, 0));
        _regions.SetCut("us", isCut: true);
        _us.Call(Guild.Calls.Grant(Away, -5));

        _regions.Distant.Remove("us");
        _eu.Restart();
        _eu.Call(Guild.Calls.Grant(Away, -2));
        _regions.Distant.Add("us");
        _eu.Restart();
        _regions.SetCut("us", isCut: false);
        _eu.Advance(seconds: 10);

        AssertAgree(_eu, _us);
        Assert.Equal(3, Assert.Single(_us.Rows<Guild.Wallet>()).Coins);
        Assert.Contains(_us.Log, line => line.Contains("changes of shared rows are lost", StringComparison.Ordinal));
    }

    [Fact]
    public void A_region_that_is_retired_while_it_runs_stops_writing()
    {
        _us.Call(Guild.Calls.Grant(Away, 5));
        _regions.Distant.Remove("us");
        _eu.Restart();
        _eu.Advance(seconds: 7);

        Assert.Contains("region that cannot be reached", Refusal(_us, Guild.Calls.Grant(Away, -5)));
        Assert.Contains("not in the home region's list", _us.Server!.Region!.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void A_second_server_gets_a_region_s_name_only_after_that_region_is_retired()
    {
        var twin = Start("us", seed: 3);
        _us.Call(Guild.Calls.Grant(Away, 20));
        _eu.Advance(seconds: 1);
        // Home cannot tell this from a region that is cut off, and still spends.
        _us.StopServer();
        _eu.Advance(seconds: 30);

        Assert.Contains("its name belongs to another server", twin.Server!.Region!.Problem, StringComparison.Ordinal);
        Assert.Contains("region that cannot be reached", Refusal(_eu, Guild.Calls.Grant(Away, -20)));

        _regions.Distant.Remove("us");
        _eu.Restart();
        _eu.Advance(seconds: 1);
        _regions.Distant.Add("us");
        _eu.Restart();
        AwaitCurrent(twin);

        AssertAgree(_eu, twin);
        Assert.Equal(20, Assert.Single(twin.Rows<Guild.Wallet>()).Coins);
    }

    [Fact]
    public void A_copy_of_a_region_s_store_waits_until_the_original_has_stopped()
    {
        var everything = new KeyRange([], [byte.MaxValue]);
        var backup = _us.SharedStore.Exchange(new SharedRequest([everything]));
        _us.Call(Guild.Calls.Grant(Away, 1));
        _eu.Advance(seconds: 1);
        var copy = Start("us", seed: 3);
        copy.StopServer();
        copy.SharedStore.Rewrite(new LogRecord(0, backup.Position, []), [everything], backup.Entries[0]);
        copy.StartServer();
        for (var turn = 0; turn < 19; turn++)
        {
            _us.Call(Guild.Calls.Grant(Away, 1));
            _eu.Advance(seconds: 0.5);
        }

        Assert.Contains("its name belongs to another server", copy.Server!.Region!.Problem, StringComparison.Ordinal);
        Assert.Empty(_us.Log);
        _us.StopServer();
        AwaitCurrent(copy);

        AssertAgree(_eu, copy);
        Assert.Equal(20, Assert.Single(copy.Rows<Guild.Wallet>()).Coins);
    }

    [Theory]
    [InlineData("eu")]
    [InlineData("us")]
    public void After_a_restore_of_either_region_both_have_the_rows_of_home(string restored)
    {
        var world = restored == "eu" ? _eu : _us;
        _us.Call(Guild.Calls.Grant(Away, 1));
        _eu.Advance(seconds: 1);
        var everything = new KeyRange([], [byte.MaxValue]);
        var backup = world.SharedStore.Exchange(new SharedRequest([everything]));
        var bob = _us.Join("Bob", "b");
        bob.Call(Guild.Calls.Craft());
        _us.Call(Guild.Calls.Grant(Away, 1));
        _eu.Call(Guild.Calls.Grant(Away, 1));
        _eu.Advance(seconds: 1);

        world.StopServer();
        world.SharedStore.Rewrite(new LogRecord(0, backup.Position, []), [everything], backup.Entries[0]);
        world.StartServer();
        _eu.Advance(seconds: 10);
        _us.Call(Guild.Calls.Grant(Away, 10));
        bob.Call(Guild.Calls.Craft());

        AssertAgree(_eu, _us);
        Assert.Equal(restored == "eu" ? 11 : 13, Assert.Single(_eu.Rows<Guild.Wallet>()).Coins);
        Assert.Equal(restored == "eu" ? 1 : 2, _eu.Rows<Guild.Item>().Count);
    }

    [Theory]
    [InlineData("eu", "us")]
    [InlineData("us", "eu")]
    public void Changes_on_their_way_go_through_the_migration_whichever_region_is_deployed_first(
        string first,
        string second
    )
    {
        _us.Call(Guild.Calls.Grant(Away, 1));
        _regions.SetCut("us", isCut: true);
        _us.Call(Guild.Calls.Grant(Away, 1));
        _eu.Call(Guild.Calls.Grant(new PeerId(1, 1), 5));

        Deploy(first);
        _regions.SetCut("us", isCut: false);
        _eu.Advance(seconds: 8);
        Assert.Contains("deploy one version", _us.Server!.Region!.Problem, StringComparison.Ordinal);
        Deploy(second);
        AwaitCurrent(_us);
        _us.Call(GuildInCents.Calls.Grant(new PeerId(1, 1), 1));
        _eu.Call(GuildInCents.Calls.Grant(Away, 1));
        _eu.Advance(seconds: 1);

        Assert.All([_eu, _us], world =>
            Assert.Equal([201, 501], world.Rows<GuildInCents.Wallet>().Select(one => one.Cents).Order())
        );

        void Deploy(string region)
        {
            _games[region] = () => new GuildInCents();
            (region == "eu" ? _eu : _us).Restart();
        }
    }

    private static string Refusal(TestWorld world, ReducerCall call) =>
        Assert.Throws<InvalidOperationException>(() => world.Call(call)).Message;

    private static void AwaitCurrent(TestWorld region) =>
        region.AdvanceUntil(() => region.Server!.Region!.Problem is null);

    private static void AssertAgree(TestWorld home, params TestWorld[] others)
    {
        home.Advance(seconds: 2);
        Assert.All(others, other => Assert.Equal(RowsOf(home), RowsOf(other)));

        static IEnumerable<object> RowsOf(TestWorld world) =>
            [
                .. world.Rows<Guild.Wallet>(),
                .. world.Rows<Guild.Career>(),
                .. world.Rows<Guild.Item>(),
                .. world.Rows<Guild.Title>(),
                .. world.Rows<Guild.Recruit>(),
                .. world.Rows<Guild.Price>(),
            ];
    }

    private TestWorld Start(string region, ulong seed)
    {
        _games[region] = () => new Guild();
        return new TestWorld(() => _games[region](), seed, new TestWorldOptions { Region = (_regions, region) });
    }

    private long TimeOf(Action call)
    {
        var startMs = _eu.NowMs;
        call();
        return _eu.NowMs - startMs;
    }

    private sealed partial class Guild : Game
    {
        public const string Empty = "The wallet is empty.";

        [Table(Scope = Scope.Account)]
        public partial record Wallet([Key] PeerId Player, [Ranked] int Coins);

        [Table(Scope = Scope.Account)]
        public partial record Career([Key] PeerId Player, int Matches);

        [Table(Scope = Scope.Account)]
        public partial record Item([Key(Auto = true)] int Id, [Owner, Index] PeerId Player);

        [Table(Scope = Scope.Account)]
        public partial record Title([Key] string Name, [Index] PeerId Player);

        [Table(Scope = Scope.Account)]
        public partial record Recruit([Key] PeerId Player, [Index] int Clan);

        [Table(Scope = Scope.Game)]
        public partial record Price([Key] int Id, int Coins);

        [Table]
        public partial record Board([Key] int Id, string Text);

        public override string Name => "guild";

        protected override MatchRules OnMatch(ReducerContext ctx) => new() { Players = 2, Rated = true };

        protected override void OnMatchEnd(ReducerContext ctx, MatchOutcome outcome)
        {
            foreach (var result in outcome.Players)
                Careers.Put(new Career(result.Player, (Careers.Find(result.Player)?.Matches ?? 0) + 1));
        }

        [Reducer]
        private void Finish(ReducerContext ctx) => ctx.FinishMatch(_ => 1);

        [Reducer]
        private void Say(ReducerContext ctx, string text) => Boards.Put(new Board(0, text));

        [Reducer]
        private void Seed(ReducerContext ctx, int from, int count)
        {
            for (var i = from; i < from + count; i++)
                Wallets.Put(new Wallet(new PeerId(1, (ulong)i), i));
        }

        [Reducer]
        private void Grant(ReducerContext ctx, PeerId player, int coins) =>
            Wallets.Put(new Wallet(player, (Wallets.Find(player)?.Coins ?? 0) + coins));

        [Reducer]
        private void Spend(ReducerContext ctx, PeerId player)
        {
            if (Wallets.Find(player) is not { Coins: > 0 })
                throw ctx.Reject(Empty);
            Grant(ctx, player, -1);
        }

        [Reducer]
        private void Give(ReducerContext ctx, PeerId from, PeerId to)
        {
            Spend(ctx, from);
            Grant(ctx, to, 1);
        }

        [Reducer]
        private int RankOf(ReducerContext ctx, PeerId player) => WalletsByCoins.RankOf(player) ?? 0;

        [Reducer]
        private void Craft(ReducerContext ctx) => Items.Insert(new Item(0, ctx.Sender));

        [Reducer]
        private void ClaimTitle(ReducerContext ctx, string name) => Titles.Insert(new Title(name, ctx.Sender));

        [Reducer]
        private void Enlist(ReducerContext ctx, int clan)
        {
            if (RecruitsByClan(clan).Count > 0)
                throw ctx.Reject("The clan is full.");
            Recruits.Put(new Recruit(ctx.Sender, clan));
        }

        [Reducer]
        private void SetPrice(ReducerContext ctx, int coins) => Prices.Put(new Price(0, coins));

        [Reducer]
        private void RaisePrice(ReducerContext ctx) => SetPrice(ctx, (Prices.Find(0)?.Coins ?? 0) + 1);
    }

    private sealed partial class GuildInCents : Game
    {
        [Table(Scope = Scope.Account, Version = 2)]
        public partial record Wallet([Key] PeerId Player, long Cents);

        public override string Name => "guild";

        [Migration(From = 1)]
        private static Wallet ToCents(PeerId player, int coins) => new(player, coins * 100L);

        [Reducer]
        private void Grant(ReducerContext ctx, PeerId player, long cents) =>
            Wallets.Put(new Wallet(player, Wallets.Find(player)!.Cents + cents));
    }
}
