using System.Runtime.CompilerServices;
using Egregore.Internal;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World;
using static Egregore.Server.Core.Tests.Support.Runaway;

namespace Egregore.Server.Core.Tests;

/// <summary>Game code that loops, recurses or allocates without end. This project is woven like a game.</summary>
public sealed partial class StepBudgetTests
{
    private const string Steps = "took more than 200,000 steps";
    private const string Deep = "is more than 1,000 calls deep";
    private const string Bytes = "allocates more than 8,388,608 bytes";

    private readonly TestWorld<Runaway> _world = new();

    [Theory]
    [InlineData("loop", Steps, "loop")]
    [InlineData("goto", Steps, "goto")]
    [InlineData("short-loops", Steps, null)]
    [InlineData("recursion", Deep, "recursion")]
    [InlineData("mutual", Deep, "mutual")]
    [InlineData("lambda", Deep, "lambda")]
    [InlineData("local", Deep, "local")]
    [InlineData("property", Deep, "property")]
    [InlineData("constructor", "Nest (Runaway.cs:", null)]
    [InlineData("iterator", "Forever (Runaway.cs:", null)]
    [InlineData("nested-iterator", "Deeper (Runaway.cs:", null)]
    [InlineData("linq", Steps, "linq")]
    [InlineData("range", Steps, "range")]
    [InlineData("repeat", Steps, "repeat")]
    [InlineData("infinite", Steps, "infinite")]
    [InlineData("catch", Steps, "loop")]
    [InlineData("filter", Steps, "loop")]
    [InlineData("finally", "Finally (Runaway.cs:", null)]
    [InlineData("replace", Steps, "loop")]
    [InlineData("rethrow", "Rethrow (Runaway.cs:", null)]
    [InlineData("wrapped", Steps, "loop")]
    [InlineData("task", Steps, "loop")]
    [InlineData("array", Bytes, "array")]
    [InlineData("grid", Bytes, "grid")]
    [InlineData("list", Bytes, "list")]
    [InlineData("string", Bytes, "string")]
    [InlineData("pad", Bytes, "pad")]
    [InlineData("insert", Bytes, "insert")]
    [InlineData("double", Bytes, "double")]
    [InlineData("add-range", Bytes, "add-range")]
    [InlineData("objects", Bytes, "objects")]
    [InlineData("stackalloc", "bytes of the stack", "stackalloc")]
    [InlineData("stackalloc-loop", Deep, "stackalloc")]
    public void A_reducer_that_runs_away_fails_at_its_line_and_is_rolled_back(string kind, string what, string? line)
    {
        var ada = _world.Join("Ada");
        var allocated = GC.GetAllocatedBytesForCurrentThread();

        var error = Overrun(() => ada.Call(Calls.Run(kind, int.MaxValue - 100)));

        Assert.Contains(line is null ? what : $"{At(line)} ", error.Message, StringComparison.Ordinal);
        Assert.Contains(what, error.Message, StringComparison.Ordinal);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 0, 64 << 20);
        Assert.Empty(_world.Rows<Trace>());
        ada.Call(Calls.Run("nothing", 0));
        Assert.Single(_world.Rows<Trace>());
    }

    [Fact]
    public void Weaving_keeps_the_meaning_of_code_and_the_lines_of_stack_traces()
    {
        Assert.Equal("aFcc..d 300 301 600 301 FormatException", _world.Call(Calls.Behave(300)));

        var trace = Overrun(() => _world.Call(Calls.Dive(5_000))).StackTrace!;
        Assert.Contains($"Runaway.cs:line {LineOf("recursion")}", trace, StringComparison.Ordinal);
        Assert.Contains("Runaway.Dive(", trace, StringComparison.Ordinal);
        Assert.InRange(trace.Split('\n').Length, 10, 25);
    }

    [Fact]
    public void A_finally_block_still_cleans_up()
    {
        List<Runaway> games = [];
        var world = new TestWorld(() =>
        {
            games.Add(new Runaway());
            return games[^1];
        });
        Overrun(() => world.Call(Calls.Run("replace", 0)));
        Assert.Equal(1, games.Sum(game => game.CleanUps));
    }

    [Fact]
    public void The_limits_are_exact_and_a_replay_agrees()
    {
        // A loop reports 32 iterations at a time.
        _world.Call(Calls.Walk(200_000 - 32, 1));
        Assert.Equal(200_000 - 32, _world.World(null).Transactor.Db.Meter.LastSteps);
        Overrun(() => _world.Call(Calls.Walk(200_000 + 32, 1)));
        Assert.Equal(999, _world.Call(Calls.Dive(998)));
        Overrun(() => _world.Call(Calls.Dive(999)));
        Assert.True(JournalReplay.Run(WorldDefinition.Of(new Runaway()), _world.Journal("")).IsEqual);
    }

    [Fact]
    public void A_game_sets_its_own_budget_and_a_full_stack_does_not_end_the_process()
    {
        var world = new TestWorld(() => new Runaway { Limits = new() { DepthMax = 100_000 } });
        world.Call(Calls.Walk(1_000_000, 1));
        var error = OverrunOnSmallStack(() => world.Call(Calls.Dive(99_000)));
        Assert.Contains("has filled its thread's stack", error.Message, StringComparison.Ordinal);

        var refusal = Assert.Throws<EgregoreEnvironmentException>(() =>
            new TestWorld(() => new Runaway { Limits = new() { StepsMax = 0 } })
        );
        Assert.Contains("Budget.StepsMax is 0; it must be 1000 to", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("select", 1_003)]
    [InlineData("where", 3)]
    [InlineData("distinct", 3)]
    [InlineData("order", 3)]
    public void A_query_that_a_loop_has_made_too_deep_does_not_end_the_process(string kind, int sum)
    {
        var world = new TestWorld(() => new Runaway { Limits = new() });
        Assert.Equal(sum, world.Call(Calls.Chain(kind, 500)));
        var error = OverrunOnSmallStack(() => world.Call(Calls.Chain(kind, 50_000)));
        Assert.Matches("^Chain .* has filled its thread's stack. Call ToList", error.Message);
    }

    [Fact]
    public void A_loop_of_sort_keys_does_not_end_the_process()
    {
        Assert.Equal(3, _world.Call(Calls.Chain("then", 99)));
        Assert.Matches("^Chain .* more than 100 keys", Overrun(() => _world.Call(Calls.Chain("then", 50_000))).Message);
    }

    [Fact]
    public void Regular_expressions_cannot_be_repeated_after_their_time()
    {
        var (eve, ada) = (_world.Join("Eve"), _world.Join("Ada"));
        var error = Assert.Throws<InvalidOperationException>(() => eve.Call(Calls.Match(new string('a', 99) + "!", 1)));
        Assert.IsAssignableFrom<TimeoutException>(error.InnerException);
        Assert.Contains("RateLimited", Assert.Throws<InvalidOperationException>(() => eve.Call(Calls.Dive(1))).Message);

        _world.World(null).Transactor.Db.Meter.Clock = new FastClock();
        Assert.Contains($"{At("match")} ran for more", Overrun(() => ada.Call(Calls.Match("a", 30))).Message);
    }

    [Fact]
    public void A_static_constructor_has_no_budget() => Assert.Equal(500_000, _world.Call(Calls.UseTable()));

    [Fact]
    public void A_player_who_repeats_expensive_calls_is_slowed_down_and_nobody_else_is()
    {
        _world.ExpectsExceptions = true;
        var (eve, ada, bob) = (_world.Join("Eve", "a"), _world.Join("Ada", "a"), _world.Join("Bob", "b"));

        // A call just within the budget costs as much as one over it.
        var calls = Enumerable.Range(0, 10).Select(i => eve.BeginCall(Calls.Walk(190_000, i % 2))).ToArray();
        ada.Call(Calls.Walk(3, 1));
        bob.Call(Calls.Walk(3, 1));
        _world.AdvanceUntil(() => calls.All(call => call.IsDone));

        Assert.Equal("the reducer exceeded its step budget", calls[0].Error);
        Assert.Equal(7, calls.Count(call => call.Error == "your calls take too many steps; wait a moment"));
        // A new session is not a new allowance.
        eve = eve.Reload();
        Assert.Contains(
            "too many steps",
            Assert.Throws<InvalidOperationException>(() => eve.Call(Calls.Walk(3, 1))).Message
        );
        _world.Advance(seconds: 1);
        eve.Call(Calls.Walk(3, 1));
    }

    [Fact]
    public void Chat_cannot_bypass_the_step_allowance()
    {
        _world.ExpectsExceptions = true;
        var (eve, ada) = (_world.Join("Eve"), _world.Join("Ada"));
        for (var i = 0; i < 4; i++)
            Assert.True(eve.Say("x"));
        ada.Say("hi");
        _world.Advance(seconds: 0.5);

        Assert.Equal(4, eve.Notices.Count);
        Assert.InRange(_world.World(null).Transactor.ReducersFailed, 2, 3);
        Assert.Equal([(ada.Id, "45")], eve.Chat);
    }

    [Fact]
    public void A_prediction_fails_once_and_a_query_fails()
    {
        var ada = _world.Join("Ada");
        List<Exception> failures = [];
        ada.ClientCore.Cache.PredictionFailed = (_, error) => failures.Add(error);
        ada.IsOffline = true;

        ada.BeginCall(Calls.Walk(10, 0));

        Assert.Contains(At("loop"), Assert.Single(failures).Message, StringComparison.Ordinal);
        Assert.Empty(ada.Rows<Trace>());
        Assert.Throws<StepBudgetException>(() => ada.Query<int>("total", 0));
        Assert.Equal(45, ada.Query<int>("total", 1));
    }

    [Fact]
    public void Hooks_loops_scheduled_calls_and_visibility_methods_have_a_budget()
    {
        _world.ExpectsExceptions = true;
        var ada = _world.Join("Ada");
        ada.Call(Calls.Hide(1, 0));
        ada.Call(Calls.Hide(2, 1));
        Assert.Equal([new Secret(2, 1)], ada.Rows<Secret>());
        AssertLogged($"{At("loop")} took more than 2,000 steps");

        ada.Call(Calls.Later(0));
        ada.Call(Calls.Set("tick"));
        ada.Call(Calls.Set("join"));
        _world.Advance(seconds: 0.3);
        Assert.Throws<InvalidOperationException>(() => _world.Join("Bob"));

        AssertLogged($"{At("loop")} {Steps}");
        AssertLogged(At("tick"));
        AssertLogged(At("join"));
        ada.Call(Calls.Walk(3, 1));
    }

    [Fact]
    public void A_slow_call_runs_out_of_time_and_a_slow_loop_or_rule_has_to_pause()
    {
        _world.ExpectsExceptions = true;
        var ada = _world.Join("Ada");
        var transactor = _world.World(null).Transactor;
        transactor.Db.Meter.Clock = new FastClock();

        var error = Overrun(() => ada.Call(Calls.Walk(100_000, 1)));
        Assert.Contains($"{At("loop")} ran for more than 2,000 ms", error.Message, StringComparison.Ordinal);
        _world.Advance(seconds: 10);
        Assert.Contains("RateLimited", Assert.Throws<InvalidOperationException>(() => ada.Call(Calls.Dive(1))).Message);

        var failed = transactor.ReducersFailed;
        _world.Call(Calls.Set("tick"));
        _world.Advance(seconds: 10);
        Assert.Equal(failed + 1, transactor.ReducersFailed);

        for (var id = 0; id < 3; id++)
        {
            _world.Call(Calls.Hide(id, 0));
            _world.Advance(seconds: 10);
        }
        AssertLogged("It was skipped after repeated failures");
    }

    [Fact]
    public void A_motion_a_fog_of_war_and_a_module_have_a_budget()
    {
        var world = new TestWorld<Swamp>();
        world.ExpectsExceptions = true;
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        ada.Move((byte)Wading.Stuck);
        bob.Move((byte)1);
        ada.SendToModule("leech", [1]);
        world.Advance(seconds: 12);

        Assert.Equal(0, ada.State<int>());
        Assert.InRange(bob.State<int>(), 200, 260);
        Assert.Null(bob.PositionOf(ada));
        Assert.Contains(world.Log, line => line.Contains("Receive (StepBudgetTests.cs:", StringComparison.Ordinal));
        Assert.Contains(world.Log, line => line.Contains("Step (StepBudgetTests.cs:", StringComparison.Ordinal));
    }

    [Fact]
    public void Steps_that_keep_overrunning_pause_only_their_own_player()
    {
        var world = new TestWorld<Swamp> { ExpectsExceptions = true };
        var (mallory, bob) = (world.Join("Mallory"), world.Join("Bob"));
        world.World(null).Transactor.Db.Meter.Clock = new FastClock();
        mallory.Move((byte)Wading.Stuck);
        bob.Move((byte)1);
        world.Advance(seconds: 5);

        Assert.InRange(bob.State<int>(), 80, 110);
    }

    [Fact]
    public void A_motion_that_cannot_spawn_a_player_refuses_that_player()
    {
        var isFull = false;
        var world = new TestWorld(() => new Swamp { IsFull = () => isFull }) { ExpectsExceptions = true };
        var ada = world.Join("Ada");
        isFull = true;
        var refusal = Assert.Throws<InvalidOperationException>(() => world.Join("Bob"));
        Assert.Contains("failed to spawn", refusal.Message, StringComparison.Ordinal);
        Assert.True(ada.IsConnected);
    }

    private static StepBudgetException Overrun(Action call) =>
        Assert.IsType<StepBudgetException>(Assert.Throws<InvalidOperationException>(call).InnerException);

    /// <remarks>
    /// A deep query must fill the stack even when the runtime has optimized its frames. With 512 KiB, glibc could also
    /// hand out the 1.5 or 2 MiB of a thread that has ended, since it reuses stacks of up to four times the size.
    /// </remarks>
    private static StepBudgetException OverrunOnSmallStack(Action call)
    {
        Exception? error = null;
        var thread = new Thread(() => error = Record.Exception(call), maxStackSize: 256 << 10);
        thread.Start();
        thread.Join();
        return Assert.IsType<StepBudgetException>(Assert.IsType<InvalidOperationException>(error).InnerException);
    }

    private static string At(string mark) => $"(Runaway.cs:{LineOf(mark)})";

    private static int LineOf(string mark, [CallerFilePath] string path = "") =>
        1
        + Array.FindIndex(File.ReadAllLines(Path.Combine(Path.GetDirectoryName(path)!, "Support/Runaway.cs")), line =>
            line.EndsWith($"// {mark}", StringComparison.Ordinal)
        );

    private void AssertLogged(string text) =>
        Assert.Contains(_world.Log, line => line.Contains(text, StringComparison.Ordinal));

    /// <summary>A clock that advances by 100 ms on every read.</summary>
    private sealed class FastClock : TimeProvider
    {
        private long _reads;

        public override long TimestampFrequency => 10;

        public override long GetTimestamp() => ++_reads;
    }

    public sealed partial class Swamp : Game
    {
        public Func<bool> IsFull { get; init; } = () => false;

        public override StepBudget Budget => new() { StepsMax = 100_000 };

        public override IReadOnlyList<Module> Modules => [new Leech()];

        protected override IMotion Motion => new Wading(IsFull);

        protected override VisibilityRule Visibility =>
            (_, from, _, _) => Enumerable.Repeat(from, 9_999).Any(at => at != from);
    }

    private sealed class Wading(Func<bool> isFull) : Motion<int, byte>
    {
        public const int Stuck = 7;

        public override ushort Fingerprint => 1;

        protected override double ReachPerTick => 1;

        protected override int Start(PeerId peer)
        {
            while (isFull()) { }
            return 0;
        }

        protected override Position Position(in int state) => Egregore.Position.FromRaw(state, 0, 0);

        protected override int Step(int state, byte input)
        {
            while (input == Stuck) { }
            return state + input;
        }
    }

    private sealed class Leech : Module
    {
        public override WorldModule CreateWorld(IWorldModuleContext world) => new ServerSide();

        private sealed class ServerSide : WorldModule
        {
            public override void Receive(PeerId player, ReadOnlySpan<byte> message, long nowMs)
            {
                while (message[0] == 1) { }
            }
        }
    }
}
