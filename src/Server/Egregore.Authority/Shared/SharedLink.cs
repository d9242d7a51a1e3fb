using Egregore.World;
using Egregore.World.Journal;
using Egregore.World.Shared;

namespace Egregore.Authority.Shared;

/// <summary>Lets the reducers of one world use the shared tables. For the world's loop only.</summary>
/// <remarks>
/// A transaction that changes shared rows is committed by one append to the shared journal. That group also holds the
/// world's records up to this transaction, so the world's own journal can be completed from it after a crash.
/// </remarks>
internal sealed class SharedLink : ISharedTables
{
    private const int ProbeEveryMs = 500;

    private readonly SharedData _shared;
    private readonly Transactor _transactor;
    private readonly string _name;
    private readonly IJournalStore _store;
    private readonly SharedOptions _options;
    private readonly PartWriter _scratch = new();
    private readonly HashSet<Type> _allowedInCopy = [];

    // The pending records of each commit, with the last transaction in them.
    private readonly Queue<(PendingRecords[] Rows, ulong Transaction)> _pending = new();

    // A failed append may have left its group behind. Pending records must not follow that one, so no shared row is
    // changed until the world's journal has replaced it.
    private ulong _failedGroup;
    private long _probeAtMs;
    private JournalStoreException? _fatal;
    private bool _isOpen;
    private bool _mayLag;
    private bool _isRetry;
    private int _attempts;

    public SharedLink(SharedData shared, Transactor transactor, string name, IJournalStore store, SharedOptions options)
    {
        (_shared, _transactor, _name, _store, _options) = (shared, transactor, name, store, options);
        Mirror = new SharedMirror(shared, transactor);
        Leaderboards = transactor.Db.Find(LeaderboardViews.TableName) is null
            ? null
            : new LeaderboardHost(shared, transactor, Mirror);
        transactor.Db.Shared = this;
    }

    public LeaderboardHost? Leaderboards { get; }

    private SharedMirror Mirror { get; }

    public void Begin(bool mayLag)
    {
        _attempts = _isRetry ? _attempts + 1 : 1;
        (_mayLag, _isRetry) = (mayLag && !_isRetry, false);
    }

    public Database Open()
    {
        if (_isOpen)
            return _shared.Db;
        _shared.Gate.Enter();
        _isOpen = true;
        // If it fails, the reducer reads what this node has, and cannot write.
        if (!_mayLag)
            _shared.TryCatchUp();
        StepCounter.Frame.RestartClock();
        _shared.Db.Begin();
        _shared.Db.Reads = _transactor.Db.Reads;
        return _shared.Db;
    }

    public void AllowInCopy(Type row) => _allowedInCopy.Add(row);

    public bool Prepare()
    {
        if (!_isOpen || _shared.Db.Changes.Count == 0)
            return false;
        var db = _shared.Db;
        db.RecordOrCheckSharedChanges(_scratch);
        db.Reads = null;
        if (Rooms.IsCopy(_transactor.Db))
            CheckCopy(db.Changes);
        _shared.CheckSaves();
        for (int i = 0, count = db.Changes.Count; i < count; i++)
        {
            if (db.Changes[i] is { After: { } row, Table: { Definition.IsSystem: false } table } change)
            {
                Check(table, change);
                if (table.Definition.Rankings.Count > 0 && table.PlayerOf(row) is { } player)
                    StoreName(player);
            }
        }

        return true;
    }

    public void Commit(JournalGroup? writing, JournalGroup open)
    {
        if (_fatal is not null)
            return;
        var group = _transactor.Journal.NextGroup;
        if (_failedGroup == group)
            throw new SharedTablesException(SharedData.CannotStore, mayRetry: false);
        var records = writing is null
            ? _shared.Pack(_name, group, open.UnsharedRecords.ToArray())
            : _shared.Pack(_name, group + 1, [.. writing.UnsharedRecords, .. open.UnsharedRecords]);
        try
        {
            if (!_shared.TryCommit(records, _store, _transactor.WorldTimeMs))
            {
                _isRetry = _attempts < SharedData.AttemptsMax;
                throw new SharedTablesException("the shared rows are changing too fast; try again", _isRetry);
            }
        }
        catch (JournalStoreException exception) when (exception.IsTaken)
        {
            // The caller must get neither a success nor a failure. Its answer waits for a group that is never written.
            _fatal = exception;
            return;
        }
        catch (JournalStoreException)
        {
            throw new SharedTablesException(SharedData.CannotStore, mayRetry: false);
        }

        writing?.MarkShared();
        open.MarkShared();
        _pending.Enqueue((records, _transactor.Transaction + 1));
    }

    public void End()
    {
        if (!_isOpen)
            return;
        _isOpen = false;
        try
        {
            _shared.Db.Reads = null;
            _shared.Db.Rollback();
        }
        finally
        {
            _shared.Gate.Exit();
        }
    }

    public void Update()
    {
        if (_fatal is not null)
            throw _fatal;
        Settle();
        Mirror.Update();
        if (_failedGroup == _transactor.Journal.NextGroup && _transactor.WorldTimeMs >= _probeAtMs)
            _transactor.Journal.Probe();
    }

    public void Undo()
    {
        if (_fatal is not null)
            throw _fatal;
        Settle();
        if (_pending.Count > 0)
        {
            throw new JournalStoreException(
                "its journal cannot be written, and a change of shared rows cannot be undone. It stops, and gets the "
                    + "missing records from the shared journal when it opens again"
            )
            {
                IsTaken = true,
            };
        }

        (_failedGroup, _probeAtMs) = (_transactor.Journal.NextGroup, _transactor.WorldTimeMs + ProbeEveryMs);
        Mirror.Reload();
        Leaderboards?.Reload();
    }

    public object[] Rows(TableDefinition table)
    {
        lock (_shared.Gate)
        {
            if (!_isOpen)
                _shared.TryCatchUp();
            return [.. _shared.Db.Tables[table.Ordinal].Objects];
        }
    }

    public T Read<T>(Func<Database, T> read)
    {
        lock (_shared.Gate)
            return read(_shared.Db);
    }

    /// <summary>Call it when the world has stopped.</summary>
    public void Stop()
    {
        Settle();
        _shared.DeleteSettled();
        Mirror.Stop();
    }

    private void Settle()
    {
        while (_pending.TryPeek(out var records) && records.Transaction <= _transactor.DurableTransaction)
            _shared.Settle(_pending.Dequeue().Rows);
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

    private void Check(Table table, in RowChange change)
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
            && table.CountOfPlayer(owner) > _options.RowsMax
        )
        {
            problem = $"a player has at most {_options.RowsMax} rows (Shared:RowsMax)";
        }

        if (problem is not null)
            throw new ReducerRejectedException($"{definition.Name}: {problem}");
    }

    /// <summary>Leaderboards show players who are in no room, so their names are shared too.</summary>
    private void StoreName(PeerId player)
    {
        var name = _transactor.Db.Table<KeptName, string>().Find(player.ToString())?.Name;
        if (name is not null && name != _shared.Names.Find(player)?.Name)
        {
            _shared.Names.ApplyRow(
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
