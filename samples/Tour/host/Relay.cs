using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Tour.Host;

/// <summary>
/// Stands in for the internet between the clients and the server: a TCP relay that can delay or cut WebSockets. Other
/// requests pass unchanged, so the tour's buttons keep working.
/// </summary>
internal sealed class Relay : IDisposable
{
    private const int ChunkBytes = 16 * 1024;
    private const int ChunksInFlightMax = 256;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public int RoundTripMs { get; set; }

    /// <summary>While it is set, a WebSocket is closed as soon as either end sends anything.</summary>
    public bool IsCut { get; set; }

    public Uri Address => new($"http://{_listener.LocalEndpoint}");

    public void Start(Uri server)
    {
        _listener.Start();
        _ = AcceptAsync(server);
    }

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync(Uri server)
    {
        while (true)
            _ = ForwardAsync(await _listener.AcceptTcpClientAsync(), server);
    }

    /// <summary>Closes both connections when either of them ends or fails.</summary>
    private async Task ForwardAsync(TcpClient accepted, Uri address)
    {
        using var browser = accepted;
        using var server = new TcpClient();
        browser.NoDelay = server.NoDelay = true;
        var request = new byte[ChunkBytes];
        await browser.Client.ReceiveAsync(request, SocketFlags.Peek);
        var isWebSocket = request.AsSpan().IndexOf("Upgrade: websocket"u8) >= 0;
        await server.ConnectAsync(address.Host, address.Port);
        await Task.WhenAny(
            CopyAsync(browser.GetStream(), server.GetStream()),
            CopyAsync(server.GetStream(), browser.GetStream())
        );

        Task CopyAsync(Stream from, Stream to) => isWebSocket ? DelayAsync(from, to) : from.CopyToAsync(to);
    }

    private async Task DelayAsync(Stream from, Stream to)
    {
        var inFlight = Channel.CreateBounded<(byte[] Bytes, long SentAt)>(ChunksInFlightMax);
        _ = ReceiveAsync();
        await foreach (var (bytes, sentAt) in inFlight.Reader.ReadAllAsync())
        {
            var remaining = TimeSpan.FromMilliseconds(RoundTripMs / 2) - Stopwatch.GetElapsedTime(sentAt);
            if (remaining > TimeSpan.Zero)
                await Task.Delay(remaining);
            await to.WriteAsync(bytes);
        }

        async Task ReceiveAsync()
        {
            var buffer = new byte[ChunkBytes];
            try
            {
                while (await from.ReadAsync(buffer) is > 0 and var length && !IsCut)
                    await inFlight.Writer.WriteAsync((buffer[..length], Stopwatch.GetTimestamp()));
            }
            finally
            {
                inFlight.Writer.Complete();
            }
        }
    }
}
