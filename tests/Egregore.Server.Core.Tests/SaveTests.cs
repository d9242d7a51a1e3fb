using Egregore.Games;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Shared;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests;

public sealed partial class SaveTests
{
    private readonly TestWorld<Cellar> _world = new();
    private readonly TestPlayer _ada;

    public SaveTests() => _ada = _world.Join("Ada", "a");

    [Fact]
    public void A_new_room_has_the_rows_of_the_moment_of_saving_and_still_hides_them()
    {
        var bob = _world.Join("Bob", "a");
        bob.Call(Cellar.Calls.Hold("ace"));
        _ada.Call(Cellar.Calls.Fill(50, 1_000));
        _ada.Call(Cellar.Calls.Save(1, "Day 3"));
        _ada.Call(Cellar.Calls.Drain());
        _world.Restart();
        Assert.Equal((1, "Day 3", _ada.Id), _ada.Saves.Select(save => (save.Slot, save.Title, save.Owner)).Single());
        Assert.Empty(bob.Saves);

        var ada = _ada.Load(1);
        _world.Restart();
        Assert.Equal(51, ada.Call(Cellar.Calls.Fill(1, 0)));
        Assert.Equal(["created", "loaded by its owner"], NotesOf(ada));
        Assert.Equal(new Cellar.Hand(bob.Id, "ace"), Assert.Single(_world.Rows<Cellar.Hand>(ada.Room)));
        Assert.Empty(ada.Rows<Cellar.Hand>());
        Assert.Empty(_world.Rows<Cellar.Barrel>("a"));
    }

    [Fact]
    public void Scheduled_calls_keep_their_time_left_and_their_ids_over_two_loads()
    {
        _ada.Call(Cellar.Calls.Light(1, seconds: 10));
        _ada.Call(Cellar.Calls.Light(2, seconds: 10));
        var ada = _ada;
        for (var i = 0; i < 2; i++)
        {
            _world.Advance(seconds: 3);
            ada.Call(Cellar.Calls.Save(0, ""));
            _world.Advance(seconds: 20);
            ada = ada.Load(0);
        }

        Assert.True(ada.Call(Cellar.Calls.Cut(2)));
        Assert.False(ada.Call(Cellar.Calls.Cut(2)));
        _world.Advance(seconds: 2.5);
        Assert.DoesNotContain("bang 1", NotesOf(ada));
        _world.Advance(seconds: 2);
        Assert.Equal(["bang 1"], NotesOf(ada).Skip(3));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void A_loaded_room_has_the_non_durable_rows_that_a_restart_would_leave(bool isRollback, int goals)
    {
        var world = new TestWorld(() => new Derby { IsRollback = isRollback });
        var ada = world.Join("Ada", "a", options: new Derby.Rules(Minutes: 7));
        ada.Call(Derby.Calls.ScoreAndSave());

        ada = ada.Load(0);
        AssertRows();
        Assert.Equal(new Derby.Board(0, goals), ada.Sees<Derby.Board>(0));
        Assert.Equal(goals, Assert.Single(world.Rows<Derby.Resumed>(ada.Room)).Goals);
        world.Restart();
        world.Advance(seconds: 1);
        AssertRows();

        void AssertRows()
        {
            Assert.Equal([new Derby.Board(0, goals)], world.Rows<Derby.Board>(ada.Room));
            Assert.Equal([new Derby.Watch(0, 7)], world.Rows<Derby.Watch>(ada.Room));
        }
    }

    [Fact]
    public void An_operators_save_keeps_its_score_although_the_new_room_restarts_before_anybody_joins()
    {
        var world = new TestWorld<Football>();
        world.Join("Ada", "a");
        world.AdvanceUntil(() => world.Rows<Scoring.Score>("a").Any(one => one.Blue + one.Red > 0), secondsMax: 300);
        var score = Assert.Single(world.Rows<Scoring.Score>("a"));
        Assert.Equal(VerifyError.None, SaveFile.TryRead(Execute("a", new() { SaveBytesMax = 1 << 20 }), out var file));

        var room = world.Server!.NewName(RoomSetup.PrivatePrefix);
        var image = SaveImage.Open(file!, WorldDefinition.Of(new Football()));
        Execute(room, image.WriteTo(world.Journal(room), device: default, world.NowMs));
        world.Restart();

        var loaded = world.Join("Bob", room).Sees<Scoring.Score>(0)!;
        Assert.Equal((score.Blue, score.Red), (loaded.Blue, loaded.Red));

        ReadOnlySpan<byte> Execute(string name, RoomOrder order)
        {
            RoomAnswer? answer = null;
            world.World(name).Parts.Orders.Execute(order, done => answer = done);
            world.AdvanceUntil(() => answer is not null);
            Assert.Equal("", answer!.Text);
            return answer.Save.Span;
        }
    }

    [Fact]
    public void A_saved_match_whose_table_has_changed_is_left_out_with_a_warning()
    {
        var isRollback = true;
        var world = new TestWorld(() => new Derby { IsRollback = isRollback });
        var ada = world.Join("Ada", "a");
        ada.Call(Derby.Calls.ScoreAndSave());
        ada.Leave();
        isRollback = false;
        world.Restart();

        ada = ada.Load(0);

        Assert.Equal([new Derby.Board(0, 0)], world.Rows<Derby.Board>(ada.Room));
        Assert.Contains(world.GameLog, line => line.Contains("rows of boards are left out", StringComparison.Ordinal));
    }

    [Fact]
    public void A_room_that_was_closed_while_saving_opens_again()
    {
        _ada.Call(Cellar.Calls.Save(0, "quit"));
        var ada = _ada.Load(0);
        _world.Join("Bob", ada.Room).Call(Cellar.Calls.Hold("two"));
    }

    [Fact]
    public void A_game_can_let_a_save_be_loaded_only_once()
    {
        _ada.Call(Cellar.Calls.Save(0, "once"));
        var ada = _ada.Load(0);
        Assert.Equal("That save is used.", Assert.Throws<ReducerRejectedException>(() => ada.Load(0)).Message);
    }

    [Fact]
    public void A_loaded_room_cannot_pay_out_the_saved_stakes_again()
    {
        var world = new TestWorld<Casino>();
        var ada = world.Join("Ada", "a");
        ada.Call(Casino.Calls.BetAndSave(60));
        world.Advance(seconds: 6);
        Assert.Equal(100, Assert.Single(world.Rows<Casino.Wallet>()).Coins);

        ada = ada.Load(0);
        world.Restart();
        world.Advance(seconds: 6);
        Assert.Contains(world.Log, line => line.Contains("AllowSharedChanges", StringComparison.Ordinal));
        // A copy of the copy cannot pay out either.
        ada.Call(Casino.Calls.Save());
        ada = ada.Load(0);
        foreach (var call in (ReducerCall[])[Casino.Calls.Refund(), Casino.Calls.Quit()])
            Assert.StartsWith("wallets: a room", Assert.Throws<ReducerRejectedException>(() => ada.Call(call)).Message);
        Assert.Equal(100, Assert.Single(world.Rows<Casino.Wallet>()).Coins);
    }

    [Fact]
    public void The_loops_of_a_room_whose_load_was_rejected_pay_nothing_out()
    {
        var world = new TestWorld<Lottery>();
        var ada = world.Join("Ada", "table");
        ada.Call(Lottery.Calls.WinAndSave());
        world.Advance(2);

        Assert.Throws<ReducerRejectedException>(() => ada.Load(0));
        world.Advance(2);

        Assert.Equal(1, Assert.Single(world.Rows<Lottery.Wallet>()).Coins);
    }

    [Fact]
    public void New_keys_cannot_fill_the_servers_memory_with_saves()
    {
        var world = new TestWorld<Cellar>(options: new() { Server = new() { Shared = new() { SavesMiBMax = 1 } } });
        var players = Enumerable.Range(0, 6).Select(i => world.Join($"Eve {i}", "a")).ToArray();
        players[0].Call(Cellar.Calls.Fill(85, 1_000));
        for (var i = 0; i < 10; i++)
            players[i / 2].Call(Cellar.Calls.Save(i % 2, ""));
        AssertIsFull();
        Assert.Contains(world.Log, line => line.Contains("Shared:SavesMiBMax", StringComparison.Ordinal));
        world.Restart();
        AssertIsFull();

        players[0].Call(Cellar.Calls.Save(0, ""));
        players[0].Call(Cellar.Calls.Forget(1));
        players[5].Call(Cellar.Calls.Save(0, ""));

        void AssertIsFull() =>
            Assert.Contains(
                "no space for more saves",
                Assert.Throws<ReducerRejectedException>(() => players[5].Call(Cellar.Calls.Save(0, ""))).Message
            );
    }

    [Fact]
    public void The_saves_of_other_players_never_stop_a_player_from_saving()
    {
        var world = new TestWorld<Cellar>();
        var ada = world.Join("Ada");
        // As if 4,096 players had each filled a slot of the default size.
        var shared = world.Server!.Shared!;
        shared.Change(_ => shared.Rows.Cache.Write(new(EntryKeys.SaveBytes, null, EntryKeys.Number(1 << 30))));

        ada.Call(Cellar.Calls.Save(0, "Mine"));

        Assert.True(ada.Call(Cellar.Calls.Forget(0)));
    }

    [Fact]
    public void One_address_fills_only_its_share_of_the_space_for_saves()
    {
        var world = new TestWorld<Cellar>(options: new() { Server = new() { Shared = new() { SavesMiBMax = 4 } } });
        var ada = world.Join("Ada");
        ada.Call(Cellar.Calls.Fill(60, 1_000));

        var answers = Enumerable.Range(0, 25).Select(_ => SaveWithNewKey()).ToArray();

        Assert.Equal(RefusalCode.None, answers[0].Code);
        Assert.Contains("from this address", answers[^1].Text, StringComparison.Ordinal);
        ada.Call(Cellar.Calls.Save(0, ""));

        CallResult SaveWithNewKey()
        {
            var eve = RawClient.Join(world, address: "198.19.0.1");
            var call = Cellar.Calls.Save(0, "");
            eve.Send(
                Kind.Call,
                new CallRequest
                {
                    Request = 1,
                    Reducer = call.Reducer,
                    Arguments = call.Arguments,
                }
            );
            var answer = eve.Receive(Kind.CallResult).As<CallResult>();
            eve.Send(Kind.PeerLeave, new PeerLeave { Peer = eve.Id });
            world.Advance(seconds: 1);
            return answer;
        }
    }

    [Fact]
    public void A_failed_save_leaves_the_slot_as_it_was_and_a_smaller_one_replaces_it()
    {
        _ada.Call(Cellar.Calls.Fill(50, 1_000));
        _ada.Call(Cellar.Calls.Save(0, "first"));
        Assert.Equal("No.", Refusal(0, "regret"));
        Assert.Contains("the slots are 0 to 1", Refusal(2, ""));
        Assert.Contains("at most 100 characters", Refusal(0, new string('x', 101)));
        _ada.Call(Cellar.Calls.Fill(60, 1_000));
        Assert.Contains("SaveBytesMax is 100000", Refusal(0, ""));
        Assert.Equal("first", Assert.Single(_ada.Saves).Title);

        _ada.Call(Cellar.Calls.Drain());
        _ada.Call(Cellar.Calls.Save(0, "second"));
        Assert.Single(_world.Rows<SavePart>());
        var ada = _ada.Load(0);
        Assert.Empty(ada.Rows<Cellar.Barrel>());
        Assert.True(ada.Call(Cellar.Calls.Forget(0)));
        Assert.Equal("Save slot 0 is empty.", Assert.Throws<InvalidOperationException>(() => ada.Load(0)).Message);

        string Refusal(int slot, string title) =>
            Assert.Throws<ReducerRejectedException>(() => _ada.Call(Cellar.Calls.Save(slot, title))).Message;
    }

    [Fact]
    public void The_journals_of_a_saved_and_of_a_loaded_room_replay()
    {
        _ada.Call(Cellar.Calls.Light(1, seconds: 1));
        _ada.Call(Cellar.Calls.Save(0, ""));
        _ada.Call(Cellar.Calls.Save(0, ""));
        var ada = _ada.Load(0);
        _world.Advance(seconds: 2);
        foreach (var room in (string[])["a", ada.Room])
            Assert.True(JournalReplay.Run(WorldDefinition.Of(new Cellar()), _world.Journal(room)).IsEqual);
    }

    [Fact]
    public void A_newer_version_migrates_an_old_save_or_refuses_it()
    {
        Func<Game> version = () => new Old();
        var world = new TestWorld(() => version());
        var ada = world.Join("Ada", "a");
        ada.Call(Old.Calls.Save());
        var save = Sessions.SaveImage.SlotsOf(ada.Id, world.Server!.Shared).Single();
        Assert.Throws<SchemaRefusedException>(() => Sessions.SaveImage.Open(save, WorldDefinition.Of(new Broken())));
        Assert.Throws<InvalidDataException>(() => Sessions.SaveImage.Open(save, WorldDefinition.Of(new Cellar())));

        ada.Leave();
        version = () => new New();
        world.Restart();
        ada = ada.Load(0);
        Assert.Equal(new New.Purse(1, Coins: 7, Gems: 3), Assert.Single(ada.Rows<New.Purse>()));
    }

    [Fact]
    public void An_effect_that_is_pending_while_saving_does_not_run_again()
    {
        var world = new TestWorld<Herald>();
        var ada = world.Join("Ada", "a");
        ada.Call(Herald.Calls.Win());
        ada.Load(0);
        world.Advance(seconds: 70);
        Assert.Single(world.Http.Requests);
    }

    private static IEnumerable<string> NotesOf(TestPlayer player) =>
        player.Rows<Cellar.Note>().Select(note => note.Text);

    internal sealed partial class Casino : Game
    {
        [Table(Scope = Scope.Account)]
        public partial record Wallet([Key] PeerId Player, int Coins);

        [Table]
        public partial record Stake([Key] PeerId Player, int Coins);

        public override int SaveSlots => 1;

        [Reducer]
        private void BetAndSave(ReducerContext ctx, int coins)
        {
            Wallets.Put(new(ctx.Sender, 100 - coins));
            Stakes.Put(new(ctx.Sender, coins));
            ctx.Schedule(Calls.Refund(), ctx.WorldTimeMs + 5_000);
            Save(ctx);
        }

        [Reducer]
        private void Save(ReducerContext ctx) => ctx.Save(0, Name);

        [Reducer]
        private void Quit(ReducerContext ctx) => Wallets.Delete(ctx.Sender);

        [Reducer]
        private void Refund(ReducerContext ctx)
        {
            foreach (var stake in Stakes.Rows)
            {
                Wallets.Put(new(stake.Player, Wallets.Find(stake.Player)!.Coins + stake.Coins));
                Stakes.Delete(stake.Player);
            }
        }
    }

    internal sealed partial class Lottery : Game
    {
        [Table(Scope = Scope.Account)]
        public partial record Wallet([Key] PeerId Player, int Coins);

        [Table]
        public partial record Prize([Key] PeerId Player);

        public override int SaveSlots => 1;

        protected override void OnLoad(ReducerContext ctx, SavedRoom save) => throw ctx.Reject("The draw is over.");

        [Reducer]
        private void WinAndSave(ReducerContext ctx)
        {
            Prizes.Put(new(ctx.Sender));
            ctx.Save(0);
        }

        [Reducer(EveryMs = 500)]
        private void PayOut(ReducerContext ctx)
        {
            foreach (var prize in Prizes.Rows)
            {
                Wallets.Put(new(prize.Player, (Wallets.Find(prize.Player)?.Coins ?? 0) + 1));
                Prizes.Delete(prize.Player);
            }
        }
    }

    internal sealed partial class Herald : Game
    {
        [Table]
        public partial record Winner([Key] PeerId Player);

        public override int SaveSlots => 1;

        [Effect]
        private async Task Announce(EffectContext ctx) => await ctx.Http.GetAsync(new Uri($"https://{Name}.test/"));

        [Reducer]
        private void Win(ReducerContext ctx)
        {
            Winners.Put(new(ctx.Sender));
            ctx.Start(Calls.Announce());
            ctx.Save(0);
        }
    }

    internal sealed partial class Old : Game
    {
        [Table]
        public partial record Purse([Key] int Id, int Gold);

        public override string Name => "bank";

        public override int SaveSlots => 1;

        [Reducer]
        private void Save(ReducerContext ctx)
        {
            Purses.Put(new(1, 7));
            ctx.Save(0);
        }
    }

    internal sealed partial class New : Game
    {
        [Table]
        public partial record Purse([Key] int Id, [RenamedFrom("Gold")] long Coins, int Gems = 3);

        public override string Name => "bank";

        public override int SaveSlots => 1;
    }

    internal sealed partial class Broken : Game
    {
        [Table]
        public partial record Purse([Key] int Id, string Gold);

        public override string Name => "bank";
    }

    public sealed partial class Derby : Game
    {
        public sealed partial record Rules(int Minutes = 1);

        [Table(Durable = false)]
        public partial record Board([Key] int Id, int Goals);

        [Table(Durable = false, Private = true)]
        public partial record Watch([Key] int Id, int Minutes);

        [Table]
        public partial record Resumed([Key] int Id, int Goals);

        public bool IsRollback { get; init; }

        public override int SaveSlots => 1;

        protected override Netcode Netcode => IsRollback ? Netcode.Rollback : Netcode.Replicated;

        protected override IMotion Motion => new TopDown();

        protected override void OnLoad(ReducerContext ctx, SavedRoom save) =>
            Resumeds.Put(new Resumed(0, Boards.Find(0)?.Goals ?? -1));

        private void OnCreate(ReducerContext ctx, Rules rules)
        {
            Boards.Insert(new Board(0, 0));
            Watches.Insert(new Watch(0, rules.Minutes));
        }

        [Reducer]
        private void ScoreAndSave(ReducerContext ctx)
        {
            Boards.Put(new Board(0, 1));
            ctx.Save(0);
        }
    }
}
