namespace Egregore.Server.Access;

/// <summary>An operator's file that is reloaded when it changes, so that no restart is needed. Thread-safe.</summary>
/// <param name="path">The file, or a link to it.</param>
/// <param name="load">Parses the file. Throws <see cref="EgregoreEnvironmentException"/> if it is invalid.</param>
/// <param name="log">Logs why a reload failed.</param>
internal sealed partial class ReloadedFile<T>(string path, Func<string, T> load, ILogger log)
    where T : class
{
    private readonly Lock _lock = new();
    private T? _current;
    private (string Target, DateTime WrittenUtc) _read;

    /// <summary>The file's content, or the last valid content while the file is invalid.</summary>
    /// <exception cref="EgregoreEnvironmentException">The file has never been valid.</exception>
    public T Current()
    {
        lock (_lock)
        {
            var now = Stat();
            if (_current is not null && now == _read)
                return _current;
            _read = now;
            try
            {
                return _current = load(path);
            }
            catch (Exception e) when (e is EgregoreEnvironmentException or IOException or UnauthorizedAccessException)
            {
                if (_current is null)
                    throw e as EgregoreEnvironmentException ?? new EgregoreEnvironmentException(e.Message, e);
                LogKept(log, path, e.Message);
                return _current;
            }
        }
    }

    private (string Target, DateTime WrittenUtc) Stat()
    {
        try
        {
            // Certbot's files are links to the newest ones.
            var file = File.ResolveLinkTarget(path, returnFinalTarget: true) ?? new FileInfo(path);
            return (file.FullName, file.LastWriteTimeUtc);
        }
        catch (IOException)
        {
            return default;
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "still using the previous content of {Path}: {Problem}")]
    private static partial void LogKept(ILogger log, string path, string problem);
}
