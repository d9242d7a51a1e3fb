using System.Runtime.InteropServices;
using Egregore.Server.Transport;
using Egregore.Tools.Bench.Net;

namespace Egregore.Tools.Bench.Load;

/// <summary>
/// Runs light clients on one thread of one core. Each millisecond, it reads what has arrived, and runs the frames of
/// the clients whose turn it is. It never waits for a socket, so the server does not pay for waking it.
/// </summary>
internal sealed class LightCrowd : IAsyncDisposable
{
    private const int FrameMs = 16;
    private const int BehindMsMax = 50;
    private const int EventsMax = 1_024;
    private const int HandlesPerClientMax = 2;

    private readonly int _epoll = Native.CreateEpoll();
    private readonly Lock _lock = new();
    private readonly List<LightClient> _clients = [];
    private readonly Task _frames;
    private volatile bool _isStopping;

    public LightCrowd(int core) => _frames = Task.Factory.StartNew(() => Run(core), TaskCreationOptions.LongRunning);

    public static long NowMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    public int Count => _clients.Count;

    public double CpuSeconds { get; private set; }

    /// <summary>The time for which the thread has run no frames, because it was behind.</summary>
    public double MissedSeconds { get; private set; }

    public void Add(LightClient client)
    {
        Span<byte> epollEvent = stackalloc byte[Native.EventBytes];
        lock (_lock)
        {
            foreach (var (number, handle) in client.Handles.Index())
            {
                MemoryMarshal.Write(epollEvent, Native.EpollIn);
                MemoryMarshal.Write(epollEvent[Native.EventDataOffset..], (Count * HandlesPerClientMax) + number);
                _ = Native.EpollControl(_epoll, Native.ControlAdd, handle, epollEvent);
            }

            _clients.Add(client);
        }
    }

    /// <summary>Looks at the clients between two of their frames.</summary>
    public T Inspect<T>(Func<IReadOnlyList<LightClient>, T> read)
    {
        // A failure of the thread would otherwise look like a server that serves nobody.
        if (_frames.IsFaulted)
            _frames.GetAwaiter().GetResult();
        lock (_lock)
            return read(_clients);
    }

    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        await _frames;
        _clients.ForEach(client => client.Dispose());
        _ = Native.Close(_epoll);
    }

    private void Run(int core)
    {
        _ = Libc.sched_setaffinity(0, sizeof(ulong), 1UL << core);
        var events = new byte[EventsMax * Native.EventBytes];
        for (var (slot, dueUs) = (0, Libc.NowUs); !_isStopping; slot = (slot + 1) % FrameMs)
        {
            var missedUs = Math.Max(0, Libc.NowUs - dueUs - (BehindMsMax * 1_000));
            MissedSeconds += missedUs / 1e6;
            dueUs += missedUs + 1_000;
            Libc.WaitUntil(dueUs);
            lock (_lock)
            {
                Read(events);
                var nowMs = NowMs;
                for (var i = slot; i < Count; i += FrameMs)
                    _clients[i].Frame(nowMs);
            }

            CpuSeconds = Libc.ThreadCpuNs() / 1e9;
        }
    }

    private void Read(Span<byte> events)
    {
        var ready = Native.EpollWait(_epoll, events, EventsMax, timeoutMs: 0);
        var nowMs = NowMs;
        for (var i = 0; i < ready; i++)
        {
            var number = MemoryMarshal.Read<int>(events[((i * Native.EventBytes) + Native.EventDataOffset)..]);
            _clients[number / HandlesPerClientMax].Read(number % HandlesPerClientMax, nowMs);
        }
    }
}
