using Egregore.Server.Core.Shared;

namespace Egregore.Tools.Bench;

/// <summary>Fills shared tables in bulk, as a migration writes them.</summary>
internal static class StoredRows
{
    /// <param name="game">The game.</param>
    /// <param name="store">An empty store.</param>
    /// <param name="tables">The rows of tables that load on demand, by the tables' names.</param>
    public static void Fill(Game game, ISharedStore store, params (string Name, IEnumerable<object> Rows)[] tables)
    {
        var db = new Database(SharedSchema.Define(game));
        SharedSchema.Migrate(db.Definition, store, nowMs: 0);
        var position = store.Exchange(new SharedRequest([]) { LeaseMs = 1_000 }).Position;
        var rebuilt = Array.ConvertAll(tables, table => (Table: db.Find(table.Name)!, table.Rows));
        store.Rewrite(
            new ChangeLog(0, [], []).ToRecord(position, position),
            rebuilt.Select(one => EntryKeys.Under(EntryKeys.Of(one.Table.Definition.Id))),
            rebuilt.SelectMany(one => new OnDemandTable(one.Table, new EntryCache(), () => 0).Build(one.Rows, _ => []))
        );
        store.Exchange(new SharedRequest([]));
    }
}
