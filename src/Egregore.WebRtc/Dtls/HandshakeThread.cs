using System.Diagnostics;
using Egregore.WebRtc.Host;
using Org.BouncyCastle.Tls;

namespace Egregore.WebRtc.Dtls;

/// <param name="KeyBlock">The keys for a <see cref="RecordLayer"/>; null if the handshake has failed.</param>
/// <param name="Error">Why it has failed.</param>
/// <param name="LastFlight">What is left to send: a server's Finished, or an alert.</param>
/// <param name="LastRecordNumber">The highest number of the records that it has written.</param>
internal sealed record HandshakeResult(byte[]? KeyBlock, string? Error, byte[] LastFlight, ulong LastRecordNumber);

/// <summary>Gives one of BouncyCastle's handshakes, which block, a thread and the peer's datagrams.</summary>
/// <remarks>
/// A thread holds one of <see cref="Cores"/> except while it waits for its peer. So a crowd that joins cannot take the
/// processor from the threads that run games, and a peer that stalls delays no other.
/// </remarks>
/// <param name="timeout">How long to wait for the peer in all. Waiting for a thread or a core does not count.</param>
/// <param name="send">Sends a datagram.</param>
internal sealed class HandshakeThread(TimeSpan timeout, Action<byte[]> send) : DatagramTransport
{
    /// <summary>The most handshakes that run in a process. Further ones wait in order.</summary>
    private const int ThreadsMax = 512;

    // Stochastic fairness queueing (McKenney, 1990): one network cannot hold all threads by stalling.
    private const int ThreadsPerNetworkMax = 16;
    private const int NetworkQueues = 1_024;

    /// <summary>
    /// The most bytes that a handshake reads. It needs about 2 kB, and their retransmissions. BouncyCastle takes
    /// quadratic time to join a message's fragments.
    /// </summary>
    private const int ReadBytesMax = 32 * 1024;

    /// <summary>A datagram counts as at least this long, which also limits their number.</summary>
    private const int ChargedBytesMin = 256;

    /// <summary>The 1,280 bytes of IPv6, less the headers of IP, UDP and TURN. Each of our flights fits.</summary>
    private const int MtuBytes = 1200;

    private static readonly SemaphoreSlim Threads = new(ThreadsMax);
    private static readonly SemaphoreSlim?[] Networks = new SemaphoreSlim[NetworkQueues];
    private static readonly SemaphoreSlim Cores = new(Math.Max(1, Environment.ProcessorCount / 2));

    private readonly Queue<byte[]> _inbox = new();
    private byte[] _flight = [];
    private ulong _lastRecordNumber;
    private TimeSpan _waited;
    private int _readBytes;
    private volatile bool _isClosed;

    /// <param name="networkHash">See <see cref="IDtlsOwner.NetworkHash"/>.</param>
    /// <param name="handshake">Returns the key block, or throws.</param>
    /// <param name="onEnded">Called on the handshake's thread.</param>
    public async Task StartAsync(
        int networkHash,
        Func<DatagramTransport, byte[]> handshake,
        Action<HandshakeResult> onEnded
    )
    {
        var network = LazyInitializer.EnsureInitialized(ref Networks[(uint)networkHash % NetworkQueues], static () =>
            new SemaphoreSlim(ThreadsPerNetworkMax)
        );
        await network.WaitAsync().ConfigureAwait(false);
        await Threads.WaitAsync().ConfigureAwait(false);
        try
        {
            new Thread(() => End(Run(handshake))) { IsBackground = true, Name = "webrtc handshake" }.Start();
        }
        catch (OutOfMemoryException)
        {
            End(new HandshakeResult(null, "the system has no thread left for a handshake", [], 0));
        }

        void End(HandshakeResult result)
        {
            Threads.Release();
            network.Release();
            onEnded(result);
        }
    }

    /// <summary>Passes on a datagram from the peer. Thread-safe.</summary>
    public void Enqueue(ReadOnlySpan<byte> datagram)
    {
        lock (_inbox)
        {
            if (_readBytes >= ReadBytesMax)
                return;
            _readBytes += Math.Max(ChargedBytesMin, datagram.Length);
            _inbox.Enqueue(datagram.ToArray());
            Monitor.Pulse(_inbox);
        }
    }

    /// <summary>Makes the handshake fail. Thread-safe.</summary>
    public void Close()
    {
        lock (_inbox)
        {
            _isClosed = true;
            Monitor.Pulse(_inbox);
        }
    }

    public int GetReceiveLimit() => HostSocket.DatagramBytesMax;

    public int GetSendLimit() => MtuBytes;

    public void Send(byte[] buf, int off, int len) => Send(buf.AsSpan(off, len));

    /// <summary>Adds a record to the flight, which leaves as one datagram before the next wait.</summary>
    public void Send(ReadOnlySpan<byte> buffer)
    {
        _lastRecordNumber = Math.Max(_lastRecordNumber, RecordLayer.NumberOf(buffer));
        // Only repetitions do not fit, of which one datagram from the peer could demand many.
        if (_flight.Length + buffer.Length <= MtuBytes)
            _flight = [.. _flight, .. buffer];
    }

    public int Receive(byte[] buf, int off, int len, int waitMillis) => Receive(buf.AsSpan(off, len), waitMillis);

    public int Receive(Span<byte> buffer, int waitMillis)
    {
        Cores.Release();
        try
        {
            send(_flight);
            _flight = [];
            var datagram = Dequeue(waitMillis);
            return datagram is not null && datagram.AsSpan().TryCopyTo(buffer) ? datagram.Length : -1;
        }
        finally
        {
            Cores.Wait();
        }
    }

    private byte[]? Dequeue(int waitMs)
    {
        lock (_inbox)
        {
            if (_inbox.Count == 0 && !_isClosed)
            {
                var start = Stopwatch.GetTimestamp();
                Monitor.Wait(_inbox, Math.Clamp((int)(timeout - _waited).TotalMilliseconds + 1, 0, waitMs));
                _waited += Stopwatch.GetElapsedTime(start);
            }

            if (_isClosed || (_inbox.Count == 0 && _waited >= timeout))
                throw new IOException("the peer did not answer");
            return _inbox.TryDequeue(out var datagram) ? datagram : null;
        }
    }

    private HandshakeResult Run(Func<DatagramTransport, byte[]> handshake)
    {
        Cores.Wait();
        try
        {
            var keyBlock = _isClosed ? null : handshake(this);
            return new HandshakeResult(keyBlock, null, _flight, _lastRecordNumber);
        }
        catch (IOException e)
        {
            // BouncyCastle wraps every other exception in one of these.
            return new HandshakeResult(null, e.GetBaseException().Message, _flight, _lastRecordNumber);
        }
        finally
        {
            Cores.Release();
        }
    }
}
