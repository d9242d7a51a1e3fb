using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Egregore.Hosts;

/// <summary>A file of records, each of which changes some keys. A crash can tear only the last one.</summary>
/// <remarks>
/// A line with the version comes first. A record has its body's length and the complement of that as i32, the body's
/// SHA-256, and the body. That has a key, a length (-1 deletes the key) and the bytes for each change.
/// </remarks>
internal static class CommitLog
{
    private const int LengthsBytes = 8;
    private const int HeaderBytes = LengthsBytes + SHA256.HashSizeInBytes;

    private static ReadOnlySpan<byte> VersionLine => "egregore rooms 1\n"u8;

    /// <summary>Reads the keys and their values. A missing file has none.</summary>
    /// <exception cref="InvalidDataException">The file is damaged in a way that no crash explains.</exception>
    public static Dictionary<string, byte[]> Read(string path)
    {
        Dictionary<string, byte[]> files = [];
        if (!File.Exists(path))
            return files;
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var bytes = new byte[file.Length];
        file.ReadExactly(bytes);
        var at = VersionLine.Length;
        // The first record was complete before the file got its name.
        if (!bytes.AsSpan().StartsWith(VersionLine) || BodyLength(bytes.AsSpan(at)) < 0)
            throw Damaged(path);
        for (; BodyLength(bytes.AsSpan(at)) is >= 0 and var length; at += HeaderBytes + length)
        {
            using var body = new BinaryReader(new MemoryStream(bytes, at + HeaderBytes, length));
            while (body.BaseStream.Position < length)
                Apply(files, body.ReadString(), body.ReadInt32() is >= 0 and var size ? body.ReadBytes(size) : null);
        }

        for (; at < bytes.Length; at++)
        {
            if (BodyLength(bytes.AsSpan(at)) >= 0)
                throw Damaged(path);
        }

        return files;
    }

    public static void Apply(Dictionary<string, byte[]> files, string key, byte[]? bytes)
    {
        if (bytes is null)
            files.Remove(key);
        else
            files[key] = bytes;
    }

    /// <summary>Adds a record, and returns its size once it is on the disk.</summary>
    public static long Append(string path, Dictionary<string, byte[]?> changes)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.Read);
        file.Seek(0, SeekOrigin.End);
        return Write(file, changes);
    }

    /// <summary>Replaces the file atomically by one with a single record, and returns that record's size.</summary>
    public static long Replace(string path, Dictionary<string, byte[]?> files)
    {
        long size;
        using (var file = File.Create(path + ".new"))
        {
            file.Write(VersionLine);
            size = Write(file, files);
        }

        File.Move(path + ".new", path, overwrite: true);
        // .NET cannot flush a folder. On a journaling file system, flushing the file again also stores its new name.
        Append(path, []);
        return size;
    }

    private static long Write(FileStream file, Dictionary<string, byte[]?> changes)
    {
        using var buffer = new MemoryStream();
        using var writer = new BinaryWriter(buffer);
        writer.Write(new byte[HeaderBytes]);
        foreach (var (key, bytes) in changes)
        {
            writer.Write(key);
            writer.Write(bytes?.Length ?? -1);
            writer.Write(bytes ?? []);
        }

        var record = buffer.GetBuffer().AsSpan(0, (int)buffer.Length);
        var body = record[HeaderBytes..];
        BinaryPrimitives.WriteInt32LittleEndian(record, body.Length);
        BinaryPrimitives.WriteInt32LittleEndian(record[sizeof(int)..], ~body.Length);
        SHA256.HashData(body, record[LengthsBytes..HeaderBytes]);
        file.Write(record);
        file.Flush(flushToDisk: true);
        return record.Length;
    }

    /// <summary>-1 unless the bytes start with an intact record.</summary>
    private static int BodyLength(ReadOnlySpan<byte> bytes) =>
        BinaryPrimitives.TryReadInt32LittleEndian(bytes, out var length)
        && length >= 0
        && length <= bytes.Length - HeaderBytes
        && BinaryPrimitives.ReadInt32LittleEndian(bytes[sizeof(int)..]) == ~length
        && bytes[LengthsBytes..HeaderBytes].SequenceEqual(SHA256.HashData(bytes.Slice(HeaderBytes, length)))
            ? length
            : -1;

    private static InvalidDataException Damaged(string path) =>
        new($"{path} is damaged, or comes from a newer version. Restore a copy, or move it away to start anew.");
}
