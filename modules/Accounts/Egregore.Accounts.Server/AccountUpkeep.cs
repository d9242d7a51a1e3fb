using System.Data.Common;
using Egregore.Accounts.Server.Storage;
using Egregore.Server;

namespace Egregore.Accounts.Server;

/// <summary>Opens the store, follows other nodes' changes, finishes deletions, and purges what has expired.</summary>
internal sealed partial class AccountUpkeep(
    AccountStore store,
    EgregoreWorlds worlds,
    TimeProvider time,
    ILogger<AccountUpkeep> log
) : BackgroundService
{
    /// <summary>
    /// A deleted player's rows are erased again after this time, because <c>OnLeave</c> may write some.
    /// </summary>
    private const int EraseAfterMs = 5_000;

    private const int EraseBatchSize = 1_000;
    private const int PurgeEveryMs = 600_000;

    /// <summary>
    /// Deletes what has expired. A deleted account's id stays taken, so that its original key cannot claim the id's
    /// assets.
    /// </summary>
    public static void Purge(Sql sql)
    {
        sql.Run($"DELETE FROM account_ban WHERE ends < {sql.NowMs}");
        sql.Run($"DELETE FROM account_proof WHERE ends < {sql.NowMs}");
        sql.Run(
            $"""
            DELETE FROM account_former_login WHERE ends < {sql.NowMs} AND player NOT IN (SELECT player FROM account_ban)
            """
        );
        sql.Run(
            $"""
            DELETE FROM account_device WHERE player NOT IN (SELECT player FROM account_ban) AND player IN (
              SELECT player FROM account
              WHERE erased = 1 AND deleted > 0 AND deleted < {sql.NowMs - SignIns.RetentionMs})
            """
        );
        sql.Run(
            $"""
            DELETE FROM account_change
            WHERE written < {sql.NowMs - AccountStore.HourMs} AND number < (SELECT max(number) FROM account_change)
            """
        );
    }

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            await store.PrepareAsync();
            await store.Database.WriteIfRewoundAsync(sql =>
                sql.Run($"UPDATE account SET erased = 0 WHERE deleted > 0")
            );
        }
        catch (Exception e) when (e is DbException or IOException or UnauthorizedAccessException)
        {
            throw new EgregoreEnvironmentException($"cannot open the account database: {e.Message}", e);
        }
        await base.StartAsync(cancellationToken);
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(
            RepeatAsync(1_000, store.FollowAsync, stoppingToken),
            RepeatAsync(EraseAfterMs, EraseAsync, stoppingToken),
            RepeatAsync(PurgeEveryMs, () => store.Database.WriteAsync(Purge), stoppingToken)
        );

    private async Task RepeatAsync(int periodMs, Func<Task> run, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(periodMs), time);
        using var stopping = stop.Register(timer.Dispose);
        while (await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            try
            {
                await run();
            }
            catch (Exception e) when (AccountStore.IsOutage(e) || e is InvalidOperationException)
            {
                LogPostponed(log, e.Message);
            }
        }
    }

    private async Task EraseAsync()
    {
        var deleted = await store.Database.ReadAsync(sql =>
            sql.Rows<PeerId>(
                $"""
                SELECT player FROM account WHERE erased = 0 AND deleted > 0 AND deleted <= {sql.NowMs - EraseAfterMs}
                LIMIT {EraseBatchSize}
                """
            )
        );
        foreach (var player in deleted)
        {
            await worlds.DeleteAccountRowsAsync(player);
            // As a change, it reaches the other regions too.
            await store.ChangeAsync(sql =>
                sql.Run($"UPDATE account SET erased = 1 WHERE player = {player} AND deleted > 0") > 0 ? [player] : []
            );
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "account maintenance is postponed: {Why}")]
    private static partial void LogPostponed(ILogger log, string why);
}
