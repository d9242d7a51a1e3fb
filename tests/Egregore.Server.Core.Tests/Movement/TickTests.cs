using Egregore.Client.Core;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Server.Tests.Support;
using Egregore.Testing;
using Egregore.World;
using static Egregore.Server.Core.Tests.Movement.YardWorld;

namespace Egregore.Server.Core.Tests.Movement;

/// <summary>The server runs each tick once, with one input for each player.</summary>
public sealed partial class TickTests
{
    /// <summary>
    /// Mallory holds her messages back while she steps out of cover, shoots and steps back, and then sends them at
    /// once.
    /// </summary>
    [Theory]
    [InlineData(0, "hit")]
    [InlineData(150, null)]
    [InlineData(400, "miss")]
    public void A_player_who_shoots_from_outside_its_cover_is_seen_there(int heldMs, string? outcome)
    {
        var map = new TileMap(
            """
            ..........
            ....#.....
            ..........
            """
        );
        var world = Yard.Start(
            () =>
                new()
                {
                    Moves = new()
                    {
                        Map = map,
                        Speed = 10,
                        RewindMs = 200,
                    },
                },
            hasLinks: false
        );
        var (ada, mallory) = (world.Join("Ada"), world.Join("Mallory"));
        ada.Call(Yard.Calls.Send(ada.Id, 9, 2, fails: false));
        ada.Call(Yard.Calls.Send(mallory.Id, 3, 1, fails: false));
        world.Advance(seconds: 3);
        mallory.Call(Yard.Calls.Snipe(ada.Id));
        Assert.Equal("miss", world.Texts()[^1]);

        var releaseMs = world.NowMs + heldMs;
        mallory.Client.Filter = (_, message, send) => world.Clock.After(Math.Max(0, releaseMs - world.NowMs), () =>
            {
                send(message);
                mallory.Client.Flush();
            });
        HashSet<Position> seen = [];
        mallory.Move(new TopDownInput(0, 127));
        Watch(ms: 150);
        mallory.BeginCall(Yard.Calls.Snipe(ada.Id));
        mallory.Move(new TopDownInput(0, -127));
        Watch(ms: 150);
        mallory.Stop();
        Watch(ms: 1_000);

        Assert.Contains(world.LastNote(), seen);
        if (outcome is not null)
            Assert.Equal(outcome, world.Texts()[^1]);

        void Watch(int ms)
        {
            for (var i = 0; i < ms; i += 10, world.Advance(seconds: 0.01))
                seen.Add(ada.PositionOf(mallory)!.Value);
        }
    }

    [Fact]
    public void In_a_fight_a_step_that_a_direct_stream_hides_is_shown_by_the_server()
    {
        var world = Yard.Start(() =>
            new()
            {
                Moves = new() { RewindMs = 200 },
                Spawn = Position.At(50, 50),
            }
        );
        var (ada, mallory) = (world.Join("Ada"), world.Join("Mallory"));
        world.Advance(seconds: 5);
        Assert.Equal(NeighbourPath.Direct, ada.ClientCore.FindNeighbour(mallory.Id)!.Path);
        var snapshots = 0;
        ada.Client.Arriving = (_, message) => snapshots += Received.Of(message).HasRecords ? 1 : 0;

        // She steps aside and back, while her stream says that she rests.
        var tick = (uint)mallory.ClientCore.Player.Tick + 4;
        mallory.Client.Batch(
            Envelopes.Write(Kind.Inputs, tick, [0, 0, 0, 0, 1, 127, 0, 0, 0, 1, 129, 0, 0, 0, 1, 0, 0, 0, 0])
        );
        world.Advance(seconds: 0.35);

        // A fourth snapshot marks her as suspected.
        Assert.InRange(snapshots, 3, 4);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(30)]
    [InlineData(60)]
    public void OnTick_runs_once_a_tick_and_sees_every_player_at_that_tick(int rateHz)
    {
        var world = new TestWorld(() => new Hopper { TickRateHz = rateHz });
        TestPlayer[] players =
        [
            world.Join("Ada"),
            world.Join("Bob", network: new() { LatencyMs = 200, JitterMs = 30 }),
        ];
        foreach (var player in players)
            player.Move(new HopInput(1, 0));
        world.Advance(seconds: 4);
        var before = world.Rows<Hopper.Tally>();

        world.Advance(seconds: 10);

        var after = world.Rows<Hopper.Tally>();
        Assert.Equal(2, after.Count);
        Assert.All(before.Zip(after), pair => Assert.Equal(10 * rateHz, pair.Second.Ticks - pair.First.Ticks));
        Assert.All(before.Zip(after), pair =>
            Assert.Equal(10 * rateHz, pair.Second.SingleSteps - pair.First.SingleSteps)
        );
    }

    [Theory]
    [InlineData(20, 130, 0)]
    [InlineData(10, 230, 0)]
    [InlineData(60, 70, 0)]
    [InlineData(20, 130, 0.2)]
    [InlineData(60, 70, 0.2)]
    [InlineData(20, 130, 0.2, false)]
    [InlineData(60, 70, 0.2, false)]
    public void A_hundred_taps_of_a_millisecond_count_a_hundred_times(
        int rateHz,
        int intervalMs,
        double loss,
        bool hasDatagrams = true
    )
    {
        var world = new TestWorld(() => new Hopper { TickRateHz = rateHz });
        var ada = world.Join("Ada", network: new() { Datagrams = hasDatagrams });
        world.Advance(seconds: 3);
        ada.Network = ada.Network with { Loss = loss };

        for (var tap = 0; tap < 100; tap++)
        {
            ada.Move(new HopInput(0, 1));
            world.Advance(seconds: 0.001);
            ada.Stop();
            world.Advance(intervalMs / 1_000.0);
        }

        world.Advance(seconds: 4);
        Assert.Equal((100, 100), (world.Rows<Hopper.Tally>()[0].Jumps, ada.State<HopState>().Jumps));
        // Datagrams repeat their inputs, so a loss need not make one late.
        if (loss == 0 || !hasDatagrams)
            Assert.Equal(loss > 0, ada.Corrections > 0);
    }

    [Fact]
    public void An_input_that_waits_in_the_socket_counts_in_the_tick_of_its_arrival()
    {
        Assert.Equal(Play(delayMs: 0), Play(delayMs: 40));

        // Eve's inputs arrive at each millisecond of a tick, so some just miss theirs.
        static List<int> Play(int delayMs)
        {
            var options = new TestWorldOptions
            {
                DatagramDelayMs = delayMs,
                Network = new() { LatencyMs = 10 },
            };
            var world = new TestWorld(() => new Hopper { TickRateHz = 20 }, options: options);
            var eve = RawClient.Join(world);
            eve.Send(Kind.Signal, new Signal { Type = SignalType.Offer });
            eve.Receive(Kind.Signal);
            List<int> steps = [];
            for (byte speed = 1; speed <= 50; speed++)
            {
                var tick = (uint)((world.NowMs / 50) + 1);
                eve.Connection.SendDatagram(Envelopes.Write(Kind.Inputs, tick, [0, 0, 0, 0, 1, speed, 0]));
                world.Advance(seconds: 0.101);
                steps.Add(BitConverter.ToInt32(eve.State));
            }

            Assert.Equal(50, steps.Distinct().Count());
            return steps;
        }
    }

    /// <summary>A late tap does this, if it runs after the correction that it has caused.</summary>
    [Fact]
    public void A_correction_that_spoils_the_prediction_of_a_resting_player_is_followed_by_another()
    {
        var world = new TestWorld(() => new Hopper { TickRateHz = 20 });
        var ada = world.Join("Ada");
        world.Advance(seconds: 3);
        var session = world.World(null).Sessions.Find(ada.Id)!;

        session.Seat.State[0]++;
        session.Inputs!.Correction.RequestAtOnce();
        world.World(null).Parts.Motion.Corrections.Send(world.NowMs);
        session.Seat.State[0]--;

        world.AdvanceUntil(() => ada.State<HopState>().X == 1);
        world.Advance(seconds: 2);
        Assert.Equal(0, ada.State<HopState>().X);
    }

    [Fact]
    public void A_late_call_runs_in_the_next_tick_and_never_overtakes_an_earlier_one()
    {
        var world = LineWorld.Start();
        var eve = RawClient.Join(world);
        eve.Walk(new(10), ticks: 10);

        eve.SendCall(1, "mark-here", new SetMark { Id = 1 }.ToArray(), eve.Tick - 8);
        eve.SendInputs(eve.Tick + 10, new(10), ticks: 10);
        eve.SendCall(2, "mark-here", new SetMark { Id = 2 }.ToArray(), eve.Tick + 6);
        eve.SendCall(3, "mark-here", new SetMark { Id = 3 }.ToArray(), eve.Tick + 2);
        world.Advance(seconds: 1);

        Assert.Equal(["100", "150", "150"], world.Rows<Mark>().Select(mark => mark.Text));
    }

    [Fact]
    public void After_a_long_stall_only_two_seconds_of_ticks_run()
    {
        var world = new TestWorld(() => new Hopper { TickRateHz = 20 });
        world.Join("Ada");
        var before = world.Rows<Hopper.Tally>()[0].Ticks;

        world.World(null).Parts.Ticks.RunUntil(world.NowMs + 60_000);

        Assert.Equal(before + 40, world.Rows<Hopper.Tally>()[0].Ticks);
    }

    [Fact]
    public void In_a_fight_a_linked_runner_is_refreshed_every_400_ms()
    {
        var world = Yard.Start(() =>
            new()
            {
                Moves = new() { RewindMs = 200 },
                Spawn = Position.At(10, 50),
            }
        );
        var (ada, mallory) = (world.Join("Ada"), world.Join("Mallory"));
        mallory.Move(new TopDownInput(20, 0));
        world.Advance(seconds: 5);
        List<long> refreshes = [];
        ada.Client.Arriving = (_, message) =>
        {
            if (Received.Of(message).HasRecords)
                refreshes.Add(world.NowMs);
        };

        world.Advance(seconds: 5);

        Assert.InRange(refreshes.Zip(refreshes.Skip(1), (one, next) => next - one).Max(), 400, 450);
    }

    internal readonly record struct HopState(int X, short Jumps, short WasDown);

    internal readonly record struct HopInput(sbyte X, byte Jump);

    /// <summary>Counts what its tick rule sees of each player.</summary>
    internal sealed partial class Hopper : Game
    {
        [Table]
        public partial record Tally([Key] PeerId Player, int X, int Ticks, int SingleSteps, int Jumps);

        public int TickRateHz { get; init; }

        protected override IMotion Motion => new Hopping { TickRateHz = TickRateHz };

        protected override void OnJoin(ReducerContext ctx) => Tallies.Put(new Tally(ctx.Sender, 0, 0, 0, 0));

        protected override void OnTick(ReducerContext ctx)
        {
            foreach (var tally in Tallies.Rows.ToArray())
            {
                var (x, jumps, _) = ctx.State<HopState>(tally.Player)!.Value;
                Tallies.Put(
                    new Tally(tally.Player, x, tally.Ticks + 1, tally.SingleSteps + (x == tally.X + 1 ? 1 : 0), jumps)
                );
            }
        }
    }

    private sealed class Hopping : Motion<HopState, HopInput>
    {
        protected override double ReachPerTick => 1;

        protected override HopState Start(PeerId peer) => default;

        protected override Position Position(in HopState state) => Egregore.Position.FromRaw(state.X, 0, 0);

        protected override HopState Step(HopState state, HopInput input) =>
            new(state.X + input.X, (short)(state.Jumps + (input.Jump > state.WasDown ? 1 : 0)), input.Jump);
    }
}
