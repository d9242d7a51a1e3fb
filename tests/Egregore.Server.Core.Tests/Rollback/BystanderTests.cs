using Egregore.Client.Core.Mesh;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests.Rollback;

/// <summary>The traffic that one player of a rollback room can cause the others.</summary>
public sealed class BystanderTests
{
    [Fact]
    public void The_padding_of_a_call_reaches_nobody()
    {
        var world = Rink.Start();
        var (ada, mallory) = (world.Join("Ada"), RawClient.Join(world));
        var call = Rink.Calls.Place(7);
        world.Advance(seconds: 1);
        var before = ada.Traffic.FromServerBytes;

        mallory.SendCall(1, call.Reducer, [.. call.Arguments.Span, .. new byte[4_000]]);
        world.AdvanceUntil(() => ada.Rows<Rink.Mark>().Any(mark => mark.Value == 7));

        Assert.InRange(ada.Traffic.FromServerBytes - before, 1, 2_000);
    }

    [Fact]
    public void A_rated_rival_cannot_send_its_opponent_anything_through_the_server()
    {
        var world = new TestWorld<Football>();
        var search = world.FindMatch("Ada", new Football.Mode(Rated: true));
        var mallory = world.FindMatch("Mallory", new Football.Mode(Rated: true)).Wait();
        var ada = search.Wait();
        world.Advance(seconds: 3);
        var before = ada.Traffic.FromServerBytes;

        var message = new byte[20_000];
        var length = EnvelopeCodec.Write(message, Kind.ContentShare, 1, new byte[16_000], target: ada.Id);
        mallory.Client.Batch(message.AsSpan(0, length));
        world.Advance(seconds: 1);

        Assert.InRange(ada.Traffic.FromServerBytes - before, 1, 8_000);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Large_messages_for_nobody_cost_the_others_at_most_24_kB_a_second(bool isGossip)
    {
        var world = new TestWorld<Football>();
        var honest = Enumerable.Range(0, 7).Select(_ => world.Join("Ada", "pitch")).ToList();
        var mesh = world.Join("Mallory", "pitch").ClientCore.Mesh;
        var message = new ContentShare { Id = "unknown", Body = new byte[isGossip ? 15_000 : 32_000] }.ToArray();
        world.Advance(seconds: 3);

        var calm = UploadDuring(() => true);
        var attacked = UploadDuring(() =>
            isGossip ? mesh.Publish(GossipTopic.Module, message) : mesh.Route(new(9, 9), Kind.ContentShare, message)
        );

        Assert.InRange(attacked, 1, calm + (honest.Count * 5 * 24_000));

        long UploadDuring(Func<bool> attack)
        {
            var before = honest.Sum(player => player.Traffic.ToPeersBytes);
            for (var i = 0; i < 75; i++, world.Advance(seconds: 1.0 / 15))
            {
                honest.ForEach(player => player.Move(new Football.Pad(Stick.Of((i / 5 % 3) - 1, 0), Kick: false)));
                Assert.True(attack());
            }

            return honest.Sum(player => player.Traffic.ToPeersBytes) - before;
        }
    }
}
