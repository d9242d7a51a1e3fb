using System.Globalization;
using Egregore.Payments.Server.Money;
using Egregore.Payments.Server.Storage;
using static Egregore.Payments.Server.Accounting.AccountKind;

namespace Egregore.Payments.Server.Accounting;

/// <param name="Transfers">The number of transfers that were replayed.</param>
/// <param name="Problems">The first 100 broken invariants.</param>
internal sealed record AuditResult(long Transfers, IReadOnlyList<string> Problems);

/// <summary>Replays the whole ledger, and compares it with the balances, deposits, orders and payouts.</summary>
internal sealed class Audit
{
    private const int ProblemsMax = 100;

    private readonly Dictionary<Account, Balance> _balances = [];
    private readonly Dictionary<string, Transfer> _pendingByEnd = [];
    private readonly List<string> _problems = [];
    private (long Count, long Deposited, long PaidOut, long Ordered, long Work) _sums;

    public static AuditResult Verify(Sql sql)
    {
        var audit = new Audit();
        foreach (var transfer in All(sql))
            audit.Replay(transfer);
        audit.CompareBalances(sql);
        audit.CompareRecords(sql);
        return new(audit._sums.Count, audit._problems);
    }

    /// <summary>Writes all entries as CSV (RFC 4180). No field holds a player's text, so none needs quotes.</summary>
    public static long Export(Sql sql, TextWriter csv)
    {
        var (currency, count) = (sql.Setting(PaymentSystem.CurrencySetting), 0L);
        csv.Write("number,time,id,phase,reason,debit,credit,backing,credits,credits_posted\r\n");
        foreach (var one in All(sql))
        {
            csv.Write(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{one.Number},{DateTimeOffset.FromUnixTimeMilliseconds(one.AtMs):s}Z,{one.Id},{one.Phase},"
                        + $"{one.Reason},{one.Debit},{one.Credit},{(one.Debit.IsMoney ? currency : "free")},"
                        + $"{Ledger.InCredits(one.Amount)},{Ledger.InCredits(one.Moved)}\r\n"
                )
            );
            count++;
        }
        return count;
    }

    private static IEnumerable<Transfer> All(Sql sql) =>
        sql.Stream<Transfer>($"SELECT * FROM ledger_transfer ORDER BY number");

    private void Replay(Transfer one)
    {
        var debit = _balances[one.Debit] = one.Debited(_balances.GetValueOrDefault(one.Debit));
        var credit = _balances[one.Credit] = one.Credited(_balances.GetValueOrDefault(one.Credit));
        if (one.Phase == Phase.Pending)
            _pendingByEnd[one.Id + Transfer.EndSuffix] = one;
        var isMatched =
            one.Phase is Phase.Immediate or Phase.Pending
            || (_pendingByEnd.Remove(one.Id, out var pending) && pending.Ending(one.Phase).IsSameAs(one));
        var problem =
            one.Number != _sums.Count + 1 ? "the entry before it is missing"
            : !isMatched ? "it matches no pending transfer"
            : !one.Debit.Allows(debit) || !one.Credit.Allows(credit) ? "it takes a balance out of its bounds"
            : one.Problem;
        if (problem is not null)
            Report($"Transfer {one.Number} ({one.Id}): {problem}.");

        _sums.Count = one.Number;
        _sums.Deposited += MovedFor(Reason.Deposit) - MovedFor(Reason.Reversal);
        _sums.PaidOut += MovedFor(Reason.Payout);
        _sums.Ordered += MovedFor(Reason.Purchase);
        _sums.Work += one is { Reason: Reason.Work, Phase: Phase.Immediate or Phase.Pending } ? one.Amount : 0;

        long MovedFor(Reason reason) => one.Reason == reason ? one.Moved : 0;
    }

    private void CompareBalances(Sql sql)
    {
        var stored = sql.Stream<(Account Name, long Posted, long Reserved, long Held)>($"SELECT * FROM ledger_account")
            .ToDictionary(row => row.Name, row => new Balance(row.Posted, row.Reserved, row.Held));
        foreach (var account in stored.Keys.Union(_balances.Keys))
        {
            var (has, expected) = (stored.GetValueOrDefault(account), _balances.GetValueOrDefault(account));
            if (has != expected)
                Report($"{account} has {has}, but its transfers add up to {expected}.");
            if (account.Kind is Escrow or GrantedEscrow && has.Available != 0)
                Report($"{account} holds credit that is owed to nobody.");
            if (HasDebt(account.Player) && PaysDebt(account) && sql.UsableOf(account) > 0)
                Report($"{account} has both money and an unpaid debt.");
        }

        bool PaysDebt(Account account) =>
            account.Kind == Bought || (account.Kind == Earned && sql.CanEarningsPayDebt(account.Player));

        bool HasDebt(PeerId player) => stored.GetValueOrDefault(new(Debt, player)).Posted < 0;
    }

    private void CompareRecords(Sql sql)
    {
        Compare("Deposits", _sums.Deposited, Ledger.Credit, $"SELECT SUM(credited) FROM payment_deposit");
        Compare(
            "Payouts",
            _sums.PaidOut,
            Ledger.Credit,
            $"SELECT SUM(credits) FROM payment_payout WHERE state = 'Paid'"
        );
        Compare("Orders", _sums.Ordered, 1, $"SELECT SUM(amount) FROM payment_order");
        Compare("Helpers' receipts", _sums.Work, 1, $"SELECT SUM(paid) FROM payment_receipt");
        var open = sql.Stream<string>(
                $"""
                SELECT id FROM payment_order WHERE state = 'Held'
                UNION ALL SELECT id FROM payment_payout WHERE state = 'Pending'
                """
            )
            .ToHashSet();
        foreach (var pending in _pendingByEnd.Values.Where(one => !open.Contains(one.Id.Split('/')[0])))
            Report($"Transfer {pending.Number} ({pending.Id}) is pending, but no order or payout will end it.");

        void Compare(string label, long booked, long unit, FormattableString query)
        {
            if (sql.Find<long>(query) * unit is var sum && sum != booked)
            {
                Report(
                    $"{label} sum to {Ledger.InCredits(sum)} credits, but the ledger has {Ledger.InCredits(booked)}."
                );
            }
        }
    }

    private void Report(string problem)
    {
        if (_problems.Count < ProblemsMax)
            _problems.Add(problem);
    }
}
