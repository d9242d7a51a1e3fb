namespace Egregore.WebRtc.Host;

/// <summary>
/// A connection's calls to its handlers. They are queued under the connection's lock and run in order without it, so
/// that the handlers of two connections can send to each other without a deadlock.
/// </summary>
internal sealed class EventQueue
{
    private const int BytesMax = 4 << 20;
    private const int EventOverheadBytes = 128;

    private readonly Queue<(Action Handler, int Bytes)> _events = new();
    private int _bytes;
    private bool _isRunning;

    /// <summary>Whether the handlers are so far behind that no more packets should be accepted.</summary>
    public bool IsFull => Volatile.Read(ref _bytes) > BytesMax;

    public void Post(Action handler, int messageBytes = 0)
    {
        lock (_events)
        {
            _events.Enqueue((handler, messageBytes + EventOverheadBytes));
            _bytes += messageBytes + EventOverheadBytes;
        }
    }

    /// <summary>Runs handlers until none is left. Returns at once if another call is doing so.</summary>
    public void Run()
    {
        while (true)
        {
            (Action Handler, int Bytes) next;
            lock (_events)
            {
                if (_isRunning || !_events.TryDequeue(out next))
                    return;
                (_isRunning, _bytes) = (true, _bytes - next.Bytes);
            }

            try
            {
                next.Handler();
            }
            finally
            {
                Volatile.Write(ref _isRunning, false);
            }
        }
    }
}
