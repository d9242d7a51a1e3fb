using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Core.Shared;

/// <summary>Lets the reducers of one world use the shared tables. For the world's loop only.</summary>
/// <remarks>
/// <para>
/// A reducer never waits. If it has missed a row, or has written without the write lease, it is rolled back, and its
/// caller runs it again when <see cref="TakeNews"/> says so. Until then, a missing row counts as absent, so that one
/// run discovers many of them (the reconnaissance query of Calvin, Thomson et al., 2012).
/// </para>
/// <para>
/// A transaction's shared changes join the node's next commit, together with the world's records up to it. The world's
/// own group is written only after every commit that it has read from or written to, and is undone if one fails.
/// </para>
/// </remarks>
internal sealed class SharedLink : ISharedTables
{
    public static readonly CallOutcome Unavailable = new(
        RefusalCode.StorageUnavailable,
        "the server cannot store shared rows at the moment",
        0
    );

    public static readonly CallOutcome Waiting = Unavailable with { IsWaiting = true };

    private static readonly CallOutcome s_otherRegion = Unavailable with
    {
        Text = "these shared rows are in a region that cannot be reached at the moment",
    };

    private const int ProbeEveryMs = 500;
    private const int BlocksMax = 64;

    private readonly SharedData _shared;
    private readonly SharedRows _rows;
    private readonly Transactor _transactor;
    private readonly string _name;
    private readonly IJournalStore _store;
    private readonly SharedOptions _options;
    private readonly Action _onNews;
    private readonly PartWriter _scratch = new();
    private readonly HashSet<Type> _allowedInCopy = [];

    // This world's records in each commit, until its own journal has them.
    private readonly Queue<WorldRecords> _pending = new();

    // A failed append may have left its group behind. Pending records must not follow that one, so no shared row is
    // changed until the world's journal has replaced it.
    private ulong _failedGroup;
    private long _probeAtMs;

    // The open transaction: the newest commit that it has read from, and why it cannot complete.
    private SharedCommit? _dependency;
    private CallOutcome? _refusal;
    private bool _wasRejected;
    private bool _isOpen;
    private bool _mayLag;
    private int _blocks;

    private bool _hasFaulted;
    private bool _isExpectingNews;
    private volatile bool _hasNews;

    public SharedLink(SharedData shared, Transactor transactor, string name, IJournalStore store, SharedOptions options)
    {
        _shared = shared;
        _rows = shared.Rows;
        _transactor = transactor;
        _name = name;
        _store = store;
        _options = options;
        _onNews = () =>
        {
            _hasNews = true;
            Wake?.Invoke();
        };
        Mirror = new SharedMirror(shared, this, transactor);
        Leaderboards = transactor.Db.Find(LeaderboardViews.TableName) is null
            ? null
            : new LeaderboardRefresher(shared, this, transactor);
        Names = transactor.Db.Find(StoredNames.ListsName) is null ? null : new NameSharing(shared, this, transactor);
        transactor.Shared = this;
    }

    public SharedMirror Mirror { get; }

    public LeaderboardRefresher? Leaderboards { get; }

    public NameSharing? Names { get; }

    /// <summary>Finds the address of a player who is in this world.</summary>
    public Func<PeerId, string?> AddressOf { get; init; } = static _ => null;

    /// <summary>Wakes the world's loop, from another thread.</summary>
    public Action? Wake { get; set; }

    /// <summary>Whether transactions block instead of failing, because the world is starting or stopping.</summary>
    public bool MayBlock { get; set; }

    /// <summary>The newest commit that the world's transactions depend on, or null.</summary>
    public SharedCommit? Awaited { get; private set; }

    /// <summary>The oldest commit with changes of this world that its own journal lacks, or null.</summary>
    public SharedCommit? OldestWritten => _pending.TryPeek(out var records) ? records.Commit : null;

    public bool WasUsed { get; private set; }

    public int ChangeCount => _isOpen ? _rows.Db.Changes.Count : 0;

    /// <summary>Whether the running reducer has missed a row, so that what it does is void.</summary>
    public bool HasMissed => _isOpen && _rows.Cache.HasMissed;

    /// <summary>Whether the last transaction, which was refused as unavailable, has only to wait.</summary>
    public bool HasOnlyToWait => IsHealthy && _refusal != s_otherRegion;

    private bool IsHealthy =>
        !_hasFaulted && _shared.Sync.WriteProblem is null && _failedGroup != _transactor.Journal.NextGroup;

    /// <summary>Whether transactions that had to wait should run again now.</summary>
    public bool TakeNews()
    {
        if (!_isExpectingNews || !_hasNews)
            return false;
        _isExpectingNews = false;
        _hasNews = false;
        return true;
    }

    /// <summary>Whether a commit's outcome is still open. If so, the world is woken when there is news.</summary>
    public bool IsPending(SharedCommit? commit)
    {
        if (commit is not { State: CommitState.Pending })
            return false;
        lock (_shared.Gate)
        {
            _shared.Sync.Notify(_onNews);
            return commit.State == CommitState.Pending;
        }
    }

    public void Begin(bool mayLag)
    {
        // What follows from a rejection, such as the removal of a scheduled call, depends on what was read for it.
        _dependency = _wasRejected && _dependency is { State: CommitState.Pending } ? _dependency : null;
        _mayLag = mayLag;
        _refusal = null;
        _wasRejected = false;
        WasUsed = false;
    }

    public Database Open(TableDefinition table)
    {
        if (!_isOpen)
        {
            _shared.Gate.Enter();
            _isOpen = WasUsed = true;
            StepCounter.Frame.RestartClock();
            _rows.Begin(_shared.Sync.NowMs);
            _rows.Db.Reads = _transactor.Db.Reads;
        }

        DependOn(_rows.PendingCommitOf(table));
        return _rows.Db;
    }

    public string? NameOf(PeerId player)
    {
        // A replay has no such table, so the caller records the name.
        Open(_rows.Names.Definition).Reads = null;
        var name = _rows.Names.Find(player)?.Name;
        _rows.Db.Reads = _transactor.Db.Reads;
        return name;
    }

    /// <inheritdoc cref="Egregore.Modules.IWorldModuleContext.TryChargeAddress"/>
    public bool TryChargeAddress(PeerId player) => AddressOf(player) is { } address && _shared.TryCharge(address);

    /// <summary>Makes the open transaction wait for a commit.</summary>
    public void DependOn(SharedCommit? commit) => _dependency = SharedCommit.Later(_dependency, commit);

    public void AllowInCopy(Type row) => _allowedInCopy.Add(row);

    public void ThrowIfIncomplete()
    {
        // After a failed commit, the world first has to undo what depends on it.
        if (HasMissed || (_isOpen && HasFailed))
            Refuse(Waiting);
    }

    public bool Prepare()
    {
        if (_isOpen && _rows.HasChanges)
        {
            CheckChanges();
            ThrowIfIncomplete();
            if (CheckLeases() is { } refusal)
                Refuse(refusal);
            if (!IsHealthy || !_shared.Sync.TryAdmit())
                Refuse(IsHealthy ? Waiting : Unavailable);
            return true;
        }

        return _dependency is not null;
    }

    public void Commit(JournalGroup? writing, JournalGroup open)
    {
        if (_isOpen && _rows.HasChanges)
        {
            var group = _transactor.Journal.NextGroup + (writing is null ? 0u : 1);
            _rows.Leases.Record();
            var commit = _dependency = _shared.Sync.Commit();
            commit.Add(_name, _store, group, writing is null ? default : writing.UnsharedRecords);
            var records = commit.Add(_name, _store, group, open.UnsharedRecords);
            if (records.Transaction == 0)
                _pending.Enqueue(records);
            records.Transaction = _transactor.Transaction + 1;
            writing?.MarkShared();
            open.MarkShared();
        }

        Awaited = HasFailed ? Awaited : SharedCommit.Later(Awaited, _dependency);
    }

    public CallOutcome? OutcomeOf(Exception exception)
    {
        if (HasMissed)
            _refusal = RefusalOfMiss;
        // The reducer may have been refused only because it has not seen the change of another node or region yet.
        else if (_isOpen && !_mayLag && exception is not StepBudgetException && IsHealthy)
            _refusal ??= _shared.Sync.TryAcquire() ? CheckLeases() : Waiting;
        if (_refusal is { IsWaiting: true })
            ExpectNews();
        _wasRejected = _refusal is null;
        return _refusal;
    }

    public bool TryBlock()
    {
        if (!MayBlock || HasFailed || ++_blocks > BlocksMax)
            return false;
        _shared.Sync.Exchange();
        return true;
    }

    public void End()
    {
        if (_refusal is null)
            _blocks = 0;
        if (!_isOpen)
            return;
        _isOpen = false;
        try
        {
            _rows.End();
        }
        finally
        {
            _shared.Gate.Exit();
        }
    }

    public void Update()
    {
        Settle();
        Mirror.Update();
        Names?.Update();
        if (_failedGroup == _transactor.Journal.NextGroup && _transactor.WorldTimeMs >= _probeAtMs)
            _transactor.Journal.Probe();
    }

    public void Undo()
    {
        Settle();
        if (_pending.Any(records => records.Commit.State != CommitState.Failed))
        {
            throw new JournalStoreException(
                "its changes cannot be stored, and a change of shared rows cannot be undone. It stops, and gets the "
                    + "missing records from the shared tables when it opens again"
            );
        }

        _pending.Clear();
        (_failedGroup, _probeAtMs) = (_transactor.Journal.NextGroup, _transactor.WorldTimeMs + ProbeEveryMs);
        Awaited = null;
        _hasNews = true;
        Mirror.Reload();
        Leaderboards?.Reload();
    }

    /// <summary>
    /// Reads between two transactions; hold the gate. Returns false if rows are on their way, and the result is void.
    /// </summary>
    public bool TryRead(Action read)
    {
        _rows.Begin(_shared.Sync.NowMs);
        try
        {
            read();
        }
        catch (JournalStoreException damage)
        {
            // One account must not stop the world. Reducers that use the row fail.
            _shared.Report(damage.Message);
        }
        finally
        {
            _rows.End();
        }

        if (_rows.Cache.HasMissed)
            ExpectNews();
        return !_rows.Cache.HasMissed;
    }

    /// <summary>Reads tables that are in memory as a whole. It may miss the newest changes by other nodes.</summary>
    /// <exception cref="InvalidOperationException">It has opened a table that loads on demand.</exception>
    public T ReadResident<T>(Func<Database, T> read)
    {
        lock (_shared.Gate)
        {
            _rows.Db.RefusesOnDemandTables = true;
            try
            {
                return read(_rows.Db);
            }
            finally
            {
                _rows.Db.RefusesOnDemandTables = false;
            }
        }
    }

    /// <summary>Releases the shared rows, and refuses later changes, which would store the world's records.</summary>
    public void OnFaulted()
    {
        _hasFaulted = true;
        End();
    }

    /// <summary>Call it when the world has stopped.</summary>
    public void Stop()
    {
        Settle();
        // The changes would otherwise pile up behind a stopped world.
        Mirror.Reload();
    }

    private bool HasFailed => Awaited is { State: CommitState.Failed or CommitState.Unknown };

    private CallOutcome RefusalOfMiss => _shared.Sync.ReadProblem is null ? Waiting : Unavailable;

    /// <summary>Null if this region holds the leases of the open transaction.</summary>
    private CallOutcome? CheckLeases() =>
        _rows.Leases.Check() switch
        {
            _ when HasMissed => RefusalOfMiss,
            LeaseState.Held => null,
            LeaseState.Wanted => Waiting,
            _ => s_otherRegion,
        };

    private void Refuse(CallOutcome refusal)
    {
        _refusal = refusal;
        throw new ReducerRejectedException(refusal.Text);
    }

    private void ExpectNews()
    {
        _isExpectingNews = true;
        _shared.Sync.Notify(_onNews);
    }

    private void Settle()
    {
        while (_pending.TryPeek(out var records) && records.Transaction <= _transactor.DurableTransaction)
        {
            lock (_shared.Gate)
                _shared.Sync.Settle(_pending.Dequeue().Entry);
        }
    }

    private void CheckChanges()
    {
        var db = _rows.Db;
        RecordedReads.RecordOrCheckSharedChanges(db, _scratch);
        db.Reads = null;
        if (Rooms.IsCopy(_transactor.Db))
            CheckCopy(db.Changes);
        _shared.CheckSaves();
        _shared.ChargeSaves(AddressOf);
        HashSet<(Table, PeerId)>? counted = null;
        for (int i = 0, count = db.Changes.Count; i < count; i++)
        {
            if (db.Changes[i] is { After: { } row, Table: { Definition.IsSystem: false } table } change)
            {
                Check(table, change, ref counted);
                if (table.Definition.Rankings.Count > 0 && table.PlayerOf(row) is { } player)
                    StoreName(player);
            }
        }
    }

    /// <summary>A room that has started from a save can still be saved.</summary>
    private void CheckCopy(List<RowChange> changes)
    {
        foreach (var change in changes)
        {
            if (change.After is { } row && _allowedInCopy.Contains(row.GetType()))
                continue;
            if (change.Table.Definition is { IsSystem: false, Name: not Saves.TableName and var name })
            {
                throw new ReducerRejectedException(
                    $"{name}: a room that was loaded from a save cannot change shared rows, or each copy could pay "
                        + "out again. To allow it, call ctx.AllowSharedChanges() in OnLoad"
                );
            }
        }
    }

    private void Check(Table table, in RowChange change, ref HashSet<(Table, PeerId)>? counted)
    {
        var (definition, player) = (table.Definition, table.PlayerOf(change.After!));
        string? problem = null;
        if (definition.Scope == Scope.Account && player is null)
        {
            problem = "an account-scoped row needs a player. ctx.Sender is none in a call by the server";
        }
        else if (definition.Rankings.Count > 0 && table.KeySizeMax(change) > LeaderboardViews.KeyBytesMax)
        {
            problem = $"the key of a ranked row has at most {LeaderboardViews.KeyBytesMax} bytes";
        }
        else if (definition.Mirroring == Mirroring.All && change.Before is null && table.Count > _options.RowsMax)
        {
            problem =
                $"more than {_options.RowsMax} rows would be sent to every page (Shared:RowsMax). Make the table "
                + "private, or give it an [Owner] or a [Ranked] field";
        }
        else if (
            definition.Mirroring == Mirroring.Players
            && player is { } owner
            && (change.Before is null || table.PlayerOf(change.Before) != owner)
            && (counted ??= []).Add((table, owner))
            && table.CountOfPlayer(owner) > _options.RowsMax
        )
        {
            problem = $"a player has at most {_options.RowsMax} rows (Shared:RowsMax)";
        }

        if (problem is not null)
            throw new ReducerRejectedException($"{definition.Name}: {problem}");
    }

    /// <summary>Adds a player's name to the open transaction of the shared rows, if it is new.</summary>
    public void StoreName(PeerId player)
    {
        var name = _transactor.Db.Table<KeptName, string>().Find(player.ToString())?.Name;
        if (name is not null && name != _rows.Names.Find(player)?.Name)
        {
            _rows.Names.ApplyRow(
                player,
                new RankedName
                {
                    High = player.High,
                    Low = player.Low,
                    Name = name,
                }
            );
        }
    }
}
