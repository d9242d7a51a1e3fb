namespace DoodlePage;

/// <summary>Players read and type the private room "p-7km2qx4hna" as "7KM2Q X4HNA".</summary>
internal static class RoomCode
{
    private const string Prefix = "p-";
    private const int GroupLength = 5;

    public static string Format(string room) => room[Prefix.Length..].Insert(GroupLength, " ").ToUpperInvariant();

    public static string Parse(string code) =>
        Prefix + string.Concat(code.Where(char.IsAsciiLetterOrDigit)).ToLowerInvariant();
}
