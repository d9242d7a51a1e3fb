using Egregore.Protocol;

namespace Egregore.World.Replication;

/// <summary>
/// Flow control for one connection's deltas and events. The server keeps only a window of bytes unacknowledged, so a
/// slow client gets fewer, merged updates instead of a growing queue, wherever the bottleneck is: in a proxy, on its
/// line or in its page.
/// </summary>
/// <remarks>
/// The window follows the queuing delay, as in LEDBAT (RFC 6817). It doubles in each round trip while it is the limit
/// and acknowledgements are prompt, and when they are late, it shrinks to what the line has carried in
/// that time. A client that acknowledges what it has not read only
/// fills its own send queue.
/// </remarks>
/// <param name="initialBytes">Its first size.</param>
internal sealed class SendWindow(int initialBytes = 32 * 1_024)
{
    private const int BytesMin = 2 * 1_024;
    private const int BytesMax = 4 << 20;
    private const int AckEveryBytes = 768;
    private const int QueuingMsMax = 250;

    // The window stops growing when one byte in this many is lost.
    private const int LossPenalty = 8;

    // A closed window asks again after this long, in case the server's rate limit has dropped the acknowledgement.
    private const int ProbeMs = 2_000;

    private readonly Queue<Mark> _marks = new();
    private Mark _newest;
    private long _size = initialBytes;
    private long _sentBytes;
    private long _ackedBytes;

    // It starts low, because the first delta may already fill a queue.
    private long _baseDelayMs = 300;

    /// <summary>The bytes that may be sent now; 0 or less while the window is closed.</summary>
    public long Room => _size - (_sentBytes - _ackedBytes);

    /// <summary>The size for the next delta. With two or more in flight, the line never idles.</summary>
    public long Portion => Math.Min(Room, _size / 2);

    /// <summary>Whether the effects of a call may be sent. They can overdraw the window by half.</summary>
    public bool TakesAnswer => Room > -_size / 2;

    /// <summary>Counts bytes that are about to be sent. Returns the number to have acknowledged, or 0.</summary>
    public uint Add(long bytes, long nowMs)
    {
        _sentBytes += bytes;
        // The first delta measures the route.
        if (_newest.Number > 0 && _sentBytes - _newest.Bytes < AckEveryBytes)
            return 0;
        _marks.Enqueue(_newest = new(_newest.Number + 1, _sentBytes, _sentBytes - _ackedBytes, nowMs));
        return _newest.Number;
    }

    /// <summary>While the window is closed: the number to ask for again if it is time to, or else 0.</summary>
    public uint Probe(long nowMs)
    {
        if (Room > 0 || nowMs - _newest.AtMs < ProbeMs)
            return 0;
        _newest.AtMs = nowMs;
        return _newest.Number;
    }

    /// <summary>Handles a <see cref="Kind.DeltaAck"/>, whose number may have any value.</summary>
    public void Acknowledge(uint number, long nowMs)
    {
        while (_marks.TryPeek(out var mark) && mark.Number <= number)
        {
            _marks.Dequeue();
            var delayMs = nowMs - mark.AtMs;
            _baseDelayMs = Math.Min(_baseDelayMs, delayMs);
            // On a short route, one delta is in flight, and it falls a little short of its portion.
            if (delayMs - _baseDelayMs < QueuingMsMax / 2 && Room <= 2 * _size / 3)
            {
                _size = Math.Min(_size + Math.Min(_size, mark.Bytes - _ackedBytes), BytesMax);
            }
            else if (delayMs - _baseDelayMs > QueuingMsMax)
            {
                // If even the smallest window is late, the route has become longer.
                _baseDelayMs += _size == BytesMin ? QueuingMsMax / 8 : 0;
                _size = Math.Clamp(mark.BytesInFlight * (_baseDelayMs + (QueuingMsMax / 2)) / delayMs, BytesMin, _size);
            }

            _ackedBytes = mark.Bytes;
        }
    }

    /// <summary>A short queue drops datagrams instead of delaying them, so losses shrink the window too.</summary>
    public void OnLost(int bytes) => _size = Math.Max(BytesMin, _size - (LossPenalty * bytes));

    private record struct Mark(uint Number, long Bytes, long BytesInFlight, long AtMs);
}

/// <summary>One player's budget for rows. The host keeps it from one session to the next.</summary>
/// <param name="bytesPerSecond">The rate of both buckets.</param>
internal sealed class RowBudget(int bytesPerSecond)
{
    private const int LoadBurstSeconds = 16;

    /// <summary>Pays for changes and events. While it is in debt, they wait.</summary>
    public TokenBucket Changes = new(bytesPerSecond, bytesPerSecond, 0);

    /// <summary>
    /// Pays for the rows that a connection starts with, and for those that come into range. The cost is known only
    /// afterwards, so a load starts unless this is in debt.
    /// </summary>
    public TokenBucket Loads = new(bytesPerSecond, LoadBurstSeconds * bytesPerSecond, 0);
}
