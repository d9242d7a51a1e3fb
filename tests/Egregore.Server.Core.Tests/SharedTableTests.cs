using System.Text;
using Egregore.Internal;
using Egregore.Markets;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Core.Tests;

/// <summary>Account-scoped and game-scoped tables.</summary>
public sealed partial class SharedTableTests
{
    private TestWorld _world = new TestWorld<League>();

    [Fact]
    public void A_row_follows_its_player_and_each_room_sees_the_rows_of_its_players()
    {
        var (ada, bob, eve) = (_world.Join("Ada", "a"), _world.Join("Bob", "a"), _world.Join("Eve", "b"));
        ada.Call(League.Calls.Win(ada.Id, 2));
        Assert.Equal(2, ada.Sees<League.Record>(ada.Id)!.Wins);
        _world.Advance(seconds: 1);
        Assert.Equal(2, bob.Sees<League.Record>(ada.Id)!.Wins);
        Assert.Empty(eve.Rows<League.Record>());

        var adaInB = ada.JoinAlso("b");
        Assert.Equal(2, adaInB.Sees<League.Record>(ada.Id)!.Wins);
        eve.Call(League.Calls.Win(ada.Id, 1));
        _world.Advance(seconds: 1);
        Assert.All([ada, bob, eve, adaInB], player => Assert.Equal(3, player.Sees<League.Record>(ada.Id)!.Wins));

        adaInB.Leave();
        _world.Advance(seconds: 1);
        Assert.Empty(eve.Rows<League.Record>());
        Assert.Equal(1, bob.Sees<League.Record>(ada.Id)!.Visits);
    }

    [Fact]
    public void A_scheduled_call_credits_a_player_who_has_left_also_through_a_full_disk_and_a_kill()
    {
        var (ada, bob) = (_world.Join("Ada", "a"), _world.Join("Bob", "a"));
        ada.Call(League.Calls.WinLater(ada.Id));
        _world.IsDiskFull = true;
        ada.Leave();
        _world.Advance(seconds: 3);
        var refusal = Assert.Throws<InvalidOperationException>(() => bob.Call(League.Calls.Win(bob.Id, 1)));
        Assert.Contains("StorageUnavailable", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(_world.Rows<League.Record>());

        _world.IsDiskFull = false;
        _world.Advance(seconds: 2);
        _world.Restart();
        _world.Advance(seconds: 5);
        Assert.Equal([new League.Record(ada.Id, Wins: 1, Visits: 1)], _world.Rows<League.Record>());
    }

    [Fact]
    public void OnDrop_waits_until_the_shared_rows_can_be_stored()
    {
        _world = new TestWorld<Wide>();
        var ada = _world.Join("Ada", "a");
        var repair = FillSharedDisk();
        ada.IsOffline = true;
        _world.Advance(seconds: 2);
        Assert.Empty(_world.Rows<Wide.Bank>());
        repair();
        _world.Advance(seconds: 2);
        Assert.Equal([new Wide.Bank(ada.Id, 1)], _world.Rows<Wide.Bank>());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Triggers_and_a_loop_wait_for_the_shared_rows_in_order_and_before_OnLeave(bool isDiskFull)
    {
        _world = new TestWorld<Track>();
        var ada = _world.Join("Ada", "a");
        _world.AdvanceUntil(() => _world.Rows<Track.Payday>().Count == 1);
        _world.Advance(seconds: 0.5);
        var repair = isDiskFull ? () => _world.IsDiskFull = false : FillSharedDisk();
        _world.IsDiskFull = isDiskFull;
        ada.Move(new TopDownInput(127, 0));
        _world.Advance(seconds: 6);
        ada.Leave();
        _world.Advance(seconds: 5);
        Assert.Empty(_world.Rows<Track.Diary>());

        repair();
        _world.Advance(seconds: 2);
        Assert.Equal("enter exit leave", Assert.Single(_world.Rows<Track.Diary>()).Text);
        Assert.Equal(2, Assert.Single(_world.Rows<Track.Payday>()).Count);
        Assert.True(JournalReplay.Run(WorldDefinition.Of(new Track()), _world.Journal("a")).IsEqual);
    }

    [Fact]
    public void A_seat_is_not_free_while_OnLeave_waits_for_the_shared_rows()
    {
        _world = new TestWorld<Duel>();
        var (ada, bob) = (_world.Join("Ada", "a"), _world.Join("Bob", "a"));
        var repair = FillSharedDisk();
        bob.Leave();
        _world.Advance(seconds: 2);

        var refusal = Assert.Throws<InvalidOperationException>(() => _world.Join("Eve", "a"));
        Assert.Contains("StorageUnavailable", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(2, ada.Rows<Duel.Fighter>().Count);

        repair();
        _world.Advance(seconds: 2);
        var eve = _world.Join("Eve", "a");
        Assert.Equivalent(new[] { ada.Id, eve.Id }, eve.Rows<Duel.Fighter>().Select(one => one.Player), strict: true);
    }

    [Fact]
    public void Triggers_that_still_wait_when_the_server_stops_run_after_its_start()
    {
        _world = new TestWorld<Track>();
        var ada = _world.Join("Ada", "a");
        var repair = FillSharedDisk();
        ada.Move(new TopDownInput(127, 0));
        _world.Advance(seconds: 6);
        ada.Drop();
        _world.StopServer();
        repair();

        _world.StartServer();
        _world.Advance(seconds: 35);

        Assert.Equal(new Track.Diary(ada.Id, "enter exit leave"), Assert.Single(_world.Rows<Track.Diary>()));
        Assert.True(JournalReplay.Run(WorldDefinition.Of(new Track()), _world.Journal("a")).IsEqual);
    }

    [Fact]
    public void A_player_in_two_rooms_cannot_spend_the_same_coins_twice()
    {
        _world = new TestWorld<Market>();
        var here = _world.Join("Ada", "a");
        var there = here.JoinAlso("b");
        var all = Market.Calls.Move(here.Id, Market.StartCoins, 1);
        TestCall[] calls = [here.BeginCall(all), there.BeginCall(all)];
        _world.Advance(seconds: 1);
        Assert.Equal([null, "Not enough coins."], calls.Select(call => call.Error).Order());
        Assert.Equal(0, Assert.Single(_world.Rows<Market.Wallet>()).Coins);
        Assert.Single(_world.Rows<Market.Pot>("a").Concat(_world.Rows<Market.Pot>("b")));
    }

    [Fact]
    public void A_reducer_that_fails_changes_neither_the_room_nor_the_shared_rows()
    {
        var (ada, bob) = (_world.Join("Ada", "a"), _world.Join("Bob"));
        Assert.Throws<InvalidOperationException>(() => ada.Call(League.Calls.Raise(0, fails: true)));
        Assert.Empty(_world.Rows<League.Jackpot>());
        Assert.Empty(_world.Rows<League.Note>("a"));
        ada.Call(League.Calls.Raise(0, fails: false));
        bob.Call(League.Calls.Raise(0, fails: false));
        Assert.Equal(2, bob.Sees<League.Jackpot>(0)!.Coins);
        Assert.Equal(2, _world.Join("Eve", "c").Sees<League.Jackpot>(0)!.Coins);
    }

    [Fact]
    public void Owned_and_private_rows_reach_nobody_else_and_keys_are_unique_across_rooms()
    {
        var (ada, bob, eve) = (_world.Join("Ada", "a"), _world.Join("Bob", "b"), _world.Join("Eve", "a"));
        List<byte> received = [];
        eve.Client.Arriving = (_, message) => received.AddRange(message);
        Assert.Equal([1, 2], [ada.Call(League.Calls.Loot("hidden sword")), bob.Call(League.Calls.Loot("hidden axe"))]);
        ada.Call(League.Calls.Hide("hidden text"));
        ada.Call(League.Calls.Give(1, bob.Id));
        eve.Call(League.Calls.Loot("visible bow"));
        _world.Restart();
        _world.Advance(seconds: 5);

        Assert.Empty(ada.Rows<League.Item>());
        Assert.Equal(2, bob.Rows<League.Item>().Count);
        Assert.Equal(4, ada.Call(League.Calls.Loot("after the restart")));
        var text = Encoding.Latin1.GetString([.. received]);
        Assert.Contains("visible bow", text, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Bounds_reject_the_call_and_say_what_to_do()
    {
        _world = new TestWorld<League>(options: new() { Server = new() { Shared = new() { RowsMax = 2 } } });
        var ada = _world.Join("Ada");
        for (var i = 0; i < 2; i++)
        {
            ada.Call(League.Calls.Loot("stone"));
            ada.Call(League.Calls.Raise(i, fails: false));
            ada.Call(League.Calls.Score($"clan {i}", 1));
        }

        Assert.Equal(2, ada.Call(League.Calls.SumClans()));
        ada.Call(League.Calls.Score("a ranked table is not sent whole", 1));
        Assert.Empty(ada.Rows<League.Clan>());
        Rejects(League.Calls.SumClans(), "by key, by index or by rank");
        Rejects(League.Calls.Loot("stone"), "a player has at most 2 rows");
        Rejects(League.Calls.Raise(2, fails: false), "would be sent to every page");
        Rejects(League.Calls.Score(new string('x', 129), 1), "at most 128 bytes");
        Rejects(League.Calls.Win(default, 1), "needs a player");

        void Rejects(ReducerCall call, string text) =>
            Assert.Contains(
                text,
                Assert.Throws<ReducerRejectedException>(() => ada.Call(call)).Message,
                StringComparison.Ordinal
            );
    }

    [Fact]
    public void A_room_replays_from_its_own_journal_and_a_rule_change_is_detected()
    {
        var (ada, bob) = (_world.Join("Ada", "a"), _world.Join("Bob", "b"));
        foreach (var (clan, points) in new[] { ("x", 5), ("y", 7), ("z", 5), ("x", -1) })
        {
            bob.Call(League.Calls.Score(clan, points));
            bob.Call(League.Calls.Win(ada.Id, points));
            bob.Call(League.Calls.Loot(clan));
            ada.Call(League.Calls.Report("z"));
            ada.Call(League.Calls.Win(ada.Id, 1));
            ada.Call(League.Calls.Loot(clan));
        }

        var report = JournalReplay.Run(WorldDefinition.Of(new League()), _world.Journal("a"));
        Assert.Empty(report.Mismatches);
        Assert.True(report.IsEqual);

        _world = new TestWorld<Before>();
        _world.Join("Ada").Call(Before.Calls.Earn());
        var mismatch = Assert.Single(
            JournalReplay.Run(WorldDefinition.Of(new Generous()), _world.Journal("")).Mismatches
        );
        Assert.Equal("earn", mismatch.Reducer);
    }

    [Fact]
    public void A_room_gets_large_records_back_from_the_shared_journal()
    {
        var ada = _world.Join("Ada", "a");
        var call = ada.BeginCall(League.Calls.Scribble(rows: 50));
        _world.AdvanceUntil(() => _world.Rows<League.Record>().Count > 0);
        var bytes = _world.Journal("a").SizeBytes;
        _world.Restart();
        Assert.InRange(bytes, 0, 50_000);
        call.Wait();
        Assert.Equal(50, _world.Rows<League.Note>("a").Count);
        Assert.Equal(1, Assert.Single(_world.Rows<League.Record>()).Wins);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_commit_with_an_unknown_outcome_is_repeated_and_the_call_runs_once(bool isStored)
    {
        _world = new TestWorld<Market>();
        var ada = _world.Join("Ada", "a");
        FailNextWrite(VirtualServer.SharedJournal, isStored);
        ada.Call(Market.Calls.Move(ada.Id, 10, 7));
        _world.Restart();
        Assert.Equal(new Market.Totals(90, 7, 10, 7), ada.Call(Market.Calls.Audit()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_room_that_cannot_store_what_the_shared_tables_have_stops_and_the_call_runs_once(bool isStored)
    {
        _world = new TestWorld<Market>();
        var ada = _world.Join("Ada", "a");
        FailNextWrite("a", isStored);
        var call = ada.BeginCall(Market.Calls.Move(ada.Id, 10, 7));
        Assert.Throws<JournalStoreException>(() => _world.Advance(seconds: 1));
        Assert.False(call.IsDone);
        _world.Restart();
        call.Wait();
        Assert.Equal(new Market.Totals(90, 7, 10, 7), ada.Call(Market.Calls.Audit()));
    }

    [Fact]
    public void Such_a_room_restarts_by_itself_and_its_stopped_instance_stores_nothing_more()
    {
        _world = new TestWorld<Market> { WorldFaulted = (_, _) => { } };
        var ada = _world.Join("Ada", "a");
        FailNextWrite("a", isStored: false);
        ada.Call(Market.Calls.Move(ada.Id, 10, 7));

        var faulty = _world.World("a");
        faulty.Requests.Post(() => throw new InvalidOperationException("a bug"), _ => { });
        _world.AdvanceUntil(() => faulty.HasFaulted);
        // As a module may do while it stops.
        faulty.Transactor.Run(Market.Calls.Move(ada.Id, 10, 7), ada.Id, _world.NowMs);

        Assert.Equal(new Market.Totals(90, 7, 10, 7), ada.Call(Market.Calls.Audit()));
    }

    [Fact]
    public void No_shared_row_changes_while_a_rooms_journal_may_hold_a_group_that_was_undone()
    {
        var ada = _world.Join("Ada", "a");
        FailNextWrite("a", isStored: true);
        Assert.Throws<InvalidOperationException>(() => ada.Call(League.Calls.Report("x")));
        Assert.Throws<InvalidOperationException>(() => ada.Call(League.Calls.Win(ada.Id, 1)));
        _world.Advance(seconds: 1);
        ada.Call(League.Calls.Win(ada.Id, 1));
        Assert.Equal(1, ada.Sees<League.Record>(ada.Id)!.Wins);
    }

    [Fact]
    public void The_host_exports_and_deletes_the_rows_of_one_account()
    {
        var (ada, bob) = (_world.Join("Ada", "a"), _world.Join("Bob", "a"));
        foreach (var player in new[] { ada, bob })
        {
            player.Call(League.Calls.Win(player.Id, 1));
            player.Call(League.Calls.Loot(player.Name));
            player.Call(League.Calls.Hide(player.Name));
        }

        var (shared, board) = (_world.Server!.Shared!, bob.Leaderboard("records.wins"));
        var export = shared.Export(ada.Id, includePrivate: false);
        Assert.Equal(["items", "laps", "purses", "records", "rumours"], export.Keys.Order());
        Assert.Equal([new League.Item(1, ada.Id, "Ada")], export["items"]);
        Assert.Single(shared.Export(ada.Id, includePrivate: true)["secrets"]);

        Assert.True(shared.TryDelete(ada.Id));
        _world.Advance(seconds: 2);
        Assert.Equal("Bob", Assert.Single(board.Top).Name);
        Assert.Empty(ada.Rows<League.Item>());
        _world.Restart();
        Assert.All(_world.Server!.Shared!.Export(ada.Id, includePrivate: true).Values, Assert.Empty);
        Assert.Equal(3, _world.Server.Shared.Export(bob.Id, includePrivate: true).Values.Sum(rows => rows.Count));
    }

    [Theory]
    [InlineData(typeof(Retyped), "In the shared tables: ")]
    [InlineData(typeof(Unshared), "now has a different Scope")]
    [InlineData(typeof(Extended), null)]
    public void A_change_of_the_schema_is_checked(Type next, string? refusal)
    {
        var type = typeof(Before);
        _world = new TestWorld(() => (Game)Activator.CreateInstance(type)!);
        _world.Call(Before.Calls.Earn());
        _world.StopServer();
        type = next;
        if (refusal is null)
        {
            _world.StartServer();
            Assert.Equal([new Extended.Bank(0, 1, 5)], _world.Rows<Extended.Bank>());
            return;
        }

        Assert.Contains(
            refusal,
            Assert.Throws<SchemaRefusedException>(_world.StartServer).Message,
            StringComparison.Ordinal
        );
        type = typeof(Before);
        _world.StartServer();
        Assert.Single(_world.Rows<Before.Bank>());
    }

    [Fact]
    public void Rows_and_leaderboards_stay_with_a_player_who_crosses_into_another_zone()
    {
        _world = new TestWorld<Wide>();
        var ada = _world.Join("Ada");
        ada.Call(Wide.Calls.Earn());
        var board = ada.Leaderboard("banks.coins");
        ada.Move(new TopDownInput(sbyte.MaxValue, 0));
        _world.AdvanceUntil(() => ada.Position.X > 300);
        Assert.NotNull(_world.World("z-1-0").Sessions.Find(ada.Id));
        ada.Call(Wide.Calls.Earn());
        Assert.Equal(2, ada.Sees<Wide.Bank>(ada.Id)!.Coins);
        _world.AdvanceUntil(() => board.Own!.Score == 2, secondsMax: 5);
    }

    /// <summary>Fills the shared journal's disk, and returns an action that frees it.</summary>
    private Action FillSharedDisk()
    {
        var usual = _world.Disk;
        _world.Disk = (name, write) =>
        {
            if (name == VirtualServer.SharedJournal)
                throw new JournalStoreException("full", damaged: false, full: true, new IOException());
            write();
        };
        return () => _world.Disk = usual;
    }

    private void FailNextWrite(string journal, bool isStored)
    {
        var usual = _world.Disk;
        _world.Disk = (name, write) =>
        {
            if (name != journal || isStored)
                write();
            if (name != journal)
                return;
            _world.Disk = usual;
            throw new JournalStoreException("an I/O error");
        };
    }

    internal sealed partial class Before : Game
    {
        [Table(Scope = Scope.Game)]
        public partial record Bank([Key] int Id, int Coins);

        [Reducer]
        private void Earn(ReducerContext ctx) => Banks.Put(new Bank(0, 1));
    }

    internal sealed partial class Generous : Game
    {
        [Table(Scope = Scope.Game)]
        public partial record Bank([Key] int Id, int Coins);

        [Reducer]
        private void Earn(ReducerContext ctx) => Banks.Put(new Bank(0, 2));
    }

    internal sealed partial class Retyped : Game
    {
        [Table(Scope = Scope.Game)]
        public partial record Bank([Key] int Id, string Coins);
    }

    internal sealed partial class Unshared : Game
    {
        [Table]
        public partial record Bank([Key] int Id, int Coins);
    }

    internal sealed partial class Extended : Game
    {
        [Table(Scope = Scope.Game)]
        public partial record Bank([Key] int Id, int Coins, int Interest = 5);
    }

    internal sealed partial class Track : Game
    {
        [Table(Scope = Scope.Account)]
        public partial record Diary([Key] PeerId Player, string Text);

        [Table(Scope = Scope.Game)]
        public partial record Payday([Key] int Id, int Count);

        [Table]
        public partial record Runner([Key] PeerId Player);

        protected override IMotion Motion =>
            new TopDown
            {
                Speed = 10,
                Width = 64,
                Height = 16,
            };

        protected override IReadOnlyList<Area> Areas => [new("goal", Position.At(50, 0), Position.At(52, 16))];

        protected override void OnEnter(ReducerContext ctx, Area area) => AppendToDiary(ctx, "enter");

        protected override void OnExit(ReducerContext ctx, Area area) => AppendToDiary(ctx, "exit");

        protected override void OnLeave(ReducerContext ctx) => AppendToDiary(ctx, "leave");

        // Only the room with the player pays, and not the main world.
        protected override void OnJoin(ReducerContext ctx) => Runners.Put(new(ctx.Sender));

        [Reducer(EveryMs = 8_000)]
        private void Pay(ReducerContext ctx)
        {
            if (Runners.Count > 0)
                Paydays.Put(new(0, (Paydays.Find(0)?.Count ?? 0) + 1));
        }

        private void AppendToDiary(ReducerContext ctx, string entry) =>
            Diaries.Put(new(ctx.Sender, $"{Diaries.Find(ctx.Sender)?.Text} {entry}".Trim()));
    }

    internal sealed partial class Duel : Game
    {
        [Table]
        public partial record Fighter([Key] PeerId Player);

        [Table(Scope = Scope.Account)]
        public partial record Veteran([Key] PeerId Player);

        public override int PlayersMax => 2;

        protected override void OnJoin(ReducerContext ctx) => Fighters.Put(new(ctx.Sender));

        protected override void OnLeave(ReducerContext ctx)
        {
            Fighters.Delete(ctx.Sender);
            Veterans.Put(new(ctx.Sender));
        }
    }

    internal sealed partial class Wide : Game
    {
        [Table(Scope = Scope.Account)]
        public partial record Bank([Key] PeerId Player, [Ranked] int Coins);

        public override int ZoneCells => 32;

        protected override void OnDrop(ReducerContext ctx) => Earn(ctx);

        protected override IMotion Motion =>
            new TopDown
            {
                Speed = 60,
                Width = 512,
                Height = 16,
            };

        [Reducer]
        private void Earn(ReducerContext ctx) =>
            Banks.Put(new Bank(ctx.Sender, (Banks.Find(ctx.Sender)?.Coins ?? 0) + 1));
    }
}
