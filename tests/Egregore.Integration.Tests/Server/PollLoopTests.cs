using System.Net;
using System.Net.Sockets;
using Egregore.Server.Transport;
using Microsoft.Extensions.Logging.Abstractions;

namespace Egregore.Server.Tests;

/// <summary>Connections that share a reading thread.</summary>
public sealed class PollLoopTests
{
    [Fact]
    public async Task A_socket_does_not_queue_behind_the_many_sockets_of_another_network()
    {
        const int Attacker = 1;
        const int Bystander = 2;
        int[] networks = [.. Enumerable.Repeat(Attacker, 20), Bystander, .. Enumerable.Repeat(Attacker, 20)];
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        using var loop = new PollLoop("test", batchDelayMs: 0, NullLogger.Instance);
        using var unread = new CountdownEvent(networks.Length);
        var (sockets, order) = (new List<PollSocket>(), new List<int>());
        listener.Start();
        foreach (var network in networks)
        {
            using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await client.ConnectAsync(listener.LocalEndpoint);
            await client.SendAsync(new byte[1]);
            sockets.Add(new(await listener.AcceptSocketAsync(), loop, new SlowHandler(network, order, unread)));
        }

        loop.Post(() => sockets.ForEach(socket => socket.Start()));

        Assert.True(unread.Wait(TimeSpan.FromSeconds(60)));
        Assert.InRange(order.IndexOf(Bystander), 0, 1);
        await Task.WhenAll(sockets.Select(socket => socket.CloseAsync()));
    }

    private sealed class SlowHandler(int network, List<int> order, CountdownEvent unread) : IPollHandler
    {
        public int NetworkHash => network;

        public void Received(Span<byte> data)
        {
            Thread.Sleep(2);
            order.Add(network);
            unread.Signal();
        }

        public void Ended() { }
    }
}
