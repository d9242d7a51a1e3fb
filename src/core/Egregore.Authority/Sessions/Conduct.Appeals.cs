using Egregore.Authority.Telemetry;
using Egregore.Wire;

namespace Egregore.Authority.Sessions;

// A player objects to a penalty, and the operator decides. The server would only find again what it found before.
internal sealed partial class Conduct
{
    private const int AppealsMax = 200;

    private readonly Dictionary<PeerId, Appeal> _appeals = [];

    /// <summary>What a player has to bear, and what became of its appeal against that.</summary>
    public PenaltyInfo Describe(PeerId player, long nowMs)
    {
        lock (_lock)
        {
            var appeal = _appeals.GetValueOrDefault(player);
            if (_penalties.Find(player, nowMs) is not { } penalty)
                return new PenaltyInfo(null, 0, appeal?.State == AppealState.Granted ? appeal.State : null);
            // An appeal that made room for newer ones can be made again.
            var state = penalty.IsAppealed ? appeal?.State : null;
            return new PenaltyInfo($"{TextOf(penalty.Step)}: {penalty.Reason}", MinutesOf(penalty, nowMs), state);
        }
    }

    /// <summary>A player objects; false: it has no penalty, or has objected to this one already.</summary>
    public bool TryAppeal(PeerId player, string text, long nowMs)
    {
        lock (_lock)
        {
            if (Describe(player, nowMs) is not { Penalty: not null, Appeal: null })
                return false;
            _penalties.TryAppeal(player, nowMs);
            var name = _incidents.FindLast(incident => incident.Peer == player)?.Name ?? "";
            Note(player, new Appeal(name, text, nowMs, AppealState.Open), "the player appeals", nowMs);
            return true;
        }
    }

    /// <summary>The appeals that wait, the oldest first.</summary>
    public AppealInfo[] OpenAppeals(long nowMs)
    {
        lock (_lock)
        {
            return
            [
                .. from entry in _appeals
                let penalty = Describe(entry.Key, nowMs)
                where penalty.Appeal == AppealState.Open
                orderby entry.Value.AtMs, entry.Key
                select new AppealInfo(entry.Key.ToString(), entry.Value.Name, entry.Value.Text, penalty.Penalty!),
            ];
        }
    }

    /// <summary>The operator decides; false: no appeal of that player waits.</summary>
    public bool TryDecide(PeerId player, bool isGranted, long nowMs)
    {
        lock (_lock)
        {
            if (Describe(player, nowMs).Appeal != AppealState.Open)
                return false;
            if (isGranted)
                _penalties.Pardon(player, nowMs);
            var appeal = _appeals[player] with { State = isGranted ? AppealState.Granted : AppealState.Refused };
            Note(player, appeal, $"the operator {(isGranted ? "lifts" : "upholds")} the penalty", nowMs);
            return true;
        }
    }

    /// <summary>The player's own words are for the operator alone: incidents are public.</summary>
    private void Note(PeerId player, Appeal appeal, string step, long nowMs)
    {
        Merge(player, appeal);
        IncidentOf(player, appeal.Name, IncidentBasis.Indication, nowMs).Add(IncidentType.Appealed, step, nowMs);
        _version++;
        Tell(player, isUrgent: true);
    }

    private void Merge(PeerId player, Appeal appeal)
    {
        if (
            _appeals.TryGetValue(player, out var known)
            && (appeal.AtMs, appeal.State).CompareTo((known.AtMs, known.State)) <= 0
        )
        {
            return;
        }
        _appeals[player] = appeal;
        // Keys that never played go first: anybody can make them, and prove what they did.
        if (_appeals.Count > AppealsMax)
            _appeals.Remove(_appeals.MinBy(entry => (entry.Value.Name.Length > 0, entry.Value.AtMs)).Key);
    }

    private sealed record Appeal(string Name, string Text, long AtMs, AppealState State);
}
