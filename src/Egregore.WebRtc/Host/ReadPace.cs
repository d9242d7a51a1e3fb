namespace Egregore.WebRtc.Host;

/// <summary>
/// Decides how long a receiving thread pauses once its sockets are empty. Waking up costs more than reading a datagram,
/// so a busy thread lets some collect. One thread at a time may count.
/// </summary>
internal sealed class ReadPace(int pauseMsMax)
{
    private const int WindowMs = 100;

    // Below this rate, the wake-ups cost less than 1 % of a core.
    private const int BusyPerSecond = 2_000;

    // A pause collects at most this many datagrams, which Linux's default buffer holds twice over.
    private const int CollectedMax = 128;

    private long _sinceMs;
    private long _datagrams;
    private volatile int _pauseMs;

    public int PauseMs => _pauseMs;

    public void Count(int datagrams, long nowMs)
    {
        _datagrams += datagrams;
        if (nowMs - _sinceMs < WindowMs)
            return;
        var perSecond = _datagrams * 1_000 / (nowMs - _sinceMs);
        _pauseMs = perSecond < BusyPerSecond ? 0 : (int)Math.Min(pauseMsMax, CollectedMax * 1_000 / perSecond);
        _sinceMs = nowMs;
        _datagrams = 0;
    }
}
