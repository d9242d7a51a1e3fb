using Egregore.World.Journal;

namespace Egregore.World.Shared;

/// <summary>
/// One world's access to the tables that all worlds share. A reducer uses the shared rows themselves, under a lock. The
/// world's own copy of such a table is a mirror of the rows that its players receive.
/// </summary>
internal interface ISharedTables
{
    /// <summary>Called before a reducer runs.</summary>
    /// <param name="mayLag">Whether it may miss the newest changes by other nodes, unless it writes.</param>
    void Begin(bool mayLag);

    /// <summary>The shared rows. They stay locked, in an open transaction, until <see cref="End"/>.</summary>
    Database Open();

    /// <summary>Lets a room that was loaded from a save change a module's table, which pays nothing out.</summary>
    void AllowInCopy(Type row);

    /// <summary>Checks what the reducer has written, and returns whether it has written anything.</summary>
    /// <exception cref="ReducerRejectedException">A bound is exceeded.</exception>
    bool Prepare();

    /// <summary>Stores the changes, together with the world's records that are not durable yet.</summary>
    /// <param name="writing">The group that the world's journal is writing, or null.</param>
    /// <param name="open">The group that ends with the record of this transaction.</param>
    /// <exception cref="SharedTablesException">Nothing was stored.</exception>
    void Commit(JournalGroup? writing, JournalGroup open);

    /// <summary>Undoes what was not committed, and releases the lock. It may be called twice.</summary>
    void End();

    /// <summary>Brings the mirror up to date, between two transactions.</summary>
    /// <exception cref="JournalStoreException">The world must stop, and recover from its journal.</exception>
    void Update();

    /// <summary>Called before the world undoes all transactions that are not durable.</summary>
    /// <exception cref="JournalStoreException">
    /// One of them has changed shared rows, so the world must stop instead.
    /// </exception>
    void Undo();

    /// <summary>Copies all shared rows of a table, in the order of their keys.</summary>
    object[] Rows(TableDefinition table);

    /// <summary>Reads shared rows between transactions. It may miss the newest changes by other nodes.</summary>
    T Read<T>(Func<Database, T> read);
}

/// <summary>A transaction could not store its changes of shared rows, and has no effect.</summary>
/// <param name="message">The message for the caller.</param>
/// <param name="mayRetry">Whether another node wrote first, so that the reducer should run again at once.</param>
#pragma warning disable CA1032, CA1064 // It never leaves the engine.
internal sealed class SharedTablesException(string message, bool mayRetry) : Exception(message)
#pragma warning restore CA1032, CA1064
{
    public bool MayRetry { get; } = mayRetry;
}
