using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Money;
using Egregore.Payments.Server.Storage;
using static Egregore.Payments.Server.Accounting.AccountKind;

namespace Egregore.Payments.Server.Trade;

/// <summary>
/// Keeps the price of a revoked product from its buyer. The server cannot know whether the product was used up, so
/// that price pays no debt and buys nothing until the operator repays it.
/// </summary>
internal static class Withholding
{
    /// <summary>Moves what the order's refund has just returned out of the wallet again.</summary>
    public static void Withhold(Sql sql, Order order)
    {
        var chain = new Chain(sql, ChainOf(order));
        foreach (var (_, _, account, amount, _, _, _, _) in Chain.Read(sql, Orders.RefundChain(order.Id)))
        {
            if (account.Player == order.Buyer)
                chain.Move(account, account.IsMoney ? Withheld : Grants, amount, Reason.Withheld);
        }
        sql.Run($"UPDATE payment_order SET is_withheld = 1 WHERE id = {order.Id}");
    }

    /// <summary>Returns each kind of credit as it was paid. Repeating it changes nothing.</summary>
    /// <exception cref="PaymentRefusal">There is no such order.</exception>
    public static void Repay(Sql sql, string id)
    {
        if (sql.FindOrder(id) is not { Kind: OrderKind.Product, State: OrderState.Refunded } order)
            throw PaymentRefusal.Unknown("revoked product");
        if (!order.IsWithheld)
            return;
        var chain = new Chain(sql, $"{id}-repay");
        foreach (var leg in Chain.Read(sql, ChainOf(order)))
        {
            // The ledger accepts earnings only from escrow.
            var escrow = leg.Debit.IsMoney ? Escrow : GrantedEscrow;
            chain.Move(leg.Credit, escrow, leg.Amount, Reason.Refund);
            chain.Move(escrow, leg.Debit, leg.Amount, Reason.Refund);
        }
        chain.RepayDebt(order.Buyer);
        Repayments.KeepBought(sql, chain, id, order.Buyer);
        sql.Run($"UPDATE payment_order SET is_withheld = 0 WHERE id = {id}");
    }

    /// <summary>The money that a player has spent after an entry of the ledger, and that is withheld now.</summary>
    public static long SpentSince(Sql sql, PeerId buyer, long entry) =>
        sql.Rows<string>($"SELECT id FROM payment_order WHERE buyer = {buyer} AND is_withheld = 1")
            .SelectMany(order => Chain.Read(sql, order))
            .Where(leg => leg.Credit.Kind == Escrow && leg.Number > entry)
            .Sum(leg => leg.Amount);

    private static string ChainOf(Order order) => $"{order.Id}-withheld";
}
