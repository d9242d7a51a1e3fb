using Egregore.Protocol;

namespace Egregore.Server.Core.Shared;

/// <summary>
/// The calls of one world that wait for shared rows, while the world goes on. Calls of the same owner, such as a
/// session, keep their order. For the world's loop only.
/// </summary>
internal sealed class WaitingCalls(TimeProvider time)
{
    private const int CountMax = 4_096;
    private const int CountPerOwnerMax = 256;

    private readonly List<Call> _calls = [];
    private readonly Dictionary<object, int> _counts = [];
    private readonly HashSet<object> _blocked = [];

    /// <summary>Whether a new call of an owner has to queue behind earlier ones.</summary>
    public bool Has(object owner) => _counts.Count > 0 && _counts.ContainsKey(owner);

    /// <summary>Runs a call now, or as soon as it can complete.</summary>
    /// <param name="owner">Null if the call need not keep an order.</param>
    /// <param name="run">It must have no effect if it returns that it is waiting.</param>
    /// <param name="done">Called once, with the final outcome, or with a refusal if the call never ran.</param>
    public void Run(object? owner, Func<CallOutcome> run, Action<CallOutcome> done)
    {
        if ((owner is null || !Has(owner)) && run() is { IsWaiting: false } outcome)
            done(outcome);
        else
            Add(owner ?? run, run, done);
    }

    /// <summary>Like <see cref="Run"/>, for a call that is known to wait.</summary>
    public void Add(object owner, Func<CallOutcome> run, Action<CallOutcome> done)
    {
        var count = _counts.GetValueOrDefault(owner);
        if (_calls.Count >= CountMax || count >= CountPerOwnerMax)
        {
            var refusal = new CallOutcome(RefusalCode.Overloaded, "too many calls are waiting for shared rows", 0);
            // A session's calls are answered in order.
            _calls.FindAll(call => call.Owner == owner).ForEach(call => Finish(call, refusal));
            done(refusal);
            return;
        }

        _counts[owner] = count + 1;
        _calls.Add(new Call(owner, run, done, time.NowMs() + SharedData.WaitMsMax));
    }

    /// <summary>Runs the first calls of each owner again. Those that have waited too long are refused.</summary>
    public void Retry()
    {
        var (nowMs, count, kept) = (time.NowMs(), _calls.Count, 0);
        for (var i = 0; i < count; i++)
        {
            var call = _calls[i];
            if (call.IsFinished)
                continue;
            var outcome = _blocked.Contains(call.Owner) ? SharedLink.Waiting : call.Run();
            if (outcome.IsWaiting && nowMs < call.DeadlineMs)
            {
                _blocked.Add(call.Owner);
                _calls[kept++] = call;
                continue;
            }

            Finish(call, outcome.IsWaiting ? SharedLink.Unavailable : outcome);
        }

        _calls.RemoveRange(kept, count - kept);
        _blocked.Clear();
    }

    /// <summary>Refuses all calls, because the world has stopped.</summary>
    public void Stop(string reason)
    {
        Call[] calls = [.. _calls];
        _calls.Clear();
        Array.ForEach(calls, call => Finish(call, new CallOutcome(RefusalCode.Overloaded, reason, 0)));
    }

    private void Finish(Call call, CallOutcome outcome)
    {
        if (call.IsFinished)
            return;
        call.IsFinished = true;
        if (--_counts[call.Owner] == 0)
            _counts.Remove(call.Owner);
        call.Done(outcome);
    }

    private sealed record Call(object Owner, Func<CallOutcome> Run, Action<CallOutcome> Done, long DeadlineMs)
    {
        public bool IsFinished { get; set; }
    }
}
