using Egregore.Server.Core.Shared;
using Egregore.Server.Nodes;
using Egregore.Server.Sqlite;

namespace Egregore.Cluster.Failovers;

/// <summary>Stores a commit of the shared tables again, from its record in their log.</summary>
/// <remarks>
/// Each commit needs the one before it, so a node also keeps those of the others. Such a copy takes effect only if its
/// writer has not supplied it. The worlds that wrote it are then behind the shared tables.
/// </remarks>
internal static class SharedRedo
{
    private const string Sql = """
        WITH head AS (UPDATE shared_lease SET next = @End WHERE next = @Position RETURNING 1),
        logged AS (INSERT INTO shared_log SELECT @Position, @End, @holder, @Bytes FROM head),
        deleted AS (DELETE FROM shared_entry USING head WHERE key = ANY(@deleted)),
        put AS (
          INSERT INTO shared_entry SELECT key, value FROM head, unnest(@keys, @values) AS e (key, value)
          ON CONFLICT (key) DO UPDATE SET value = excluded.value),
        behind AS (
          INSERT INTO world (name, epoch, owner, node, is_behind)
          SELECT DISTINCT name, 1, @holder, '', true FROM head, unnest(@behind) AS name
          WHERE EXISTS (SELECT FROM redo_node WHERE is_lost)
          ON CONFLICT (name) DO UPDATE SET is_behind = true)
        SELECT 1 FROM shared_lease WHERE next >= @Position
        """;

    /// <summary>A commit of this node.</summary>
    public static Change Own(long receipt, DateTime at, LogRecord record, Guid holder) =>
        new(receipt, at, ChangeKind.World, record.Bytes.Length, () => [StatementOf(record, holder, isCopy: false)]);

    /// <summary>A commit of another node, which this one has read at that time.</summary>
    public static Change Copy(DateTime at, LogRecord record, Guid holder) =>
        new(record.Position, at, ChangeKind.Copy, record.Bytes.Length, () => [StatementOf(record, holder, true)]);

    private static SqlStatement StatementOf(LogRecord record, Guid holder, bool isCopy)
    {
        // A migration cannot be repeated from its record.
        if (record.Read() is not var (entries, worlds))
            return Statements.Of("SELECT 1 WHERE false", new { });
        SharedEntry[] kept = [.. entries.Where(entry => entry.Value is not null)];
        var values = new
        {
            record.Position,
            record.End,
            record.Bytes,
            holder,
            deleted = entries.Where(entry => entry.Value is null).Select(entry => entry.Key).ToArray(),
            keys = Array.ConvertAll(kept, entry => entry.Key),
            values = Array.ConvertAll(kept, entry => entry.Value),
            behind = worlds.Where(_ => isCopy).Select(world => world == "" ? HostedWorlds.Main : world).ToArray(),
        };
        return Statements.Of(Sql, values);
    }
}
