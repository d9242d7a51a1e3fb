using Egregore.WebRtc;

namespace Egregore.Server.Sockets;

/// <summary>
/// What one thread sends between <see cref="Begin"/> and <see cref="End"/>: its datagrams, and the flushes of its
/// WebSockets. <see cref="Send"/> then makes the system calls, on any thread. Not thread-safe.
/// </summary>
internal sealed class SendBatch
{
    [ThreadStatic]
    private static SendBatch? _open;

    private readonly RtcSendBatch _datagrams = new();
    private readonly HashSet<SendQueue> _queues = [];

    /// <summary>The datagrams and sockets that wait.</summary>
    public int Count => _datagrams.Count + _queues.Count;

    /// <summary>Flushes a queue with this thread's open batch, or at once if there is none.</summary>
    public static void Flush(SendQueue queue)
    {
        if (_open is not { } batch)
            queue.Flush();
        else if (!queue.IsEmpty)
            batch._queues.Add(queue);
    }

    public void Begin()
    {
        _open = this;
        _datagrams.Begin();
    }

    public void End()
    {
        _open = null;
        _datagrams.End();
    }

    public void Send()
    {
        _datagrams.Send();
        foreach (var queue in _queues)
            queue.Flush();
        _queues.Clear();
    }
}
