using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;

namespace Egregore.Server.Core.Tests;

public sealed class RelayTests
{
    [Theory]
    [InlineData(Kind.Delta)]
    [InlineData(Kind.CallResult)]
    [InlineData(Kind.Welcome)]
    [InlineData(Kind.Refusal)]
    [InlineData(Kind.Snapshot)]
    [InlineData(Kind.Neighbours)]
    [InlineData(Kind.Introductions)]
    [InlineData(Kind.Chat)]
    [InlineData(Kind.Batch)]
    public void Messages_that_only_the_server_may_send_are_not_relayed(Kind kind)
    {
        var world = LineWorld.Start();
        var from = RawClient.Join(world);
        var to = RawClient.Join(world);
        world.Advance(seconds: 1);
        to.Drain();
        from.Send(kind, [1, 2, 3], target: to.Id);
        Assert.Equal(RefusalCode.Forbidden, from.Receive(Kind.Refusal).As<Refusal>().Code);
        to.Send(Kind.Ping, new Ping { Id = 4 });
        Assert.Equal(Kind.Pong, (to.Receive())!.Kind);
    }

    [Fact]
    public void An_unknown_peer_is_not_a_valid_target()
    {
        var world = LineWorld.Start(LineWorld.Linked);
        var client = RawClient.Join(world);
        var stranger = new PeerId(1, 2);
        client.Send(Kind.Signal, new Signal(), target: stranger);
        Assert.Equal(RefusalCode.UnknownTarget, client.Receive(Kind.Refusal).As<Refusal>().Code);
    }
}
