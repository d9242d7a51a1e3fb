using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Egregore.Server.Pages;
using static Egregore.Cli.Export.SourceText;

namespace Egregore.Cli.Export;

/// <summary>Translates egregore.h to GDScript, so that the addon repeats none of its numbers.</summary>
internal static partial class GodotHeader
{
    public static string Write(GameApi api)
    {
        var header = Comment().Replace(Encoding.UTF8.GetString(EngineFiles.Of("c")["egregore.h"]), "");
        var layouts = ApiTypes.Scalars.Values.ToDictionary(scalar => scalar.C, CLayout.Of);
        layouts["size_t"] = CLayout.Pointer;
        layouts["egregore_status"] = layouts["int32_t"];
        return $"""
            # The constants of egregore.h, and for each struct the offsets of its fields.
            # {Notice}

            const ABI = {Convert.ToInt64(new CHeader(api).Abi, 16).ToString(CultureInfo.InvariantCulture)}

            {Lines(0, Constants().Matches(header), constants => constants.Value)}

            {Lines(0, Struct().Matches(header), declared => Offsets(declared, layouts))}
            """;
    }

    private static string Offsets(Match declared, Dictionary<string, CLayout> layouts)
    {
        var fields = (
            from line in Fields().Matches(declared.Groups["body"].Value)
            from name in line.Groups["names"].Value.Split(", ")
            select (
                Name: name.TrimStart('*'),
                Layout: name[0] == '*' ? CLayout.Pointer : layouts[line.Groups["type"].Value]
            )
        ).ToArray();
        var type = declared.Groups["name"].Value;
        var layout = layouts["egregore_" + type] = CLayout.OfStruct(fields.Select(field => field.Layout));
        var offsets = fields.Zip(layout.Offsets, (field, offset) => $"{field.Name.ToUpperInvariant()} = {offset}");
        return $"enum {type.ToUpperInvariant()} {{ {string.Join(", ", offsets)}, SIZEOF = {layout.Size} }}";
    }

    [GeneratedRegex(@"/\*.*?\*/", RegexOptions.Singleline)]
    private static partial Regex Comment();

    [GeneratedRegex(@"enum \{[^}]*\}")]
    private static partial Regex Constants();

    [GeneratedRegex(@"typedef struct egregore_(?<name>\w+) \{(?<body>[^}]*)\}")]
    private static partial Regex Struct();

    [GeneratedRegex(@"(?:const )?(?<type>\w+) (?<names>[^;]+);")]
    private static partial Regex Fields();
}
