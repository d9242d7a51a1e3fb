using System.Collections.Concurrent;
using Egregore.Authority.Loop;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Journal;
using Egregore.World.Shared;

namespace Egregore.Authority.Shared;

/// <summary>
/// The account-scoped and game-scoped tables of one server: all their rows in memory, and one journal of their changes.
/// Thread-safe. docs/decisions/0073-shared-tables.md explains the design.
/// </summary>
/// <remarks>
/// A transaction holds <see cref="Gate"/> from its first access until its group is appended, so transactions are
/// serial. In a cluster, each node has all rows, and the append fails if another node has appended first.
/// </remarks>
internal sealed partial class SharedData : IDisposable
{
    /// <summary>The message for players. The failure itself may name files, and is for the log.</summary>
    public const string CannotStore = "the server cannot store shared rows at the moment";

    /// <summary>
    /// The maximum number of attempts of a transaction, if other nodes keep changing shared rows first.
    /// </summary>
    public const int AttemptsMax = 64;

    // A row of more than 64 KiB cannot be read.
    private const int PieceBytesMax = 48 * 1024;

    // The memory that a part of a save takes beside its bytes: the row, its key and its index entries.
    private const int SavePartBytesEstimate = 512;

    private readonly WorldDefinition _definition;
    private readonly IJournalStore _store;
    private readonly AuthorityOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly IScheduledLoop _loop;
    private readonly JournalGroup _group = new();
    private readonly ConcurrentQueue<PendingRecords[]> _settled = new();
    private readonly List<PendingRecords> _deleting = [];
    private readonly byte[] _head = new byte[JournalFormat.HashBytes];
    private TokenBucket _failureLines = new(1, 1, 0);
    private Database? _db;
    private ulong _nextGroup;
    private ulong _transaction;
    private long _timeMs;
    private long _saveBytes;
    private bool _isLastAppendInDoubt;
    private bool _isDisposed;

    /// <param name="game">An instance that no world uses.</param>
    /// <param name="store">The journal. It is disposed of with this object.</param>
    /// <param name="options">The server's options.</param>
    /// <param name="time">The clock.</param>
    /// <param name="scheduler">Writes snapshots, and reads the changes of other nodes.</param>
    /// <param name="log">The log.</param>
    public SharedData(
        Game game,
        IJournalStore store,
        AuthorityOptions options,
        TimeProvider time,
        IScheduler scheduler,
        ILogger log
    )
    {
        (_definition, _store, _options, _time, _log) = (Define(game, options.Seed), store, options, time, log);
        _loop = scheduler.Add(Iterate, WaitMs);
    }

    /// <summary>Guards the rows and the journal.</summary>
    public Lock Gate { get; } = new();

    /// <summary>All shared rows, after <see cref="Open"/>. Hold <see cref="Gate"/>.</summary>
    public Database Db => _db!;

    /// <summary>The last committed changes. Each world follows the links from here, without the lock.</summary>
    public SharedChanges Newest { get; private set; } = new([]);

    public Table<RankedName, PeerId> Names => Db.Table<RankedName, PeerId>();

    private Table<PendingRecords, ulong> Pending => Db.Table<PendingRecords, ulong>();

    private ulong NextTransaction => _transaction + 1;

    private long NowMs => _time.NowMs();

    /// <summary>The definition of the shared journal, in which exactly the shared tables are durable.</summary>
    public static WorldDefinition Define(Game game, ulong seed = 0) =>
        WorldDefinition.Create(
            game.Name,
            game.Version,
            world =>
            {
                game.Define(world);
                world.IsSharedJournal = true;
            },
            new WorldOptions { Seed = seed }
        );

    /// <summary>Whether a game has a table that is not scoped to a room.</summary>
    public static bool IsUsedBy(WorldDefinition game) => game.Tables.Any(table => table.IsShared);

    /// <summary>Loads the rows, unless they are loaded.</summary>
    /// <exception cref="JournalStoreException">The journal cannot be read.</exception>
    /// <exception cref="SchemaRefusedException">This version of the game cannot migrate the stored rows.</exception>
    public void Open()
    {
        lock (Gate)
        {
            if (_db is not null)
                return;
            var world = Recover();
            if (world.Damage is { } damage)
                LogDamage(_log, damage.ToString(), world.SetAside ?? "");
            foreach (var step in world.Schema.Preview())
                LogSchema(_log, step);
            var transactor = world.Transactor;
            (_nextGroup, _transaction, _timeMs, _retained) = (
                transactor.Journal.NextGroup,
                transactor.Transaction,
                transactor.WorldTimeMs,
                transactor.Journal.Retained
            );
            transactor.Journal.Head.CopyTo(_head);
            _bytesSinceSnapshot = world.Transactions * GroupBytesEstimate;
            _db = transactor.Db;
            _db.SharedRowsMax = _options.Shared.RowsMax;
            _saveBytes = _db.Find(Saves.TableName)?.Objects.Sum(SaveBytesOf) ?? 0;
            _loop.Join();
        }
    }

    /// <summary>Opens a world, and completes its journal with the records that it has committed here.</summary>
    /// <param name="name">The world's name in the shared journal.</param>
    /// <param name="store">Its journal, which no earlier host can write any more.</param>
    /// <param name="recover">Recovers it.</param>
    /// <exception cref="JournalStoreException">The shared journal cannot be read or written.</exception>
    public RecoveredWorld OpenWorld(string name, IJournalStore store, Func<RecoveryOptions, RecoveredWorld> recover)
    {
        Open();
        PendingRecords[] pending;
        lock (Gate)
        {
            // A group that the file may or may not have is replaced before its world continues without it.
            if (_isLastAppendInDoubt)
                Change(_ => { });
            if (!TryCatchUp(isForced: true))
                throw new JournalStoreException(_problem!);
            pending = [.. Pending.Rows.Where(records => records.World == name)];
        }

        // These records belong to a deleted room of the same name.
        if (pending.Length > 0 && store.Snapshots().Count == 0)
        {
            Forget();
            pending = [];
        }

        var world = recover(new RecoveryOptions { Pending = pending });
        if (pending.Length > 0)
            Forget();
        return world;

        void Forget() => Change(_ => Array.ForEach(pending, Pending.Drop));
    }

    /// <summary>Marks pending records as stored in their world's own journal. The next commit deletes them.</summary>
    public void Settle(PendingRecords[] records) => _settled.Enqueue(records);

    /// <summary>Deletes the settled records now, if there are any and the journal can be written.</summary>
    public void DeleteSettled()
    {
        try
        {
            if (!_settled.IsEmpty)
                Change(_ => { });
        }
        catch (JournalStoreException)
        {
            // They do no harm, and are deleted when their world opens again.
        }
    }

    /// <summary>A player's account-scoped rows, by the names of their tables.</summary>
    /// <exception cref="JournalStoreException">The changes of other nodes cannot be read.</exception>
    public IReadOnlyDictionary<string, IReadOnlyList<object>> Export(PeerId player, bool includePrivate)
    {
        Open();
        lock (Gate)
        {
            if (!TryCatchUp(isForced: true))
                throw new JournalStoreException(_problem!);
            return AccountTables()
                .Where(table => includePrivate || !table.Definition.IsHidden)
                .ToDictionary(
                    table => table.Definition.Name,
                    IReadOnlyList<object> (table) => [.. table.RowsOfPlayer(player)]
                );
        }
    }

    /// <summary>Deletes a player's account-scoped rows and its name, durably.</summary>
    /// <exception cref="JournalStoreException">It may not have happened; try again.</exception>
    public void Delete(PeerId player) =>
        Change(_ =>
        {
            foreach (var table in AccountTables())
                Array.ForEach([.. table.RowsOfPlayer(player)], table.Drop);
            Names.ApplyRow(player, null);
        });

    /// <summary>Runs a transaction of the host.</summary>
    /// <exception cref="JournalStoreException">It may not have been stored.</exception>
    public void Change(Action<Database> change)
    {
        Open();
        lock (Gate)
        {
            for (var attempt = 0; attempt < AttemptsMax && TryCatchUp(); attempt++)
            {
                Db.Begin();
                try
                {
                    change(Db);
                    if (TryCommit([], null, NowMs))
                        return;
                }
                finally
                {
                    Db.Rollback();
                }
            }

            throw new JournalStoreException(_problem ?? "other nodes keep changing the shared rows first");
        }
    }

    /// <summary>Checks that the saves of the open transaction fit. Hold <see cref="Gate"/>.</summary>
    /// <exception cref="ReducerRejectedException">The saves exceed the size limit.</exception>
    public void CheckSaves()
    {
        var (growth, mibMax) = (SaveGrowth(), _options.Shared.SavesMiBMax);
        if (growth <= 0 || _saveBytes + growth <= (long)mibMax << 20)
            return;
        if (_failureLines.TryTake(1, NowMs))
            LogFailure(_log, $"a save was rejected, because all saves would exceed {mibMax} MiB (Shared:SavesMiBMax)");
        throw new ReducerRejectedException("The server has no space for more saves. Replace or delete one.");
    }

    /// <summary>Splits a world's records into rows for the next commit. Hold <see cref="Gate"/>.</summary>
    public PendingRecords[] Pack(string world, ulong group, byte[] records) =>
        [
            .. records
                .Chunk(PieceBytesMax)
                .Select(
                    (piece, i) =>
                        new PendingRecords
                        {
                            Id = (NextTransaction << 16) + (ulong)i,
                            World = world,
                            Group = group,
                            Records = piece,
                        }
                ),
        ];

    /// <summary>Stores the open transaction. Unless it returns true, the caller has to roll that back.</summary>
    /// <param name="records">What the world's journal may not have yet; empty for a transaction of the host.</param>
    /// <param name="world">That world's journal.</param>
    /// <param name="timeMs">The transaction's time.</param>
    /// <returns>False: another node has appended first.</returns>
    /// <exception cref="JournalStoreException">See <see cref="IClusterJournal.TryAppend"/>.</exception>
    public bool TryCommit(PendingRecords[] records, IJournalStore? world, long timeMs)
    {
        if (_problem is { } problem)
            throw new JournalStoreException(problem);
        while (_settled.TryDequeue(out var settled))
            _deleting.AddRange(settled);
        _deleting.ForEach(Pending.Drop);
        foreach (var piece in records)
            Pending.ApplyRow(piece.Id, piece);
        timeMs = Math.Max(_timeMs, timeMs);
        _group.Clear();
        _group.Add(
            new TransactionRecord
            {
                Kind = RecordKind.Action,
                Transaction = NextTransaction,
                WorldTimeMs = timeMs,
                Reducer = "$shared"u8,
                Arguments = default,
            },
            Db.Changes
        );
        _group.Complete(_nextGroup, _head);
        if (!TryAppend(world))
            return false;
        _deleting.Clear();
        Advance(_group.Head, NextTransaction, timeMs);
        CountForSnapshot(_group.Bytes.Length);
        return true;
    }

    /// <summary>Call it after all worlds have stopped.</summary>
    public void Dispose()
    {
        _loop.Leave();
        lock (Gate)
        {
            (_isDisposed, _problem) = (true, "the server has stopped");
            _store.Dispose();
        }
    }

    private static long SaveBytesOf(object? row) =>
        row is SavePart part ? part.Bytes.Length + SavePartBytesEstimate : 0;

    private long SaveGrowth()
    {
        var bytes = 0L;
        foreach (var change in Db.Changes)
            bytes += SaveBytesOf(change.After) - SaveBytesOf(change.Before);
        return bytes;
    }

    private IEnumerable<Table> AccountTables() =>
        Db.Tables.ToArray().Where(table => table.Definition.Scope == Scope.Account);

    private bool TryAppend(IJournalStore? world)
    {
        try
        {
            if (_store is IClusterJournal cluster)
                return cluster.TryAppend(_nextGroup, _group.Bytes.Span, world);
            _store.Append(_nextGroup, _group.Bytes.Span);
            _isLastAppendInDoubt = false;
            return true;
        }
        catch (JournalStoreException exception)
        {
            Report(exception);
            if (_store is IClusterJournal || exception.Full)
                throw;
            _isLastAppendInDoubt = true;
            throw new JournalStoreException(exception.Message, exception) { IsTaken = true };
        }
    }

    /// <summary>Ends the open transaction, whose group is stored, and shows its changes to the worlds.</summary>
    private void Advance(ReadOnlySpan<byte> head, ulong transaction, long timeMs)
    {
        head.CopyTo(_head);
        (_nextGroup, _transaction, _timeMs) = (_nextGroup + 1, transaction, timeMs);
        _saveBytes += SaveGrowth();
        Db.Commit();
        if (Db.Changes.FindAll(static change => change.Table.Definition.Mirroring != Mirroring.None) is [_, ..] changes)
            Newest = Newest.Next = new SharedChanges(changes);
        Db.Changes.Clear();
    }

    private void Report(JournalStoreException exception)
    {
        if (_failureLines.TryTake(1, NowMs))
            LogFailure(_log, exception.Message);
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "shared tables: {Failure}")]
    private static partial void LogFailure(ILogger log, string failure);

    [LoggerMessage(Level = LogLevel.Information, Message = "schema of the shared tables: {Step}")]
    private static partial void LogSchema(ILogger log, string step);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "shared tables: {Damage} They continue from their last good transaction, which may be older than "
            + "the rooms' state; the damaged file is kept as {Aside}"
    )]
    private static partial void LogDamage(ILogger log, string damage, string aside);
}

/// <summary>The row changes of one committed transaction. It is collected once all worlds have passed it.</summary>
internal sealed class SharedChanges(List<RowChange> changes)
{
    private volatile SharedChanges? _next;

    public List<RowChange> Changes { get; } = changes;

    public SharedChanges? Next
    {
        get => _next;
        set => _next = value;
    }
}
