using System.Globalization;
using System.Net.Http.Json;

namespace Egregore.Effects;

/// <summary>Ties HTTP requests to one attempt of an effect, and turns error statuses into exceptions.</summary>
internal sealed class EffectHttpHandler(EffectContext context, HttpMessageHandler inner) : DelegatingHandler(inner)
{
    private const string KeyHeader = "Idempotency-Key";

    private int _keyedRequests;

    /// <summary>Whether an exception of an effect says that another attempt would fail too.</summary>
    public static bool IsFinal(Exception exception) =>
        exception is EffectFailedException or HttpRequestException { InnerException: EffectFailedException }
        || (
            exception is HttpRequestException { StatusCode: { } status }
            && (int)status is < 500 and not (408 or 409 or 425 or 429)
        );

    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken) =>
        throw context.Fail("an effect must not block a thread: use ctx.Http.SendAsync instead of Send");

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request,
        CancellationToken cancellationToken
    )
    {
        context.Cancellation.ThrowIfCancellationRequested();
        var isUnsafe = request.Method == HttpMethod.Post || request.Method == HttpMethod.Patch;
        if (isUnsafe && !request.Headers.Contains(KeyHeader))
        {
            // A receiver would treat a second request with the same key as a duplicate of the first.
            var number = Interlocked.Increment(ref _keyedRequests);
            var suffix = number == 1 ? "" : "-" + number.ToString(CultureInfo.InvariantCulture);
            request.Headers.Add(KeyHeader, context.IdempotencyKey + suffix);
        }

        // JSON content has no length until it is written, and some receivers refuse a chunked request.
        if (request.Content is JsonContent json)
            await json.ReadAsByteArrayAsync(cancellationToken);
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, context.Cancellation);
        var response = await base.SendAsync(request, cancel.Token);
        if ((int)response.StatusCode < 400)
        {
            // The body is read after this method, and may never end.
            context.Cancellation.Register(response.Dispose);
            return response;
        }

        using (response)
        {
            context.RetryAfterMs = (long)(response.Headers.RetryAfter?.Delta?.TotalMilliseconds ?? 0);
            // The rest of a webhook's URL is a secret.
            throw new HttpRequestException(
                $"{request.Method} to {request.RequestUri?.Host} returned status {(int)response.StatusCode}",
                inner: null,
                response.StatusCode
            );
        }
    }
}
