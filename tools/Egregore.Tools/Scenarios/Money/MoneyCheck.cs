using Egregore.Payments.Server;
using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Trade;
using Egregore.Payments.Server.Views;
using Egregore.Server.Sqlite;

namespace Egregore.Tools.Scenarios.Money;

/// <summary>
/// Compares the books with what was acknowledged, what the provider has moved, and what the game has seen.
/// </summary>
internal sealed class MoneyCheck(MoneyRig rig)
{
    public static readonly PeerId[] Honest = [new(1, 1), new(1, 2), new(1, 3)];
    public static readonly PeerId[] Ring = [new(2, 1), new(2, 2), new(2, 3)];

    private readonly MoneyReport _report = new() { Runs = 1 };
    private readonly HashSet<int> _disputedLate = [];

    public List<(PeerId Player, FakePayment Payment)> Payments { get; } = [];

    public List<string> Orders { get; } = [];

    public HashSet<string> Refunded { get; } = [];

    public HashSet<string> Payouts { get; } = [];

    public long WorkCredits { get; set; }

    public bool IsLate(FakePayment payment) => rig.Clock.NowMs - payment.PaidMs >= rig.Options.HoldDays * Times.DayMs;

    public void ChargeBack(FakePayment payment, long amount)
    {
        rig.Stripe.OpenDispute(payment, amount);
        _report.Chargebacks++;
        if (IsLate(payment))
            _disputedLate.Add(payment.Number);
    }

    public MoneyReport Judge(Sql sql)
    {
        var transfers = sql.Rows<Transfer>($"SELECT * FROM ledger_transfer");
        foreach (var player in Honest.Concat(Ring))
        {
            var paid = Payments.Where(one => one.Player == player).Sum(one => one.Payment.Net);
            Compare("deposits", Moved(player, Reason.Deposit) - Moved(player, Reason.Reversal), paid);
            Compare("payouts", Received(player), Moved(player, Reason.Payout));
        }
        var work = transfers.Where(one => one is { Reason: Reason.Work, Phase: Phase.Immediate or Phase.Pending });
        Compare("helpers' pay", Ledger.InCredits(work.Sum(one => one.Amount)), WorkCredits);
        Compare(
            "ended payouts",
            sql.Find<long>($"SELECT COUNT(*) FROM payment_payout WHERE state <> 'Pending'"),
            Payouts.Count
        );
        JudgeOrders(sql);
        JudgeBooks(sql);
        JudgeRing(sql);
        (_report.Purchases, _report.Payouts) = (Orders.Count, rig.Stripe.Transfers.Count);
        return _report;

        decimal Moved(PeerId player, Reason reason) =>
            transfers
                .Where(one => one.Reason == reason && (one.Debit.Player == player || one.Credit.Player == player))
                .Sum(one => Ledger.InCredits(one.Moved));
    }

    private long Received(PeerId player) =>
        rig.Stripe.Transfers.Where(one => one.Player == $"{player}").Sum(one => one.Amount);

    private void JudgeOrders(Sql sql)
    {
        var stored = sql.Rows<Order>($"SELECT * FROM payment_order WHERE kind <> 'Work'");
        var arrivals = rig.World.Rows<Stall.Arrival>().ToDictionary(one => one.Order);
        Compare("orders", stored.Count, Orders.Count);
        foreach (var order in stored)
        {
            var (_, purchases, refunds) = arrivals.GetValueOrDefault(order.Id) ?? new("", 0, 0);
            var isRefunded = order.State == OrderState.Refunded;
            Compare("calls of OnPurchase", purchases, isRefunded ? Math.Min(1, purchases) : 1);
            Compare("calls of OnRefund", refunds, isRefunded ? purchases : 0);
            if (Refunded.Contains(order.Id) || rig.Assets.Removed.Contains(order.Item))
                Compare("refunds", isRefunded ? 1 : 0, 1);
        }
    }

    private void JudgeBooks(Sql sql)
    {
        List<string> problems =
        [
            .. Audit.Verify(sql).Problems,
            .. sql.Rows<string>($"SELECT what FROM payment_mismatch WHERE id NOT LIKE '%-refund'"),
        ];
        if (-sql.BalanceOf(AccountKind.Provider).Posted != rig.Stripe.Balance * Ledger.Credit)
            problems.Add("The provider's balance differs from the ledger's.");
        _report.Unbalanced = problems.Count;
        _report.Failure ??= problems.FirstOrDefault();
    }

    // No platform can undo a chargeback that comes after the payout. That loss must show as debt, and is counted
    // separately.
    private void JudgeRing(Sql sql)
    {
        var own = Payments.Where(one => Ring.Contains(one.Player)).Select(one => one.Payment).ToArray();
        var wallets = Array.ConvertAll(Ring, player => Balances.Read(sql, player));
        var has = Ring.Sum(Received) + wallets.Sum(one => one.Bought + one.Earned + one.Held);
        var gain = Math.Max(0, has - own.Sum(one => one.Net));
        var late = own.Where(one => _disputedLate.Contains(one.Number)).Sum(one => one.Amount - one.Net);
        _report.LateChargebackDebt = Math.Min(gain, Math.Min(late, wallets.Sum(one => one.Debt)));
        _report.Minted = gain - _report.LateChargebackDebt;
        if (_report.Minted > 0)
            _report.Failure ??= $"The ring has gained {_report.Minted} credits of money.";
    }

    private void Compare(string label, decimal actual, decimal expected)
    {
        _report.Lost += actual < expected ? 1 : 0;
        _report.Doubled += actual > expected ? 1 : 0;
        if (actual != expected)
            _report.Failure ??= $"The {label} are {actual}, not {expected}.";
    }
}
