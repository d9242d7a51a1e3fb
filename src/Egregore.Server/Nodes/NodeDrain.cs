namespace Egregore.Server.Nodes;

/// <summary>
/// Tells whether this server is draining: it starts no more worlds, lets its running rooms finish, and then exits. A
/// server drains when another version takes its data folder over, or when an operator drains a cluster's node.
/// </summary>
public sealed class NodeDrain : IDisposable
{
    private readonly CancellationTokenSource _started = new();
    private readonly CancellationTokenSource _startedOrStopping;

    internal NodeDrain(CancellationToken stopping) =>
        _startedOrStopping = CancellationTokenSource.CreateLinkedTokenSource(stopping);

    /// <summary>
    /// Cancelled when the drain begins. Its callbacks finish before another version opens the data folder, so a module
    /// can use one to write a file for the last time.
    /// </summary>
    public CancellationToken Started => _started.Token;

    /// <summary>
    /// Cancelled when the drain begins, or the server stops. End long requests with it, so that their clients reconnect
    /// to a server that stays.
    /// </summary>
    public CancellationToken StartedOrStopping => _startedOrStopping.Token;

    /// <summary>Whether the drain has begun. It cannot be undone.</summary>
    public bool IsDraining => _started.IsCancellationRequested;

    /// <inheritdoc/>
    public void Dispose()
    {
        _started.Dispose();
        _startedOrStopping.Dispose();
    }

    internal void Begin()
    {
        _startedOrStopping.Cancel();
        _started.Cancel();
    }
}
