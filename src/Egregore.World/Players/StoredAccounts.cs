namespace Egregore.World;

/// <summary>
/// A world's copy of its players' accounts, in a private table. The server writes it through a reducer, so the journal
/// has every change, and a replay sees the roles as they were at the time.
/// </summary>
internal static class StoredAccounts
{
    private const string ReducerName = "keep_account";

    /// <summary>The maximum number of rows for players who have left. Beyond it, the oldest row is evicted.</summary>
    private const int AbsentMax = 1_000;

    public static void Register(WorldBuilder world)
    {
        var accounts = world.Table<KeptAccount, PeerId>(PlayerAccount.TableName, PlayerOf).Hidden();
        world
            .Reducer<KeptAccount>(ReducerName, (ctx, account) =>
            {
                if (account.Providers.IsEmpty)
                    ctx.Db.Table(accounts).Delete(PlayerOf(account));
                else
                    ctx.Db.Table(accounts).Put(account);
            })
            .Internal();
    }

    /// <summary>
    /// Stores the account if it has changed; a guest account deletes the row. Does not allocate if nothing changed.
    /// </summary>
    public static void Keep(Transactor transactor, PeerId player, PlayerAccount account, long nowMs)
    {
        var isSame = transactor.Db.Accounts.Find(player) is { } row
            ? row.Created == account.CreatedMs
                && row.Providers.AsSpan().SequenceEqual(account.Providers.AsSpan())
                && row.Roles.AsSpan().SequenceEqual(account.Roles.AsSpan())
            : account.IsGuest;
        if (isSame)
            return;
        var stored = new KeptAccount
        {
            High = player.High,
            Low = player.Low,
            Created = account.CreatedMs,
            Providers = account.Providers,
            Roles = account.Roles,
            Written = nowMs,
        };
        transactor.Run(ReducerName, stored, player, nowMs);
    }

    /// <summary>Deletes the oldest row of an absent player, if there are too many.</summary>
    public static void Evict(Transactor transactor, Func<PeerId, bool> isPresent, long nowMs)
    {
        var rows = transactor.Db.Accounts;
        if (rows.Count > transactor.Sessions.Count + AbsentMax && Oldest(rows, isPresent) is { } oldest)
            Keep(transactor, PlayerOf(oldest), PlayerAccount.Guest, nowMs);
    }

    private static KeptAccount? Oldest(Table<KeptAccount, PeerId> rows, Func<PeerId, bool> isPresent) =>
        rows.Rows.Where(row => !isPresent(PlayerOf(row))).MinBy(row => row.Written);

    private static PeerId PlayerOf(KeptAccount account) => new(account.High, account.Low);
}
