namespace Egregore.Payments.Server.Views;

/// <summary>The payment options that are public.</summary>
internal sealed class Terms(PaymentSystem payments)
{
    private readonly PaymentOptions _options = payments.Options;

    public PaymentProvider Provider => _options.Provider;

    public bool HasManualPayouts => payments.Payouts.IsManual;

    public bool HasMarket => payments.Assets is not null;

    public bool HasHelperGrants => _options.HasHelperGrants;

    public string Currency => _options.Currency;

    public int CreditsPerUnit => Currencies.CreditsPerUnit(Currency);

    public string Instructions => _options.Instructions;

    public int DailyGrant => _options.GrantPerDay;

    public int DepositMin => _options.DepositMin;

    public int DepositMax => _options.DepositMax;

    public int PayoutMin => _options.PayoutMin;

    public int PayoutDelayHours => _options.PayoutDelayHours;

    public int HoldDays => _options.HoldDays;

    public int RefundHours => _options.ReturnPeriodHours;

    public int CreatorPercent => _options.CreatorPercent;

    public int RemixPercent { get; } = Trade.Market.RemixPercent;

    public int ListingPriceMax => _options.DepositMax;
}
