using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Egregore.Server.Pages;

/// <summary>
/// The web app manifest (W3C) of a game that has none of its own. With it, browsers offer to install the game,
/// and the engine's pages take its name and colour.
/// </summary>
internal static partial class AppManifest
{
    public const string FileName = "app.webmanifest";
    public const string ContentType = "application/manifest+json";

    /// <summary>Takes the name and the colour from a page. Addresses are relative, so it works in any folder.</summary>
    /// <param name="html">The game's page; empty if it has none.</param>
    /// <param name="name">The name of a game whose page has no title.</param>
    public static string Of(string html, string name = "Game")
    {
        var title = WebUtility.HtmlDecode(Title().Match(html).Groups[1].Value).Trim();
        var colour = ThemeColour().Match(html) is { Success: true } meta ? meta.Groups[1].Value : null;
        var icon = new JsonObject
        {
            ["src"] = "icon.svg",
            ["sizes"] = "any",
            ["type"] = "image/svg+xml",
        };
        var manifest = new JsonObject
        {
            ["name"] = title.Length > 0 ? title : name,
            ["start_url"] = ".",
            ["display"] = "standalone",
            ["background_color"] = colour ?? "#000",
            ["icons"] = new JsonArray(icon),
        };
        if (colour is not null)
            manifest["theme_color"] = colour;
        return manifest.ToJsonString();
    }

    [GeneratedRegex("<title[^>]*>([^<]*)", RegexOptions.IgnoreCase)]
    private static partial Regex Title();

    [GeneratedRegex("""<meta(?=[^>]*\bname=["']?theme-color)[^>]*\bcontent=["']([^"']+)""", RegexOptions.IgnoreCase)]
    private static partial Regex ThemeColour();
}
