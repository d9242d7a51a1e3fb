using Egregore.Testing;

namespace Egregore.Server.Core.Tests.Rollback;

/// <summary>Rows with automatic keys that clients predict.</summary>
public sealed partial class SpawnTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_predicted_spawn_keeps_its_key_whatever_rivals_and_the_server_insert(bool hasLinks)
    {
        var world = new TestWorld<Range>(
            1,
            new()
            {
                Network = new() { LatencyMs = 30, DirectLinks = hasLinks },
            }
        );
        TestPlayer[] players = [world.Join("Ada"), world.Join("Bob"), world.Join("Cay"), world.Join("Dan")];
        var (random, seen) = (new Random(1), new Dictionary<(Type, long), object>());
        world.Advance(seconds: 3);

        for (var tick = 0; tick < 300; tick++, world.Advance(seconds: 1.0 / 60))
        {
            foreach (var (index, player) in players.Index())
            {
                player.Move(new Range.Trigger(random.Next(4) == 0 ? (byte)(index + 1) : default));
                Assert.All(player.Rows<Range.Bullet>(), bullet => AssertSame(bullet.Id, bullet));
                Assert.All(player.Rows<Range.Shell>(), shell => AssertSame(shell.Id, shell));
            }

            if (tick % 20 == 0)
                players[3].BeginCall(Range.Calls.Drop());
        }

        players.ToList().ForEach(player => player.Stop());
        world.Advance(seconds: 1);
        int[] own = [.. world.Rows<Range.Bullet>().Where(bullet => bullet.From == 4).Select(bullet => bullet.Id)];
        Assert.InRange(own.Length, 30, 300);
        Assert.Equal(own, players[3].Events<Range.Shot>().Where(shot => shot.From == 4).Select(shot => shot.Id));

        void AssertSame(long key, object row)
        {
            seen.TryAdd((row.GetType(), key), row);
            Assert.Equal(seen[(row.GetType(), key)], row);
        }
    }

    [Fact]
    public void A_spawn_in_a_players_first_tick_has_the_same_key_everywhere()
    {
        var world = new TestWorld<Range>(1);
        var ada = world.Join("Ada");
        world.Advance(seconds: 1);

        // Bob calls while he is joining, so his call runs before the server has sent him a keyframe.
        var bob = world.Add("Bob", room: "", new() { LatencyMs = 0 }, world.Random.NextKey());
        bob.BeginCall(Range.Calls.Throw());
        world.Advance(seconds: 5);

        Assert.Equal(Assert.Single(world.Rows<Range.Shell>()), Assert.Single(ada.Rows<Range.Shell>()));
    }

    internal sealed partial class Range : Game
    {
        public readonly record struct Trigger(byte From);

        [Table(Durable = false)]
        public partial record Bullet([Key(Auto = true)] int Id, long From);

        [Table(Durable = false)]
        public partial record Shell([Key(Auto = true)] long Id, PeerId Player);

        [Event]
        public partial record Shot(int Id, int From);

        protected override Netcode Netcode => Netcode.Rollback;

        protected override IMotion Motion => new Controls<Trigger> { TickRateHz = 60 };

        protected override void OnTick(ReducerContext ctx)
        {
            List<PeerId> shooters = [];
            foreach (var (player, trigger) in ctx.Inputs<Trigger>().Where(one => one.Input.From != 0))
            {
                ctx.Emit(new Shot(Bullets.Insert(new Bullet(0, trigger.From)).Id, trigger.From));
                shooters.Add(player);
            }

            shooters.ForEach(player => Shells.Insert(new Shell(0, player)));
            if (shooters.Count > 1)
                Bullets.Insert(new Bullet(0, ctx.WorldTimeMs));
        }

        [Reducer]
        private void Drop(ReducerContext ctx) => Bullets.Insert(new Bullet(0, -ctx.WorldTimeMs));

        [Reducer(Predicted = true)]
        private void Throw(ReducerContext ctx) => Shells.Insert(new Shell(0, ctx.Sender));
    }
}
