using System.Diagnostics;

namespace Egregore.Hosts;

/// <summary>
/// Stores a device's commits in a <see cref="CommitLog"/>. Another thread writes them, so no frame waits for the disk.
/// </summary>
internal sealed class FolderStore : IDisposable
{
    public const string LogName = "rooms.data";

    private const int RetryMs = 500;

    // The log is rewritten when it has doubled, and has grown by at least this much.
    private const int GrowthBytesMin = 1 << 20;

    private readonly string _path;
    private readonly FileStream _lock;
    private Dictionary<string, byte[]?> _unwritten = [];
    private Task? _writing;
    private long _writeStamp;
    private long _added;
    private long _taken;
    private long _stored;

    // The bytes that may still be appended. A crash or an error may have torn the log, so there are none after either.
    private long _spareBytes;

    /// <exception cref="IOException">The folder cannot be used.</exception>
    /// <exception cref="InvalidDataException">The log is damaged.</exception>
    public FolderStore(string folder)
    {
        _path = Path.GetFullPath(Path.Combine(folder, LogName));
        _lock = Lock(folder);
        try
        {
            Files = Read(folder);
        }
        catch
        {
            _lock.Dispose();
            throw;
        }
    }

    /// <summary>The result of all commits, whether or not they are written yet.</summary>
    public Dictionary<string, byte[]> Files { get; }

    /// <summary>Why the last write has failed, or null.</summary>
    public string? Problem { get; private set; }

    public static Dictionary<string, byte[]> Read(string folder) => CommitLog.Read(Path.Combine(folder, LogName));

    public void Add(Commit commit)
    {
        foreach (var (key, bytes) in commit.Writes)
        {
            _unwritten[key] = bytes;
            CommitLog.Apply(Files, key, bytes);
        }

        _added = commit.Number;
        Poll();
    }

    /// <summary>Starts the next write if it can, and returns the number of the last commit on the disk.</summary>
    public long Poll()
    {
        if (_writing is { IsCompleted: true })
            EndWrite();
        var isDue = Problem is null || Stopwatch.GetElapsedTime(_writeStamp).TotalMilliseconds >= RetryMs;
        if (_writing is null && isDue)
            BeginWrite();
        return _stored;
    }

    /// <summary>Blocks until all commits are written, or there is a <see cref="Problem"/>.</summary>
    public void Flush()
    {
        EndWrite();
        BeginWrite();
        EndWrite();
    }

    public void Dispose()
    {
        if (_lock.CanWrite)
            Flush();
        _lock.Dispose();
    }

    private static FileStream Lock(string folder)
    {
        try
        {
            Directory.CreateDirectory(folder);
            return new(Path.Combine(folder, "lock"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new IOException(
                $"{folder} is in use or read-only. Close the other room, or choose another folder. {e.Message}",
                e
            );
        }
    }

    private void BeginWrite()
    {
        if (_stored == _added)
            return;
        var changes = _unwritten;
        (_unwritten, _taken, _writeStamp) = ([], _added, Stopwatch.GetTimestamp());
        if (_spareBytes > 0)
        {
            _writing = Task.Run(() => _spareBytes -= CommitLog.Append(_path, changes));
        }
        else
        {
            var all = Files.ToDictionary(file => file.Key, byte[]? (file) => file.Value);
            _writing = Task.Run(() => _spareBytes = Math.Max(GrowthBytesMin, CommitLog.Replace(_path, all)));
        }
    }

    private void EndWrite()
    {
        if (_writing is not { } writing)
            return;
        _writing = null;
        try
        {
            writing.GetAwaiter().GetResult();
            _stored = _taken;
            Problem = null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _spareBytes = 0;
            Problem = $"{_path} cannot be written. Free some space, or check the permissions. {e.Message}";
        }
    }
}
