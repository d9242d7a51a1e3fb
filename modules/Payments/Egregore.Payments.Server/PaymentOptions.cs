using System.ComponentModel.DataAnnotations;

namespace Egregore.Payments.Server;

/// <summary>
/// Payments: the provider, prices and fees. One credit is the smallest unit of the currency, such as a cent.
/// </summary>
public sealed record PaymentOptions : IValidatableObject
{
    /// <summary>The provider that processes payments.</summary>
    public PaymentProvider Provider { get; init; }

    /// <summary>With Stripe: whether you send payouts yourself, by bank or in cryptocurrency.</summary>
    public bool ManualPayouts { get; init; }

    /// <summary>The ISO 4217 code, in lower case. It cannot change after the first deposit.</summary>
    public string Currency { get; init; } = "usd";

    /// <summary>Stripe's keys.</summary>
    public StripeOptions Stripe { get; init; } = new();

    /// <summary>With the manual provider: tells players where to send money, such as to your IBAN.</summary>
    public string Instructions { get; init; } = "";

    /// <summary>Overrides the prices of the game's products: credits, by the product's id.</summary>
    public IReadOnlyDictionary<string, int> Prices { get; init; } = new Dictionary<string, int>();

    /// <summary>Free credits that each player can claim once a day. Unset: 1,000 with play money, else 0.</summary>
    [Range(0, Product.PriceMax)]
    public int? DailyGrant { get; init; }

    /// <summary>The smallest deposit, in credits.</summary>
    [Range(1, Product.PriceMax)]
    public int DepositMin { get; init; } = 500;

    /// <summary>
    /// The largest deposit, and the highest price of a listing, in credits. With real money, a player can spend a fifth
    /// of it on assets in 24 hours without a recent sign-in.
    /// </summary>
    [Range(1, Product.PriceMax)]
    public int DepositMax { get; init; } = 10_000;

    /// <summary>The smallest payout, in credits.</summary>
    [Range(1, Product.PriceMax)]
    public int PayoutMin { get; init; } = 1_000;

    /// <summary>
    /// How many hours a requested payout waits before it is sent. Keep it longer than the time between backups, so that
    /// a restored ledger knows every payout.
    /// </summary>
    [Range(0, 720)]
    public int PayoutDelayHours { get; init; } = 48;

    /// <summary>For how many days earnings are held. No money of a deposit is paid out within this time.</summary>
    [Range(0, 365)]
    public int HoldDays { get; init; } = 30;

    /// <summary>For how many hours a buyer can return an asset, unless the holding period ends earlier.</summary>
    [Range(0, 8_760)]
    public int RefundHours { get; init; } = 48;

    /// <summary>The creator's share of a sale. The rest is yours, and has to cover the provider's fees.</summary>
    [Range(0, 100)]
    public int CreatorPercent { get; init; } = 85;

    /// <summary>Free credits for a contest's winner, beside the badge. With real money, you approve each.</summary>
    [Range(0, Product.PriceMax)]
    public int ContestPrize { get; init; }

    /// <summary>
    /// The share of a product's price that is set aside to pay helpers for its buyer's tasks, if the game has helpers.
    /// </summary>
    [Range(0, 100)]
    public int HelperPercent { get; init; } = 20;

    /// <summary>
    /// The share of a product's price that pays helpers for the worlds' own tasks, such as physics. Players who pay
    /// nothing can cause such tasks, and compute them for this money. Its sum with <c>HelperPercent</c> must not exceed
    /// 100.
    /// </summary>
    [Range(0, 100)]
    public int WorldHelperPercent { get; init; }

    /// <summary>
    /// Whether helpers get free credit for work that no buyer's money pays for. Players can order such work from their
    /// own machines. Unset: true with play money, else false.
    /// </summary>
    public bool? HelperGrants { get; init; }

    /// <summary>The credits for 21,600 work credits, which a typical core earns in a busy hour.</summary>
    [Range(0, 1e9)]
    public double HelperCoreHourPay { get; init; } = 0.4;

    /// <summary>What a cloud core costs for an hour, in credits. The console compares with it.</summary>
    [Range(0, 10_000.0)]
    public double CloudCoreHourPrice { get; init; } = 2.1;

    /// <summary>
    /// Pauses payments at the start, until you resume them in the console. Set it for the first start after a restore
    /// from a disk snapshot or PostgreSQL's archive, which the server cannot detect.
    /// </summary>
    public bool StartPaused { get; init; }

    internal int GrantPerDay => DailyGrant ?? (Provider == PaymentProvider.PlayMoney ? 1_000 : 0);

    /// <summary>Bounds the money that a stolen device can pass to an accomplice.</summary>
    internal int UnconfirmedPerDayMax => DepositMax / 5;

    internal int ReturnPeriodHours => Math.Min(RefundHours, 24 * HoldDays);

    internal bool HasHelperGrants => HelperGrants ?? (Provider == PaymentProvider.PlayMoney);

    /// <inheritdoc/>
    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        var isStripe = Provider == PaymentProvider.Stripe;
        (bool IsBroken, string Option, string Rule)[] rules =
        [
            (!Currencies.IsKnown(Currency), nameof(Currency), $"an ISO 4217 code in lower case, but is '{Currency}'"),
            .. Prices.Select(one =>
                (one.Value is < 0 or > Product.PriceMax, $"Prices:{one.Key}", $"0 to {Product.PriceMax}")
            ),
            (DepositMax < DepositMin, nameof(DepositMax), $"at least DepositMin ({DepositMin}), but is {DepositMax}"),
            (
                HelperPercent + WorldHelperPercent > 100,
                nameof(WorldHelperPercent),
                $"at most the {100 - HelperPercent} that HelperPercent leaves, but is {WorldHelperPercent}"
            ),
            (
                Provider == PaymentProvider.Manual && Instructions is "",
                nameof(Instructions),
                "a text that tells players where to send money, but is empty"
            ),
            (
                isStripe && !IsKey(Stripe.SecretKey, "sk_", "rk_"),
                "Stripe:SecretKey",
                $"a key such as sk_…{IfEmpty(Stripe.SecretKey)}"
            ),
            (
                isStripe && !IsKey(Stripe.WebhookSecret, "whsec_"),
                "Stripe:WebhookSecret",
                $"a secret such as whsec_…{IfEmpty(Stripe.WebhookSecret)}"
            ),
            (
                isStripe && !IsSecure(Stripe.ReturnUrl),
                "Stripe:ReturnUrl",
                $"an address such as https://game.example/account{IfEmpty(Stripe.ReturnUrl)}"
            ),
            (isStripe && !IsSecure(Stripe.ApiUrl), "Stripe:ApiUrl", "an https address"),
        ];
        return rules
            .Where(one => one.IsBroken)
            .Select(one => new ValidationResult($"{one.Option} must be {one.Rule}", [one.Option]));

        // It never quotes the value, which may be a secret.
        static string IfEmpty(string value) => value is "" ? ", but is empty" : "";

        static bool IsKey(string key, params string[] prefixes) =>
            key.Length >= 16 && !key.Any(char.IsWhiteSpace) && prefixes.Any(key.StartsWith);

        static bool IsSecure(string text) =>
            Uri.TryCreate(text, UriKind.Absolute, out var url)
            && url is { Scheme: "https" } or { Scheme: "http", IsLoopback: true };
    }
}

/// <summary>The provider that processes payments.</summary>
public enum PaymentProvider
{
    /// <summary>No provider: players get free credits every day.</summary>
    PlayMoney,

    /// <summary>Stripe Checkout and Stripe Connect.</summary>
    Stripe,

    /// <summary>The operator, who records each payment's reference.</summary>
    Manual,
}

/// <summary>How to reach Stripe.</summary>
public sealed class StripeOptions
{
    /// <summary>The secret or restricted API key. Set it in the environment.</summary>
    public string SecretKey { get; init; } = "";

    /// <summary>The signing secret of the endpoint <c>/api/payments/webhook</c>.</summary>
    public string WebhookSecret { get; init; } = "";

    /// <summary>The public address of <c>/account</c>, to which players return from Stripe.</summary>
    public string ReturnUrl { get; init; } = "";

    /// <summary>The address of the API. Change it only for a test double.</summary>
    public string ApiUrl { get; init; } = "https://api.stripe.com";

    internal bool IsTestMode => SecretKey.Contains("_test_", StringComparison.Ordinal);
}
