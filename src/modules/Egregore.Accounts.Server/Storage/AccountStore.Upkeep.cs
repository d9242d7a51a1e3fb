namespace Egregore.Accounts.Server.Storage;

// What AccountUpkeep runs from time to time.
internal sealed partial class AccountStore
{
    private const int BatchMax = 1_000;

    private long _lastChange;

    /// <summary>Passes the changes that other nodes have made on to the worlds here.</summary>
    public async Task FollowAsync()
    {
        var changes = await database.ReadAsync(sql =>
            sql.RowsAsync(
                "SELECT number, player FROM account_change WHERE number > @p0 ORDER BY number DESC LIMIT @p1",
                row => (Number: row.GetInt64(0), Player: Sql.IdAt(row, 1)),
                _lastChange,
                BatchMax
            )
        );
        if (changes is [])
            return;
        if (changes[^1].Number != _lastChange + 1)
            Changed(null);
        changes.ForEach(change => Changed(change.Player));
        _lastChange = changes[0].Number;
    }

    /// <summary>Players who were deleted before a time, and whose rows may still exist.</summary>
    public Task<List<PeerId>> FindUnerasedAsync(long beforeMs) =>
        database.ReadAsync(sql =>
            sql.RowsAsync(
                "SELECT player FROM account WHERE erased = 0 AND deleted > 0 AND deleted <= @p0 LIMIT @p1",
                row => Sql.IdAt(row, 0),
                beforeMs,
                BatchMax
            )
        );

    public Task NoteErasedAsync(PeerId player) =>
        database.WriteAsync(sql =>
            sql.RunAsync("UPDATE account SET erased = 1 WHERE player = @p0 AND deleted > 0", player)
        );

    /// <summary>
    /// Deletes what has expired. A deleted account's id stays taken, or its first key would get what the id owns.
    /// </summary>
    public Task PurgeAsync() =>
        database.WriteAsync(async sql =>
        {
            const string NotBanned = "player NOT IN (SELECT player FROM account_ban)";
            const string Expired = $"FROM account WHERE erased = 1 AND deleted > 0 AND deleted < @p0 AND {NotBanned}";
            var nowMs = NowMs;
            await sql.RunAsync("DELETE FROM account_ban WHERE ends < @p0", nowMs);
            await sql.RunAsync("DELETE FROM account_proof WHERE ends < @p0", nowMs);
            await sql.RunAsync($"DELETE FROM account_former_login WHERE ends < @p0 AND {NotBanned}", nowMs);
            await sql.RunAsync(
                $"DELETE FROM account_device WHERE player IN (SELECT player {Expired})",
                nowMs - RetentionMs
            );
            return await sql.RunAsync(
                "DELETE FROM account_change WHERE written < @p0 AND number < (SELECT max(number) FROM account_change)",
                nowMs - HourMs
            );
        });
}
