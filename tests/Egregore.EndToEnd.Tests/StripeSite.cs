using Egregore.Payments.Tests.Support;
using Egregore.Tools.Scenarios.Money;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Egregore.EndToEnd.Tests;

/// <summary>Serves the fake Stripe over HTTP, with a checkout page and an onboarding page.</summary>
internal sealed class StripeSite(TimeProvider time) : IAsyncDisposable
{
    private readonly FakeStripe _stripe = new(time);
    private readonly HttpClient _http = new();
    private WebApplication? _app;
    private string _game = "";

    /// <summary>Returns the options of a game's server at an address.</summary>
    public async Task<string[]> StartAsync(string game)
    {
        var builder = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        (_app, _game) = (builder.Build(), game);
        _app.Map("/v1/{**path}", AnswerAsync);
        _app.MapGet("/pay/{id}", () => Page("Pay"));
        _app.MapGet("/onboard/{id}", () => Page("Agree"));
        _app.MapPost("/pay/{id}", (int id) => ReturnAsync(stripe => stripe.Pay(stripe.Payments[id])));
        _app.MapPost("/onboard/{id}", (string id) => ReturnAsync(stripe => stripe.Onboarded.Add(id)));
        await _app.StartAsync();
        _stripe.PagesUrl = _app.Urls.Single() + "/";
        return
        [
            "Payments:Provider=Stripe",
            $"Payments:Stripe:ApiUrl={_stripe.PagesUrl}",
            $"Payments:Stripe:SecretKey=sk_test_{nameof(StripeSite)}",
            $"Payments:Stripe:WebhookSecret={MoneyRig.WebhookSecret}",
            $"Payments:Stripe:ReturnUrl={game}/account",
        ];

        static IResult Page(string label) =>
            Results.Text($"<link rel=icon href=data:,><form method=post><button>{label}</button></form>", "text/html");
    }

    /// <summary>Uses the fake, and then delivers its webhooks.</summary>
    public async Task UseAsync(Action<FakeStripe> use)
    {
        string[] webhooks;
        lock (_stripe)
        {
            use(_stripe);
            webhooks = [.. _stripe.Webhooks];
            _stripe.Webhooks.Clear();
        }
        foreach (var body in webhooks)
        {
            using var content = new StringContent(body);
            content.Headers.Add("Stripe-Signature", StripeJudge.Sign(body, time.GetUtcNow().ToUnixTimeSeconds()));
            (await _http.PostAsync($"{_game}/api/payments/webhook", content)).EnsureSuccessStatusCode();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _app!.DisposeAsync();
        _http.Dispose();
        StripeJudge.AssertValid(_stripe);
    }

    private async Task<IResult> ReturnAsync(Action<FakeStripe> use)
    {
        await UseAsync(use);
        return Results.Redirect($"{_game}/account");
    }

    private async Task<IResult> AnswerAsync(HttpRequest request)
    {
        using var body = new StreamReader(request.Body);
        var form = $"{request.QueryString}".TrimStart('?') + await body.ReadToEndAsync();
        lock (_stripe)
        {
            var (status, json) = _stripe.Handle(
                new(request.Method, request.Path, form, request.Headers["Idempotency-Key"])
            );
            return Results.Text(json, "application/json", statusCode: status);
        }
    }
}
