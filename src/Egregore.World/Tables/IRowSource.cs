namespace Egregore.World;

/// <summary>
/// The rows of a shared table that loads them on demand. The <see cref="Table"/> itself holds only those that the open
/// transaction has used. A row that is not in memory counts as absent, and makes the transaction run again later.
/// </summary>
internal interface IRowSource
{
    int Count { get; }

    /// <summary>One for each of <see cref="TableDefinition.Rankings"/>.</summary>
    IReadOnlyList<IRanking> Rankings { get; }

    object? Find(byte[] key);

    List<object> FindAll(int countMax);

    /// <param name="index">As in <see cref="Table.IndexValues"/>.</param>
    /// <param name="value">The encoded value.</param>
    /// <param name="countMax">The most rows to return.</param>
    List<object> FindWhere(int index, byte[] value, int countMax);

    void Write(object? before, object? after);

    /// <summary>Deletes all rows without loading them. Returns false if they have to be deleted one by one.</summary>
    bool TryClear();
}
