using Egregore.Server.Core.Loop;

namespace Egregore.Testing;

/// <summary>Simulates the server's UDP port, which lets datagrams wait while it is busy.</summary>
/// <param name="clock">The clock.</param>
/// <param name="delayMs">The time between two reads; 0 for a port that is not busy.</param>
internal sealed class VirtualPort(VirtualClock clock, int delayMs)
{
    private readonly Queue<(Action<long> Receive, long ArrivalMs)> _waiting = new();

    /// <param name="receive">Handles the datagram, and gets its age in milliseconds.</param>
    public void Arrive(Action<long> receive)
    {
        _waiting.Enqueue((receive, clock.NowMs));
        if (delayMs == 0)
            Drain();
        else if (_waiting.Count == 1)
            clock.After(delayMs, Drain);
    }

    public void Drain()
    {
        while (_waiting.TryDequeue(out var datagram))
            datagram.Receive(clock.NowMs - datagram.ArrivalMs);
    }
}
