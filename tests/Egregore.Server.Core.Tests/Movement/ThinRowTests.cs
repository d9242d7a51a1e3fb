using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World;
using Egregore.World.Client;

namespace Egregore.Server.Core.Tests.Movement;

public sealed class ThinRowTests
{
    [Fact]
    public void A_client_without_the_rules_moves_its_row_and_receives_it_in_deltas()
    {
        var world = new TestWorld<Rally>();
        var thin = new RawClient(world);
        thin.Send(
            Kind.Hello,
            new Hello
            {
                Ticket = thin.Ticket(),
                Protocol = ProtocolLimits.Version,
                IsThin = true,
            }
        );
        world.Advance(seconds: 0.5);

        // No checksum, and ten ticks to the right.
        var last = world.World(null).Transactor.Simulation.Tick + 12;
        thin.Send(Kind.Inputs, [0, 0, 0, 0, 10, 127, 0, 0, 0], sequence: (uint)last);
        world.Advance(seconds: 3);

        var cache = new ClientCache(WorldDefinition.Of(new Rally()), default);
        var messages = thin.Drain();
        foreach (var delta in messages.Where(message => message.Kind == Kind.Delta))
            cache.Receive(Kind.Delta, delta.Payload);
        var hero = Assert.Single(cache.Db.Rows<Rally.Hero>());
        Assert.True(hero.At.X > 11);
        Assert.Equal(world.Rows<Rally.Hero>()[0], hero);
        Assert.Equal(((Position)hero.At).RawX, messages.Last(one => one.Kind == Kind.OwnState).As<OwnState>().X);
    }
}
