using Egregore.Authority.Telemetry;
using Egregore.Immunity;
using Egregore.Judges;
using Egregore.Wire;

namespace Egregore.Authority.Sessions;

// Player reports. A report alone has no penalty: other players who see the accused vote, or the server audits it.
internal sealed partial class Conduct
{
    private const int JurorsMax = 24;

    /// <summary>Records a player's report that another player breaks the rules.</summary>
    /// <param name="reporter">The reporting player.</param>
    /// <param name="accused">The reported player.</param>
    /// <param name="reason">The reason, in the reporter's words.</param>
    /// <param name="couldSee">All players who could see it.</param>
    /// <param name="nowMs">The host's clock.</param>
    /// <returns>
    /// The jurors to ask. Empty: there is no vote, so the server has to audit. Null: the report does not count.
    /// </returns>
    public IReadOnlyList<PeerId>? Report(
        Session reporter,
        Session accused,
        string reason,
        IEnumerable<PeerId> couldSee,
        long nowMs
    )
    {
        lock (_lock)
        {
            // Truth sees each step of such a player. A gang around it must not vote it up the steps to a removal.
            if (_penalties.Find(accused.Peer, nowMs) is not null)
                return [];
            _court.Tick(nowMs);
            var weight = Percent(_trust.WeightOf(reporter.Peer, nowMs) / 1e6);
            var isOpen = _court.Find(accused.Peer, Offence.Reported) is not null;
            var step = _court.Accuse(reporter.Peer, accused.Peer, Offence.Reported, [reporter.Peer], nowMs);
            if (isOpen || step == CourtStep.Refused)
                return null;
            var incident = IncidentOf(accused.Peer, accused.Name, nowMs);
            incident.Add(
                IncidentType.Reported,
                // Incidents are public, and the reported player must not learn the name.
                $"a player whose word weighs {weight} reports it: {reason}",
                nowMs
            );
            var jurors = Draw(couldSee.Where(peer => peer != reporter.Peer), nowMs);
            var voters = _court.Summon(accused.Peer, Offence.Reported, jurors, nowMs);
            if (voters.Count == 0)
            {
                // No round will end that charges for it.
                _trust.Lose(reporter.Peer, CourtBounds.LapsedHours, nowMs);
                incident.Add(
                    IncidentType.Reported,
                    "too few who could judge are near: truth looks at each step",
                    nowMs
                );
                return [];
            }

            incident.Add(IncidentType.Reported, $"{voters.Count - 1} who see it are asked", nowMs);
            return [.. voters.Where(peer => peer != reporter.Peer)];
        }
    }

    /// <summary>Somebody who was asked says what it has seen. Others are not heard.</summary>
    public void Testify(Session juror, Session accused, bool isInnocent, long nowMs)
    {
        lock (_lock)
        {
            _court.Tick(nowMs);
            if (_court.Find(accused.Peer, Offence.Reported) is not { } round)
                return;
            var step = _court.Vote(juror.Peer, accused.Peer, Offence.Reported, !isInnocent, nowMs);
            if (step is not (CourtStep.Convicted or CourtStep.Closed))
                return;
            var incident = IncidentOf(accused.Peer, accused.Name, nowMs);
            var share = Percent(round.YesWeight / (double)round.Weight);
            incident.Add(IncidentType.Reported, $"of the weight of those who were asked, {share} say so", nowMs);
            if (step != CourtStep.Convicted || _penalties.Find(accused.Peer, nowMs) is not { } penalty)
                return;
            _version++;
            Tell(accused.Peer, isUrgent: true);
            incident.Add(TypeOf(penalty), $"{TextOf(penalty.Step)}: {penalty.Reason}", nowMs);
        }
    }

    /// <summary>Draws witnesses by weight. A player whose word weighs nothing is not drawn.</summary>
    public Session[] DrawWitnesses(List<Session> candidates, int count, long nowMs)
    {
        lock (_lock)
        {
            var drawn = candidates.ToArray();
            var places = Array.ConvertAll(drawn, one => PlaceInDraw(one.Peer, nowMs));
            Array.Sort(places, drawn);
            return drawn[..Math.Min(count, Array.FindLastIndex(places, double.IsFinite) + 1)];
        }
    }

    private IEnumerable<PeerId> Draw(IEnumerable<PeerId> peers, long nowMs) =>
        peers.OrderBy(peer => PlaceInDraw(peer, nowMs)).Take(JurorsMax);

    /// <summary>The lowest are drawn; twice the weight is twice the chance (Efraimidis and Spirakis, 2006).</summary>
    private double PlaceInDraw(PeerId peer, long nowMs) =>
        -Math.Log((_random.Next(1_000_000) + 1) / 1_000_001.0) / _trust.WeightOf(peer, nowMs);

    private static IncidentType TypeOf(Penalty penalty) =>
        penalty.Step == PenaltyStep.Removal ? IncidentType.Removed : IncidentType.Penalty;
}
