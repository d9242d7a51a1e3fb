using Egregore.Immunity;
using Egregore.Immunity.Votes;
using Egregore.Wire;

namespace Egregore.Judges;

/// <summary>What became of an accusation or a vote.</summary>
public enum CourtStep : byte
{
    /// <summary>It does not count: not a voter, voted already, accused too often, or too many rounds.</summary>
    Refused = 0,

    /// <summary>It counts; nothing else follows yet.</summary>
    Counted,

    /// <summary>A third of the weight agrees: the host calls <see cref="Court.Summon"/>.</summary>
    Seconded,

    /// <summary>The round is over, and the player has a penalty.</summary>
    Convicted,

    /// <summary>The round is over without one.</summary>
    Closed,
}

/// <summary>
/// Decides what cannot be proved. An accusation is the first vote of a round. When a third of the weight that could see
/// the player agrees, others are drawn to watch and vote as well; two thirds of all of them convict. The side that was
/// wrong loses reputation.
/// </summary>
/// <remarks>Truth has one; in a world without a server, every peer counts the votes for itself. One thread.</remarks>
public sealed class Court(TrustBook trust, PenaltyBook penalties, CourtOptions options)
{
    private const long HourMs = 3_600_000;

    private readonly Dictionary<(PeerId Accused, Offence Offence), Round> _rounds = [];
    private readonly Dictionary<PeerId, int> _accusations = [];
    private long _accusationsHour;

    /// <summary>Rounds that are open.</summary>
    public int Count => _rounds.Count;

    /// <summary>How a round stands; null: there is none.</summary>
    public VoteRound? Find(PeerId accused, Offence offence) => _rounds.GetValueOrDefault((accused, offence))?.Votes;

    /// <summary>Records a player's accusation of another player.</summary>
    /// <param name="accuser">The accusing player.</param>
    /// <param name="accused">The accused player.</param>
    /// <param name="offence">The alleged offence.</param>
    /// <param name="couldSee">All players who could see it, as the host knows; read when a round begins.</param>
    /// <param name="nowMs">The host's clock.</param>
    public CourtStep Accuse(PeerId accuser, PeerId accused, Offence offence, IEnumerable<PeerId> couldSee, long nowMs)
    {
        Tick(nowMs);
        if (accuser == accused || !MayAccuse(accuser, nowMs))
            return CourtStep.Refused;
        var isNew = !_rounds.ContainsKey((accused, offence));
        if (isNew)
        {
            if (_rounds.Count >= options.RoundsMax)
                return CourtStep.Refused;
            var voters = Weigh(couldSee, accused, nowMs);
            _rounds.Add((accused, offence), new Round(voters, nowMs + (options.SecondSeconds * 1_000L)));
        }

        var step = Vote(accuser, accused, offence, guilty: true, nowMs);
        if (step != CourtStep.Refused)
            _accusations[accuser] = _accusations.GetValueOrDefault(accuser) + 1;
        else if (isNew)
            _rounds.Remove((accused, offence));
        return step;
    }

    /// <summary>
    /// The vote begins: the host asks all voters, shows the player's movement to the jurors, and tells the player.
    /// </summary>
    /// <param name="accused">Whose round was <see cref="CourtStep.Seconded"/>.</param>
    /// <param name="offence">What for.</param>
    /// <param name="jurors">Drawn at random by the host, so that nobody can choose who judges them.</param>
    /// <param name="nowMs">The host's clock.</param>
    /// <returns>The voters; none: too few, or of too little weight, so the host has to look for itself.</returns>
    public IReadOnlyList<PeerId> Summon(PeerId accused, Offence offence, IEnumerable<PeerId> jurors, long nowMs)
    {
        if (!_rounds.TryGetValue((accused, offence), out var round))
            return [];
        round.Votes.Add(Weigh(jurors, accused, nowMs));
        round.IsCalled = true;
        round.EndsMs = nowMs + (options.VoteSeconds * 1_000L);
        if (round.Votes.Count >= options.VotersMin && round.Votes.Weight >= options.WeightMin)
            return [.. round.Votes.Voters];
        _rounds.Remove((accused, offence));
        return [];
    }

    /// <summary>Somebody says what it saw.</summary>
    public CourtStep Vote(PeerId voter, PeerId accused, Offence offence, bool guilty, long nowMs)
    {
        if (!_rounds.TryGetValue((accused, offence), out var round) || !round.Votes.TryVote(voter, guilty))
            return CourtStep.Refused;
        if (!round.IsCalled)
            return round.Votes.IsSeconded ? CourtStep.Seconded : CourtStep.Counted;
        if (round.Votes.Outcome == RoundOutcome.Open)
            return CourtStep.Counted;
        Close(accused, offence, round, nowMs);
        return round.Votes.Outcome == RoundOutcome.Yes ? CourtStep.Convicted : CourtStep.Closed;
    }

    /// <summary>Something was proved, by the player's signature or by truth's own eyes: no vote is needed.</summary>
    public Penalty Convict(PeerId peer, Offence offence, string reason, long nowMs)
    {
        // The player's accusers were right, whichever offence they named.
        foreach (var accused in Enum.GetValues<Offence>())
        {
            if (_rounds.Remove((peer, accused), out var round))
                Forgive(round.Votes.Voted(yes: true));
        }

        trust.Lose(peer, options.GuiltyHours, nowMs);
        return penalties.Punish(peer, offence, reason, nowMs);
    }

    /// <summary>Ends the rounds whose time is over.</summary>
    public void Tick(long nowMs)
    {
        if (_rounds.Count == 0)
            return;
        var over = _rounds.Where(entry => nowMs >= entry.Value.EndsMs).OrderBy(entry => entry.Key).ToArray();
        foreach (((var accused, var offence), var round) in over)
            Close(accused, offence, round, nowMs);
    }

    private void Close(PeerId accused, Offence offence, Round round, long nowMs)
    {
        _rounds.Remove((accused, offence));
        // Without jurors nothing is decided: the accuser may be all who could see the player.
        var outcome = round.IsCalled ? round.Votes.Outcome : RoundOutcome.Open;
        if (!round.IsCalled && !round.Votes.IsSeconded)
            Charge(round.Votes.Voted(yes: true), options.LapsedHours, nowMs);
        else if (outcome is RoundOutcome.Yes or RoundOutcome.No)
            Charge(round.Votes.Voted(yes: outcome == RoundOutcome.No), options.WrongHours, nowMs);
        if (outcome != RoundOutcome.Yes)
            return;

        Forgive(round.Votes.Voted(yes: true));
        Convict(accused, offence, "Two thirds of the players who could see you agree.", nowMs);
    }

    /// <summary>An accusation that proved right does not count against the accuser's number of them.</summary>
    private void Forgive(IEnumerable<PeerId> accusers)
    {
        foreach (var accuser in accusers)
        {
            if (_accusations.TryGetValue(accuser, out var count) && count > 0)
                _accusations[accuser] = count - 1;
        }
    }

    private void Charge(IEnumerable<PeerId> peers, double hours, long nowMs)
    {
        foreach (var peer in peers)
            trust.Lose(peer, hours, nowMs);
    }

    private IEnumerable<(PeerId, int)> Weigh(IEnumerable<PeerId> voters, PeerId accused, long nowMs) =>
        voters
            .Where(peer => peer != accused && !HasNoVote(peer, nowMs))
            .Select(peer => (peer, trust.WeightOf(peer, nowMs)));

    private bool HasNoVote(PeerId peer, long nowMs) => penalties.Find(peer, nowMs) is { Step: >= PenaltyStep.NoVote };

    private bool MayAccuse(PeerId accuser, long nowMs)
    {
        if (nowMs / HourMs != _accusationsHour)
        {
            _accusationsHour = nowMs / HourMs;
            _accusations.Clear();
        }

        return _accusations.GetValueOrDefault(accuser) < options.AccusationsPerHour && !HasNoVote(accuser, nowMs);
    }

    private sealed class Round(IEnumerable<(PeerId, int)> voters, long endsMs)
    {
        public VoteRound Votes { get; } = new(voters);

        public long EndsMs { get; set; } = endsMs;

        public bool IsCalled { get; set; }
    }
}
