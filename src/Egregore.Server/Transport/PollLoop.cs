using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Egregore.Server.Transport;

/// <summary>
/// One thread that waits for many sockets with level-triggered epoll, and reads each ready socket with one system call
/// per round. When rounds follow each other within milliseconds, a batching loop sleeps between them, since a wake-up
/// costs more than a read.
/// </summary>
/// <remarks>
/// .NET's own socket engine costs more per message: an epoll event, a dispatch to the thread pool, whose threads spin
/// waiting for more work, a read, and a second read that finds nothing. At 4,000 messages per second in each direction,
/// it used twice the CPU time of this loop.
/// </remarks>
internal sealed partial class PollLoop : IDisposable
{
    private const int EventsMax = 256;
    private const int ReadBytes = 64 * 1024;
    private const ulong WakeMark = ulong.MaxValue;

    // A network gets this much time in a round. Its other sockets stay ready, and wait for a later one.
    private static readonly TimeSpan s_slice = TimeSpan.FromMilliseconds(1);

    private readonly TimeSpan[] _usedByNetwork = new TimeSpan[EventsMax];
    private readonly int _epoll;
    private readonly int _wake;
    private readonly ConcurrentQueue<Action> _posted = new();
    private readonly Lock _lock = new();
    private readonly List<PollSocket?> _slots = [];
    private readonly Stack<int> _free = new();
    private readonly int _batchDelayMs;
    private readonly ILogger _log;
    private readonly Thread _thread;
    private volatile bool _stop;

    /// <param name="name">Names its thread.</param>
    /// <param name="batchDelayMs">How long messages may wait to be batched; 0 turns batching off.</param>
    /// <param name="log">Logs exceptions from handlers.</param>
    /// <exception cref="Win32Exception">The epoll instance cannot be created.</exception>
    public PollLoop(string name, int batchDelayMs, ILogger log)
    {
        _batchDelayMs = batchDelayMs;
        _log = log;
        _epoll = Native.CreateEpoll();
        _wake = _epoll < 0 ? -1 : Native.CreateEvent();
        if (_wake < 0)
            throw new Win32Exception(Marshal.GetLastPInvokeError());
        Span<byte> epollEvent = stackalloc byte[Native.EventBytes];
        Native.EpollControl(_epoll, Native.ControlAdd, _wake, Event(epollEvent, Native.EpollIn, WakeMark));
        _thread = new Thread(Run) { IsBackground = true, Name = name };
        _thread.Start();
    }

    public void Dispose()
    {
        if (_stop)
            return;
        _stop = true;
        Wake();
        _thread.Join();
        _ = Native.Close(_wake);
        _ = Native.Close(_epoll);
    }

    /// <summary>Runs <paramref name="action"/> on the loop's thread, soon.</summary>
    public void Post(Action action)
    {
        _posted.Enqueue(action);
        Wake();
    }

    /// <summary>Starts polling a socket. Any thread.</summary>
    public void Add(PollSocket socket, uint interest)
    {
        lock (_lock)
        {
            if (!_free.TryPop(out var slot))
            {
                slot = _slots.Count;
                _slots.Add(null);
            }

            _slots[slot] = socket;
            socket.Slot = slot;
        }

        Control(Native.ControlAdd, socket, interest);
    }

    /// <summary>Changes the events that a socket is polled for. Any thread.</summary>
    public void Modify(PollSocket socket, uint interest) => Control(Native.ControlModify, socket, interest);

    /// <summary>
    /// Stops polling a socket. Call it only on the loop's thread, so that no event of the current round is attributed
    /// to a later socket.
    /// </summary>
    public void Remove(PollSocket socket)
    {
        Control(Native.ControlDelete, socket, 0);
        lock (_lock)
        {
            _slots[socket.Slot] = null;
            _free.Push(socket.Slot);
        }
    }

    private void Wake()
    {
        Span<byte> one = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(one, 1);
        Native.Write(_wake, one, sizeof(ulong));
    }

    private void Control(int operation, PollSocket socket, uint interest)
    {
        Span<byte> epollEvent = stackalloc byte[Native.EventBytes];
        // Errors are ignored, since a closed socket is no longer polled anyway.
        _ = Native.EpollControl(_epoll, operation, socket.Handle, Event(epollEvent, interest, (ulong)socket.Slot));
    }

    private static Span<byte> Event(Span<byte> epollEvent, uint interest, ulong data)
    {
        epollEvent.Clear();
        MemoryMarshal.Write(epollEvent, in interest);
        MemoryMarshal.Write(epollEvent[Native.EventDataOffset..], in data);
        return epollEvent;
    }

    private void Run()
    {
        var events = new byte[EventsMax * Native.EventBytes];
        var scratch = GC.AllocateUninitializedArray<byte>(ReadBytes, pinned: true);
        Span<byte> count = stackalloc byte[sizeof(ulong)];
        var roundAt = 0L;
        for (var round = 0L; !_stop; round++)
        {
            if (Stopwatch.GetElapsedTime(roundAt).TotalMilliseconds < _batchDelayMs)
                Thread.Sleep(_batchDelayMs);
            roundAt = Stopwatch.GetTimestamp();
            var ready = Native.EpollWait(_epoll, events, EventsMax, -1);
            Array.Clear(_usedByNetwork);
            for (var i = 0; i < ready; i++)
            {
                // The first socket varies, so that none is always left over.
                var at = events.AsSpan((int)((round + i) % ready) * Native.EventBytes, Native.EventBytes);
                var data = MemoryMarshal.Read<ulong>(at[Native.EventDataOffset..]);
                if (data == WakeMark)
                    Native.Read(_wake, count, sizeof(ulong));
                else if (At((int)data) is { } socket)
                    Ready(socket, MemoryMarshal.Read<uint>(at), scratch);
            }

            while (_posted.TryDequeue(out var action))
                Invoke(action);
        }
    }

    /// <summary>
    /// An exception caused by one connection's data ends that connection, not the loop and the process.
    /// </summary>
    private void Ready(PollSocket socket, uint events, Span<byte> scratch)
    {
        ref var used = ref _usedByNetwork[(uint)socket.NetworkHash % EventsMax];
        if (used >= s_slice)
            return;
        try
        {
            var started = Stopwatch.GetTimestamp();
            socket.Ready(events, scratch);
            used += Stopwatch.GetElapsedTime(started);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            LogFault(_log, e);
            socket.Abort();
        }
    }

    private void Invoke(Action action)
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            LogFault(_log, e);
        }
    }

    private PollSocket? At(int slot)
    {
        lock (_lock)
            return slot < _slots.Count ? _slots[slot] : null;
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "a connection's handler failed on the poll loop")]
    private static partial void LogFault(ILogger log, Exception exception);
}
