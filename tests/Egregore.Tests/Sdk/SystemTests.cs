using Egregore.Internal;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Tests;

/// <summary>A game's rules can live in many classes.</summary>
public sealed partial class SystemTests
{
    [Fact]
    public void Hooks_run_in_the_listed_order_and_in_reverse_when_a_player_leaves()
    {
        var world = new TestWorld(() => new Host(game => [new Tracer("a"), game, new Tracer("b")]));
        world.Join("Ada").Reload().Leave();
        world.Advance(seconds: 1);

        Assert.Equal(
            "create:a create:b join:a join:game join:b drop:a drop:b return:a return:b leave:b leave:a",
            string.Join(' ', world.Rows<Host.Note>().Select(note => note.Text))
        );
    }

    [Fact]
    public void The_game_comes_last_unless_it_lists_itself()
    {
        var world = new TestWorld(() => new Host(_ => [new Tracer("a")]));
        world.Join("Ada");
        Assert.Equal(["create:a", "join:a", "join:game"], world.Rows<Host.Note>().Select(note => note.Text));
    }

    [Theory]
    [InlineData(Netcode.Replicated)]
    [InlineData(Netcode.Rollback)]
    public void A_system_ticks_and_sees_areas(Netcode netcode)
    {
        var world = new TestWorld(() => new Host(_ => [new Counting()], netcode));
        var ada = world.Join("Ada");
        world.AdvanceUntil(() => ada.Sees<Counting.Counter>("tick")?.Value > 10);

        Assert.Equal(1, ada.Sees<Counting.Counter>("enter")?.Value);
        Assert.True(ada.Query<int>("Total") > 11);
        Assert.Equal(0, ada.Call(Counting.Calls.Reset()));
    }

    [Fact]
    public void Games_with_different_layouts_share_a_system()
    {
        TestWorld[] worlds =
        [
            new(() => new Host(_ => [new Counting()])),
            new(() => new Host(game => [game, new Counting()])),
        ];
        for (var round = 1; round <= 3; round++)
        {
            foreach (var world in worlds)
                Assert.Equal(round, world.Call(Counting.Calls.Add("call")));
        }
    }

    [Fact]
    public void Systems_are_declared_while_modules_are_deferred()
    {
        var game = new Host(_ => [new Counting()]) { AreModulesDeferred = true };
        Assert.NotNull(WorldDefinition.Of(game).FindQuery("total"));
    }

    [Fact]
    public void A_table_of_an_unlisted_system_says_what_to_list()
    {
        using var reading = new Database(WorldDefinition.Of(new Host())).EnterReading();
        var error = Assert.Throws<InvalidOperationException>(() => Counting.Counters);
        Assert.Contains("list Counting in Game.Systems", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_invalid_list_is_refused()
    {
        AssertRefused("Game.Systems is null", _ => null!);
        AssertRefused("Game.Systems[0] is null", _ => [null!]);
        AssertRefused("Game.Systems[1] is listed twice", game => [game, game]);
        AssertRefused("another game", _ => [new Host()]);
        AssertRefused("move it to Game.Modules", _ => [new Judges.JudgesModule()]);
        AssertRefused("same name as a table of the system Counting", _ => [new Counting(), new Counting()]);

        static void AssertRefused(string message, Func<Game, GameSystem[]> list) =>
            Assert.Contains(
                message,
                Assert.Throws<ArgumentException>(() => WorldDefinition.Of(new Host(list))).Message,
                StringComparison.Ordinal
            );
    }

    private sealed partial class Host(Func<Game, GameSystem[]> list, Netcode netcode = Netcode.Replicated) : Game
    {
        public Host()
            : this(_ => []) { }

        [Table]
        public partial record Note([Key] int Id, string Text);

        protected override IReadOnlyList<GameSystem> Systems => list(this);

        protected override Netcode Netcode => netcode;

        protected override IMotion Motion => new TopDown { Width = 10, Height = 10 };

        protected override IReadOnlyList<Area> Areas => [new("all", Position.At(-1, -1), Position.At(11, 11))];

        public static void Write(string text) => Notes.Put(new Note(Notes.Count, text));

        protected override void OnJoin(ReducerContext ctx) => Write("join:game");
    }

    private sealed class Tracer(string name) : GameSystem
    {
        protected override void OnCreate(ReducerContext ctx) => Host.Write("create:" + name);

        protected override void OnJoin(ReducerContext ctx) => Host.Write("join:" + name);

        protected override void OnDrop(ReducerContext ctx) => Host.Write("drop:" + name);

        protected override void OnReturn(ReducerContext ctx) => Host.Write("return:" + name);

        protected override void OnLeave(ReducerContext ctx) => Host.Write("leave:" + name);
    }

    private sealed partial class Counting : GameSystem
    {
        [Table]
        public partial record Counter([Key] string Name, int Value);

        protected override void OnTick(ReducerContext ctx) => Add(ctx, "tick");

        protected override void OnEnter(ReducerContext ctx, Area area) => Add(ctx, "enter");

        [Reducer]
        private static int Add(ReducerContext ctx, string name)
        {
            var value = (Counters.Find(name)?.Value ?? 0) + 1;
            Counters.Put(new Counter(name, value));
            return value;
        }

        [Reducer]
        private int Reset(ReducerContext ctx)
        {
            Counters.Clear();
            return Counters.Count;
        }

        [Query]
        private static int Total() => Counters.Sum(counter => counter.Value);
    }
}
