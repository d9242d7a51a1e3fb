using System.Globalization;
using Egregore.Protocol;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.World.Immunity;

namespace Egregore.Server.Core.Immunity;

/// <summary>
/// The immune system's records for all worlds of a server: reputations, votes, penalties, appeals, and the incidents
/// that the console shows. Thread-safe.
/// </summary>
internal sealed partial class ReputationService : IReputationLog
{
    private const int PlayersMax = 10_000;
    private const int IncidentsMax = 50;

    /// <summary>The hours of fair play that one conviction outweighs.</summary>
    private const int ConvictionHours = 20;

    private readonly Lock _lock = new();
    private readonly ReputationTable _reputations = new();
    private readonly PenaltyTable _penalties;
    private readonly Accusations _accusations;
    private readonly Dictionary<PeerId, LastProof> _proofs = [];
    private readonly List<Incident> _incidents = [];
    private int _lastIncident;

    public ReputationService(AuthorityOptions options)
    {
        _penalties = new PenaltyTable(options.RemovalMinutes);
        _accusations = new Accusations(_reputations, _penalties);
    }

    /// <summary>Recent incidents, newest first.</summary>
    public IReadOnlyList<IncidentInfo> Incidents
    {
        get
        {
            lock (_lock)
                return [.. _incidents.Select(incident => incident.Describe()).Reverse()];
        }
    }

    /// <summary>The signed inputs of an incident, as the neighbour sent them; null: there are none.</summary>
    /// <param name="incident">Its id.</param>
    /// <param name="player">If not null, the incident must be this player's: each node has its own ids.</param>
    public byte[]? EvidenceOf(int incident, string? player = null)
    {
        lock (_lock)
            return _incidents.Find(one => one.Id == incident && (player is null || player == $"{one.Peer}"))?.Evidence;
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
            if (!TryAddProof(player.Peer, new LastProof((ulong)signedMs << 16, nowMs)))
                return;
            OnUrgentChange(player.Peer);
            var incident = IncidentOf(player.Peer, player.Name, IncidentBasis.Conviction, nowMs);
            incident.Evidence = evidence;
            incident.Add(IncidentType.Proved, $"proved by the player's signature: {TextOf(offence)}", nowMs);
            Convict(incident, offence, TextOf(offence), nowMs);
        }
    }

    /// <summary>Records a suspicion without proof, for the operator. The player gets no penalty.</summary>
    public void Suspect(Session player, Offence offence, long nowMs)
    {
        var text = $"the server suspects {TextOf(offence)}";
        lock (_lock)
            IncidentOf(player.Peer, player.Name, IncidentBasis.Indication, nowMs).Add(IncidentType.Seen, text, nowMs);
    }

    /// <summary>Counts a vote or a report against a player. It changes no sanction and no reputation.</summary>
    /// <param name="voter">The accuser.</param>
    /// <param name="accused">The accused player.</param>
    /// <param name="vote">The alleged offence, and the reason that the reporter entered.</param>
    /// <param name="couldSee">All players who could see it.</param>
    /// <param name="nowMs">The host's clock.</param>
    /// <returns>The round in which the vote counts; null if it does not count.</returns>
    public VoteRound? Accuse(Session voter, Session accused, Vote vote, IEnumerable<PeerId> couldSee, long nowMs)
    {
        lock (_lock)
        {
            var offence = (Offence)vote.Offence;
            if (_accusations.Add(voter.Peer, accused.Peer, offence, couldSee, nowMs) is not { } round)
                return null;
            var incident = IncidentOf(accused.Peer, accused.Name, IncidentBasis.Votes, nowMs);
            var tally =
                $"{round.Voted(yes: true).Count()} of {round.Count} nearby players agree, with "
                + $"{Percent(round.YesWeight / (double)round.Weight)} of the voting weight";
            // Incidents are public, and a reported player must not learn the reporter's name.
            if (offence == Offence.Reported)
                incident.Add(IncidentType.Reported, $"reported by a player: {vote.Reason}; {tally}", nowMs);
            else
                incident.Add(IncidentType.Seen, $"{voter.Name} observed {TextOf(offence)}; {tally}", nowMs);
            return round;
        }
    }

    /// <summary>
    /// Records that the server has told the neighbours of an accused or sanctioned player to distrust its inputs.
    /// </summary>
    public void Corrected(PeerId player, long nowMs)
    {
        lock (_lock)
        {
            if (Latest(player, nowMs) is { } incident && !incident.Has(IncidentType.Corrected))
                incident.Add(IncidentType.Corrected, "neighbours now use the server's state for this player", nowMs);
        }
    }

    /// <summary>Records an offence that the server has observed itself, often enough to be sure.</summary>
    public Penalty Convict(Session player, Offence offence, long nowMs)
    {
        lock (_lock)
        {
            var incident = IncidentOf(player.Peer, player.Name, IncidentBasis.Conviction, nowMs);
            if (!incident.Has(IncidentType.Seen))
                incident.Add(IncidentType.Seen, $"the server observed {TextOf(offence)}", nowMs);
            return Convict(incident, offence, TextOf(offence), nowMs);
        }
    }

    /// <summary>Records that the player has moved for another minute without a sanction.</summary>
    public void RecordPlay(PeerId player, long nowMs)
    {
        lock (_lock)
        {
            _reputations.Credit(player, nowMs);
            OnCredited(player, nowMs);
        }
    }

    /// <summary>Records that a witness has a direct link to the player and reports no fault.</summary>
    public void RecordWitness(PeerId witness, PeerId player, long nowMs)
    {
        lock (_lock)
        {
            _reputations.Attest(witness, player, nowMs);
            OnCredited(player, nowMs);
        }
    }

    /// <summary>See <see cref="ReputationTable.Snapshot"/>.</summary>
    public TrustSnapshot Snapshot(long nowMs)
    {
        lock (_lock)
            return _reputations.Snapshot(nowMs);
    }

    /// <summary>See <see cref="ReputationTable.TrustOf"/>.</summary>
    public TrustPosterior TrustOf(PeerId player, long nowMs)
    {
        lock (_lock)
            return _reputations.TrustOf(player, nowMs);
    }

    /// <summary>A player's current penalty, or null.</summary>
    public Penalty? FindPenalty(PeerId player, long nowMs)
    {
        lock (_lock)
            return _penalties.Find(player, nowMs);
    }

    /// <summary>The step of <see cref="FindPenalty"/>.</summary>
    public PenaltyStep? PenaltyOf(PeerId player, long nowMs) => FindPenalty(player, nowMs)?.Step;

    /// <summary>The message for a removed player; null if the player may join.</summary>
    public string? TextFor(PeerId player, long nowMs)
    {
        lock (_lock)
        {
            if (_penalties.Find(player, nowMs) is not { Step: PenaltyStep.Removal } penalty)
                return null;
            var minutes = MinutesOf(penalty, nowMs);
            return $"You were removed for breaking the rules ({penalty.Reason}). You can come "
                + $"back in {minutes} {(minutes == 1 ? "minute" : "minutes")}. If this is a mistake, tell the "
                + "operator: open /appeal in this tab.";
        }
    }

    private bool TryAddProof(PeerId player, LastProof proof)
    {
        if (_proofs.TryGetValue(player, out var last) && proof.Time <= last.Time)
        {
            return false;
        }

        if (_proofs.Count >= PlayersMax)
            _proofs.Remove(_proofs.MinBy(known => known.Value.ReceivedMs).Key);
        _proofs[player] = proof;
        return true;
    }

    private Penalty Convict(Incident incident, Offence offence, string reason, long nowMs)
    {
        var before = _reputations.TrustOf(incident.Peer, nowMs).Mean;
        var last = _penalties.Find(incident.Peer, nowMs);
        _accusations.OnConvicted(incident.Peer);
        _reputations.Charge(incident.Peer, ConvictionHours, nowMs);
        var penalty = _penalties.Punish(incident.Peer, offence, reason, nowMs);
        OnUrgentChange(incident.Peer);
        if (penalty == last)
            return penalty;
        var (from, to) = (Percent(before), Percent(_reputations.TrustOf(incident.Peer, nowMs).Mean));
        var change = from == to ? "" : $". Trust fell from {from} to {to}";
        incident.Add(TypeOf(penalty), $"{TextOf(penalty.Step)}: {reason}{change}", nowMs);
        return penalty;
    }

    /// <summary>Finds or opens a player's incident. A full list evicts the oldest with the weakest basis.</summary>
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

    public static string TextOf(Offence offence) =>
        offence switch
        {
            Offence.Movement => "illegal movement",
            Offence.Pace => "inputs faster than the tick rate",
            Offence.Flood => "too many reducer calls",
            Offence.Equivocation => "different inputs sent to peers and to the server",
            Offence.Withholding => "a signature that does not match the inputs sent",
            Offence.Clairvoyance => "use of hidden information",
            Offence.Reported => "behaviour reported by other players",
            _ => "aim beyond human ability",
        };

    private static string TextOf(PenaltyStep step) =>
        step switch
        {
            PenaltyStep.SoftCorrection => "peer-to-peer inputs disabled",
            PenaltyStep.SecondWarning => "second warning, peer-to-peer inputs disabled",
            PenaltyStep.NoVote => "voting disabled",
            _ => "removed",
        };

    /// <summary>The newest proof against a player. Older ones no longer count.</summary>
    /// <param name="Time">The time of its last tick in milliseconds, shifted left by 16 bits.</param>
    /// <param name="ReceivedMs">When the server accepted it.</param>
    private readonly record struct LastProof(ulong Time, long ReceivedMs);
}
