using Egregore.World.Journal;

namespace Egregore.Server.Core.Lifecycle;

/// <summary>
/// Stores the rooms and zones of a server or a cluster: a record and a journal for each. It decides nothing about
/// their lives. Thread-safe.
/// </summary>
/// <remarks>
/// Methods may block, and throw <see cref="JournalStoreException"/>. Properties and <see cref="CountOf"/> do neither,
/// and may lag behind other nodes by a minute. Times are milliseconds since the Unix epoch.
/// </remarks>
public interface IRoomStore
{
    /// <summary>How many rooms with a problem <see cref="Troubled"/> lists.</summary>
    const int TroubledMax = 200;

    /// <summary>The number of rooms, divided by the number of nodes. Zones do not count.</summary>
    long CountPerNode { get; }

    /// <summary>The rooms that have a <see cref="StoredRoom.Problem"/>, by name.</summary>
    IReadOnlyList<StoredRoom> Troubled { get; }

    /// <summary>How many rooms a player has created. A store may answer 0 for a player far below its share.</summary>
    int CountOf(PeerId creator);

    /// <summary>How many rooms have a <see cref="StoredRoom.Origin"/>.</summary>
    int CountOfOrigin(string origin);

    /// <summary>A room's record; null if there is no such room.</summary>
    StoredRoom? Find(string name);

    /// <summary>Adds a room unless it exists. If it is due before its journal is opened, it is dropped.</summary>
    void Add(StoredRoom room);

    /// <summary>Opens or creates a room's journal. Nobody else can write to the room from now on.</summary>
    IJournalStore OpenJournal(string name);

    /// <summary>
    /// Replaces a record, unless another node has opened the room since. The record of a running room is durable on
    /// return.
    /// </summary>
    void Put(StoredRoom room);

    /// <summary>Deletes a room with its journal, unless another node has opened it since.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="journal">The result of <see cref="OpenJournal"/>, which has been disposed of.</param>
    void Delete(string name, IJournalStore journal);

    /// <summary>Claims the rooms that are due, the longest overdue first.</summary>
    /// <param name="dueMs">The latest <see cref="StoredRoom.DueMs"/> that counts as due.</param>
    /// <param name="retryMs">When they are due again if they do not start.</param>
    /// <param name="countMax">The most rooms to return.</param>
    /// <param name="running">The rooms that run on this node, which are left out.</param>
    IReadOnlyList<string> TakeDue(long dueMs, long retryMs, int countMax, IReadOnlySet<string> running);
}
