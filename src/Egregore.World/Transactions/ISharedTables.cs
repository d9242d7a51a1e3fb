using Egregore.World.Journal;

namespace Egregore.World;

/// <summary>
/// How a world's transactions lock, commit and undo their changes of the tables that all worlds share.
/// </summary>
internal interface ISharedTables : ISharedDatabase
{
    /// <summary>Whether the last transaction has opened a shared table.</summary>
    bool WasUsed { get; }

    /// <summary>Called before a reducer runs.</summary>
    /// <param name="mayLag">Whether a rejection counts although it may have missed another node's change.</param>
    void Begin(bool mayLag);

    /// <summary>Throws if the reducer has asked for rows that are not in memory. Its result is then void.</summary>
    void ThrowIfIncomplete();

    /// <summary>Checks what the reducer has written, and returns whether its transaction needs a record.</summary>
    /// <exception cref="ReducerRejectedException">A bound is exceeded.</exception>
    bool Prepare();

    /// <summary>Queues the changes for the store, together with the world's records that are not durable yet.</summary>
    /// <param name="writing">The group that the world's journal is writing, or null.</param>
    /// <param name="open">The group that ends with the record of this transaction.</param>
    void Commit(JournalGroup? writing, JournalGroup open);

    /// <summary>The outcome of a transaction that has thrown, if the shared tables are the cause; else null.</summary>
    CallOutcome? OutcomeOf(Exception exception);

    /// <summary>Blocks until a waiting transaction may run again. Returns false unless the world may block.</summary>
    bool TryBlock();

    /// <summary>Undoes what was not committed, and releases the lock. It may be called twice.</summary>
    void End();

    /// <summary>Brings the mirror up to date, between two transactions.</summary>
    void Update();

    /// <summary>Called before the world undoes all transactions that are not durable.</summary>
    /// <exception cref="JournalStoreException">
    /// One of them has changed shared rows for good, so the world must stop instead.
    /// </exception>
    void Undo();
}
