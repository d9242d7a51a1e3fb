using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;
using Egregore.Kernels.Work;
using Egregore.Protocol;

namespace Egregore.Tasks.Work;

/// <summary>Stores balances, reputations and bans. Speeds are measured again after a restart.</summary>
/// <remarks>
/// Numbers are little-endian, and peer ids big-endian. Times are microseconds since the Unix epoch, so bans expire and
/// evidence decays while the server is down.
/// <code>
/// "egregore-standing-1", padded to 24 bytes | i64 written at | u64 transfers so far
/// u32 accounts, each: u8 kind (3: an owner; less: the world) | u32 world | 16 owner | i64 balance; they add up to 0
/// u32 owners, each:   16 id | u32 offences | i64 last offence | i64 banned until, or 0 | u8 length, reason in UTF-8
///   u32 kernels, each: 32 hash | f64 right | f64 wrong | i64 decayed at | u32 audits in a row, accepted, late, wrong
/// SHA-256 of all preceding bytes
/// </code>
/// </remarks>
public static class StandingFile
{
    private const int HeaderBytes = 32;
    private const byte WorldAccount = 2;
    private const byte OwnerAccount = 3;
    private const string WrongLength = "its contents do not match its length";

    private static ReadOnlySpan<byte> Name => "egregore-standing-1\0\0\0\0\0"u8;

    /// <summary>Returns the file's bytes.</summary>
    /// <param name="coordinator">Supplies the reputations.</param>
    /// <param name="credits">Supplies the balances.</param>
    /// <param name="nowUs">The coordinator's time.</param>
    /// <param name="unixUs">The same moment, in microseconds since the Unix epoch.</param>
    public static byte[] Write(WorkCoordinator coordinator, WorkCredits credits, long nowUs, long unixUs)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        writer.Write(Name);
        writer.Write(unixUs);
        writer.Write(credits.EarlierTransfers + credits.Version);
        writer.Write(credits.Balances.Count + 1);
        foreach (var (owner, balance) in credits.Balances.Prepend(new(default, -credits.Total)))
        {
            writer.Write(owner.IsNone ? WorldAccount : OwnerAccount);
            writer.Write(owner.IsNone ? 1 : 0);
            WritePeer(writer, owner);
            writer.Write(balance);
        }

        var owners = coordinator.Reputations.All.ToList();
        writer.Write(owners.Count);
        owners.ForEach(owner => WriteOwner(writer, owner, unixUs - nowUs));
        writer.Write(SHA256.HashData(stream.GetBuffer().AsSpan(0, (int)stream.Length)));
        return stream.ToArray();
    }

    /// <summary>Restores the bytes of <see cref="Write"/> into a new coordinator and new credits.</summary>
    /// <returns>Null, or the reason for the failure. After a failure, neither object may be used.</returns>
    public static string? Read(byte[] bytes, WorkCoordinator coordinator, WorkCredits credits, long nowUs, long unixUs)
    {
        var end = bytes.Length - SHA256.HashSizeInBytes;
        if (end < HeaderBytes)
            return "it is too short";
        if (!bytes.StartsWith(Name))
            return bytes.StartsWith("egregore-standing-"u8) ? "it has another version" : "it has an unknown format";
        if (!SHA256.HashData(bytes.AsSpan(..end)).AsSpan().SequenceEqual(bytes.AsSpan(end)))
            return "its checksum is wrong";

        using var reader = new BinaryReader(new MemoryStream(bytes, HeaderBytes, end - HeaderBytes));
        try
        {
            ReadAccounts(reader, credits);
            for (var left = reader.ReadUInt32(); left > 0; left--)
                ReadOwner(reader, coordinator.Reputations, nowUs, unixUs);
            return reader.BaseStream.Position == reader.BaseStream.Length ? null : WrongLength;
        }
        catch (Exception e) when (e is EndOfStreamException or InvalidDataException)
        {
            return e is InvalidDataException ? e.Message : WrongLength;
        }
    }

    private static void WriteOwner(BinaryWriter writer, OwnerEntry owner, long toUnixUs)
    {
        WritePeer(writer, owner.Id);
        writer.Write(owner.Offences);
        writer.Write(owner.Offences > 0 ? owner.LastOffenceUs + toUnixUs : 0);
        writer.Write(owner.BannedUntilUs + toUnixUs ?? 0);
        Span<byte> reason = stackalloc byte[byte.MaxValue];
        _ = Utf8.FromUtf16(owner.Reason, reason, out _, out var length);
        writer.Write((byte)length);
        writer.Write(reason[..length]);

        var records = owner.Records.Where(one => one.Value.HasHistory).ToList();
        writer.Write(records.Count);
        foreach (var (kernel, record) in records)
        {
            var (right, wrong, atUs) = record.Trust.Evidence;
            writer.Write(kernel.ToArray());
            writer.Write(right);
            writer.Write(wrong);
            writer.Write(atUs + toUnixUs);
            Array.ForEach([record.AuditsInRow, record.Accepted, record.Late, record.Wrong], writer.Write);
        }
    }

    private static void ReadAccounts(BinaryReader reader, WorkCredits credits)
    {
        credits.EarlierTransfers = reader.ReadUInt64();
        Int128 sum = 0;
        for (var left = reader.ReadUInt32(); left > 0; left--)
        {
            var (kind, _, owner, balance) = (
                reader.ReadByte(),
                reader.ReadUInt32(),
                ReadPeer(reader),
                reader.ReadInt64()
            );
            sum += balance;
            if (kind > OwnerAccount || (kind == OwnerAccount && (owner.IsNone || !credits.TryAdd(owner, balance))))
                throw new InvalidDataException("it has an invalid account");
        }

        if (sum != 0)
            throw new InvalidDataException($"its balances add up to {sum} and not to zero");
    }

    /// <summary>A clock that was set back extends no ban, and dates nothing in the future.</summary>
    private static void ReadOwner(BinaryReader reader, Reputations reputations, long nowUs, long unixUs)
    {
        var id = ReadPeer(reader);
        if (id.IsNone || reputations.Find(id) is not null || reputations.FindOrAdd(id, nowUs) is not { } owner)
            throw new InvalidDataException("it has an invalid owner");
        (owner.Offences, owner.LastOffenceUs) = (reader.ReadUInt32(), ReadPastTime());
        if (reader.ReadInt64() - unixUs is > 0 and var banLeftUs)
            owner.BannedUntilUs = nowUs + Math.Min(banLeftUs, Reputations.BanUs);
        owner.Reason = Encoding.UTF8.GetString(ReadBytes(reader, reader.ReadByte()));

        for (var left = reader.ReadUInt32(); left > 0; left--)
        {
            var record = owner.RecordOf(KernelHash.Read(ReadBytes(reader, KernelHash.Size)));
            record.Trust = TrustPosterior.Of(reader.ReadDouble(), reader.ReadDouble(), ReadPastTime());
            (record.AuditsInRow, record.Accepted) = (reader.ReadUInt32(), reader.ReadUInt32());
            (record.Late, record.Wrong) = (reader.ReadUInt32(), reader.ReadUInt32());
            if (record.Trust.Evidence is not { Right: >= 0 and < 1e15, Wrong: >= 0 and < 1e15 })
                throw new InvalidDataException("it has an invalid reputation");
        }

        long ReadPastTime() => Math.Min(nowUs, reader.ReadInt64() - unixUs + nowUs);
    }

    private static void WritePeer(BinaryWriter writer, PeerId id)
    {
        writer.Write(BinaryPrimitives.ReverseEndianness(id.High));
        writer.Write(BinaryPrimitives.ReverseEndianness(id.Low));
    }

    private static PeerId ReadPeer(BinaryReader reader) =>
        new(
            BinaryPrimitives.ReverseEndianness(reader.ReadUInt64()),
            BinaryPrimitives.ReverseEndianness(reader.ReadUInt64())
        );

    private static byte[] ReadBytes(BinaryReader reader, int count) =>
        reader.ReadBytes(count) is var bytes && bytes.Length == count ? bytes : throw new EndOfStreamException();
}
