using Egregore.Server.Core.Telemetry;

namespace Egregore.Server.Core.Immunity;

// The operator decides appeals, since the server would only repeat its own verdict.
internal sealed partial class ReputationService
{
    private const int AppealsMax = 200;

    private readonly Dictionary<PeerId, Appeal> _appeals = [];

    /// <summary>A player's penalty, and the state of its appeal.</summary>
    public PenaltyInfo Describe(PeerId player, long nowMs)
    {
        lock (_lock)
        {
            var appeal = _appeals.GetValueOrDefault(player);
            if (_penalties.Find(player, nowMs) is not { } penalty)
                return new PenaltyInfo(null, 0, appeal?.State == AppealState.Granted ? appeal.State : null);
            // An appeal that was evicted by newer ones can be filed again.
            var state = penalty.IsAppealed ? appeal?.State : null;
            return new PenaltyInfo($"{TextOf(penalty.Step)}: {penalty.Reason}", MinutesOf(penalty, nowMs), state);
        }
    }

    /// <summary>Files an appeal. False if the player has no penalty, or has appealed against it already.</summary>
    public bool TryAppeal(PeerId player, string text, long nowMs)
    {
        lock (_lock)
        {
            if (Describe(player, nowMs) is not { Penalty: not null, Appeal: null })
                return false;
            _penalties.MarkAppealed(player);
            var name = _incidents.FindLast(incident => incident.Peer == player)?.Name ?? "";
            Record(player, new Appeal(name, text, nowMs, AppealState.Open), "the player appeals", nowMs);
            return true;
        }
    }

    /// <summary>The open appeals, oldest first.</summary>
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

    /// <summary>Records the operator's decision. False if the player has no open appeal.</summary>
    public bool TryDecide(PeerId player, bool isGranted, long nowMs)
    {
        lock (_lock)
        {
            if (Describe(player, nowMs).Appeal != AppealState.Open)
                return false;
            if (isGranted)
                _penalties.Pardon(player, nowMs);
            var appeal = _appeals[player] with { State = isGranted ? AppealState.Granted : AppealState.Refused };
            Record(player, appeal, $"the operator {(isGranted ? "lifts" : "upholds")} the penalty", nowMs);
            return true;
        }
    }

    /// <summary>Incidents are public, so they leave out the text of the appeal.</summary>
    private void Record(PeerId player, Appeal appeal, string step, long nowMs)
    {
        Merge(player, appeal);
        IncidentOf(player, appeal.Name, IncidentBasis.Indication, nowMs).Add(IncidentType.Appealed, step, nowMs);
        OnUrgentChange(player);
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
        // Evicts appeals of keys that never played first, since anybody can create such a key and get it convicted.
        if (_appeals.Count > AppealsMax)
            _appeals.Remove(_appeals.MinBy(entry => (entry.Value.Name.Length > 0, entry.Value.AtMs)).Key);
    }

    private sealed record Appeal(string Name, string Text, long AtMs, AppealState State);
}
