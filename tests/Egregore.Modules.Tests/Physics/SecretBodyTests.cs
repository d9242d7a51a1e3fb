using Egregore.Tasks;
using Egregore.Testing;
using static Egregore.Physics.Tests.Yard;

namespace Egregore.Physics.Tests;

/// <summary>An island that contains something hidden reaches no helper.</summary>
public sealed class SecretBodyTests
{
    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public void Helpers_get_no_hidden_body_and_no_player_under_fog_of_war(bool isHidden, bool hasFog, bool isSent)
    {
        var world = new TestWorld(() => new Yard { HasFog = hasFog });
        world.Join("Ada").Call(Calls.Go(Position.At(9.1, 10)));
        world.Advance(seconds: 1);
        var helper = world.Service<TestHelpers>().Add();

        // A row of crates that touch each other and the player, and stay where they are.
        for (var i = 0; i < 12; i++)
        {
            var body = BodyTests.Box(10 + (i * 0.9), 10);
            world.Call(isHidden ? Calls.Hide(i, body) : Calls.Put(i, body));
        }

        world.Advance(seconds: 2);
        Assert.True(world.Service<TestHelpers>().ServerRuns > 0);
        Assert.Equal(isSent, helper.Tasks > 0);
    }
}
