using Egregore.Protocol;
using Egregore.World.Journal;

namespace Egregore.Server.Core.Lifecycle;

/// <summary>
/// The receipts of <see cref="KeyedCalls"/> in rooms that have been deleted, so that a repeated call does not run again
/// in the next room of that name. Thread-safe.
/// </summary>
/// <remarks>
/// A room's receipts get here before it is deleted. So ask after finding the world that is to run a call: either that
/// world has the receipt, or this store has.
/// </remarks>
internal abstract class EndedCalls
{
    /// <summary>Stores a room's receipts, and blocks until they are durable. It may be repeated.</summary>
    /// <exception cref="JournalStoreException">They may not be stored.</exception>
    public abstract void Keep(string room, IReadOnlyList<CallReceipt> receipts);

    /// <summary>The answer to a call whose key an earlier room of that name has seen; null if it may run.</summary>
    public async Task<CallOutcome?> RecallAsync(string room, ReducerCall call)
    {
        if (!RoomNames.IsName(room) || RoomNames.IsZone(room) || KeyedCalls.Unwrap(call) is not { } keyed)
            return null;
        try
        {
            return await FindAsync(room, keyed.Key) is { } first ? KeyedCalls.Repeat(keyed, first) : null;
        }
        catch (JournalStoreException e)
        {
            return new CallOutcome(RefusalCode.StorageUnavailable, e.Message, 0);
        }
    }

    /// <exception cref="JournalStoreException">The store cannot be read.</exception>
    protected abstract Task<CallReceipt?> FindAsync(string room, string key);
}
