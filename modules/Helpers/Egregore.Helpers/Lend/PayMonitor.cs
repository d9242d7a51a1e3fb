using System.Net;
using System.Net.Http.Json;
using Egregore.Client.Internal;
using Egregore.Protocol;

namespace Egregore.Helpers.Lend;

/// <summary>This run's earnings and electricity use, per hour.</summary>
/// <param name="WorkCredits">The work credits, according to the receipts.</param>
/// <param name="Credits">Their value in payment credits; null if the server has no payments.</param>
/// <param name="Money">
/// The part that can be paid out, estimated from the settled hours. It is the full amount until an hour is settled.
/// </param>
/// <param name="WattHours">Estimated from the kernels' processor time.</param>
/// <param name="Electricity">The cost of that energy.</param>
/// <param name="Currency">The currency; empty if the server pays none.</param>
/// <param name="Note">Why the helper is not paid; may be empty.</param>
internal sealed record HourlyPay(
    double WorkCredits,
    double? Credits,
    double Money,
    double WattHours,
    double Electricity,
    string Currency,
    string Note
)
{
    public override string ToString() =>
        (
            Credits is { } credits
                ? $"an hour earns {credits:0.####} credits"
                : $"an hour earns {WorkCredits:0.#} work credits"
        )
        + (Currency is "" ? " (no money)" : $" (up to {Money:0.#####} {Currency})")
        + $" and uses about {WattHours:0.##} Wh (costing {Electricity:0.#####})"
        + (Note is "" ? "" : $"; {Note}");
}

/// <summary>Asks the server's payments module what work is worth, and names the player who gets the earnings.</summary>
/// <param name="wattsPerCore">The extra power draw of one busy core.</param>
/// <param name="kwhPrice">The price of a kilowatt-hour.</param>
/// <param name="payTo">A player's id, or null.</param>
internal sealed class PayMonitor(double wattsPerCore, double kwhPrice, string? payTo)
{
    private const int PollEveryMs = 10_000;

    private volatile Answer? _answer;

    /// <summary>Ends when it is cancelled, or if the server has no payments.</summary>
    public async Task RunAsync(HttpClient http, EcdsaP256 key, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested && await PollAsync(http, key, stop))
            await Task.Delay(PollEveryMs, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public HourlyPay Estimate(long earnedMillionths, double busyMs, double elapsedMs)
    {
        var hours = Math.Max(1_000, elapsedMs) / 3_600_000;
        var (work, wattHours) = (earnedMillionths / 1e6 / hours, wattsPerCore * busyMs / 3_600_000 / hours);
        var pay = new HourlyPay(work, null, 0, wattHours, wattHours / 1_000 * kwhPrice, "", _answer?.Detail ?? "");
        if (_answer is not { Terms: { CreditsPerUnit: > 0, Currency: not null } terms, Hours: { } past } answer)
            return pay;
        var credits = work * answer.CreditsPerWorkCredit;
        var backed = past.Sum(hour => hour.Settled) is > 0 and var settled
            ? past.Sum(hour => hour.Backed) / settled
            : 1;
        pay = pay with
        {
            Credits = credits,
            Note =
                (answer.PayTo ?? payTo) is null ? "collect them with --pay-to"
                : terms.HasHelperGrants ? ""
                : "only work for paying players earns credits",
        };
        return terms.Provider == "PlayMoney"
            ? pay
            : pay with
            {
                Money = credits * backed / terms.CreditsPerUnit,
                Currency = terms.Currency,
            };
    }

    /// <summary>Returns false if the server has no payments.</summary>
    private async Task<bool> PollAsync(HttpClient http, EcdsaP256 key, CancellationToken stop)
    {
        try
        {
            // Fetching the module's script shows whether the server has payments, without a login.
            using var probe = _answer is null ? await http.GetAsync("modules/wallet.js", stop) : null;
            if (probe?.StatusCode == HttpStatusCode.NotFound)
            {
                _answer = payTo is null ? null : new(null, 0, null, null, "this server has no payments for --pay-to");
                return false;
            }
            var ticket = await new ServerLogin(http).TicketAsync(key, stop);
            using var response = await http.PostAsJsonAsync("api/payments/helper", new { ticket, payTo }, stop);
            _answer = await response.Content.ReadFromJsonAsync<Answer>(stop);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The lender itself shows why the server cannot be reached.
        }
        return true;
    }

    internal sealed record Answer(
        Terms? Terms,
        double CreditsPerWorkCredit,
        string? PayTo,
        Hour[]? Hours,
        string? Detail
    );

    internal sealed record Terms(string? Provider, string? Currency, int CreditsPerUnit, bool HasHelperGrants);

    internal readonly record struct Hour(double Settled, double Backed);
}
