namespace Egregore.Payments.Server.Accounting;

/// <summary>
/// Double entry after TigerBeetle's model (https://docs.tigerbeetle.com/reference/transfer/). Nothing else writes its
/// two tables. The transfers of one write are linked: if one is refused, none happens.
/// </summary>
internal static class Ledger
{
    /// <summary>
    /// Amounts count millionths of a credit. A credit is the currency's smallest unit, such as a cent.
    /// </summary>
    public const long Credit = 1_000_000;

    public const long AmountMax = 1_000_000_000 * Credit;

    /// <summary>Low enough that no sum of a balance's parts and an amount overflows.</summary>
    public const long BalanceMax = 1_000 * AmountMax;

    public static decimal InCredits(long amount) => (decimal)amount / Credit;

    public static Balance BalanceOf(this Sql sql, Account account) =>
        sql.Find<Balance>($"SELECT balance, reserved, held FROM ledger_account WHERE name = {account}");

    /// <summary>What a player owes, as a positive amount.</summary>
    public static long DebtOf(this Sql sql, PeerId player) => -sql.BalanceOf(new(AccountKind.Debt, player)).Posted;

    public static Transfer? FindTransfer(this Sql sql, string id) =>
        sql.Find<Transfer>($"SELECT * FROM ledger_transfer WHERE id = {id}");

    /// <summary>Adds a transfer. Repeating it changes nothing.</summary>
    /// <exception cref="PaymentRefusal">It is invalid, exceeds a bound, or has another transfer's id.</exception>
    public static void Post(this Sql sql, Transfer transfer)
    {
        if (transfer.Problem is { } problem)
            throw PaymentRefusal.Bad($"The transfer is invalid: {problem}.");
        var (id, debit, credit, amount, reason, phase, _, _) = transfer;
        var added = sql.Run(
            $"""
            INSERT INTO ledger_transfer VALUES ({id}, {debit}, {credit}, {amount}, {reason}, {phase}, {sql.NowMs},
              COALESCE((SELECT MAX(number) FROM ledger_transfer), 0) + 1) ON CONFLICT (id) DO NOTHING
            """
        );
        if (added == 1)
        {
            Store(sql, debit, transfer.Debited(sql.BalanceOf(debit)));
            Store(sql, credit, transfer.Credited(sql.BalanceOf(credit)));
        }
        else if (!transfer.IsSameAs(sql.FindTransfer(id)!))
        {
            throw PaymentRefusal.IdReused();
        }
    }

    /// <summary>Posts or voids a pending transfer. Repeating it changes nothing.</summary>
    /// <exception cref="PaymentRefusal">
    /// There is no such transfer, or it has already ended with the opposite outcome.
    /// </exception>
    public static void EndPending(this Sql sql, string id, bool posts) =>
        sql.Post(
            sql.FindTransfer(id) is { Phase: Phase.Pending } pending
                ? pending.Ending(posts ? Phase.Posted : Phase.Voided)
                : throw PaymentRefusal.Unknown("pending transfer")
        );

    private static void Store(Sql sql, Account account, Balance balance)
    {
        if (!account.Allows(balance))
            throw PaymentRefusal.Conflict("balance", $"That exceeds the bounds of the account {account}.");
        sql.Run(
            $"""
            INSERT INTO ledger_account VALUES ({account}, {balance.Posted}, {balance.Reserved}, {balance.Held})
            ON CONFLICT (name) DO UPDATE
            SET balance = excluded.balance, reserved = excluded.reserved, held = excluded.held
            """
        );
    }
}
