using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Egregore.Tools.Bench;

/// <summary>
/// A TCP proxy that forwards data after a delay. A dedicated thread delivers the data, so delays are accurate to about
/// a millisecond if a core is free.
/// </summary>
internal sealed class DelayedLinks : IDisposable
{
    private const int ReadBytes = 16 * 1024;
    private const int SocketsMax = 256;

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
    public int ForwardTcp(IPEndPoint target, int delayMs)
    {
        var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        Track(listener);
        _ = AcceptAsync(listener, target, delayMs);
        return ((IPEndPoint)listener.LocalEndPoint!).Port;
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

    private async Task AcceptAsync(Socket listener, IPEndPoint target, int delayMs)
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
                _ = PipeAsync(near, far, delayMs);
                _ = PipeAsync(far, near, delayMs);
            }
        }
        catch (Exception e) when (IsEnd(e))
        {
            // The benchmark or the server has stopped.
        }
    }

    private async Task PipeAsync(Socket from, Socket to, int delayMs)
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
                latest = Math.Max(latest, Stopwatch.GetTimestamp() + (delayMs * Stopwatch.Frequency / 1_000));
                Add(latest, () => Send(to, part));
            } while (count > 0);
        }
        catch (Exception e) when (IsEnd(e))
        {
            Add(Math.Max(latest, Stopwatch.GetTimestamp()), () => Send(to, []));
        }
    }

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
