using System.IO.Compression;
using System.Text;

namespace Egregore.EndToEnd.Tests;

/// <summary>Searches what players get for texts, as an attacker would.</summary>
internal static class ShippedFiles
{
    /// <summary>The files below a folder that have a text, by their relative paths.</summary>
    public static string[] With(string text, string folder) =>
        [
            .. Directory
                .GetFiles(folder, "*", SearchOption.AllDirectories)
                .Where(path => Has(Decompress(path), text))
                .Select(path => Path.GetRelativePath(folder, path)),
        ];

    public static bool Has(byte[] file, string text) =>
        file.AsSpan().IndexOf(Encoding.Unicode.GetBytes(text)) >= 0
        || file.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0;

    private static byte[] Decompress(string path)
    {
        using var file = File.OpenRead(path);
        using Stream plain =
            Path.GetExtension(path) == ".br" ? new BrotliStream(file, CompressionMode.Decompress) : file;
        using var bytes = new MemoryStream();
        plain.CopyTo(bytes);
        return bytes.ToArray();
    }
}
