using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Egregore.Polyfills;

[Replaces("System.Net.Http.HttpRequestError")]
public enum HttpRequestError
{
    Unknown = 0,
    NameResolutionError = 1,
    ConnectionError = 2,
    SecureConnectionError = 3,
    InvalidResponse = 9,
    ResponseEnded = 10,
}

[Replaces("System.Net.Http.SocketsHttpHandler")]
public sealed class SocketsHttpHandler : HttpClientHandler
{
    /// <summary>Mono's default is 2, and each search for a match holds one.</summary>
    private const int ConnectionsMax = 64;

    public TimeSpan PooledConnectionIdleTimeout { get; set; }

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancel)
    {
        ServicePointManager.FindServicePoint(request.RequestUri).ConnectionLimit = ConnectionsMax;
        // Mono does not close idle connections in time, and would reuse one that died while the app was paused.
        request.Headers.ConnectionClose = true;
        return base.SendAsync(request, cancel);
    }
}

/// <summary>The exception stays that of .NET Standard, so that programs can catch it. Its data has the rest.</summary>
[Substitutes(typeof(HttpRequestException), typeof(HttpContent))]
public static class Http
{
    private const string StatusKey = "StatusCode";
    private const string ErrorKey = nameof(HttpRequestError);

    public static HttpRequestException New(string? message, Exception? inner, HttpStatusCode? status) =>
        new(message, inner) { Data = { [StatusKey] = status } };

    public static HttpRequestException New(
        HttpRequestError error,
        string? message,
        Exception? inner,
        HttpStatusCode? status
    ) => new(message, inner) { Data = { [StatusKey] = status, [ErrorKey] = error } };

    public static HttpStatusCode? get_StatusCode(HttpRequestException e) => (HttpStatusCode?)e.Data[StatusKey];

    public static HttpRequestError get_HttpRequestError(HttpRequestException e) =>
        (HttpRequestError?)e.Data[ErrorKey] ?? ErrorOf(e.InnerException);

    /// <summary>A client has read the content before it returns a response.</summary>
    public static Task<byte[]> ReadAsByteArrayAsync(HttpContent content, CancellationToken cancel) =>
        content.ReadAsByteArrayAsync();

    private static HttpRequestError ErrorOf(Exception? cause) =>
        cause switch
        {
            null => HttpRequestError.Unknown,
            AuthenticationException => HttpRequestError.SecureConnectionError,
            WebException { Status: WebExceptionStatus.TrustFailure or WebExceptionStatus.SecureChannelFailure } =>
                HttpRequestError.SecureConnectionError,
            WebException { Status: WebExceptionStatus.NameResolutionFailure } => HttpRequestError.NameResolutionError,
            SocketException { SocketErrorCode: SocketError.HostNotFound } => HttpRequestError.NameResolutionError,
            WebException or SocketException => HttpRequestError.ConnectionError,
            _ => ErrorOf(cause.InnerException),
        };
}
