using Egregore.Server.Core;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Sqlite;

namespace Egregore.Server.Operations;

/// <summary>An operator's sanction of a player.</summary>
/// <param name="Kind">Kick, mute or ban.</param>
/// <param name="StartsMs">When it was imposed.</param>
/// <param name="EndsMs">When it ends, or was lifted.</param>
/// <param name="Reason">The reason shown to the player.</param>
/// <param name="Author">The name of the API key.</param>
internal sealed record SanctionInfo(SanctionKind Kind, long StartsMs, long EndsMs, string Reason, string Author);

/// <summary>Stores the operators' sanctions, and keeps this node's worlds up to date with them. Thread-safe.</summary>
internal sealed class SanctionStore(ConsoleDatabase database, AuthorityServices services)
{
    /// <summary>Each node has the active ones in memory.</summary>
    public const int CountMax = 100_000;

    private const int ShownMax = 50;
    private const long HistoryMs = 180 * ConsoleDatabase.DayMs;

    /// <summary>A lifted sanction stays at least this long, so that all nodes read that it has ended.</summary>
    private const long SpreadMs = 3_600_000;

    private readonly Lock _lock = new();
    private long _lastNumber;

    /// <summary>Replaces a player's sanction of the same kind. False if there are too many active ones.</summary>
    /// <remarks>It takes effect on a node with that node's next <see cref="RefreshAsync"/>.</remarks>
    public Task<bool> ImposeAsync(PeerId player, SanctionKind kind, long durationMs, string reason, string author) =>
        database.Sql.WriteAsync(sql =>
        {
            if (sql.Find<long>($"SELECT count(*) FROM console_sanction") >= CountMax && !TryDeleteOldest(sql))
                return false;
            End(sql, player, kind);
            var (number, endsMs) = (NextNumber(sql), sql.NowMs + durationMs);
            sql.Run(
                $"""
                INSERT INTO console_sanction
                VALUES ({number}, {player}, {kind}, {sql.NowMs}, {endsMs}, {reason}, {author})
                """
            );
            return true;
        });

    /// <summary>False if the player has no such sanction.</summary>
    public Task<bool> LiftAsync(PeerId player, SanctionKind kind) =>
        database.Sql.WriteAsync(sql => End(sql, player, kind));

    /// <summary>A player's latest sanctions, those that end last first.</summary>
    public Task<List<SanctionInfo>> ListAsync(PeerId player) =>
        database.Sql.ReadAsync(sql =>
            sql.Rows<SanctionInfo>(
                $"""
                SELECT kind, starts_ms, ends_ms, reason, author FROM console_sanction WHERE player = {player}
                ORDER BY ends_ms DESC, number DESC LIMIT {ShownMax}
                """
            )
        );

    /// <summary>Applies the changes that any node has stored since the last call.</summary>
    public async Task RefreshAsync()
    {
        var after = Volatile.Read(ref _lastNumber);
        var changes = await database.Sql.ReadAsync(sql =>
            sql.Rows<(long, PeerId, SanctionKind, long, string)>(
                $"SELECT number, player, kind, ends_ms, reason FROM console_sanction WHERE number > {after} ORDER BY 1"
            )
        );
        lock (_lock)
        {
            foreach (var (number, player, kind, endsMs, reason) in changes)
            {
                // Another call may have read and applied later changes meanwhile.
                if (number <= _lastNumber)
                    continue;
                services.Sanctions.Set(player, kind, endsMs, reason, database.Sql.NowMs);
                Volatile.Write(ref _lastNumber, number);
            }
        }
    }

    public void Trim(Sql sql)
    {
        sql.Run($"DELETE FROM console_sanction WHERE ends_ms < {sql.NowMs - HistoryMs}");
        services.Sanctions.RemoveEnded(sql.NowMs);
    }

    /// <summary>The clock keeps numbers rising after the rows with the highest ones have been deleted.</summary>
    private static long NextNumber(Sql sql) =>
        Math.Max(sql.NowMs, sql.Find<long>($"SELECT max(number) FROM console_sanction") + 1);

    private static bool End(Sql sql, PeerId player, SanctionKind kind) =>
        sql.Run(
            $"""
            UPDATE console_sanction SET ends_ms = {sql.NowMs}, number = {NextNumber(sql)} WHERE number = (
              SELECT max(number) FROM console_sanction WHERE player = {player} AND kind = {kind}
            ) AND ends_ms > {sql.NowMs}
            """
        ) > 0;

    private static bool TryDeleteOldest(Sql sql) =>
        sql.Run(
            $"""
            DELETE FROM console_sanction
            WHERE number = (SELECT min(number) FROM console_sanction WHERE ends_ms < {sql.NowMs - SpreadMs})
            """
        ) > 0;
}
