using Egregore.Payments.Server;
using Egregore.Payments.Server.Money;
using Egregore.Payments.Server.Providers;
using Egregore.Payments.Server.Trade;
using Egregore.Payments.Server.Views;
using Egregore.Server.Seams;
using Egregore.Server.Sqlite;

namespace Egregore.Tools.Scenarios.Money;

/// <summary>
/// One scenario on two nodes: three honest players and a ring of three trade for some months. The ring buys from
/// itself with free credit and with money, remixes, invents work, charges back, and gets from the operator every refund
/// that the server calls safe, and any other within the holding period. No honest player pays the ring.
/// </summary>
internal sealed class MoneyRun(MoneyRig rig, ulong seed, int months = MoneyReport.MonthsByDefault)
{
    private const int Price = 400;
    private const int ActionsPerMonth = 9;

    private readonly MoneyCheck _check = new(rig);
    private readonly Dictionary<PeerId, string> _assets = [];
    private SimulationRandom _random = new(seed);
    private PaymentSystem[] _nodes = [];
    private bool _isInterleaved;
    private int _requests;

    private FakeStripe Stripe => rig.Stripe;

    public async Task<MoneyReport> RunAsync()
    {
        foreach (var seller in MoneyCheck.Honest[1..].Concat(MoneyCheck.Ring[1..]))
            await ListAsync(seller);
        await RequestAsync(node => node.Shop.GrantAsync(MoneyCheck.Ring[0], "gift", Price / 2));
        await DepositAsync(MoneyCheck.Honest[0]);
        await DepositAsync(MoneyCheck.Ring[0]);
        await PassAsync(Times.MinuteMs);

        rig.NextFault = () => _random.Chance(0.15) ? (ProviderFault)(1 + _random.Next(4)) : ProviderFault.None;
        rig.Meanwhile = InterleaveAsync;
        for (var month = 0; month < months; month++)
        {
            for (var i = 0; i < ActionsPerMonth; i++)
                await RandomActionAsync(_random.Chance(0.6) ? MoneyCheck.Ring : MoneyCheck.Honest);
            await PassAsync(16 * Times.DayMs);
            await PassAsync(16 * Times.DayMs);
            foreach (var player in _assets.Keys)
                await CashOutAsync(player);
            if (_random.Chance(0.3))
                await RandomActionAsync(MoneyCheck.Ring);
            await PassAsync(rig.Options.PayoutDelayHours * Times.HourMs);
        }

        // The outages end, the operator releases frozen payouts, and all open transactions must settle.
        (rig.NextFault, _isInterleaved) = (() => ProviderFault.None, true);
        foreach (var payment in Stripe.Payments.Where(one => one.DisputeStatus == "needs_response"))
            Stripe.CloseDispute(payment, isWon: _random.Chance(0.3));
        for (var i = 0; i < 3; i++)
        {
            await RequestAsync(node =>
                node.Database.WriteAsync(sql => _assets.Keys.ToList().ForEach(one => sql.Unfreeze(one)))
            );
            await PassAsync(Times.DayMs);
        }
        return await _nodes[0].Database.ReadAsync(_check.Judge);
    }

    private Task RandomActionAsync(PeerId[] group) =>
        _random.Next(22) switch
        {
            < 4 or 14 or 15 => BuyAsync(group[_random.Chance(0.7) ? 0 : 1], _assets[Pick(group[1..])], Price),
            4 or 5 => BuyAsync(group[0], "gems", 300),
            6 => BuyAsync(group[0], "polish", 100),
            7 or 16 => DepositAsync(Pick([group[0], .. group])),
            8 or 9 => WorkAsync(Pick(group[1..]), Pick([group[0], group[0], group[2], default])),
            10 when _check.Orders.Count > 0 => RefundAsync(Pick([.. _check.Orders]), Pick<PeerId?>([group[0], null])),
            11 => TakeDownAsync(group[1]),
            12 or 13 or 17 => ReverseAsync(),
            18 => ListAsync(group[1], original: _random.Chance(0.5) ? _assets[group[2]] : ""),
            19 => SupportAsync(Pick(group)),
            _ => PassAsync(Times.HourMs),
        };

    /// <summary>Replaces a seller's offer. The author of a remix buys its original first.</summary>
    private async Task ListAsync(PeerId seller, string original = "")
    {
        if (original is not "")
            await BuyAsync(seller, original, Price);
        var asset = rig.Assets.Add(seller, original);
        if (await RequestAsync(node => node.Market.ListAsync(seller, asset, Price, isForSale: true, isConfirmed: true)))
            _assets[seller] = asset;
    }

    private Task TakeDownAsync(PeerId seller)
    {
        rig.Assets.Removed.Add(_assets[seller]);
        return ListAsync(seller);
    }

    /// <summary>A trusting operator repays and unfreezes a player, and declines its pending payouts.</summary>
    private Task<bool> SupportAsync(PeerId player) =>
        RequestAsync(async node =>
        {
            await node.Database.WriteAsync(sql =>
            {
                sql.Rows<string>($"SELECT id FROM payment_order WHERE buyer = {player} AND is_withheld = 1")
                    .ForEach(order => TryRepay(sql, order));
                sql.Unfreeze(player);
            });
            foreach (var payout in (await node.Database.ReadAsync(sql => new Wallet(sql, node, player))).Payouts)
            {
                if (payout.State == PayoutState.Pending)
                    await node.Payouts.DeclineAsync(payout.Id, "Declined.");
            }
        });

    private static void TryRepay(Sql sql, string order)
    {
        try
        {
            Withholding.Repay(sql, order);
        }
        catch (PaymentRefusal refusal) when (refusal.Code == "unpaid")
        {
            // Its seller still owes the money. Nothing was written.
        }
    }

    private async Task DepositAsync(PeerId player)
    {
        var (id, url) = ($"{++_requests}", "");
        if (!await RequestAsync(async node => url = (await node.Deposits.BeginAsync(player, id, 1_000)).Url))
            return;
        var payment = Stripe.Payments.Single(one => url.EndsWith($"/{one.Number}", StringComparison.Ordinal));
        _check.Payments.Add((player, payment));
        Stripe.Pay(payment);
    }

    private async Task BuyAsync(PeerId buyer, string item, long price)
    {
        var (id, order) = ($"{++_requests}", "");
        var isBought = await RequestAsync(async node =>
            order = (await node.Shop.BuyAsync(buyer, id, item, price, isConfirmed: true)).Id
        );
        if (isBought)
            _check.Orders.Add(order);
    }

    private async Task RefundAsync(string order, PeerId? buyer)
    {
        if (await RequestAsync(node => node.Shop.RefundAsync(order, buyer)))
            _check.Refunded.Add(order);
    }

    /// <summary>Work for 100 credits, whose two running totals arrive in either order.</summary>
    private async Task WorkAsync(PeerId helper, PeerId payer)
    {
        var total = new EarningsReceipt($"{++_requests}", helper, payer, rig.Clock.NowMs, 5_400_000_000_000, 0);
        var half = total with { Work = total.Work / 2 };
        foreach (var receipt in _random.Chance(0.5) ? [half, total] : new[] { total, half })
        {
            await RequestAsync(node => node.Payroll.TryRecordAsync([receipt.SignedWith(rig.Key)]));
            await RequestAsync(node => node.Payroll.CollectAsync(helper, helper));
        }
        _check.WorkCredits += 100;
    }

    private async Task ReverseAsync()
    {
        var (_, payment) = Pick([.. _check.Payments, _check.Payments[^1]]);
        var amount = Pick([payment.Net, payment.Net, payment.Net / 10]);
        if (payment.DisputeStatus == "needs_response")
            Stripe.CloseDispute(payment, isWon: _random.Chance(0.5));
        else if (payment.DisputeStatus is null && amount > 0 && _random.Chance(0.5))
            _check.ChargeBack(payment, amount);
        else if (_random.Chance(0.2))
            Stripe.WarnOfFraud(payment);
        else if (payment.DisputeStatus is null && _random.Chance(0.1))
            Stripe.OpenInquiry(payment);
        else if (payment.DisputeStatus is null)
            await RequestAsync(node => node.Deposits.RefundAsync(payment.Deposit, isForced: !_check.IsLate(payment)));
    }

    private async Task CashOutAsync(PeerId player)
    {
        var (id, balances) = ($"{++_requests}", await _nodes[0].Database.ReadAsync(sql => Balances.Read(sql, player)));
        if (balances.Spendable < 1)
            return;
        await RequestAsync(async node =>
            Stripe.Onboarded.Add((await node.Payouts.OnboardAsync(player, null)).Split('/')[^1])
        );
        // It asks for everything first, including free and held credit.
        foreach (var credits in new[] { balances.Spendable + balances.Held, balances.Earned }.Distinct())
        {
            if (await RequestAsync(node => node.Payouts.RequestAsync(player, $"{id}-{(long)credits}", (long)credits)))
                _check.Payouts.Add($"{id}-{(long)credits}");
        }
    }

    private async Task PassAsync(long ms)
    {
        rig.Clock.NowMs += ms;
        await RequestAsync(ServeAsync);
    }

    /// <summary>Sends webhooks in any order. Some are dropped, and some stay to be sent again.</summary>
    private async Task ServeAsync(PaymentSystem node)
    {
        for (var count = Stripe.Webhooks.Count; count > 0; count--)
        {
            var body = Pick([.. Stripe.Webhooks]);
            if (_random.Chance(0.7))
                Stripe.Webhooks.Remove(body);
            if (_random.Chance(0.7))
                await rig.SendWebhookAsync(node, body);
        }
        await node.ServeProviderAsync();
        await node.ServeGameAsync();
    }

    /// <summary>Lets another node overtake one that is waiting for a response.</summary>
    private async Task InterleaveAsync()
    {
        if (_isInterleaved || rig.IsDead || !_random.Chance(0.08))
            return;
        _isInterleaved = true;
        await Task.WhenAny(ServeAsync(Pick(_nodes)));
        _isInterleaved = false;
    }

    /// <summary>
    /// Retries a request until a live server responds, and sometimes repeats it once more. Returns false if it was
    /// refused.
    /// </summary>
    private async Task<bool> RequestAsync(Func<PaymentSystem, Task> request)
    {
        while (true)
        {
            try
            {
                if (_nodes is [])
                    _nodes = [await rig.StartNodeAsync(), await rig.StartNodeAsync()];
                await request(Pick(_nodes));
                if (!rig.IsDead && _random.Chance(0.9))
                    return true;
            }
            catch (Exception e) when (rig.IsDead || e is PaymentRefusal or ProviderException)
            {
                if (!rig.IsDead)
                    return false;
            }
            if (rig.IsDead)
            {
                rig.Revive();
                _nodes = [];
            }
        }
    }

    private T Pick<T>(T[] choices) => choices[_random.Next(choices.Length)];
}
