using System.ComponentModel;

namespace Egregore.World;

/// <summary>The rows of one table in one <see cref="Database"/>.</summary>
/// <remarks>Its untyped members are for modules. Reducers must use the typed ones, whose reads are recorded.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class Table
{
    private const int MeasuredBytesMax = 16 * WorldLimits.ValueBytesMax;

    private protected Table(TableDefinition definition, Database database)
    {
        Definition = definition;
        Database = database;
    }

    /// <summary>The table's definition.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TableDefinition Definition { get; }

    /// <summary>The number of rows.</summary>
    public abstract int Count { get; }

    /// <summary>All rows in ascending key order, for code that does not know their type.</summary>
    public abstract IEnumerable<object> Objects { get; }

    internal Database Database { get; }

    /// <summary>Null unless this is the server's shared table, and its rows load on demand.</summary>
    internal IRowSource? Source { get; set; }

    /// <summary>Set while a client forwards the table's rows. Call it before any code gets to read them.</summary>
    internal Action<Table>? Unpack { get; set; }

    /// <summary>In a replay: the rows of a non-durable table that the reducer counted, but did not read.</summary>
    internal int UnreadCount { get; set; }

    /// <summary>In a replay: the rows that <see cref="Rewind"/> has returned on the server, in order.</summary>
    internal Queue<object>? SeenRows { get; set; }

    /// <summary>Whether a <see cref="StepContext"/> has opened the table, so that walls may depend on it.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool IsReadBySteps { get; internal set; }

    /// <summary>Whether no earlier table has the same row and key types.</summary>
    internal bool IsFirstOfType { get; set; }

    /// <summary>The cells in which this copy is complete. The server has all rows.</summary>
    internal CellRange[] Known { get; set; } = [CellRange.All];

    /// <summary>
    /// Whether all rows of a cell are present: always on the server, and in a client's copy once the server has sent
    /// them. Until then, a missing row may still exist.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool Knows(Cell cell)
    {
        foreach (var cells in Known)
        {
            if (cells.Contains(cell))
                return true;
        }

        return false;
    }

    /// <summary>
    /// The row with its smoothed fields as a player has drawn them; without a history, as in <see cref="SeenRows"/>.
    /// Null if the row does not belong to this table.
    /// </summary>
    internal abstract object? Rewind(object row, PeerId player, IRowHistory? history);

    /// <summary>The rows as they are now, for <see cref="Restore"/>. It copies nothing until they change.</summary>
    internal abstract object Snapshot();

    /// <summary>The rows of a snapshot.</summary>
    internal abstract IEnumerable<object> ObjectsIn(object snapshot);

    /// <summary>Appends the rows whose content differs between two snapshots, in the order of their keys.</summary>
    internal abstract void Compare(object earlier, object later, List<RowChange> changes);

    /// <summary>Returns to a snapshot.</summary>
    internal abstract void Restore(object snapshot);

    /// <summary>
    /// Runs the game's code that storing and publishing a row would run, and changes nothing. It may throw here, but
    /// later that would leave the indexes half changed, or fault the world.
    /// </summary>
    internal abstract void Probe(object? before, object after);

    /// <summary>Stores the result of a row's step, outside of a transaction. If it throws, nothing changes.</summary>
    internal abstract void Replace(object before, object after, bool isChecked);

    /// <summary>Reverts a change.</summary>
    internal abstract void Undo(in RowChange change);

    /// <summary>Replaces a row for a moment, without telling any observer. Null stands for no row.</summary>
    internal abstract void Swap(object? from, object? to);

    /// <summary>The maximum number of bytes that <see cref="WriteKey"/> needs.</summary>
    internal abstract int KeySizeMax(in RowChange change);

    /// <summary>Writes a changed row's key, and returns its length.</summary>
    internal abstract int WriteKey(in RowChange change, Span<byte> destination);

    /// <summary>The maximum number of bytes that <see cref="WriteRow"/> needs.</summary>
    public abstract int RowSizeMax(object row);

    /// <summary>Whether a row has only numbers, strings and structs, all of which could be read.</summary>
    internal abstract bool IsPlain(object row);

    /// <summary>
    /// The size that counts against the table's bound. Where a game has set that, it is the encoded size, as for a
    /// call: the estimate for a list of records is much larger.
    /// </summary>
    internal int CountedSize(object row) =>
        RowSizeMax(row) is var size && (Definition.BytesMax == WorldLimits.RowBytesMax || size > MeasuredBytesMax)
            ? size
            : WriteRow(row, new byte[size]);

    /// <summary>Encodes a row, and returns its length.</summary>
    public abstract int WriteRow(object row, Span<byte> destination);

    /// <summary>
    /// Decodes and upserts a row, logging the write if a transaction is open. Returns false if the bytes are malformed.
    /// </summary>
    internal abstract bool TryPutBytes(ReadOnlySpan<byte> row);

    /// <summary>
    /// Upserts a row from the journal. Returns false if the bytes are malformed, or the row now has a different key.
    /// </summary>
    internal abstract bool TryRestore(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row);

    /// <summary>Upserts a row, logging the write if a transaction is open.</summary>
    internal abstract void Put(object row);

    /// <summary>Reads a key and deletes its row, if there is one. Returns false if the key is malformed.</summary>
    internal abstract bool TryDeleteBytes(ReadOnlySpan<byte> key);

    /// <summary>All rows in ascending key order, as they are now: references only.</summary>
    internal abstract TableImage Image();

    /// <summary>The row of an encoded key, or null.</summary>
    public abstract object? FindBytes(ReadOnlySpan<byte> key);

    /// <summary>Like <see cref="FindBytes"/>, but as a reducer's read, which the journal records.</summary>
    internal abstract object? FindByKey(ReadOnlySpan<byte> key);

    /// <summary>A row's radius in units; 0 if the table has none.</summary>
    internal abstract double RadiusOf(object row);

    /// <summary>A row's <c>[Cell]</c> position.</summary>
    internal abstract Position PlaceOf(object row);

    /// <summary>The rows that a circle touches on its way.</summary>
    internal abstract IReadOnlyList<object> RowsTouching(Position from, Position to, double radius);

    /// <summary>The cell of a row; null if this table has no cells.</summary>
    public abstract Cell? CellOf(object row);

    /// <summary>The rows of a cell; empty if this table has no cells.</summary>
    public abstract IEnumerable<object> RowsIn(Cell cell);

    /// <summary>
    /// A row's player: its declared owner, its key, or its value in the table's first index of players. Null if it has
    /// none.
    /// </summary>
    internal abstract PeerId? PlayerOf(object row);

    /// <summary>Like <see cref="PlayerOf"/>, but null if that player is in a private field.</summary>
    internal abstract PeerId? PublicPlayerOf(object row);

    internal abstract IEnumerable<object> RowsOfPlayer(PeerId owner);

    internal abstract int CountOfPlayer(PeerId owner);

    /// <summary>A row's encoded key.</summary>
    internal abstract byte[] KeyBytes(object row);

    internal abstract int KeyHash(object row);

    internal abstract bool HaveSameKey(object row, object other);

    /// <summary>A row's key, as a page shows it.</summary>
    internal abstract string KeyText(object row);

    /// <summary>A row's encoded value in each index: the declared ones, and then those of owners and cells.</summary>
    internal abstract byte[][] IndexValues(object row);

    /// <summary>Forgets the rows that it has taken from its <see cref="Source"/>.</summary>
    internal abstract void Unload();

    /// <summary>The player that a row follows from zone to zone. Null if the row does not follow a player.</summary>
    internal PeerId? OwnerOf(object row) => Definition.IsDerived ? null : SeatOf(row) ?? PlayerOf(row);

    /// <summary>The seat that controls a row, if any.</summary>
    internal PeerId? SeatOf(object row) => Definition.Control?.SeatOf(row) is { IsNone: false } seat ? seat : null;

    /// <summary>The cell that decides a row's zone. A row with a seat has none, since it follows that seat.</summary>
    internal Cell? HomeCellOf(object row) => SeatOf(row) is null ? CellOf(row) : null;

    internal IEnumerable<object> RowsAtHomeIn(Cell cell) => RowsIn(cell).Where(row => SeatOf(row) is null);

    internal IEnumerable<object> RowsOfSeat(PeerId seat)
    {
        List<ControlledRow> rows = [];
        Definition.Control?.List(this, seat, rows);
        return rows.Select(static one => one.Row);
    }

    /// <summary>Decodes a row without storing it. Returns null if the bytes are malformed.</summary>
    internal abstract object? ReadRow(ReadOnlySpan<byte> row);

    /// <summary>Whether a row's bytes are well-formed, but one of its constructors throws.</summary>
    internal abstract bool RefusesValues(ReadOnlySpan<byte> row);

    /// <summary>Whether a row's computed properties and indexes run without an exception.</summary>
    internal abstract bool CanHold(object row);

    /// <summary>The rows that move between zones with a player.</summary>
    internal IEnumerable<object> RowsOf(PeerId owner) =>
        Definition.IsDerived ? []
        : !Definition.IsControlled ? RowsOfPlayer(owner)
        : RowsOfSeat(owner).Concat(RowsOfPlayer(owner).Where(row => SeatOf(row) is null));

    /// <summary>Deletes a row of this table, logging the write if a transaction is open.</summary>
    internal abstract void Drop(object row);

    internal abstract void CopyFrom(Table other);

    internal abstract TResult Accept<TResult>(ITableVisitor<TResult> visitor);

    /// <summary>Deletes every row, logging each delete like any other write.</summary>
    internal abstract void DeleteAll();

    /// <summary>
    /// Selects the rows that are not hidden from a player, and clears their private fields. Exceptions of the table's
    /// visibility rule pass through.
    /// </summary>
    public abstract List<object> VisibleAmong(IEnumerable<object> rows, PeerId viewer, StepThrottle throttle);

    /// <summary>The player whose viewers receive a row; null unless the table's rows follow players.</summary>
    public abstract PeerId? NearPlayerOf(object row);

    /// <summary>A superset of the rows that a player may receive, as small as the indexes allow.</summary>
    public abstract IEnumerable<object> RowsFor(PeerId viewer);
}
