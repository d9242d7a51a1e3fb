namespace Egregore.Server.Sqlite;

/// <summary>Locks between processes. The system releases one when its holder ends, even after SIGKILL.</summary>
internal static class FileLock
{
    /// <summary>The <see cref="Exception.HResult"/> of a conflict: ERROR_SHARING_VIOLATION, or EWOULDBLOCK.</summary>
    private static readonly int Conflict =
        OperatingSystem.IsWindows() ? unchecked((int)0x80070020)
        : OperatingSystem.IsLinux() ? 11
        : 35;

    /// <summary>Creates the file if it is missing. Returns null if another holder has it.</summary>
    public static FileStream? TryTake(string path)
    {
        try
        {
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, bufferSize: 0);
        }
        // The holder may have removed the file since the conflict.
        catch (IOException e) when (e.HResult == Conflict || File.Exists(path))
        {
            return null;
        }
    }

    /// <summary>Releases a lock, and deletes its file.</summary>
    public static void Remove(FileStream held)
    {
        held.Dispose();
        try
        {
            File.Delete(held.Name);
        }
        catch (IOException)
        {
            // Its folder is gone. Or another process has just taken it, and Windows deletes no open file.
        }
    }
}

/// <summary>
/// The write lease of a file that several processes share. A waiting process holds a second lock, the turnstile, so the
/// holder can see that it waits, and cannot take the lease again before it. Not thread-safe.
/// </summary>
internal sealed class FileLease(string path) : IDisposable
{
    private FileStream? _lease;
    private FileStream? _turnstile;

    public bool IsContested
    {
        get
        {
            using var turnstile = FileLock.TryTake(path + ".turnstile.lock");
            return turnstile is null;
        }
    }

    /// <summary>Returns whether this process holds the lease. If not, it stays in line.</summary>
    public bool TryAcquire()
    {
        if (_lease is not null)
            return true;
        _turnstile ??= FileLock.TryTake(path + ".turnstile.lock");
        if (_turnstile is null || (_lease = FileLock.TryTake(path + ".lease.lock")) is null)
            return false;
        _turnstile.Dispose();
        _turnstile = null;
        return true;
    }

    /// <summary>Releases the lease, or leaves the line. It can be acquired again.</summary>
    public void Dispose()
    {
        _lease?.Dispose();
        _turnstile?.Dispose();
        _lease = null;
        _turnstile = null;
    }
}
