using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Core.Faults;

/// <summary>
/// Keeps one world running. After a fault, it discards the <see cref="WorldAuthority"/>, and recovers a new one from
/// the journal, as its <see cref="FaultHistory"/> plans. Thread-safe.
/// </summary>
/// <remarks>
/// The host keeps the journal open throughout. So no other process gets its lock in between, and in a cluster, a
/// restart cannot take the world back from another node.
/// </remarks>
internal sealed partial class WorldSupervisor : IDisposable
{
    public const string CannotRecover = "the world cannot recover from a fault";

    private readonly Lock _gate = new();
    private readonly Func<WorldAuthority> _reopen;
    private readonly FaultHistory _faults;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private ITimer? _timer;
    private volatile WorldAuthority _latest;
    private volatile WorldAuthority? _serving;
    private volatile bool _isStopping;
    private volatile bool _hasEnded;

    /// <param name="first">The world, not started yet.</param>
    /// <param name="reopen">Opens it again with the same history, on a timer's thread. It may block, or throw.</param>
    /// <param name="time">The clock.</param>
    public WorldSupervisor(WorldAuthority first, Func<WorldAuthority> reopen, TimeProvider time)
    {
        _latest = first;
        _reopen = reopen;
        _faults = first.Faults;
        _time = time;
        _log = first.Parts.Log.Logger;
    }

    /// <summary>Raised when the world cannot recover, or another process has taken it. The log says which.</summary>
    public event Action? Ended;

    /// <summary>The world that players and the host may use; null while it restarts, and after its end.</summary>
    public WorldAuthority? World => _serving;

    /// <summary>The newest instance, which may have faulted or be on trial. Send it nothing.</summary>
    public WorldAuthority Latest => _latest;

    /// <summary>Whether the first instance has been replaced.</summary>
    public bool HasRestarted { get; private set; }

    /// <summary>Whether <see cref="Ended"/> was raised.</summary>
    public bool HasEnded => _hasEnded;

    /// <summary>Describes a problem without the world's name; null if it runs, or is about to.</summary>
    public string? CheckHealth() =>
        _serving is null && _faults.HasFailedRecovery ? CannotRecover : _latest.Parts.Health.Check();

    public void Start()
    {
        lock (_gate)
            Run(trialMs: 0);
    }

    /// <summary>Asks the world to stop, and restarts it no more. Does not wait.</summary>
    public void BeginStop()
    {
        _isStopping = true;
        _latest.Loop.BeginStop();
    }

    /// <summary>Stops the world. All accepted work is then durable or refused.</summary>
    public void Stop()
    {
        // Waits for a restart that has begun.
        lock (_gate)
        {
            _isStopping = true;
            _timer?.Dispose();
        }

        _latest.Loop.Stop();
    }

    public void Dispose()
    {
        Stop();
        _latest.Dispose();
    }

    private void Run(int trialMs)
    {
        var world = _latest;
        world.Faulted += OnFaulted;
        world.Loop.Start();
        if (trialMs == 0)
            _serving = world;
        else
            After(trialMs, () => _serving = world.HasFaulted ? _serving : world);
    }

    private void OnFaulted(WorldFault fault)
    {
        lock (_gate)
        {
            var wasOnTrial = _serving is null;
            _serving = null;
            if (_isStopping)
                return;
            if (fault.IsTaken)
                _hasEnded = true;
            else if (wasOnTrial && fault.Scheduled is null)
                Schedule(_faults.RecordFailedRecovery(_time.NowMs()));
            else
                Schedule(_faults.Record(fault, _time.NowMs()));
        }

        if (_hasEnded)
            Ended?.Invoke();
    }

    private void Schedule(RestartPlan? plan)
    {
        if (plan is var (delayMs, trialMs))
        {
            LogRestart(_log, _latest.Name, delayMs);
            After(delayMs, () => Restart(trialMs));
            return;
        }

        _hasEnded = true;
        LogCannotRecover(_log, _latest.Name, FaultHistory.RecoveriesMax);
    }

    private void Restart(int trialMs)
    {
        try
        {
            _latest.Dispose();
            HasRestarted = true;
            _latest = _reopen();
        }
        // A timer's exception would end the process.
#pragma warning disable CA1031
        catch (Exception e)
#pragma warning restore CA1031
        {
            var isBug = e is not (JournalStoreException or SchemaRefusedException);
            LogNotOpened(_log, _latest.Name, e.Message, isBug ? e : null);
            if (e is JournalStoreException { IsTaken: true })
                _hasEnded = true;
            else
                Schedule(_faults.RecordFailedRecovery(_time.NowMs()));
            return;
        }

        Run(trialMs);
    }

    /// <summary>Runs a step under the gate, unless the world stops first.</summary>
    private void After(int delayMs, Action step)
    {
        _timer?.Dispose();
        _timer = _time.CreateTimer(OnDue, null, TimeSpan.FromMilliseconds(delayMs), Timeout.InfiniteTimeSpan);

        void OnDue(object? state)
        {
            lock (_gate)
            {
                if (_isStopping || _hasEnded)
                    return;
                step();
                if (!_hasEnded)
                    return;
            }

            Ended?.Invoke();
        }
    }

    [LoggerMessage(LogLevel.Warning, "world {World} restarts from its journal in {DelayMs} ms")]
    private static partial void LogRestart(ILogger log, string world, int delayMs);

    [LoggerMessage(LogLevel.Critical, "world {World} cannot be opened again: {Why}")]
    private static partial void LogNotOpened(ILogger log, string world, string why, Exception? exception);

    [LoggerMessage(LogLevel.Critical, "world {World} cannot recover: {Attempts} attempts have failed without players")]
    private static partial void LogCannotRecover(ILogger log, string world, int attempts);
}
