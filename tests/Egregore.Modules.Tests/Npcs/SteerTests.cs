using Egregore.Testing;
using Egregore.Wire;

namespace Egregore.Npcs.Tests;

/// <summary><c>ctx.Steer</c>.</summary>
public sealed partial class SteerTests
{
    [Theory]
    [InlineData(Netcode.Rollback)]
    [InlineData(Netcode.Replicated)]
    public void The_rules_steer_an_NPC_in_place_of_its_mind_but_never_a_person(Netcode netcode)
    {
        var world = new TestWorld(() => new Kennel(netcode));
        var ada = world.Join("Ada");
        var (dog, start) = (ada.Call(Kennel.Calls.Adopt()), ada.Position);
        List<double> xs = [];

        for (var i = 0; i < 40; i++, world.Advance(seconds: 0.1))
            xs.Add(world.PositionOf(dog)?.X ?? 20);

        Assert.InRange(xs.Min(), 18, 19.5);
        Assert.InRange(xs.Max(), 20.5, 22);
        Assert.Equal(20, world.PositionOf(dog)!.Value.Y, 0.5);
        Assert.Equal(start, world.PositionOf(ada.Id));
    }

    [Fact]
    public void A_steered_NPC_is_never_mispredicted_even_by_a_late_joiner()
    {
        var world = new TestWorld(() => new Kennel(Netcode.Rollback), options: new() { ChecksDeterminism = true });
        world.Join("Ada").Call(Kennel.Calls.Adopt());
        world.Advance(seconds: 1);
        var bob = world.Join("Bob", network: new() { LatencyMs = 80 });
        world.Advance(seconds: 3);
        var rollbacks = bob.ClientCore.Rollback!.Rollbacks;

        world.Advance(seconds: 5);

        Assert.Equal(rollbacks, bob.ClientCore.Rollback.Rollbacks);
    }

    /// <summary>It steers everybody to and fro around x = 20.</summary>
    public sealed partial class Kennel(Netcode netcode) : Game
    {
        public Kennel()
            : this(Netcode.Rollback) { }

        public override IReadOnlyList<Module> Modules => [new NpcsModule(new Dog())];

        protected override Netcode Netcode => netcode;

        protected override IMotion Motion => new TopDown { Width = 40, Height = 40 };

        protected override void OnTick(ReducerContext ctx)
        {
            foreach (var (player, input) in ctx.Inputs<TopDownInput>())
            {
                var x = ctx.PositionOf(player)!.Value.X;
                if (x < 19 || x > 21 || input.X == 0)
                    ctx.Steer(player, new TopDownInput(x < 19 ? (sbyte)127 : (sbyte)-127, 0));
            }
        }

        [Reducer]
        private PeerId Adopt(ReducerContext ctx) => ctx.Spawn<Dog>(at: Position.At(20, 20));

        private sealed class Dog : NpcKind
        {
            public Dog() => Goal("flee", npc => npc.WalkTo(Position.At(20, 2)));
        }
    }
}
