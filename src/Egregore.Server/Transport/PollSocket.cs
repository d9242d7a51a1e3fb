using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Egregore.Server.Transport;

/// <summary>
/// A connected socket on a <see cref="PollLoop"/>. Its handler gets the received bytes. Sending never blocks, and
/// <see cref="WritableAsync"/> waits until the socket accepts more.
/// </summary>
/// <remarks>
/// The .NET socket stays unregistered with .NET's own engine: no asynchronous operation of it may be used.
/// </remarks>
internal sealed class PollSocket
{
    // These are the hello, and the calls that waited for the welcome. Batching would add up to 20 ms to each of them
    // while a player crosses a border.
    private const int ReadsBeforeMove = 3;

    private readonly Socket _socket;
    private readonly Lock _lock = new();
    private IPollHandler _handler;
    private volatile PollLoop _loop;
    private TaskCompletionSource? _writable;
    private PollLoop? _nextLoop;
    private int _reads;
    private volatile bool _paused;
    private bool _removed;
    private bool _ended;

    public PollSocket(Socket socket, PollLoop loop, IPollHandler handler)
    {
        _socket = socket;
        _loop = loop;
        _handler = handler;
        socket.Blocking = false;
    }

    public SafeSocketHandle Handle => _socket.SafeHandle;

    /// <summary>The socket's index in its loop.</summary>
    public int Slot { get; set; }

    public int NetworkHash => _handler.NetworkHash;

    public void Start() => _loop.Add(this, Interest);

    /// <summary>Sends as many bytes as the system accepts without blocking.</summary>
    /// <returns>
    /// The number of bytes sent. If 0, wait for <see cref="WritableAsync"/>. -1 if the connection is closed.
    /// </returns>
    public int Send(ReadOnlySpan<byte> data)
    {
        while (true)
        {
            nint sent;
            try
            {
                sent = Native.Send(_socket.SafeHandle, data, (nuint)data.Length, Native.DontWait | Native.NoSignal);
            }
            catch (ObjectDisposedException)
            {
                return -1;
            }

            if (sent >= 0)
                return (int)sent;
            var error = Marshal.GetLastPInvokeError();
            if (error != Native.Interrupted)
                return error == Native.TryAgain ? 0 : -1;
        }
    }

    /// <summary>Completes when the socket is writable again, or the connection is closed.</summary>
    public Task WritableAsync()
    {
        lock (_lock)
        {
            if (_removed || _ended)
                return Task.CompletedTask;
            if (_writable is null)
            {
                _writable = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                _loop.Modify(this, Interest);
            }

            return _writable.Task;
        }
    }

    /// <summary>Stops reading until <see cref="Resume"/>.</summary>
    public void Pause() => SetPaused(true);

    public void Resume() => SetPaused(false);

    /// <summary>
    /// Hands the socket to another handler, on the loop's thread: <paramref name="before"/> runs there first, and
    /// no data is delivered in between.
    /// </summary>
    /// <param name="handler">The new handler.</param>
    /// <param name="to">The loop that reads it after the next few messages.</param>
    /// <param name="before">Runs before the handler changes.</param>
    public void HandOver(IPollHandler handler, PollLoop to, Action before) =>
        _loop.Post(() =>
        {
            try
            {
                before();
            }
            catch
            {
                Abort();
                throw;
            }
            finally
            {
                bool ended;
                lock (_lock)
                {
                    _handler = handler;
                    ended = _ended;
                    _nextLoop = to == _loop ? null : to;
                }

                if (ended)
                    handler.Ended();
            }
        });

    /// <summary>Aborts the connection. The handler is notified that it has ended.</summary>
    public void Abort()
    {
        try
        {
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The socket is already closed.
        }
    }

    /// <summary>Stops polling and closes the socket.</summary>
    public Task CloseAsync()
    {
        var closed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        PostClose(closed);
        return closed.Task;
    }

    private void PostClose(TaskCompletionSource closed)
    {
        var loop = _loop;
        loop.Post(() =>
        {
            if (loop != _loop)
            {
                // The socket has moved to another loop meanwhile, and must be removed on that loop's thread.
                PostClose(closed);
                return;
            }

            TaskCompletionSource? writable;
            lock (_lock)
            {
                if (!_removed)
                    _loop.Remove(this);
                _removed = true;
                writable = _writable;
            }

            writable?.TrySetResult();
            Abort();
            _socket.Dispose();
            closed.SetResult();
        });
    }

    /// <summary>Called by the loop when the system reports an event.</summary>
    public void Ready(uint events, Span<byte> scratch)
    {
        if ((events & (Native.EpollOut | Native.EpollError | Native.EpollHangUp)) != 0)
            CompleteWritable();
        if ((events & ~Native.EpollOut) == 0)
            return;
        // An error or a hang-up is reported even during a pause, when the handler can take no more bytes.
        if (_paused)
        {
            End();
            return;
        }

        var received = Native.Receive(_socket.SafeHandle, scratch, (nuint)scratch.Length, Native.DontWait);
        if (received > 0)
            _handler.Received(scratch[..(int)received]);
        else if (received == 0 || Marshal.GetLastPInvokeError() is not (Native.TryAgain or Native.Interrupted))
            End();
        if (_nextLoop is { } next && ++_reads == ReadsBeforeMove)
            MoveTo(next);
    }

    private void MoveTo(PollLoop loop)
    {
        lock (_lock)
        {
            _nextLoop = null;
            if (_removed)
                return;
            _loop.Remove(this);
            _loop = loop;
            loop.Add(this, Interest);
        }
    }

    private uint Interest =>
        _ended
            ? 0
            : (_paused ? 0 : Native.EpollIn | Native.EpollPeerHangUp) | (_writable is null ? 0 : Native.EpollOut);

    private void CompleteWritable()
    {
        TaskCompletionSource? writable;
        lock (_lock)
        {
            writable = _writable;
            _writable = null;
            if (writable is not null && !_removed)
                _loop.Modify(this, Interest);
        }

        writable?.TrySetResult();
    }

    private void End()
    {
        lock (_lock)
        {
            if (_removed)
                return;
            // epoll always reports a hang-up, so a socket that has ended must no longer be polled.
            _loop.Remove(this);
            _removed = true;
            _ended = true;
        }

        CompleteWritable();
        _handler.Ended();
    }

    private void SetPaused(bool paused)
    {
        lock (_lock)
        {
            if (_paused == paused || _removed)
                return;
            _paused = paused;
            _loop.Modify(this, Interest);
        }
    }
}
