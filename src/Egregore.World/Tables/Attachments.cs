// Tables and reducers know nothing of the layers above them: replication, zones, the journal and a client's cache.
// Those layers attach through the interfaces in this file.
using System.ComponentModel;
using Egregore.Protocol;

namespace Egregore.World;

/// <summary>What a module adds to one of the game's tables; see <see cref="TableDefinition.Extension"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ITableExtension
{
    /// <summary>Called for each new database, on the server and on clients, while its tables are empty.</summary>
    void Attach(Database db);

    /// <summary>Called before a reducer inserts or replaces a row. An exception fails the reducer.</summary>
    void Validate(Database db, object row, bool isNew);
}

/// <summary>Gets a table with its row and key types, so that a layer above can create a typed part for it.</summary>
internal interface ITableVisitor<out TResult>
{
    TResult Visit<TRow, TKey>(Table<TRow, TKey> table)
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull;
}

/// <summary>The part of a larger world that one database may change. It holds the rest as read-only copies.</summary>
internal interface IPartition
{
    bool Owns(Table table, object row);

    bool Owns(PeerId player);

    /// <summary>Called for each row that a reducer writes or replaces.</summary>
    /// <exception cref="ReducerRejectedException">The row belongs to another part.</exception>
    void RequireOwn(Table table, object row);

    /// <summary>Called for each player that a reducer moves, kicks or gives a timer.</summary>
    /// <exception cref="ReducerRejectedException">The player belongs to another part.</exception>
    void RequireOwn(PeerId player);

    /// <summary>The id of a computer player who stays in this part.</summary>
    PeerId ResidentId(ulong random);

    /// <summary>The high bits that tell the numbers of this part's scheduled calls from those of others.</summary>
    ulong CallNumberBits();
}

/// <summary>
/// A reducer's access to the tables that all worlds share. It uses the shared rows themselves, under a lock. The
/// world's own copy of such a table is a mirror of the rows that its players receive.
/// </summary>
internal interface ISharedDatabase
{
    /// <summary>The shared rows. They stay locked, in an open transaction, until the reducer has ended.</summary>
    Database Open(TableDefinition table);

    /// <summary>How many shared rows the running reducer has changed.</summary>
    int ChangeCount { get; }

    /// <summary>For a reducer: the name under which a player has last joined any world; null if unknown.</summary>
    string? NameOf(PeerId player);

    /// <summary>Lets a room that was loaded from a save change a module's table, which pays nothing out.</summary>
    void AllowInCopy(Type row);
}

/// <summary>The recent past of rows with smoothed fields, for lag compensation.</summary>
internal interface IRowHistory
{
    /// <summary>The version of a current row that a player has drawn; the row itself if that is unknown.</summary>
    object SeenBy(PeerId player, Table table, object row);

    /// <summary>How far behind its own tick a player draws smoothed fields, in milliseconds; null for a bot.</summary>
    int? DelayMsOf(PeerId player);

    /// <summary>A current row with its smoothed fields as of a server time.</summary>
    object At(Table table, object row, long atMs);

    /// <summary>The recent speed of the fastest row of a table that seats touch, in units a millisecond.</summary>
    double SpeedMaxOf(Table table);
}

/// <summary>What code on the tables needs of the simulation that runs them.</summary>
internal interface ISimulationState
{
    long WorldTimeMs { get; }

    Avatars Avatars { get; }

    /// <summary>Whether it is a client's copy of a rollback room.</summary>
    bool IsReplica { get; }

    /// <summary>Called when the open transaction has filled the tables from a save.</summary>
    void OnLoaded();
}
