using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Egregore.Server.Tests.Support;

/// <summary>Another service on a real socket. The test answers each request, or leaves it waiting.</summary>
internal sealed class Receiver : IDisposable
{
    private readonly HttpListener _listener = new();
    private readonly Channel<HttpListenerContext> _requests = Channel.CreateUnbounded<HttpListenerContext>();

    public Receiver()
    {
        using (var free = new TcpListener(IPAddress.Loopback, 0))
        {
            free.Start();
            Url = $"http://{free.LocalEndpoint}/";
        }

        _listener.Prefixes.Add(Url);
        _listener.Start();
        _ = Task.Run(async () =>
        {
            while (true)
                _requests.Writer.TryWrite(await _listener.GetContextAsync());
        });
    }

    public string Url { get; }

    /// <summary>Waits for a request, and returns its idempotency key.</summary>
    /// <param name="status">The response's status; null sends no response.</param>
    /// <param name="location">The redirect target.</param>
    public async Task<string> NextAsync(int? status, string? location = null)
    {
        var context = await _requests.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(90));
        var key = context.Request.Headers["Idempotency-Key"]!;
        if (status is not null)
        {
            context.Response.StatusCode = status.Value;
            context.Response.RedirectLocation = location;
            context.Response.Close();
        }

        return key;
    }

    public void Dispose() => _listener.Close();
}
