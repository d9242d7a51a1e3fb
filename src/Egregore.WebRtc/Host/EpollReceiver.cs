using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using static Egregore.WebRtc.Host.LinuxSockets;

namespace Egregore.WebRtc.Host;

/// <summary>
/// One thread that reads any number of sockets on Linux, up to 32 datagrams per system call. The asynchronous receive
/// of .NET costs three times as much CPU.
/// </summary>
internal sealed unsafe class EpollReceiver : IDisposable
{
    private const int BatchMax = 32;
    private const int EventsMax = 16;

    // struct epoll_event has 4 bytes of flags and 8 of data. It is packed on x64 only.
    private static readonly int DataOffset = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 4 : 8;

    private readonly ConcurrentDictionary<int, HostSocket> _sockets = new();
    private readonly int _epoll = epoll_create1(0);
    private readonly int _wake = eventfd(0, 0);
    private readonly Thread _thread;
    private volatile bool _isStopped;

    public EpollReceiver()
    {
        Watch(_wake);
        _thread = new Thread(Run) { IsBackground = true, Name = "webrtc receive" };
        _thread.Start();
    }

    public void Add(HostSocket socket)
    {
        _sockets[socket.Descriptor] = socket;
        Watch(socket.Descriptor);
    }

    /// <summary>Call it before the socket is closed, which also removes it from epoll.</summary>
    public void Remove(HostSocket socket) => _sockets.TryRemove(KeyValuePair.Create(socket.Descriptor, socket));

    public void Dispose()
    {
        _isStopped = true;
        _ = eventfd_write(_wake, 1);
        if (_thread != Thread.CurrentThread)
            _thread.Join();
        _ = close(_wake);
        _ = close(_epoll);
    }

    private void Watch(int descriptor)
    {
        var @event = stackalloc byte[16];
        *(int*)@event = EpollIn;
        *(int*)(@event + DataOffset) = descriptor;
        if (epoll_ctl(_epoll, EpollAdd, descriptor, @event) < 0)
            throw new RtcException(RtcErrorKind.System, $"epoll_ctl: error {Marshal.GetLastPInvokeError()}");
    }

    private void Run()
    {
        var events = stackalloc byte[EventsMax * 16];
        var messages = stackalloc Message[BatchMax];
        var vectors = stackalloc IoVector[BatchMax];
        var senders = stackalloc byte[BatchMax * AddressBytes];
        var data = stackalloc byte[BatchMax * HostSocket.DatagramBytesMax];
        for (var i = 0; i < BatchMax; i++)
        {
            vectors[i] = new()
            {
                Base = data + (i * HostSocket.DatagramBytesMax),
                Length = HostSocket.DatagramBytesMax,
            };
            messages[i] = new()
            {
                Name = senders + (i * AddressBytes),
                Vectors = &vectors[i],
                VectorCount = 1,
            };
        }

        while (!_isStopped)
        {
            var ready = epoll_wait(_epoll, events, EventsMax, -1);
            for (var i = 0; i < ready; i++)
            {
                if (_sockets.TryGetValue(*(int*)(events + (i * (DataOffset + 8)) + DataOffset), out var socket))
                    Receive(socket, messages);
            }
        }
    }

    private static void Receive(HostSocket socket, Message* messages)
    {
        for (var i = 0; i < BatchMax; i++)
            messages[i].NameLength = AddressBytes;
        var count = recvmmsg(socket.Descriptor, messages, BatchMax, DontWait, 0);
        for (var i = 0; i < count; i++)
        {
            socket.OnReceived(
                new ReadOnlySpan<byte>(messages[i].Name, AddressBytes),
                new ReadOnlySpan<byte>(messages[i].Vectors->Base, (int)messages[i].Length)
            );
        }
    }
}
