using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Egregore.Server.Pages;

/// <summary>
/// The web app manifest (W3C) of a game that has none of its own. With it, browsers offer to install the game.
/// </summary>
internal static partial class AppManifest
{
    public const string FileName = "app.webmanifest";
    public const string ContentType = "application/manifest+json";

    /// <summary>Takes the name and the colour from a page. Addresses are relative, so it works in any folder.</summary>
    public static string Of(string html)
    {
        var title = WebUtility.HtmlDecode(Title().Match(html).Groups[1].Value).Trim();
        var colour = ThemeColour().Match(html) is { Success: true } meta ? meta.Groups[1].Value : "#000";
        var icon = new JsonObject
        {
            ["src"] = "icon.svg",
            ["sizes"] = "any",
            ["type"] = "image/svg+xml",
        };
        return new JsonObject
        {
            ["name"] = title.Length > 0 ? title : "Game",
            ["start_url"] = ".",
            ["display"] = "standalone",
            ["theme_color"] = colour,
            ["background_color"] = colour,
            ["icons"] = new JsonArray(icon),
        }.ToJsonString();
    }

    [GeneratedRegex("<title[^>]*>([^<]*)", RegexOptions.IgnoreCase)]
    private static partial Regex Title();

    [GeneratedRegex("""<meta(?=[^>]*\bname=["']?theme-color)[^>]*\bcontent=["']([^"']+)""", RegexOptions.IgnoreCase)]
    private static partial Regex ThemeColour();
}
