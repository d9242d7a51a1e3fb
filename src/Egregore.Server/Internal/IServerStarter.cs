namespace Egregore.Server.Internal;

/// <summary>
/// Lets a <see cref="ServerModule"/> start the server of <c>egregore serve</c> in its own way, as a cluster's node
/// does.
/// </summary>
public interface IServerStarter
{
    /// <summary>Starts the server, or declines to.</summary>
    /// <param name="game">The game.</param>
    /// <param name="options">The server's options. The module sets their seed.</param>
    /// <param name="seed">The seed that the operator asked for, if any.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <returns>Null: the server starts as usual.</returns>
    Task<EgregoreServer>? StartInstead(
        Game game,
        ServerOptions options,
        ulong? seed,
        CancellationToken cancellationToken
    );
}
