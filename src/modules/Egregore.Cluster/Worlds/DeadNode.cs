namespace Egregore.Cluster.Worlds;

/// <summary>
/// Ends the process when the others have declared this node dead: it hung, or was cut off. Its worlds are theirs now;
/// whatever supervises the process starts it again as a new node.
/// </summary>
internal sealed class DeadNode : IFatalErrorHandler
{
    public bool IsUnexpected(Exception exception) => exception is not (OperationCanceledException or TimeoutException);

    public void OnFatalException(object? sender, string? context, Exception? exception)
    {
        Console.Error.WriteLine("error: the other nodes have taken this one for dead, so it ends");
        Environment.Exit(EgregoreEnvironmentException.ExitCode);
    }
}
