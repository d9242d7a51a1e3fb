using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

public sealed partial class ManyBansTests
{
    private const int Crowd = 10_050;

    [Fact]
    public void Later_bans_lift_no_ban_that_still_holds_and_replace_those_that_have_ended()
    {
        var world = new TestWorld(() => new Tavern());
        var eve = world.Join("Eve");
        world.Call(Tavern.Calls.Bar(eve.Id));
        for (var first = 0; first < Crowd; first += 50)
            world.Call(Tavern.Calls.BarStrangers(first, 50));

        Assert.NotNull(Sanctions.FindBan(world.World(room: null).Transactor, eve.Id));

        world.Skip(TimeSpan.FromHours(2));
        world.Call(Tavern.Calls.BarStrangers(Crowd, 50));
        Assert.Equal(Crowd + 1, world.World(room: null).Transactor.Db.Find(Sanctions.TableName)!.Count);
    }

    public sealed partial class Tavern : Game
    {
        [Reducer(Internal = true)]
        private void Bar(ReducerContext ctx, PeerId player) => ctx.Ban(player, minutes: 30, "Out.");

        [Reducer(Internal = true)]
        private void BarStrangers(ReducerContext ctx, int first, int count)
        {
            for (var number = first; number < first + count; number++)
                ctx.Ban(new PeerId(1, (ulong)number), minutes: 60, "Out.");
        }
    }
}
