using Egregore.World.Zones;

namespace Egregore.Server.Core.Lifecycle;

/// <summary>The rules for the names and codes of rooms.</summary>
/// <remarks>
/// A room's name determines its kind: <c>p-…</c> is private (reachable only by its code), <c>m-…</c> is a match
/// (which ends once it is empty), and any other room is public and stored. The server generates the names
/// <c>r-CODE</c>.
/// The room of a platform's instance is private too; see <see cref="Identity.InstanceRooms"/>.
/// </remarks>
internal static class RoomNames
{
    public const int LengthMax = 32;
    private const string PrivatePrefix = RoomSetup.PrivatePrefix;
    private const string MatchPrefix = RoomSetup.MatchPrefix;
    private const string PublicPrefix = "r-";
    private const int CodeLength = 10;

    // Codes omit characters that look alike.
    private const string CodeDigits = "23456789";
    private const string CodeLetters = CodeDigits + "abcdefghjkmnpqrstuvwxyz";

    /// <summary>Whether only the server may create rooms with such a name.</summary>
    public static bool IsReservedName(string name) =>
        name.StartsWith(PrivatePrefix, StringComparison.Ordinal)
        || IsForMatch(name)
        || IsZone(name)
        || (name.StartsWith(PublicPrefix, StringComparison.Ordinal) && IsCode(name[PublicPrefix.Length..]));

    /// <summary>Whether a room's name may be shown to strangers. A mistyped private code may not.</summary>
    public static bool IsListed(string name) => !IsPrivate(name) && !IsForMatch(name) && !IsZone(name) && !IsCode(name);

    /// <summary>The private code that a name would be if the player left out its prefix; null: none.</summary>
    public static string? AsPrivateCode(string name) => IsCode(name) ? PrivatePrefix + name : null;

    /// <summary>A code that nobody can guess.</summary>
    /// <param name="isPrivate">Whether the room is private.</param>
    /// <param name="region">The region that it is in; null for a game without regions.</param>
    /// <param name="random">The server's source of randomness.</param>
    public static string NewName(bool isPrivate, string? region, RandomSource random) =>
        Code(isPrivate ? PrivatePrefix : PublicPrefix, region, random);

    /// <summary>An unguessable name for a match.</summary>
    public static string NewMatchName(string? region, RandomSource random) => Code(MatchPrefix, region, random);

    /// <summary>The region of a code, with or without its prefix. Empty if it has none; null for a name.</summary>
    public static string? RegionOfCode(string name)
    {
        var code = IsReservedName(name) && !IsZone(name) ? name[PrivatePrefix.Length..] : name;
        return IsCode(code) ? code[CodeLength..].TrimStart('-')
            : IsReservedName(name) ? ""
            : null;
    }

    /// <summary>Names and codes are typed by hand, so case and surrounding spaces do not count.</summary>
    public static string Normalize(string name) => name.Trim().ToLowerInvariant();

    /// <summary>
    /// Lower-case letters, digits and hyphens. A room is a folder, so the names of Windows' devices are refused. That
    /// holds on every system, so that a data folder can move between them.
    /// </summary>
    public static bool IsName(string name) =>
        name.Length is > 0 and <= LengthMax
        && name.All(c => c is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-')
        && name is not ("con" or "prn" or "aux" or "nul")
        && name is not [.. ("com" or "lpt"), >= '0' and <= '9'];

    /// <summary>Whether a name belongs to a zone of the main world instead of a room.</summary>
    public static bool IsZone(string name) => ZoneId.TryParse(name, out _);

    public static bool IsPrivate(string name) => RoomSetup.IsPrivateName(name);

    public static bool IsForMatch(string name) => name.StartsWith(MatchPrefix, StringComparison.Ordinal);

    private static bool IsCode(string text) =>
        text.Length >= CodeLength
        && char.IsAsciiDigit(text[0])
        && text[..CodeLength].All(CodeLetters.Contains)
        && text[CodeLength..] is "" or ['-', >= 'a' and <= 'z', ..];

    private static string Code(string prefix, string? region, RandomSource random) =>
        prefix
        + CodeDigits[random.Next(CodeDigits.Length)]
        + string.Concat(Enumerable.Range(1, CodeLength - 1).Select(_ => CodeLetters[random.Next(CodeLetters.Length)]))
        + (region is null ? "" : $"-{region}");
}
