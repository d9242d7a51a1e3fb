using System.Collections.Immutable;
using Egregore.Modules;

namespace Egregore.Tasks;

/// <summary>Runs the long searches of NPCs as <see cref="GridPaths"/> tasks.</summary>
public sealed class PathHelpers(IServiceProvider services) : IPathHelpers
{
    // An NPC stands while it waits.
    private const int DeadlineMs = 500;

    private readonly IWorkHost _host = (IWorkHost)services.GetService(typeof(IWorkHost))!;

    public bool IsAnyConnected => _host.HelperCount > 0;

    public IHelperGrid CreateGrid(
        int width,
        ReadOnlySpan<byte> weights,
        ReadOnlySpan<byte> heights,
        int climbMax,
        int dropMax
    ) => new Grid(_host, new PathGrid(width, weights.Length / width, weights, heights, climbMax, dropMax));

    private sealed class Grid(IWorkHost host, PathGrid grid) : IHelperGrid
    {
        public int PathsMax => grid.PathsMax;

        public void Find(
            ReadOnlySpan<((int X, int Y) From, (int X, int Y) To)> ends,
            int cellsEach,
            Action<int, ImmutableArray<(int X, int Y)>> done
        )
        {
            var count = ends.Length;
            var task = GridPaths.Find(grid, ends) with
            {
                FuelExpected = GridPaths.CellFuel * cellsEach * count,
                DeadlineMs = DeadlineMs,
                // Only kinds with HelpersFindPaths get here, and the ground comes from public tables.
                IsSecret = false,
            };
            new TaskRun(host, OnReport).Start(task, payer: default);

            void OnReport(TaskReport report)
            {
                if (report.IsEarly)
                    return;
                var result = new TaskResult<GridPaths>(task, report);
                for (var i = 0; i < count; i++)
                    done(i, result.IsSuccess ? result.Value[i].Cells : []);
            }
        }
    }
}
