using System.Text;
using Microsoft.CodeAnalysis.CSharp;

namespace Egregore.Generator.Game;

/// <summary>How names in a game's code become names of tables, reducers and fields.</summary>
internal static class GameNames
{
    /// <summary>The longest registered name of a table or reducer.</summary>
    public const int LengthMax = 48;

    /// <summary>The suffix of the table that holds a method's arguments.</summary>
    public const string ArgumentsSuffix = "Args";

    /// <summary>The suffix of the table that holds a method's return value.</summary>
    public const string ResultSuffix = "Result";

    /// <summary>The names that the engine registers in every game.</summary>
    public static readonly string[] Reserved =
    [
        "kept_places",
        "keep_place",
        "kept_names",
        "kept_name_lists",
        "keep_name",
        "leaderboard_views",
        "watch_leaderboard",
        "kept_match",
        "keep_match",
        "kept_room",
        "kept_saves",
        "kept_drops",
        "kept_mutes",
        "kept_spectators",
        "kept_bans",
        "kept_bots",
        "kept_accounts",
        "keep_account",
        "cross_area",
        "notice_sanction",
    ];

    private static readonly string[] SibilantEndings = ["s", "x", "z", "ch", "sh"];

    /// <summary><c>HighScores</c> becomes <c>high_scores</c>, and <c>HTTPPort</c> <c>http_port</c>.</summary>
    public static string Snake(string name)
    {
        var text = new StringBuilder();
        for (var i = 0; i < name.Length; i++)
        {
            var begins =
                i > 0
                && char.IsUpper(name[i])
                && (!char.IsUpper(name[i - 1]) || (i + 1 < name.Length && char.IsLower(name[i + 1])));
            if (begins && name[i - 1] != '_')
            {
                text.Append('_');
            }
            text.Append(char.ToLowerInvariant(name[i]));
        }
        return text.ToString();
    }

    /// <summary><c>playerName</c> becomes <c>PlayerName</c>.</summary>
    public static string Pascal(string name) => char.ToUpperInvariant(name[0]) + name.Substring(1);

    /// <summary><c>Coin</c>, <c>Box</c>, <c>City</c> become <c>Coins</c>, <c>Boxes</c>, <c>Cities</c>.</summary>
    public static string Plural(string name)
    {
        var lower = name.ToLowerInvariant();
        if (SibilantEndings.Any(end => lower.EndsWith(end, StringComparison.Ordinal)))
        {
            return name + "es";
        }
        return
            lower.EndsWith("y", StringComparison.Ordinal)
            && lower.Length > 1
            && !"aeiou".Contains(lower[lower.Length - 2])
            ? name.Substring(0, name.Length - 1) + "ies"
            : name + "s";
    }

    /// <summary>Returns why a name is invalid for a field, table or reducer; null if it is valid.</summary>
    public static string? Refusal(string name) =>
        !SyntaxFacts.IsValidIdentifier(name)
        || !name.All(c => c is (>= 'a' and <= 'z') or (>= 'A' and <= 'Z') or (>= '0' and <= '9'))
            ? $"'{name}' is not a valid name: use only ASCII letters and digits, and start with a letter"
        : name is "Schema" or "schema" ? $"{name} is a reserved member of every row: choose another name"
        : SyntaxFacts.GetKeywordKind(name) != SyntaxKind.None ? $"{name} is a C# keyword: choose another name"
        : Snake(name).Length > LengthMax
            ? $"the name {name} is too long: {Snake(name)} has {Snake(name).Length} characters, "
                + $"but the limit is {LengthMax}"
        : null;
}
