namespace Egregore.Client;

/// <summary>Tells the developer of a client's problems, and of those that recur only once.</summary>
/// <param name="write">See <see cref="GameClientOptions.Log"/>.</param>
internal sealed class ClientLog(Action<string> write)
{
    private readonly HashSet<string> _failedRules = [];

    /// <inheritdoc cref="GameClient.LinkProblem"/>
    public string? LinkProblem { get; private set; }

    public void Write(object problem) => write($"{problem}");

    public void OnLinkProblem(string problem)
    {
        if (LinkProblem is null)
            write(problem);
        LinkProblem = problem;
    }

    public void OnPredictionFailed(string rule, Exception exception)
    {
        if (_failedRules.Add(rule))
            write($"The prediction of {rule} failed: {exception}");
    }
}
