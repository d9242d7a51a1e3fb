using Egregore.Protocol;
using Egregore.Testing;
using Egregore.Voxels;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs.Tests;

public sealed class MindTests
{
    [Fact]
    public void In_a_crowd_it_sees_all_npcs_and_players_with_the_nearest_first()
    {
        SeenPlayer[] seen = [];
        var world = new TestWorld(() => new Forge(() => [new Doer(Observe)]) { NpcsMax = 32 });
        var ada = world.Join("Ada");
        world.Call(Forge.Calls.Move(ada.Id, Position.At(8.5, 1.5), 0));
        var others = new PeerId[20];
        foreach (var i in Enumerable.Range(0, 20).Select(i => i * 7 % 20))
            others[i] = world.Call(Forge.Calls.Hire("doer", "Other", Position.At(2 + (i / 4.0), 1.5)));
        world.Hire("doer");
        world.Advance(1);

        Assert.Equal([.. others, ada.Id], seen.Select(one => one.Id));

        bool Observe(Mind npc)
        {
            seen = npc.Name == "Mira" ? [.. npc.Nearby] : seen;
            return true;
        }
    }

    [Fact]
    public void It_follows_the_cheapest_plan_around_walls_and_rests_when_a_need_outweighs_its_work()
    {
        var world = new TestWorld<Forge>();
        var mira = world.Hire("smith");
        world.Advance(1);
        var status = world.Status(mira);
        Assert.Equal(("work", "dig forge", "server"), (status.Goal, string.Join(' ', status.Plan), status.Host));
        world.AdvanceUntil(() => world.Bag(mira).Tools == 1, secondsMax: 8);
        world.Advance(1);
        Assert.Equal("", world.Status(mira).Goal);

        world.Call(Forge.Calls.Teach(mira, "order", 99, 0));
        world.Advance(48);
        Assert.Equal("work", world.Status(mira).Goal);
        world.AdvanceUntil(() => world.Status(mira).Goal == "rest", secondsMax: 6);
        world.AdvanceUntil(() => world.Status(mira).Goal == "work", secondsMax: 3);
        Assert.InRange(world.Bag(mira).Tools, 7, 10);
        Assert.Empty(world.Log);
    }

    [Theory]
    [InlineData(NpcHosts.Server)]
    [InlineData(NpcHosts.Anyone)]
    public void It_sees_only_what_a_player_at_its_position_would(NpcHosts hosts)
    {
        var world = ForgeWorlds.Doing(
            npc =>
                npc.Call(
                    Forge.Calls.Tell(
                        $"bags {npc.Rows<Forge.Bag>().Count} "
                            + $"theirs {npc.Nearby.Count(other => npc.Find<Forge.Bag>(other.Id) is not null)} "
                            + $"secrets {npc.Rows<Forge.Secret>().Count} {npc.Find<Forge.Secret>(2) is null} "
                            + $"trees {npc.Rows<Forge.Tree>().Count} {npc.Find<Forge.Tree>(60)?.X} "
                            + $"{npc.Find<Forge.Tree>(500) is null} players {npc.Nearby.Count}"
                    )
                ),
            hosts,
            hasFog: true
        );
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        if (hosts == NpcHosts.Anyone)
            world.Help(ada);
        var mira = world.Hire("doer");
        world.Advance(1);
        world.Call(Forge.Calls.Furnish(mira));
        world.Call(Forge.Calls.Move(bob.Id, Position.At(11.5, 1.5), 0));
        world.Advance(1);

        Assert.Equal("npc Mira bags 1 theirs 0 secrets 1 True trees 1 60 True players 1", world.Diary()[^1]);
        Assert.Equal(hosts == NpcHosts.Anyone ? $"player {ada.Id}" : "server", world.Status(mira).Host);
    }

    [Fact]
    public void It_hears_only_the_events_that_reach_its_position()
    {
        var world = ForgeWorlds.Doing(npc => npc.Wait(1));
        var (ada, bob, _) = (world.Join("Ada"), world.Join("Bob"), world.Hire("doer"));
        world.Call(Forge.Calls.Move(bob.Id, Forge.Mine, 0));
        ada.Call(Forge.Calls.Blast(5));
        bob.Call(Forge.Calls.Blast(5));
        world.Advance(1);
        Assert.Equal(ada.Id, Assert.Single(world.Rows<NpcMemory>()).About);
    }

    public static TheoryData<string, string> Failures =>
        new()
        {
            { "cell", "do: There is no path to the target, or it is blocked." },
            { "wall", "do: There is no path to the target, or it is blocked." },
            { "far", "dig: Too far from the mine." },
            { "internal", "furnish: An NPC can call only the reducers that a player can, and no internal one." },
            { "private", "A mind reads the private table Vault" },
            { "endless", "step" },
        };

    [Theory]
    [MemberData(nameof(Failures))]
    public void A_goal_that_fails_is_reported_and_left_alone_for_a_while(string failure, string problem)
    {
        var world = ForgeWorlds.Doing(npc =>
            failure switch
            {
                "cell" => npc.WalkTo(Forge.Cell),
                "wall" => npc.WalkTo(Position.At(12, 1.5), direct: true),
                "far" => npc.Call(Forge.Calls.Dig()),
                "internal" => npc.Call(Forge.Calls.Furnish(npc.Id)),
                "private" => npc.Find<Forge.Vault>(1) is null,
                _ => Spin(npc),
            } && npc.Remember("done")
        );
        world.ExpectsExceptions = true;
        var mira = world.Hire("doer");
        world.AdvanceUntil(() => world.Status(mira).Problem != "", secondsMax: 8);
        Assert.Contains(problem, world.Status(mira).Problem, StringComparison.Ordinal);
        world.Advance(2.5);
        Assert.Equal("", world.Status(mira).Goal);
        Assert.Empty(world.Rows<NpcMemory>());
        Assert.Equal(failure is "private" or "endless" ? 1 : 0, world.Log.Count);

        static bool Spin(Mind npc)
        {
            while (npc.TimeMs > 0) { }
            return true;
        }
    }

    [Fact]
    public void Memories_expire_and_are_bounded()
    {
        var world = ForgeWorlds.Doing(npc => npc.Recall("a") is null || npc.Remember("b", value: 7));
        var mira = world.Hire("doer");
        world.Call(Forge.Calls.Teach(mira, "a", 1, seconds: 2));
        world.Advance(1);
        Assert.Equal("a=1 b=7", world.Call(Forge.Calls.Ask(mira)));
        var written = world.Rows<NpcMemory>()[1];
        world.Advance(1.5);
        Assert.Equal("b=7", world.Call(Forge.Calls.Ask(mira)));
        Assert.Equal(written, world.Rows<NpcMemory>()[1]);

        foreach (var topic in (string[])["f", "e", "d", "c"])
            world.Call(Forge.Calls.Teach(mira, topic, 2, 0));
        Assert.Equal("c=2 d=2 e=2 f=2", world.Call(Forge.Calls.Ask(mira)));
    }

    [Fact]
    public void It_can_hold_an_input_and_its_kind_can_change_each_input()
    {
        var world = ForgeWorlds.With(() => new Drifter());
        var mira = world.Hire("drifter");
        world.Advance(2);
        Assert.True(world.PositionOf(mira) is { X: > 8, Y: > 5 });
    }

    [Fact]
    public void It_climbs_steps_and_goes_through_the_door_in_a_voxel_world()
    {
        var world = new TestWorld<Hill>();
        world.Join("Ada");
        var id = Assert.Single(world.Rows<Npc>()).Id;
        world.AdvanceUntil(() => world.PositionOf(id)?.DistanceTo(Hill.Inside) < 1.1, secondsMax: 15);
        Assert.Equal("", world.Status(id).Problem);
    }

    [Fact]
    public void It_reaches_a_target_beyond_the_window_of_one_search_at_sixty_ticks_a_second()
    {
        var world = new TestWorld<Steppe>();
        world.Join("Ada").Leave();
        var id = Assert.Single(world.Rows<Npc>()).Id;
        world.AdvanceUntil(() => world.PositionOf(id)?.DistanceTo(Steppe.Far) <= 1.5, secondsMax: 12);
    }

    private sealed class Drifter : NpcKind
    {
        public Drifter()
        {
            Goal("drift", npc => npc.Hold(new TopDownInput(127, 0)) && npc.Wait(10));
            AdjustInput<TopDownInput>((npc, input) => npc.Here.X < 8.2 ? input : new(0, 127));
        }
    }
}

internal sealed class Traveller : NpcKind
{
    public Traveller(Position to) => Goal("travel", npc => npc.WalkTo(to, within: 1));
}

/// <summary>Two steps lead up to a house with a roof, whose door faces away.</summary>
internal sealed partial class Hill : Game
{
    public static Position Inside => Position.At(12.5, 3, 0.5);

    public override IReadOnlyList<Module> Modules => [new NpcsModule(new Traveller(Inside))];

    protected override IMotion Motion => new Walk();

    protected override void OnCreate(ReducerContext ctx) => ctx.Spawn<Traveller>();

    private sealed class Walk : Voxel<Blocks>
    {
        protected override Blocks Voxels(in StepContext step) => default;

        protected override MoveState Start(PeerId peer) => MoveState.AtBlock(0, 1, 0);
    }

    private readonly struct Blocks : IVoxelSource
    {
        public VoxelClass At(int x, int y, int z)
        {
            var isHouse = x is >= 10 and <= 14 && z is >= -2 and <= 2 && y <= 6;
            var isHollow = (x is > 10 and < 14 && z is > -2 and < 2 && y < 6) || (x == 14 && z == 0 && y < 5);
            return y < Math.Clamp(x / 3, 1, 3) || (isHouse && !isHollow) ? VoxelClass.Solid : VoxelClass.Air;
        }
    }
}

internal sealed partial class Steppe : Game
{
    public static Position Far => Position.At(500, 300);

    public override IReadOnlyList<Module> Modules => [new NpcsModule(new Traveller(Far))];

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 80,
            Width = 600,
            Height = 600,
            TickRateHz = 60,
        };

    protected override void OnCreate(ReducerContext ctx) => ctx.Spawn<Traveller>(at: Position.At(1, 1));
}
