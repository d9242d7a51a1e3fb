using System.Buffers.Binary;
using System.Globalization;
using System.IO.Compression;
using ZstdSharp;

namespace Egregore.Tiled;

/// <summary>Decodes the global tile ids of a layer, or of a chunk of an infinite layer.</summary>
internal static class LayerData
{
    /// <param name="data">The element with the ids.</param>
    /// <param name="compression">The layer's compression, if it has one.</param>
    /// <param name="isBase64">Whether the layer's encoding is base64.</param>
    /// <param name="count">The number of tiles.</param>
    /// <returns>Null unless the data has exactly that many. Nothing is decompressed beyond them.</returns>
    public static uint[]? Decode(Element data, string? compression, bool isBase64, int count)
    {
        if (compression is not (null or "zlib" or "gzip" or "zstd"))
            throw data.Error($"The compression {Element.Quote(compression)} is unknown. Use zlib, gzip, zstd or none.");
        if ((data["data"] ?? (isBase64 ? data.Content : null)) is { } base64)
            return FromBase64(base64, compression, count);
        var csv = (data.Content ?? string.Join(',', data.All("tile").Select(tile => tile["gid"] ?? "0"))).AsSpan();
        var (ids, read) = (new uint[count], 0);
        foreach (var range in csv.Split(','))
        {
            if (read == count || !uint.TryParse(csv[range], CultureInfo.InvariantCulture, out ids[read++]))
                return null;
        }
        return read == count ? ids : null;
    }

    private static uint[]? FromBase64(string text, string? compression, int count)
    {
        try
        {
            var bytes = Convert.FromBase64String(text);
            if (compression is not null)
                bytes = Decompress(bytes, compression, lengthMax: (count * sizeof(uint)) + 1);
            if (bytes.Length != count * sizeof(uint))
                return null;
            var ids = new uint[count];
            for (var i = 0; i < count; i++)
                ids[i] = BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(i * sizeof(uint)));
            return ids;
        }
        catch (Exception error) when (error is FormatException or InvalidDataException or IOException or ZstdException)
        {
            return null;
        }
    }

    private static byte[] Decompress(byte[] packed, string compression, int lengthMax)
    {
        var bytes = new byte[lengthMax];
        if (compression == "zstd")
        {
            // A stream would allocate the window that the data asks for.
            using var zstd = new Decompressor();
            return bytes[..zstd.Unwrap(packed.AsSpan(), bytes.AsSpan())];
        }
        using Stream stream =
            compression == "zlib"
                ? new ZLibStream(new MemoryStream(packed), CompressionMode.Decompress)
                : new GZipStream(new MemoryStream(packed), CompressionMode.Decompress);
        return bytes[..stream.ReadAtLeast(bytes, lengthMax, throwOnEndOfStream: false)];
    }
}
