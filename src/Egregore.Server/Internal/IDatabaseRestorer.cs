namespace Egregore.Server.Internal;

/// <summary>
/// Lets a <see cref="ServerModule"/> that stores the worlds in a database serve <c>egregore restore</c>.
/// </summary>
public interface IDatabaseRestorer
{
    /// <summary>Replaces the worlds and the shared tables, and nothing else.</summary>
    /// <param name="from">The connection string of a database that holds a backup.</param>
    /// <param name="database">That of the game's own.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    /// <returns>What it has done, as sentences for the operator.</returns>
    /// <exception cref="EgregoreEnvironmentException">It cannot be done, and the game is as it was.</exception>
    Task<IReadOnlyList<string>> RestoreAsync(string from, string database, CancellationToken cancellationToken);
}
