using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;
using static Egregore.WebRtc.Host.LinuxSockets;

namespace Egregore.WebRtc.Host;

/// <summary>
/// One thread that reads any number of sockets on Linux, up to 32 datagrams per system call. The asynchronous receive
/// of .NET costs three times as much CPU. Other threads can read in its place, one at a time.
/// </summary>
internal sealed unsafe class EpollReceiver : IDisposable
{
    private const int BatchMax = 32;
    private const int EventsMax = 16;
    private const int EventBytesMax = 16;

    // Under a flood, another thread reads or waits for this long at most.
    private static readonly TimeSpan s_drainMax = TimeSpan.FromMilliseconds(2);

    // struct epoll_event has 4 bytes of flags and 8 of data. It is packed on x64 only.
    private static readonly int DataOffset = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 4 : 8;

    private readonly ConcurrentDictionary<int, HostSocket> _sockets = new();
    private readonly Lock _reading = new();
    private readonly MessageVector _batch = new(BatchMax, HostSocket.DatagramBytesMax);
    private readonly int _epoll = epoll_create1(0);
    private readonly int _wake = eventfd(0, 0);
    private readonly ReadPace _pace;
    private readonly Thread _thread;

    // The timestamp at which the last drain began.
    private long _drainedAt;
    private volatile bool _isStopped;

    /// <param name="delayMsMax">See <see cref="RtcEndpointOptions.ReadDelayMsMax"/>.</param>
    public EpollReceiver(int delayMsMax)
    {
        _pace = new ReadPace(delayMsMax);
        Watch(_wake);
        _thread = new Thread(Run) { IsBackground = true, Name = "webrtc receive" };
        _thread.Start();
    }

    public void Add(HostSocket socket)
    {
        EnableTimestamps(socket.Socket);
        _sockets[socket.Descriptor] = socket;
        Watch(socket.Descriptor);
    }

    /// <summary>Call it before the socket is closed, which also removes it from epoll.</summary>
    public void Remove(HostSocket socket) => _sockets.TryRemove(KeyValuePair.Create(socket.Descriptor, socket));

    /// <inheritdoc cref="RtcEndpoint.Drain"/>
    public void Drain(TimeSpan age)
    {
        var started = Stopwatch.GetTimestamp();
        if (IsDrained(age, started))
            return;
        if (_reading.TryEnter(s_drainMax))
        {
            try
            {
                var isDone = _isStopped || IsDrained(age, started);
                while (!isDone)
                    isDone = !ReadReady(waitMs: 0) || Stopwatch.GetElapsedTime(started) >= s_drainMax;
            }
            finally
            {
                _reading.Exit();
            }
        }

        // Also if the time has run out, so that the next caller does not spend it again.
        Volatile.Write(ref _drainedAt, started);
    }

    public void Dispose()
    {
        lock (_reading)
            _isStopped = true;
        _ = eventfd_write(_wake, 1);
        if (_thread != Thread.CurrentThread)
            _thread.Join();
        _ = close(_wake);
        _ = close(_epoll);
    }

    private bool IsDrained(TimeSpan age, long now) =>
        Stopwatch.GetElapsedTime(Volatile.Read(ref _drainedAt), now) < age;

    private void Watch(int descriptor)
    {
        var @event = stackalloc byte[EventBytesMax];
        *(int*)@event = EpollIn;
        *(int*)(@event + DataOffset) = descriptor;
        if (epoll_ctl(_epoll, EpollAdd, descriptor, @event) < 0)
            throw new RtcException(RtcErrorKind.System, $"epoll_ctl: error {Marshal.GetLastPInvokeError()}");
    }

    private void Run()
    {
        while (!_isStopped)
        {
            if (!ReadReady(Timeout.Infinite) && _pace.PauseMs is > 0 and var pauseMs)
                Thread.Sleep(pauseMs);
        }
    }

    /// <summary>Reads one batch from each socket that has datagrams. Returns whether any may have more.</summary>
    private bool ReadReady(int waitMs)
    {
        var events = stackalloc byte[EventsMax * EventBytesMax];
        var ready = epoll_wait(_epoll, events, EventsMax, waitMs);
        var hasMore = ready is < 0 or EventsMax;
        for (var i = 0; i < ready; i++)
        {
            if (_sockets.TryGetValue(*(int*)(events + (i * (DataOffset + 8)) + DataOffset), out var socket))
                hasMore |= Read(socket) == BatchMax;
        }

        return hasMore;
    }

    private int Read(HostSocket socket)
    {
        lock (_reading)
        {
            var count = _batch.Receive(socket.Descriptor);
            for (var i = 0; i < count; i++)
                socket.OnReceived(_batch.AddressAt(i), _batch.DatagramAt(i), _batch.ArrivalMsAt(i));
            _pace.Count(count, Environment.TickCount64);
            return count;
        }
    }
}
