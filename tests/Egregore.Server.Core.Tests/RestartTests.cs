using System.Collections;
using System.Globalization;
using System.Reflection;
using Egregore.Internal;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World;
using FsCheck;
using FsCheck.Fluent;

namespace Egregore.Server.Core.Tests;

/// <summary>A restart changes nothing that a reducer or a page can observe.</summary>
public sealed partial class RestartTests
{
    // A restart rewrites these rows. The positions in them are compared instead.
    private static readonly string[] Rewritten = ["kept_places", "npc_records"];
    private static readonly string[] Internal = ["$scheduled", "$keys", "$shared_keys", "$names"];

    [Theory]
    [InlineData(1, null, false)]
    [InlineData(2, "room", true)]
    public void Random_calls_with_awkward_values_leave_the_same_state(ulong seed, string? room, bool takesSnapshots) =>
        CheckRuns(seed, runs: 5, room, takesSnapshots);

    [Theory]
    [Trait("Suite", "Soak")]
    [InlineData(null, true)]
    [InlineData("room", false)]
    public void Many_more_random_runs_leave_the_same_state(string? room, bool takesSnapshots) =>
        CheckRuns((ulong)Soak.Seed, runs: 50, room, takesSnapshots);

    [Fact]
    public void A_newcomer_does_not_take_the_place_of_a_player_who_has_yet_to_return()
    {
        var world = new TestWorld(() => new League(), seed: 1, new() { Server = new() { SessionsMax = 2 } });
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        bob.IsOffline = true;
        world.Restart();
        world.Clock.After(5_000, () => bob.IsOffline = false);

        var refusal = Assert.ThrowsAny<Exception>(() => world.Join("Eve"));
        world.Advance(seconds: 15);

        Assert.Contains("the world is full", refusal.Message, StringComparison.Ordinal);
        Assert.True(ada.IsConnected && bob.IsConnected);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("room", true)]
    [InlineData("room", false)]
    public void The_hooks_rebuild_their_non_durable_rows_and_grant_nothing_twice(string? room, bool kill)
    {
        var world = new TestWorld<Brawl>();
        var ada = world.Join("Ada", room, options: room is null ? null : new Brawl.Rules(Health: 70));
        var (bob, sam) = (world.Join("Bob", room), world.Spectate("Sam", room));
        world.Join("Eve", room).Leave();
        ada.Call(Brawl.Calls.Attack(bob.Id));
        world.Advance(seconds: 2);
        var (fighters, bells) = (world.Rows<Brawl.Fighter>(room), ada.Events<Brawl.Bell>().Count);
        var health = room is null ? 100 : 70;
        Assert.Equal(health - 10, ada.Sees<Brawl.Fighter>(bob.Id)!.Health);

        world.StopServer(kill);
        world.StartServer();
        Assert.Equal(
            fighters.Select(fighter => fighter with { Health = kill ? health : fighter.Health, Drops = 1 }),
            world.Rows<Brawl.Fighter>(room)
        );
        Assert.Equal(sam.Id, Assert.Single(world.Rows<Brawl.Fan>(room)).Id);
        bob.Call(Brawl.Calls.Attack(ada.Id));
        world.Advance(seconds: 2);

        Assert.Equal(health - 10, ada.Sees<Brawl.Fighter>(ada.Id)!.Health);
        Assert.All(world.Rows<Brawl.Purse>(room), purse => Assert.Equal(11, purse.Coins));
        Assert.All(world.Rows<Brawl.Wallet>(room), wallet => Assert.Equal(5, wallet.Coins));
        Assert.Equal((bells, 3), (ada.Events<Brawl.Bell>().Count, world.GameLog.Count));
        Assert.Equal(Position.At(3, 3), world.PositionOf(ada.Id, room));
        Assert.Empty(world.Log);
        AssertReplays(world, room);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_rejection_in_a_rebuild_is_logged_with_the_remedy_and_removes_nobody(bool checksForRebuild)
    {
        var world = new TestWorld(() => new Solo { ChecksForRebuild = checksForRebuild });
        var ada = world.Join("Ada");
        world.Restart();
        world.Advance(seconds: 1);
        world.AdvanceUntil(() => ada.IsConnected);
        Assert.Equal(checksForRebuild ? 1 : 0, world.Rows<Solo.Avatar>().Count);
        Assert.Equal(
            !checksForRebuild,
            world.Log.Any(line => line.Contains("ctx.IsRebuild", StringComparison.Ordinal))
        );
    }

    /// <summary>Takes snapshots more often than the option allows, so that a few calls are enough.</summary>
    internal static void TakeSnapshotsOften(TestWorld world)
    {
        world.Options = world.Options with { Server = world.Options.Server with { SnapshotEveryBytes = 1_024 } };
        world.Restart();
    }

    private static void CheckRuns(ulong seed, int runs, string? room, bool takesSnapshots)
    {
        var schedules = Arb.From(Gen.Choose(0, int.MaxValue - 1).ArrayOf(60), Shorter);
        Prop.ForAll(schedules, steps => Run(steps, room, takesSnapshots))
            .Check(Config.QuickThrowOnFailure.WithMaxTest(runs).WithReplay(seed, 1));

        static IEnumerable<int[]> Shorter(int[] steps) =>
            steps.Length < 2 ? [] : [steps[..(steps.Length / 2)], steps[(steps.Length / 2)..]];
    }

    private static void Run(int[] steps, string? room, bool takesSnapshots)
    {
        var world = new TestWorld<Attic>();
        if (takesSnapshots)
            TakeSnapshotsOften(world);
        TestPlayer[] players = [world.Join("Ada", room), world.Join("Bob", room), world.Join("Cay", room)];
        foreach (var some in steps.Chunk(30))
        {
            foreach (var step in some)
            {
                var random = new Random(step);
                var call = Attic.Calls.Do(
                    random.Next(Attic.Operations),
                    key: random.Next(4),
                    value: random.Next(10_000),
                    isRejected: random.Next(6) == 0
                );
                var failure = Record.Exception(() => players[random.Next(players.Length)].Call(call));
                Assert.True(failure is null or ReducerRejectedException, failure?.ToString());
            }

            var before = Observe(world, players, room);
            world.StopServer(kill: some[0] % 2 == 0);
            world.StartServer();
            var after = Observe(world, players, room);
            Assert.True(
                before.SequenceEqual(after),
                $"Before: {string.Join('\n', before.Except(after))}\nAfter: {string.Join('\n', after.Except(before))}"
            );
        }

        Assert.Empty(world.Log);
        AssertReplays(world, room);
    }

    /// <summary>Lets the world settle, and describes it bit for bit, with the order of all rows.</summary>
    private static List<string> Observe(TestWorld world, TestPlayer[] players, string? room)
    {
        var nextKeys = players.Select(player =>
            Assert.Throws<ReducerRejectedException>(() => player.Call(Attic.Calls.Peek())).Message
        );
        world.Advance(seconds: 1);
        world.AdvanceUntil(() => world.Rows<Attic.Crate>(room).All(crate => crate.Body.IsAsleep));
        List<string> lines = [.. nextKeys];
        world.Advance(seconds: 1);

        var (own, shared) = (world.World(room).Transactor.Db, world.Server!.Shared!);
        lines.AddRange(TablesOf("room", own));
        lines.AddRange(shared.Read(db => TablesOf("shared", db)));
        foreach (var player in players)
        {
            lines.AddRange(TablesOf(player.Name, player.ClientCore.Cache.Db));
            Add("words", own.Table<Attic.Word, string>().Where("author", player.Id));
            using var board = player.Leaderboard("careers.wins");
            Add("leaderboard", board.Top);
        }

        foreach (var text in Enumerable.Range(0, 9).Select(Attic.Text))
        {
            Add("index", own.Table<Attic.Junk, int>().Where("label", text));
            Add("ranking", shared.Read(db => db.Table<Attic.Lap, int>().RankedBy("seconds", text).Top(10)));
        }

        Add("stars", shared.Read(db => db.Table<Attic.Lap, int>().RankedBy("stars", "").Top(10)));
        for (var x = -1; x <= 1; x++)
            Add("cell", own.Table<Attic.Tile, long>().InCell(new Cell(x, 0)));
        Add("positions", world.Rows<Attic.Visitor>(room).Select(one => world.PositionOf(one.Player, room)));
        return lines;

        void Add(string label, IEnumerable rows) => lines.AddRange(LinesOf(label, rows));

        static IEnumerable<string> LinesOf(string label, IEnumerable rows) =>
            rows.Cast<object>().Select((row, i) => $"{label} {i}: {Describe(row)}");

        static string[] TablesOf(string name, Database db) =>
            [
                .. db
                    .Definition.Tables.Select(table => table.Name)
                    .Except(Rewritten)
                    .Concat(Internal)
                    .SelectMany(table => LinesOf($"{name} {table}", db.Find(table)?.Objects ?? [])),
            ];
    }

    private static string Describe(object? value) =>
        value switch
        {
            null => "null",
            string text => string.Concat(text.Select(c => c is > ' ' and <= '~' ? $"{c}" : $"\\u{(int)c:x4}")),
            float number => $"f{BitConverter.SingleToInt32Bits(number):x}",
            double number => $"d{BitConverter.DoubleToInt64Bits(number):x}",
            IConvertible number => number.ToString(CultureInfo.InvariantCulture),
            ReadOnlyMemory<byte> bytes => Convert.ToHexString(bytes.Span),
            Array items => $"[{string.Join(", ", items.Cast<object>().Select(Describe))}]",
            _ => $"({string.Join(", ", FieldsOf(value).Select(field => Describe(field.GetValue(value))))})",
        };

    private static FieldInfo[] FieldsOf(object value) =>
        value.GetType().GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);

    private static void AssertReplays(TestWorld world, string? room)
    {
        var definition = WorldDefinition.Of(world.NewGame(), new WorldOptions { Room = room ?? "" });
        var report = JournalReplay.Run(definition, world.Journal(room ?? ""));
        Assert.True(report.IsEqual, string.Join('\n', report.Mismatches));
    }

    /// <summary>A game written with no regard for restarts.</summary>
    internal sealed partial class Brawl : Game
    {
        public partial record Rules(int Health = 100);

        [Table(Durable = false)]
        public partial record Setup([Key] int Id, int Health);

        [Table(Durable = false)]
        public partial record Fighter([Key] PeerId Player, int Seat, int Health, int Drops = 0);

        [Table(Durable = false)]
        public partial record Fan([Key] PeerId Id);

        [Table]
        public partial record Purse([Key] PeerId Player, int Coins);

        [Table(Scope = Scope.Account)]
        public partial record Wallet([Key] PeerId Player, int Coins);

        [Event]
        public partial record Bell(PeerId Player);

        public override int SpectatorsMax => 1;

        protected override IMotion Motion => new TopDown { Width = 40, Height = 40 };

        protected override void OnJoin(ReducerContext ctx)
        {
            Fighters.Insert(new(ctx.Sender, Fighters.Count, Setups.Find(0)!.Health));
            Purses.Insert(new(ctx.Sender, 10));
            Wallets.Put(new(ctx.Sender, (Wallets.Find(ctx.Sender)?.Coins ?? 0) + 5));
            ctx.Schedule(Calls.Tip(ctx.Sender), ctx.WorldTimeMs + 500);
            ctx.Emit(new Bell(ctx.Sender));
            ctx.Log.Info("Welcome.");
            ctx.Teleport(ctx.Sender, ctx.Here with { X = 20 });
        }

        protected override void OnDrop(ReducerContext ctx) =>
            Fighters.Put(Fighters.Find(ctx.Sender)! with { Drops = 1 });

        protected override void OnLeave(ReducerContext ctx) => Fighters.Delete(ctx.Sender);

        protected override void OnSpectatorJoin(ReducerContext ctx) => Fans.Put(new(ctx.Sender));

        private void OnCreate(ReducerContext ctx, Rules rules) => Setups.Insert(new(0, rules.Health));

        [Reducer(Internal = true)]
        private void Tip(ReducerContext ctx, PeerId player) => Purses.Put(new(player, Purses.Find(player)!.Coins + 1));

        [Reducer]
        private void Attack(ReducerContext ctx, PeerId target)
        {
            var fighter = Fighters.Find(target)!;
            Fighters.Put(fighter with { Health = fighter.Health - 10 });
            ctx.Teleport(ctx.Sender, Position.At(3, 3));
        }
    }

    internal sealed partial class Solo : Game
    {
        [Table]
        public partial record Member([Key] PeerId Player);

        [Table(Durable = false)]
        public partial record Avatar([Key] PeerId Player);

        public bool ChecksForRebuild { get; init; }

        protected override void OnJoin(ReducerContext ctx)
        {
            if (Members.Count > 0 && !(ChecksForRebuild && ctx.IsRebuild))
                throw ctx.Reject("The seat is taken.");
            Members.Put(new(ctx.Sender));
            Avatars.Put(new(ctx.Sender));
        }
    }
}
