using System.Buffers.Binary;
using Egregore.Client.Core.Mesh;
using Egregore.Client.Core.Tests.Support;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.Voxels;
using VoxelArena;
using static VoxelArena.VoxelArenaGame;

namespace Egregore.Client.Core.Tests;

public sealed class ClientCoreTests
{
    [Fact]
    public void Two_introduced_players_link_directly_and_follow_each_others_inputs()
    {
        var arena = new Arena();
        var (ada, bob) = Linked(arena);
        var (walker, viewer) = (new Walker(ada), new Walker(bob));

        arena.Run(30_000, () =>
        {
            walker.Step();
            viewer.Idle();
        });

        var seen = bob.ClientCore.FindNeighbour(ada.Id)!;
        Assert.Equal((NeighbourPath.Direct, 0), (seen.Path, seen.Contradictions));
        Assert.InRange(
            ada.ClientCore.Rules.Position(seen.Track.Newest).DistanceTo(ada.ClientCore.Player.Position),
            0,
            0.4
        );
        Assert.InRange(ada.Signatures, 14, 40);
    }

    [Fact]
    public void Without_the_server_a_common_neighbour_carries_signed_signals()
    {
        var arena = new Arena();
        var (ada, bob) = Linked(arena);
        var eve = arena.Add("Eve");
        // The server introduces Eve to Bob only.
        ada.Ignore(Kind.Neighbours);
        eve.Ignore(Kind.Neighbours);
        arena.Join(eve);
        Introduce(eve, bob, Spawn(bob.Id));
        arena.Run(3_000);
        arena.StopServer();
        Assert.Equal((true, false), (eve.ClientCore.IsDirect(bob.Id), eve.ClientCore.IsDirect(ada.Id)));
        arena.Run(60_000);

        Assert.True(ada.ClientCore.IsDirect(eve.Id) && eve.ClientCore.IsDirect(ada.Id));
        Assert.Contains(ada.Signals.Concat(eve.Signals), s => s.Type == SignalType.Answer);
    }

    [Theory]
    [InlineData(100, 54)]
    [InlineData(2_048, 18)]
    public void Neighbours_cannot_provoke_more_votes_and_proofs_than_the_server_takes(int bytes, int inTenSeconds)
    {
        var guard = new RelayGuard(motionRateHz: 20);

        var sent = Enumerable.Range(0, 1_001).Count(i => guard.MayReport(bytes, nowMs: 10 * i));

        Assert.InRange(sent, inTenSeconds - 1, inTenSeconds);
    }

    [Fact]
    public void Relayed_traffic_is_bounded_per_peer_and_in_total()
    {
        var arena = new Arena();
        var (ada, bob) = Linked(arena);
        var payload = new Heartbeat { Id = 1 }.ToArray();
        for (var i = 0; i < 1_000; i++)
            Relay(ada, bob.Id, payload);
        Assert.Equal(800, ada.ClientCore.Stats.RelayedRefused);
        var eve = new PeerId(7, 7);
        Relay(ada, eve, payload);
        Assert.Equal(800, ada.ClientCore.Stats.RelayedRefused);

        // Many peers together hit the total limit, and are evicted one after another.
        for (ulong peer = 1; peer <= 2_000; peer++)
            Relay(ada, new PeerId(peer, 9), payload);
        Assert.InRange(ada.ClientCore.Stats.RelayedRefused, 800 + 2_000 - 1_000, 3_000);

        void Relay(Puppet to, PeerId from, byte[] bytes)
        {
            var envelope = new byte[EnvelopeCodec.SizeMax(bytes.Length)];
            var length = EnvelopeCodec.Write(envelope, Kind.Heartbeat, 1, bytes, sender: from);
            to.ClientCore.ReceiveServer(envelope.AsSpan(0, length), arena.NowMs);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Peers_cannot_make_a_player_answer_more_than_the_server_accepts(bool areStrangers)
    {
        var arena = new Arena();
        var (ada, eve) = (arena.Add("Ada"), arena.Add("Eve"));
        arena.BlockLink(ada, eve);
        arena.Join(ada, eve);
        arena.Run(2_000);
        // Eve asks for heartbeats again and again; each stranger is told that there is no room.
        var request = new Heartbeat { Id = 1 }.ToArray();
        var envelope = new byte[EnvelopeCodec.SizeMax(request.Length)];
        ada.Relayed.Clear();
        for (var i = 1u; i <= 1_000; i++)
        {
            var from = areStrangers ? new PeerId(i, 9) : eve.Id;
            var length = EnvelopeCodec.Write(envelope, Kind.Heartbeat, i, request, sender: from);
            ada.ClientCore.ReceiveServer(envelope.AsSpan(0, length), arena.NowMs);
        }

        // The server allows a burst of 400 messages, and tolerates 100 for a peer that does not read them.
        Assert.InRange(ada.Relayed.Count, areStrangers ? 200 : 80, areStrangers ? 300 : 100);
    }

    [Fact]
    public void A_delta_that_does_not_fit_its_rows_ends_the_session_with_a_reason()
    {
        var arena = new Arena();
        var ada = arena.Add("Ada");
        arena.Join(ada);

        // A header, and a section of a table whose layout the client has never received.
        ada.Inject(Kind.Delta, [0, 0, 1, 0, 0xF8, 0x7F, 0, 0]);
        Assert.False(ada.ClientCore.IsLive);
        Assert.Equal(RefusalCode.VersionMismatch, ada.ClientCore.ServerRefusal?.Code);
    }

    [Fact]
    public void Link_attempts_are_bounded_and_time_out()
    {
        var arena = new Arena();
        var (ada, _) = Linked(arena);
        for (ulong peer = 1; peer <= 20; peer++)
            Offer(new PeerId(peer, 9), 1);
        var begun = ada.Signals.Count(signal => signal.To.Low == 9);
        Assert.Equal(8, begun);
        Assert.Equal(12, ada.ClientCore.Stats.AttemptsRefused);

        // An immediate second offer is ignored. After the timeout, the slots are free again.
        Offer(new PeerId(1, 9), 2);
        Assert.Equal(8, ada.Signals.Count(signal => signal.To.Low == 9));
        arena.Run(21_000);
        Assert.Equal(20, ada.ClientCore.Stats.AttemptsRefused);
        Offer(new PeerId(30, 9), 1);
        Assert.Equal(9, ada.Signals.Count(signal => signal.To.Low == 9));

        void Offer(PeerId from, uint connection)
        {
            ada.Inject(Kind.Introductions, new Neighbours { Peers = [new() { Peer = from }] }.ToArray());
            var payload = new Signal
            {
                Type = SignalType.Offer,
                Connection = connection,
                Data = "offer",
            }.ToArray();
            var envelope = new byte[EnvelopeCodec.SizeMax(payload.Length)];
            var length = EnvelopeCodec.Write(envelope, Kind.Signal, 1, payload, sender: from, target: ada.Id);
            ada.ClientCore.ReceiveServer(envelope.AsSpan(0, length), arena.NowMs);
        }
    }

    [Fact]
    public void Gossip_is_signed_at_its_origin_and_accepted_only_after_verification()
    {
        var arena = new Arena();
        var (ada, bob) = Linked(arena);
        ada.ClientCore.Mesh.Publish(GossipTopic.Module, ModuleMessage(1));
        arena.Run(1_000);
        Assert.Equal(1, bob.ClientCore.Mesh.Stats.GossipDelivered);

        // Another peer impersonates Ada with a message that she did not sign.
        using var key = EcdsaP256.Create();
        arena.Tamper = (_, _, message) =>
        {
            if (EnvelopeCodec.TryRead(message, out var view) != VerifyError.None || view.Header.Kind != Kind.Gossip)
                return message;
            var forged = new byte[EnvelopeCodec.SizeMax(view.Payload.Length)];
            var length = EnvelopeCodec.Write(
                forged,
                Kind.Gossip,
                1,
                view.Payload,
                view.Header.Ttl,
                time: view.Time,
                signature: key.Sign(view.Payload)
            );
            return forged[..length];
        };
        ada.ClientCore.Mesh.Publish(GossipTopic.Module, ModuleMessage(4));
        arena.Run(1_000);
        Assert.Equal(1, bob.ClientCore.Mesh.Stats.GossipDelivered);
        Assert.True(bob.ClientCore.Mesh.Stats.Received(ReceiveResult.Forged) > 0);
    }

    [Fact]
    public void Gossip_of_an_unknown_topic_is_dropped()
    {
        var arena = new Arena();
        var (ada, bob) = Linked(arena);
        ada.ClientCore.Mesh.Publish((GossipTopic)9, [1, 2, 3]);
        arena.Run(1_000);
        Assert.Equal(0, bob.ClientCore.Mesh.Stats.GossipDelivered);
    }

    [Fact]
    public void A_player_who_stands_still_is_seen_until_the_server_says_that_it_has_left()
    {
        var arena = new Arena();
        var ada = arena.Add("Ada");
        arena.Join(ada);
        // The server would say that there is no such player.
        ada.Ignore(Kind.Refusal);
        var stander = new PeerId(5, 5);
        var near = new Protocol.Neighbour
        {
            Peer = stander,
            Name = "x",
            Handle = 9,
        };
        ada.Inject(Kind.Neighbours, new Neighbours { Peers = [near] }.ToArray());
        var state = MoveState.AtBlock(3, 21, 4);
        SendSnapshot(ada, 9, state);
        arena.Run(60_000);
        Assert.True(MoveState.TryRead(ada.ClientCore.FindNeighbour(stander)!.Track.Newest, out var seen));
        Assert.Equal((state.X, state.Y, state.Z), (seen.X, seen.Y, seen.Z));
        Assert.False(ada.ClientCore.Cache.States.Find(stander).IsEmpty);

        ada.Inject(Kind.Neighbours, new Neighbours { Left = [9] }.ToArray());
        arena.Run(2_000);
        Assert.Empty(ada.ClientCore.Neighbours);
        Assert.True(ada.ClientCore.Cache.States.Find(stander).IsEmpty);

        // Without the server, a silent player times out.
        ada.Inject(Kind.Neighbours, new Neighbours { Peers = [near] }.ToArray());
        SendSnapshot(ada, 9, state);
        arena.Run(20_000);
        Assert.Single(ada.ClientCore.Neighbours);
        arena.StopServer();
        arena.Run(8_000);
        Assert.Single(ada.ClientCore.Neighbours);
        arena.Run(4_000);
        Assert.Empty(ada.ClientCore.Neighbours);
    }

    /// <summary>Sends a snapshot with the full state of one body (docs/reference/server-protocol.md).</summary>
    private static void SendSnapshot(Puppet to, ushort handle, MoveState state)
    {
        byte[] header = [0, 0, 0, 0, 0x00, 0x80, 0, 0, 0xFF, 0x7F];
        var position = System.Runtime.InteropServices.MemoryMarshal.AsBytes([state.X >> 4, state.Y >> 4, state.Z >> 4]);
        to.Inject(
            Kind.Snapshot,
            [.. header, (byte)handle, 0xFF, 0xFF, 0xFF, 0xFF, .. position, .. new byte[13]],
            (uint)(to.NowMs / 50)
        );
    }

    [Theory]
    [InlineData(300_000)]
    [InlineData(-7_200_000)] // a machine that slept
    public void A_wrong_clock_is_corrected_by_the_servers_clock_and_gossip_goes_both_ways(long aheadMs)
    {
        var arena = new Arena();
        var (ada, bob) = Linked(arena, aheadMs);
        ada.ClientCore.Mesh.Publish(GossipTopic.Module, ModuleMessage(1));
        bob.ClientCore.Mesh.Publish(GossipTopic.Module, ModuleMessage(4));
        arena.Run(1_000);
        Assert.Equal((1L, 1L), (ada.ClientCore.Mesh.Stats.GossipDelivered, bob.ClientCore.Mesh.Stats.GossipDelivered));
        Assert.Equal(0, bob.ClientCore.Mesh.Stats.Received(ReceiveResult.BadTime));
    }

    [Fact]
    public void A_player_who_says_goodbye_is_gone_with_the_servers_next_tick_and_may_come_back()
    {
        var arena = new Arena();
        var (ada, bob) = Linked(arena);
        var walker = new Walker(ada);
        arena.Run(3_000, walker.Step);
        ada.ClientCore.Leave(arena.NowMs);
        Assert.Equal((uint)ada.ClientCore.Player.Tick, ada.InputsSent[^1].Tick);
        ada.Client.Flush();
        ada.Client.IsOffline = true;
        arena.Run(100);
        Assert.Empty(bob.ClientCore.Neighbours);

        arena.Join(ada);
        var viewer = new Walker(bob);
        arena.Run(5_000, () =>
        {
            walker.Step();
            viewer.Idle();
        });
        Assert.Equal(NeighbourPath.Direct, Assert.Single(bob.ClientCore.Neighbours).Path);
    }

    [Fact]
    public void A_player_out_of_sight_and_without_a_link_is_gone()
    {
        var arena = new Arena();
        var ada = arena.Add("Ada");
        var bob = arena.Add("Bob");
        arena.Join(ada);
        Introduce(ada, bob, Spawn(bob.Id));
        Assert.Single(ada.ClientCore.Neighbours);
        ada.Inject(Kind.Neighbours, new Neighbours { Left = [9] }.ToArray());
        Assert.Empty(ada.ClientCore.Neighbours);
    }

    [Theory]
    [InlineData(RefusalCode.Replaced, true, ConnectionState.Refused)]
    [InlineData(RefusalCode.Stopping, true, ConnectionState.Down)]
    [InlineData(RefusalCode.Overloaded, true, ConnectionState.Down)]
    [InlineData(RefusalCode.RateLimited, true, ConnectionState.Down)]
    [InlineData(RefusalCode.VersionMismatch, false, ConnectionState.Refused)]
    [InlineData(RefusalCode.Forbidden, false, ConnectionState.Refused)]
    [InlineData(RefusalCode.Rejected, false, ConnectionState.Refused)] // by the game
    [InlineData(RefusalCode.Overloaded, false, ConnectionState.Down)]
    [InlineData(RefusalCode.Unauthenticated, false, ConnectionState.Down)] // a ticket that expired in transit
    public void The_servers_last_refusal_tells_whether_to_try_again(RefusalCode code, bool live, ConnectionState state)
    {
        var arena = new Arena();
        var ada = arena.Add("Ada");
        if (live)
            arena.Join(ada);
        else
            ada.ClientCore.ServerOpened("ticket", arena.NowMs);
        ada.Inject(Kind.Refusal, new Refusal { Code = code, Text = "why" }.ToArray());
        ada.ClientCore.ServerClosed(arena.NowMs);
        Assert.Equal((state, code, "why"), StatusOf(ada));

        // The server is then unreachable. That is expected if it was stopping, so only that refusal is kept.
        ada.ClientCore.ServerUnreachable(null);
        if (state == ConnectionState.Down)
            Assert.Equal(code == RefusalCode.Stopping, ada.ClientCore.ServerRefusal is not null);

        static (ConnectionState, RefusalCode?, string?) StatusOf(Puppet host) =>
            (host.ClientCore.ConnectionState, host.ClientCore.ServerRefusal?.Code, host.ClientCore.ServerRefusal?.Text);
    }

    /// <summary>Sends the server's introduction of a neighbour.</summary>
    private static void Introduce(Puppet to, Puppet neighbour, MoveState state)
    {
        var near = new Protocol.Neighbour
        {
            Peer = neighbour.Id,
            Name = "x",
            Handle = 9,
            X = state.X >> 4,
            Y = state.Y >> 4,
            Z = state.Z >> 4,
        };
        to.Inject(Kind.Neighbours, new Neighbours { Peers = [near] }.ToArray());
    }

    [Fact]
    public void A_routed_signal_with_a_wrong_signature_is_refused()
    {
        var arena = new Arena();
        var (ada, bob) = Linked(arena);
        using var key = EcdsaP256.Create();
        var payload = new Signal
        {
            Type = SignalType.Offer,
            Connection = 7,
            Data = "offer",
            PublicKey = key.PublicKey,
        }.ToArray();
        var envelope = new byte[EnvelopeCodec.SizeMax(payload.Length)];
        var length = EnvelopeCodec.Write(
            envelope,
            Kind.Signal,
            1,
            payload,
            2,
            key.Peer,
            ada.Id,
            signature: key.Sign(payload)
        );
        ada.ClientCore.ReceiveLink(bob.Id, envelope.AsSpan(0, length), arena.NowMs);
        arena.Run(100);
        Assert.DoesNotContain(ada.Signals, s => s.To == key.Peer);
        Assert.True(ada.ClientCore.Stats.SignalsRefused > 0);
    }

    [Fact]
    public void Arbitrary_bytes_break_nothing()
    {
        var arena = new Arena();
        var (ada, bob) = Linked(arena);
        var random = new Random(20261121);
        var sample = new Hello { Ticket = "t" }.ToArray();
        for (var i = 0; i < 5_000; i++)
        {
            var payload = random.Next(2) == 0 ? sample.ToArray() : new byte[random.Next(200)];
            random.NextBytes(payload.AsSpan(0, Math.Min(payload.Length, random.Next(40))));
            var envelope = new byte[EnvelopeCodec.SizeMax(payload.Length)];
            var length = EnvelopeCodec.Write(
                envelope,
                (Kind)random.Next(76),
                (uint)random.Next(),
                payload,
                3,
                random.Next(2) == 0 ? default : bob.Id
            );
            for (var flips = random.Next(4); flips > 0; flips--)
                envelope[random.Next(length)] ^= (byte)(1 << random.Next(8));
            if (random.Next(2) == 0)
                ada.ClientCore.ReceiveServer(envelope.AsSpan(0, random.Next(length)), arena.NowMs);
            else
                ada.ClientCore.ReceiveLink(bob.Id, envelope.AsSpan(0, length), arena.NowMs);
        }

        arena.Run(1_000);
        Assert.True(ada.ClientCore.Stats.ServerMessagesRefused > 0);
    }

    private static (Puppet Ada, Puppet Bob) Linked(Arena arena, long adaAheadMs = 0)
    {
        var ada = arena.Add("Ada", adaAheadMs);
        var bob = arena.Add("Bob");
        arena.Join(ada, bob);
        arena.Run(5_000);
        Assert.True(ada.ClientCore.Mesh.IsLinked(bob.Id, LinkKind.Direct), "no direct link");
        Assert.True(bob.ClientCore.Mesh.IsLinked(ada.Id, LinkKind.Direct), "no direct link");
        ada.ClientCore.Modules.Add("any", new Forwarder());
        bob.ClientCore.Modules.Add("any", new Forwarder());
        return (ada, bob);
    }

    private static byte[] ModuleMessage(byte body) => new ContentShare { Id = "any", Body = new[] { body } }.ToArray();

    private sealed class Forwarder : ClientModule
    {
        public override bool Receive(PeerId from, ReadOnlySpan<byte> message, bool isDirect) => true;
    }
}
