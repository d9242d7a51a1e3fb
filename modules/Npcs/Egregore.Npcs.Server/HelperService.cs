using System.Runtime.CompilerServices;
using Egregore.Modules;
using Egregore.Tasks;

namespace Egregore.Npcs.Server;

/// <summary>Runs long searches and costly thoughts as tasks. A <c>TestWorld</c> creates it too.</summary>
#pragma warning disable CS9113 // A TestWorld passes its services.
internal sealed class HelperService(IServiceProvider services) : IHelperService
#pragma warning restore CS9113
{
    private static readonly bool HasTasks = Type.GetType("Egregore.Tasks.TaskQueue, Egregore.Tasks") is not null;

    public IPathHelpers? OpenPaths(IWorldModuleContext world) => HasTasks ? OpenTasks(world) : null;

    public IMindHelpers? OpenMinds(IWorldModuleContext world, IGameKernel kernel) =>
        HasTasks ? MindTasks.Open(world, kernel) : null;

    // Compiling it loads Egregore.Tasks, which a game without the package Egregore.Helpers lacks.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static PathTasks? OpenTasks(IWorldModuleContext world) =>
        TaskQueue.IsAvailable(world) ? new(new(world)) : null;

    private sealed class PathTasks(TaskQueue tasks) : IPathHelpers
    {
        // Keep it short: an NPC stands still while it waits for its path.
        private const int DeadlineMs = 500;

        private readonly ConditionalWeakTable<GroundPatch, PathGrid> _grids = [];

        public bool IsAnyConnected => tasks.HelperCount > 0;

        public void Poll() => tasks.Poll();

        public void Dispose() => tasks.Dispose();

        public void Find(GroundPatch ground, IEnumerable<PathOrder> orders, int cellsEach)
        {
            var grid = _grids.GetValue(ground, GridOf);
            foreach (var some in orders.Chunk(grid.PathsMax))
            {
                var task = GridPaths.Find(grid, [.. some.Select(order => (order.From, order.To))]) with
                {
                    FuelExpected = GridPaths.CellFuel * cellsEach * some.Length,
                    DeadlineMs = DeadlineMs,
                    // Only kinds with HelpersFindPaths get here, and the ground comes from public tables.
                    IsSecret = false,
                };
                tasks.Submit(task, result =>
                {
                    for (var i = 0; i < some.Length; i++)
                        some[i].Done(result.IsSuccess ? result.Value[i].Cells : []);
                });
            }
        }

        private static PathGrid GridOf(GroundPatch ground)
        {
            var heights = ground.Heights.ToArray();
            var weights = Array.ConvertAll(heights, height => Math.Min(height, (byte)1));
            return new(
                ground.Width,
                heights.Length / ground.Width,
                weights,
                heights,
                GroundPatch.ClimbMax,
                GroundPatch.DropMax
            );
        }
    }
}
