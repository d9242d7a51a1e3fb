using System.Collections.Concurrent;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority;

// Reads and reducer calls of the host, which come from other threads and run between two transactions.
internal sealed partial class WorldAuthority
{
    private readonly ConcurrentQueue<(Action Run, Action<string> Fail)> _requests = new();
    private readonly Queue<(ulong Transaction, CallOutcome Outcome, Action<CallOutcome> Done)> _calls = new();
    private volatile bool _hasStopped;

    /// <summary>Queues work for the loop. Exactly one of the two actions is called. Any thread.</summary>
    /// <param name="run">Must be short, and must not throw.</param>
    /// <param name="fail">Gets the reason if the world has stopped or its queue is full.</param>
    public void Post(Action run, Action<string> fail)
    {
        if (_requests.Count >= _options.CommandsMax)
        {
            fail("the world is overloaded");
            return;
        }

        _requests.Enqueue((run, fail));
        _host.Wake();
        if (_hasStopped)
            FailRequests();
    }

    /// <summary>Runs a reducer as the server. Any thread.</summary>
    /// <param name="call">The reducer and its arguments.</param>
    /// <param name="done">Called once, when the call is refused or durable.</param>
    public void Call(ReducerCall call, Action<CallOutcome> done) =>
        Request(
            () =>
                _room.ClosedBecause is { } reason && !IsForFailedEffects(call)
                    ? new CallOutcome(RefusalCode.RoomClosed, reason, 0)
                : _room.Create(default, creator: default, NowMs) is { Code: not RefusalCode.None } refused ? refused
                : _truth.Run(call, sender: default, NowMs),
            done
        );

    private void Request(Func<CallOutcome> run, Action<CallOutcome> done) =>
        Post(
            () =>
            {
                OnPlay(session: null, NowMs);
                var outcome = run();
                // A call may be rejected after it has created the room.
                if (outcome.Code == RefusalCode.None || (_isBlank && Game.HandlesCreate && _room.IsCreated))
                    _isBlank = false;
                if (outcome.Code != RefusalCode.None || _truth.Transaction == _truth.DurableTransaction)
                    done(outcome);
                else
                    _calls.Enqueue((_truth.Transaction, outcome, done));
            },
            why => done(new CallOutcome(RefusalCode.Overloaded, why, 0))
        );

    private void RunRequests()
    {
        for (var left = _requests.Count; left > 0 && _requests.TryDequeue(out var request); left--)
            request.Run();
    }

    private void FailRequests()
    {
        while (_requests.TryDequeue(out var request))
            request.Fail("the world has stopped");
    }

    /// <param name="failure">Why transactions that are not durable yet never will be; null: they still may.</param>
    private void SettleCalls(string? failure)
    {
        while (_calls.TryPeek(out var call))
        {
            var isDurable = call.Transaction <= _truth.DurableTransaction;
            if (!isDurable && failure is null)
                return;
            _calls.Dequeue();
            call.Done(isDurable ? call.Outcome : new CallOutcome(RefusalCode.StorageUnavailable, failure!, 0));
        }
    }
}
