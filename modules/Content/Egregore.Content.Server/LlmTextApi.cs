using System.Threading.RateLimiting;
using Egregore.Protocol;

namespace Egregore.Content.Server;

/// <summary>
/// <c>POST /api/prose</c> returns an asset with rewritten texts, or nothing (204). Requests cost the operator money, so
/// their rate and their concurrency are limited.
/// </summary>
internal sealed class LlmTextApi(LlmTextWriter writer) : IDisposable
{
    public const int PerAddressPerMinuteMax = 10;

    private const int ConcurrentMax = 4;
    private const int PerMinuteMax = 30;
    private const string Bytes = "application/octet-stream";

    private readonly ConcurrencyLimiter _slots = new(new() { PermitLimit = ConcurrentMax });
    private readonly FixedWindowRateLimiter _rate = new(
        new() { PermitLimit = PerMinuteMax, Window = TimeSpan.FromMinutes(1) }
    );

    public void Dispose()
    {
        _slots.Dispose();
        _rate.Dispose();
    }

    public async Task AnswerAsync(HttpContext context)
    {
        context.Response.StatusCode = StatusCodes.Status204NoContent;
        context.Response.Headers.CacheControl = "no-store";
        context.Response.Headers.XContentTypeOptions = "nosniff";
        // Other origins cannot send this type without a CORS preflight.
        if (context.Request.ContentType != Bytes)
        {
            context.Response.StatusCode = StatusCodes.Status415UnsupportedMediaType;
            return;
        }

        using var permit = _rate.AttemptAcquire();
        using var slot = _slots.AttemptAcquire();
        if (!permit.IsAcquired || !slot.IsAcquired)
        {
            context.Response.StatusCode = StatusCodes.Status429TooManyRequests;
            return;
        }

        // The server bounds the size of a request's body.
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body, context.RequestAborted);
        if (ContentValidator.Check(body.ToArray(), out var asset) is not null)
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
        }
        else if (await writer.WriteAsync(asset, context.RequestAborted) is { } rewritten)
        {
            context.Response.StatusCode = StatusCodes.Status200OK;
            context.Response.ContentType = Bytes;
            await context.Response.Body.WriteAsync(rewritten.ToArray(), context.RequestAborted);
        }
    }
}
