using Dapper;
using Egregore.Server.Nodes;
using Npgsql;

namespace Egregore.Cluster.Failovers;

/// <summary>
/// The steps in which the nodes refill a new database server. Each uploads the transactions that it lacks, and the last
/// one replays them all, in their order and in one transaction.
/// </summary>
/// <param name="connection">In a transaction that has locked the row of <c>redo_server</c>.</param>
/// <param name="server">When the new server has started.</param>
internal sealed class Refill(NpgsqlConnection connection, DateTime server)
{
    private const int PageRows = 200;

    // Nodes write every second, so one that was silent for longer has written nothing in the gap.
    private const string Absent = """
        supplied IS DISTINCT FROM @server AND seen > (SELECT max(seen) FROM redo_node) - interval '15 s'
        """;

    private const string MarkWorlds = """
        UPDATE world SET is_behind = true WHERE idle_since = 0 AND node IN (SELECT url FROM redo_node WHERE is_lost)
        """;

    /// <summary>Whether a node that was running has yet to upload.</summary>
    public bool IsWaiting => connection.ExecuteScalar<bool>($"SELECT 1 FROM redo_node WHERE {Absent}", new { server });

    /// <summary>Whether the replay has, or will have, all that a node's worlds have written.</summary>
    public bool Includes(RedoLog redo) =>
        connection.ExecuteScalar<bool>(
            "SELECT 1 FROM redo_node WHERE writer = @Writer AND supplied = @server",
            new { redo.Writer, server }
        );

    /// <summary>
    /// Uploads what the server lacks of a node's transactions, unless the node no longer holds all that.
    /// </summary>
    public void Upload(RedoLog redo, string url)
    {
        var (missing, isAll) = FindMissing(redo);
        Register(redo, url, isAll ? server : null, hasGap: missing.Count > 0 || !isAll);
        connection.Execute("DELETE FROM redo_change WHERE writer = @Writer", new { redo.Writer });
        using var copy = connection.BeginBinaryImport("COPY redo_change FROM STDIN (FORMAT BINARY)");
        foreach (var change in isAll ? missing : [])
        {
            var json = Statements.Serialize(change.Statements());
            copy.WriteRow(redo.Writer, change.Number, change.At, (short)change.Kind, json);
        }

        copy.Complete();
    }

    /// <summary>
    /// Replays the uploads, closes the worlds of the nodes that are missing, and lets the nodes write.
    /// </summary>
    public void Finish()
    {
        // Without any sign of a gap, this was a restart, or the standby was up to date.
        connection.Execute(
            $"""
            UPDATE redo_node SET is_lost = true WHERE {Absent} AND EXISTS (SELECT FROM redo_node WHERE has_gap);
            {MarkWorlds}
            """,
            new { server }
        );
        var (stored, lost) = Replay();
        var outcome = (stored + lost, CloseWhatIsLost(hasLostWrites: lost > 0)) switch
        {
            (0, null) => null,
            (_, null) => $"it was behind; the nodes have stored {stored} transactions again, and nothing is lost",
            (_, var loss) => $"it was behind; the nodes have stored {stored} transactions again, but {loss}",
        };
        connection.Execute(
            """
            UPDATE redo_server SET started = @server, outcome = @outcome;
            DELETE FROM redo_node WHERE supplied IS DISTINCT FROM @server;
            UPDATE redo_node SET has_gap = false, seen = now()
            """,
            new { server, outcome }
        );
    }

    /// <summary>For a node that the others have not waited for: closes its worlds, if it has lost anything.</summary>
    public void GiveUp(RedoLog redo, string url)
    {
        var (missing, isAll) = FindMissing(redo);
        if (isAll && missing.TrueForAll(change => change.Kind == ChangeKind.Copy))
            return;
        Register(redo, url, supplied: null, hasGap: false);
        connection.Execute("UPDATE redo_node SET is_lost = true WHERE url = @url", new { url });
        CloseWhatIsLost(hasLostWrites: true);
    }

    private void Register(RedoLog redo, string url, DateTime? supplied, bool hasGap) =>
        connection.Execute(
            """
            INSERT INTO redo_node VALUES (@url, @Writer, '-infinity', @supplied, @hasGap)
            ON CONFLICT (url) DO UPDATE SET writer = @Writer, supplied = @supplied, has_gap = @hasGap
            """,
            new
            {
                url,
                redo.Writer,
                supplied,
                hasGap,
            }
        );

    private (List<Change> Missing, bool IsAll) FindMissing(RedoLog redo)
    {
        var (changes, dropped) = redo.Suspend();
        const string Receipts = "SELECT number FROM redo_receipt WHERE writer = @Writer";
        var receipts = connection.Query<long>(Receipts, new { redo.Writer }).ToHashSet();
        var position = connection.ExecuteScalar<long>("SELECT next FROM shared_lease");
        var missing = changes.Where(change =>
            change.Kind == ChangeKind.Copy ? change.Number >= position : !receipts.Contains(change.Number)
        );
        return ([.. missing], dropped == 0 || receipts.Contains(dropped));
    }

    private (int Stored, int Lost) Replay()
    {
        var stored = 0;
        var lost = 0;
        HashSet<Guid> lostWriters = [];
        connection.Execute(
            """
            DECLARE changes CURSOR FOR SELECT writer, kind, json FROM redo_change ORDER BY at, writer, number;
            SAVEPOINT change
            """
        );
        while (connection.Query<(Guid, short, byte[])>($"FETCH {PageRows} FROM changes").AsList() is [_, ..] page)
        {
            foreach (var (writer, kind, json) in page)
            {
                if (TryApply(json))
                {
                    stored += (ChangeKind)kind == ChangeKind.Copy ? 0 : 1;
                    continue;
                }

                lost++;
                if ((ChangeKind)kind != ChangeKind.Module)
                    lostWriters.Add(writer);
            }
        }

        connection.Execute(
            $"""
            CLOSE changes;
            INSERT INTO redo_receipt SELECT writer, number, at FROM redo_change WHERE kind <> {(short)ChangeKind.Copy};
            DELETE FROM redo_change;
            UPDATE redo_node SET is_lost = true WHERE writer = ANY(@writers)
            """,
            new { writers = lostWriters.ToArray() }
        );
        return (stored, lost);
    }

    private bool TryApply(byte[] json)
    {
        var statements = Statements.Deserialize(json);
        var fits = false;
        try
        {
            if (connection.Run(statements[0]))
            {
                foreach (var statement in statements.Skip(1))
                    connection.Run(statement);
                fits = true;
            }
        }
        // It has needed a transaction that is lost.
        catch (PostgresException e) when (!e.IsTransient) { }

        connection.Execute(fits ? "RELEASE change; SAVEPOINT change" : "ROLLBACK TO change");
        return fits;
    }

    /// <returns>What is lost, in words; null if nothing is.</returns>
    private string? CloseWhatIsLost(bool hasLostWrites)
    {
        var nodes = connection.Query<string>("SELECT url FROM redo_node WHERE is_lost ORDER BY 1").AsList();
        if (nodes.Count == 0 && !hasLostWrites)
            return null;
        // The new epoch stops a world that still runs, and the alarm lets a room find out that it is closed.
        var worlds = connection.ExecuteScalar<long>(
            $"""
            {MarkWorlds};
            UPDATE redo_module SET is_behind = true;
            DELETE FROM redo_node WHERE is_lost;
            WITH closed AS (
              UPDATE world SET epoch = epoch + 1, owner = gen_random_uuid(), alarm = CASE WHEN name <> @Main THEN 0 END
              WHERE is_behind RETURNING 1)
            SELECT count(*) FROM closed
            """,
            new { HostedWorlds.Main }
        );
        return $"some are lost{(nodes.Count == 0 ? "" : $" with {string.Join(" and ", nodes)}")}. So {worlds} worlds "
            + "stay closed, and payments are paused. The latest sign-ups and sanctions may be missing";
    }
}
