using System.Collections.Concurrent;

namespace Egregore.Payments.Server;

/// <summary>Runs work that will be retried. Its failures become alerts, and are logged once a minute.</summary>
internal sealed partial class Failures(TimeProvider time, ILogger log)
{
    private readonly ConcurrentDictionary<string, (string Why, DateTimeOffset LoggedAt)> _failing = [];

    /// <summary>What has failed on this node in the last ten minutes, and has not succeeded since.</summary>
    public IEnumerable<string> Recent =>
        _failing
            .Where(one => one.Value.LoggedAt.AddMinutes(10) > time.GetUtcNow())
            .Select(one => $"The last attempt at {one.Key} failed: {one.Value.Why}");

    /// <param name="operation">One of a few fixed names.</param>
    /// <param name="work">The work.</param>
    public async Task<bool> TryAsync(string operation, Func<Task> work)
    {
        try
        {
            await work();
            _failing.TryRemove(operation, out _);
            return true;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            Record(operation, e);
            return false;
        }
    }

    public void Record(string operation, Exception failure)
    {
        if (_failing.TryGetValue(operation, out var last) && last.LoggedAt.AddMinutes(1) > time.GetUtcNow())
            return;
        _failing[operation] = (failure.Message, time.GetUtcNow());
        LogFailure(log, operation, failure);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "payments: {What} has failed")]
    private static partial void LogFailure(ILogger log, string what, Exception failure);
}
