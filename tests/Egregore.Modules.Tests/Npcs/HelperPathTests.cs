using Egregore.Tasks;
using Egregore.Testing;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs.Tests;

/// <summary>Helpers find long paths, with the real coordinator and kernel.</summary>
public sealed class HelperPathTests
{
    private const int Couriers = 20;

    [Fact]
    public void The_server_finds_the_first_long_path_and_a_helper_the_others()
    {
        var (world, helper) = Start(TestHelperKind.Honest);
        AssertAllArrive(world);
        Assert.Equal((1, Couriers - 1), (world.Counter("serverPaths"), world.Counter("helperPaths")));
        Assert.InRange(helper.Tasks, 1, Couriers / 2);
    }

    [Theory]
    [InlineData(TestHelperKind.Lying)]
    [InlineData(TestHelperKind.Silent)]
    public void A_bad_helper_cannot_stop_an_NPC(TestHelperKind kind)
    {
        var (world, helper) = Start(kind);
        AssertAllArrive(world);
        Assert.NotEqual(0, helper.Tasks);
        Assert.Equal(0, helper.Credits);
    }

    [Fact]
    public void Helpers_get_no_path_of_a_kind_that_has_not_asked_for_it()
    {
        var (world, helper) = Start(TestHelperKind.Honest, helpersFindPaths: false);
        AssertAllArrive(world);
        Assert.Equal(0, helper.Tasks);
    }

    [Fact]
    public void NPCs_give_up_a_target_that_no_path_reaches()
    {
        var (world, helper) = Start(TestHelperKind.Honest, hasGap: false);
        world.Advance(seconds: 3);
        Assert.NotEqual(0, helper.Tasks);
        Assert.All(world.Rows<NpcStatus>(), status =>
            Assert.Contains("no path", status.Problem, StringComparison.Ordinal)
        );
    }

    private static (TestWorld, TestHelper) Start(TestHelperKind kind, bool helpersFindPaths = true, bool hasGap = true)
    {
        var world = new TestWorld(() => new Canyon { HelpersFindPaths = helpersFindPaths, HasGap = hasGap });
        var helper = world.Service<TestHelpers>().Add(kind);
        world.Call(Canyon.Calls.Send(Couriers));
        return (world, helper);
    }

    private static void AssertAllArrive(TestWorld world)
    {
        world.Advance(seconds: 30);
        Assert.Equal(Couriers, world.Rows<Npc>().Count(npc => world.PositionOf(npc.Id)?.DistanceTo(Canyon.Target) < 2));
        Assert.Empty(world.Log);
    }
}

/// <summary>A wall through a large map, with a gap at its far end.</summary>
public sealed partial class Canyon : Game
{
    private const int Width = 128;
    private const int Height = 72;

    public static Position Target => Position.At(68.5, 2.5);

    public bool HelpersFindPaths { get; init; }

    public bool HasGap { get; init; }

    public override IReadOnlyList<Module> Modules =>
        [new NpcsModule(new Courier { HelpersFindPaths = HelpersFindPaths })];

    protected override IMotion Motion =>
        new TopDown { Speed = 7, Map = new TileMap(string.Join('\n', Enumerable.Range(0, Height).Select(Row))) };

    private string Row(int y) => new string('.', Width - 1).Insert(Width / 2, HasGap && y >= Height - 3 ? "." : "#");

    [Reducer]
    private void Send(ReducerContext ctx, int count)
    {
        for (var i = 0; i < count; i++)
            ctx.Spawn<Courier>($"Courier {i}", at: Position.At(62.5, 2.5));
    }

    private sealed class Courier : NpcKind
    {
        public Courier() => Goal("deliver", npc => npc.WalkTo(Target));
    }
}
