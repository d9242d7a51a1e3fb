using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Egregore.Scenarios;

namespace Egregore.Bench;

/// <summary>
/// Applies the virtual network's delays in real time. A TCP proxy in front of the server and UDP proxies in front of
/// peers forward data after the delay that a <see cref="VirtualLink"/> gives. A dedicated thread delivers the data, so
/// delays are accurate to about a millisecond if a core is free.
/// </summary>
internal sealed class DelayedLinks : IDisposable
{
    private const int DatagramBytesMax = 65_536;
    private const int ReadBytes = 16 * 1024;
    private const int SocketsMax = 256;

    /// <summary>Datagrams are dropped while the queue is longer than this.</summary>
    private const int WaitingMax = 100_000;

    private readonly PriorityQueue<Action, (long AtTicks, long Order)> _waiting = new();
    private readonly CancellationTokenSource _end = new();
    private readonly List<IDisposable> _sockets = [];
    private readonly Thread _thread;
    private long _order;

    public DelayedLinks()
    {
        _thread = new Thread(Deliver)
        {
            IsBackground = true,
            Name = "delayed links",
            Priority = ThreadPriority.AboveNormal,
        };
        _thread.Start();
    }

    /// <summary>Listens on a loopback port and forwards each connection, in order and without loss.</summary>
    /// <returns>The port.</returns>
    public int ForwardTcp(IPEndPoint target, VirtualLink link)
    {
        var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        Track(listener);
        _ = AcceptAsync(listener, target, link);
        return ((IPEndPoint)listener.LocalEndPoint!).Port;
    }

    /// <summary>
    /// Listens on a port of the target's address. It forwards datagrams to the target, and the target's replies to the
    /// most recent sender. Datagrams may be lost.
    /// </summary>
    /// <returns>The port.</returns>
    public int ForwardUdp(IPEndPoint target, VirtualLink link)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        socket.Bind(new IPEndPoint(target.Address, 0));
        Track(socket);
        _ = RelayAsync(socket, target, link);
        return ((IPEndPoint)socket.LocalEndPoint!).Port;
    }

    public void Dispose()
    {
        _end.Cancel();
        lock (_waiting)
        {
            _waiting.Clear();
            Monitor.Pulse(_waiting);
        }
        _thread.Join();
        lock (_sockets)
        {
            foreach (var socket in _sockets)
                socket.Dispose();
        }
        _end.Dispose();
    }

    private async Task AcceptAsync(Socket listener, IPEndPoint target, VirtualLink link)
    {
        try
        {
            while (true)
            {
                var near = await listener.AcceptAsync(_end.Token).ConfigureAwait(false);
                var far = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)
                {
                    NoDelay = true,
                };
                near.NoDelay = true;
                Track(near);
                Track(far);
                await far.ConnectAsync(target, _end.Token).ConfigureAwait(false);
                _ = PipeAsync(near, far, link);
                _ = PipeAsync(far, near, link);
            }
        }
        catch (Exception e) when (IsEnd(e))
        {
            // The benchmark or the server has stopped.
        }
    }

    private async Task PipeAsync(Socket from, Socket to, VirtualLink link)
    {
        var buffer = new byte[ReadBytes];
        long latest = 0;
        try
        {
            int count;
            do
            {
                count = await from.ReceiveAsync(buffer, _end.Token).ConfigureAwait(false);
                var part = buffer.AsSpan(0, count).ToArray();
                // Data in a stream must stay in order.
                latest = Math.Max(latest, Stopwatch.GetTimestamp() + Ticks(Delay(link)));
                Add(latest, () => Send(to, part));
            } while (count > 0);
        }
        catch (Exception e) when (IsEnd(e))
        {
            Add(Math.Max(latest, Stopwatch.GetTimestamp()), () => Send(to, []));
        }
    }

    private async Task RelayAsync(Socket socket, IPEndPoint target, VirtualLink link)
    {
        var buffer = new byte[DatagramBytesMax];
        EndPoint other = target;
        while (!_end.IsCancellationRequested)
        {
            try
            {
                var received = await socket
                    .ReceiveFromAsync(buffer, SocketFlags.None, new IPEndPoint(IPAddress.Any, 0), _end.Token)
                    .ConfigureAwait(false);
                if (!received.RemoteEndPoint.Equals(target))
                    other = received.RemoteEndPoint;
                else if (other == target)
                    continue;
                var to = received.RemoteEndPoint.Equals(target) ? other : target;
                if (Lost(link) || IsFull())
                    continue;
                var datagram = buffer.AsSpan(0, received.ReceivedBytes).ToArray();
                Add(Stopwatch.GetTimestamp() + Ticks(Delay(link)), () => SendTo(socket, datagram, to));
            }
            catch (SocketException)
            {
                // An earlier datagram caused an ICMP "port unreachable". The next one may still get through.
            }
            catch (Exception e) when (IsEnd(e))
            {
                return;
            }
        }
    }

    /// <summary>Both directions share one link, and their reads complete on thread pool threads.</summary>
    private static long Delay(VirtualLink link)
    {
        lock (link)
            return link.NextDelayUs();
    }

    private static bool Lost(VirtualLink link)
    {
        lock (link)
            return link.NextIsLost();
    }

    private bool IsFull()
    {
        lock (_waiting)
            return _waiting.Count >= WaitingMax;
    }

    private static long Ticks(long microseconds) => microseconds * Stopwatch.Frequency / 1_000_000;

    private static void Send(Socket to, byte[] part)
    {
        try
        {
            if (part.Length == 0)
                to.Shutdown(SocketShutdown.Send);
            else
                to.Send(part);
        }
        catch (Exception e) when (IsEnd(e))
        {
            // The other end is gone; its reader ends the connection.
        }
    }

    private static void SendTo(Socket socket, byte[] datagram, EndPoint to)
    {
        try
        {
            socket.SendTo(datagram, to);
        }
        catch (Exception e) when (IsEnd(e))
        {
            // The datagram is dropped silently, as on a real network.
        }
    }

    private static bool IsEnd(Exception e) =>
        e is SocketException or OperationCanceledException or ObjectDisposedException;

    private void Track(Socket socket)
    {
        lock (_sockets)
        {
            if (_sockets.Count >= SocketsMax)
                throw new BenchException("too many connections through the delayed links");
            _sockets.Add(socket);
        }
    }

    private void Add(long atTicks, Action deliver)
    {
        lock (_waiting)
        {
            _waiting.Enqueue(deliver, (atTicks, _order++));
            Monitor.Pulse(_waiting);
        }
    }

    private void Deliver()
    {
        while (!_end.IsCancellationRequested)
        {
            Action? due = null;
            lock (_waiting)
            {
                if (!_waiting.TryPeek(out _, out var next))
                {
                    Monitor.Wait(_waiting);
                }
                else if (next.AtTicks - Stopwatch.GetTimestamp() is > 0 and long left)
                {
                    Monitor.Wait(_waiting, TimeSpan.FromSeconds((double)left / Stopwatch.Frequency));
                }
                else
                {
                    due = _waiting.Dequeue();
                }
            }
            due?.Invoke();
        }
    }
}
