using System.Collections.Concurrent;
using Egregore.Protocol;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Shared;
using Egregore.World;

namespace Egregore.Server.Core.Loop;

/// <summary>
/// Reads and reducer calls of the host, which come from other threads and run between two transactions. Each one is
/// answered exactly once, and a call only when it is refused or durable.
/// </summary>
internal sealed class HostRequests(
    Transactor transactor,
    WorldLoop loop,
    RoomState room,
    RoomStatus status,
    WaitingCalls waiting,
    TimeProvider time,
    int countMax
)
{
    private readonly ConcurrentQueue<(Action Run, Action<string> Fail)> _requests = new();
    private readonly Queue<(ulong Transaction, CallOutcome Outcome, Action<CallOutcome> Done)> _calls = new();
    private Action<string>? _failRunning;
    private volatile bool _hasStopped;

    /// <summary>Queues work for the loop. Exactly one of the two actions is called. Any thread.</summary>
    /// <param name="run">Must be short, and must not throw.</param>
    /// <param name="fail">Gets the reason if the world has stopped or its queue is full.</param>
    public void Post(Action run, Action<string> fail)
    {
        if (_requests.Count >= countMax)
        {
            fail("the world is overloaded");
            return;
        }

        _requests.Enqueue((run, fail));
        loop.Wake();
        if (_hasStopped)
            FailQueued();
    }

    /// <summary>Runs a reducer as the server. Any thread.</summary>
    public void Call(ReducerCall call, Action<CallOutcome> done) => Run(nowMs => Call(call, nowMs), done);

    /// <summary>Runs the game's <c>OnCreate</c> as the server, unless it has run. Any thread.</summary>
    /// <param name="options">The result of <see cref="Game.EncodeOptions"/>.</param>
    /// <param name="done">The transaction is 0 if nothing has run.</param>
    public void Create(byte[] options, Action<CallOutcome> done) =>
        Run(nowMs => room.Create(options, creator: default, nowMs), done);

    /// <summary>Queues a function of the current time that may run transactions. Any thread.</summary>
    /// <remarks>It runs again if its last transaction has to wait for shared rows.</remarks>
    public void Run(Func<long, CallOutcome> run, Action<CallOutcome> done) =>
        Post(
            () =>
            {
                status.OnPlay(time.NowMs());
                waiting.Run(owner: null, () => run(time.NowMs()), outcome => Finish(outcome, done));
            },
            why => done(new CallOutcome(RefusalCode.Overloaded, why, 0))
        );

    public void RunQueued()
    {
        for (var left = _requests.Count; left > 0 && _requests.TryDequeue(out var request); left--)
        {
            _failRunning = request.Fail;
            request.Run();
            _failRunning = null;
        }
    }

    /// <param name="failure">
    /// Why transactions that are not durable yet never will be; null if they still may be.
    /// </param>
    public void Settle(string? failure)
    {
        while (_calls.TryPeek(out var call))
        {
            var isDurable = call.Transaction <= transactor.DurableTransaction;
            if (!isDurable && failure is null)
                return;
            _calls.Dequeue();
            call.Done(isDurable ? call.Outcome : new CallOutcome(RefusalCode.StorageUnavailable, failure!, 0));
        }
    }

    public void Stop(string why)
    {
        _hasStopped = true;
        Settle(why);
        FailQueued();
        // The world has faulted in it.
        _failRunning?.Invoke(why);
    }

    private CallOutcome Call(ReducerCall call, long nowMs)
    {
        if (room.ClosedBecause is { } reason && !IsForFailedEffects(call) && !RoomEnds.IsByOperator(call))
            return KeyedCalls.Recall(transactor.Db, call) ?? new CallOutcome(RefusalCode.RoomClosed, reason, 0);
        var creation = room.Create(default, creator: default, nowMs);
        return creation.Code != RefusalCode.None ? creation : transactor.Run(call, sender: default, nowMs);
    }

    private void Finish(CallOutcome outcome, Action<CallOutcome> done)
    {
        status.OnHostCall(outcome.Code);
        if (outcome.Code != RefusalCode.None || transactor.Transaction == transactor.DurableTransaction)
            done(outcome);
        else
            _calls.Enqueue((transactor.Transaction, outcome, done));
    }

    private void FailQueued()
    {
        while (_requests.TryDequeue(out var request))
            request.Fail("the world has stopped");
    }

    /// <summary>Whether a call is one of <see cref="FailedEffects"/>, which a closed room still accepts.</summary>
    private bool IsForFailedEffects(ReducerCall call) =>
        transactor.Definition.FindReducer(KeyedCalls.ReducerOf(call))?.ResultType?.DeclaringType
        == typeof(FailedEffects.Calls);
}
