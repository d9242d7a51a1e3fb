using Egregore.Accounts.Server.Storage;
using Egregore.Server;

namespace Egregore.Accounts.Server;

/// <summary>Opens the store, follows other nodes' changes, finishes deletions, and purges what has expired.</summary>
internal sealed partial class AccountUpkeep(
    AccountDatabase database,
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

    private const int PurgeEveryMs = 600_000;

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await database.PrepareAsync();
        await base.StartAsync(cancellationToken);
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(
            database.IsShared ? RepeatAsync(1_000, store.FollowAsync, stoppingToken) : Task.CompletedTask,
            RepeatAsync(EraseAfterMs, EraseAsync, stoppingToken),
            RepeatAsync(PurgeEveryMs, store.PurgeAsync, stoppingToken)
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
        foreach (var player in await store.FindUnerasedAsync(store.NowMs - EraseAfterMs))
        {
            await worlds.DeleteAccountRowsAsync(player);
            await store.NoteErasedAsync(player);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "the upkeep of accounts is postponed: {Why}")]
    private static partial void LogPostponed(ILogger log, string why);
}
