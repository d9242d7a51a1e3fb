using System.Net;
using System.Net.Sockets;

namespace Egregore.Cluster.Tests;

/// <summary>
/// A TCP proxy on loopback. While a connection is cut, nothing passes and nothing is closed, as in a network partition.
/// What was sent meanwhile arrives afterwards, as TCP's retransmissions would.
/// </summary>
internal sealed class CuttableProxy : IDisposable
{
    private const int PollMs = 50;

    private readonly TcpListener _listener;
    private readonly int _targetPort;
    private readonly Func<int, Func<bool>> _isCutFrom;
    private readonly CancellationTokenSource _stop = new();

    /// <param name="port">The port to listen on.</param>
    /// <param name="targetPort">The port to forward to.</param>
    /// <param name="isCutFrom">Gets a new connection's source port, and returns the test of whether it is cut.</param>
    public CuttableProxy(int port, int targetPort, Func<int, Func<bool>> isCutFrom)
    {
        _targetPort = targetPort;
        _isCutFrom = isCutFrom;
        _listener = new TcpListener(IPAddress.Loopback, port);
        _listener.Start();
        _ = Task.Run(() => UntilClosedAsync(AcceptAsync(_stop.Token)));
    }

    public void Dispose()
    {
        _stop.Cancel();
        _listener.Dispose();
        _stop.Dispose();
    }

    private static async Task UntilClosedAsync(Task work)
    {
        try
        {
            await work;
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            // An end has closed the connection, or the proxy has stopped.
        }
    }

    private static async Task WaitWhileAsync(Func<bool> isCut, CancellationToken stop)
    {
        while (isCut())
            await Task.Delay(PollMs, stop);
    }

    private static async Task CopyAsync(TcpClient from, TcpClient to, Func<bool> isCut, CancellationToken stop)
    {
        var buffer = new byte[64 * 1024];
        while (await from.Client.ReceiveAsync(buffer, stop) is > 0 and var length)
        {
            await WaitWhileAsync(isCut, stop);
            await to.Client.SendAsync(buffer.AsMemory(0, length), stop);
        }
    }

    private async Task AcceptAsync(CancellationToken stop)
    {
        while (true)
            _ = UntilClosedAsync(ForwardAsync(await _listener.AcceptTcpClientAsync(stop), stop));
    }

    private async Task ForwardAsync(TcpClient accepted, CancellationToken stop)
    {
        using var source = accepted;
        using var target = new TcpClient();
        source.NoDelay = target.NoDelay = true;
        var isCut = _isCutFrom(((IPEndPoint)source.Client.RemoteEndPoint!).Port);
        await WaitWhileAsync(isCut, stop);
        await target.ConnectAsync(IPAddress.Loopback, _targetPort, stop);
        await Task.WhenAny(
            UntilClosedAsync(CopyAsync(source, target, isCut, stop)),
            UntilClosedAsync(CopyAsync(target, source, isCut, stop))
        );
        await WaitWhileAsync(isCut, stop);
    }
}
