using System.Numerics;
using System.Text.Json.Nodes;
using Egregore.Npcs;
using Egregore.Physics.Compiler;
using Egregore.Physics.Internal;
using Egregore.Testing;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Physics.Tests;

/// <summary>Its NPCs walk to the targets of their errands.</summary>
public sealed partial class Couriers : Game
{
    [Table]
    public partial record Errand([Key] PeerId Npc, Position Target, bool IsDone = false);

    [Table]
    public partial record Prop([Key] int Id, RigidBody Body);

    public required Character Character { get; init; }

    public Netcode Code { get; init; }

    public override IReadOnlyList<Module> Modules => [new PhysicsModule(), new NpcsModule(new Runner())];

    protected override Netcode Netcode => Code;

    protected override IMotion Motion => Character;

    [Reducer(Internal = true)]
    private PeerId Send(ReducerContext ctx, Position from, Position to)
    {
        var npc = ctx.Spawn<Runner>("Runner", at: from);
        Errands.Put(new(npc, to));
        return npc;
    }

    [Reducer(Internal = true)]
    private void Place(ReducerContext ctx, RigidBody body) => Props.Put(new(0, body));

    [Reducer]
    private void Arrive(ReducerContext ctx) => Errands.Put(Errands.Find(ctx.Sender)! with { IsDone = true });

    private sealed class Runner : NpcKind
    {
        public Runner() =>
            Goal("run", npc =>
                npc.Find<Errand>(npc.Id) is { IsDone: false } errand
                && npc.WalkTo(errand.Target, 0.5)
                && npc.Call(Calls.Arrive())
            );
    }
}

public sealed class NavMeshTests
{
    private static readonly Lazy<Level> House = new(() => Bake(BuildHouse()).Level!);

    [Theory]
    [InlineData(Netcode.Replicated, 30)]
    [InlineData(Netcode.Replicated, 20)]
    [InlineData(Netcode.Rollback, 60)]
    public void An_npc_takes_a_door_stairs_and_a_ramp_to_the_floor_above_it_and_another_comes_down(
        Netcode netcode,
        int tickRateHz
    )
    {
        var world = Start(new() { Level = House.Value, TickRateHz = tickRateHz }, netcode);
        var (below, above) = (Position.At(-5, 0, 0), Position.At(-5, 6, 0));
        var (up, down) = (
            world.Call(Couriers.Calls.Send(below, above)),
            world.Call(Couriers.Calls.Send(Position.At(-5, 6, -3), Position.At(-5, 0, -3)))
        );

        Finish(world, seconds: 25);

        Assert.InRange(world.PositionOf(up)!.Value.DistanceTo(above), 0, 0.7);
        Assert.InRange(world.PositionOf(down)!.Value.DistanceTo(-5, 0, -3), 0, 0.7);
    }

    [Theory]
    [InlineData(0.18f, 0.28f, true)]
    [InlineData(0.25f, 0.3f, true)]
    [InlineData(0.35f, 0.4f, true)]
    [InlineData(0.3f, 0.5f, false)]
    [InlineData(0.34f, 0.5f, false)]
    [InlineData(0.35f, 0.3f, false)]
    [InlineData(0.35f, 0.6f, false)]
    public void An_npc_climbs_the_stairs_that_a_player_can(float rise, float tread, bool areSlabs)
    {
        var (file, steps) = (new Gltf(), (int)Math.Ceiling(3 / rise));
        file.Node("Ground", [0, -0.5f, 0], [30, 1, 30]);
        file.Node("Aside-spawn", [9, 0, 9], mesh: null);
        for (var i = 0; i < steps; i++)
        {
            var (height, depth) = areSlabs ? (rise, 10 - (tread * i)) : (rise * (i + 1), tread);
            file.Node("Step", [0, (rise * (i + 1)) - (height / 2), -(tread * i) - (depth / 2)], [2, height, depth]);
        }

        if (!areSlabs)
            file.Node("Deck", [0, (rise * steps) - 0.1f, -(tread * steps) - 3], [6, 0.2f, 6]);
        var world = Start(new() { Level = Bake(file).Level! });
        var top = Position.At(0, rise * steps, -8);

        var npc = world.Call(Couriers.Calls.Send(Position.At(0, 0, 5), top));
        Finish(world, seconds: 10);

        Assert.InRange(world.PositionOf(npc)!.Value.DistanceTo(top), 0, 0.7);
    }

    [Theory]
    [InlineData(1, 0, true)]
    [InlineData(1, 0.03f, true)]
    [InlineData(0.78f, 0, false)]
    [InlineData(0.78f, 0.03f, false)]
    public void A_path_leads_through_a_doorway_only_if_a_character_fits(float width, float offset, bool fits)
    {
        var file = new Gltf();
        file.Node("Ground", [0, -0.5f, 0], [8, 1, 8]);
        foreach (var side in (int[])[-1, 1])
            file.Node("Wall", [offset + (side * (2 + (width / 2))), 1.5f, 0], [4, 3, 0.4f]);
        List<Position> path = [];

        Bake(file).Level!.NavMesh.FindPath(Position.At(0, 0, -3), Position.At(0, 0, 3), path);

        Assert.Equal(fits, path[^1].Z > 0);
    }

    [Fact]
    public void No_path_leads_up_a_step_that_is_too_high()
    {
        var file = new Gltf();
        file.Node("Ground", [0, -0.5f, 0], [30, 1, 30]);
        file.Node("Stage", [0, 0.195f, 0], [6, 0.39f, 6]);
        List<Position> path = [];

        Bake(file).Level!.NavMesh.FindPath(Position.At(9, 0), Position.At(0, 0.39), path);

        Assert.InRange(path[^1].DistanceTo(0, 0), 3, 4);
    }

    [Theory]
    [InlineData(20, 3, -20)]
    [InlineData(20, 0, -20)]
    [InlineData(90, 0, 0)]
    public void An_unreachable_goal_is_reported_at_once(double x, double y, double z)
    {
        var world = Start(new() { Level = House.Value });
        var npc = world.Call(Couriers.Calls.Send(Position.At(15, 0, -20), Position.At(x, y, z)));

        world.AdvanceUntil(() => Problem(world).Contains("There is no path", StringComparison.Ordinal), secondsMax: 2);

        Assert.Equal(Position.At(15, 0, -20), world.PositionOf(npc));
    }

    [Fact]
    public void Without_a_navmesh_an_npc_below_its_target_reports_it()
    {
        var world = Start(new() { Level = new([Course.Floor]) });
        world.Call(Couriers.Calls.Send(default, Position.At(9, 0, 9)));
        Finish(world, seconds: 4);

        world.Call(Couriers.Calls.Send(default, Position.At(2, 3, 0)));

        world.AdvanceUntil(() => Problem(world).Contains("There is no path", StringComparison.Ordinal), secondsMax: 5);
    }

    [Theory]
    [InlineData(2, 0.8)]
    [InlineData(8, 0.4)]
    public void Npcs_that_cross_a_circle_keep_apart_although_nothing_stops_them(int count, double gapMin)
    {
        var world = Start(new() { Level = House.Value, SolidPlayers = false });
        var npcs = Enumerable
            .Range(0, count)
            .Select(i => world.Call(Couriers.Calls.Send(At(i, 8), At(i, -8))))
            .ToList();
        var gap = double.MaxValue;

        Finish(world, seconds: 9, () =>
        {
            var places = npcs.ConvertAll(npc => world.PositionOf(npc)!.Value);
            gap = Math.Min(
                gap,
                places.SelectMany((one, i) => places.Take(i).Select(other => one.DistanceTo(other))).Min()
            );
        });

        Assert.InRange(gap, gapMin, 2);

        Position At(int i, double radius) =>
            Position.At(
                -18 + (radius * double.CosPi(2.0 * i / count)),
                0,
                -18 + (radius * double.SinPi(2.0 * i / count))
            );
    }

    [Fact]
    public void Two_groups_pass_through_one_narrow_door()
    {
        var world = Start(new() { Level = House.Value });
        for (var i = 0; i < 4; i++)
        {
            world.Call(Couriers.Calls.Send(Position.At(-8 + (2 * i), 0, 1), Position.At(-8 + (2 * i), 0, 14)));
            world.Call(Couriers.Calls.Send(Position.At(-8 + (2 * i), 0, 12), Position.At(-8 + (2 * i), 0, -2)));
        }

        Finish(world, seconds: 40, mayFail: true);
    }

    [Theory]
    [InlineData(1.2, true)]
    [InlineData(30, false)]
    public void It_walks_around_a_small_body_and_reports_a_large_one(double width, bool arrives)
    {
        var world = Start(new() { Level = House.Value });
        world.Call(
            Couriers.Calls.Place(RigidBody.Box(Position.At(-15, 1, -18), width, 2, 1) with { IsKinematic = true })
        );
        world.Call(Couriers.Calls.Send(Position.At(-15, 0, -22), Position.At(-15, 0, -14)));

        if (arrives)
            Finish(world, seconds: 6);
        else
            world.AdvanceUntil(() => Problem(world).Contains("blocked", StringComparison.Ordinal), secondsMax: 6);
    }

    [Fact]
    public void Paths_between_random_points_stay_on_the_navmesh_and_are_nearly_as_long_in_both_directions()
    {
        var (mesh, random, reached) = (House.Value.NavMesh, new Random(3), 0);
        for (var i = 0; i < 300; i++)
        {
            var (from, to) = (Point(), Point());
            List<Position> path = [from];
            mesh.FindPath(from, to, path);
            foreach (var (a, b) in path.Zip(path.Skip(1)))
            {
                var at = a;
                for (var t = 0.0; t <= 1; t += 0.005)
                {
                    var next = Position.At(a.X + (t * (b.X - a.X)), at.Y + 0.3, a.Z + (t * (b.Z - a.Z)));
                    at = mesh.Nearest(next)!.Value;
                    Assert.InRange(at.DistanceTo(next.X, at.Y, next.Z), 0, 0.3);
                }

                Assert.Equal(b.Y, at.Y, 0.6);
            }

            if (path[^1].DistanceTo(to) > 0.3)
                continue;
            List<Position> back = [to];
            mesh.FindPath(to, from, back);
            Assert.Equal(Length(path), Length(back), 1 + (0.25 * Length(path)));
            reached++;
        }

        Assert.InRange(reached, 240, 300);

        Position Point() =>
            mesh.Nearest(
                Position.At(random.Next(-1_200, 2_400) / 100.0, 3 * random.Next(3), random.Next(-1_200, 1_200) / 100.0)
            )!.Value;

        static double Length(List<Position> path) => path.Zip(path.Skip(1), (a, b) => a.DistanceTo(b)).Sum();
    }

    [Fact]
    public void An_npc_crosses_hills_whose_faces_point_down()
    {
        var file = new Gltf();
        file.Node(
            "Hills",
            mesh: file.Mesh([.. Enumerable.Reverse(Gltf.Grid(60, 60, (x, z) => new(x, Height(x, z), z)))])
        );
        var world = Start(new() { Level = Bake(file).Level! });

        world.Call(Couriers.Calls.Send(Position.At(3, Height(3, 3) + 0.3, 3), Position.At(54, Height(54, 47), 47)));

        Finish(world, seconds: 20);

        static float Height(int x, int z) => 4 * MathF.Sin(x / 6f) * MathF.Cos(z / 8f);
    }

    [Fact]
    public void A_character_that_does_not_fit_the_navmesh_is_refused_until_the_scene_has_its_size()
    {
        var error = Assert.ThrowsAny<Exception>(() => Start(new() { Level = House.Value, Radius = 0.7 }));
        Assert.Contains("custom property agentRadius = 0.7", error.Message);

        var file = BuildHouse();
        file.Json["scenes"]![0]!["extras"] = new JsonObject { ["agentRadius"] = 0.7 };
        var world = Start(new() { Level = Bake(file).Level!, Radius = 0.7 });
        world.Call(Couriers.Calls.Send(Position.At(-5, 0, 0), Position.At(-5, 0, 12)));

        // The door is too narrow now.
        world.AdvanceUntil(() => Problem(world).Contains("There is no path", StringComparison.Ordinal), secondsMax: 2);
    }

    [Fact]
    public void A_huge_level_needs_bounds()
    {
        var file = new Gltf();
        file.Node("Ground", [0, -0.5f, 0], [2_000, 1, 2_000]);
        Assert.Contains("too large for a navmesh. Put a cube", Bake(file).Log);

        file.Node("Walk-navbounds", [100, 0, 0], [10, 5, 10], mesh: null);
        List<Position> path = [];
        Bake(file).Level!.NavMesh.FindPath(Position.At(100, 0), default, path);

        Assert.Equal(90.4, path[^1].X, 0.3);
    }

    /// <summary>
    /// A closed room with a door of one unit. Outside, stairs lead to a deck at a height of 3, and from there a ramp of
    /// 43 degrees to the roof, at 6. A pillar stands apart.
    /// </summary>
    private static Gltf BuildHouse()
    {
        var file = new Gltf();
        file.Node("Ground", [0, -0.5f, 0], [60, 1, 60]);
        file.Node("Roof", [-5, 5.9f, 0], [10, 0.2f, 10]);
        file.Node("Wall", [-10, 2.9f, 0], [0.2f, 5.8f, 10]);
        file.Node("Wall", [0, 2.9f, 0], [0.2f, 5.8f, 10]);
        file.Node("Wall", [-5, 2.9f, -5], [10, 5.8f, 0.2f]);
        file.Node("Wall", [-7.75f, 2.9f, 5], [4.5f, 5.8f, 0.2f]);
        file.Node("Wall", [-2.25f, 2.9f, 5], [4.5f, 5.8f, 0.2f]);
        file.Node("Deck", [6, 2.9f, 0], [11.8f, 0.2f, 10]);
        for (var i = 0; i < 10; i++)
            file.Node("Step", [12.1f + (0.4f * i), 1.5f - (0.15f * i), 3], [0.4f, 3 - (0.3f * i), 3]);
        file.Node("Ramp", [0, 3, -2], [1, 1, 3], file.Mesh(Gltf.Prism(new(0, 0), new Vector2(3.2f, 0), new(0, 3))));
        file.Node("Pillar", [20, 1.5f, -20], [3, 3, 3]);
        file.Node("Aside-spawn", [27, 0, 27], mesh: null);
        return file;
    }

    internal static (Level? Level, string Log) Bake(Gltf file) => Bake(path => file.Save(path));

    internal static (Level? Level, string Log) Bake(Action<string> save)
    {
        var (root, log) = (Directory.CreateTempSubdirectory("egregore-levels-").FullName, new StringWriter());
        save(Path.Combine(root, "a.glb"));
        var level = new LevelCompiler(root, bakes: true, log).Compile([Path.Combine(root, "a.glb")])
            ? LevelFile.Read(
                name => File.OpenRead(root + (name[0] == 's' ? "/resources/A.navmesh" : "/resources/A.level")),
                "A"
            )
            : null;
        Directory.Delete(root, recursive: true);
        Assert.True(
            level is not null || log.ToString().Contains("too large", StringComparison.Ordinal),
            log.ToString()
        );
        return (level, log.ToString());
    }

    private static TestWorld Start(Character character, Netcode netcode = Netcode.Replicated)
    {
        var world = new TestWorld(() => new Couriers { Character = character, Code = netcode });
        world.Join("Ada");
        return world;
    }

    private static string Problem(TestWorld world) => string.Concat(world.Rows<NpcStatus>().Select(one => one.Problem));

    private static void Finish(TestWorld world, double seconds, Action? check = null, bool mayFail = false)
    {
        var (endMs, trail) = (world.NowMs + (1_000 * seconds), "");
        for (var i = 0; world.Rows<Couriers.Errand>().FirstOrDefault(errand => !errand.IsDone) is { } errand; i++)
        {
            trail +=
                i % 15 == 0
                    ? "\n" + string.Concat(world.Rows<Couriers.Errand>().Select(one => world.PositionOf(one.Npc)))
                    : "";
            Assert.True(
                world.NowMs < endMs && (mayFail || Problem(world) == ""),
                $"To {errand.Target}: {Problem(world)}{trail}"
            );
            world.Advance(1 / 30.0);
            check?.Invoke();
        }

        Assert.Empty(world.Log);
    }
}
