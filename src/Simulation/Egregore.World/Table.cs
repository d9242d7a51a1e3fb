using System.ComponentModel;
using Egregore.Wire;
using Egregore.World.Client;
using Egregore.World.Feeds;
using Egregore.World.Journal;
using Egregore.World.Shared;

namespace Egregore.World;

/// <summary>The rows of one table in one <see cref="Database"/>.</summary>
/// <remarks>Its untyped members are for modules. Reducers must use the typed ones, whose reads are recorded.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class Table
{
    private protected Table(TableDefinition definition, Database database)
    {
        Definition = definition;
        Database = database;
    }

    /// <summary>What the game registered.</summary>
    public TableDefinition Definition { get; }

    /// <summary>Rows.</summary>
    public abstract int Count { get; }

    /// <summary>All rows by rising key, for code that does not know their type.</summary>
    public abstract IEnumerable<object> Objects { get; }

    internal Database Database { get; }

    /// <summary>In a replay: the rows of a non-durable table that the reducer counted, but did not read.</summary>
    internal int UnreadCount { get; set; }

    /// <summary>In a replay: the rows that <see cref="Rewind"/> has returned on the server, in order.</summary>
    internal Queue<object>? SeenRows { get; set; }

    /// <summary>Whether a <see cref="StepContext"/> has opened the table, so that walls may depend on it.</summary>
    public bool IsReadBySteps { get; internal set; }

    /// <summary>Where a client's copy is complete; null on the server: everywhere.</summary>
    internal KnownArea[]? Known { get; set; }

    /// <summary>
    /// Whether all rows of a cell are here: always on the server, and in a client's copy once the server has sent them.
    /// Until then a missing row says nothing.
    /// </summary>
    public bool Knows(Cell cell)
    {
        if (Known is not { } known)
        {
            return true;
        }
        for (var i = 0; i < known.Length; i++)
        {
            if (known[i].Contains(cell))
            {
                return true;
            }
        }
        return false;
    }

    /// <summary>Records a published change of a table with smoothed fields, for <see cref="Rewind"/>.</summary>
    internal abstract void TrackSmooth(in RowChange change, long atMs);

    /// <summary>
    /// The row with its smoothed fields as of a server time; without a time, as in <see cref="SeenRows"/>. Null if it
    /// is not of this table.
    /// </summary>
    internal abstract object? Rewind(object row, long? atMs);

    /// <summary>The rows as they are now, for <see cref="Restore"/>. It copies nothing until they change.</summary>
    internal abstract object Snapshot();

    /// <summary>Returns to a snapshot. Restore the stamps of rankings first.</summary>
    internal abstract void Restore(object snapshot);

    /// <summary>Puts back what a change replaced.</summary>
    internal abstract void Undo(in RowChange change);

    /// <summary>Bytes that <see cref="WriteKey"/> may need.</summary>
    internal abstract int KeySizeMax(in RowChange change);

    /// <summary>Writes a changed row's key; gives the bytes written.</summary>
    internal abstract int WriteKey(in RowChange change, Span<byte> destination);

    /// <summary>The bytes that <see cref="WriteRow"/> may need.</summary>
    public abstract int RowSizeMax(object row);

    /// <summary>Encodes a row, and returns its length.</summary>
    public abstract int WriteRow(object row, Span<byte> destination);

    /// <summary>Decodes a row and puts it, logged if a transaction is open. False if the bytes are malformed.</summary>
    internal abstract bool TryPutBytes(ReadOnlySpan<byte> row);

    /// <summary>Puts a row of the journal; false: the bytes are no row, or the row now has another key.</summary>
    internal abstract bool TryRestore(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row);

    /// <summary>
    /// Reads a key and applies the patch that <paramref name="patches"/> begins with to the bytes of its row, which
    /// stays as it is, and goes past it.
    /// </summary>
    /// <param name="key">The row's key.</param>
    /// <param name="patches">From the patch's first byte on.</param>
    /// <param name="check">Of the rows before; goes on over the bytes of this one.</param>
    /// <returns>The patched row; null if the key has no row, or the result is malformed.</returns>
    internal abstract object? TryPatchBytes(
        scoped ReadOnlySpan<byte> key,
        ref ReadOnlySpan<byte> patches,
        ref uint check
    );

    /// <summary>Puts a row, logged when a transaction is open.</summary>
    internal abstract void Put(object row);

    /// <summary>Reads a key and deletes its row, if there is one; false: the bytes are no key.</summary>
    internal abstract bool TryDeleteBytes(ReadOnlySpan<byte> key);

    /// <summary>All rows by rising key, as they are now: references only.</summary>
    internal abstract TableImage Image();

    /// <summary>The row of an encoded key, or null.</summary>
    public abstract object? FindBytes(ReadOnlySpan<byte> key);

    /// <summary>The cell of a row; null: rows of this table have none.</summary>
    public abstract Cell? CellOf(object row);

    /// <summary>The rows of a cell; none where rows have no cells.</summary>
    public abstract IEnumerable<object> RowsIn(Cell cell);

    /// <summary>
    /// A row's player: its declared owner, its key, or its value in the table's first index of players. Null: it has
    /// none.
    /// </summary>
    internal abstract PeerId? PlayerOf(object row);

    internal abstract IEnumerable<object> RowsOfPlayer(PeerId owner);

    internal abstract int CountOfPlayer(PeerId owner);

    /// <summary>The indexes of <see cref="TableDefinition.Rankings"/>.</summary>
    internal abstract IReadOnlyList<IRankIndex> RankIndexes { get; }

    /// <summary>The player that a row follows from zone to zone. Null: it stays where it is.</summary>
    internal PeerId? OwnerOf(object row) => Definition.IsDerived ? null : PlayerOf(row);

    /// <summary>Whether rows go from zone to zone, with their cell or with their player.</summary>
    internal abstract bool Travels { get; }

    /// <summary>Reads a row without putting it; null: the bytes are no row.</summary>
    internal abstract object? ReadRow(ReadOnlySpan<byte> row);

    /// <summary>The rows that go with a player.</summary>
    internal IEnumerable<object> RowsOf(PeerId owner) => Definition.IsDerived ? [] : RowsOfPlayer(owner);

    /// <summary>Deletes a row of this table, logged when a transaction is open.</summary>
    internal abstract void Drop(object row);

    internal abstract void CopyFrom(Table other);

    internal abstract TableFeed CreateFeed(ITransactorOutput output);

    internal abstract TableWatch CreateWatch();

    /// <summary>Deletes every row, logged as each other write.</summary>
    internal abstract void DeleteAll();

    /// <summary>Whether a player may receive a row. Exceptions of the table's visibility rule pass through.</summary>
    public abstract bool IsVisibleTo(PeerId viewer, object row, StepThrottle throttle);

    /// <summary>A superset of the rows that a player may receive, as small as the indexes allow.</summary>
    public abstract IEnumerable<object> RowsFor(PeerId viewer);
}
