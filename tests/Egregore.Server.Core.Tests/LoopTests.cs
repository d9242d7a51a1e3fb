using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests;

/// <summary>Reducers with <c>EveryMs</c>.</summary>
public sealed partial class LoopTests
{
    [Theory]
    [InlineData(false, 20, null)]
    [InlineData(false, 1, null)]
    [InlineData(false, 60, "red")]
    [InlineData(true, 20, "red")]
    [InlineData(true, 7, null)]
    public void A_loop_does_not_drift_at_any_tick_rate(bool hasLinks, int tickRateHz, string? room)
    {
        var world = new TestWorld<Horde>(
            options: new()
            {
                Server = new() { DirectLinks = hasLinks, TickRateHz = tickRateHz },
            }
        );
        var ada = world.Join("Ada", room);
        world.Advance(seconds: 30);
        var beat = ada.Sees<Horde.Beat>(0)!;
        Assert.Equal(0, beat.FirstMs % 50);
        Assert.Equal(50L * (beat.Runs - 1), beat.LastMs - beat.FirstMs);
        Assert.InRange(world.NowMs - beat.LastMs, 0, 50 + 20 + (1_000 / tickRateHz) + 1);
    }

    [Theory]
    [InlineData("Throw", "the loop has a bug")]
    [InlineData("Reject", "Not now.")]
    public void A_loop_survives_errors_and_logs_one_in_five_seconds(string trouble, string text)
    {
        var world = new TestWorld<Horde>();
        world.ExpectsExceptions = true;
        world.Advance(seconds: 1);
        world.Call(Horde.Calls.Cause(Enum.Parse<Horde.Trouble>(trouble)));
        var runs = world.Rows<Horde.Beat>()[0].Runs;
        world.Advance(seconds: 12);
        Assert.Equal(runs, world.Rows<Horde.Beat>()[0].Runs);
        Assert.Equal(3, world.Log.Count);
        Assert.All(world.Log, line => Assert.Matches($"(?s)reducer tick.*{text}", line));

        world.Call(Horde.Calls.Cause(Horde.Trouble.None));
        world.Advance(seconds: 1);
        Assert.InRange(world.Rows<Horde.Beat>()[0].Runs - runs, 19, 21);
    }

    [Fact]
    public void After_a_stall_a_loop_makes_up_for_250_ms_and_a_slow_one_runs_once()
    {
        var world = new TestWorld(() => new Horde { With = [new Chimes()] });
        world.Advance(seconds: 1);
        var transactor = world.World(null).Transactor;
        var (runs, chimes) = (world.Rows<Horde.Beat>()[0].Runs, world.Rows<Chimes.Chime>().Count);
        var laterMs = (world.NowMs / 700 * 700) + 70_000 + 310;
        transactor.Tick(laterMs);
        Assert.Equal((runs + 5, laterMs - 10), (world.Rows<Horde.Beat>()[0].Runs, world.Rows<Horde.Beat>()[0].LastMs));
        Assert.Equal(laterMs - 310, Assert.Single(world.Rows<Chimes.Chime>().Skip(chimes)).AtMs);
    }

    [Fact]
    public void A_module_loop_wakes_an_idle_world_on_time()
    {
        var world = new TestWorld<Belfry>(options: new() { });
        var ada = world.Join("Ada");
        world.Advance(seconds: 5);
        var restTicks = 0;
        for (var i = 0; i < 10; i++)
        {
            var count = ada.Events<Chimes.Ding>().Count;
            world.AdvanceUntil(() =>
            {
                restTicks = Math.Max(restTicks, world.World(null).RestTicks);
                return ada.Events<Chimes.Ding>().Count > count;
            });
            // One tick, plus the latency to the client.
            Assert.InRange(world.NowMs - ada.Events<Chimes.Ding>()[^1].AtMs, 0, 50 + 20 + 1);
        }

        Assert.True(restTicks > 0, "The world never rested.");
    }

    [Fact]
    public void A_player_cannot_call_a_loop()
    {
        var client = RawClient.Join(new TestWorld<Horde>());
        client.SendCall(1, "tick", Horde.Calls.Tick().Arguments.ToArray());
        Assert.Equal(RefusalCode.UnknownReducer, client.Receive(Kind.CallResult).As<CallResult>().Code);
    }

    [Fact]
    public void Each_zone_moves_its_own_rows_and_journals_none_of_them()
    {
        var world = new TestWorld<Pasture>();
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        Walk(ada, 240);
        Walk(bob, 275);
        ada.Call(Pasture.Calls.Breed(1));
        bob.Call(Pasture.Calls.Breed(2));
        world.AdvanceUntil(() => ada.Rows<Pasture.Sheep>().Count == 2 && bob.Rows<Pasture.Sheep>().Count == 2);

        var (before, bytes) = (ada.Rows<Pasture.Sheep>(), world.Journal("").SizeBytes);
        world.Advance(seconds: 5);
        Assert.All(before, sheep => Assert.InRange(ada.Sees<Pasture.Sheep>(sheep.Id)!.Bites - sheep.Bites, 95, 105));
        // Stored positions may add a record. A record for each run would take over 10,000 bytes.
        Assert.InRange(world.Journal("").SizeBytes - bytes, 0, 1_000);

        ada.Call(Pasture.Calls.CountSheep());
        Assert.Equal(1, ada.Sees<Pasture.Tally>(ada.Id)!.Local);
        Assert.Empty(world.Log);
        Assert.True(JournalReplay.Run(WorldDefinition.Of(new Pasture()), world.Journal("")).IsEqual);

        void Walk(TestPlayer player, int x)
        {
            player.Move(new TopDownInput((sbyte)(x * 256 > player.Position.RawX ? 127 : -127), 0));
            world.AdvanceUntil(() => Math.Abs((x * 256) - player.Position.RawX) < 4 * 256);
            player.Stop();
        }
    }

    internal sealed partial class Chimes : Module
    {
        [Table(Durable = false, Name = "Rung")]
        public partial record Chime([Key] long AtMs);

        [Event]
        public partial record Ding(long AtMs);

        [Reducer(EveryMs = 700)]
        private void Ring(ReducerContext ctx)
        {
            Rung.Insert(new(ctx.WorldTimeMs));
            ctx.Emit(new Ding(ctx.WorldTimeMs));
        }
    }

    internal sealed partial class Belfry : Game
    {
        public override IReadOnlyList<Module> Modules => [new Chimes()];
    }

    internal sealed partial class Pasture : Game
    {
        [Table(Durable = false, Name = "Flock")]
        public partial record Sheep([Key] int Id, [Cell] Cell Place, int Bites);

        [Table]
        public partial record Tally([Key] PeerId Player, int Local);

        public override int ZoneCells => 32;

        protected override IMotion Motion =>
            new TopDown
            {
                Speed = 60,
                Width = 512,
                Height = 16,
            };

        [Reducer(EveryMs = 50)]
        private void Graze(ReducerContext ctx)
        {
            foreach (var sheep in Flock.Rows.Where(Flock.IsLocal))
                Flock.Put(sheep with { Bites = sheep.Bites + 1 });
        }

        [Reducer]
        private void Breed(ReducerContext ctx, int id) => Flock.Put(new(id, Cell.Of(ctx.Here, isFlat: true), 0));

        [Reducer]
        private void CountSheep(ReducerContext ctx) => Tallies.Put(new(ctx.Sender, Flock.Rows.Count(Flock.IsLocal)));
    }
}
