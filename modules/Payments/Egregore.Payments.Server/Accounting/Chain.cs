using Egregore.Payments.Server.Money;
using static Egregore.Payments.Server.Accounting.AccountKind;

namespace Egregore.Payments.Server.Accounting;

/// <summary>The linked transfers of one event, with the ids <c>ID/0</c>, <c>ID/1</c> and so on.</summary>
internal sealed class Chain(Sql sql, string id)
{
    /// <summary>The transfers that this instance has posted.</summary>
    public List<Transfer> Added { get; } = [];

    private string NextId => $"{id}/{Added.Count}";

    public static List<Transfer> Read(Sql sql, string id)
    {
        List<Transfer> transfers = [];
        while (sql.FindTransfer($"{id}/{transfers.Count}") is { } next)
            transfers.Add(next);
        return transfers;
    }

    /// <summary>An amount of 0 adds nothing.</summary>
    public void Move(Account from, Account to, long amount, Reason reason, Phase phase = Phase.Immediate)
    {
        if (amount == 0)
            return;
        Added.Add(new(NextId, from, to, amount, reason, phase));
        sql.Post(Added[^1]);
    }

    /// <summary>Moves as much of an amount as the account has unlocked, and returns that.</summary>
    public long MoveUpTo(Account from, Account to, long amount, Reason reason)
    {
        amount = Math.Clamp(sql.UsableOf(from), 0, amount);
        Move(from, to, amount, reason);
        return amount;
    }

    /// <summary>Pays off a player's debt from its money. Call it whenever either grows.</summary>
    /// <param name="player">The debtor.</param>
    /// <param name="exempt">What a deposit pays for its own reversal. That needs no holding period.</param>
    public void RepayDebt(PeerId player, long exempt = 0)
    {
        var debt = sql.DebtOf(player);
        if (debt == 0)
            return;
        var transfer = NextId;
        var bought = MoveUpTo(new(Bought, player), new(Debt, player), debt, Reason.Repayment);
        if (sql.CanEarningsPayDebt(player))
            MoveUpTo(new(Earned, player), new(Debt, player), debt - bought, Reason.Repayment);
        if (bought > exempt)
            sql.LockRepayment(transfer, player, bought - exempt);
    }
}
