using Egregore.Wire;

namespace Egregore.World;

/// <content>Calls that no sender would repeat wait here while the shared rows cannot be stored.</content>
public sealed partial class Truth
{
    private readonly Queue<(ReducerCall Call, PeerId Sender)> _postponed = new();
    private readonly Dictionary<PeerId, int> _postponedBySender = [];

    /// <summary>Runs a hook now or later, but always after the earlier hooks of its player.</summary>
    internal void RunHook(ReducerCall call, PeerId player, long nowMs)
    {
        if (_postponedBySender.ContainsKey(player) || Run(call, player, nowMs).Code == RefusalCode.StorageUnavailable)
        {
            TryPostpone(call, player);
        }
    }

    /// <summary>Reports the calls that still wait. The world has stopped.</summary>
    internal void AbandonPostponed()
    {
        while (_postponed.TryDequeue(out var lost))
        {
            _output.CallLost(lost.Call.Reducer, lost.Sender, "the world has stopped");
        }
    }

    private bool TryPostpone(ReducerCall call, PeerId sender)
    {
        if (_postponed.Count >= _options.PostponedMax)
        {
            _output.CallLost(call.Reducer, sender, $"{_options.PostponedMax} calls are waiting already");
            return false;
        }
        _postponed.Enqueue((call, sender));
        _postponedBySender[sender] = _postponedBySender.GetValueOrDefault(sender) + 1;
        return true;
    }

    private void RunPostponed()
    {
        for (var i = 0; i < _options.ScheduledPerTickMax && !IsJournalBehind && _postponed.TryPeek(out var first); i++)
        {
            var outcome = Run(first.Call, first.Sender, WorldTimeMs + LagMs);
            if (outcome.Code == RefusalCode.StorageUnavailable)
            {
                return;
            }
            _postponed.Dequeue();
            if (--_postponedBySender[first.Sender] == 0)
            {
                _postponedBySender.Remove(first.Sender);
            }
            foreach (var (reducer, loop) in _loops)
            {
                loop.IsPostponed &= reducer.Name != first.Call.Reducer;
            }
            if (outcome.Code == RefusalCode.Rejected)
            {
                _output.ReducerRejected(first.Call.Reducer, outcome.Text);
            }
        }
    }
}
