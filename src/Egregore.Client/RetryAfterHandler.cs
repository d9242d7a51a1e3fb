using System.Net;
using System.Net.Sockets;

namespace Egregore;

/// <summary>
/// The HTTP handler of clients and commands. It repeats a request that gets status 429 with <c>Retry-After</c>, and
/// closes idle connections early.
/// </summary>
/// <param name="onWait">Gets each delay before it begins.</param>
internal sealed class RetryAfterHandler(Action<TimeSpan>? onWait = null)
    : DelegatingHandler(
        OperatingSystem.IsBrowser()
            ? new HttpClientHandler()
            : new SocketsHttpHandler { PooledConnectionIdleTimeout = IdleMax }
    )
{
    /// <summary>
    /// A client takes longer than this to notice that the network has died, so it never reconnects over a dead pooled
    /// connection, which would cost it a whole timeout.
    /// </summary>
    private static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan DelayMin = TimeSpan.FromSeconds(1);

    /// <summary>For one request. It is below the callers' timeouts, so that they report the 429.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request,
        CancellationToken cancellationToken
    )
    {
        for (var waited = TimeSpan.Zero; ; )
        {
            var response = await SendOnceAsync(request, cancellationToken).ConfigureAwait(false);
            if (
                response is not { StatusCode: HttpStatusCode.TooManyRequests, Headers.RetryAfter.Delta: { } retryAfter }
            )
            {
                return response;
            }
            var delay = retryAfter > DelayMin ? retryAfter : DelayMin;
            if ((waited += delay) > WaitMax)
                return response;
            response.Dispose();
            onWait?.Invoke(delay);
            await Task.Delay(delay, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<HttpResponseMessage> SendOnceAsync(HttpRequestMessage request, CancellationToken cancel)
    {
        try
        {
            return await base.SendAsync(request, cancel).ConfigureAwait(false);
        }
        // .NET does not wrap the error if a server closes its port between the handshake and the first byte.
        catch (SocketException e)
        {
            throw new HttpRequestException(HttpRequestError.ConnectionError, e.Message, e);
        }
    }
}
