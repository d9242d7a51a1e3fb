using Egregore.WebRtc.Host;
using Egregore.WebRtc.Ice;

namespace Egregore.WebRtc;

/// <summary>
/// Collects the datagrams that one thread sends between <see cref="Begin"/> and <see cref="End"/>, and sends up to 64
/// with each system call. Other systems than Linux send each at once. Belongs to that thread.
/// </summary>
public sealed class RtcSendBatch
{
    private const int DatagramsMax = 64;

    // The least that IPv6 carries. A longer datagram is sent at once.
    private const int DatagramBytesMax = 1_280;

    [ThreadStatic]
    private static RtcSendBatch? _open;

    // One for each socket that this thread has used.
    private readonly List<Pending> _pending = [];

    /// <summary>Holds this thread's datagrams back from now on.</summary>
    public void Begin() => _open = this;

    /// <summary>Sends what is held. Later datagrams leave at once.</summary>
    public void End()
    {
        _open = null;
        foreach (var pending in _pending)
            pending.Flush();
    }

    /// <summary>Returns false if the caller has to send the datagram itself.</summary>
    internal static bool TryAdd(HostSocket socket, in TransportAddress to, ReadOnlySpan<byte> datagram)
    {
        if (_open is not { } batch || datagram.Length > DatagramBytesMax)
            return false;
        batch.PendingOf(socket).Add(to, datagram);
        return true;
    }

    private Pending PendingOf(HostSocket socket)
    {
        foreach (var pending in _pending)
        {
            if (pending.Socket == socket)
                return pending;
        }

        _pending.RemoveAll(static pending => pending.Socket.Socket.SafeHandle.IsClosed);
        _pending.Add(new Pending(socket));
        return _pending[^1];
    }

    private sealed class Pending(HostSocket socket)
    {
        private readonly MessageVector _messages = new(DatagramsMax, DatagramBytesMax);
        private int _count;

        public HostSocket Socket => socket;

        public void Add(in TransportAddress to, ReadOnlySpan<byte> datagram)
        {
            _messages.Put(_count++, to, datagram);
            if (_count == DatagramsMax)
                Flush();
        }

        public void Flush()
        {
            try
            {
                _messages.Send(socket.Socket.SafeHandle, _count);
            }
            catch (ObjectDisposedException)
            {
                // The datagrams are lost, which UDP allows.
            }

            _count = 0;
        }
    }
}
