using System.Buffers.Binary;
using System.ComponentModel;
using System.Security.Cryptography;

namespace Egregore.World.Journal;

/// <summary>
/// A snapshot in progress: the references to all rows at one group's end (copied in about 4 ns a row), encoded part by
/// part by any available thread. Rows are immutable, so the parts may be encoded off the world's thread.
/// </summary>
/// <remarks>
/// Part: <c>u32 "EGS1" | u16 version | u16 kind | u32 length | u32 CRC-32C | payload</c>. Kinds: 1 header, 2 rows, 3
/// sessions, 4 end with the number of rows and the hash chain over all previous parts.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SnapshotJob
{
    internal const int PartBytes = 256 * 1024;
    internal const int PartHeaderBytes = 16;

    private readonly ulong _transaction;
    private readonly TableImage[] _images;
    private readonly RetainedTable[] _retained;
    private readonly PartWriter _part = new();
    private readonly byte[] _chain = new byte[JournalFormat.HashBytes];
    private readonly byte[] _header;
    private readonly byte[] _sessions;
    private int _step;
    private int _table;
    private int _row;
    private ulong _rows;

    internal SnapshotJob(
        WorldDefinition definition,
        TableImage[] images,
        RetainedTables retained,
        ulong number,
        ulong transaction,
        long worldTimeMs,
        ReadOnlySpan<byte> head,
        IEnumerable<SessionState> sessions
    )
    {
        Number = number;
        _transaction = transaction;
        _images = images;
        _retained = [.. retained.Tables];
        _header = StoredSnapshotHeader.Write(definition, retained, number, transaction, worldTimeMs, head);
        _sessions = WriteSessions(sessions);
    }

    /// <summary>The snapshot's number: the first group that is not in it.</summary>
    public ulong Number { get; }

    /// <summary>The number of parts produced so far.</summary>
    public int Parts { get; private set; }

    /// <summary>Whether its last group was rolled back. If so, the snapshot must not be completed.</summary>
    public bool IsAbandoned { get; private set; }

    /// <summary>
    /// Whether the previous snapshot is kept as a fallback. False after a migration, because later groups would not fit
    /// the rows of an earlier snapshot.
    /// </summary>
    internal bool KeepsFallback { get; set; } = true;

    /// <summary>
    /// Encodes the next part, of about 256 KiB. Returns false if none is left. The bytes are valid until the next call.
    /// </summary>
    public bool Next(out ReadOnlyMemory<byte> part)
    {
        _part.Clear();
        _part.Advance(_part.GetSpan(PartHeaderBytes).Length);
        ushort kind;
        switch (_step)
        {
            case 0:
                kind = 1;
                _part.Raw(_header);
                _step = _images.Length > 0 ? 1 : 2;
                break;
            case 1:
                kind = 2;
                WriteRows();
                break;
            case 2:
                kind = 3;
                _part.Raw(_sessions);
                _step = 3;
                break;
            case 3:
                kind = 4;
                _part.UInt64(_rows);
                _part.Raw(_chain);
                _step = 4;
                break;
            default:
                part = default;
                return false;
        }
        var bytes = _part.Written.Span;
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, JournalFormat.SnapshotMagic);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes[4..], JournalFormat.SnapshotVersion);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes[6..], kind);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[8..], bytes.Length - PartHeaderBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[12..], JournalFormat.Crc32C(bytes[PartHeaderBytes..]));
        Chain(_chain, bytes);
        part = _part.Written;
        Parts++;
        return true;
    }

    /// <summary>
    /// Writes all remaining parts. The store keeps the previous snapshot as a fallback, and drops everything older.
    /// </summary>
    public void WriteAll(IJournalStore store)
    {
        while (WriteNext(store)) { }
    }

    /// <summary>
    /// Encodes and writes one part. After the last one, the snapshot is complete and older records are dropped. Returns
    /// false when there is nothing left to do.
    /// </summary>
    /// <exception cref="JournalStoreException">The write failed, and the job cannot continue.</exception>
    public bool WriteNext(IJournalStore store)
    {
        if (IsAbandoned)
        {
            return false;
        }
        var number = Parts;
        if (Next(out var part))
        {
            store.WriteSnapshotPart(Number, number, part.Span);
            return true;
        }
        var keepFrom = Number;
        foreach (var other in store.Snapshots())
        {
            if (other < Number && KeepsFallback)
            {
                keepFrom = other;
                break;
            }
        }
        store.CompleteSnapshot(Number, KeepsFallback ? keepFrom : Number - 1, keepFrom);
        return false;
    }

    /// <summary>The first snapshot of a new journal: some rows, and no sessions.</summary>
    internal static SnapshotJob OfRows(
        WorldDefinition definition,
        TableImage[] images,
        RetainedTables retained,
        ulong transaction,
        long worldTimeMs
    ) => new(definition, images, retained, number: 1, transaction, worldTimeMs, new byte[JournalFormat.HashBytes], []);

    /// <summary>Splits a buffer of concatenated parts. Damaged bytes give a damaged part.</summary>
    internal static IEnumerable<ReadOnlyMemory<byte>> Split(ReadOnlyMemory<byte> parts)
    {
        while (!parts.IsEmpty)
        {
            var claimed = parts.Length < PartHeaderBytes ? 0 : BinaryPrimitives.ReadUInt32LittleEndian(parts.Span[8..]);
            var length = (int)Math.Min(parts.Length, (long)PartHeaderBytes + claimed);
            yield return parts[..length];
            parts = parts[length..];
        }
    }

    /// <summary>Continues the hash over all parts: SHA-256 of the chain so far and the part's own SHA-256.</summary>
    internal static void Chain(Span<byte> chain, ReadOnlySpan<byte> part)
    {
        Span<byte> both = stackalloc byte[2 * JournalFormat.HashBytes];
        chain.CopyTo(both);
        SHA256.HashData(part, both[JournalFormat.HashBytes..]);
        SHA256.HashData(both, chain);
    }

    internal void AbandonAfter(ulong transaction, ulong nextGroup) =>
        IsAbandoned |= _transaction > transaction || Number > nextGroup;

    private static byte[] WriteSessions(IEnumerable<SessionState> sessions)
    {
        var part = new PartWriter();
        SessionState[] open = [.. sessions.Where(session => !session.Ending).OrderBy(session => session.Id)];
        part.UInt32((uint)open.Length);
        foreach (var session in open)
        {
            session.Write(part);
        }
        return part.Written.ToArray();
    }

    private void WriteRows()
    {
        if (_table < _images.Length)
        {
            var image = _images[_table];
            BeginRows(image.TableId, out var countAt);
            uint count = 0;
            while (_row < image.Count && _part.Length < PartBytes)
            {
                var keyAt = _part.Length;
                _part.UInt16(0);
                var keyLength = image.WriteKey(_row, _part.GetSpan(image.KeySizeMax(_row)));
                _part.Advance(keyLength);
                BinaryPrimitives.WriteUInt16LittleEndian(_part.Written.Span[keyAt..], checked((ushort)keyLength));
                var rowAt = _part.Length;
                _part.UInt32(0);
                var rowLength = image.Write(_row, _part.GetSpan(image.SizeMax(_row)));
                _part.Advance(rowLength);
                BinaryPrimitives.WriteUInt32LittleEndian(_part.Written.Span[rowAt..], (uint)rowLength);
                _row++;
                count++;
            }
            EndRows(countAt, count, _row >= image.Count);
        }
        else
        {
            var retained = _retained[_table - _images.Length];
            BeginRows(retained.Table.Id, out var countAt);
            foreach ((var key, var row) in retained.Rows)
            {
                var keyBytes = Convert.FromHexString(key);
                _part.UInt16(keyBytes.Length);
                _part.Raw(keyBytes);
                _part.UInt32((uint)row.Length);
                _part.Raw(row);
            }
            EndRows(countAt, (uint)retained.Rows.Count, true);
        }
    }

    private void BeginRows(uint table, out int countAt)
    {
        _part.UInt32(table);
        countAt = _part.Length;
        _part.UInt32(0);
    }

    private void EndRows(int countAt, uint count, bool tableDone)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(_part.Written.Span[countAt..], count);
        _rows += count;
        if (tableDone)
        {
            _table++;
            _row = 0;
            _step = _table < _images.Length + _retained.Length ? 1 : 2;
        }
    }
}
