using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests;

public sealed partial class PredictionLevelTests
{
    private static readonly Rally.Pad Right = new(Stick.Of(1, 0));

    [Fact]
    public void A_level_can_change_right_after_a_neighbour_has_left()
    {
        var world = new TestWorld<Orchard>();
        var (leaver, viewer) = (RawClient.Join(world), RawClient.Join(world));
        var main = world.World(null);
        var seats = main.Parts.Seats;
        world.AdvanceUntil(() => main.Parts.Motion.Bodies.Sees(seats.Find(viewer.Id)!, seats.Find(leaver.Id)!));

        leaver.Send(Kind.PeerLeave, new PeerLeave { Peer = leaver.Id });
        viewer.Send(Kind.Prediction, [(byte)PredictionLevel.None]);
        world.Advance(seconds: 1);

        Assert.Equal(PredictionLevel.None, main.Sessions.Find(viewer.Id)!.Prediction);
    }

    /// <summary>Each tick replaces a row and emits an event.</summary>
    internal sealed partial class Parade : Game
    {
        [Table(Durable = false)]
        public partial record Beat([Key] int Number);

        [Table]
        public partial record Cheer([Key] PeerId Player, int Count);

        [Event]
        public partial record Drum(int Number);

        public bool IsRollback { get; init; }

        protected override Netcode Netcode => IsRollback ? Netcode.Rollback : Netcode.Replicated;

        protected override IMotion Motion =>
            new TopDown
            {
                Speed = 3,
                TickRateHz = 30,
                Width = 60,
                Height = 60,
            };

        protected override void OnTick(ReducerContext ctx)
        {
            var number = Beats.Rows.FirstOrDefault()?.Number ?? 0;
            Beats.Delete(number);
            Beats.Put(new Beat(number + 1));
            ctx.Emit(new Drum(number + 1));
        }

        [Reducer(Predicted = true)]
        private void Clap(ReducerContext ctx) => Cheers.Put(new(ctx.Sender, (Cheers.Find(ctx.Sender)?.Count ?? 0) + 1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_client_predicts_its_own_seats_and_then_nothing_and_stays_in_control(bool isRollback)
    {
        var world = NewWorld(() => new Rally { IsRollback = isRollback });
        var ada = world.Join("Ada");
        var seat = ada.AddSeat("Cy");
        PredictionLevel[] levels =
        [
            PredictionLevel.Own,
            PredictionLevel.None,
            PredictionLevel.Own,
            PredictionLevel.Full,
        ];
        foreach (var level in levels)
        {
            SetLevel(world, ada, level);
            var (before, corrections) = (ada.Rows<Rally.Hero>().Select(hero => hero.At.X).ToList(), ada.Corrections);

            ada.Move(Right);
            seat.Move(Right);
            world.Advance(seconds: 0.07);
            Assert.Equal(level == PredictionLevel.None ? 0 : 2, Moved());
            world.Advance(seconds: 0.45);
            Assert.Equal(2, Moved());
            ada.Stop();
            seat.Move(default(Rally.Pad));
            world.Advance(seconds: 1);
            Assert.Equal(corrections, ada.Corrections);

            ada.Call(Rally.Calls.Hit(seat.Id));
            world.Advance(seconds: 0.3);
            Assert.Equal(world.Rows<Rally.Hero>(), ada.Rows<Rally.Hero>());

            int Moved() => ada.Rows<Rally.Hero>().Zip(before).Count(pair => pair.First.At.X > pair.Second);
        }

        Assert.Empty(world.Log);
    }

    [Theory]
    [InlineData(false, PredictionLevel.Own)]
    [InlineData(false, PredictionLevel.None)]
    [InlineData(true, PredictionLevel.Own)]
    [InlineData(true, PredictionLevel.None)]
    public void Walking_players_are_drawn_evenly(bool isRollback, PredictionLevel level)
    {
        var world = NewWorld(() => new Parade { IsRollback = isRollback });
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        ada.FrameMs = 20;
        SetLevel(world, ada, level);
        ada.Move(new TopDownInput(127, 0));
        bob.Move(new TopDownInput(127, 0));
        List<(double Own, double Other)> drawn = [];
        while (drawn.Count < 150)
        {
            world.Advance(seconds: 0.02);
            ada.RunFrame();
            drawn.Add((ada.ClientCore.Player.ShownAt(ada.Client.NowMs).X / 256, ada.Draws(bob)!.Value.X));
        }

        foreach (var (before, after) in drawn.Skip(50).Zip(drawn.Skip(51)))
        {
            Assert.InRange(after.Own - before.Own, 0.04, 0.08);
            Assert.InRange(after.Other - before.Other, 0.04, 0.08);
        }
    }

    [Theory]
    [InlineData(false, 1, false)]
    [InlineData(true, 2, false)]
    [InlineData(true, 3, false)]
    [InlineData(false, 4, true)]
    [InlineData(true, 5, true)]
    [InlineData(true, 6, true)]
    public void Changes_of_level_on_rough_lines_lose_and_double_nothing(bool isRollback, int seed, bool drops)
    {
        var world = new TestWorld(
            () => new Parade { IsRollback = isRollback },
            (ulong)seed,
            new() { Lines = TestLines.Rough }
        );
        var (ada, bob, random) = (world.Join("Ada"), world.Join("Bob"), new Random(seed));
        HashSet<PredictionLevel> levels = [];
        for (var turn = 0; turn < 100; turn++)
        {
            ada.Prediction.Fixed = (PredictionLevel)random.Next(3);
            (turn % 2 == 0 ? ada : bob).Move(new TopDownInput((sbyte)random.Next(-99, 100), 0));
            ada.BeginCall(Parade.Calls.Clap());
            world.Advance(random.NextDouble());
            ada.IsOffline = drops && turn % 9 == 1;
            levels.Add(ada.Prediction.Level);
            Assert.Single(ada.Rows<Parade.Beat>());
        }

        ada.Stop();
        bob.Stop();
        SetLevel(world, ada, PredictionLevel.Own);

        Assert.Equal(3, levels.Count);
        Assert.Equal(100, ada.Sees<Parade.Cheer>(ada.Id)!.Count);
        Assert.Equal(bob.Position.X, ada.Draws(bob)!.Value.X, tolerance: 0.01);
        Assert.Equal(ada.Position.X, bob.Draws(ada)!.Value.X, tolerance: 0.01);
        Assert.Equal(0, ada.ClientCore.Stats.ServerMessagesRefused);
        var drums = ada.Events<Parade.Drum>().Select(drum => drum.Number).Order().ToList();
        foreach (var cancelled in ada.CancelledEvents<Parade.Drum>())
            drums.Remove(cancelled.Number);
        Assert.Equal(drops ? drums.Distinct() : Enumerable.Range(drums[0], drums.Count), drums);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Linked_neighbours_see_a_slow_player_as_early_as_before(bool isRollback)
    {
        var world = NewWorld(() => new Rally { IsRollback = isRollback });
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.SetNetwork(ada, bob, new() { LatencyMs = 5 });
        SetLevel(world, ada, PredictionLevel.None);

        ada.Move(Right);
        world.AdvanceUntil(() => bob.Sees<Rally.Hero>(ada.Id)!.At.X > 10);
        Assert.All(world.Rows<Rally.Hero>(), hero => Assert.Equal(10, hero.At.X));

        SetLevel(world, ada, PredictionLevel.Full);
        bob.Move(Right);
        world.AdvanceUntil(() => ada.Sees<Rally.Hero>(bob.Id)!.At.X > 10);
        Assert.Contains(world.Rows<Rally.Hero>(), hero => hero.At.X == 10);
        Assert.Equal(0, bob.ClientCore.FindNeighbour(ada.Id)!.Contradictions);
    }

    [Fact]
    public void A_client_that_keeps_changing_its_level_gets_few_keyframes()
    {
        var world = NewWorld(() => new Parade { IsRollback = true });
        var mallory = world.Join("Mallory");
        for (var i = 0; i < 200; i++)
        {
            mallory.Client.Batch(Envelopes.Write(Kind.Prediction, 0, [(byte)(i % 2)]));
            world.Advance(seconds: 0.05);
        }

        Assert.InRange(world.World(null).Parts.Motion.Rollback!.Keyframes, 2, 5);
    }

    [Fact]
    public void An_overloaded_client_steps_down_and_returns_when_its_device_has_recovered()
    {
        var world = NewWorld(() => new Parade { IsRollback = true });
        var ada = world.Join("Ada");

        // The first second is a warm-up.
        Assert.Empty(Play(seconds: 1, slowdown: 40));
        Assert.Empty(Play(seconds: 20, slowdown: 1));
        ada.Prediction.Charge(frames: 1, passedMs: 3_000, busyMs: 3_000);
        Assert.Empty(Play(seconds: 5, slowdown: 1));
        Assert.Equal([PredictionLevel.Own, PredictionLevel.None], Play(seconds: 4, slowdown: 40));
        Assert.Empty(Play(seconds: 60, slowdown: 40));
        Assert.Equal([PredictionLevel.Own, PredictionLevel.Full], Play(seconds: 20, slowdown: 1));

        // Full prediction is just too much, and the level below it is cheap.
        Assert.Equal([PredictionLevel.Own], Play(seconds: 50, slowdown: 6));
        Assert.Equal(3, Play(seconds: 600, slowdown: 6).Count(level => level == PredictionLevel.Full));
        Assert.Equal([PredictionLevel.Full], Play(seconds: 11, slowdown: 1));

        List<PredictionLevel> Play(int seconds, int slowdown)
        {
            double[] costsMs = [5, 0.6, 0.3];
            List<PredictionLevel> changes = [];
            for (var quarter = 0; quarter < 4 * seconds; quarter++)
            {
                var level = ada.Prediction.Level;
                var costMs = costsMs[(int)level] * slowdown;
                var frames = (int)(250 / Math.Max(16, costMs + 4));
                ada.Prediction.Charge(frames, passedMs: 250, frames * costMs);
                world.Advance(seconds: 0.25);
                if (ada.Prediction.Level != level)
                    changes.Add(ada.Prediction.Level);
            }

            return changes;
        }
    }

    [Theory]
    [InlineData(40)]
    [InlineData(60)]
    [InlineData(90)]
    [InlineData(200)]
    [InlineData(1_000)]
    public void A_device_that_is_slower_than_the_room_stops_simulating_before_its_frames_grow(int tickCostMs)
    {
        var device = new SlowDevice(tickCostMs);

        device.PlayUntil(() => device.Player.Prediction.Level != PredictionLevel.Full);

        device.AssertFramesWereShort();
        device.Recover();
    }

    [Theory]
    [InlineData(10, false)]
    [InlineData(20, false)]
    [InlineData(40, true)]
    [InlineData(200, true)]
    [InlineData(1_000, true)]
    public void A_device_that_is_fixed_to_full_prediction_keeps_its_frames_short(int tickCostMs, bool skipsTicks)
    {
        var device = new SlowDevice(tickCostMs);
        var (ada, bob) = (device.Player, device.World.Join("Bob"));
        var (match, random) = (device.World.World(null).Parts.Motion.Rollback!, new Random(1));
        var (keyframes, lastTick) = (match.Keyframes, match.Recorder.Tick + (30 * 30));
        ada.Prediction.Fixed = PredictionLevel.Full;

        device.PlayUntil(() =>
        {
            bob.Move(new TopDownInput((sbyte)random.Next(-99, 100), 0));
            Assert.InRange(match.Recorder.Tick - ada.ClientCore.Rollback!.Replica.Tick, -30, skipsTicks ? 150 : 30);
            return match.Recorder.Tick > lastTick;
        });

        device.AssertFramesWereShort();
        Assert.Equal(skipsTicks, match.Keyframes > keyframes);
        Assert.DoesNotContain(device.World.Log, line => line.Contains("checksum", StringComparison.Ordinal));
        device.Recover();
    }

    [Fact]
    public void A_device_that_keeps_up_with_confirmed_ticks_misses_no_event_when_it_steps_down()
    {
        var device = new SlowDevice(tickCostMs: 20);

        device.PlayUntil(() => device.Player.Prediction.Level != PredictionLevel.Full);
        device.Recover();

        var drums = device.Player.Events<Parade.Drum>().Select(drum => drum.Number).Distinct().Order().ToList();
        Assert.Equal(Enumerable.Range(drums[0], drums.Count), drums);
    }

    [Fact]
    public void A_replica_that_has_skipped_ticks_is_replaced_even_if_the_server_missed_the_request()
    {
        var device = new SlowDevice(tickCostMs: 200);
        var (ada, requests) = (device.Player, 0);
        ada.Client.Filter = (_, message, send) =>
        {
            EnvelopeCodec.TryRead(message, out var envelope);
            if (envelope.Header.Kind != Kind.Prediction || ++requests > 2)
                send(message);
        };

        device.PlayUntil(() => requests == 2);

        device.Recover();
    }

    [Fact]
    public void A_client_that_keeps_desyncing_steps_down_for_good_and_plays_on()
    {
        var world = new TestWorld(() => new Parade { IsRollback = true }, 1, new() { Lines = TestLines.Rough });
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        var (connection, match) = (ada.Client.Connection, world.World(null).Parts.Motion.Rollback!);
        List<string> problems = [];
        ada.Prediction.Limited += problems.Add;
        Miscompute(ada, () => true);

        world.AdvanceUntil(() => ada.Prediction.Level == PredictionLevel.Own, secondsMax: 12);
        var keyframes = match.Keyframes;
        Charge(seconds: 120, busyShare: 0);
        ada.Prediction.Fixed = PredictionLevel.Full;
        ada.Move(new TopDownInput(127, 0));
        ada.Call(Parade.Calls.Clap());
        world.Advance(seconds: 3);
        ada.Stop();
        world.Advance(seconds: 3);

        Assert.Equal((PredictionLevel.Own, keyframes), (ada.Prediction.Level, match.Keyframes));
        Assert.Equal([ada.Prediction.Problem!], problems);
        Assert.Contains("differed from the server's 5 times", problems[0], StringComparison.Ordinal);
        Assert.Contains(world.Log, line => line.Contains("differed from the server's", StringComparison.Ordinal));
        Assert.Same(connection, ada.Client.Connection);
        Assert.Equal(1, bob.Sees<Parade.Cheer>(ada.Id)!.Count);
        Assert.Equal(ada.Position.X, bob.Draws(ada)!.Value.X, tolerance: 0.01);
        Assert.Equal((PredictionLevel.Full, null), (bob.Prediction.Level, bob.Prediction.Problem));

        // The budget still works below the limit.
        ada.Prediction.Fixed = null;
        Charge(seconds: 4, busyShare: 1);
        Assert.Equal(PredictionLevel.None, ada.Prediction.Level);
        Charge(seconds: 120, busyShare: 0);
        Assert.Equal((PredictionLevel.Own, keyframes), (ada.Prediction.Level, match.Keyframes));

        void Charge(int seconds, double busyShare)
        {
            for (var quarter = 0; quarter < 4 * seconds; quarter++)
            {
                ada.Prediction.Charge(frames: 5, passedMs: 250, busyShare * 250);
                world.Advance(seconds: 0.25);
            }
        }
    }

    [Fact]
    public void A_misprediction_while_a_recovered_match_waits_for_its_players_is_corrected()
    {
        var world = NewWorld(() => new Parade { IsRollback = true });
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        ada.Prediction.Fixed = PredictionLevel.Own;
        world.Advance(seconds: 3);
        world.StopServer(kill: true);
        bob.IsOffline = true;
        world.StartServer();
        world.Advance(seconds: 3);
        Assert.True(ada.IsConnected);

        var seat = ada.ClientCore.Cache.Predictor.Seats[0];
        seat.Stepped = _ => Spoil(seat.Now);
        world.Advance(seconds: 1);
        seat.Stepped = null;
        world.Advance(seconds: 15);

        Assert.Equal(world.PositionOf(ada.Id), ada.Position);
    }

    [Fact]
    public void Rare_desyncs_are_only_repaired()
    {
        var world = NewWorld(() => new Parade { IsRollback = true });
        var ada = world.Join("Ada");
        var (replica, desyncs) = (ada.ClientCore.Rollback!.Replica, 0);
        replica.Compared += isEqual => desyncs += isEqual ? 0 : 1;
        Miscompute(ada, () => replica.Tick % (20 * 30) == 0);

        world.AdvanceUntil(() => desyncs == 8, secondsMax: 200);

        Assert.Equal(PredictionLevel.Full, ada.Prediction.Limit);
    }

    [Fact]
    public void In_a_replicated_world_corrections_keep_a_miscomputing_client_in_place_without_a_penalty()
    {
        var world = NewWorld(() => new Parade());
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        var seat = ada.ClientCore.Cache.Predictor.Seats[0];
        seat.Stepped += _ => Spoil(seat.Now);

        for (var second = 0; second < 60; second++)
        {
            ada.Move(new TopDownInput(0, (sbyte)(second % 2 == 0 ? 127 : -127)));
            world.Advance(seconds: 1);
            Assert.Equal(world.PositionOf(ada.Id)!.Value.X, ada.Position.X, tolerance: 0.1);
        }

        Assert.InRange(ada.Corrections, 100, 600);
        Assert.Equal(PredictionLevel.Full, ada.Prediction.Level);
        Assert.Contains(world.Log, line => line.Contains("corrected all the time", StringComparison.Ordinal));
        Assert.Null(world.Server!.Services.Reputation.FindPenalty(ada.Id, world.NowMs));
        Assert.Equal(0, bob.ClientCore.Stats.Votes + bob.ClientCore.FindNeighbour(ada.Id)!.Contradictions);
    }

    private static void Miscompute(TestPlayer player, Func<bool> isWrong)
    {
        var replica = player.ClientCore.Rollback!.Replica;
        replica.Differed = null;
        replica.Stepped += (_, state, _) =>
        {
            if (isWrong())
                Spoil(state);
        };
    }

    /// <summary>Moves a body by the least amount, as a step with another rounding would.</summary>
    private static void Spoil(byte[] state) => MemoryMarshal.AsRef<int>(state.AsSpan())++;

    private static TestWorld NewWorld(Func<Game> game) => new(game, 1, new() { Network = new() { LatencyMs = 60 } });

    private static void SetLevel(TestWorld world, TestPlayer player, PredictionLevel level)
    {
        player.Prediction.Fixed = level;
        world.Advance(seconds: 5);
        Assert.Equal(level, player.Prediction.Level);
    }

    /// <summary>A player whose frames last as long as their ticks take. Messages wait for the next frame.</summary>
    private sealed class SlowDevice : TimeProvider
    {
        private const int DrawingMs = 16;

        private readonly Queue<byte[]> _waiting = [];
        private int _tickCostMs;
        private long _nowMs;
        private long _longestFrameMs;

        public SlowDevice(int tickCostMs)
        {
            (Player, _tickCostMs) = (World.Join("Ada"), tickCostMs);
            Player.FrameMs = TimeSpan.FromDays(1).TotalMilliseconds;
            Player.ClientCore.Cache.Db.Meter.Clock = this;
            Player.ClientCore.Rollback!.Replica.Stepped += (player, _, _) =>
                _nowMs += player == Player.Id ? _tickCostMs : 0;
            Player.Client.Drops = message =>
            {
                _waiting.Enqueue(message);
                return true;
            };
        }

        public TestWorld World { get; } =
            new(
                () => new Parade { IsRollback = true },
                1,
                new()
                {
                    Network = new()
                    {
                        LatencyMs = 60,
                        Datagrams = false,
                        DirectLinks = false,
                    },
                }
            );

        public TestPlayer Player { get; }

        public override long TimestampFrequency => 1_000;

        public override long GetTimestamp() => _nowMs;

        public void PlayUntil(Func<bool> isDone)
        {
            for (var frames = 0; !isDone(); frames++)
            {
                Assert.InRange(frames, 0, 2_000);
                var startMs = _nowMs;
                while (_waiting.TryDequeue(out var message))
                    Player.ClientCore.ReceiveServer(message, Player.Client.NowMs);
                Player.RunFrame();
                var busyMs = _nowMs - startMs;
                _nowMs += DrawingMs;
                _longestFrameMs = Math.Max(_longestFrameMs, busyMs);
                Player.Prediction.Charge(frames: 1, busyMs + DrawingMs, busyMs);
                World.Advance((busyMs + DrawingMs) / 1_000.0);
            }
        }

        /// <summary>A burst of catching up, and one rollback by a round trip.</summary>
        public void AssertFramesWereShort() => Assert.InRange(_longestFrameMs, 1, 250 + (6 * _tickCostMs));

        /// <summary>The device becomes fast, and must simulate again in the same connection.</summary>
        public void Recover()
        {
            var (connection, tick) = (Player.Client.Connection, World.World(null).Parts.Motion.Rollback!.Recorder.Tick);
            (_tickCostMs, Player.Prediction.Fixed) = (0, PredictionLevel.Full);
            PlayUntil(() => Player.ClientCore.Rollback?.Replica.ConfirmedTick > tick + 90);
            Assert.True(Player.ClientCore.Rollback!.Replica.Tick > Player.ClientCore.Rollback.Replica.ConfirmedTick);
            Assert.Same(connection, Player.Client.Connection);
        }
    }
}
