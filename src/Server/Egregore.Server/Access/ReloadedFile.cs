namespace Egregore.Server.Access;

/// <summary>
/// What an operator keeps in a file, read again when the file changes: that needs no restart. Thread-safe.
/// </summary>
/// <param name="path">The file, or a link to it.</param>
/// <param name="load">Reads it; throws <see cref="EgregoreEnvironmentException"/> where it is wrong.</param>
/// <param name="log">Hears why what was read before stays in use.</param>
internal sealed partial class ReloadedFile<T>(string path, Func<string, T> load, ILogger log)
    where T : class
{
    private readonly Lock _lock = new();
    private T? _current;
    private (string Target, DateTime WrittenUtc) _read;

    /// <summary>What the file holds; what it held before while it is wrong.</summary>
    /// <exception cref="EgregoreEnvironmentException">It was never right.</exception>
    public T Current()
    {
        lock (_lock)
        {
            var now = Look();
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

    private (string Target, DateTime WrittenUtc) Look()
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

    [LoggerMessage(Level = LogLevel.Error, Message = "what {Path} held before stays in use: {Problem}")]
    private static partial void LogKept(ILogger log, string path, string problem);
}
