using System.Buffers.Binary;

namespace Egregore.Server.Core.Shared;

/// <summary>
/// Where the entries of a table that loads on demand are. Clearing a large table begins its next generation, which
/// changes one entry. The entries of earlier generations are never read again, and are deleted in the background.
/// </summary>
/// <param name="Table">The table's id.</param>
/// <param name="Number">How often it has been cleared in that way.</param>
internal readonly record struct TableGeneration(uint Table, uint Number)
{
    /// <summary>Sorts after the kinds of entries, which follow the table's id in the first generation.</summary>
    private const byte Later = (byte)'X';

    /// <summary>The entry with the number of rows, and after that the generation, unless it is the first.</summary>
    public byte[] HeadKey => EntryKeys.Of(Table, EntryKeys.RowCount);

    /// <summary>What the keys of its other entries begin with.</summary>
    public byte[] Prefix =>
        Number == 0
            ? EntryKeys.Of(Table)
            : [.. EntryKeys.Of(Table, Later), .. EntryKeys.Number(Number)[sizeof(uint)..]];

    /// <summary>The entries of all earlier generations. It must not be the first.</summary>
    public KeyRange Earlier => new(EntryKeys.Of(Table, EntryKeys.RowCount + 1), Prefix);

    /// <summary>Reads the value of <see cref="HeadKey"/>.</summary>
    public static (TableGeneration Generation, int RowCount) Read(uint table, byte[]? head)
    {
        var number = head?.Length > sizeof(long) ? BinaryPrimitives.ReadUInt32BigEndian(head.AsSpan(sizeof(long))) : 0;
        return (new(table, number), head is null ? 0 : (int)BinaryPrimitives.ReadInt64BigEndian(head));
    }

    public byte[] HeadOf(int rowCount) =>
        [.. EntryKeys.Number((ulong)rowCount), .. Number == 0 ? [] : EntryKeys.Number(Number)[sizeof(uint)..]];

    /// <summary>The prefix of one kind of entries, such as <see cref="EntryKeys.Row"/>.</summary>
    public byte[] Of(byte kind) => [.. Prefix, kind];

    /// <summary>Moves a range of the first generation's keys into this one.</summary>
    public KeyRange Move(KeyRange first)
    {
        var length = EntryKeys.Of(Table).Length;
        return first with { From = [.. Prefix, .. first.From[length..]], To = [.. Prefix, .. first.To[length..]] };
    }
}
