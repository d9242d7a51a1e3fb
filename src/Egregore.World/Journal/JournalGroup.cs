using System.Buffers.Binary;
using System.ComponentModel;
using System.Security.Cryptography;
using Egregore.Protocol;

namespace Egregore.World.Journal;

/// <summary>
/// Transactions that become durable together. Groups are reused, so read one only between
/// <see cref="JournalQueue.TakeGroup"/> and <see cref="JournalQueue.Persisted"/> or <see cref="JournalQueue.Failed"/>.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class JournalGroup
{
    private byte[] _bytes = new byte[4 * 1024];
    private int _length = JournalFormat.GroupHeaderBytes;
    private int _lastChangesAt;
    private int _recordsEnd = JournalFormat.GroupHeaderBytes;
    private int _sharedEnd = JournalFormat.GroupHeaderBytes;

    internal JournalGroup() { }

    /// <summary>The group's sequence number, starting at 1.</summary>
    public ulong Number { get; private set; }

    /// <summary>The bytes for the store to append. They are complete once the group has been taken.</summary>
    public ReadOnlyMemory<byte> Bytes => _bytes.AsMemory(0, _length);

    /// <summary>The number of transactions that have a record in the group.</summary>
    public int Transactions { get; private set; }

    internal ulong FirstTransaction { get; private set; }

    internal int Length => _length;

    /// <summary>The last transaction that waits for this group, with or without a record.</summary>
    internal ulong LastTransaction { get; set; }

    /// <summary>The encoded size of the events and non-durable rows that wait for this group.</summary>
    internal long HeldBytes { get; set; }

    /// <summary>The events of the waiting transactions, in order.</summary>
    internal List<EmittedEvent> Events { get; } = [];

    /// <summary>Their row changes, in order, including those of tables that are not durable.</summary>
    internal List<RowChange> Changes { get; } = [];

    /// <summary>The results of earlier steps that its records store.</summary>
    internal List<RowChange> Steps { get; } = [];

    /// <summary>The answers to send when the group is durable, in order.</summary>
    internal List<PendingAnswer> Answers { get; } = [];

    internal bool IsEmpty => Transactions == 0;

    /// <summary>The group's head, once complete.</summary>
    internal ReadOnlySpan<byte> Head => _bytes.AsSpan(_length - JournalFormat.HashBytes, JournalFormat.HashBytes);

    internal void Clear()
    {
        _length = _recordsEnd = _sharedEnd = JournalFormat.GroupHeaderBytes;
        Transactions = 0;
        HeldBytes = 0;
        Events.Clear();
        Changes.Clear();
        Steps.Clear();
        Answers.Clear();
    }

    /// <summary>
    /// Adds a transaction's record, with its changes of durable tables. When a row cannot be written, the exception
    /// leaves the group as it was.
    /// </summary>
    internal void Add(in TransactionRecord record, List<RowChange> changes)
    {
        var start = _length;
        var position = start + JournalFormat.RecordHeaderBytes;
        var bodyStart = position;
        var readsAt = JournalFormat.BodyHeaderBytes + record.Reducer.Length + record.Arguments.Length;
        var keyAt = readsAt + record.Reads.Length;
        var fixedBytes = keyAt + record.RandomKey.Length + record.States.Length;
        EnsureCapacity(position + fixedBytes - start);
        var body = _bytes.AsSpan(position);
        body[0] = (byte)((byte)record.Kind | (record.RandomKey.IsEmpty ? 0 : JournalFormat.HasRandomKey));
        body[0] |= record.Reads.IsEmpty ? default : JournalFormat.HasReads;
        body[1] = (byte)record.Reducer.Length;
        BinaryPrimitives.WriteUInt16LittleEndian(body[2..], checked((ushort)record.StatesRead));
        BinaryPrimitives.WriteUInt64LittleEndian(body[8..], record.Transaction);
        BinaryPrimitives.WriteInt64LittleEndian(body[16..], record.WorldTimeMs);
        // Reserved.
        BinaryPrimitives.WriteUInt64LittleEndian(body[24..], 0);
        BinaryPrimitives.WriteUInt64LittleEndian(body[32..], record.Sender.High);
        BinaryPrimitives.WriteUInt64LittleEndian(body[40..], record.Sender.Low);
        BinaryPrimitives.WriteUInt64LittleEndian(body[48..], record.Session);
        BinaryPrimitives.WriteUInt32LittleEndian(body[56..], record.Request);
        BinaryPrimitives.WriteInt32LittleEndian(body[60..], record.Arguments.Length);
        BinaryPrimitives.WriteInt64LittleEndian(body[64..], record.ScheduledAtMs);
        record.Reducer.CopyTo(body[JournalFormat.BodyHeaderBytes..]);
        record.Arguments.CopyTo(body[(JournalFormat.BodyHeaderBytes + record.Reducer.Length)..]);
        record.Reads.CopyTo(body[readsAt..]);
        record.RandomKey.CopyTo(body[keyAt..]);
        record.States.CopyTo(body[(fixedBytes - record.States.Length)..]);
        position += fixedBytes;
        var changesAt = position;
        var count = 0;
        foreach (var change in changes)
        {
            if (change.Table.Definition.IsDurable)
            {
                EnsureCapacity(position - start + ChangeWriter.SizeMax(change));
                position += ChangeWriter.Write(change, _bytes.AsSpan(position));
                count++;
            }
        }
        BinaryPrimitives.WriteInt32LittleEndian(_bytes.AsSpan(bodyStart + 4), count);
        var recordHeader = _bytes.AsSpan(start);
        BinaryPrimitives.WriteInt32LittleEndian(recordHeader, position - bodyStart);
        BinaryPrimitives.WriteUInt32LittleEndian(
            recordHeader[4..],
            JournalFormat.Crc32C(_bytes.AsSpan(bodyStart, position - bodyStart))
        );
        _lastChangesAt = changesAt;
        EndRecord(record.Transaction, position);
    }

    /// <summary>Adds the encoded records that come after a given transaction.</summary>
    internal void AddAfter(ulong transaction, ReadOnlySpan<byte> records)
    {
        while (!records.IsEmpty)
        {
            var record = records[..(JournalFormat.RecordHeaderBytes + BinaryPrimitives.ReadInt32LittleEndian(records))];
            records = records[record.Length..];
            var number = BinaryPrimitives.ReadUInt64LittleEndian(record[(JournalFormat.RecordHeaderBytes + 8)..]);
            if (number > transaction)
            {
                EnsureCapacity(record.Length);
                record.CopyTo(_bytes.AsSpan(_length));
                EndRecord(number, _length + record.Length);
            }
        }
    }

    /// <summary>The records that the journal of the shared tables has no copy of.</summary>
    internal ReadOnlySpan<byte> UnsharedRecords => _bytes.AsSpan(_sharedEnd.._recordsEnd);

    internal void MarkShared() => _sharedEnd = _recordsEnd;

    private void EndRecord(ulong transaction, int end)
    {
        if (Transactions++ == 0)
        {
            FirstTransaction = transaction;
        }
        _length = _recordsEnd = end;
    }

    /// <summary>The changes of the last record added, as encoded.</summary>
    internal ReadOnlySpan<byte> LastChanges => _bytes.AsSpan(_lastChangesAt, _length - _lastChangesAt);

    /// <summary>Writes the header and the hash; nothing is added after that.</summary>
    internal void Complete(ulong number, ReadOnlySpan<byte> previousHead)
    {
        Number = number;
        EnsureCapacity(JournalFormat.HashBytes);
        Span<byte> header = _bytes;
        BinaryPrimitives.WriteUInt32LittleEndian(header, JournalFormat.GroupMagic);
        BinaryPrimitives.WriteUInt16LittleEndian(header[4..], JournalFormat.GroupVersion);
        BinaryPrimitives.WriteUInt16LittleEndian(header[6..], 0);
        BinaryPrimitives.WriteUInt64LittleEndian(header[8..], number);
        BinaryPrimitives.WriteUInt64LittleEndian(header[16..], FirstTransaction);
        BinaryPrimitives.WriteInt32LittleEndian(header[24..], Transactions);
        BinaryPrimitives.WriteInt32LittleEndian(header[28..], _length - JournalFormat.GroupHeaderBytes);
        previousHead.CopyTo(header[32..]);
        SHA256.HashData(_bytes.AsSpan(0, _length), _bytes.AsSpan(_length));
        _length += JournalFormat.HashBytes;
    }

    private void EnsureCapacity(int more)
    {
        if (_length + more + JournalFormat.HashBytes > _bytes.Length)
        {
            Array.Resize(ref _bytes, Math.Max(_bytes.Length * 2, _length + more + JournalFormat.HashBytes));
        }
    }
}

/// <summary>The fields of a record, without its changes.</summary>
internal readonly ref struct TransactionRecord
{
    public required RecordKind Kind { get; init; }

    public required ulong Transaction { get; init; }

    public required long WorldTimeMs { get; init; }

    /// <summary>
    /// The reads, as encoded by <see cref="RecordedReads.Write"/>; empty if the reducer read only durable tables.
    /// </summary>
    public ReadOnlySpan<byte> Reads { get; init; }

    /// <summary>
    /// The key of <see cref="ReducerContext.Random"/>, 32 bytes; empty if the reducer drew no number.
    /// </summary>
    public ReadOnlySpan<byte> RandomKey { get; init; }

    public PeerId Sender { get; init; }

    public ulong Session { get; init; }

    public uint Request { get; init; }

    /// <summary>
    /// When a scheduled call was due (its number is stored in <see cref="Session"/>); 0 for other records.
    /// </summary>
    public long ScheduledAtMs { get; init; }

    public required ReadOnlySpan<byte> Reducer { get; init; }

    public required ReadOnlySpan<byte> Arguments { get; init; }

    /// <summary>0 if the reducer read no motion state; otherwise one more than the number that it read.</summary>
    public int StatesRead { get; init; }

    /// <summary>The motion states that the reducer read, as encoded by <see cref="Avatars"/>.</summary>
    public ReadOnlySpan<byte> States { get; init; }
}
