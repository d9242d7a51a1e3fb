using System.Text;
using Egregore.Client.Core;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>Chat goes through the server while it is up, and over the mesh while it is down.</summary>
public sealed class ChatTests
{
    [Theory]
    [InlineData(true, 0)]
    [InlineData(true, 30_000)]
    [InlineData(false, 40)]
    public void Chat_reaches_the_whole_room_without_any_link(bool hasLinks, int side)
    {
        var world = Start(side, new() { DirectLinks = hasLinks });
        var (ada, bob, eve) = (world.Join("Ada", "red"), world.Join("Bob", "red"), world.Join("Eve"));
        var (own, received, elsewhere) = (Listen(ada), Listen(bob), Listen(eve));
        Assert.True(ada.ClientCore.Say("Hello\n", world.NowMs));
        world.Advance(seconds: 0.3);
        Assert.Equal([(ada.Id, "Hello ")], received);
        Assert.Equal(received, own);
        Assert.Empty(elsewhere);
        Assert.True(!ada.ClientCore.HasMesh || ada.ClientCore.Mesh.LinkCount == 0);
    }

    [Fact]
    public void Each_message_arrives_once_before_during_and_after_an_outage()
    {
        var world = Start();
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.AdvanceUntil(() => ada.ClientCore.IsDirect(bob.Id));
        var received = Listen(bob);
        Say("before", overMesh: 0);
        world.StopServer(kill: true);
        world.Advance(seconds: 0.2);
        Say("at once", overMesh: 1);
        Say("during", overMesh: 2);

        ada.IsOffline = true;
        world.StartServer();
        world.AdvanceUntil(() => bob.IsConnected);
        Say("still reconnecting", overMesh: 3);
        ada.IsOffline = false;
        world.AdvanceUntil(() => ada.IsConnected);
        Say("after", overMesh: 3);
        Assert.Equal(
            ["before", "at once", "during", "still reconnecting", "after"],
            received.Select(message => message.Text)
        );

        void Say(string text, int overMesh)
        {
            Assert.True(ada.ClientCore.Say(text, world.NowMs));
            world.Advance(seconds: 3);
            Assert.Equal(overMesh, bob.ClientCore.Mesh.Stats.GossipDelivered);
        }
    }

    [Fact]
    public void A_message_waits_for_a_quick_reconnect_and_is_refused_without_server_and_mesh()
    {
        var world = Start(side: 0);
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        var received = Listen(bob);
        ada.Client.Connection!.Break();
        world.AdvanceUntil(() => !ada.IsConnected);
        Assert.True(ada.ClientCore.Say("Hello", world.NowMs));
        world.Advance(seconds: 1);
        Assert.Single(received);

        world.StopServer();
        world.Advance(seconds: 3);
        Assert.False(ada.ClientCore.Say("Anybody?", world.NowMs));
    }

    [Fact]
    public void Chat_crosses_a_zone_border()
    {
        var world = new TestWorld<Frontier>();
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        foreach (var (player, x) in new[] { (ada, 230), (bob, 280) })
        {
            player.Move(new TopDownInput((sbyte)(player.Position.RawX < x * 256 ? 127 : -127), 0));
            world.AdvanceUntil(() => Math.Abs((int)player.Position.X - x) < 4);
            player.Stop();
        }

        world.Advance(seconds: 5);
        Assert.NotNull(world.World(null).Sessions.Find(ada.Id));
        Assert.Null(world.World(null).Sessions.Find(bob.Id));
        var (adas, bobs) = (Listen(ada), Listen(bob));
        ada.ClientCore.Say("East?", world.NowMs);
        world.Advance(seconds: 1);
        bob.ClientCore.Say("West?", world.NowMs);
        world.Advance(seconds: 1);
        Assert.Equal([(ada.Id, "East?"), (bob.Id, "West?")], adas);
        Assert.Equal(adas, bobs);
    }

    [Fact]
    public void A_modified_client_cannot_get_around_the_server()
    {
        var world = Start();
        var (eve, bob) = (world.Join("Eve"), world.Join("Bob"));
        world.AdvanceUntil(() => eve.ClientCore.IsDirect(bob.Id));
        var received = Listen(bob);
        eve.ClientCore.Mesh.Publish(Client.Core.Mesh.GossipTopic.Chat, "by gossip"u8);
        eve.Client.SendLink(bob.Id, LinkChannel.Reliable, Envelopes.Write(Kind.Chat, 1, "by a link"u8));
        var bytes = new byte[1_024];
        eve.Client.Batch(bytes.AsSpan(0, EnvelopeCodec.Write(bytes, Kind.Chat, 1, "relayed"u8, target: bob.Id)));
        eve.Client.Batch(bytes.AsSpan(0, EnvelopeCodec.Write(bytes, Kind.Chat, 1, "as Ada"u8, sender: new(1, 2))));
        world.Advance(seconds: 2);
        Assert.Equal([(eve.Id, "as Ada")], received);
        Assert.Equal(1, bob.ClientCore.Stats.ChatRefused);
    }

    [Fact]
    public void The_server_relays_only_valid_messages_within_the_senders_rate()
    {
        var world = Start();
        var received = Listen(world.Join("Bob"));
        var eve = RawClient.Join(world);
        foreach (
            var invalid in (byte[][])
                [
                    [],
                    [0xC3],
                    new byte[1_025],
                ]
        )
        {
            eve.Send(Kind.Chat, invalid);
        }
        for (var i = 0; i < 100; i++)
            eve.Send(Kind.Chat, Encoding.UTF8.GetBytes($"{i}".PadRight(1_024)));
        world.Advance(seconds: 1);
        Assert.Equal(["0", "1", "2", "3", "4", "5", "6", "7"], received.Select(message => message.Text.Trim()));
    }

    [Theory]
    [InlineData(1_024, 1)]
    [InlineData(1_000_000_000, 4)]
    public void The_chat_of_a_world_has_a_limit_and_a_refused_sender_is_told(int bytesPerSecond, int delivered)
    {
        var world = Start(side: 0, new() { ChatBytesPerSecond = bytesPerSecond });
        var (ada, received) = (world.Join("Ada"), Listen(world.Join("Bob")));
        var refusals = new List<string>();
        ada.ClientCore.RefusedByServer += refusal => refusals.Add(refusal.Text);
        for (var i = 0; i < 4; i++)
            Assert.True(ada.ClientCore.Say(new string('x', 1_024), world.NowMs));
        world.Advance(seconds: 2);
        Assert.Equal((delivered, 4 - delivered), (received.Count, refusals.Count(text => text.Contains("too busy"))));
    }

    private static TestWorld Start(int side = 40, AuthorityOptions? options = null) =>
        new(() => new Lounge { Side = side }, options: new() { Server = options ?? new() });

    private static List<(PeerId Sender, string Text)> Listen(TestPlayer player)
    {
        var received = new List<(PeerId, string)>();
        player.ClientCore.ChatReceived += (sender, text) => received.Add((sender, text));
        return received;
    }
}
