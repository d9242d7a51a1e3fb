using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Core.Shared;

/// <summary>A change of one entry. Null stands for no value.</summary>
internal readonly record struct EntryChange(byte[] Key, byte[]? Before, byte[]? After)
{
    public EntryChange Inverse => new(Key, After, Before);
}

/// <summary>
/// The bytes of a <see cref="LogRecord"/>. Other nodes apply the new values, and point-in-time recovery the old ones.
/// </summary>
/// <param name="TimeMs">When the commit was made, in milliseconds since the Unix epoch.</param>
/// <param name="Worlds">Each world that has written, with the first group of its journal that depends on this.</param>
/// <param name="Changes">Each key occurs once.</param>
internal sealed record ChangeLog(long TimeMs, List<(string Name, ulong Group)> Worlds, List<EntryChange> Changes)
{
    private const uint NoValue = uint.MaxValue;

    /// <exception cref="JournalStoreException">The record is damaged.</exception>
    public static ChangeLog Read(LogRecord record)
    {
        var reader = new PartReader(record.Bytes);
        var isIntact = reader.UInt32() == JournalFormat.Crc32C(record.Bytes.AsSpan(^reader.Left));
        if (!isIntact)
            throw StoredRow.Damaged($"the log at position {record.Position}");
        var log = new ChangeLog(reader.Int64(), [], []);
        for (var left = reader.UInt32(); left > 0; left--)
            log.Worlds.Add((reader.Text(), reader.UInt64()));
        while (!reader.IsEnd)
            log.Changes.Add(new EntryChange(ReadBytes(ref reader)!, ReadBytes(ref reader), ReadBytes(ref reader)));
        return log;
    }

    /// <param name="position">The store's position before the commit.</param>
    /// <param name="endMin">The lowest position after it.</param>
    public LogRecord ToRecord(long position, long endMin)
    {
        var writer = new PartWriter();
        writer.UInt32(0);
        writer.Int64(TimeMs);
        writer.UInt32((uint)Worlds.Count);
        foreach (var (name, group) in Worlds)
        {
            writer.Text(name);
            writer.UInt64(group);
        }

        foreach (var bytes in Changes.SelectMany(change => (byte[]?[])[change.Key, change.Before, change.After]))
        {
            writer.UInt32(bytes is null ? NoValue : (uint)bytes.Length);
            writer.Raw(bytes);
        }

        var written = StoredRow.WithChecksum(writer.Written.ToArray());
        return new LogRecord(position, Math.Max(position + written.Length, endMin), written);
    }

    private static byte[]? ReadBytes(ref PartReader reader) =>
        reader.UInt32() is var length and not NoValue ? reader.Raw(length).ToArray() : null;
}
