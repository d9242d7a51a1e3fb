using System.Reflection;
using Egregore.Protocol;
using Egregore.Server.Core.Rollback;
using Egregore.Testing;
using Egregore.World.Rollback;

namespace Egregore.Server.Core.Tests.Rollback;

/// <summary>
/// Rollback rooms. In all of these tests, a client whose confirmed state differs from the server's throws.
/// </summary>
public sealed class RollbackTests
{
    private static readonly TestNetwork Bad = new()
    {
        LatencyMs = 40,
        JitterMs = 30,
        Loss = 0.05,
    };

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void Clients_compute_the_state_of_the_server_from_one_keyframe(bool hasLinks, bool hasDatagrams)
    {
        var world = Rink.Start(network: Bad with { DirectLinks = hasLinks, Datagrams = hasDatagrams });
        TestPlayer[] players = [world.Join("Ada"), world.Join("Bob"), world.Join("Cay")];
        Play(world, seconds: 20);

        AssertAgree(world);
        Assert.Equal(players.Length, HostOf(world).Keyframes);
        Assert.All(players, player => Assert.InRange(player.ClientCore.Rollback!.Rollbacks, 20, int.MaxValue));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_slow_line_gets_no_backlog_of_keyframes_or_of_patches(bool isDiskFull)
    {
        var world = Rink.Start(() => new Rink { PrizeTicks = 2 }, new() { DownKilobitsPerSecond = 256 });
        var ada = world.Join("Ada");
        world.Call(Rink.Calls.Fill(count: 100));
        world.Advance(seconds: 2);
        (world.IsDiskFull, world.ExpectsExceptions) = (isDiskFull, true);
        for (var tick = 0; tick < 1_200; tick++)
        {
            if (!isDiskFull)
                world.Call(Rink.Calls.Repaint());
            world.Advance(seconds: 1 / 60.0);
        }

        world.IsDiskFull = false;
        world.Advance(seconds: 25);
        var behindTicks = HostOf(world).Recorder.Tick - ada.ClientCore.Rollback!.Replica.ConfirmedTick;
        Assert.InRange(behindTicks, 0, 60);
    }

    [Fact]
    public void Matches_survive_loss_stalls_reloads_and_kills() => Assert.All([1, 2, 3, 4, 5], PlayMatch);

    [Fact]
    [Trait("Suite", "Soak")]
    public void A_thousand_matches_survive_loss_stalls_reloads_and_kills() => Soak.ForSeeds(1_000, PlayMatch);

    [Fact]
    [Trait("Suite", "Full")]
    public void Sixteen_players_link_to_each_other()
    {
        var world = Rink.Start();
        for (var i = 0; i < 16; i++)
            world.Join($"Player {i}");
        world.Advance(seconds: 15);

        Assert.All(world.Players, player => Assert.Equal(15, CountLinks(player)));
        Assert.Throws<InvalidOperationException>(() => world.Join("One more"));
    }

    [Theory]
    [Trait("Suite", "Full")]
    [InlineData(true)]
    [InlineData(false)]
    public void Thirty_two_players_agree_with_at_most_fifteen_links_each(bool hasLinks)
    {
        var world = Rink.Start(() => new Rink { Seats = 32 }, Bad with { DirectLinks = hasLinks });
        for (var i = 0; i < 32; i++)
            world.Join($"Player {i}");
        var links = new int[32];
        for (var second = 0; second < 30; second++)
        {
            Play(world, seconds: 1, calls: false);
            links = [.. world.Players.Select(CountLinks)];
            Assert.InRange(links.Max(), 0, 15);
        }

        AssertAgree(world);
        Assert.InRange(links.Min(), hasLinks ? 10 : 0, hasLinks ? 15 : 0);
        Assert.Equal(32, HostOf(world).Keyframes);
        Assert.Throws<InvalidOperationException>(() => world.Join("One more"));
    }

    [Fact]
    public void Players_far_apart_see_each_other_and_link()
    {
        var world = Rink.Start(() => new Rink { Size = 5_000 });
        var ada = world.Join("Ada");
        ada.Call(Rink.Calls.Travel(4_000));
        var (bob, eve) = (world.Join("Bob"), world.Spectate("Eve"));
        world.Advance(seconds: 10);

        Assert.Equal(Position.At(4_000, 10), bob.PositionOf(ada.Id));
        Assert.Equal(Position.At(4_000, 10), eve.PositionOf(ada.Id));
        Assert.Equal(Client.Core.NeighbourPath.Direct, Assert.Single(bob.ClientCore.Neighbours).Path);
    }

    private static void PlayMatch(int seed)
    {
        var world = Rink.Start(() => new Rink { PrizeTicks = 50 }, Bad, (ulong)seed);
        for (var i = 0; i < 3; i++)
            world.Join($"Player {i}");
        for (var round = 0; round < 4; round++)
        {
            Play(world, seconds: 2);
            var player = world.Players[world.Random.Next(3)];
            switch (world.Random.Next(4))
            {
                case 0:
                    player.Reload();
                    break;
                case 1:
                    world.Restart();
                    break;
                case 2:
                    player.IsOffline = true;
                    Play(world, world.Random.Next(6));
                    player.IsOffline = false;
                    break;
                default:
                    player.FrameMs = 1_500;
                    Play(world, seconds: 3);
                    player.FrameMs = 1_000.0 / 60;
                    break;
            }

            world.AdvanceUntil(() => world.Players.All(one => one.IsConnected), secondsMax: 60);
        }

        AssertAgree(world);
        var replay = world.LoadReplay(world.Players[0].FetchReplay());
        replay.Advance(seconds: 1_000);
        Assert.Equal(world.Rows<Rink.Mark>(), replay.Rows<Rink.Mark>());
        // Each prize was paid once, whichever ticks a kill has lost.
        world.AdvanceUntil(() => PuckOf(world).Ticks % 50 == 25);
        Assert.Equal(PuckOf(world).Ticks / 50, world.Rows<Rink.Prize>()[0].Paid);
    }

    [Fact]
    public void The_log_says_when_a_stored_match_cannot_go_on()
    {
        var factor = 31;
        var world = Rink.Start(() => new Rink { Factor = factor });
        world.Join("Ada").Move(new TopDownInput(20, 0));
        world.Advance(seconds: 3);

        factor = 37;
        world.Restart();

        Assert.Contains(world.Log, line => line.Contains("the rules have changed", StringComparison.Ordinal));
    }

    [Fact]
    public void A_killed_server_continues_from_the_last_stored_tick()
    {
        var world = Rink.Start();
        var ada = world.Join("Ada");
        ada.Call(Rink.Calls.Place(7));
        ada.Move(new TopDownInput(20, 0));
        world.Advance(seconds: 14.5);
        var (before, position) = (PuckOf(world), world.PositionOf(ada.Id)!.Value);
        world.Restart();

        Assert.InRange(PuckOf(world).Ticks, before.Ticks - 61, before.Ticks);
        Assert.Contains(world.Rows<Rink.Mark>(), mark => mark.Value == 7);
        ada.Stop();
        world.AdvanceUntil(() => ada.IsConnected);
        Assert.InRange(world.PositionOf(ada.Id)!.Value.DistanceTo(position), 0, 1.5);
        AssertAgree(world);
    }

    [Theory]
    [InlineData(4, 0)]
    [InlineData(14, 4)]
    public void After_a_restart_the_match_waits_ten_seconds_for_its_players(int awaySeconds, int playedSeconds)
    {
        var (world, ada, bob) = StartPair();
        bob.IsOffline = true;
        world.Restart();
        var ticks = PuckOf(world).Ticks;
        world.Advance(awaySeconds);
        Assert.True(ada.IsConnected);
        Assert.Equal(playedSeconds, (PuckOf(world).Ticks - ticks) / 60.0, tolerance: playedSeconds / 10.0);

        bob.IsOffline = false;
        world.AdvanceUntil(() => bob.IsConnected);
        Play(world, seconds: 2);
        AssertAgree(world);
    }

    [Fact]
    public void A_room_without_players_does_not_run_its_tick_rule()
    {
        var (world, ada, bob) = StartPair();
        ada.Leave();
        bob.Leave();
        world.Advance(seconds: 1);
        var ticks = PuckOf(world).Ticks;
        world.Advance(seconds: 5);
        world.Join("Cy");

        Assert.InRange(PuckOf(world).Ticks - ticks, 0, 20);
    }

    [Fact]
    public void A_held_event_of_a_short_outage_plays_when_the_player_is_back()
    {
        var (world, ada, bob) = StartPair();
        ada.IsOffline = true;
        bob.Move(new TopDownInput(0, 9));
        world.Advance(seconds: 0.5);
        ada.IsOffline = false;
        world.Advance(seconds: 3);

        Assert.Equal(bob.Events<Rink.Bell>(), ada.Events<Rink.Bell>());
        Assert.Contains(new Rink.Bell(9), ada.Events<Rink.Bell>());
        Assert.Empty(world.Log);
    }

    [Fact]
    public void A_crash_does_not_take_back_a_held_event_that_has_played()
    {
        var (world, ada, bob) = StartPair();
        foreach (var turn in new sbyte[] { 42, -42, 85, -85, 127 })
        {
            bob.Move(new TopDownInput(0, turn));
            world.AdvanceUntil(() => ada.Events<Rink.Bell>().Contains(new Rink.Bell(turn)));
            world.Restart();
            Assert.Equal(turn, world.Rows<Rink.Mark>().Single(mark => mark.Id == -1).Value);
            world.Advance(seconds: 5.2);
        }
    }

    [Fact]
    public void Prediction_stops_while_the_server_is_away()
    {
        var world = Rink.Start();
        var ada = world.Join("Ada");
        world.Advance(seconds: 1);
        var ticks = PuckOf(world).Ticks;
        world.StopServer(kill: true);
        world.Advance(seconds: 5);

        Assert.InRange(ada.Rows<Rink.Puck>()[0].Ticks - ticks, 40, 60);
    }

    [Fact]
    public void A_predicted_call_shows_in_the_next_frame_and_its_event_plays_once()
    {
        var (world, ada, bob) = StartPair();
        bob.Move(new TopDownInput(50, 0));
        var call = ada.BeginCall(Rink.Calls.Place(7));
        world.Advance(seconds: 0.02);
        Assert.Single(ada.Rows<Rink.Mark>());
        Assert.Empty(world.Rows<Rink.Mark>());
        call.Wait();
        Play(world, seconds: 2, calls: false);

        Assert.All([ada, bob], player => Assert.Single(player.Events<Rink.Ping>()));
        Assert.Empty(ada.CancelledEvents<Rink.Ping>());
    }

    [Fact]
    public void A_call_whose_arguments_are_larger_than_its_changes_reaches_others_as_those_changes()
    {
        var (world, eve, ada) = StartPair();
        var bytes = 0;
        ada.Client.Arriving = (_, message) => bytes += message.Length;

        eve.Call(Rink.Calls.Sign(new string('e', 4_000)));
        world.Advance(seconds: 1);

        Assert.All([eve, ada], player => Assert.Equal('e', player.Sees<Rink.Mark>(1)!.Value));
        Assert.InRange(bytes, 1, 2_000);
    }

    [Fact]
    public void The_loser_of_a_race_has_its_call_and_its_event_rolled_back()
    {
        var (world, ada, bob) = StartPair();
        var first = ada.BeginCall(Rink.Calls.Place(7));
        world.Advance(seconds: 0.02);
        var second = bob.BeginCall(Rink.Calls.Place(7));
        first.Wait();
        Assert.Throws<ReducerRejectedException>(second.Wait);
        world.Advance(seconds: 1);

        Assert.Equal(ada.Id, Assert.Single(bob.Rows<Rink.Mark>()).Player);
    }

    [Fact]
    public void An_input_that_the_server_never_got_cancels_its_events_and_a_held_one_never_plays()
    {
        var (world, ada, bob) = StartPair();
        ada.Client.Filter = (to, message, send) =>
        {
            if (!to.IsNone)
                send(message);
        };
        ada.Move(new TopDownInput(0, 9));
        world.Advance(seconds: 0.1);
        Assert.Equal([new Rink.Turn(9)], bob.Events<Rink.Turn>().Distinct());
        world.Advance(seconds: 2);

        Assert.Equal(bob.Events<Rink.Turn>(), bob.CancelledEvents<Rink.Turn>());
        Assert.Empty(bob.Events<Rink.Bell>());
        Assert.InRange(bob.ClientCore.FindNeighbour(ada.Id)!.Contradictions, 1, int.MaxValue);
    }

    [Fact]
    public void A_held_event_plays_once_its_tick_is_confirmed()
    {
        var (world, ada, bob) = StartPair();
        ada.Move(new TopDownInput(0, 9));
        world.AdvanceUntil(() => bob.Events<Rink.Turn>().Count > 0);
        Assert.Empty(bob.Events<Rink.Bell>());
        world.Advance(seconds: 0.3);

        Assert.All([ada, bob], player => Assert.Equal([new Rink.Bell(9)], player.Events<Rink.Bell>()));
    }

    [Fact]
    public void A_secret_stays_on_the_server_and_its_public_result_arrives()
    {
        const int Card = 0x5EC2E7AB;
        var (world, ada, bob) = StartPair();
        List<byte> received = [];
        bob.Client.Arriving = (_, message) => received.AddRange(message);
        ada.Call(Rink.Calls.Choose(Card));
        Assert.Single(ada.Rows<Rink.Mark>());
        world.Advance(seconds: 0.5);

        Assert.Equal(Card, ada.Sees<Rink.Hand>(ada.Id)!.Card);
        Assert.Single(bob.Rows<Rink.Mark>());
        Assert.All([ada, bob], player => Assert.Single(player.Events<Rink.Ping>()));
        Assert.Equal(-1, received.ToArray().AsSpan().IndexOf(BitConverter.GetBytes(Card)));
        Assert.Empty(bob.Rows<Rink.Hand>());
        // One counter is that of the marks. The other would reveal how many rows the private table has had.
        Assert.Equal(1, bob.ClientCore.Cache.Db.Find("$memory_keys")!.Count);
    }

    [Fact]
    public void A_trigger_that_draws_a_secret_number_reaches_clients_as_a_patch()
    {
        var (world, ada, bob) = StartPair();
        ada.Move(new TopDownInput(127, 0));
        world.Advance(seconds: 4);

        Assert.InRange(Assert.Single(bob.Rows<Rink.Mark>()).Value, 1_000, 1_999);
        AssertAgree(world);
        Assert.Equal(2, HostOf(world).Keyframes);
    }

    [Fact]
    public void A_tick_rule_that_uses_a_secret_still_agrees_and_the_log_says_what_to_write()
    {
        var world = Rink.Start(() => new Rink { ReadsSecretInTick = true });
        world.Join("Ada");
        Play(world, seconds: 4);

        AssertAgree(world);
        Assert.Equal(1, HostOf(world).Keyframes);
        Assert.Contains("OnTick has used ctx.Random", Assert.Single(world.Log), StringComparison.Ordinal);
    }

    [Fact]
    public void A_client_whose_checksum_differs_loads_a_keyframe_and_names_the_row()
    {
        var (world, ada, _) = StartPair();
        List<StateDifference> differences = [];
        ada.ClientCore.Rollback!.Replica.Differed = differences.Add;
        Corrupt(ada, 5, new Rink.Mark(5, default, 55));
        world.Advance(seconds: 2);

        Assert.Contains("Value = 55", Assert.Single(differences).ToString(), StringComparison.Ordinal);
        Assert.Contains(world.Log, line => line.Contains("differed from the server's", StringComparison.Ordinal));
        AssertAgree(world);
    }

    [Fact]
    public void A_client_also_reports_a_desync_that_has_ended_before_the_keyframe()
    {
        var (world, ada, _) = StartPair();
        var replica = ada.ClientCore.Rollback!.Replica;
        List<StateDifference> differences = [];
        replica.Differed = differences.Add;
        Corrupt(ada, 0, new Rink.Prize(0, 55));
        world.AdvanceUntil(() => replica.State == ReplicaState.Desynchronized);
        world.Call(Rink.Calls.Pay());
        world.Advance(seconds: 2);

        Assert.Contains("checksum differed", Assert.Single(differences).ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_test_that_repeats_every_tick_names_the_field_that_is_not_deterministic()
    {
        var world = new TestWorld(() => new Rink { KeepsStateInField = true }, 1, new() { ChecksDeterminism = true });
        var failure = Assert.Throws<InvalidOperationException>(() =>
        {
            world.Join("Ada");
            world.Advance(seconds: 0.2);
        });

        Assert.StartsWith("Puck.Sum is not deterministic", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_rival_is_not_drawn_beyond_the_newest_tick_when_prediction_has_to_wait()
    {
        var (world, ada, bob) = StartPair();
        bob.Move(new TopDownInput(127, 0));
        world.Advance(seconds: 0.5);
        ada.IsOffline = true;
        var track = ada.ClientCore.FindNeighbour(bob.Id)!.Track;

        for (var frame = 0; frame < 90; frame++, world.Advance(seconds: 1.0 / 60))
        {
            var newest = track.PositionAt(ada.ClientCore.Rollback!.Replica.Tick);
            Assert.InRange(ada.Draws(bob)!.Value.X, 0, newest.X + 0.01);
        }
    }

    [Fact]
    public void A_late_joiner_loads_a_state_that_takes_several_messages()
    {
        var (world, ada, _) = StartPair();
        for (var i = 0; i < 4; i++)
            ada.Call(Rink.Calls.Fill(500));

        Assert.Equal(2_000, world.Join("Cay").Rows<Rink.Mark>().Count);
        AssertAgree(world);
    }

    [Fact]
    public void A_spectator_gets_the_replicated_view_which_rests_while_all_clients_simulate()
    {
        var (world, ada, _) = StartPair();
        var snapshots = world.World(null).Parts.Motion.Bodies.Interest;
        var first = snapshots.Number;
        ada.Move(new TopDownInput(20, 0));
        world.Advance(seconds: 2);
        ada.Move(new TopDownInput(0, 0));
        Assert.InRange(snapshots.Number - first, 7u, 9u);

        var eve = world.Spectate("Eve");
        ada.Call(Rink.Calls.Place(7));
        first = snapshots.Number;
        world.Advance(seconds: 1);

        Assert.InRange(snapshots.Number - first, 19u, 21u);
        Assert.Null(eve.ClientCore.Rollback);
        Assert.Single(eve.Rows<Rink.Mark>());
        Assert.Single(eve.Events<Rink.Ping>());
        Assert.Equal(world.PositionOf(ada.Id), eve.PositionOf(ada));
    }

    [Fact]
    public void The_server_corrects_a_forged_stream_at_once_and_the_viewer_ignores_it()
    {
        var (world, mallory, bob) = StartPair();
        // Mallory tells Bob that she is running, and tells the server that she is standing still.
        var errors = new List<float>();
        for (var frame = 0; frame < 120; frame++, world.Advance(seconds: 1.0 / 60))
        {
            var tick = (uint)mallory.ClientCore.Player.Tick;
            var forged = Envelopes.Write(Kind.Inputs, tick, [0, 0, 0, 0, 1, 127, 0, 0, 0]);
            mallory.Client.SendLink(bob.Id, Client.Core.LinkChannel.Motion, forged);
            errors.Add(bob.Rows<Rink.Puck>()[0].X);
        }

        // The puck moves 0.1 in each forged tick. Waiting for a regular confirmation would let it reach 1.5.
        Assert.InRange(errors.Max(), 0.1, 0.9);
        Assert.Equal(0, errors[^1]);
        Assert.Equal(Client.Core.ExchangeState.Distrusted, bob.ClientCore.FindNeighbour(mallory.Id)!.Exchange);
    }

    [Fact]
    public void Forged_digests_change_no_result_and_get_one_keyframe_a_second()
    {
        var (world, mallory, _) = StartPair();
        mallory.Client.Filter = (_, message, send) =>
        {
            EnvelopeCodec.TryRead(message, out var view);
            if (view.Header.Kind == Kind.RollbackInputs)
            {
                var forged = view.Payload.ToArray();
                forged[5] = (byte)ReplicaState.Desynchronized;
                for (var i = 6; i < InputDigest.SizeOf(forged); i++)
                    forged[i] = (byte)world.Random.Next(256);
                message = Envelopes.Write(Kind.RollbackInputs, view.Header.Sequence, forged);
            }

            send(message);
        };
        Play(world, seconds: 5);

        Assert.InRange(HostOf(world).Keyframes - 2, 3, 6);
        AssertAgree(world);
    }

    [Fact]
    public void A_smoothed_field_is_drawn_within_the_last_tick_of_a_long_frame()
    {
        var (world, ada, _) = StartPair(new TestNetwork { LatencyMs = 50, DirectLinks = false });
        ada.FrameMs = 70;
        ada.Smoothed<Rink.Puck, int>();
        world.Advance(seconds: 3);
        ada.Move(new TopDownInput(127, 0));
        world.Advance(seconds: 0.5);

        for (var frame = 0; frame < 10; frame++)
        {
            var before = ada.Rows<Rink.Puck>()[0];
            world.AdvanceUntil(() => ada.Rows<Rink.Puck>()[0].Ticks > before.Ticks + 1);
            var now = ada.Rows<Rink.Puck>()[0];
            var step = (now.X - before.X) / (now.Ticks - before.Ticks);
            Assert.InRange((now.X - ada.Smoothed<Rink.Puck, int>()[0].X) / step, 0, 1.01);
        }
    }

    [Fact]
    public void A_smoothed_field_glides_over_a_rollback()
    {
        var (world, ada, bob) = StartPair(new TestNetwork { LatencyMs = 50, DirectLinks = false });
        var (drawn, simulated) = (new List<float>(), new List<float>());
        bob.Smoothed<Rink.Puck, int>();
        ada.Move(new TopDownInput(127, 0));
        for (var frame = 0; frame < 60; frame++, world.Advance(seconds: 1.0 / 60))
        {
            drawn.Add(bob.Smoothed<Rink.Puck, int>()[0].X);
            simulated.Add(bob.Rows<Rink.Puck>()[0].X);
        }

        Assert.InRange(LongestStep(simulated), 0.6, 1);
        Assert.InRange(LongestStep(drawn), 0.1, 0.3);
        Assert.Equal(simulated[^1], drawn[^1], tolerance: 0.25);

        static float LongestStep(List<float> path) => path.Zip(path.Skip(1), (from, to) => Math.Abs(to - from)).Max();
    }

    [Theory]
    [InlineData(30, 0, 0)]
    [InlineData(120, 60, 70)]
    public void Input_delay_grows_with_the_depth_of_rollbacks(int latencyMs, int delayMsMin, int delayMsMax)
    {
        var (world, ada, _) = StartPair(new TestNetwork { LatencyMs = latencyMs, DirectLinks = false });
        Play(world, seconds: 15, calls: false);

        Assert.InRange(ada.ClientCore.Rollback!.InputDelayMs, delayMsMin, delayMsMax);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_player_who_changes_its_input_in_each_tick_costs_others_a_datagram_and_no_input_delay(bool hasLinks)
    {
        const int Ticks = 600;
        var (world, ada, bob) = StartPair(new TestNetwork { LatencyMs = 75, DirectLinks = hasLinks });
        if (hasLinks)
            world.SetNetwork(ada, bob, new TestNetwork { LatencyMs = 10 });
        var mallory = world.Join("Mallory", network: new TestNetwork { LatencyMs = 75, DirectLinks = false });
        for (var i = 0; i < 60; i++, world.Advance(seconds: 0.25))
            bob.Move(new TopDownInput(0, (sbyte)(i % 2 * 9)));
        var (delayMs, confirmations) = (ada.ClientCore.Rollback!.InputDelayMs, 0);
        ada.Client.Arriving = (from, message) =>
        {
            EnvelopeCodec.TryRead(message, out var envelope);
            confirmations += from.IsNone && envelope.Header.Kind is Kind.Confirmation or Kind.Snapshot ? 1 : 0;
        };

        for (var tick = 0; tick < Ticks; tick++, world.Advance(seconds: 1.0 / 60))
            mallory.Move(new TopDownInput((sbyte)(tick % 2 == 0 ? 42 : -42), 0));

        Assert.InRange(ada.ClientCore.Rollback.InputDelayMs, 0, hasLinks ? 0 : delayMs + 5);
        Assert.InRange(confirmations, Ticks / 2, Ticks);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void Skirmish_runs_with_its_bots_doors_and_crates()
    {
        var world = new TestWorld(() => new Skirmish(), 1, new() { Network = Bad });
        TestPlayer[] players = [world.Join("Ada"), world.Join("Bob")];
        for (var i = 0; i < 200; i++, world.Advance(seconds: 0.2))
        {
            var run = new TopDownInput((sbyte)(i % 2 == 0 ? 127 : -127), (sbyte)(world.Random.Next(255) - 127));
            players[i % 2].Move(run with { Aim = (byte)world.Random.Next(256), Buttons = TopDownButtons.Primary });
            players[i % 2].Move(run);
        }

        Assert.Equal(2, HostOf(world).Keyframes);
        Assert.All(players, player =>
            Assert.Equal(ReplicaState.Synchronized, player.ClientCore.Rollback!.Replica.State)
        );
        Assert.All(players, player => Assert.Contains(player.Events<Injuries.Hit>(), hit => hit.IsKill));
        var bot = world.Rows<Teams.Member>().First(member => member.Seat == 2).Player;
        Assert.InRange(players[0].Draws(bot)!.Value.DistanceTo(world.PositionOf(bot)!.Value), 0, 1.5);
    }

    private static (TestWorld World, TestPlayer Ada, TestPlayer Bob) StartPair(TestNetwork? network = null)
    {
        var world = Rink.Start(network: network);
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(seconds: 5);
        return (world, ada, bob);
    }

    private static int CountLinks(TestPlayer player) =>
        player.ClientCore.Neighbours.Count(other => other.Path == Client.Core.NeighbourPath.Direct);

    private static RollbackMatch HostOf(TestWorld world) => world.World(null).Parts.Motion.Rollback!;

    private static Rink.Puck PuckOf(TestWorld world) => world.Rows<Rink.Puck>()[0];

    internal static void Play(TestWorld world, double seconds, bool calls = true)
    {
        for (var endMs = world.NowMs + (seconds * 1_000); world.NowMs < endMs; world.Advance(seconds: 0.1))
        {
            var player = world.Players[world.Random.Next(world.Players.Count)];
            player.Move(new TopDownInput((sbyte)(world.Random.Next(255) - 127), (sbyte)(world.Random.Next(3) - 1)));
            if (calls && world.Random.Next(5) == 0)
            {
                player.BeginCall(
                    world.Random.Next(3) == 0 ? Rink.Calls.Choose(1) : Rink.Calls.Place(world.Random.Next(50))
                );
            }
        }
    }

    /// <summary>Compares each client's state with the server's after the same tick.</summary>
    private static void AssertAgree(TestWorld world)
    {
        foreach (var player in world.Players)
            player.Stop();
        world.Advance(seconds: 3);
        var server = world.World(null).Transactor.Simulation;
        foreach (var player in world.Players)
        {
            var replica = player.ClientCore.Rollback!.Replica;
            Assert.Equal(ReplicaState.Synchronized, replica.State);
            var (tick, puck, marks) = (replica.Tick, player.Rows<Rink.Puck>()[0], player.Rows<Rink.Mark>());
            var position = player.Position;
            world.AdvanceUntil(() => server.Tick >= tick);
            Assert.Equal((tick, puck, position), (server.Tick, PuckOf(world), world.PositionOf(player.Id)!.Value));
            Assert.Equal(marks, world.Rows<Rink.Mark>());
        }
    }

    /// <summary>Writes a row on one client only.</summary>
    private static void Corrupt<TRow>(TestPlayer player, int key, TRow row)
        where TRow : class, IFlatTable<TRow>
    {
        var table = player.ClientCore.Cache.Db.Table<TRow, int>();
        table
            .GetType()
            .GetMethod("ApplyRow", BindingFlags.Instance | BindingFlags.NonPublic)!
            .Invoke(table, [key, row]);
    }
}
