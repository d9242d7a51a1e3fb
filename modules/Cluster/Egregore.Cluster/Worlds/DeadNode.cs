namespace Egregore.Cluster.Worlds;

/// <summary>
/// Ends the process when the other nodes have declared this one dead, because it hung or was cut off. They have taken
/// its worlds over, and a supervisor restarts the process as a new node.
/// </summary>
internal sealed class DeadNode : IFatalErrorHandler
{
    public bool IsUnexpected(Exception exception) => exception is not (OperationCanceledException or TimeoutException);

    public void OnFatalException(object? sender, string? context, Exception? exception) =>
        Exit("the other nodes have declared this node dead");

    public static void Exit(string why)
    {
        Console.Error.WriteLine($"error: {why}, so it is shutting down");
        Environment.Exit(EgregoreEnvironmentException.ExitCode);
    }
}
