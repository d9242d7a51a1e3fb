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

    /// <param name="what">One of a few fixed names.</param>
    /// <param name="work">The work.</param>
    public async Task<bool> TryAsync(string what, Func<Task> work)
    {
        try
        {
            await work();
            _failing.TryRemove(what, out _);
            return true;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            Note(what, e);
            return false;
        }
    }

    public void Note(string what, Exception failure)
    {
        if (_failing.TryGetValue(what, out var last) && last.LoggedAt.AddMinutes(1) > time.GetUtcNow())
            return;
        _failing[what] = (failure.Message, time.GetUtcNow());
        LogFailure(log, what, failure);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "payments: {What} has failed")]
    private static partial void LogFailure(ILogger log, string what, Exception failure);
}
