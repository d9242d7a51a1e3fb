namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>Selects the matches of <c>simulate cheats</c>. An empty list selects all.</summary>
public sealed record CheatsSettings
{
    private static readonly string[] AllLinks = ["off", "on"];

    /// <summary>The names of games.</summary>
    public IReadOnlyList<string> Games { get; init; } = [];

    /// <summary>The names of cheaters. <c>honest</c> is the control, which also runs on a far network.</summary>
    public IReadOnlyList<string> Cheaters { get; init; } = [];

    /// <summary>Direct links: <c>off</c> as in a rated room, <c>on</c> as in a casual one, or both.</summary>
    public IReadOnlyList<string> Links { get; init; } = [];

    /// <summary>
    /// Reads <c>--games</c>, <c>--cheaters</c> and <c>--links</c>, each a comma-separated list of names.
    /// </summary>
    public static bool TryParse(IReadOnlyList<string> arguments, out CheatsSettings settings, out string error)
    {
        settings = new CheatsSettings();
        for (var i = 0; i < arguments.Count; i += 2)
        {
            var names = (i + 1 < arguments.Count ? arguments[i + 1] : "").Split(',');
            var (changed, known) = arguments[i] switch
            {
                "--games" => (settings with { Games = names }, Contest.All.Select(game => game.Name)),
                "--cheaters" => (settings with { Cheaters = names }, Cheater.All.Select(cheater => cheater.Name)),
                "--links" => (settings with { Links = names }, AllLinks),
                _ => (null, []),
            };
            if (changed is null || names.Except(known).Any())
            {
                error = changed is null
                    ? $"{arguments[i]} is not an option of simulate cheats; use --games, --cheaters or --links"
                    : $"{arguments[i]} takes one or more of {string.Join(',', known)}";
                return false;
            }

            settings = changed;
        }

        error = "";
        return true;
    }

    /// <summary>Plays every selected pairing with one seed.</summary>
    public CheatsResult Run(ulong seed, CancellationToken cancel = default)
    {
        var result = new CheatsResult();
        foreach (var pairing in Pairings().Distinct())
        {
            cancel.ThrowIfCancellationRequested();
            result.Pairs.Add((pairing, pairing.Play(seed)));
        }

        return result;
    }

    private IEnumerable<Pairing> Pairings() =>
        from cheater in Cheater.All
        where Selects(Cheaters, cheater.Name)
        from isFar in (bool[])(cheater == Cheater.Honest ? [false, true] : [false])
        from game in Contest.All
        where Selects(Games, game.Name) && (cheater.Game ?? game.Name) == game.Name
        where cheater.Netcode is null || cheater.Netcode == Contest.NetcodeOf(game.Name)
        from links in AllLinks
        where Selects(Links, links)
        let casual = new Pairing(game.Name, HasLinks: true, cheater, isFar)
        select links == "on" ? casual : casual.Rated();

    private static bool Selects(IReadOnlyList<string> names, string name) => names.Count == 0 || names.Contains(name);
}
