using Egregore.Protocol;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World.Immunity;

namespace Egregore.Server.Core.Tests;

/// <summary>Neighbours vote that a player breaks the rules.</summary>
public sealed class VoteTests
{
    private const int Block = 256;

    [Fact]
    public void Slander_only_warns_the_neighbours_and_the_player_loses_nothing()
    {
        var world = LineWorld.Start(LineWorld.Linked);
        var (ada, bob, eve) = (RawClient.Join(world), RawClient.Join(world), RawClient.Join(world));
        var (mallory, far) = (RawClient.Join(world), RawClient.Join(world));
        far.Teleport(5_000 * Block);
        world.Advance(seconds: 7);
        far.Send(Kind.Vote, new Vote { Peer = ada.Id });
        world.Advance(seconds: 1);
        Assert.Empty(world.Reputation().Incidents);

        mallory.Send(Kind.Vote, new Vote { Peer = ada.Id });
        world.Advance(seconds: 1);
        var suspects = world.Server!.World("").Parts.Suspects;
        Assert.Equal([SuspectStage.Detected], Assert.Single(suspects.Recent(world.NowMs)).Stages);

        // Bob has not voted, and is warned as well.
        eve.Send(Kind.Vote, new Vote { Peer = ada.Id });
        world.Advance(seconds: 1);
        Assert.True(bob.WasWarnedOf(ada));

        var steps = Assert.Single(world.Reputation().Incidents).Steps;
        Assert.Equal([IncidentType.Seen, IncidentType.Seen, IncidentType.Corrected], steps.Select(step => step.Type));
        Assert.Contains("2 of 3 nearby players", steps[1].Text, StringComparison.Ordinal);
        Assert.Null(world.Reputation().PenaltyOf(ada.Id, world.NowMs));

        var suspect = Assert.Single(suspects.Recent(world.NowMs));
        Assert.Equal([SuspectStage.Detected, SuspectStage.Outvoted], suspect.Stages);
        Assert.Equal([$"{mallory.Id}", $"{eve.Id}"], suspect.Accusers);
        Assert.Empty(suspects.Recent(world.NowMs + 300_000));
    }

    [Fact]
    public void Two_new_players_do_not_outvote_a_player_without_the_veteran_beside_them()
    {
        var world = LineWorld.Start(LineWorld.Linked);
        var (ada, veteran) = (RawClient.Join(world), RawClient.Join(world));
        RawClient[] newcomers = [RawClient.Join(world), RawClient.Join(world)];
        world.Praise(hours: 1, [veteran.Id]);
        world.Advance(seconds: 7);

        Assert.All(newcomers, voter => Assert.Equal(SuspectStage.Detected, StageAfterVote(voter)));
        Assert.Equal(SuspectStage.Outvoted, StageAfterVote(veteran));

        SuspectStage StageAfterVote(RawClient voter)
        {
            voter.Send(Kind.Vote, new Vote { Peer = ada.Id });
            world.Advance(seconds: 1);
            return Assert.Single(world.World(null).Parts.Suspects.Recent(world.NowMs)).Stages.Max();
        }
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(1, 100)]
    [InlineData(40, 0)]
    [InlineData(40, 12)]
    public void No_number_of_keys_of_any_reputation_gets_an_honest_player_sanctioned(int keys, int hours)
    {
        var world = LineWorld.Start(LineWorld.Linked);
        var ada = world.Join("Ada");
        var mob = Enumerable.Range(0, keys).Select(_ => RawClient.Join(world)).ToArray();
        world.Praise(hours, mob.Select(one => one.Id));
        world.Praise(hours: 1, [ada.Id]);
        var reputation = world.Reputation();
        var weight = reputation.Snapshot(world.NowMs).WeightOf(ada.Id);
        var offences = Enum.GetValues<Offence>();

        // Each offence twice, so that each key stays within its 20 accusations an hour.
        for (var round = 0; round < 2 * offences.Length; round++)
        {
            ada.Move(new LineInput(round % 2 == 0 ? (short)40 : (short)-40));
            foreach (var one in mob)
            {
                one.Send(Kind.Vote, new Vote { Peer = ada.Id, Offence = (byte)offences[round % offences.Length] });
                one.Send(Kind.MeshReport, new MeshReport { Links = [new(ada.Id, 0, 0, LinkType.Silent)] });
                one.Drain();
            }

            world.Advance(seconds: 3);
            Assert.Null(reputation.PenaltyOf(ada.Id, world.NowMs));
        }

        // All rounds end.
        ada.Stop();
        world.Advance(seconds: 45);
        mob[0].Send(Kind.Vote, new Vote { Peer = ada.Id });
        world.Advance(seconds: 1);
        var types = Assert.Single(reputation.Incidents).Steps.Select(step => step.Type);
        Assert.Equal([IncidentType.Seen, IncidentType.Corrected, IncidentType.Reported], types.Distinct().Order());
        Assert.Null(reputation.PenaltyOf(ada.Id, world.NowMs));
        Assert.InRange(reputation.Snapshot(world.NowMs).WeightOf(ada.Id), weight, int.MaxValue);
        Assert.Equal((true, 0), (ada.IsConnected, ada.Corrections));
    }

    [Fact]
    public void Votes_evict_neither_a_conviction_nor_its_steps()
    {
        var world = LineWorld.Start(LineWorld.Linked);
        var keys = Enumerable.Range(0, 60).Select(_ => RawClient.Join(world)).ToArray();
        var (cheater, reputation) = (keys[0], world.Reputation());
        world.Advance(seconds: 7);
        Accuse(1..25, _ => cheater);
        reputation.Convict(world.Sessions().Find(cheater.Id)!, Offence.Pace, world.NowMs);

        Accuse(25..60, _ => cheater);
        Accuse(1..60, i => keys[(i % 59) + 1]);

        Assert.Equal(50, reputation.Incidents.Count);
        var incident = Assert.Single(reputation.Incidents, one => one.Peer == cheater.Id.ToString());
        Assert.Contains(incident.Steps, step => step.Type == IncidentType.Penalty);

        void Accuse(Range voters, Func<int, RawClient> accused)
        {
            for (var i = voters.Start.Value; i < voters.End.Value; i++)
                keys[i].Send(Kind.Vote, new Vote { Peer = accused(i).Id });
            world.Advance(seconds: 1);
        }
    }

    [Fact]
    public void Votes_and_relayed_times_are_not_held_against_the_sender()
    {
        var world = LineWorld.Start(LineWorld.Unlinked with { CallsPerSecond = 1, OffencesMax = 1 });
        var ada = RawClient.Join(world);
        var eve = RawClient.Join(world);
        var ahead = (ulong)(world.NowMs + 25_000) << 16;
        for (var i = 0; i < 20; i++)
        {
            ada.Send(Kind.Vote, new Vote { Peer = eve.Id });
            ada.Send(Kind.Gossip, new Ping(), target: eve.Id, time: ahead);
        }

        ada.SendCall(1, "set-mark", new SetMark { Id = 1 }.ToArray());
        Assert.Equal(RefusalCode.None, ada.Receive(Kind.CallResult).As<CallResult>().Code);
    }

    [Fact]
    public void Praise_for_nonexistent_players_is_not_stored()
    {
        var world = LineWorld.Start();
        var eve = RawClient.Join(world);
        var reputation = world.Reputation();
        var before = reputation.Export();
        eve.Send(Kind.MeshReport, new MeshReport { Links = [new(new PeerId(1, 2), 0, 0, LinkType.Direct)] });
        eve.Ping(1);
        Assert.Equal(before, reputation.Export());
    }

    [Theory]
    [InlineData("hit", 400, null, false)]
    [InlineData("hit", 40, "the server suspects aim beyond human ability", false)]
    [InlineData("dig", 1, null, false)]
    [InlineData("dig", 0, "the server observed use of hidden information", true)]
    public void Reducers_feed_the_detectors_and_aim_stays_a_suspicion(
        string reducer,
        uint reported,
        string? incident,
        bool isPenalised
    )
    {
        var world = LineWorld.Start();
        var ada = RawClient.Join(world);
        for (var request = 1u; request <= 20; request++)
        {
            // One call in five is a lucky guess, which any player could make.
            ada.SendCall(request, reducer, new SetMark { Id = request % 5 == 0 ? 0 : reported }.ToArray());
            ada.Receive(Kind.CallResult);
        }

        var reputation = world.Reputation();
        Assert.Equal(incident, reputation.Incidents.SingleOrDefault()?.Steps[0].Text);
        Assert.Equal(isPenalised, reputation.PenaltyOf(ada.Id, world.NowMs) is not null);
    }

    [Fact]
    public void The_server_signs_the_reputations_and_sends_each_snapshot_once()
    {
        var world = LineWorld.Start();
        var ada = RawClient.Join(world);
        var veteran = RawClient.Join(world);
        var (old, nowMs) = (veteran.Id, world.NowMs);
        for (var minutesAgo = 600; minutesAgo > 0; minutesAgo--)
            world.Reputation().RecordPlay(old, nowMs - (minutesAgo * 60_000));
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

        Convict(world, old, times: 1);
        var next = world.Server!.Services.Trust.Current(snapshot.Time + 600_000);
        Assert.Equal(1, next.WeightOf(old));
    }

    [Fact]
    public void A_player_who_was_removed_on_another_node_has_to_leave_this_one()
    {
        var (here, there) = (LineWorld.Start(), LineWorld.Start());
        var bob = RawClient.Join(here);
        there.Reputation().ExportChanges(all: true);
        Convict(there, RawClient.Join(there, bob.Key).Id, times: 4);
        Assert.Null(here.Reputation().Import(there.Reputation().ExportChanges(all: false)!));
        here.Advance(seconds: 3);
        Assert.True(bob.Connection.IsClosing);
        Assert.Equal(RefusalCode.Removed, bob.ReceiveUntilClosed().Code);
    }

    [Fact]
    public void Votes_against_oneself_from_afar_or_for_an_unknown_offence_count_for_nothing()
    {
        var world = LineWorld.Start(LineWorld.Linked);
        var (ada, eve, far) = (RawClient.Join(world), RawClient.Join(world), RawClient.Join(world));
        far.Teleport(5_000 * Block);
        world.Advance(seconds: 7);

        eve.Send(Kind.Vote, new Vote { Peer = eve.Id });
        eve.Send(Kind.Vote, new Vote { Peer = ada.Id, Offence = 200 });
        far.Send(Kind.Vote, new Vote { Peer = ada.Id, Offence = (byte)Offence.Reported });
        world.Advance(seconds: 1);

        Assert.Empty(world.Reputation().Incidents);
        // A refusal would name her.
        Assert.DoesNotContain(far.Drain(), message => message.Kind == Kind.Refusal);
    }

    [Fact]
    public void Only_a_player_who_moves_and_has_no_sanction_earns_trust()
    {
        var world = LineWorld.Start();
        var (ada, idler, cheater) = (world.Join("Ada"), world.Join("Idler"), world.Join("Cheater"));
        Convict(world, cheater.Id, times: 1);
        ada.Move(new LineInput(1));
        cheater.Move(new LineInput(1));
        world.Advance(seconds: 3);
        var before = Array.ConvertAll([ada, idler, cheater], CreditedMs);

        world.Advance(seconds: 70);

        Assert.Equal(
            [true, false, false],
            new[] { ada, idler, cheater }.Zip(before, (one, ms) => CreditedMs(one) > ms)
        );

        long CreditedMs(TestPlayer player) => Moderation.CreditedMsOf(world.Sessions().Find(player.Id)!);
    }

    private static void Convict(TestWorld world, PeerId peer, int times)
    {
        var session = world.Sessions().Find(peer)!;
        for (var i = 0; i < times; i++)
        {
            world.Advance(seconds: 3);
            var nowMs = world.NowMs;
            world.Reputation().Convict(session, Offence.Pace, nowMs);
        }
    }
}
