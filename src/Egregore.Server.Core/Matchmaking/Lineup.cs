namespace Egregore.Server.Core.Matchmaking;

/// <summary>A party that is ready in this round.</summary>
internal sealed class Candidate(SearchParty party, double skill, long sinceMs, double window)
{
    public SearchParty Party => party;

    public int Size { get; } = party.Size;

    /// <summary>The mean skill of its members.</summary>
    public double Skill => skill;

    /// <summary>When its last member began to search.</summary>
    public long SinceMs => sinceMs;

    /// <summary>The largest difference in skill that it accepts now.</summary>
    public double Window => window;

    /// <summary>Its index among the candidates of its size.</summary>
    public int Index { get; set; }

    public bool IsTaken { get; set; }

    /// <summary>Its team in the lineup that it was added to last.</summary>
    public int Team { get; set; }
}

/// <summary>The parties of one match, and their teams.</summary>
/// <param name="teams">The number of teams.</param>
/// <param name="teamSize">The number of seats per team.</param>
internal sealed class Lineup(int teams, int teamSize)
{
    private const int SwapsMax = 16;

    private readonly List<Candidate> _sorted = [];
    private readonly List<int> _teams = [];
    private readonly double[] _skills = new double[teams];
    private int[] _free = new int[teams];
    private int[] _trial = new int[teams];
    private bool _isRunning;

    public List<Candidate> Parties { get; } = [];

    /// <summary>The free seats of all teams.</summary>
    public int Free { get; private set; }

    /// <summary>Whether no team has two players more than another.</summary>
    public bool IsEven => _free.Max() - _free.Min() <= 1;

    /// <summary>Clears the lineup.</summary>
    /// <param name="free">The free seats of each team in a running match; empty for a new match.</param>
    public void Reset(ReadOnlySpan<int> free)
    {
        Parties.Clear();
        _isRunning = !free.IsEmpty;
        Array.Fill(_free, teamSize);
        free.CopyTo(_free);
        Free = _free.Sum();
    }

    public bool TryAdd(Candidate party)
    {
        // A running match stays even. A new one is packed tightly, so that large parties still fit.
        var team = _isRunning ? Emptiest(_free) : Fullest(_free, party.Size);
        Parties.Add(party);
        if (team >= 0 && _free[team] >= party.Size)
        {
            _free[party.Team = team] -= party.Size;
        }
        else if (_isRunning || !TryAssign(isSpread: false))
        {
            Parties.RemoveAt(Parties.Count - 1);
            return false;
        }

        Free -= party.Size;
        return true;
    }

    /// <summary>Makes the teams of a new match as equal as it can: in size first, and then in skill.</summary>
    public void Balance()
    {
        if (teams == 1)
            return;
        TryAssign(isSpread: true);
        for (var i = 0; i < SwapsMax && TrySwap(); i++) { }
    }

    private static int Emptiest(int[] free) => Array.IndexOf(free, free.Max());

    private static int Fullest(int[] free, int size)
    {
        var best = -1;
        for (var team = 0; team < free.Length; team++)
        {
            if (free[team] >= size && (best < 0 || free[team] < free[best]))
                best = team;
        }

        return best;
    }

    /// <summary>Reassigns all parties, the largest first. Changes nothing if one of them does not fit.</summary>
    private bool TryAssign(bool isSpread)
    {
        _sorted.Clear();
        _sorted.AddRange(Parties);
        _sorted.Sort(static (one, other) => (other.Size, other.Skill).CompareTo((one.Size, one.Skill)));
        _teams.Clear();
        Array.Fill(_trial, teamSize);
        foreach (var party in _sorted)
        {
            var team = isSpread ? Emptiest(_trial) : Fullest(_trial, party.Size);
            if (team < 0 || _trial[team] < party.Size)
                return false;
            _trial[team] -= party.Size;
            _teams.Add(team);
        }

        for (var i = 0; i < _sorted.Count; i++)
            _sorted[i].Team = _teams[i];
        (_free, _trial) = (_trial, _free);
        return true;
    }

    /// <summary>Swaps the two parties of equal size that bring the strongest and the weakest team closest.</summary>
    private bool TrySwap()
    {
        Array.Clear(_skills);
        foreach (var party in Parties)
            _skills[party.Team] += party.Skill * party.Size;
        var (strong, weak) = (Array.IndexOf(_skills, _skills.Max()), Array.IndexOf(_skills, _skills.Min()));
        var gap = _skills[strong] - _skills[weak];
        (double Gap, Candidate? One, Candidate? Other) best = (gap, null, null);
        foreach (var one in Parties)
        {
            for (var i = 0; one.Team == strong && i < Parties.Count; i++)
            {
                var other = Parties[i];
                var after = Math.Abs(gap - (2 * one.Size * (one.Skill - other.Skill)));
                if (other.Team == weak && other.Size == one.Size && after < best.Gap)
                    best = (after, one, other);
            }
        }

        if (best.One is null)
            return false;
        (best.One.Team, best.Other!.Team) = (weak, strong);
        return true;
    }
}
