using System.Threading.RateLimiting;
using Egregore.Wire;

namespace Egregore.Content.Server;

/// <summary>
/// <c>POST /api/prose</c> takes an asset and returns it in other words, or nothing (204). The language model costs its
/// owner something, so few may ask at a time, and not too often.
/// </summary>
internal sealed class LlmTextApi(LlmTextWriter writer) : IDisposable
{
    public const int PerAddressPerMinuteMax = 10;

    private const int AtOnceMax = 4;
    private const int PerMinuteMax = 30;
    private const string Bytes = "application/octet-stream";

    private readonly SemaphoreSlim _places = new(AtOnceMax);
    private readonly FixedWindowRateLimiter _rate = new(
        new() { PermitLimit = PerMinuteMax, Window = TimeSpan.FromMinutes(1) }
    );

    public void Dispose()
    {
        _places.Dispose();
        _rate.Dispose();
    }

    public async Task AnswerAsync(HttpContext context)
    {
        context.Response.StatusCode = StatusCodes.Status204NoContent;
        context.Response.Headers.CacheControl = "no-store";
        context.Response.Headers.XContentTypeOptions = "nosniff";
        // Pages of other servers cannot send this type without being asked.
        if (context.Request.ContentType != Bytes)
        {
            context.Response.StatusCode = StatusCodes.Status415UnsupportedMediaType;
            return;
        }

        using var turn = _rate.AttemptAcquire();
        if (!turn.IsAcquired || !_places.Wait(0, CancellationToken.None))
        {
            context.Response.StatusCode = StatusCodes.Status429TooManyRequests;
            return;
        }

        try
        {
            // The server bounds what a request may hold.
            using var body = new MemoryStream();
            await context.Request.Body.CopyToAsync(body, context.RequestAborted);
            if (ContentValidator.Check(body.ToArray(), out var creation) is not null)
            {
                context.Response.StatusCode = StatusCodes.Status400BadRequest;
                return;
            }

            if (await writer.WriteAsync(creation, context.RequestAborted) is not { } told)
                return;
            context.Response.StatusCode = StatusCodes.Status200OK;
            context.Response.ContentType = Bytes;
            await context.Response.Body.WriteAsync(told.ToArray(), context.RequestAborted);
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            // Nobody waits for it any more.
        }
        finally
        {
            _places.Release();
        }
    }
}
