namespace Egregore.Payments.Server.Accounting;

/// <summary>The chart of accounts. The names are stored.</summary>
internal enum AccountKind
{
    /// <summary>A player's credit from deposits. It cannot be paid out.</summary>
    Bought,

    /// <summary>A player's share of other players' money. Only this can be paid out.</summary>
    Earned,

    /// <summary>What a player owes, as a negative balance.</summary>
    Debt,

    /// <summary>Pays helpers for one player's tasks or, without a player, for the worlds' own.</summary>
    HelperBudget,

    /// <summary>Money at the providers, as a negative balance.</summary>
    Provider,

    /// <summary>The money of orders during the holding period.</summary>
    Escrow,

    /// <summary>The operator's income.</summary>
    Revenue,

    /// <summary>The providers' fees, as a negative balance.</summary>
    Fees,

    /// <summary>What sellers could not return to a player, until the operator repays it.</summary>
    Claims,

    /// <summary>The prices of revoked products, until the operator repays them.</summary>
    Withheld,

    /// <summary>A player's free credit.</summary>
    Granted,

    /// <summary>Issues free credit, and takes it back when it is spent.</summary>
    Grants,

    /// <summary>The free credit of orders during the holding period.</summary>
    GrantedEscrow,
}

/// <summary>An account of a player, or of the operator. Its text is <c>KIND:PLAYER</c> or <c>KIND</c>.</summary>
internal readonly record struct Account(AccountKind Kind, PeerId Player = default)
{
    /// <summary>Whether real money backs it. No transfer connects money and free credit.</summary>
    public bool IsMoney => Kind is not (AccountKind.Granted or AccountKind.Grants or AccountKind.GrantedEscrow);

    public static implicit operator Account(AccountKind kind) => new(kind);

    public static Account Parse(string text) =>
        text.Split(':') is [var kind, var id] && PeerId.TryParse(id, out var player)
            ? new(Enum.Parse<AccountKind>(kind), player)
            : new(Enum.Parse<AccountKind>(text));

    /// <summary>Whether a balance stays within the bounds, however its pending transfers end.</summary>
    public bool Allows(Balance balance)
    {
        var (min, max) = Kind switch
        {
            AccountKind.Provider or AccountKind.Fees => (-Ledger.BalanceMax, Ledger.BalanceMax),
            AccountKind.Debt or AccountKind.Grants => (-Ledger.BalanceMax, 0),
            _ => (0, Ledger.BalanceMax),
        };
        return balance.Available >= min && balance.Posted + balance.Held <= max;
    }

    public override string ToString() => Player.IsNone ? Kind.ToString() : $"{Kind}:{Player}";
}

/// <summary>An account's sums, in millionths of a credit.</summary>
/// <param name="Posted">Credits minus debits.</param>
/// <param name="Reserved">Pending debits.</param>
/// <param name="Held">Pending credits.</param>
internal readonly record struct Balance(long Posted, long Reserved, long Held)
{
    public long Available => Posted - Reserved;
}
