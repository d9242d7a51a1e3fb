using System.Diagnostics;
using Egregore.Server.Sqlite;
using Egregore.World.Journal;

namespace Egregore.Server.Hosting;

/// <summary>
/// Stores one snapshot of in-memory state, such as reputations, in a file beside the journal. Its own thread writes it
/// atomically every few seconds if it has changed, and when it is disposed. A crash loses newer changes.
/// </summary>
public sealed partial class ReputationStore : IDisposable
{
    /// <summary>The pause after a write is this many times as long as the write, up to a limit.</summary>
    private const int PauseShare = 20,
        PauseMsMax = 60_000;

    private readonly string _path;
    private readonly string _description;
    private readonly int _everyMs;
    private readonly Func<ulong> _version;
    private readonly Func<byte[]> _export;
    private readonly ILogger _log;
    private readonly SqliteValueStore _store;
    private readonly ManualResetEventSlim _stop = new(false, spinCount: 0);
    private readonly Thread _thread;
    private ulong _storedVersion;
    private bool _isLoaded;
    private bool _failed;

    /// <param name="folder">The journal's folder, whose lock keeps other processes out.</param>
    /// <param name="file">The file's name.</param>
    /// <param name="what">Names the content in messages: "trust and balances".</param>
    /// <param name="everySeconds">The shortest interval between writes.</param>
    /// <param name="version">Increases with each change, and is 0 until then. Called on any thread.</param>
    /// <param name="export">Returns the snapshot. Called on any thread.</param>
    /// <param name="log">Gets failures to write.</param>
    /// <exception cref="EgregoreEnvironmentException">The file exists, and cannot be opened.</exception>
    public ReputationStore(
        string folder,
        string file,
        string what,
        int everySeconds,
        Func<ulong> version,
        Func<byte[]> export,
        ILogger log
    )
    {
        (_path, _description, _everyMs, _version, _export, _log) = (
            Path.Combine(folder, file),
            what,
            everySeconds * 1_000,
            version,
            export,
            log
        );
        _thread = new Thread(Run) { IsBackground = true, Name = "standing" };
        try
        {
            PrivateFolder.Create(folder);
            _store = new SqliteValueStore(_path);
        }
        catch (JournalStoreException e)
        {
            throw Refused(e.Damaged ? "it is damaged" : e.Message, e);
        }
    }

    /// <summary>Reads the stored snapshot, if there is one.</summary>
    /// <param name="import">Restores it. Returns null, or why it cannot.</param>
    /// <exception cref="EgregoreEnvironmentException">It is damaged, or was refused.</exception>
    public void Load(Func<byte[], string?> import)
    {
        try
        {
            if (_store.Read() is { } bytes && import(bytes) is { } problem)
                throw Refused(problem, null);
        }
        catch (JournalStoreException e)
        {
            throw Refused(e.Damaged ? "it is damaged" : e.Message, e);
        }

        (_storedVersion, _isLoaded) = (_version(), true);
    }

    /// <summary>Starts the periodic writes.</summary>
    public void Start() => _thread.Start();

    /// <summary>Writes the snapshot for the last time, so that another process may take the file over.</summary>
    public void Stop()
    {
        if (_stop.IsSet)
            return;
        _stop.Set();
        if (_thread.IsAlive)
            _thread.Join();
        else if (_isLoaded)
            Persist();
    }

    public void Dispose()
    {
        Stop();
        _store.Dispose();
        _stop.Dispose();
    }

    private void Run()
    {
        var pauseMs = _everyMs;
        while (!_stop.Wait(pauseMs))
        {
            var started = Stopwatch.GetTimestamp();
            Persist();
            pauseMs = Math.Max(
                _everyMs,
                Math.Min(PauseMsMax, (int)Stopwatch.GetElapsedTime(started).TotalMilliseconds * PauseShare)
            );
        }

        Persist();
    }

    private void Persist()
    {
        var version = _version();
        if (version == _storedVersion)
            return;
        try
        {
            _store.Write(_export());
            _storedVersion = version;
            _failed = false;
        }
        catch (JournalStoreException e)
        {
            // A full disk: the game continues, and the next write retries.
            if (!_failed)
                LogFailed(_log, _description, _path, e.Message);
            _failed = true;
        }
    }

    private EgregoreEnvironmentException Refused(string reason, Exception? inner)
    {
        var text =
            $"{_description} cannot be read from {_path}: {reason}; move the file elsewhere to start without them";
        return inner is null ? new EgregoreEnvironmentException(text) : new EgregoreEnvironmentException(text, inner);
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "{What} cannot be saved: {Path}: {Why}")]
    private static partial void LogFailed(ILogger log, string what, string path, string why);
}
