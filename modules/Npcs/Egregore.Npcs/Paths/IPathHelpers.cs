using System.Collections.Immutable;
using Egregore.Modules;

namespace Egregore.Npcs;

/// <summary>Implemented by the module's server part, which clients do not load.</summary>
[TestService("Egregore.Npcs.Server.HelperService, Egregore.Npcs.Server")]
public interface IHelperService
{
    /// <summary>Returns null if the server has no helpers module.</summary>
    IPathHelpers? OpenPaths(IWorldModuleContext world);

    /// <inheritdoc cref="OpenPaths"/>
    IMindHelpers? OpenMinds(IWorldModuleContext world, IGameKernel kernel);
}

/// <summary>Finds one world's paths as tasks, for which the world pays. Disposing cancels them.</summary>
public interface IPathHelpers : IDisposable
{
    /// <summary>Whether a helper is connected.</summary>
    bool IsAnyConnected { get; }

    /// <summary>Runs the callbacks of the paths that have arrived.</summary>
    void Poll();

    /// <summary>Starts some searches.</summary>
    /// <param name="ground">Helpers cache it.</param>
    /// <param name="orders">The searches.</param>
    /// <param name="cellsEach">The number of cells that a search is expected to visit.</param>
    void Find(GroundPatch ground, IEnumerable<PathOrder> orders, int cellsEach);
}

/// <summary>A search between two cells of a <see cref="GroundPatch"/>.</summary>
/// <param name="From">The start.</param>
/// <param name="To">The goal.</param>
/// <param name="Done">Gets the verified cells once; none if no path exists, or if the task has failed.</param>
public sealed record PathOrder((int X, int Y) From, (int X, int Y) To, Action<ImmutableArray<(int X, int Y)>> Done);
