using Egregore.Server.Core.Effects;
using Egregore.Server.Operations;
using Egregore.Server.Sqlite;

namespace Egregore.Server.Access;

/// <summary>One use of an API key.</summary>
/// <param name="TimeUs">Microseconds since the Unix epoch.</param>
/// <param name="Who">The API key's name; empty for a request without a valid key.</param>
/// <param name="From">The address.</param>
/// <param name="What">The requested operation.</param>
/// <param name="Detail">Its reason or its arguments, if it has any.</param>
/// <param name="Status">The HTTP status of an action or a refusal; 0 for a read that was allowed.</param>
internal sealed record AuditEntry(long TimeUs, string Who, string From, string What, string Detail, long Status);

/// <summary>
/// Records each use of an API key on any node. A repeated entry without details is written once a minute. Thread-safe.
/// </summary>
internal sealed partial class AuditLog(ConsoleDatabase database, TimeProvider time, ILogger<AuditLog> log)
{
    public const int PageMax = 200;

    /// <summary>
    /// Each key keeps this many actions, and as many reads. So no key can push out the entries of another one, and
    /// reading pushes out no action.
    /// </summary>
    private const int EntriesPerKeyMax = 100_000;

    private const int KnownMax = 1_024;
    private const int AnonymousPerMinuteMax = 2;
    private const int TextLengthMax = 500;

    private readonly Lock _lock = new();
    private readonly HashSet<AuditEntry> _thisMinute = [];
    private long _minute;
    private int _anonymousCount;
    private long _lastUs;

    /// <summary>Queues an entry. If it cannot be stored, the server's log gets it.</summary>
    public void Record(string? caller, string from, string what, int status, string detail = "")
    {
        (what, detail) = (GameLogWriter.Clean(what, TextLengthMax), GameLogWriter.Clean(detail, TextLengthMax));
        var entry = new AuditEntry(0, caller ?? "", from, what, detail, status);
        lock (_lock)
        {
            var nowUs = (time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
            var minute = nowUs / 60_000_000;
            if (minute != _minute || _thisMinute.Count == KnownMax)
            {
                _thisMinute.Clear();
                _anonymousCount = minute == _minute ? _anonymousCount : 0;
                _minute = minute;
            }

            if (
                (detail == "" && !_thisMinute.Add(entry))
                || (caller is null && ++_anonymousCount > AnonymousPerMinuteMax)
            )
            {
                return;
            }
            _lastUs = Math.Max(nowUs, _lastUs + 1);
            _ = StoreAsync(entry with { TimeUs = _lastUs });
        }
    }

    /// <summary>The newest entries before a time, of one key or of all: reads, or else actions and refusals.</summary>
    public async Task<List<AuditEntry>> ReadAsync(bool reads, string? who, long beforeUs)
    {
        // Writes run in order, so this waits for the entries that are queued.
        await database.Sql.WriteAsync(_ => { });
        return await database.Sql.ReadAsync(sql =>
            who is null
                ? sql.Rows<AuditEntry>(
                    $"""
                    SELECT time_us, who, address, what, detail, status FROM console_audit
                    WHERE is_read = {reads} AND time_us < {beforeUs} ORDER BY time_us DESC LIMIT {PageMax}
                    """
                )
                : sql.Rows<AuditEntry>(
                    $"""
                    SELECT time_us, who, address, what, detail, status FROM console_audit
                    WHERE who = {who} AND is_read = {reads} AND time_us < {beforeUs}
                    ORDER BY time_us DESC LIMIT {PageMax}
                    """
                )
        );
    }

    public static void Trim(Sql sql)
    {
        var full = sql.Rows<(string, bool)>(
            $"SELECT who, is_read FROM console_audit GROUP BY who, is_read HAVING count(*) > {EntriesPerKeyMax}"
        );
        foreach (var (who, isRead) in full)
        {
            sql.Run(
                $"""
                DELETE FROM console_audit WHERE who = {who} AND is_read = {isRead} AND time_us <= (
                  SELECT time_us FROM console_audit WHERE who = {who} AND is_read = {isRead}
                  ORDER BY time_us DESC LIMIT 1 OFFSET {EntriesPerKeyMax})
                """
            );
        }
    }

    private async Task StoreAsync(AuditEntry entry)
    {
        var (timeUs, who, from, what, detail, status) = entry;
        try
        {
            await database.Sql.WriteAsync(sql =>
                sql.Run(
                    $"""
                    INSERT INTO console_audit
                    VALUES ({timeUs}, {who}, {from}, {what}, {detail}, {status}, {status == 0})
                    """
                )
            );
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            LogMissed(log, $"{who} from {from}: {what} {detail} ({status})", e.Message);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "cannot write to the audit log: {Entry}: {Why}")]
    private static partial void LogMissed(ILogger log, string entry, string why);
}
