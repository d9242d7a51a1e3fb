using System.ComponentModel;
using System.Data.Common;

namespace Egregore.Server.Sqlite;

/// <summary>
/// Commits the writes of a <see cref="SqlDatabase"/> in a cluster, which repeats them after a failover.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ISqlCommitter
{
    /// <summary>Commits the connection's open transaction.</summary>
    /// <param name="connection">It holds the write lock.</param>
    /// <param name="writeLock">The key of that lock.</param>
    /// <param name="statements">What the transaction has changed.</param>
    /// <exception cref="DbException">It may not have been stored.</exception>
    void Commit(DbConnection connection, long writeLock, IReadOnlyList<SqlStatement> statements);

    /// <summary>Whether a failover may have lost writes under that lock. It says so once.</summary>
    bool TakeLoss(Sql sql, long writeLock);

    /// <summary>Whether a restore has rewound the game, but not the tables under that lock. It says so once.</summary>
    bool TakeRewind(Sql sql, long writeLock);
}

/// <summary>SQL, and the values of its named parameters.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SqlStatement(string Text, IReadOnlyDictionary<string, object?> Values);
