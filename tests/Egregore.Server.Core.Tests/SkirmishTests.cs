using System.Runtime.CompilerServices;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Testing;
using Egregore.World;
using static Cover;
using static Explosives;
using static Injuries;
using static Referee;
using static Shooting;
using static Skirmish;
using static Spawning;
using static Supplies;
using static Teams;
using static Workshop;

namespace Egregore.Server.Core.Tests;

/// <summary>
/// The rules of samples/Skirmish, under both kinds of netcode. On a map with one spawn point a team, two players leave
/// no bot.
/// </summary>
public abstract class SkirmishTests(bool isReplicated)
{
    private const byte Right = 0;
    private const byte Left = 128;
    private const TopDownButtons RifleButton = TopDownButtons.Primary;
    private const TopDownButtons RocketButton = TopDownButtons.Secondary;
    private const TopDownButtons GrenadeButton = TopDownButtons.Tertiary;

    private TestWorld _world = null!;
    private TestPlayer _ada = null!;
    private TestPlayer _bob = null!;

    [Theory]
    [InlineData("b.........r.", 80)]
    [InlineData("b..........r", 100)]
    [InlineData("b...#...r...", 100)]
    [InlineData("b...+...r...", 100)]
    [InlineData("b.+.....r...", 80)]
    [InlineData("b...c...r...", 100)]
    public void A_shot_hits_within_range_unless_a_wall_a_crate_or_a_closed_door_is_in_the_way(string row, int health)
    {
        Duel(row);

        Shoot();
        // A shot that pushes a crate is shown with it.
        _world.Advance(seconds: 0.15);

        Assert.Single(_ada.Events<Shot>());
        Assert.Equal(health, Of(_bob).Health);
    }

    [Fact]
    public void A_client_that_presses_as_fast_as_it_can_keeps_the_rate_of_fire()
    {
        Duel("b...r");

        for (var i = 0; i < 30; i++)
            Press(_ada, RifleButton, Left, seconds: 2 / 30.0);
        _world.Advance(seconds: 0.5);

        Assert.InRange(_bob.Events<Shot>().Count, 9, 10);
    }

    [Fact]
    public void Two_players_who_fire_their_last_shots_in_one_tick_both_die()
    {
        Duel("b.r");

        for (var i = 0; i < 5; i++)
        {
            Press(_ada, RifleButton, Right, seconds: 0);
            Press(_bob, RifleButton, Left, seconds: 0.4);
        }

        Assert.Equal((1, 1), (Of(_ada).Kills, Of(_bob).Kills));
    }

    [Fact]
    public void A_shot_passes_a_team_mate()
    {
        Duel("b.b...r.r", others: 2);

        Shoot();

        Assert.Equal([100, 80, 100, 100], _world.Rows<Fighter>().Select(fighter => fighter.Health));
    }

    [Fact]
    public void A_rocket_flies_and_knocks_back_and_costs_ammunition()
    {
        Duel("b......r.......");
        var before = _bob.Position.X;

        Press(_ada, RocketButton, Right);
        Assert.Equal(100, Of(_bob).Health);
        _world.Advance(seconds: 1.5);

        Assert.InRange(Of(_bob).Health, 20, 25);
        Assert.InRange(_bob.Position.X - before, 2.5, 4);
        Press(_ada, RocketButton, Right);
        Assert.Equal((0, 0), (Of(_ada).Ammo, _world.Rows<Rocket>().Count));
    }

    [Theory]
    [InlineData("b....r......", 0, 20)]
    [InlineData("b....#r.....", 1, 100)]
    public void A_grenade_explodes_on_an_enemy_and_bounces_off_a_wall(string row, int bounces, int health)
    {
        Duel(row);

        Press(_ada, GrenadeButton, Right);
        _world.Advance(seconds: 0.8);
        Assert.Equal(bounces, _world.Rows<Grenade>().Count);
        _world.Advance(seconds: 0.7);

        Assert.Equal((bounces, 1), (_ada.Events<Clank>().Count, _ada.Events<Blast>().Count));
        Assert.Equal((100, health), (Of(_ada).Health, Of(_bob).Health));
        Press(_ada, GrenadeButton, Right);
        Assert.Empty(_world.Rows<Grenade>());
    }

    [Fact]
    public void A_rocket_throws_a_crate_and_a_player_pushes_it_back()
    {
        Duel("b..c......r");

        Press(_ada, RocketButton, Right);
        _world.Advance(seconds: 2.5);
        var thrown = _world.Rows<Crate>()[0].Body.At.X;
        Assert.InRange(thrown, 9, 12.6);
        _bob.Move(new TopDownInput(-127, 0));
        _world.Advance(seconds: 2);

        Assert.InRange(_world.Rows<Crate>()[0].Body.At.X, 4, Math.Min(thrown - 2, _bob.Position.X - 0.7));
    }

    [Fact]
    public void The_dead_neither_move_nor_shoot_and_respawn_with_a_shield()
    {
        Duel("b...r.....");
        var spawn = _bob.Position;

        KillBob();
        _world.Advance(seconds: 1);
        var grave = _bob.Position;
        _bob.Move(new TopDownInput(127, 0));
        _world.Advance(seconds: 0.5);
        _bob.Stop();
        Assert.Equal(grave, _bob.Position);
        Assert.NotEqual(spawn, grave);
        AssertCannotAttack(_bob);

        _world.Advance(seconds: 1.5);
        Shoot();
        Assert.Equal((spawn, 100, 1), (_bob.Position, Of(_bob).Health, Of(_bob).Deaths));
    }

    [Theory]
    [InlineData("offline", 1)]
    [InlineData("leave", 1)]
    [InlineData("leave", 0)]
    [InlineData("offline", 0)]
    public void A_wounded_player_who_disconnects_gives_its_attacker_the_kill(string how, int shots)
    {
        Duel("b.......r.");
        for (var i = 0; i < shots; i++)
            Shoot();

        if (how == "offline")
            _bob.IsOffline = true;
        else
            _bob.Leave();
        _world.AdvanceUntil(() => !_world.Rows<Fighter>().Any(one => one.Player == _bob.Id && one.Health > 0));
        _world.Advance(seconds: 0.3);

        Assert.Equal((shots, 1), (Of(_ada).Kills, _ada.Sees<Round>(0)!.Blue));
        Assert.Equal(shots, _ada.Events<Desertion>().Count);
        Assert.True(JournalReplay.Run(WorldDefinition.Of(NewGame("b.......r.")), _world.Journal("")).IsEqual);
    }

    [Fact]
    public void A_wounded_player_who_rejoins_at_once_gives_its_attacker_the_kill_waits_and_is_not_healed()
    {
        Duel("b...r");
        Shoot();

        _bob.Leave();
        var again = _world.Add("Bob", "", null, _bob.Client.Key).WaitUntilJoined();

        _world.Advance(seconds: 2);
        Assert.Equal((0, 1, 1), (Of(again).Health, Of(_ada).Kills, _world.Rows<Round>()[0].Blue));
        _world.Advance(seconds: 1);
        Assert.Equal((80, 0), (Of(again).Health, Of(again).ShieldUntilMs));
    }

    [Fact]
    public void An_unhurt_player_who_rejoins_concedes_a_point_and_gets_no_new_shield_or_rocket()
    {
        Duel("b...r");
        Press(_bob, RocketButton, Right, seconds: 1);

        _bob.Leave();
        var again = _world.Add("Bob", "", null, _bob.Client.Key).WaitUntilJoined();
        _world.Advance(seconds: 3);

        Assert.Equal((100, 0, 0), (Of(again).Health, Of(again).ShieldUntilMs, Of(again).Ammo));
        Assert.Equal(1, _world.Rows<Round>()[0].Blue);
    }

    [Fact]
    public void A_player_who_reloads_keeps_its_wounds_and_can_be_shot_meanwhile()
    {
        Duel("b...r");
        _bob.Drop();
        _world.Advance(seconds: 1);
        Shoot();

        var again = _bob.Reload();

        Assert.Equal((80, 0), (Of(again).Health, Of(_ada).Kills));
    }

    [Fact]
    public void A_new_key_is_no_faster_than_a_respawn_and_neither_is_the_bot_that_takes_its_seat()
    {
        Duel("b...r");
        KillBob();

        _bob.Leave();
        _world.Advance(seconds: 0.2);
        Assert.Equal(0, _world.Rows<Fighter>().Single(fighter => fighter.Seat == 1).Health);
        var again = _world.Join("Bob");

        AssertCannotAttack(again);
        var spawn = again.Position;
        again.Move(new TopDownInput(-127, 0));
        _world.Advance(seconds: 1.5);
        Assert.Equal((0, spawn), (Of(again).Health, again.Position));
        _world.Advance(seconds: 1.1);
        Assert.Equal((100, 1, 0), (Of(again).Health, Of(again).Ammo, Of(again).Deaths));
    }

    [Fact]
    public void Bots_do_not_crowd_out_the_snapshots_of_players()
    {
        _world = new TestWorld(
            () => new Skirmish { IsReplicated = isReplicated },
            options: new() { Server = new() { DirectLinks = false } }
        );
        (_ada, _bob) = (_world.Join("Ada"), _world.Join("Bob"));
        _world.Advance(seconds: 2);
        _ada.Move(new TopDownInput(0, -127));
        _world.Advance(seconds: 1);

        Assert.InRange(_bob.Draws(_ada)!.Value.Y, 8, 8.5);
    }

    [Fact]
    public void A_disconnected_player_dies_once_and_respawns_when_it_is_back()
    {
        Duel("b...r");

        _bob.IsOffline = true;
        _world.AdvanceUntil(() => Of(_bob).Health == 0);
        _world.Advance(seconds: 6);
        _bob.IsOffline = false;
        _world.AdvanceUntil(() => Of(_bob).Health == 100);

        Assert.Equal(1, Of(_bob).Deaths);
    }

    [Fact]
    public void A_player_runs_through_a_door_without_a_correction_and_takes_a_pickup()
    {
        Duel("b....+...*#r");
        var corrections = _ada.Corrections;

        _ada.Move(new TopDownInput(127, 0));
        _world.Advance(seconds: 2);

        Assert.Equal((3, corrections), (Of(_ada).Ammo, _ada.Corrections));
    }

    [Fact]
    public void A_round_is_won_and_its_journal_replays_also_after_a_crash()
    {
        Duel("b...r.....", killsToWin: 1);

        KillBob();
        _world.Advance(seconds: 0.5);
        Assert.Equal(Team.Blue, _bob.Sees<Round>(0)?.Winner);
        AssertCannotAttack(_ada);
        _world.Advance(seconds: 7);
        Assert.True(_bob.Sees<Round>(0) is { Winner: null, Blue: 0 });
        AssertReplays();

        _world.StopServer(kill: true);
        AssertReplays();
        _world.StartServer();
        _world.AdvanceUntil(() => _ada.IsConnected && _bob.IsConnected);
        _world.Advance(seconds: 5);
        KillBob();
        _world.Advance(seconds: 0.5);

        Assert.Equal(new Career(_ada.Id, 2), Assert.Single(_world.Rows<Career>()));
        AssertReplays();

        void AssertReplays()
        {
            var game = NewGame("b...r.....", killsToWin: 1);
            var report = JournalReplay.Run(WorldDefinition.Of(game), _world.Journal(""));
            Assert.True(report.IsEqual, string.Join('\n', report.Mismatches));
        }
    }

    [Fact]
    public void Bots_fill_the_arena_and_finish_a_round_that_replays()
    {
        _world = new TestWorld(() => new Skirmish { KillsToWin = 3, IsReplicated = isReplicated });
        _ada = _world.Join("Ada");
        _world.Join("Bob").Leave();

        _world.AdvanceUntil(() => _ada.Sees<Round>(0)?.Winner is not null);

        Assert.Equal(7, _world.Rows<KeptBot>().Count(bot => bot.Name != "Monster"));
        Assert.Empty(_world.Log);
        Assert.True(
            JournalReplay
                .Run(
                    WorldDefinition.Of(new Skirmish { KillsToWin = 3, IsReplicated = isReplicated }),
                    _world.Journal("")
                )
                .IsEqual
        );
    }

    [Fact]
    public void A_bot_takes_the_seat_of_a_player_who_does_not_return_after_a_crash()
    {
        Duel("b...#...r");
        _bob.IsOffline = true;

        _world.Restart();
        _world.AdvanceUntil(() => _world.Rows<KeptBot>().Count == 1, secondsMax: 180);

        Assert.Equal(
            [_ada.Id, Presence.IdOf(_world.Rows<KeptBot>()[0].Id)],
            _world.Rows<Fighter>().Select(fighter => fighter.Player)
        );
    }

    [Fact]
    public void A_bot_walks_through_a_door_to_a_pickup_and_leaves_with_the_last_player()
    {
        _world = new TestWorld(() =>
            new Skirmish("##############\n#b#*...+....r#\n##############") { IsReplicated = isReplicated }
        );
        _ada = _world.Join("Ada");

        _world.Advance(seconds: 2.8);
        Assert.Equal(1, Assert.Single(_ada.Events<Gain>()).Seat);
        _ada.Leave();

        _world.AdvanceUntil(() => _world.Rows<KeptBot>().Count == 0 && _world.Rows<Round>().Count == 0);
    }

    [Fact]
    public void A_bot_fights_on_after_a_crash()
    {
        _world = new TestWorld(() => NewGame("b....r"));
        _ada = _world.Join("Ada");
        _world.Advance(seconds: 1);

        _world.Restart();

        _world.AdvanceUntil(() => _ada.Events<Hit>().Any(hit => hit is { By: 1, IsKill: true }));
    }

    [Fact]
    public void A_monster_charges_and_bites()
    {
        Duel("b..m#r");

        Assert.Contains(_ada.Events<Hit>(), hit => hit is { By: 100, Seat: 0, Damage: 15 });
    }

    private static string Corridor(string row)
    {
        var wall = new string('#', row.Length + 4);
        return $"{wall}\n#h#{row}#\n{wall}";
    }

    [Fact]
    public void A_room_plays_on_the_map_and_with_the_weapon_that_its_creator_picks()
    {
        // In the standard arena, this row has a wall between them, and none behind Ada.
        var lines = Enumerable.Range(0, 24).Select(y => (y == 2 ? "#####.b....r..h" : "").PadRight(40, '#'));
        _world = new TestWorld(() => new Skirmish { IsReplicated = isReplicated });
        var map = _world.Call(Content.ContentModule.Calls.AddAsset(Maps.Encode(new("Lane", string.Join('\n', lines)))));
        var weapon = _world.Call(Content.ContentModule.Calls.AddAsset(Weapons.Encode(new("Gun", 70, 8, 900))));
        (_ada, _bob) = (_world.Join("Ada", "own", options: new Picks(map, weapon)), _world.Join("Bob", "own"));
        _world.Call(Content.ContentModule.Calls.TakeDownAsset(map));
        _world.Restart();
        _world.Advance(seconds: 8);

        _ada.Move(new TopDownInput(-127, 0));
        _world.Advance(seconds: 2);
        Shoot();

        Assert.InRange(_world.PositionOf(_ada.Id, "own")!.Value.X, 5, 5.5);
        Assert.Equal(30, _world.Rows<Fighter>("own").Single(fighter => fighter.Player == _bob.Id).Health);
        Assert.True(
            JournalReplay
                .Run(WorldDefinition.Of(new Skirmish { IsReplicated = isReplicated }), _world.Journal("own"))
                .IsEqual
        );
        var refusal = Assert.ThrowsAny<Exception>(() => _world.Join("Eve", "late", options: new Picks(map)));
        Assert.Contains("does not have that map", refusal.Message);
    }

    /// <summary>Ada is blue and Bob is red. Returns when both have spawned and their shields are gone.</summary>
    private void Duel(string row, int killsToWin = 20, int others = 0)
    {
        _world = new TestWorld(() => NewGame(row, killsToWin));
        (_ada, _bob) = (_world.Join("Ada"), _world.Join("Bob"));
        for (var i = 0; i < others; i++)
            _world.Join($"Other {i}");
        _world.Advance(seconds: 4.7);
    }

    private Skirmish NewGame(string row, int killsToWin = 20) =>
        new(Corridor(row)) { KillsToWin = killsToWin, IsReplicated = isReplicated };

    /// <summary>By default, it returns when the server has run the press.</summary>
    private void Press(TestPlayer player, TopDownButtons button, byte aim, double seconds = 0.15)
    {
        player.Move(new TopDownInput(0, 0, aim, button));
        player.Stop();
        _world.Advance(seconds);
    }

    private void Shoot() => Press(_ada, RifleButton, Right);

    private void AssertCannotAttack(TestPlayer player)
    {
        var before = Of(player);
        Press(player, RocketButton, Left, seconds: 0.1);
        Press(player, RifleButton, Right);
        Assert.Equal(before, Of(player));
    }

    private void KillBob()
    {
        for (var i = 0; i < 5; i++)
        {
            _world.Advance(seconds: 0.2);
            Shoot();
        }

        Assert.Equal(0, Of(_bob).Health);
    }

    private Fighter Of(TestPlayer player) => _world.Rows<Fighter>().Single(fighter => fighter.Player == player.Id);

    public sealed class Replicated() : SkirmishTests(isReplicated: true)
    {
        [Fact]
        public void Shots_at_the_drawn_position_of_a_running_monster_hit()
        {
            const string Field = """
                ################
                #h............h#
                #......m.......#
                #..............#
                #b.............#
                ##############r#
                ################
                """;
            _world = new TestWorld(() => new Skirmish(Field) { IsReplicated = true });
            _ada = _world.Join("Ada", network: new() { LatencyMs = 45 });
            _world.Join("Bob");
            _ada.FrameMs = 1_000 / 60.0;
            var shots = 0;
            for (var endMs = _world.NowMs + 90_000; _world.NowMs < endMs; _world.Advance(seconds: 0.3))
            {
                var here = _ada.Position;
                var monster = _world.Rows<Fighter>().Single(one => one.Team == Team.Monsters);
                if (monster.Health == 0 || _ada.Draws(monster.Player) is not { } at || Of(_ada).Health <= 15)
                    continue;
                var (x, y) = (at.X - here.X, at.Y - here.Y);
                if ((x * x) + (y * y) is < 4 or > 81 || at.Y > 4.5)
                    continue;
                Press(_ada, RifleButton, (byte)(int)Math.Round(Math.Atan2(y, x) / Math.Tau * 256));
                shots++;
            }

            Assert.InRange(shots, 10, 100);
            Assert.Equal(shots, _ada.Events<Hit>().Count(hit => hit.By == 0));
        }
    }

    public sealed class WithRollback() : SkirmishTests(isReplicated: false)
    {
        [Fact]
        public void A_grenade_and_a_pushed_crate_move_in_the_next_tick_of_a_client_with_a_round_trip_of_120_ms()
        {
            _world = new TestWorld(() => NewGame("bc......#r"), options: new() { Network = new() { LatencyMs = 60 } });
            (_ada, _bob) = (_world.Join("Ada"), _world.Join("Bob"));
            _world.Advance(seconds: 4.7);
            var (replica, start) = (_ada.ClientCore.Rollback!.Replica, _ada.Position.X);
            var crate = _ada.Rows<Crate>()[0].Body.At;

            // The player is 0.75 wide and the crate 0.9, so the first step of 0.2 reaches it.
            _ada.Move(new TopDownInput(127, 0));
            RunTick();
            Assert.True(_ada.Position.X > start);
            RunTick();
            Assert.True(_ada.Rows<Crate>()[0].Body.At.X > crate.X);
            Assert.Equal(crate, _world.Rows<Crate>()[0].Body.At);

            // This closes the newest tick, so that the throw is in the next one.
            _ada.Stop();
            Press(_ada, GrenadeButton, Left, seconds: 0);
            RunTick();
            var thrown = Assert.Single(_ada.Rows<Grenade>()).Body.At.X;
            RunTick();
            Assert.InRange(thrown - _ada.Rows<Grenade>()[0].Body.At.X, 0.3, 0.4);
            Assert.Empty(_world.Rows<Grenade>());

            void RunTick()
            {
                var next = replica.Tick + 1;
                while (replica.Tick < next)
                    _world.Advance(seconds: 0.001);
                Assert.Equal(next, replica.Tick);
            }
        }

        [Fact]
        public void A_slow_client_does_not_roll_back_for_each_input_of_a_rival()
        {
            _world = new TestWorld<Skirmish>(options: new() { Network = new() { LatencyMs = 100 } });
            _ada = _world.Join("Ada");
            _bob = _world.Join("Bob", network: new() { DirectLinks = false });
            _ada.FrameMs = 200;
            _world.Advance(seconds: 5);
            var before = _ada.ClientCore.Rollback!.Rollbacks;

            for (var tick = 0; tick < 300; tick++, _world.Advance(seconds: 1 / 30.0))
                _bob.Move(new TopDownInput(Stick.Of(0, tick % 2 == 0 ? 1 : -1)));

            // The server sends about 280 confirmations in these 50 frames.
            Assert.InRange(_ada.ClientCore.Rollback.Rollbacks - before, 50, 100);
        }

        [Fact]
        public void Six_bots_fight_and_collect_without_traffic_or_rollbacks()
        {
            const int Seconds = 40;
            _world = new TestWorld<Skirmish>();
            (_ada, _bob) = (_world.Join("Ada"), _world.Join("Bob"));
            _world.Advance(seconds: 5);
            var (bytes, rollbacks) = (_ada.Traffic.FromServerBytes, _ada.ClientCore.Rollback!.Rollbacks);

            _world.Advance(Seconds);

            // Bots with minds on the server cost 4,280 bytes and 26 rollbacks a second.
            Assert.InRange((_ada.Traffic.FromServerBytes - bytes) / Seconds, 0, 600);
            Assert.Equal(rollbacks, _ada.ClientCore.Rollback.Rollbacks);
            Assert.InRange(_ada.Events<Hit>().Count(hit => hit is { By: < 100, IsKill: true }), 8, 30);
            Assert.InRange(_ada.Events<Gain>().Count, 15, 60);
        }

        [Fact]
        public void A_fight_with_monsters_sends_no_patches_and_no_calls()
        {
            Duel("c.b.*..m..m..*.r.c");
            var (bytes, entryBytes) = (_ada.Traffic.FromServerBytes, new List<int>());
            _ada.Client.Arriving = (_, message) =>
            {
                EnvelopeCodec.TryRead(message, out var envelope);
                if (envelope.Header.Kind == Kind.Confirmation)
                    entryBytes.Add(EntryBytesOf(envelope.Payload));
            };

            for (var i = 0; i < 80; i++)
            {
                var button =
                    i % 8 == 0 ? RocketButton
                    : i % 8 == 4 ? GrenadeButton
                    : RifleButton;
                foreach (var (player, aim, x) in new[] { (_ada, Right, 127), (_bob, Left, -127) })
                {
                    Press(player, button, aim, seconds: 0);
                    player.Move(new TopDownInput((sbyte)x, 0));
                }

                _world.Advance(seconds: 0.25);
            }

            Assert.Contains(_ada.Events<Hit>(), hit => hit is { Seat: >= 100, IsKill: true });
            Assert.Contains(_ada.Events<Hit>(), hit => hit.By >= 100);
            Assert.Contains(_ada.Events<Hit>(), hit => hit is { Seat: < 2, IsKill: true });
            Assert.NotEmpty(_ada.Events<Blast>());
            Assert.Equal([0], entryBytes.Distinct());
            Assert.InRange(entryBytes.Count, 70, 85);
            Assert.InRange((_ada.Traffic.FromServerBytes - bytes) / 20, 0, 1_100);
        }

        /// <summary>The size of what follows a confirmation's inputs. <c>TickRecorder</c> has the format.</summary>
        private static int EntryBytesOf(ReadOnlySpan<byte> confirmation)
        {
            var at = World.Replication.SnapshotHeader.SizeBytes + 1 + sizeof(uint);
            for (var slots = confirmation[at++]; slots > 0; slots--)
                at += 2 + (confirmation[at + 1] * (1 + Unsafe.SizeOf<TopDownInput>()));
            return confirmation.Length - at;
        }
    }
}
