using Egregore.Kernels;
using Egregore.Tasks;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests.Tasks;

/// <summary>A module's tasks, and the typed tasks of the standard kernels.</summary>
[ServerOnly]
public sealed class TaskQueueTests
{
    private readonly TestWorld _world;
    private readonly TaskQueue _tasks;

    public TaskQueueTests()
    {
        List<Maze> games = [];
        _world = new TestWorld(() =>
        {
            games.Add(new Maze());
            return games[^1];
        });
        _tasks = games.Select(game => game.Scout.Tasks).OfType<TaskQueue>().Single();
    }

    [Fact]
    public void An_early_result_comes_first_and_a_wrong_one_is_corrected()
    {
        _world.Service<TestHelpers>().Add(TestHelperKind.Lying);
        List<string> seen = [];
        _tasks.Submit(
            Heatmap.Of(3, [0, 100, 0], 1) with
            {
                FuelExpected = 9_000_000,
                IsSecret = false,
            },
            result => seen.Add($"{result.Value.Cells.Span[2]} {result.IsCorrection}"),
            early: heat => seen.Add($"{heat.Cells.Span[2]}")
        );
        _world.Advance(seconds: 2);
        Assert.Equal(["21", "20 True"], seen);
        Assert.Equal(0, _tasks.Count);
    }

    [Fact]
    public void A_task_stays_on_the_server_unless_its_module_marks_it_as_not_secret()
    {
        var helper = _world.Service<TestHelpers>().Add();
        Run(Heatmap.Of(3, [0, 100, 0], 1) with { FuelExpected = 9_000_000 });
        Assert.Equal(0, helper.Tasks);
    }

    [Fact]
    public void A_cancelled_task_is_not_reported_and_a_callback_that_throws_blocks_no_other()
    {
        _world.ExpectsExceptions = true;
        var (task, done) = (GridPath.Find(Level.Grid, (0, 0), (1, 0)), 0);
        _tasks.Cancel(_tasks.Submit(task, _ => done += 10));
        _tasks.Submit(task, _ => throw new InvalidOperationException("a bug"));
        _tasks.Submit(task, _ => done++);
        _world.Advance(seconds: 0.05);
        Assert.Equal((1, 0), (done, _tasks.Count));
        Assert.Contains("a bug", Assert.Single(_world.Log));
    }

    [Fact]
    public void Paths_keep_their_order_and_respect_walls_and_heights()
    {
        var grid = new PathGrid(3, 2, [1, 0, 1, 1, 1, 1], heights: [0, 0, 5, 0, 0, 1], climbMax: 1, dropMax: 4);
        var paths = Run(GridPaths.Find(grid, [((2, 0), (0, 0)), ((0, 0), (2, 0)), ((0, 0), (1, 0))]));
        Assert.Equal([(2, 0), (2, 1), (1, 1), (0, 1), (0, 0)], paths[0].Cells.ToArray());
        Assert.Equal([true, false, false], paths.Select(path => path.IsFound));
        Assert.Equal(Position.At(2.5, 0.5), paths[0].ToPositions()[0]);
        var error = Assert.Throws<ArgumentException>(() => GridPath.Find(grid, (0, 0), (3, 0)));
        Assert.Equal("The cell (3, 0) is outside the grid of 3 by 2.", error.Message);
    }

    [Fact]
    public void A_flow_field_leads_around_a_wall()
    {
        var field = Run(FlowField.Towards(PathGrid.From(new TileMap(".#.\n...")), (2, 0)));
        Assert.Equal((0, 1), FlowField.StepOf(field.Directions.Span[0]));
        Assert.Equal((40, null), (field.CostAt(0, 0), field.CostAt(1, 0)));
    }

    [Fact]
    public void Characters_choose_by_their_facts()
    {
        DecideConsideration[] considerations = [new(Fact: 0, 0, 1, 0, 0, C: 1, 0), new(Fact: 1, 0, 1, 0, 0, C: 1, 0)];
        var decisions = Run(Decisions.Choose([new(0, 1, 1), new(1, 1, 1)], considerations, 2, [1, 0.5f, 0, 1, 0, 0]));
        Assert.Equal(
            [new(0, 1, 1), new(1, -1, 1), new Decision(-1, -1, 0)],
            Enumerable.Range(0, 3).Select(i => decisions[i])
        );
    }

    [Fact]
    public void Walls_and_range_block_sight()
    {
        Position[] targets = [Position.At(0.5, 0.5), Position.At(4.5, 0.5), Position.At(2.5, 0.5)];
        Position[] viewers = [Position.At(2.5, 0.5), Position.At(0.5, 0.5)];
        var linesOfSight = Run(
            LinesOfSight.Between((5, 1, 1), [false, true, false, false, false], viewers, targets, range: 2)
        );
        Assert.Equal(
            [false, true, true, false],
            [linesOfSight.Sees(0, 0), linesOfSight.Sees(0, 1), linesOfSight.Sees(1, 0), linesOfSight.Sees(1, 1)]
        );
    }

    [Fact]
    public void Water_falls_and_light_fades()
    {
        var water = Run(FluidLevels.Flow((1, 3, 1), [FluidLevels.Solid, 0, 100]));
        Assert.Equal((100, 0), (water[0, 1, 0], water[0, 2, 0]));

        var light = Run(
            LightLevels.Spread((3, 2, 1), [2, 0, 0, 1, 1, 0], [default, new(IsOpaque: true), new(Glow: 9)])
        );
        Assert.Equal((15, 14, 7), (light.Sky(2, 0, 0), light.Sky(1, 0, 0), light.Lamp(2, 0, 0)));
    }

    [Fact]
    public void Terrain_depends_on_the_seed_and_continues_over_the_borders_of_chunks()
    {
        var terrain = Run(TerrainChunks.Generate(1, [(-1, -1), (0, -1), (-1, 0)]));
        for (var i = 0; i < 16; i++)
        {
            Assert.InRange(Ground(terrain, 0, 15, i) - Ground(terrain, 1, 0, i), -1, 1);
            Assert.InRange(Ground(terrain, 0, i, 15) - Ground(terrain, 2, i, 0), -1, 1);
        }

        var other = Run(TerrainChunks.Generate(2, [(-1, -1)]));
        Assert.Contains(Enumerable.Range(0, 16), i => Ground(other, 0, i, i) != Ground(terrain, 0, i, i));
        var caves = Run(TerrainChunks.Generate(1, [.. Enumerable.Range(0, 8).Select(x => (x, 0))], hasCaves: true));
        Assert.Contains(Enumerable.Range(0, 8), i =>
            caves.Column(i, 0, 0).Span[..Ground(caves, i, 0, 0)].Contains((byte)0)
        );

        static int Ground(TerrainChunks terrain, int chunk, int x, int z) =>
            terrain.Column(chunk, x, z).Span.LastIndexOfAnyExcept((byte)0, (byte)6);
    }

    private T Run<T>(ComputeTask<T> task)
        where T : class, ITaskResult<T>
    {
        TaskResult<T>? result = null;
        _tasks.Submit(task, done => result = done);
        _world.AdvanceUntil(() => result is not null);
        return result!.Value.Value;
    }
}
