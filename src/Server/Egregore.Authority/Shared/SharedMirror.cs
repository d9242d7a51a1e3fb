using Egregore.World;

namespace Egregore.Authority.Shared;

/// <summary>
/// Copies shared rows into one world's own tables, from which its players receive them like any other rows. For the
/// world's loop only.
/// </summary>
internal sealed class SharedMirror
{
    private readonly SharedData _shared;
    private readonly Transactor _transactor;
    private readonly Table[] _tables;
    private readonly Action _apply;
    private HashSet<PeerId> _players = [];
    private HashSet<PeerId> _present = [];

    // Null: everything has to be loaded.
    private SharedChanges? _applied;

    public SharedMirror(SharedData shared, Transactor transactor)
    {
        (_shared, _transactor, _apply) = (shared, transactor, Apply);
        _tables = [.. transactor.Db.Tables.ToArray().Where(table => table.Definition.Mirroring != Mirroring.None)];
    }

    /// <summary>Whether a player had a session at the last update.</summary>
    public bool Has(PeerId player) => _players.Contains(player);

    public void Update()
    {
        _present.Clear();
        foreach (var session in _transactor.Sessions.All)
            _present.Add(session.Peer);
        if (_applied is not { Next: null } || !_present.SetEquals(_players))
            _transactor.Write(_apply);
    }

    /// <summary>Call it after the world has undone transactions, which may have changed the mirror.</summary>
    public void Reload() => _applied = null;

    /// <summary>Releases the changes, which would otherwise pile up behind a stopped world.</summary>
    public void Stop() => _applied = null;

    private void Apply()
    {
        if (_applied is not null && _present.SetEquals(_players))
        {
            ApplyChanges();
            return;
        }

        lock (_shared.Gate)
        {
            if (_applied is null)
                LoadAll();
            ApplyChanges();
            foreach (var table in _tables.Where(table => table.Definition.Mirroring == Mirroring.Players))
            {
                foreach (var player in _players.Where(player => !_present.Contains(player)))
                    Array.ForEach([.. table.RowsOfPlayer(player)], table.Drop);
                foreach (var player in _present.Where(player => !_players.Contains(player)))
                    Copy(SourceOf(table).RowsOfPlayer(player), table);
            }
        }

        (_players, _present) = (_present, _players);
    }

    private void LoadAll()
    {
        _applied = _shared.Newest;
        _players.Clear();
        foreach (var table in _tables)
        {
            table.DeleteAll();
            if (table.Definition.Mirroring == Mirroring.All)
                Copy(SourceOf(table).Objects, table);
        }
    }

    private void ApplyChanges()
    {
        for (; _applied!.Next is { } next; _applied = next)
        {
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

    private bool IsWanted(Table table, object row) =>
        table.Definition.Mirroring == Mirroring.All || (table.PlayerOf(row) is { } player && Has(player));

    private Table SourceOf(Table table) => _shared.Db.Tables[table.Definition.Ordinal];

    private static void Copy(IEnumerable<object> rows, Table table)
    {
        foreach (var row in rows)
            table.Put(row);
    }
}
