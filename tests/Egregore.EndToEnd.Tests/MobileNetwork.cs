using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Egregore.EndToEnd.Tests;

/// <summary>Forwards TCP on loopback, and can drop its WebSockets without either end noticing.</summary>
internal sealed class MobileNetwork : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentBag<Socket> _sockets = [];
    private int _changes;

    public MobileNetwork(Uri server)
    {
        _listener.Start();
        _ = AcceptAsync(server.Port);
    }

    public string Address => $"http://{_listener.LocalEndpoint}";

    /// <summary>
    /// Simulates a switch from Wi-Fi to a mobile network: open WebSockets go silent, and new ones work.
    /// </summary>
    public void Change() => Interlocked.Increment(ref _changes);

    public void Dispose()
    {
        _listener.Dispose();
        foreach (var socket in _sockets)
            socket.Dispose();
    }

    private async Task AcceptAsync(int port)
    {
        while (true)
            _ = ForwardAsync(await _listener.AcceptSocketAsync(), port);
    }

    private async Task ForwardAsync(Socket page, int port)
    {
        var (server, start) = (new Socket(SocketType.Stream, ProtocolType.Tcp), new byte["GET /ws".Length]);
        _sockets.Add(page);
        _sockets.Add(server);
        page.NoDelay = server.NoDelay = true;
        await page.ReceiveAsync(start, SocketFlags.Peek);
        await server.ConnectAsync(IPAddress.Loopback, port);
        var lastsUntil = start.AsSpan().SequenceEqual("GET /ws"u8) ? _changes : int.MaxValue;
        await Task.WhenAll(CopyAsync(page, server, lastsUntil), CopyAsync(server, page, lastsUntil));
    }

    private async Task CopyAsync(Socket from, Socket to, int lastsUntil)
    {
        var buffer = new byte[16_384];
        while (await from.ReceiveAsync(buffer) is > 0 and var count && _changes <= lastsUntil)
            await to.SendAsync(buffer.AsMemory(0, count));
        if (_changes <= lastsUntil)
            to.Shutdown(SocketShutdown.Send);
    }
}
