using System.Diagnostics;
using Egregore.Protocol;
using Egregore.Server.Core.Effects;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Zones;
using Egregore.World;

namespace Egregore.Server.Core.Telemetry;

/// <summary>A world's log lines. Those that players or a broken game can provoke at will are rate limited.</summary>
internal sealed partial class WorldLog(ILogger log, TimeProvider time)
{
    private TokenBucket _failureLines = new(1, 1, 0);
    private TokenBucket _rejectionLines = new(1, 10, 0);
    private TokenBucket _moduleLines = new(1, 10, 0);
    private TokenBucket _lostLines = new(1, 100, 0);
    private TokenBucket _suspectLines = new(1, 20, 0);
    private int _rejectionsUnlogged;
    private readonly Dictionary<string, long> _warnedMs = [];

    public ILogger Logger => log;

    public void ReducerFailed(string reducer, Exception exception) => LogReducer(reducer, Readable(exception));

    public void RuleFailed(string rule, Exception exception)
    {
        if (_failureLines.TryTake(1, time.NowMs()))
            LogRule(rule, Readable(exception));
    }

    public void JournalFailed(string failure)
    {
        if (_failureLines.TryTake(1, time.NowMs()))
            LogJournal(failure);
    }

    public void ModuleFailed(string module, string member, Exception exception)
    {
        if (_moduleLines.TryTake(1, time.NowMs()))
            LogModule(module, member, Readable(exception));
    }

    public void CallLost(string reducer, PeerId sender, string reason)
    {
        if (_lostLines.TryTake(1, time.NowMs()))
            LogLost(reducer, sender, reason);
    }

    public void ReducerRejected(string reducer, string reason)
    {
        if (!_rejectionLines.TryTake(1, time.NowMs()))
        {
            _rejectionsUnlogged++;
            return;
        }

        // The reason may quote a player.
        LogRejected(reducer, GameLogWriter.Clean(reason, lengthMax: 500), _rejectionsUnlogged);
        _rejectionsUnlogged = 0;
    }

    public void SuspectAdvanced(PeerId player, string name, SuspectStage stage, string reason)
    {
        if (_suspectLines.TryTake(1, time.NowMs()))
        {
            LogSuspect(
                stage < SuspectStage.Isolated ? LogLevel.Information : LogLevel.Warning,
                player,
                name,
                stage,
                reason
            );
        }
    }

    [LoggerMessage(Message = "world {World} has a load of {Percent} %: from {Before} to {Step}")]
    public partial void LogStep(LogLevel level, string world, int percent, LoadStep before, LoadStep step);

    [LoggerMessage(
        LogLevel.Information,
        "world {World} has late ticks because of {Cause}, which took {CauseMs:0} ms. "
            + "That tick ended {LatencyMs:0} ms after it was due; the limit is {PeriodMs:0} ms"
    )]
    public partial void LogLateTicks(string world, string cause, double causeMs, double latencyMs, double periodMs);

    [LoggerMessage(Message = "anti-cheat: player {Player} ({Name}): {Stage}: {Reason}")]
    private partial void LogSuspect(LogLevel level, PeerId player, string name, SuspectStage stage, string reason);

    public void ReportThrottling(Connection connection)
    {
        if (connection is not { IsNewlyThrottled: true, ThrottledFor: { } reason, Session: { } session })
            return;
        connection.IsNewlyThrottled = false;
        if (IsDue(reason, time.NowMs()))
            LogThrottled(session.Peer, session.Name, reason);
    }

    [LoggerMessage(LogLevel.Warning, "player {Player} ({Name}) is throttled: {Reason}")]
    private partial void LogThrottled(PeerId player, string name, string reason);

    [LoggerMessage(LogLevel.Warning, "the stored match starts again from its durable rows: {Reason}")]
    public partial void MatchLost(string reason);

    public void TickUsedSecret(string rule, string secret, long nowMs)
    {
        if (IsDue(nameof(TickUsedSecret), nowMs))
            LogTickUsedSecret(rule, secret);
    }

    [LoggerMessage(
        LogLevel.Warning,
        "{Rule} has used {Secret}, which only the server has, so clients could not predict that tick. Move that code "
            + "into a reducer, and call it with ctx.OnServer"
    )]
    private partial void LogTickUsedSecret(string rule, string secret);

    public void ChecksumDiffered(PeerId player, long tick, long nowMs)
    {
        if (IsDue(nameof(ChecksumDiffered), nowMs))
            LogChecksumDiffered(player, tick);
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The client of {Player} reports that its state differed from the server's by tick {Tick}, and is reloading it. "
            + "Its console names the row if that still differs. To find the cause, test with ChecksDeterminism"
    )]
    private partial void LogChecksumDiffered(PeerId player, long tick);

    public void Mispredicts(PeerId player, int rttMs, long nowMs)
    {
        if (IsDue(nameof(Mispredicts), nowMs))
            LogMispredicts(player, rttMs);
    }

    /// <summary>A game's exception may compute its message from a client's values, and fail or never end.</summary>
    private static Exception Readable(Exception exception)
    {
        if (exception.InnerException is null && !StepMeter.IsWoven(exception.GetType()))
            return exception;
        try
        {
            using var scope = StepMeter.BeginNested(StepMeter.ShortDivisor);
            _ = exception.ToString();
        }
#pragma warning disable CA1031 // It may be another such exception.
        catch (Exception)
#pragma warning restore CA1031
        {
            var where = new StackTrace(exception, fNeedFileInfo: true);
            return new InvalidOperationException($"The message of a {exception.GetType()} cannot be read.\n{where}");
        }

        return exception;
    }

    /// <summary>Limits each kind of warning to once a minute.</summary>
    private bool IsDue(string warning, long nowMs)
    {
        if (_warnedMs.TryGetValue(warning, out var lastMs) && nowMs - lastMs < 60_000)
            return false;
        _warnedMs[warning] = nowMs;
        return true;
    }

    [LoggerMessage(
        LogLevel.Warning,
        "{Damage} The world continues from its last good transaction, "
            + "{Transaction}; the damaged file is kept as {Aside}"
    )]
    public partial void LogDamage(string damage, ulong transaction, string aside);

    [LoggerMessage(LogLevel.Information, "schema of {World}: {Step}")]
    public partial void LogSchema(string world, string step);

    [LoggerMessage(LogLevel.Warning, "the non-durable table {Table} has lost its {Rows} rows, because {Why}")]
    public partial void LogNotCarried(string table, int rows, string why);

    [LoggerMessage(LogLevel.Warning, "world {World}: {Why}")]
    public partial void LogStorageStop(string world, string why);

    [LoggerMessage(LogLevel.Warning, "world {World} could not write a snapshot, so its journal keeps growing: {Why}")]
    public partial void LogNoSnapshot(string world, string why);

    [LoggerMessage(LogLevel.Critical, "world {World} has faulted while it ran {Running}")]
    public partial void LogFault(string world, string running, Exception exception);

    [LoggerMessage(LogLevel.Error, "world {World} could not shut down one of its parts")]
    public partial void LogShutdownFailed(string world, Exception exception);

    /// <summary>Any thread.</summary>
    [LoggerMessage(LogLevel.Error, "an exception occurred while handling a hello")]
    public partial void LogHelloFailed(Exception exception);

    [LoggerMessage(LogLevel.Error, "reducer {Reducer} failed; its transaction was rolled back")]
    private partial void LogReducer(string reducer, Exception exception);

    [LoggerMessage(LogLevel.Warning, "player {Peer} was disconnected with {Bytes} bytes of rows unsent: {Why}")]
    public partial void LogCutOff(PeerId peer, long bytes, string why);

    /// <summary>Any thread.</summary>
    [LoggerMessage(
        LogLevel.Error,
        "world {World} has been stuck {Where} for {Ms} ms, and so have all worlds on its thread"
    )]
    public partial void LogStuck(string world, string where, long ms);

    [LoggerMessage(LogLevel.Error, "{Rule} failed")]
    private partial void LogRule(string rule, Exception exception);

    [LoggerMessage(LogLevel.Error, "journal: {Failure}; calls and joins are refused")]
    private partial void LogJournal(string failure);

    [LoggerMessage(LogLevel.Error, "module {Module} failed in {Member}")]
    private partial void LogModule(string module, string member, Exception exception);

    [LoggerMessage(
        LogLevel.Error,
        "reducer {Reducer} of player {Player} is lost: the shared rows could not be stored, and {Reason}"
    )]
    private partial void LogLost(string reducer, PeerId player, string reason);

    [LoggerMessage(
        LogLevel.Warning,
        "reducer {Reducer} was rejected, and all that it wrote or scheduled is undone: {Reason} "
            + "({Unlogged} earlier rejections were not logged)"
    )]
    private partial void LogRejected(string reducer, string reason, int unlogged);

    [LoggerMessage(
        LogLevel.Warning,
        "player {Player} is being corrected all the time. With a round trip of {RttMs} ms, its inputs may be late, or "
            + "the rows that its motion reads, such as a moving platform. Otherwise, the motion's step is not "
            + "deterministic, or the client is modified"
    )]
    private partial void LogMispredicts(PeerId player, int rttMs);
}
