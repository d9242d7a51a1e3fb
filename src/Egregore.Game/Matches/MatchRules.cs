namespace Egregore;

/// <summary>
/// The match that a player waits for, as the game's <c>OnMatch</c> returns it. Players are matched only if they have
/// equal room options and equal rules, apart from <see cref="Skill"/>.
/// </summary>
public sealed record MatchRules
{
    /// <summary>
    /// The number of players in a full match, a multiple of <see cref="Teams"/>. Default: the game's PlayersMax.
    /// </summary>
    public int? Players { get; init; }

    /// <summary>
    /// The fewest players with which a match starts after <see cref="FillSeconds"/>. Default: <see cref="Players"/>.
    /// </summary>
    public int? PlayersMin { get; init; }

    /// <summary>How long a player waits for a full match, 0 to 3,600 seconds. Default 10.</summary>
    public double FillSeconds { get; init; } = 10;

    /// <summary>The number of teams, all of the same size. A party is always on one team. Default 1.</summary>
    public int Teams { get; init; } = 1;

    /// <summary>
    /// The player's skill in any unit, such as <see cref="Rating.Mu"/>. Read it from a table, never from the options,
    /// which the client chooses. A party has the mean of its members. Default 0.
    /// </summary>
    public double Skill { get; init; }

    /// <summary>The largest difference in skill that a player accepts at first. Default: any.</summary>
    public double SkillWindow { get; init; } = double.PositiveInfinity;

    /// <summary>How much that window widens in each second of waiting. Default 0.</summary>
    public double SkillWindowPerSecond { get; init; }

    /// <summary>The maximum width of the skill window. Default: none.</summary>
    public double SkillWindowMax { get; init; } = double.PositiveInfinity;

    /// <summary>
    /// Separates players by a criterion that the server chooses, such as a league. At most 64 characters.
    /// </summary>
    public string Pool { get; init; } = "";

    /// <summary>Whether waiting players take the free seats of a running match that is not locked.</summary>
    public bool Backfill { get; init; }

    /// <summary>
    /// Whether anybody who knows the room's code may take a free seat, without <c>OnMatch</c>. It cannot be used with
    /// teams.
    /// </summary>
    public bool AllowInvites { get; init; }

    /// <summary>
    /// Whether it is a <see cref="RatedMatches">rated match</see>, whose players and teams are fixed. It cannot be used
    /// with <see cref="Backfill"/> or <see cref="AllowInvites"/>, or with options that the game's <c>RatedOptions</c>
    /// lacks. A party needs <see cref="Teams"/>.
    /// </summary>
    public bool Rated { get; init; }

    /// <summary>The time after which a search fails, 1 to 3,600 seconds. Default 120.</summary>
    public double TimeoutSeconds { get; init; } = 120;

    /// <exception cref="InvalidOperationException">A rule is out of its bounds.</exception>
    internal MatchTerms ToTerms(byte[] options, int roomPlayersMax)
    {
        var players = Players ?? roomPlayersMax;
        var playersMin = PlayersMin ?? players;
        Require(players >= 1 && players <= roomPlayersMax, nameof(Players), players, $"1 to {roomPlayersMax}");
        Require(playersMin >= 1 && playersMin <= players, nameof(PlayersMin), playersMin, $"1 to {players}");
        Require(Teams >= 1 && players % Teams == 0, nameof(Teams), Teams, $"a divisor of {players}");
        Require(FillSeconds is >= 0 and <= 3_600, nameof(FillSeconds), FillSeconds, "0 to 3,600");
        Require(TimeoutSeconds is >= 1 and <= 3_600, nameof(TimeoutSeconds), TimeoutSeconds, "1 to 3,600");
        Require(Math.Abs(Skill) <= 1e15, nameof(Skill), Skill, "a number between -1e15 and 1e15");
        Require(SkillWindow >= 0, nameof(SkillWindow), SkillWindow, "at least 0");
        Require(SkillWindowMax >= SkillWindow, nameof(SkillWindowMax), SkillWindowMax, "at least SkillWindow");
        var growth = SkillWindowPerSecond;
        Require(growth >= 0 && double.IsFinite(growth), nameof(SkillWindowPerSecond), growth, "at least 0, and finite");
        Require(Pool is { Length: <= 64 }, nameof(Pool), Pool, "a string of at most 64 characters");
        Require(!AllowInvites || Teams == 1, nameof(AllowInvites), AllowInvites, "false in a match with teams");
        Require(!Rated || !(Backfill || AllowInvites), nameof(Rated), Rated, "false with Backfill or AllowInvites");
        Require(!Rated || playersMin >= 2, nameof(PlayersMin), playersMin, "at least 2 in a rated match");
        return new MatchTerms
        {
            Options = options,
            Pool = Pool,
            PlayersMin = playersMin,
            PlayersMax = players,
            Teams = Teams,
            FillMs = (int)(FillSeconds * 1_000),
            TimeoutMs = (int)(TimeoutSeconds * 1_000),
            Backfill = Backfill,
            AllowInvites = AllowInvites,
            Window = SkillWindow,
            WindowPerSecond = growth,
            WindowMax = SkillWindowMax,
            Skill = Skill,
            Rated = Rated,
        };
    }

    private static void Require(bool holds, string name, object? value, string rule)
    {
        if (!holds)
            throw new InvalidOperationException($"OnMatch returned {name} = {value}; it must be {rule}.");
    }
}

/// <summary>Friends who search together. Each of them passes the same code and size.</summary>
/// <param name="Code">
/// A secret that they share, 8 to 64 characters, such as the code of the private room in which they have met.
/// </param>
/// <param name="Size">The seats of all members. The search begins when all of them have requested it.</param>
public sealed record MatchParty(string Code, int Size);

/// <summary>A player that matchmaking has placed in this room.</summary>
/// <param name="Player">Its id.</param>
/// <param name="Team">Its zero-based team number.</param>
/// <param name="HasJoined">False while its seat is only reserved. It stays true when the player leaves.</param>
public readonly record struct MatchedPlayer(PeerId Player, int Team, bool HasJoined);
