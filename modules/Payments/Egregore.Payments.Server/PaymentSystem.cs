using Egregore.Payments.Server.Money;
using Egregore.Payments.Server.Providers;
using Egregore.Payments.Server.Storage;
using Egregore.Payments.Server.Trade;
using Egregore.Server.Seams;

namespace Egregore.Payments.Server;

/// <summary>What payments need from their host. The assets are null in a game without the content module.</summary>
internal sealed record PaymentEnvironment(
    SqlDatabase Database,
    HttpClient Http,
    IGameLink Game,
    IAssetCatalog? Assets,
    ReadOnlyMemory<byte> ServerKey,
    Failures Failures
);

/// <summary>One node's payments. All state is in the database, so a node can die at any point.</summary>
internal sealed class PaymentSystem : IDisposable
{
    public const string CurrencySetting = "currency";
    public const string ProviderSetting = "provider";

    private readonly PaymentEnvironment _host;

    public PaymentSystem(PaymentOptions options, IReadOnlyList<Product> products, PaymentEnvironment host)
    {
        Options = options;
        _host = host;
        IPaymentProvider manual = new ManualProvider();
        var provider = options.Provider == PaymentProvider.Stripe ? new StripeProvider(options, host.Http) : manual;
        Deposits = new(Database, options, provider, Failures);
        Payouts = new(Database, options, options.ManualPayouts ? manual : provider);
        Reconciliation = new(Database, options, provider);
        Deliveries = new(Database, host.Game, Failures);
        Market = new(Database, options, Assets);
        Shop = new(Database, options, products, Market, Deliveries);
        Payroll = new(Database, options, host.ServerKey, Failures);
    }

    public PaymentOptions Options { get; }

    public SqlDatabase Database => _host.Database;

    public IAssetCatalog? Assets => _host.Assets;

    public Failures Failures => _host.Failures;

    public Deposits Deposits { get; }

    public Payouts Payouts { get; }

    public Reconciliation Reconciliation { get; }

    public Deliveries Deliveries { get; }

    public Market Market { get; }

    public Shop Shop { get; }

    public Payroll Payroll { get; }

    /// <exception cref="InvalidDataException">The options do not fit the game or the stored books.</exception>
    public async Task OpenAsync()
    {
        if (Options.Prices.Keys.Except(Shop.Products.Select(one => one.Id)).FirstOrDefault() is { } unknown)
            throw new InvalidDataException($"Payments:Prices:{unknown} is not a product of the game");
        await Schema.PrepareAsync(Database);
        await Database.WriteAsync(Adopt);
        Database.AfterLoss = Pauses.Pause;
    }

    /// <summary>The upkeep that needs the game.</summary>
    public async Task ServeGameAsync()
    {
        await Failures.TryAsync("restoring assets", Market.RestoreAssetsAsync);
        await Failures.TryAsync("refunding takedowns", () => Market.FollowTakedownsAsync(isResuming: false));
        await Failures.TryAsync("awarding prizes", Market.AwardPrizesAsync);
        await Failures.TryAsync("paying helpers", Payroll.SettleEndedAsync);
        await Failures.TryAsync("sending listings", Deliveries.SendListingsAsync);
        await Failures.TryAsync("sending orders", Deliveries.SendOrdersAsync);
    }

    /// <summary>
    /// The upkeep that needs the provider. It runs separately, so an outage of one does not delay the other.
    /// </summary>
    public async Task ServeProviderAsync()
    {
        await Failures.TryAsync("checking deposits", Deposits.SynchronizeAsync);
        await Failures.TryAsync("releasing earnings", () => Reconciliation.CatchUpAndReleaseAsync(isForced: false));
        // After a restore, only the statement shows which earnings have been paid out.
        if (await Failures.TryAsync("the reconciliation", () => Reconciliation.CompareAsync(isForced: false)))
            await Failures.TryAsync("a payout", Payouts.SendAsync);
    }

    /// <summary>Books the provider's events and its statement now.</summary>
    public async Task ReconcileAsync()
    {
        await Reconciliation.CatchUpAndReleaseAsync(isForced: true);
        await Reconciliation.CompareAsync(isForced: true);
        await Deposits.SynchronizeAsync();
    }

    /// <summary>Ends a pause, once the books have everything that the provider knows.</summary>
    /// <exception cref="PaymentRefusal">Deposits are still being checked.</exception>
    public async Task ResumeAsync()
    {
        await ReconcileAsync();
        await Market.FollowTakedownsAsync(isResuming: true);
        await Database.WriteAsync(sql =>
        {
            if (Deposits.AreUnchecked(sql))
                throw PaymentRefusal.Conflict("checking", "Deposits are still being checked. Try again in a minute.");
            sql.Resume(Options.RefundHours * Times.HourMs);
        });
    }

    public void Dispose()
    {
        Database.Dispose();
        _host.Http.Dispose();
    }

    private void Adopt(Sql sql)
    {
        sql.Run(
            $"""
            INSERT INTO payment_setting VALUES ({Recovery.LedgerId}, {$"{Guid.NewGuid():N}"}),
              ({Reconciliation.CaughtUpAt}, {$"{sql.NowMs}"}), ({Reconciliation.ReconciledAt}, {$"{sql.NowMs}"})
            ON CONFLICT DO NOTHING
            """
        );
        var isCopy = sql.Run($"DELETE FROM payment_setting WHERE name = {Schema.Copied}") > 0;
        if (Options.StartPaused || (isCopy && Options.Provider != PaymentProvider.PlayMoney))
            sql.Pause();
        sql.Set(ProviderSetting, $"{Options.Provider}");
        var isStripe = Options.Provider == PaymentProvider.Stripe;
        var currency = Options.Currency + (isStripe && Options.Stripe.IsTestMode ? "-test" : "");
        // A checkout that the provider has refused, perhaps for its currency, does not lock in the currency.
        if (!sql.Exists($"SELECT 1 FROM payment_deposit WHERE checkout <> '' LIMIT 1"))
        {
            sql.Set(CurrencySetting, currency);
        }
        // A node with missing settings would hand out play money, and release earnings without asking Stripe.
        else if (
            Options.Provider == PaymentProvider.PlayMoney
            || (!isStripe && sql.Exists($"SELECT 1 FROM payment_deposit WHERE provider = 'Stripe' LIMIT 1"))
        )
        {
            throw new InvalidDataException("the ledger has deposits, so Payments:Provider must be set as before");
        }
        else if (sql.Setting(CurrencySetting) is var stored && stored != currency)
        {
            throw new InvalidDataException(
                $"the ledger uses {stored}, but Payments:Currency and the key select {currency}; use a new ledger"
            );
        }
    }
}
