using Egregore.Protocol;
using Egregore.Server.Core.Loop;
using Egregore.Server.Core.Routing;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Core.Shared;

/// <summary>
/// The account-scoped and game-scoped tables of one server. Worlds use them through a <see cref="SharedLink"/>, which
/// never waits for the store. The methods here are for the host, and block. Thread-safe.
/// docs/decisions/0073-shared-tables.md explains the design.
/// </summary>
internal sealed partial class SharedData : IDisposable
{
    // In an hour, one address may add this much to the saves, or this fraction of their limit if they have one. It may
    // always fill the slots of a few players.
    private const int SaveShareBytes = 8 << 20;
    private const int SaveShares = 64;
    private const int SavingPlayersMin = 4;
    private const double SaveShareSeconds = 3_600;

    // How many things one address may have modules store in a day, for players whose keys have cost nothing.
    private const double DailyAllowance = 100;
    private const double DaySeconds = 86_400;

    /// <summary>How long a call waits for its rows or for the write lease, before it is refused.</summary>
    public const int WaitMsMax = 10_000;

    // How many failed commits a transaction of the host outlasts.
    private const int FailuresMax = 3;

    private readonly ISharedStore _store;
    private readonly long _saveBytesMax;
    private readonly AddressRate _saveGrowth;
    private readonly AddressRate _allowance;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly Lock _opening = new();
    private TokenBucket _logLines = new(1, 1, 0);
    private volatile bool _isOpen;

    /// <param name="game">An instance that no world uses.</param>
    /// <param name="store">It is disposed of with this object.</param>
    /// <param name="options">The server's options.</param>
    /// <param name="time">The clock.</param>
    /// <param name="scheduler">Runs the exchanges with the store, which block.</param>
    /// <param name="log">The log.</param>
    public SharedData(
        Game game,
        ISharedStore store,
        AuthorityOptions options,
        TimeProvider time,
        IScheduler scheduler,
        ILogger log
    )
    {
        _store = store;
        _time = time;
        _log = log;
        _saveBytesMax = options.Shared.SavesMiBMax == 0 ? long.MaxValue : (long)options.Shared.SavesMiBMax << 20;
        var shareBytes = Math.Max(
            options.Shared.SavesMiBMax == 0 ? SaveShareBytes : _saveBytesMax / SaveShares,
            SavingPlayersMin * game.SaveSlots * (long)game.SaveBytesMax
        );
        _saveGrowth = new AddressRate(shareBytes / SaveShareSeconds, SaveShareSeconds, time);
        _allowance = new AddressRate(DailyAllowance / DaySeconds, DaySeconds, time);
        Rows = new SharedRows(SharedSchema.Define(game, options.Seed), options.Shared.RowsMax);
        Sync = new SharedSync(Gate, Rows, store, options.Shared.PollMs, time, scheduler, log);
    }

    /// <summary>
    /// Guards <see cref="Rows"/> and <see cref="Sync"/>. Nobody holds it while waiting for the store.
    /// </summary>
    public Lock Gate { get; } = new();

    public SharedRows Rows { get; }

    public SharedSync Sync { get; }

    /// <summary>Whether a game has a table that is not scoped to a room.</summary>
    public static bool IsUsedBy(WorldDefinition game) => game.Tables.Any(table => table.IsShared);

    /// <summary>Whether rows of a type belong to a shared table.</summary>
    public bool Has<TRow>() =>
        Rows.Db.Definition.Tables.Any(table =>
            table.IsShared && table.GetType().GenericTypeArguments[0] == typeof(TRow)
        );

    /// <summary>Migrates the store and loads the tables that stay in memory, unless that is done.</summary>
    /// <exception cref="JournalStoreException">The store cannot be used.</exception>
    /// <exception cref="SchemaRefusedException">This version of the game cannot migrate the stored rows.</exception>
    public void Open()
    {
        lock (_opening)
        {
            if (_isOpen)
                return;
            var schema = SharedSchema.Migrate(Rows.Db.Definition, _store, _time.NowMs());
            foreach (var step in schema.Plan.Preview())
                LogSchema(_log, step);
            Sync.Start(schema.Entry);
            _isOpen = true;
        }
    }

    /// <summary>Opens a world, and completes its journal with the records that it has committed here.</summary>
    /// <param name="name">The world's name; empty for the main world.</param>
    /// <param name="journal">Its journal, which no earlier host can write any more.</param>
    /// <param name="recover">Recovers it.</param>
    /// <exception cref="JournalStoreException">The store cannot be read or written.</exception>
    public RecoveredWorld OpenWorld(string name, IJournalStore journal, Func<RecoveryOptions, RecoveredWorld> recover)
    {
        Open();
        SharedCommit? earlier;
        lock (Gate)
            earlier = Sync.Newest;
        // The world's last run on this node may still have records on their way.
        Await(earlier);
        var range = EntryKeys.Under(EntryKeys.Pending(name));
        var pending = Run(
            _ => Rows.Cache.Scan(range).ConvertAll(entry => WorldRecords.Read(entry.Value!)),
            needsLatest: true
        );
        // These records belong to a deleted room of the same name.
        if (pending.Count > 0 && journal.Snapshots().Count == 0)
            Forget();
        var world = recover(new RecoveryOptions { Pending = pending });
        if (pending.Count > 0)
            Forget();
        return world;

        void Forget()
        {
            Change(_ => Rows.Cache.Scan(range).ForEach(entry => Rows.Cache.Write(new(entry.Key, entry.Value, null))));
            pending.Clear();
        }
    }

    /// <summary>Reads durable rows. While the store is down, it may miss the newest changes of other nodes.</summary>
    /// <param name="read">Must write nothing. It runs again if rows have to be loaded.</param>
    /// <exception cref="JournalStoreException">The rows cannot be loaded.</exception>
    public T Read<T>(Func<Database, T> read) => Run(read, needsLatest: false);

    /// <summary>A player's account-scoped rows, by the names of their tables.</summary>
    /// <exception cref="JournalStoreException">The store cannot be read.</exception>
    public IReadOnlyDictionary<string, IReadOnlyList<object>> Export(PeerId player, bool includePrivate) =>
        Run(
            _ =>
                AccountTables()
                    .Where(table => includePrivate || AccountExport.Includes(table.Definition))
                    .ToDictionary(
                        table => table.Definition.Name,
                        IReadOnlyList<object> (table) =>
                            [
                                .. table
                                    .RowsOfPlayer(player)
                                    .Select(row =>
                                        includePrivate ? row : AccountExport.ForPlayer(table.Definition, row)
                                    ),
                            ]
                    ),
            needsLatest: true
        );

    /// <summary>The tables and fields that an export without private data leaves out.</summary>
    public IReadOnlyList<string> ExportOmissions =>
        [.. AccountTables().SelectMany(table => AccountExport.OmissionsOf(table.Definition))];

    /// <summary>Deletes a player's account-scoped rows and its name, durably.</summary>
    /// <returns>False if it has asked another region for the player's lease; try again in a moment.</returns>
    /// <exception cref="JournalStoreException">It may not have happened; try again.</exception>
    public bool TryDelete(PeerId player) =>
        TryChange(_ =>
        {
            foreach (var table in AccountTables())
                Array.ForEach([.. table.RowsOfPlayer(player)], table.Drop);
            Rows.Names.ApplyRow(player, null);
        });

    /// <summary>Runs a transaction of the host, and returns when it is durable.</summary>
    /// <param name="change">It runs again if rows have to be loaded, or the lease acquired.</param>
    /// <exception cref="JournalStoreException">It may not have been stored.</exception>
    public void Change(Action<Database> change)
    {
        if (!TryChange(change))
            throw new JournalStoreException("another region holds these rows");
    }

    /// <summary>
    /// Runs a transaction that keeps this region in step with others, and returns when it is durable. It needs no
    /// leases, and its changes are not passed on.
    /// </summary>
    /// <param name="run">It runs again if entries have to be loaded, so it must change nothing else.</param>
    /// <exception cref="JournalStoreException">It may not have been stored.</exception>
    public T Replicate<T>(Func<T> run) => Run(_ => run(), needsLatest: true);

    /// <summary>Checks that the saves of the open transaction fit. Hold <see cref="Gate"/>.</summary>
    /// <exception cref="ReducerRejectedException">The saves exceed the size limit.</exception>
    public void CheckSaves()
    {
        if (Rows.TryCountSaves(_saveBytesMax))
            return;
        Report($"a save was rejected, because all saves would exceed {_saveBytesMax >> 20} MiB (Shared:SavesMiBMax)");
        throw new ReducerRejectedException("The server has no space for more saves. Replace or delete one.");
    }

    /// <summary>Charges an address for what the open transaction adds to the saves. Hold <see cref="Gate"/>.</summary>
    /// <param name="addressOf">Finds the address of a save's owner; null if that player is not there.</param>
    /// <exception cref="ReducerRejectedException">The address has used its share.</exception>
    public void ChargeSaves(Func<PeerId, string?> addressOf)
    {
        if (Rows.SaveGrowth is not (> 0 and var bytes))
            return;
        var part = Rows.Db.Changes.Select(change => change.After).OfType<SavePart>().First();
        if (addressOf(new PeerId(part.High, part.Low)) is { } address && !_saveGrowth.TryTake(address, bytes))
            throw new ReducerRejectedException("Too many new saves have come from this address. Try again later.");
    }

    /// <inheritdoc cref="Egregore.Modules.IWorldModuleContext.TryChargeAddress"/>
    public bool TryCharge(string address) => _allowance.TryTake(address);

    /// <summary>Logs an error, at most once a second. Hold <see cref="Gate"/>.</summary>
    public void Report(string failure)
    {
        if (_logLines.TryTake(1, _time.NowMs()))
            LogFailure(_log, failure);
    }

    /// <summary>Call it after all worlds have stopped.</summary>
    public void Dispose()
    {
        Sync.Stop();
        _store.Dispose();
    }

    private IEnumerable<Table> AccountTables() =>
        Rows.Db.Tables.ToArray().Where(table => table.Definition.Scope == Scope.Account);

    private bool TryChange(Action<Database> change) =>
        Run(
            db =>
            {
                change(db);
                CheckSaves();
                var leases = db.Changes.Count == 0 ? LeaseState.Held : Rows.Leases.Check();
                if (leases == LeaseState.Held || Rows.Cache.HasMissed)
                {
                    Rows.Leases.Record();
                    return true;
                }

                if (leases == LeaseState.Unreachable)
                    throw new JournalStoreException("these rows are in a region that cannot be reached");
                Rows.End();
                Rows.Begin(Sync.NowMs);
                return false;
            },
            needsLatest: true
        );

    /// <summary>Repeats a transaction until its rows are in memory, and waits until what it saw is durable.</summary>
    private T Run<T>(Func<Database, T> run, bool needsLatest)
    {
        if (!_isOpen)
            Open();
        var (deadlineMs, failures) = (Sync.NowMs + WaitMsMax, 0);
        for (var hasExchanged = false; ; hasExchanged = true)
        {
            (T Result, SharedCommit? Commit)? done;
            lock (Gate)
            {
                var isLatest = !_store.IsCluster || (hasExchanged && Sync.ReadProblem is null);
                done = TryRun(
                    run,
                    isLatest || (!needsLatest && Sync.ReadProblem is not null),
                    needsLatest,
                    out var writes
                );
                var problem = (writes ? Sync.WriteProblem : Sync.ReadProblem)
                    ?? (Sync.NowMs > deadlineMs ? "the shared tables are too busy" : null);
                if (done is null && hasExchanged && problem is not null)
                    throw new JournalStoreException(problem);
            }

            if (done is not var (result, commit))
                Sync.Exchange();
            else if (Await(commit))
                return result;
            else if (++failures == FailuresMax)
                throw new JournalStoreException(Sync.WriteProblem ?? "the shared tables refuse this node's changes");
        }
    }

    private (T, SharedCommit?)? TryRun<T>(Func<Database, T> run, bool mayFinish, bool needsLatest, out bool writes)
    {
        writes = false;
        Rows.Begin(Sync.NowMs);
        try
        {
            var result = run(Rows.Db);
            writes = Rows.HasChanges;
            if (Rows.Cache.HasMissed || !(writes ? Sync.TryAdmit() : mayFinish))
                return null;
            return (
                result,
                writes ? Sync.Commit()
                : needsLatest || Sync.ReadProblem is null ? Sync.Newest
                : null
            );
        }
        catch (Exception) when (Rows.Cache.HasMissed)
        {
            return null;
        }
        finally
        {
            Rows.End();
        }
    }

    /// <summary>Returns false if the commit has failed.</summary>
    /// <exception cref="JournalStoreException">Its outcome is unknown.</exception>
    private bool Await(SharedCommit? commit)
    {
        while (commit is { State: CommitState.Pending })
        {
            Sync.Exchange();
            if (commit.State == CommitState.Pending && Sync.ReadProblem is { } problem)
                throw new JournalStoreException(problem);
        }

        return commit?.State is null or CommitState.Durable;
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "shared tables: {Failure}")]
    private static partial void LogFailure(ILogger log, string failure);

    [LoggerMessage(Level = LogLevel.Information, Message = "schema of the shared tables: {Step}")]
    private static partial void LogSchema(ILogger log, string step);
}
