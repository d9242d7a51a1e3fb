using Egregore.Mesh;
using Egregore.Testing;
using Egregore.Wire;

namespace Egregore.Authority.Tests.Rollback;

/// <summary>What a linked player of Football can make the others send.</summary>
public sealed class BystanderTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Large_messages_for_nobody_do_not_double_the_upload_of_the_others(bool isGossip)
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

        Assert.InRange(attacked, 1, 2 * calm);

        long UploadDuring(Func<bool> attack)
        {
            var before = honest.Sum(player => player.Traffic.ToPeersBytes);
            for (var i = 0; i < 75; i++, world.Advance(seconds: 1.0 / 15))
            {
                honest.ForEach(player => player.Move(new Football.Pad((sbyte)((i / 5 % 3) - 1), 0, 0)));
                Assert.True(attack());
            }

            return honest.Sum(player => player.Traffic.ToPeersBytes) - before;
        }
    }
}
