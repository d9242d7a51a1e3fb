using System.Collections.Immutable;

namespace Egregore.Modules;

/// <summary>
/// Pathfinding on helpers, for a module that must also work without their package. The service is then absent.
/// </summary>
[TestService("Egregore.Tasks.PathHelpers, Egregore.Tasks", IsOptional = true)]
public interface IPathHelpers
{
    bool IsAnyConnected { get; }

    /// <summary>Creates a grid that helpers cache. The parameters are those of a <c>PathGrid</c>.</summary>
    IHelperGrid CreateGrid(
        int width,
        ReadOnlySpan<byte> weights,
        ReadOnlySpan<byte> heights,
        int climbMax,
        int dropMax
    );
}

/// <summary>A grid on which helpers find paths.</summary>
public interface IHelperGrid
{
    /// <summary>The most paths of one task.</summary>
    int PathsMax { get; }

    /// <summary>Starts a task, for which the world pays.</summary>
    /// <param name="ends">The start and the goal of each path.</param>
    /// <param name="cellsEach">The number of cells that a search is expected to visit.</param>
    /// <param name="done">
    /// Called once for each path, on any thread, with its index and its verified cells. There are no cells if no path
    /// exists, or if the task has failed.
    /// </param>
    void Find(
        ReadOnlySpan<((int X, int Y) From, (int X, int Y) To)> ends,
        int cellsEach,
        Action<int, ImmutableArray<(int X, int Y)>> done
    );
}
