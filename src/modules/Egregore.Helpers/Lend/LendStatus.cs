namespace Egregore.Helpers.Lend;

/// <summary>What the helper is doing, in words, and when its view is shown it.</summary>
internal sealed class LendStatus(
    ILendView view,
    LendLedger ledger,
    LendDispatcher desk,
    IReadOnlyList<WorkerSlot> slots,
    PayWatch? pay
)
{
    private readonly long _startMs = Environment.TickCount64;
    private string _state = "connecting";
    private string _why = "";
    private long _showAtMs;

    /// <summary>What went wrong last without stopping anything; shown while there is nothing else to say.</summary>
    public string? Problem { get; set; }

    /// <summary>From a ping to its answer, ms; null before the first.</summary>
    public double? RttMs { get; private set; }

    public void Answered(double rttMs) => RttMs = RttMs is { } before ? (before * 0.7) + (rttMs * 0.3) : rttMs;

    public void Disconnected() => RttMs = null;

    /// <summary>Says it at once where it is news. Who leaves does nothing else any more.</summary>
    public void Become(string state, string why = "")
    {
        if ((state == _state && why == _why) || (_state == "leaving" && state != "leaving"))
            return;
        _state = state;
        _why = why;
        Show(force: true);
    }

    /// <param name="force">Even where the view was shown it a moment ago.</param>
    public void Show(bool force)
    {
        var now = Environment.TickCount64;
        if (!force && now < _showAtMs)
            return;
        _showAtMs = now + view.EveryMs;
        view.Show(
            new LendSnapshot(
                _state,
                _why.Length > 0 || Problem is null ? _why : Problem,
                new SlotMetrics(
                    slots.Count,
                    Count(SlotState.Busy),
                    Count(SlotState.Resting),
                    Count(SlotState.Free),
                    Count(SlotState.Starting)
                ),
                desk.PerSecond(now),
                ledger.Done,
                ledger.Failed,
                ledger.Declined,
                ledger.Cancelled,
                ledger.Accepted,
                ledger.Rejected,
                ledger.Forged,
                Math.Round(ledger.BusyMs / 1000, 3),
                ledger.Earned,
                ledger.Standing?.Balance,
                RttMs is { } rtt ? Math.Round(rtt, 2) : null,
                slots.Sum(slot => slot.Restarts),
                pay?.Estimate(ledger.Earned, ledger.BusyMs, now - _startMs)
            ),
            ledger
        );

        int Count(SlotState state) => slots.Count(slot => slot.State == state);
    }
}
