using Egregore.World;

namespace Egregore.Server.Core.Shared;

/// <summary>
/// Copies shared rows into one world's own tables, from which its players receive them like any other rows. It shows a
/// change when that is durable, or when the world waits for its commit anyway. For the world's loop only.
/// </summary>
internal sealed class SharedMirror
{
    private readonly SharedData _shared;
    private readonly SharedLink _link;
    private readonly Transactor _transactor;
    private readonly Table[] _whole;
    private readonly Table[] _byPlayer;
    private readonly bool _hasRankings;
    private readonly Action _apply;
    private readonly HashSet<PeerId> _present = [];

    // The players whose rows it has, and those whose rows are current. They differ during a reload.
    private readonly HashSet<PeerId> _shown = [];
    private readonly HashSet<PeerId> _current = [];

    // Null: everything has to be loaded.
    private SharedChanges? _applied;
    private long _renewAtMs;

    public SharedMirror(SharedData shared, SharedLink link, Transactor transactor)
    {
        (_shared, _link, _transactor, _apply) = (shared, link, transactor, Apply);
        var tables = transactor.Db.Tables.ToArray();
        _whole = Array.FindAll(tables, table => table.Definition.Mirroring == Mirroring.All);
        _byPlayer = Array.FindAll(tables, table => table.Definition.Mirroring == Mirroring.Players);
        _hasRankings = Array.Exists(tables, table => table.Definition.Rankings.Count > 0);
    }

    /// <summary>Starts to load a player's rows. Returns whether they are in memory, or cannot be loaded.</summary>
    public bool TryPreload(PeerId player)
    {
        lock (_shared.Gate)
            return TryRead(player) is not null || _shared.Sync.ReadProblem is not null;
    }

    public void Update()
    {
        _present.Clear();
        foreach (var session in _transactor.Sessions.All)
            _present.Add(session.Peer);
        var hasChanges = _applied is null || (_applied.Next is { } next && MayShow(next, _link.Awaited));
        if (hasChanges || !_present.SetEquals(_current) || _shown.Count != _current.Count)
            _transactor.Write(_apply);
        if (_transactor.WorldTimeMs < _renewAtMs)
            return;
        // The rows of players who are here stay in memory, so that their calls do not wait.
        _renewAtMs = _transactor.WorldTimeMs + (EntryCache.IdleMsMax / 2);
        foreach (var player in _current)
            TryPreload(player);
    }

    /// <summary>Loads all rows again at the next update. Until then, it holds on to no changes.</summary>
    public void Reload() => _applied = null;

    private static bool MayShow(SharedChanges changes, SharedCommit? awaited) =>
        changes.Commit is not { State: CommitState.Pending } commit || commit.Number <= awaited?.Number;

    private void Apply()
    {
        _link.Names?.Invalidate();
        // Undoing a failed write may have brought back the rows of a player who has left.
        if (_applied is null)
            _shown.UnionWith(_byPlayer.SelectMany(table => table.Objects.Select(table.PlayerOf)).OfType<PeerId>());
        ApplyChanges(_link.Awaited);
        foreach (var player in _shown.Where(player => !_present.Contains(player)).ToArray())
        {
            Replace(player, null);
            _shown.Remove(player);
            _current.Remove(player);
        }

        if (_applied is not null && _present.Count == _current.Count)
            return;
        lock (_shared.Gate)
            Load();
    }

    /// <summary>
    /// Rows in memory may not be durable yet. The world then waits for them, and for all earlier ones.
    /// </summary>
    private void Load()
    {
        if (_applied is null)
            _current.Clear();
        var loaded = _present
            .Except(_current)
            .Select(player => (Player: player, Rows: TryRead(player)))
            .Where(one => one.Rows is not null)
            .ToArray();
        if (loaded.Length == 0 && _applied is not null)
            return;
        _link.DependOn(_shared.Sync.Newest);
        ApplyChanges(_shared.Sync.Newest);
        foreach (var table in _applied is null ? _whole : [])
        {
            table.DeleteAll();
            foreach (var row in SourceOf(table).Objects)
                table.Put(row);
        }

        _applied = _shared.Rows.Newest;
        foreach (var (player, rows) in loaded)
        {
            Replace(player, rows);
            _shown.Add(player);
            _current.Add(player);
        }
    }

    private void ApplyChanges(SharedCommit? awaited)
    {
        while (_applied?.Next is { } next && MayShow(next, awaited))
        {
            _applied = next.IsReset ? null : next;
            if (next.IsReset)
                _current.Clear();
            if (next.Commit is { State: CommitState.Failed or CommitState.Unknown })
                continue;
            foreach (var source in next.Cleared)
                _transactor.Db.Tables[source.Definition.Ordinal].DeleteAll();
            foreach (var (source, before, after) in next.Changes)
            {
                var table = _transactor.Db.Tables[source.Definition.Ordinal];
                if (after is not null && IsWanted(table, after))
                    table.Put(after);
                else if (before is not null)
                    table.Drop(before);
            }
        }
    }

    private void Replace(PeerId player, object[][]? rows)
    {
        foreach (var (i, table) in _byPlayer.Index())
        {
            Array.ForEach([.. table.RowsOfPlayer(player)], table.Drop);
            Array.ForEach(rows?[i] ?? [], table.Put);
        }
    }

    /// <summary>A player's rows of each table; null if they are on their way. Hold the gate.</summary>
    private object[][]? TryRead(PeerId player)
    {
        var rows = Array.ConvertAll(_byPlayer, object[] (_) => []);
        var isComplete = _link.TryRead(() =>
        {
            rows = Array.ConvertAll(_byPlayer, table => SourceOf(table).RowsOfPlayer(player).ToArray());
            // The player's reducers will need these too.
            Array.ForEach(_byPlayer, table => _ = SourceOf(table).Count);
            _ = (_hasRankings || _link.Names is not null) && _shared.Rows.Names.Contains(player);
        });
        return isComplete ? rows : null;
    }

    private bool IsWanted(Table table, object row) =>
        table.Definition.Mirroring == Mirroring.All || (table.PlayerOf(row) is { } player && _shown.Contains(player));

    private Table SourceOf(Table table) => _shared.Rows.Db.Tables[table.Definition.Ordinal];
}
