using System.Globalization;
using Egregore.Authority.Telemetry;
using Egregore.Immunity;
using Egregore.Judges;
using Egregore.Wire;

namespace Egregore.Authority.Sessions;

/// <summary>
/// Who broke the rules, what they bear for it, and how much each player's word weighs. For all rooms of a server. Any
/// thread.
/// </summary>
internal sealed partial class Conduct : IReputationLog
{
    private const int PlayersMax = 10_000;
    private const int IncidentsMax = 50;

    private readonly Lock _lock = new();
    private static readonly TrustOptions Trust = new();
    private readonly TrustBook _trust = new(Trust);
    private readonly PenaltyBook _penalties;
    private readonly Court _court;
    private readonly Dictionary<PeerId, (ulong Chain, uint End, long AtMs)> _proved = [];
    private readonly List<Incident> _incidents = [];
    private int _lastIncident;

    public Conduct(AuthorityOptions options)
    {
        _penalties = new PenaltyBook(new PenaltyOptions { RemovalMinutes = options.RemovalMinutes });
        // Machines accuse by themselves, and a cheat can show its steps to one of them alone: that costs it nothing.
        _court = new Court(_trust, _penalties, new CourtOptions { LapsedHours = 0 });
    }

    /// <summary>The newest incidents, the last one first.</summary>
    public IReadOnlyList<IncidentInfo> Incidents
    {
        get
        {
            lock (_lock)
                return [.. _incidents.Select(incident => incident.Describe()).Reverse()];
        }
    }

    /// <summary>The signed inputs of an incident, as the neighbour sent them; null: there are none.</summary>
    public byte[]? EvidenceOf(int incident)
    {
        lock (_lock)
            return _incidents.Find(one => one.Id == incident)?.Evidence;
    }

    /// <summary>
    /// Records an offence proved by the player's own signature, which the host has verified. Each proof counts once,
    /// regardless of which peer submits it.
    /// </summary>
    /// <param name="player">The signer.</param>
    /// <param name="offence">What it proves.</param>
    /// <param name="signedMs">The time of its last tick.</param>
    /// <param name="evidence">The <see cref="SignedInputs"/>.</param>
    /// <param name="nowMs">The host's clock.</param>
    public void Prove(Session player, Offence offence, long signedMs, byte[] evidence, long nowMs)
    {
        lock (_lock)
        {
            // Stored records have a time in the upper 48 bits.
            if (!TryNote(player.Peer, (ulong)signedMs << 16, 0, nowMs))
                return;
            _version++;
            Tell(player.Peer, isUrgent: true);
            var incident = IncidentOf(player.Peer, player.Name, IncidentBasis.Conviction, nowMs);
            incident.Evidence = evidence;
            incident.Add(IncidentType.Proved, $"a proof, signed by the player: {TextOf(offence)}", nowMs);
            Convict(incident, offence, TextOf(offence), nowMs);
        }
    }

    /// <summary>Records a suspicion without proof, for the operator. The player gets no penalty.</summary>
    public void Suspect(Session player, Offence offence, long nowMs)
    {
        var text = $"truth suspects {TextOf(offence)}";
        lock (_lock)
            IncidentOf(player.Peer, player.Name, IncidentBasis.Indication, nowMs).Add(IncidentType.Seen, text, nowMs);
    }

    /// <summary>Counts a vote or a report against a player. It changes no sanction and no reputation.</summary>
    /// <param name="voter">The accuser.</param>
    /// <param name="accused">The accused player.</param>
    /// <param name="vote">The alleged offence, and a person's reason.</param>
    /// <param name="couldSee">All players who could see it.</param>
    /// <param name="nowMs">The host's clock.</param>
    /// <returns><see cref="CourtStep.Seconded"/> once a third of their weight agrees.</returns>
    public CourtStep Accuse(Session voter, Session accused, Vote vote, IEnumerable<PeerId> couldSee, long nowMs)
    {
        lock (_lock)
        {
            var offence = (Offence)vote.Offence;
            var step = _court.Accuse(voter.Peer, accused.Peer, offence, couldSee, nowMs);
            if (step == CourtStep.Refused || _court.Find(accused.Peer, offence) is not { } round)
                return CourtStep.Refused;
            var incident = IncidentOf(accused.Peer, accused.Name, IncidentBasis.Votes, nowMs);
            var tally =
                $"{round.Voted(yes: true).Count()} of {round.Count} who are near say so, with "
                + $"{Percent(round.YesWeight / (double)round.Weight)} of their weight";
            // Incidents are public, and a reported player must not learn the reporter's name.
            if (offence == Offence.Reported)
                incident.Add(IncidentType.Reported, $"a player reports it: {vote.Reason}; {tally}", nowMs);
            else
                incident.Add(IncidentType.Seen, $"{voter.Name} sees it ({TextOf(offence)}); {tally}", nowMs);
            return step;
        }
    }

    /// <summary>The server has told the neighbours of an accused or sanctioned player to distrust its inputs.</summary>
    public void Corrected(PeerId player, long nowMs)
    {
        lock (_lock)
        {
            if (Latest(player, nowMs) is { } incident && !incident.Has(IncidentType.Corrected))
                incident.Add(IncidentType.Corrected, "its neighbours fall back to the server's copy of it", nowMs);
        }
    }

    /// <summary>The server has seen it itself, often enough to be sure.</summary>
    public Penalty Convict(Session player, Offence offence, long nowMs)
    {
        lock (_lock)
        {
            Tell(player.Peer, isUrgent: true);
            var incident = IncidentOf(player.Peer, player.Name, IncidentBasis.Conviction, nowMs);
            if (!incident.Has(IncidentType.Seen))
                incident.Add(IncidentType.Seen, $"truth sees it ({TextOf(offence)})", nowMs);
            return Convict(incident, offence, TextOf(offence), nowMs);
        }
    }

    /// <summary>The player has moved for another minute without a sanction.</summary>
    public void Saw(PeerId player, long nowMs)
    {
        lock (_lock)
        {
            _trust.Saw(player, nowMs);
            Credited(player, nowMs);
        }
    }

    /// <summary>Others, who have direct links to the player, say so.</summary>
    public void Heard(PeerId witness, PeerId player, long nowMs)
    {
        lock (_lock)
        {
            _trust.Heard(witness, player, nowMs);
            Credited(player, nowMs);
        }
    }

    /// <summary>See <see cref="TrustBook.Snapshot"/>.</summary>
    public TrustSnapshot Snapshot(long nowMs)
    {
        lock (_lock)
            return _trust.Snapshot(nowMs);
    }

    /// <summary>What a player has to bear now; null: nothing.</summary>
    public Penalty? FindPenalty(PeerId player, long nowMs)
    {
        lock (_lock)
            return _penalties.Find(player, nowMs);
    }

    /// <summary>The step of <see cref="FindPenalty"/>.</summary>
    public PenaltyStep? PenaltyOf(PeerId player, long nowMs) => FindPenalty(player, nowMs)?.Step;

    /// <summary>What a player reads who is out; null: the player may come in.</summary>
    public string? TextFor(PeerId player, long nowMs)
    {
        lock (_lock)
        {
            if (_penalties.Find(player, nowMs) is not { Step: PenaltyStep.Removal } penalty)
                return null;
            var minutes = MinutesOf(penalty, nowMs);
            return $"You were removed, because your player did what the rules forbid ({penalty.Reason}). You can come "
                + $"back in {minutes} {(minutes == 1 ? "minute" : "minutes")}. If this is a mistake, tell the "
                + "operator: open /appeal in this tab.";
        }
    }

    private bool TryNote(PeerId player, ulong chain, uint end, long nowMs)
    {
        if (_proved.TryGetValue(player, out var last) && (chain, end).CompareTo((last.Chain, last.End)) <= 0)
            return false;
        if (_proved.Count >= PlayersMax)
            _proved.Remove(_proved.MinBy(known => known.Value.AtMs).Key);
        _proved[player] = (chain, end, nowMs);
        return true;
    }

    private Penalty Convict(Incident incident, Offence offence, string reason, long nowMs)
    {
        var before = _trust.WeightOf(incident.Peer, nowMs);
        var last = _penalties.Find(incident.Peer, nowMs);
        var penalty = _court.Convict(incident.Peer, offence, reason, nowMs);
        if (penalty == last)
            return penalty;
        _version++;
        var after = _trust.WeightOf(incident.Peer, nowMs);
        incident.Add(
            TypeOf(penalty),
            $"{TextOf(penalty.Step)}: {reason}. The weight of the player's word: {Percent(before / 1e6)}, now "
                + Percent(after / 1e6),
            nowMs
        );
        return penalty;
    }

    /// <summary>A player's open incident, or a new one in place of the oldest with the weakest basis.</summary>
    private Incident IncidentOf(PeerId peer, string name, IncidentBasis basis, long nowMs)
    {
        if (Latest(peer, nowMs) is not { } incident)
        {
            if (_incidents.Count == IncidentsMax)
                _incidents.Remove(_incidents.MinBy(other => (other.Basis, other.Id))!);
            _incidents.Add(incident = new Incident(++_lastIncident, peer, name));
        }

        if (basis > incident.Basis)
            incident.Basis = basis;
        return incident;
    }

    private Incident? Latest(PeerId peer, long nowMs) =>
        _incidents.FindLast(incident => incident.Peer == peer && incident.IsOpen(nowMs));

    private static IncidentType TypeOf(Penalty penalty) =>
        penalty.Step == PenaltyStep.Removal ? IncidentType.Removed : IncidentType.Penalty;

    private static int MinutesOf(Penalty penalty, long nowMs) => (int)((penalty.UntilMs - nowMs + 59_999) / 60_000);

    private static string Percent(double share) =>
        (100 * share).ToString(share is > 0 and < 0.01 ? "0.##" : "0", CultureInfo.InvariantCulture) + " %";

    private static string TextOf(Offence offence) =>
        offence switch
        {
            Offence.Movement => "movement that the rules forbid",
            Offence.Pace => "more movement than time",
            Offence.Flood => "too many actions",
            Offence.Equivocation => "other inputs for its peers than for the server",
            Offence.Withholding => "a signature of other inputs than it sent",
            Offence.Delay => "inputs that it holds back",
            Offence.Clairvoyance => "acting on what it cannot see",
            Offence.Reported => "what others report",
            _ => "aim beyond human ability",
        };

    private static string TextOf(PenaltyStep step) =>
        step switch
        {
            PenaltyStep.SoftCorrection => "no direct inputs",
            PenaltyStep.TruthCorrection => "no direct inputs, and a second warning",
            PenaltyStep.NoVote => "no vote",
            _ => "removed",
        };
}
