using System.Buffers.Binary;
using System.ComponentModel;
using System.Security.Cryptography;
using Egregore.Protocol;

namespace Egregore.World.Journal;

/// <summary>Describes where and how a journal is damaged.</summary>
/// <param name="Group">The group that cannot be read completely.</param>
/// <param name="Transaction">The first transaction that is lost.</param>
/// <param name="Byte">The offset in the group; -1 if the store could not read the group at all.</param>
/// <param name="Reason">A description of the damage.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record JournalDamage(ulong Group, ulong Transaction, long Byte, string Reason)
{
    /// <summary>Returns a one-line message for the operator.</summary>
    public override string ToString() =>
        Byte < 0
            ? $"The journal is damaged at group {Group} (from transaction {Transaction} on): {Reason}."
            : $"The journal is damaged at group {Group}, transaction {Transaction}, byte {Byte}: {Reason}.";
}

/// <summary>
/// Reads a group's records in order; stops with a <see cref="JournalDamage"/> at the first corrupt byte.
/// </summary>
internal ref struct GroupReader
{
    private readonly ReadOnlySpan<byte> _bytes;
    private readonly ulong _number;
    private readonly int _records;
    private readonly int _end;
    private readonly string? _sealError;
    private int _position;
    private int _read;
    private ulong _next;

    /// <param name="bytes">The group as it is stored.</param>
    /// <param name="number">The expected number.</param>
    /// <param name="firstTransaction">
    /// The earliest transaction that may come first. Some transactions have no record.
    /// </param>
    /// <param name="previousHead">The head of the previous group.</param>
    /// <exception cref="JournalStoreException">The group is intact, but in a newer format.</exception>
    public GroupReader(ReadOnlySpan<byte> bytes, ulong number, ulong firstTransaction, ReadOnlySpan<byte> previousHead)
    {
        _bytes = bytes;
        _number = number;
        _next = firstTransaction;
        _position = JournalFormat.GroupHeaderBytes;
        if (bytes.Length < JournalFormat.GroupHeaderBytes + JournalFormat.HashBytes)
        {
            Damage = At(0, "the group is shorter than its header");
            return;
        }
        if (BinaryPrimitives.ReadUInt32LittleEndian(bytes) != JournalFormat.GroupMagic)
        {
            Damage = At(0, "the group's magic number is wrong");
            return;
        }
        _end = bytes.Length - JournalFormat.HashBytes;
        Span<byte> hash = stackalloc byte[JournalFormat.HashBytes];
        SHA256.HashData(bytes[.._end], hash);
        var isIntact = hash.SequenceEqual(bytes[_end..]);
        if (BinaryPrimitives.ReadUInt16LittleEndian(bytes[4..]) is 0 or > JournalFormat.GroupVersion)
        {
            Damage = isIntact ? throw StoredFormat.Newer("the journal") : At(4, "the group's version is wrong");
            return;
        }
        if (BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]) != number)
        {
            Damage = At(8, "the group's number is wrong");
            return;
        }
        if (BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..]) < firstTransaction)
        {
            Damage = At(16, $"the group begins before transaction {firstTransaction}");
            return;
        }
        if (!bytes[32..64].SequenceEqual(previousHead))
        {
            Damage = At(32, "the group does not follow the one before");
            return;
        }
        _records = BinaryPrimitives.ReadInt32LittleEndian(bytes[24..]);
        if (BinaryPrimitives.ReadInt32LittleEndian(bytes[28..]) != _end - JournalFormat.GroupHeaderBytes)
        {
            _sealError = "the group's length is wrong";
        }
        if (!isIntact)
        {
            // Records before the damage are still valid, because each has its own checksum.
            _sealError ??= "the group's hash is wrong";
        }
    }

    /// <summary>Null while no damage has been found.</summary>
    public JournalDamage? Damage { get; private set; }

    /// <summary>The group's head, once everything was read without damage.</summary>
    public readonly ReadOnlySpan<byte> Head => _bytes[_end..];

    public RecordView Current { get; private set; }

    public bool MoveNext()
    {
        if (Damage is not null)
        {
            return false;
        }
        if (_read == _records || _position >= _end)
        {
            if (_sealError is not null || _read != _records || _position != _end)
            {
                Damage = At(_position, _sealError ?? "the group's records do not match its header");
            }
            return false;
        }
        var rest = _bytes[_position.._end];
        if (rest.Length < JournalFormat.RecordHeaderBytes + JournalFormat.BodyHeaderBytes)
        {
            Damage = At(_position, "a record is truncated");
            return false;
        }
        var length = BinaryPrimitives.ReadUInt32LittleEndian(rest);
        if (length > (uint)(rest.Length - JournalFormat.RecordHeaderBytes) || length < JournalFormat.BodyHeaderBytes)
        {
            Damage = At(_position, "a record's length is wrong");
            return false;
        }
        var body = rest.Slice(JournalFormat.RecordHeaderBytes, (int)length);
        if (JournalFormat.Crc32C(body) != BinaryPrimitives.ReadUInt32LittleEndian(rest[4..]))
        {
            Damage = At(_position, "a record's checksum is wrong");
            return false;
        }
        if (!RecordView.TryRead(body, out var record) || record.Transaction < _next)
        {
            Damage = At(_position, "a record is inconsistent");
            return false;
        }
        Current = record;
        _position += JournalFormat.RecordHeaderBytes + (int)length;
        _read++;
        _next = record.Transaction + 1;
        return true;
    }

    private readonly JournalDamage At(int position, string reason) => new(_number, _next, position, reason);
}

/// <summary>One transaction's record, in place.</summary>
internal readonly ref struct RecordView
{
    private readonly ReadOnlySpan<byte> _body;
    private readonly int _statesAt;
    private readonly int _changesAt;

    private RecordView(ReadOnlySpan<byte> body, int statesAt, int changesAt)
    {
        _body = body;
        _statesAt = statesAt;
        _changesAt = changesAt;
    }

    public RecordKind Kind => (RecordKind)(_body[0] & ~(JournalFormat.HasRandomKey | JournalFormat.HasReads));

    public int ChangeCount => BinaryPrimitives.ReadInt32LittleEndian(_body[4..]);

    public ulong Transaction => BinaryPrimitives.ReadUInt64LittleEndian(_body[8..]);

    public long WorldTimeMs => BinaryPrimitives.ReadInt64LittleEndian(_body[16..]);

    /// <summary>The key of the reducer's random numbers; empty if it drew none.</summary>
    public ReadOnlySpan<byte> RandomKey => _body[(_statesAt - KeyBytesOf(_body)).._statesAt];

    public PeerId Sender =>
        new(BinaryPrimitives.ReadUInt64LittleEndian(_body[32..]), BinaryPrimitives.ReadUInt64LittleEndian(_body[40..]));

    public ulong Session => BinaryPrimitives.ReadUInt64LittleEndian(_body[48..]);

    public uint Request => BinaryPrimitives.ReadUInt32LittleEndian(_body[56..]);

    public long ScheduledAtMs => BinaryPrimitives.ReadInt64LittleEndian(_body[64..]);

    public ReadOnlySpan<byte> Reducer => _body.Slice(JournalFormat.BodyHeaderBytes, _body[1]);

    public ReadOnlySpan<byte> Arguments =>
        _body.Slice(JournalFormat.BodyHeaderBytes + _body[1], BinaryPrimitives.ReadInt32LittleEndian(_body[60..]));

    /// <summary>What the reducer read outside of durable tables, for <see cref="RecordedReads.Load"/>.</summary>
    public ReadOnlySpan<byte> Reads =>
        _body[(JournalFormat.BodyHeaderBytes + _body[1] + Arguments.Length)..(_statesAt - KeyBytesOf(_body))];

    /// <summary>The players' motion states that the reducer saw.</summary>
    public ReadOnlySpan<byte> States => _body[_statesAt.._changesAt];

    /// <summary>The changes, as encoded.</summary>
    public ReadOnlySpan<byte> Changes => _body[_changesAt..];

    public static bool TryRead(ReadOnlySpan<byte> body, out RecordView record)
    {
        record = default;
        var arguments = BinaryPrimitives.ReadInt32LittleEndian(body[60..]);
        if (arguments < 0 || arguments > body.Length - JournalFormat.BodyHeaderBytes - body[1] - KeyBytesOf(body))
        {
            return false;
        }
        var reader = new PartReader(body[(JournalFormat.BodyHeaderBytes + body[1] + arguments)..]);
        reader.Raw((body[0] & JournalFormat.HasReads) == 0 ? 0 : reader.UInt32());
        reader.Raw((uint)KeyBytesOf(body));
        if (reader.Failed)
        {
            return false;
        }
        var statesAt = body.Length - reader.Left;
        var rest = body[statesAt..];
        for (int states = BinaryPrimitives.ReadUInt16LittleEndian(body[2..]); states > 1; states--)
        {
            if (!Avatars.TryRead(ref rest, out _, out _))
            {
                return false;
            }
        }
        record = new RecordView(body, statesAt, body.Length - rest.Length);
        if (record.ChangeCount < 0)
        {
            return false;
        }
        var changes = record.ReadChanges();
        var count = 0;
        while (changes.MoveNext())
        {
            count++;
        }
        return changes.IsAtEnd && count == record.ChangeCount;
    }

    public ChangeReader ReadChanges() => new(Changes);

    private static int KeyBytesOf(ReadOnlySpan<byte> body) =>
        (body[0] & JournalFormat.HasRandomKey) == 0 ? 0 : ChaCha20.KeyBytes;
}

/// <summary>
/// Reads a record's changes: <c>u32 table | u16 key bytes | u32 row bytes (all ones: a delete) | key | row</c>.
/// </summary>
internal ref struct ChangeReader(ReadOnlySpan<byte> bytes)
{
    private ReadOnlySpan<byte> _rest = bytes;

    public uint Table { get; private set; }

    public ReadOnlySpan<byte> Key { get; private set; }

    public ReadOnlySpan<byte> Row { get; private set; }

    public bool IsDelete { get; private set; }

    public readonly bool IsAtEnd => _rest.IsEmpty;

    public bool MoveNext()
    {
        if (_rest.Length < JournalFormat.ChangeHeaderBytes)
        {
            return false;
        }
        Table = BinaryPrimitives.ReadUInt32LittleEndian(_rest);
        int key = BinaryPrimitives.ReadUInt16LittleEndian(_rest[4..]);
        var row = BinaryPrimitives.ReadUInt32LittleEndian(_rest[6..]);
        IsDelete = row == JournalFormat.Deleted;
        row = IsDelete ? 0 : row;
        if ((ulong)key + row > (ulong)(_rest.Length - JournalFormat.ChangeHeaderBytes))
        {
            return false;
        }
        Key = _rest.Slice(JournalFormat.ChangeHeaderBytes, key);
        Row = _rest.Slice(JournalFormat.ChangeHeaderBytes + key, (int)row);
        _rest = _rest[(JournalFormat.ChangeHeaderBytes + key + (int)row)..];
        return true;
    }
}
