using System.Globalization;
using System.Text;

namespace Egregore.Cli.Retargeting;

/// <summary>This runtime's Unicode categories and simple case mappings, since Mono's are of an older version.</summary>
/// <remarks>
/// Three tables, each a count and as many pairs of int32, sorted by their first: where a category starts, and which;
/// a character and its upper case; a character and its lower case. engines/polyfills/Text/Unicode.cs reads them.
/// </remarks>
internal static class UnicodeTables
{
    private const int CodePoints = 0x110000;

    public static byte[] Write()
    {
        var all = Enumerable.Range(0, CodePoints);
        var runes = all.Where(Rune.IsValid).Select(value => new Rune(value)).ToArray();
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        WriteTable(all.Where(one => one == 0 || CategoryOf(one) != CategoryOf(one - 1)).Select(WithCategory));
        WriteTable(MappingOf(Rune.ToUpperInvariant));
        WriteTable(MappingOf(Rune.ToLowerInvariant));
        return bytes.ToArray();

        static int CategoryOf(int value) => (int)CharUnicodeInfo.GetUnicodeCategory(value);

        static (int, int) WithCategory(int value) => (value, CategoryOf(value));

        IEnumerable<(int, int)> MappingOf(Func<Rune, Rune> map) =>
            runes.Where(rune => map(rune) != rune).Select(rune => (rune.Value, map(rune).Value));

        void WriteTable(IEnumerable<(int Key, int Value)> table)
        {
            var pairs = table.ToArray();
            writer.Write(pairs.Length);
            foreach (var (key, value) in pairs)
            {
                writer.Write(key);
                writer.Write(value);
            }
        }
    }
}
