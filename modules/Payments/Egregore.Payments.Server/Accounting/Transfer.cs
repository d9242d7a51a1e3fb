namespace Egregore.Payments.Server.Accounting;

/// <summary>A two-phase transfer is a pending entry, and later one entry that posts or voids it.</summary>
internal enum Phase
{
    Immediate,
    Pending,
    Posted,
    Voided,
}

/// <summary>Why credit moves. The names are stored.</summary>
internal enum Reason
{
    Deposit,
    Reversal,
    Repayment,
    Grant,
    Prize,
    Purchase,
    Sale,
    Royalty,
    Commission,
    HelperShare,
    Work,
    Refund,
    Withheld,
    Payout,
    Fee,
}

/// <summary>An immutable entry of the ledger.</summary>
/// <param name="Id">Chosen by the caller, which makes a retry safe.</param>
/// <param name="Debit">The account that gives.</param>
/// <param name="Credit">The account that receives.</param>
/// <param name="Amount">Millionths of a credit, 1 to <see cref="Ledger.AmountMax"/>.</param>
/// <param name="Reason">The purpose of the transfer, for human readers.</param>
/// <param name="Phase">Whether it moves the amount, or only reserves it.</param>
/// <param name="AtMs">Set by the ledger.</param>
/// <param name="Number">Set by the ledger: from 1, without gaps.</param>
internal sealed record Transfer(
    string Id,
    Account Debit,
    Account Credit,
    long Amount,
    Reason Reason,
    Phase Phase = Phase.Immediate,
    long AtMs = 0,
    long Number = 0
)
{
    /// <summary>
    /// Appended to a pending entry's id to form the id of the entry that ends it, so it can end only once.
    /// </summary>
    public const string EndSuffix = ":end";

    /// <summary>The rule that it breaks, whatever the balances are; null if it is valid.</summary>
    public string? Problem =>
        Amount is <= 0 or > Ledger.AmountMax ? "its amount is out of range"
        : Debit == Credit ? "it has only one account"
        : Debit.IsMoney != Credit.IsMoney ? "it mixes money and free credit"
        : Credit.Kind == AccountKind.Earned && Debit.Kind != AccountKind.Escrow ? "earnings must come from an order"
        : Reason == Reason.Payout && Debit.Kind != AccountKind.Earned && !IsLostPayout ? "only earnings can be paid out"
        : null;

    /// <summary>The change of the credited account's posted balance.</summary>
    public long Moved => Phase is Phase.Immediate or Phase.Posted ? Amount : 0;

    /// <summary>Records money that left before a restore. A payout that sends money is always pending first.</summary>
    private bool IsLostPayout => Phase == Phase.Immediate && Debit.Kind == AccountKind.Debt;

    private long Reserved =>
        Phase switch
        {
            Phase.Immediate => 0,
            Phase.Pending => Amount,
            _ => -Amount,
        };

    public Balance Debited(Balance old) => old with { Posted = old.Posted - Moved, Reserved = old.Reserved + Reserved };

    public Balance Credited(Balance old) => old with { Posted = old.Posted + Moved, Held = old.Held + Reserved };

    public Transfer Ending(Phase phase) => this with { Id = Id + EndSuffix, Phase = phase };

    public bool IsSameAs(Transfer other) => this with { AtMs = other.AtMs, Number = other.Number } == other;
}
