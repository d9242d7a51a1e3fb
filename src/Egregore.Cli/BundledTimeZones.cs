using System.Buffers.Binary;

namespace Egregore.Cli;

/// <summary>
/// The time zone files in the data of <c>dotnet.native.wasm</c>. Browsers run .NET with invariant time, so nothing
/// reads them, but the SDK removes them only with its workload.
/// </summary>
internal static class BundledTimeZones
{
    private const int PreambleBytes = 8;
    private const byte DataSection = 11;
    private const byte ActiveSegment = 0;
    private const byte I32Const = 0x41;
    private const int HeaderBytes = 44;

    private static ReadOnlySpan<byte> Magic => "TZif"u8;

    /// <summary>Overwrites each file with zeros, which compress to nothing. No address changes.</summary>
    public static void Erase(byte[] module)
    {
        // Segments leave out runs of zeros, so a file is whole only in memory.
        var segments = SegmentsOf(module);
        var memory = new byte[segments.Select(one => one.Address + one.Bytes.Length).DefaultIfEmpty().Max()];
        foreach (var (address, bytes) in segments)
            bytes.CopyTo(memory.AsMemory(address));
        for (var rest = memory.AsSpan(); rest.IndexOf(Magic) is >= 0 and var at; rest = rest[(at + 1)..])
            rest.Slice(at, FileLength(rest[at..])).Clear();
        foreach (var (address, bytes) in segments)
            memory.AsMemory(address, bytes.Length).CopyTo(bytes);
    }

    /// <summary>Empty unless all segments have a constant address.</summary>
    private static List<(int Address, Memory<byte> Bytes)> SegmentsOf(byte[] module)
    {
        using var stream = new MemoryStream(module) { Position = PreambleBytes };
        using var reader = new BinaryReader(stream);
        while (reader.ReadByte() != DataSection)
            stream.Seek(reader.Read7BitEncodedInt(), SeekOrigin.Current);
        _ = reader.Read7BitEncodedInt();
        List<(int, Memory<byte>)> segments = [];
        for (var left = reader.Read7BitEncodedInt(); left > 0; left--)
        {
            // active, i32.const ADDRESS, end, LENGTH, BYTES
            if (reader.ReadByte() != ActiveSegment || reader.ReadByte() != I32Const)
                return [];
            var address = reader.Read7BitEncodedInt();
            stream.Position++;
            var length = reader.Read7BitEncodedInt();
            segments.Add((address, module.AsMemory((int)stream.Position, length)));
            stream.Position += length;
        }

        return segments;
    }

    /// <summary>RFC 8536: a block of 32-bit times, one of 64-bit times, and a line. 0 for anything else.</summary>
    private static int FileLength(ReadOnlySpan<byte> file)
    {
        var rest = SkipBlock(SkipBlock(file, timeBytes: 4), timeBytes: 8);
        return rest is [(byte)'\n', .. var footer] ? file.Length - footer.Length + footer.IndexOf((byte)'\n') + 1 : 0;
    }

    private static ReadOnlySpan<byte> SkipBlock(ReadOnlySpan<byte> block, int timeBytes)
    {
        if (block.Length < HeaderBytes || !block.StartsWith(Magic))
            return [];
        // The header ends with the counts of UT flags, standard flags, leap seconds, transitions, types and characters.
        ReadOnlySpan<long> itemBytes = [1, 1, timeBytes + 4, timeBytes + 1, 6, 1];
        var counts = block[(HeaderBytes - (itemBytes.Length * sizeof(uint)))..];
        long length = HeaderBytes;
        for (var i = 0; i < itemBytes.Length; i++)
            length += itemBytes[i] * BinaryPrimitives.ReadUInt32BigEndian(counts[(i * sizeof(uint))..]);
        return length < block.Length ? block[(int)length..] : [];
    }
}
