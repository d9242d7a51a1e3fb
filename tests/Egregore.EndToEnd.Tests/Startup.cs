namespace Egregore.EndToEnd.Tests;

/// <summary>A test cannot dispose a process that failed to start. Left running, it slows all later tests.</summary>
internal static class Startup
{
    /// <summary>Returns a process once it has started. If the start fails, disposes it and rethrows.</summary>
    public static async Task<T> WaitAsync<T>(T process, Task start)
        where T : IDisposable
    {
        try
        {
            await start;
            return process;
        }
        catch
        {
            process.Dispose();
            throw;
        }
    }

    /// <summary>Starts processes side by side. If one fails, disposes the others and rethrows.</summary>
    public static async Task<T[]> AllAsync<T>(int count, Func<int, Task<T>> start)
        where T : IDisposable
    {
        var starts = Enumerable.Range(0, count).Select(start).ToArray();
        try
        {
            return await Task.WhenAll(starts);
        }
        catch
        {
            foreach (var started in starts.Where(task => task.IsCompletedSuccessfully))
                (await started).Dispose();
            throw;
        }
    }
}
