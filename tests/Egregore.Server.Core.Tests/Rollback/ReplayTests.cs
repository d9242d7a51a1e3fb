using Egregore.Client.Core;
using Egregore.Internal;
using Egregore.Testing;
using Egregore.World;
using Egregore.World.Rollback;

namespace Egregore.Server.Core.Tests.Rollback;

public sealed class ReplayTests
{
    [Fact]
    public void A_replay_shows_each_moment_as_it_was_in_any_order()
    {
        var world = Rink.Start();
        var (ada, _) = (world.Join("Ada"), world.Join("Bob"));
        List<(long AtMs, Rink.Puck Puck, Position? Position)> moments = [];
        for (var i = 0; i < 12; i++)
        {
            RollbackTests.Play(world, seconds: 2.3);
            if (i == 6)
                world.Restart();
            // Just after a tick at a whole second.
            world.AdvanceUntil(() => world.NowMs % 1_000 is > 0 and < 10 && ada.IsConnected);
            moments.Add((world.NowMs / 1_000 * 1_000, world.Rows<Rink.Puck>()[0], world.PositionOf(ada.Id)));
            world.Advance(seconds: 1.2);
        }

        var replay = world.LoadReplay(world.Spectate("Eve").FetchReplay());
        foreach (var (atMs, puck, position) in moments.OrderBy(_ => world.Random.Next(100)))
        {
            replay.Seek(atMs);
            Assert.Equal((puck, position), (replay.Rows<Rink.Puck>()[0], replay.PositionOf(ada.Id)));
        }
    }

    [Fact]
    public void A_replay_plays_the_events_once_and_has_no_secret()
    {
        const int Card = 0x5EC2E7AB;
        var world = Rink.Start();
        var ada = world.Join("Ada");
        world.Advance(seconds: 2);
        ada.Call(Rink.Calls.Choose(Card));
        ada.Call(Rink.Calls.Place(7));
        world.Advance(seconds: 25);
        var file = ada.FetchReplay();
        var replay = world.LoadReplay(file);
        replay.Advance(seconds: 60);

        Assert.Equal([new Rink.Ping(7)], replay.Events<Rink.Ping>());
        Assert.Equal(2, replay.Rows<Rink.Mark>().Count);
        Assert.Equal(-1, file.AsSpan().IndexOf(BitConverter.GetBytes(Card)));
    }

    [Theory]
    [InlineData(600, 5u, 5)]
    [InlineData(20, uint.MaxValue, 20)]
    public void A_replay_starts_at_the_last_kept_keyframe_before_the_requested_time(int kept, uint asked, int seconds)
    {
        var world = Rink.Start(() => new Rink { ReplayLengthSeconds = kept });
        var ada = world.Join("Ada");
        world.Advance(seconds: 67);
        var replay = world.LoadReplay(ada.FetchReplay(asked));

        Assert.InRange((replay.EndMs - replay.StartMs) / 1_000.0, seconds, seconds + 21);
    }

    [Fact]
    public void A_large_match_is_cut_to_a_mebibyte_and_cannot_be_fetched_again_at_once()
    {
        var world = Rink.Start();
        var ada = world.Join("Ada");
        for (var i = 0; i < 4; i++)
            ada.Call(Rink.Calls.Fill(500));
        world.Advance(seconds: 150);
        var bytes = ada.FetchReplay().Length;
        var fetchedMs = world.NowMs;
        ada.FetchReplay(seconds: 1);

        Assert.InRange(bytes, 800_000, 1024 * 1024);
        Assert.InRange(world.NowMs - fetchedMs, bytes / 34, bytes / 30);
    }

    [Fact]
    public void A_delayed_spectator_learns_nothing_of_the_present_but_names()
    {
        var world = Rink.Start(() => new Rink { DelaySeconds = 20 });
        var (eve, startMs) = (world.Spectate("Eve"), world.NowMs);
        var answers = 0;
        eve.ClientCore.ReplayReceived += _ => answers++;
        eve.ClientCore.RequestReplay(seconds: 5);
        world.Advance(seconds: 0.5);
        Assert.Equal(0, answers);
        var ada = world.Join("Ada");

        // The first answer waits until the match is old enough.
        var first = world.LoadReplay(eve.FetchReplay());
        Assert.InRange(world.NowMs - first.EndMs, 20_000, 22_500);
        Assert.InRange(first.StartMs, startMs - 1_000, startMs + 2_000);

        ada.Call(Rink.Calls.Place(7));
        ada.Call(Rink.Calls.Choose(1));
        world.Restart();
        world.AdvanceUntil(() => eve.IsConnected && ada.IsConnected);
        world.Advance(seconds: 1);
        ada.Call(Rink.Calls.Place(8));
        world.Advance(seconds: 9);
        Assert.Empty(eve.ClientCore.Cache.Db.Rows<Rink.Mark>());
        Assert.Empty(eve.ClientCore.Cache.Db.Rows<Rink.Puck>());
        Assert.Empty(eve.ClientCore.Neighbours);
        Assert.Empty(eve.Events<Rink.Ping>());
        Assert.NotEqual(0, eve.ClientCore.Cache.Db.Find(StoredNames.TableName)!.Count);
        Assert.DoesNotContain(new Rink.Ping(7), PingsOf(eve));
        Assert.Contains(new Rink.Ping(8), PingsOf(ada));
        world.Advance(seconds: 12);
        Assert.Contains(new Rink.Ping(8), PingsOf(eve));

        IReadOnlyList<Rink.Ping> PingsOf(TestPlayer viewer)
        {
            var replay = world.LoadReplay(viewer.FetchReplay());
            replay.Advance(seconds: 600);
            return replay.Events<Rink.Ping>();
        }
    }

    [Fact]
    public void A_live_replay_plays_each_event_once_and_forgets_what_it_has_passed()
    {
        var world = Rink.Start(() => new Rink { DelaySeconds = 5 });
        var (ada, eve) = (world.Join("Ada"), world.Spectate("Eve"));
        var file = new ReplayFile(eve.FetchReplay(seconds: 5));
        var viewer = new ReplayViewer(WorldDefinition.Of(new Rink(), file.Options), file, eve.Id);
        List<object> events = [];
        viewer.Events.Received += (_, value, _) => events.Add(value);
        viewer.MoveTo(viewer.StartMs, isSeek: true);
        for (var i = 1; i <= 22; i++)
        {
            if (i <= 20)
                ada.Call(Rink.Calls.Place(i));
            world.Advance(seconds: 3);
            viewer.Extend(new ReplayFile(eve.FetchReplay(seconds: 5)));
            Assert.InRange(viewer.TimeMs, viewer.StartMs, viewer.EndMs);
            viewer.MoveTo(viewer.EndMs - 500, isSeek: false);
        }

        Assert.Equal(Enumerable.Range(1, 20), events.OfType<Rink.Ping>().Select(ping => ping.Value));
        Assert.InRange(viewer.EndMs - viewer.StartMs, 1, 15_000);
    }

    [Fact]
    public void A_request_that_a_restart_has_lost_is_repeated()
    {
        var world = Rink.Start();
        var ada = world.Join("Ada");
        world.Advance(seconds: 3);
        List<byte[]> files = [];
        ada.ClientCore.ReplayReceived += files.Add;
        ada.ClientCore.RequestReplay(seconds: 5);
        world.Restart();
        world.Advance(seconds: 5);

        Assert.NotEmpty(Assert.Single(files));
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(600)]
    public void A_delay_must_fit_into_the_replay(int seconds) =>
        Assert.Contains(
            "less than ReplaySeconds",
            Assert.ThrowsAny<Exception>(() => Rink.Start(() => new Rink { DelaySeconds = seconds })).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void A_game_without_replay_seconds_has_no_replay()
    {
        var ada = Rink.Start(() => new Rink { ReplayLengthSeconds = 0 }).Join("Ada");

        Assert.Contains(
            "ReplaySeconds",
            Assert.Throws<InvalidOperationException>(() => ada.FetchReplay()).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_file_that_cannot_be_played_is_refused_with_the_reason()
    {
        var world = Rink.Start();
        world.Join("Ada");
        RollbackTests.Play(world, seconds: 5);
        var file = world.Players[0].FetchReplay();
        byte[] flipped = [.. file];
        flipped[file.Length / 2] ^= 1;

        Assert.Equal("This is not a replay file.", Refusal(world, [1, 2]));
        Assert.Equal("The replay is damaged or incomplete.", Refusal(world, file[..^9]));
        Assert.Equal("The replay is damaged or incomplete.", Refusal(world, flipped));
        Assert.Equal("The replay is for the game rink, not skirmish.", Refusal(new TestWorld<Skirmish>(), file));
        Assert.Equal(
            "The replay is from a different version of rink.",
            Refusal(Rink.Start(() => new() { RulesVersion = 2 }), file)
        );
        Assert.Equal(
            "The rules have changed since this replay was recorded.",
            Refusal(Rink.Start(() => new() { Factor = 3 }), file)
        );

        static string Refusal(TestWorld world, byte[] file) =>
            Assert.Throws<InvalidDataException>(() => world.LoadReplay(file).Advance(seconds: 10)).Message;
    }
}
