using System.Text.Json;
using Egregore.Authority.Immunity;
using Egregore.Authority.Movement;
using Egregore.Authority.Routing;
using Egregore.Authority.Sessions;
using Egregore.Wire;

namespace Egregore.Authority.Telemetry;

/// <summary>
/// Builds a <see cref="WorldReport"/> once a second on the world's loop and publishes it to readers and waiters.
/// </summary>
internal sealed class WorldStatistics
{
    private const int SessionsShownMax = 1000;

    /// <summary>How many complete reports follow a request for one.</summary>
    private const int FullReportsPerRequest = 10;

    private readonly WorldAuthority _authority;
    private readonly WorldInfo _world;
    private readonly Func<long, IReadOnlyDictionary<string, JsonElement>> _modules;
    private readonly ReputationService _reputation;
    private volatile WorldReport? _latest;
    private volatile bool _isLatestFull;
    private int _fullReportsLeft = 1;
    private TaskCompletionSource<WorldReport> _next = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _startMs;
    private long _lastMs;
    private long _lastTick;
    private double _tickLateMsMax;
    private long _callsBefore;

    public WorldStatistics(
        WorldAuthority authority,
        AuthorityOptions options,
        ReputationService reputation,
        Func<long, IReadOnlyDictionary<string, JsonElement>> modules
    )
    {
        (_authority, _reputation, _modules) = (authority, reputation, modules);
        var game = authority.Definition;
        _world = new WorldInfo(
            options.World,
            MessageRouter.GameId(game),
            options.DirectLinks,
            options.Seed.ToString(),
            options.TickRateHz,
            [.. game.Tables.Select(table => table.Name)],
            [.. game.Reducers.Where(reducer => !reducer.IsInternal).Select(reducer => reducer.Name)]
        );
    }

    /// <summary>Reducer calls since the start.</summary>
    public long Calls { get; set; }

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

    public void TickDone() => _tickLateMsMax = Math.Max(_tickLateMsMax, _authority.Loop.Clock.LateMs);

    public void Refresh(int commands, int relayedPercent, long nowMs)
    {
        var (loop, sessions, motion) = (_authority.Loop, _authority.Sessions, _authority.Motion);
        _startMs = _startMs == 0 ? nowMs : _startMs;
        var journal = loop.Statistics;
        var (load, usage) = (_authority.Meter.Load, _authority.Meter.LastUsage);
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
            motion?.Bodies ?? 0,
            load.MessagesInPerSecond,
            load.MessagesOutPerSecond,
            load.BytesInPerSecond,
            load.BytesOutPerSecond,
            (Calls - _callsBefore) / seconds,
            _authority.Transactor.Simulation.Steps,
            motion?.Ticks.Corrections ?? 0,
            commands,
            _authority.Transactor.Transaction,
            _authority.Transactor.DurableTransaction,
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
                .Select(session => Describe(session, motion is { HidesPlayers: true } ? null : motion))
                .OrderBy(info => info.Peer, StringComparer.Ordinal)
                .ToArray()
            : _latest!.Sessions;
        var report = new WorldReport(
            _world,
            stats,
            infos,
            isFull ? MeshGraph.Of(sessions.All.Take(SessionsShownMax), infos) : _latest!.Mesh,
            isFull ? _modules(nowMs) : _latest!.Modules,
            _reputation.Incidents,
            _authority.Zone?.Load.Zones ?? []
        );
        _callsBefore = Calls;
        _lastMs = nowMs;
        _lastTick = loop.Clock.Tick;
        _tickLateMsMax = 0;
        _latest = report;
        _isLatestFull = isFull;
        if (isFull)
            Interlocked.Exchange(ref _next, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult(report);
    }

    public static SessionInfo Describe(Session session, MotionHost? motion)
    {
        int x = 0,
            y = 0,
            z = 0;
        var hasPosition = !session.IsSpectator && motion?.TryPosition(session, out x, out y, out z) == true;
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
            session.Corrections,
            session.Connection?.ThrottledFor
        );
    }
}
