using System.Diagnostics;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Sockets;

namespace Egregore.Server.Hosting;

/// <summary>
/// Sends what each round of a <see cref="LoopThread"/> has queued. The sends of a large world's tick go to a second
/// thread, so that they do not lengthen the tick. That thread then collects garbage, as long before the next tick as
/// is possible.
/// </summary>
/// <remarks>Belongs to the loop's thread.</remarks>
/// <param name="name">Names the second thread, which starts when it is first needed.</param>
internal sealed class RoundSender(string name) : IDisposable
{
    // About a millisecond of system calls. Fewer are not worth waking a thread.
    private const int OwnSendsMax = 200;

    private readonly SemaphoreSlim _handedOver = new(0);
    private readonly SemaphoreSlim _isFree = new(1);
    private SendBatch _filling = new();
    private SendBatch _sending = new();
    private long _roundStarted;
    private long _sendingRoundStarted;
    private Thread? _thread;
    private bool _stop;

    public void BeginRound()
    {
        _roundStarted = Stopwatch.GetTimestamp();
        _filling.Begin();
    }

    /// <summary>Waits if the last large round is still being sent, so that no backlog can grow.</summary>
    public void EndRound()
    {
        _filling.End();
        if (_filling.Count <= OwnSendsMax)
        {
            _filling.Send();
            return;
        }

        _thread ??= StartThread();
        _isFree.Wait();
        (_sending, _filling) = (_filling, _sending);
        _sendingRoundStarted = _roundStarted;
        _handedOver.Release();
    }

    /// <summary>Returns when everything has been sent.</summary>
    public void Dispose()
    {
        _isFree.Wait();
        _stop = true;
        _handedOver.Release();
        _thread?.Join();
        _handedOver.Dispose();
        _isFree.Dispose();
    }

    private Thread StartThread()
    {
        var thread = new Thread(Run) { Name = name, IsBackground = true };
        thread.Start();
        return thread;
    }

    private void Run()
    {
        var collector = new EarlyCollector();
        for (_handedOver.Wait(); !_stop; _handedOver.Wait())
        {
            _sending.Send();
            ServerMeter.TickSentMs.Record(Stopwatch.GetElapsedTime(_sendingRoundStarted).TotalMilliseconds);
            _isFree.Release();
            collector.CollectIfDue();
        }
    }
}
