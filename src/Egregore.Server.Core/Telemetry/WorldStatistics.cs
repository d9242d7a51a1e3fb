using Egregore.Server.Core.Calling;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Core.Inputs;
using Egregore.Server.Core.Loop;
using Egregore.Server.Core.Replication;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Zones;
using Egregore.World;

namespace Egregore.Server.Core.Telemetry;

/// <summary>
/// Builds a <see cref="WorldReport"/> once a second on the world's loop and publishes it to readers and waiters.
/// </summary>
internal sealed class WorldStatistics(
    WorldSettings settings,
    Transactor transactor,
    WorldLoop loop,
    SessionTable sessions,
    SeatBodies bodies,
    Corrections corrections,
    CallRunner calls,
    WorldMeter meter,
    ZoneLoad? zoneLoad,
    ReputationService reputation,
    ModuleSet modules,
    IReadOnlyList<HostReport> hostReports
)
{
    private const int SessionsShownMax = 1000;

    /// <summary>How many complete reports follow a request for one.</summary>
    private const int FullReportsPerRequest = 10;

    private readonly WorldInfo _world = new(
        settings.Name,
        settings.GameId,
        settings.Options.DirectLinks,
        settings.Options.Seed.ToString(),
        settings.Options.TickRateHz,
        [.. settings.Definition.Tables.Select(table => table.Name)],
        [.. settings.Definition.Reducers.Where(reducer => !reducer.IsInternal).Select(reducer => reducer.Name)]
    );

    private volatile WorldReport? _latest;
    private volatile bool _isLatestFull;
    private int _fullReportsLeft = 1;
    private TaskCompletionSource<WorldReport> _next = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _startMs;
    private long _lastMs;
    private long _lastTick;
    private double _tickLateMsMax;
    private long _callsBefore;

    /// <summary>
    /// The last report. Its sessions, links and modules may be old: <see cref="FullReportAsync"/> has new ones.
    /// </summary>
    public WorldReport Latest => _latest ?? throw new InvalidOperationException("the loop has not begun");

    public bool HasBegun => _latest is not null;

    /// <summary>
    /// The last report if it is complete, or else the next one. Sessions, links and modules are gathered only on
    /// request.
    /// </summary>
    public Task<WorldReport> FullReportAsync(CancellationToken cancel = default)
    {
        var next = NextAsync(cancel);
        return _isLatestFull ? Task.FromResult(Latest) : next;
    }

    /// <summary>Waits for the next report.</summary>
    public Task<WorldReport> NextAsync(CancellationToken cancel = default)
    {
        Volatile.Write(ref _fullReportsLeft, FullReportsPerRequest);
        return Volatile.Read(ref _next).Task.WaitAsync(cancel);
    }

    /// <summary>Cancels all waits for a report, since this instance of the world makes no more.</summary>
    public void Stop() => _next.TrySetCanceled();

    public void TickDone() => _tickLateMsMax = Math.Max(_tickLateMsMax, loop.Clock.LateMs);

    public void Refresh(int commands, int relayedPercent, long nowMs)
    {
        _startMs = _startMs == 0 ? nowMs : _startMs;
        var journal = loop.Statistics;
        var (load, usage) = (meter.Load, meter.LastUsage);
        var seconds = Math.Max(0.001, (nowMs - _lastMs) / 1000.0);
        var stats = new WorldStats(
            nowMs,
            (nowMs - _startMs) / 1000.0,
            loop.Clock.Tick,
            (loop.Clock.Tick - _lastTick) / seconds,
            loop.Clock.Skipped,
            usage.TickMs / Math.Max(1, usage.Ticks),
            usage.TickMsMax,
            _tickLateMsMax,
            sessions.Count,
            sessions.ConnectionCount,
            bodies.Count,
            load.MessagesInPerSecond,
            load.MessagesOutPerSecond,
            load.BytesInPerSecond,
            load.BytesOutPerSecond,
            (calls.Count - _callsBefore) / seconds,
            transactor.Simulation.Steps,
            corrections.Count,
            commands,
            transactor.Transaction,
            transactor.DurableTransaction,
            journal.Groups,
            journal.Transactions,
            journal.Bytes,
            journal.Failures,
            journal.CommitMs,
            GC.GetTotalMemory(false) / 1e6,
            ServerMeter.RefusalsByCode,
            relayedPercent
        );
        var isFull = Volatile.Read(ref _fullReportsLeft) > 0;
        if (isFull)
            Interlocked.Decrement(ref _fullReportsLeft);
        var infos = isFull
            ? sessions
                .All.Take(SessionsShownMax)
                .Select(session => Describe(session, bodies.HidesPlayers ? null : bodies))
                .OrderBy(info => info.Peer, StringComparer.Ordinal)
                .ToArray()
            : _latest!.Sessions;
        var report = new WorldReport(
            _world,
            stats,
            infos,
            isFull ? MeshGraph.Of(sessions.All.Take(SessionsShownMax), infos) : _latest!.Mesh,
            isFull ? modules.Reports(hostReports, sessions.Count, nowMs) : _latest!.Modules,
            reputation.Incidents,
            zoneLoad?.Zones ?? []
        );
        _callsBefore = calls.Count;
        _lastMs = nowMs;
        _lastTick = loop.Clock.Tick;
        _tickLateMsMax = 0;
        _latest = report;
        _isLatestFull = isFull;
        if (isFull)
            Interlocked.Exchange(ref _next, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult(report);
    }

    /// <param name="session">The session.</param>
    /// <param name="positions">Null to leave its position out.</param>
    public static SessionInfo Describe(Session session, SeatBodies? positions)
    {
        int x = 0,
            y = 0,
            z = 0;
        var hasPosition = !session.IsSpectator && positions?.TryPosition(session.Seat, out x, out y, out z) == true;
        var totals = session.Connection is { } connection ? Traffic.Of(connection) : default;
        return new SessionInfo(
            session.Peer.ToString(),
            session.Name,
            session.Connection is not null,
            session.OpenedMs,
            hasPosition ? x / 256.0 : null,
            hasPosition ? y / 256.0 : null,
            hasPosition ? z / 256.0 : null,
            session.RttMs > 0 ? session.RttMs : null,
            totals.MessagesIn,
            totals.MessagesOut,
            totals.BytesIn,
            totals.BytesOut,
            Corrections.CountOf(session),
            session.Connection?.ThrottledFor
        );
    }
}
