using Egregore.Authority.Telemetry;
using Egregore.Authority.Tests.Support;
using Egregore.Immunity;
using Egregore.Judges;
using Egregore.Testing;
using Egregore.Wire;

namespace Egregore.Authority.Tests;

/// <summary>Neighbours say that somebody breaks the rules.</summary>
public sealed class VoteTests
{
    private const int Block = 256;

    [Fact]
    public void Slander_makes_truth_look_and_the_player_loses_nothing()
    {
        var world = LineWorld.Start(new() { Authority = AuthorityMode.Hybrid });
        var ada = Join(world, 0);
        var bob = Join(world, 5);
        var eve = Join(world, 10);
        var far = Join(world, 5_000);

        // Truth knows where they are.
        world.AdvanceUntil(() => world.StatesAccepted() == 4);

        // Truth looks at newcomers by itself, for ten seconds.
        world.Advance(seconds: 11);
        foreach (var accuser in (RawClient[])[far, bob, eve])
        {
            accuser.Send(Kind.Vote, new Vote { Peer = ada.Id, Offence = 0 });
            accuser.Ping(2);
        }

        // Each of its steps, for ten seconds.
        ada.Receive(Kind.Attend, message => message.As<Attend>().Every == 1);

        world.AdvanceUntil(() => world.Conduct().Incidents is [{ Steps.Count: 2 }]);
        var steps = world.Conduct().Incidents[0].Steps;
        Assert.All(steps, step => Assert.Equal(IncidentType.Seen, step.Type));
        Assert.Contains("2 of 2 who are near", steps[1].Text, StringComparison.Ordinal);

        // It walks on as the rules allow, and nothing follows.
        for (var tick = 222u; tick < 250; tick++)
        {
            world.Advance(seconds: 0.05);
            ada.Send(Kind.Motion, LineGame.State((int)(tick - 221) * 10, 0), sequence: tick);
        }

        ada.Ping(3);
        world.Advance(seconds: 1);
        Assert.Equal(4 + 28, world.StatesAccepted());
        Assert.Equal(2, Assert.Single(world.Conduct().Incidents).Steps.Count);
        Assert.Equal(4, world.Sessions().Count);
    }

    [Fact]
    public void The_only_one_who_sees_a_player_convicts_nobody_however_long_it_goes_on()
    {
        var world = LineWorld.Start();
        var ada = Join(world, 0);
        var eve = Join(world, 5);
        world.AdvanceUntil(() => world.StatesAccepted() == 2);
        for (var round = 1u; round <= 5; round++)
        {
            eve.Send(Kind.Vote, new Vote { Peer = ada.Id });
            eve.Act(round, "none", []);
            eve.Receive(Kind.ActionResult);
            world.Advance(seconds: 11);
            ada.Ping(round + 1);
        }

        var conduct = world.Conduct();
        Assert.Equal(5, conduct.Incidents.Sum(incident => incident.Steps.Count));
        Assert.Null(conduct.PenaltyOf(ada.Id, world.NowMs));
    }

    [Fact]
    public void Votes_and_relayed_times_are_not_held_against_the_sender()
    {
        var world = LineWorld.Start(LineWorld.Streaming with { CallsPerSecond = 1, OffencesMax = 1 });
        var ada = Join(world, 0);
        var eve = Join(world, 5);
        var ahead = (ulong)(world.NowMs + 25_000) << 16;
        for (var i = 0; i < 20; i++)
        {
            ada.Send(Kind.Vote, new Vote { Peer = eve.Id });
            ada.Send(Kind.Gossip, new Ping(), target: eve.Id, time: ahead);
        }

        ada.Act(1, "set-mark", new SetMark { Id = 1 }.ToArray());
        Assert.Equal(RefusalCode.None, ada.Receive(Kind.ActionResult).As<ActionResult>().Code);
    }

    [Fact]
    public void Praise_for_invented_players_is_not_kept()
    {
        var world = LineWorld.Start();
        var eve = RawClient.Join(world);
        var conduct = world.Conduct();
        var before = conduct.Export();
        eve.Send(Kind.MeshReport, new MeshReport { Links = [new(new PeerId(1, 2), 0, 0, LinkType.Direct)] });
        eve.Ping(1);
        Assert.Equal(before, conduct.Export());
    }

    [Theory]
    [InlineData("hit", 400, null, false)]
    [InlineData("hit", 40, "truth suspects aim beyond human ability", false)]
    [InlineData("dig", 1, null, false)]
    [InlineData("dig", 0, "truth sees it (acting on what it cannot see)", true)]
    public void Reducers_feed_the_detectors_and_aim_stays_a_suspicion(
        string reducer,
        uint noted,
        string? incident,
        bool isPenalised
    )
    {
        var world = LineWorld.Start();
        var ada = Join(world, 0);
        for (var request = 1u; request <= 20; request++)
        {
            // Everybody is lucky once in five times.
            ada.Act(request, reducer, new SetMark { Id = request % 5 == 0 ? 0 : noted }.ToArray());
            ada.Receive(Kind.ActionResult);
        }

        var conduct = world.Conduct();
        Assert.Equal(incident, conduct.Incidents.SingleOrDefault()?.Steps[0].Text);
        Assert.Equal(isPenalised, conduct.PenaltyOf(ada.Id, world.NowMs) is not null);
    }

    [Fact]
    public void Truth_signs_whom_it_trusts_and_sends_each_snapshot_once()
    {
        var world = LineWorld.Start();
        var ada = Join(world, 0);
        var veteran = Join(world, 5);
        var (old, nowMs) = (veteran.Id, world.NowMs);
        for (var minutesAgo = 600; minutesAgo > 0; minutesAgo--)
            world.Conduct().Saw(old, nowMs - (minutesAgo * 60_000));
        for (var i = 0; i < 10; i++)
            ada.Send(Kind.Trust, new TrustSnapshot());
        List<Received> received = [];
        ada.Ping(2, received.Add);

        var snapshot = Assert
            .Single(received.Where(one => one.Kind == Kind.Trust).GroupBy(one => one.As<TrustSnapshot>().Time).First())
            .As<TrustSnapshot>();
        Assert.True(EcdsaP256.Verify(snapshot.PublicKey.Span, snapshot.SigningBytes(), snapshot.Signature.Span));
        Assert.InRange(snapshot.WeightOf(old), 2_800, 2_900);
        Assert.Equal(1, snapshot.WeightOf(ada.Id));

        // A peer's own book begins with it.
        var book = new TrustBook(new TrustOptions()) { Vouched = snapshot };
        Assert.InRange(book.WeightOf(old, nowMs), 560_000, 580_000);
        book.Lose(old, 1, nowMs);
        Assert.Equal(0, book.WeightOf(old, nowMs));

        Convict(world, old, times: 1);
        var next = world.Server!.Services.Trust.Current(snapshot.Time + 600_000);
        Assert.Equal(1, next.WeightOf(old));
    }

    [Fact]
    public void Truth_looks_at_all_whose_movement_a_witness_does_not_hear()
    {
        var world = LineWorld.Start(new() { Authority = AuthorityMode.Hybrid });
        var witness = Join(world, 0);
        List<RawClient> silent = [];
        for (var i = 1; i <= 4; i++)
            silent.Add(Join(world, i));
        world.AdvanceUntil(() => world.StatesAccepted() == 5);
        var links = silent.Select(player => new MeshLink(player.Id, 0, 0, LinkType.Silent));
        witness.Send(Kind.MeshReport, new MeshReport { Links = [.. links] });
        witness.Ping(3);

        // Once in ten seconds, when truth draws one of five by lot.
        world.Advance(seconds: 11);
        foreach (var player in silent)
            player.Receive(Kind.Attend, message => message.As<Attend>().Every == 1);
    }

    [Fact]
    public void What_truth_sees_before_any_neighbour_begins_with_that()
    {
        var world = LineWorld.Start();
        var dora = Join(world, 0);
        var conduct = world.Conduct();
        for (var tick = 2u; conduct.Incidents.Count == 0; tick++)
        {
            Assert.True(tick < 2_000, "truth saw nothing in 50 s at twice the pace");
            world.Advance(seconds: 0.025);
            dora.Send(Kind.Motion, LineGame.State(0, 0), sequence: tick);
            dora.Ping(tick);
        }

        var steps = Assert.Single(conduct.Incidents).Steps;
        Assert.Equal((IncidentType.Seen, "truth sees it (more movement than time)"), (steps[0].Type, steps[0].Text));
        Assert.Equal(IncidentType.Penalty, steps[1].Type);
    }

    [Fact]
    public void Whoever_was_removed_on_another_node_has_to_leave_this_one()
    {
        var (here, there) = (LineWorld.Start(), LineWorld.Start());
        var bob = Join(here, 5);
        there.Conduct().TakeNews(all: true);
        Convict(there, Join(there, 5, bob.Key).Id, times: 4);
        Assert.Null(here.Conduct().Import(there.Conduct().TakeNews(all: false)!));
        here.Advance(seconds: 3);
        Assert.True(bob.Connection.IsClosing);
        Assert.Equal(RefusalCode.Removed, bob.ReceiveUntilClosed().Code);
    }

    [Fact]
    public void A_line_that_was_seconds_behind_for_long_and_catches_up_is_no_fast_clock()
    {
        var world = LineWorld.Start();
        var ada = Join(world, 0);
        for (var tick = 2u; tick < 700; tick++)
        {
            // Three seconds build up, stay for twenty, and drain.
            world.Advance(
                tick < 62 ? 0.1
                : tick is >= 500 and < 620 ? 0.025
                : 0.05
            );
            ada.Send(Kind.Motion, LineGame.State(0, 0), sequence: tick);
        }

        world.Advance(seconds: 0.05);
        Assert.Equal(699, world.StatesAccepted() + world.World(null).Crowd!.Rejected);
        Assert.Empty(world.Conduct().Incidents);
    }

    private static void Convict(TestWorld world, PeerId peer, int times)
    {
        var session = world.Sessions().Find(peer)!;
        for (var i = 0; i < times; i++)
        {
            world.Advance(seconds: 3);
            var nowMs = world.NowMs;
            world.Conduct().Convict(session, Offence.Movement, nowMs);
        }
    }

    private static RawClient Join(TestWorld world, int blocks, EcdsaP256? key = null)
    {
        var client = RawClient.Join(world, key);
        client.Send(Kind.Motion, LineGame.State(blocks * Block, 0), sequence: 1);
        client.Ping(1);
        return client;
    }
}
